/* What a node promises in a workload. The facts are in its record (node_about.h); this fills in what that leaves out.
 */
#ifndef PROMISE_H
#define PROMISE_H

#include "harness/shell/shell_words.h"
#include "node_about.h"

struct workload;

/* The greatest values in the table from which swarms draw. A node without a record is tested up to them. */
#define NODES_LISTED      7
#define LATENCY_LISTED_MS 100

/* What a node without a record is assumed to promise: to tolerate partitions in a small cluster. */
extern const struct node_about promise_unlisted;

/* Returns the record of the node that --node would run, or NULL. Broken nodes have none. */
const struct node_about *promise_of_node(const char *node);
/* Returns the record as the program has it. That of a built-in node has only `row` and `durable_sibling`. */
const struct node_about *promise_in_program(const char *node);
/* Returns that record if it is about this workload, or else &promise_unlisted. */
const struct node_about *promise_find(const struct workload *, const char *node);
/*
 * Returns the names of eddy's nodes that have a record for this workload, or with NULL for any workload. They are in
 * reading order, and end with NULL.
 */
const char **promise_nodes(struct arena *, const struct workload *);

/* Returns a sentence on what is wrong with a record, or NULL. The functions below need one without a mistake. */
const char *promise_mistake(struct arena *, const struct node_about *);
/* Returns its reach, with all numbers filled in. */
struct node_reach promise_reach(const struct node_about *);
/* Returns whether the node tolerates the fault of that name. */
bool promise_includes(const struct node_about *, const char *fault);
/* Returns the sentence that a run has faults, listed in words, which a node does not claim to tolerate. */
const char *promise_unclaimed(struct arena *, const char *node, const char *faults);
/* Adds the flags that make the checkers ask for what the node promises under these faults, a set of FAULT_BIT(). */
void promise_add_checks(struct shell_words *, const struct node_about *, unsigned kinds);

#endif
