/*
 * Where the nodes of a run keep their data. Two things about that can make a correct node fail: old data at the start,
 * and a kill without a disk. These functions add them to the run's `warnings`, which only a failure shows.
 */
#ifndef NODE_DATA_H
#define NODE_DATA_H

#include "harness/cluster/cluster.h"
#include "run.h"

/*
 * Call it before nodes start in real time. It notes whether their --data-dir has files of theirs already. Returns an
 * empty working directory for them, in the run's arena, or NULL if the machine has no place for one.
 */
const char *node_data_begin(struct run *, const struct cluster_options *);
/*
 * Returns a line, in the arena, on the nodes that were restarted without a --data-dir although their program takes one,
 * or although it survives no kill; or NULL. The cluster is NULL for a run that Maelstrom has stored.
 */
const char *node_data_lost(
    struct arena *, const struct history *, const struct cluster_options *, const struct cluster *);
/* Adds that line to a run of our own, before its cluster stops. */
void node_data_note_kills(struct run *, const struct cluster *, const struct cluster_options *);

#endif
