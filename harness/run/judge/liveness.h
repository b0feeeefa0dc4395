/*
 * Checks whether a cluster recovers once no more faults happen: each node must
 * do each kind of operation. Any failure at a node discards what that node has
 * done before. While faults last, only the nodes of the cores (healthy_core.h) are asked, and a failure discards
 * nothing.
 */
#ifndef LIVENESS_H
#define LIVENESS_H

#include "harness/run/test.h"
#include "harness/run/workload/workload.h"
#include "harness/value/history.h"

/* One kind of operation at one node. */
struct liveness_cell {
	bool excused;         /* nothing is asked of its node */
	bool proven;          /* it has succeeded since the node's last failure */
	bool is_follower;     /* the last attempt was refused as by a follower (followers.h) */
	bool has_failed;      /* it has failed in another way */
	uint64_t tries;       /* completed attempts */
	const char *answered; /* how the last attempt ended; NULL: there was none */
};

/* All zero: there was no liveness phase. */
struct liveness {
	const struct test_options *options;
	struct liveness_cell *cells; /* by node, then by kind of operation */
	int kinds;
	bool has_cores;     /* faults last */
	const bool **cores; /* then, by node: a core that it is in, as core_find() returns it */
	bool asked_only;    /* a kind that was never tried at a node need not be proven there */
	int encores;        /* see liveness_encore() */
	int extensions;     /* see liveness_extend() */
	uint64_t probes, failures;
	int64_t began, ended; /* nanoseconds on the run's clock */
	int64_t last_time;    /* of the last completion, as in the history */
};

/* Starts the phase. Set `asked_only` if operations come from a list, which may not cover every kind at every node. */
void liveness_begin(struct liveness *, const struct test_options *, bool asked_only, int64_t now);
void liveness_free(struct liveness *);
/* Asks nothing of a node that has no clients. */
void liveness_excuse(struct liveness *, int node);
/* Asks nothing of the nodes that are in no core. Returns whether any node is left. What it keeps is in the arena. */
bool liveness_ask_cores(struct liveness *, const struct outage *, struct arena *);

/*
 * Returns whether the node still has to prove that it does `f`. False for an `f` that the workload's `liveness` does
 * not name.
 */
bool liveness_lacks(const struct liveness *, int node, const char *f);
/* The same for any kind of operation. */
bool liveness_lacks_any(const struct liveness *, int node);
/* Returns whether all nodes have proven all kinds of operations. */
bool liveness_is_complete(const struct liveness *);
/* The same, but with `asked_only` it ignores what was never tried. */
bool liveness_is_proven(const struct liveness *);

/*
 * For when all is proven. An error such as "no such key" proves that a node is alive, but :stats wants a success of
 * each kind. If the history lacks one, this asks for all operations once more and returns true, a limited number of
 * times. The proof stands whatever comes of them.
 */
bool liveness_encore(struct liveness *, const struct history *);

/*
 * For when the time is up. Returns whether the phase deserves its time again, because all that nodes lack is what they
 * were never asked, or what they refuse as followers while another node serves it. It does so a limited number of
 * times.
 */
bool liveness_extend(struct liveness *);

/* Returns a kind of operation by its number: first `liveness.kinds`, then the subkinds, then a NULL name. */
struct subkind liveness_kind(const struct workload *, int number);
/* Returns whether an invocation is of such a kind. */
bool liveness_kind_has(const struct subkind *, const struct op *);
/* Returns whether a completion is a success, or an error that the state demands. */
bool liveness_is_answer(const struct workload *, const struct op *);
/* Takes a completed operation at a node into account. What it keeps is in the arena. */
void liveness_learn(struct liveness *, struct arena *, int node, const struct op *);

/*
 * Returns {:valid? :milliseconds :probes :failures :unproven [{:node :f :tries :answered}]}, or NULL if there was no
 * such phase. If faults lasted, it also has :core, the promised size, and :until, the time of its last completion, and
 * each unproven node has its :core of nodes. It has :only-followers? if some node does each kind of operation, and all
 * others refuse like followers.
 */
const struct value *liveness_result(const struct liveness *, struct arena *);

#endif
