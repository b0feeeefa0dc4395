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
/* Returns whether a program is one of the built-in nodes that refuse --data-dir. */
bool node_data_is_refused(const char *bin);
/*
 * Returns lines, in the arena, on what a run has done that its program does not tolerate, or NULL: restarts without a
 * --data-dir although the program takes one, kills that a built-in node may not survive, and other faults that it does
 * not claim to tolerate. The cluster is NULL for a stored run.
 */
const char *node_data_lost(
    struct arena *, const struct history *, const struct cluster_options *, const struct cluster *);
/* Adds these lines to a run of our own, before its cluster stops. */
void node_data_note_kills(struct run *, const struct cluster *, const struct cluster_options *);
/*
 * For a stored run: returns a line, in the arena, if its --data-dir may have held the data of an earlier test, or NULL.
 * Under Maelstrom a relative directory outlives its test, too.
 */
const char *node_data_may_be_old(struct arena *, const struct node_options *, bool is_maelstroms);

#endif
