/* What the files behind elle.h share with each other. See elle.h for the terms. */
#ifndef ELLE_INTERNAL_H
#define ELLE_INTERNAL_H

#include "elle.h"

/* Frees what elle_read() allocated. */
void elle_read_free(struct elle *);

/* ---- elle_order.c: process and realtime order ------------------------------------------------ */

/* Links each successful transaction to the next successful one of the same process. */
void elle_link_processes(struct elle *);
/* Links a transaction to those that were invoked after it had succeeded. Links that follow from others are left out. */
void elle_link_realtime(struct elle *);

/* ---- elle_exists.c: whether there are cycles ------------------------------------------------- */

/*
 * Checks which models are ruled out by any cycle in a strongly connected graph, and reports them
 * (:PL-2-cycle-exists and others). `members` are the vertices' transactions. Returns the set of
 * anomalies that the graph cannot contain.
 */
uint64_t elle_find_existing(struct elle *, const struct graph *, const uint32_t *members);
/* All anomalies that elle_find_existing() can report. */
uint64_t elle_existing_anomalies(void);
/* The anomalies among them that rule out one of these models. */
uint64_t elle_existing_anomalies_of(uint64_t models);

/* ---- elle_cycle.c: searching for one ----------------------------------------------------------- */

/* The kind of cycle that makes an anomaly. */
struct elle_cycle_kind {
	enum anomaly anomaly;
	uint8_t legal;     /* types of edges that the cycle may have anywhere */
	uint8_t required;  /* types of which the cycle must have at least one edge each */
	uint8_t rw_wanted; /* the least number of rw edges; if it is not 0, a search begins with one */
	enum {
		ELLE_RW_LEGAL,       /* rw edges are like others: `legal` says whether they may occur */
		ELLE_RW_SINGLE,      /* exactly one rw edge */
		ELLE_RW_NONADJACENT, /* never two rw edges in a row */
		ELLE_RW_ADJACENT,    /* begins with two rw edges in a row; after that `legal` decides */
	} rw;
	bool exact; /* the cycle only counts if elle_classify() finds this same anomaly */
};

/*
 * Whether the graph can have a cycle of this kind: whether a strongly connected component has all
 * types of edges that it needs.
 */
bool elle_cycle_is_possible(const struct graph *, const struct elle_cycle_kind *);
/*
 * Searches for a cycle of this kind. Returns its length, and fills `cycle` with its vertices in
 * order; `cycle` needs room for all vertices. Returns 0 if there is none, or if the search needed
 * more than `*work` steps, which it counts down to 0. `ranks` has champ_rank() of each vertex. With
 * `as_elle` it follows every path as Elle does; otherwise it drops paths that can lead nowhere new.
 */
uint32_t elle_find_cycle(const struct graph *, const uint64_t *ranks, const struct elle_cycle_kind *, bool as_elle,
    uint64_t *work, uint32_t *cycle);

/* ---- elle_explain.c: explanations as data ---------------------------------------------------------- */

/* Reduces the types of each edge to the one that explains it. */
void elle_keep_explained(const struct elle *, struct graph *);

/* The anomaly that a cycle is, judging by the types that explain its edges. */
enum anomaly elle_classify(struct elle *, const struct graph *, const uint32_t *cycle, uint32_t count);
/*
 * Explains a cycle as Elle does: a map with its transactions (:cycle), why each one depends on the one
 * before (:steps), and :type.
 */
const struct value *elle_explain_cycle(
    struct elle *, const struct graph *, const uint32_t *members, const uint32_t *cycle, uint32_t count);
/* ---- elle_words.c: explanations in words ------------------------------------------------------------ */

/* Whether the occurrences of an anomaly are cycles, made by elle_explain_cycle(). NULL: there are none. */
bool elle_are_cycles(const struct value *occurrences);
/* Appends all that there is to say about a cycle, in the form of Elle's files. */
void elle_write_words(const struct elle *, struct buffer *, const struct value *cycle);
/* The map of an operation, which may be behind a tag. */
const struct value *elle_op_map(const struct value *op);

/* ---- elle_write.c: files ----------------------------------------------------------------------------- */

/*
 * Writes all reported cycles as text and graphs into a folder `elle` in elle->directory. Prints a
 * warning for files that it cannot write.
 */
void elle_write_files(const struct elle *);

/* ---- elle_replay.c ---------------------------------------------------------------- */

/* Whether the transactions have an order that fits elle->edges, and real time if wanted. Then there is no cycle. */
bool elle_replay(const struct elle *, bool realtime);

#endif
