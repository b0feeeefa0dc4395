/*
 * A cell is a value in one of Maelstrom's key-value services that several nodes
 * change. Each change replaces the whole value by compare-and-set (task_kv_cas()).
 *
 * The difficult part is a change whose answer is lost: it may have happened, or may
 * still happen. So kv_cell_change() repeats it until there is an answer. It takes
 * effect at most once, because each change stores a new random tag with the value:
 * the service never has the same state twice. If the service answers that the state
 * has changed, then either an earlier attempt succeeded or another node was faster.
 * This node's tag in the new state tells which.
 *
 * In the service, a state is [value, {node: tag of its last change}].
 *
 * Call the functions that take a node inside a task (task.h), and only one at a
 * time per cell.
 */
#ifndef KV_CELL_H
#define KV_CELL_H

#include "kv.h"

#define KV_CELL_PATIENCE_MS 1200 /* how long the first attempt waits for an answer: enough at 500 ms of latency */

/* After losing KV_CELL_RACES races in a row to other nodes, a node pauses for a random time up to KV_CELL_PAUSE_MS. */
#define KV_CELL_RACES     3
#define KV_CELL_PAUSE_MS  20
#define KV_CELL_PAUSE_MAX 320 /* that limit doubles with each further lost race, up to this */

struct kv_cell {
	const char *service;
	json_t *key;   /* owned */
	json_t *state; /* as last seen; owned; NULL if there is none, or before it was read */
	int races;     /* how many times in a row other nodes were faster */
};

/* `service` is one of the names in kv.h. Steals the key. */
void kv_cell_init(struct kv_cell *, const char *service, json_t *key);
void kv_cell_free(struct kv_cell *);

/* Returns the value as last seen (borrowed), or NULL if there is none. */
json_t *kv_cell_value(const struct kv_cell *);

/* Reads the value from the service. Returns TASK_OK or TASK_CANCELLED. */
int kv_cell_read(struct node *, struct kv_cell *);

/*
 * Replaces the value as last seen by `value` (stolen). Returns TASK_OK,
 * TASK_CANCELLED, or ERROR_PRECONDITION_FAILED if another node was faster. In that
 * case the change has not happened and never will, and kv_cell_value() is the newer
 * value. Even after TASK_OK, the cell may hold something newer than `value` if an
 * answer was lost. So base the next change on kv_cell_value(), and not on a copy of
 * your own.
 */
int kv_cell_change(struct node *, struct kv_cell *, json_t *value);

#endif
