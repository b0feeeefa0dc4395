/*
 * Checks whether a cluster recovers once no more faults happen: each node must
 * do each kind of operation. Any failure at a node discards what that node has
 * done before.
 */
#ifndef LIVENESS_H
#define LIVENESS_H

#include "harness/value/history.h"
#include "test.h"

/* One kind of operation at one node. */
struct liveness_cell {
	bool proven;          /* it has succeeded since the node's last failure */
	uint64_t tries;       /* completed attempts */
	const char *answered; /* how the last attempt ended; NULL: there was none */
};

/* All zero: there was no liveness phase. */
struct liveness {
	const struct test_options *options;
	struct liveness_cell *cells; /* by node, then by kind of operation */
	int kinds;
	bool asked_only; /* a kind that was never tried at a node need not be proven there */
	int encores;     /* see liveness_encore() */
	uint64_t probes, failures;
	int64_t began, ended; /* nanoseconds on the run's clock */
};

/* Starts the phase. Set `asked_only` if operations come from a list, which may not cover every kind at every node. */
void liveness_begin(struct liveness *, const struct test_options *, bool asked_only, int64_t now);
void liveness_free(struct liveness *);
/* Asks nothing of a node that has no clients. */
void liveness_excuse(struct liveness *, int node);

/*
 * Returns whether the node still has to prove that it does `f`. False for an `f` that the workload's `liveness` does
 * not name.
 */
bool liveness_lacks(const struct liveness *, int node, const char *f);
/* The same for any kind of operation. */
bool liveness_lacks_any(const struct liveness *, int node);
/* Returns whether all nodes have proven all kinds of operations. */
bool liveness_is_proven(const struct liveness *);

/*
 * For when all is proven. An error such as "no such key" proves that a node is alive, but :stats wants a success of
 * each kind. If the history lacks one, this asks for all operations once more and returns true, a limited number of
 * times. The proof stands whatever comes of them.
 */
bool liveness_encore(struct liveness *, const struct history *);

/* Takes a completed operation at a node into account. What it keeps is in the arena. */
void liveness_learn(struct liveness *, struct arena *, int node, const struct op *);

/*
 * Returns {:valid? :milliseconds :probes :failures :unproven [{:node :f :tries :answered}]}, or NULL if there was no
 * such phase.
 */
const struct value *liveness_result(const struct liveness *, struct arena *);

#endif
