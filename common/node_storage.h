/*
 * State that survives a kill.
 *
 * With --data-dir a node has a file of records, which are JSON values of any
 * form you like. The file outlives the process: a node that is killed and
 * restarted reads its records back in start(). Without --data-dir the functions
 * below do nothing and find nothing.
 *
 * If you call node_sync() in a turn, all records of that turn are on the disk
 * before any message of that turn is sent. So a reply can safely promise that a
 * record is stored if the same handler appends it and syncs, in any order. If
 * the disk fails, or a record is longer than NODE_RECORD_MAX, the process ends.
 *
 * The file also holds the program's name, the node's id and the cluster's ids.
 * If they do not match, the node exits before start(), unless it was given
 * --adopt-data. The member "eddy-store" of a record is reserved for this.
 *
 * node.h includes this header.
 */
#ifndef NODE_STORAGE_H
#define NODE_STORAGE_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct node;

/* Returns whether the node has a --data-dir. */
bool node_is_durable(const struct node *);

/*
 * Call it in start(): returns the next record, the oldest first, or NULL after
 * the last one. It is borrowed until the next call. Records that were not
 * synced before a kill may be missing, the newest first. All records that you
 * find are synced before anything that start() sends leaves the node.
 */
json_t *node_next_record(struct node *);

/* The state in which a node found the end of its file. */
enum node_file_end {
	NODE_FILE_WHOLE,
	NODE_FILE_TORN,      /* the last write looked unfinished, and was cut off */
	NODE_FILE_SHORTENED, /* synced records are missing; only if repairs_short_file() has accepted that */
};

/* Call it in start() or later. Without --data-dir it returns NODE_FILE_WHOLE. */
enum node_file_end node_file_end(const struct node *);

/* Appends a record (stolen). It may be lost in a kill until it is synced. */
void node_append(struct node *, json_t *record);
/* Syncs all records at the end of this turn, before its messages leave. */
void node_sync(struct node *);
/*
 * Replaces all earlier records by those in an array (stolen), and syncs. After a
 * kill there are either all the old records or all the new ones.
 */
void node_rewrite(struct node *, json_t *records);

/* Returns how many bytes the records take, including this turn's. Use it to decide when to rewrite them. */
size_t node_stored(const struct node *);
/*
 * Returns whether the records take more than `factor` times as many bytes as after this process's last
 * node_rewrite(), plus `slack`. If you rewrite them only then, the cost of rewriting is proportional to what you
 * append.
 */
bool node_is_overgrown(const struct node *, size_t factor, size_t slack);
/*
 * Returns the number of completed syncs. A sync happens at the end of its turn.
 * Once the number has grown, everything that you appended before is durable.
 */
uint64_t node_syncs(const struct node *);

/*
 * For a node that cannot continue, for instance because of the records it
 * found: logs the reason and returns. At the end of the turn the process exits
 * with status 1; nothing from this turn is sent or stored.
 */
void node_fail(struct node *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

#endif
