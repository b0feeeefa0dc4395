/* All registers of the lin-kv workload as one state machine. */
#ifndef KV_MACHINE_H
#define KV_MACHINE_H

#include "kv_map.h"
#include "node.h"
#include "state_machine.h"

/* Returns a machine that keeps its registers in a map, which must outlive it. */
struct state_machine kv_machine_bounded(struct kv_map *);
/* The same, but keeps them in an object, which must start empty. There is no limit on their total size. */
struct state_machine kv_machine(json_t *values);

/*
 * Turns a "read", "write" or "cas" request into a command (a new reference). Returns NULL if the request is malformed;
 * it has then been answered with an error. A command that writes has the limit CAPACITY_MESSAGE_BYTES.
 */
json_t *kv_machine_command(struct node *, const struct message *);
/* Performs such a command on a struct kv_map. Returns the body of the reply (a new reference). */
json_t *kv_machine_apply(void *map, json_t *command);

/* Performs a command (borrowed) on the register whose key has this text. Returns a new reply, or NULL. */
typedef json_t *kv_machine_submit_fn(struct node *, const char *key, json_t *command);
/*
 * For a store that is partitioned by the texts of its keys. Finds the text under which the command's key is stored,
 * and returns what submit() returns for that text. For a floating-point key it may first submit a read.
 */
json_t *kv_machine_route(struct node *, json_t *command, kv_machine_submit_fn *submit);

#endif
