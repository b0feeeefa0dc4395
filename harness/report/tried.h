/* What runs have tried. "Valid" is worth no more than that. */
#ifndef TRIED_H
#define TRIED_H

#include "harness/run/run.h"
#include "harness/run/workload/workload.h"

#define TRIED_KINDS_MAX (WORKLOAD_KINDS_MAX + 1)

/* Plain numbers, so that worker processes can send them. All zero: nothing. */
struct tried {
	uint64_t operations, successes;
	uint64_t refusals;      /* errors that the state has demanded, such as "no such key" */
	uint64_t unjudged;      /* short runs that pass, but had too few operations for the workload's checker */
	uint64_t overlapping;   /* successes before the final phase that were open together with another success */
	double seconds, waited; /* of all workers in the main phase, and what time-outs took of these */
	uint64_t faults;        /* that have touched something (touches.h) */
	uint64_t begun;         /* the kinds (FAULT_BIT) of the faults that have begun at some node or link */
	bool has_links;         /* some run had more than one node */
	bool threaded, raced;   /* as in struct run, of any */
	bool uses_services;     /* some node has sent a message to one */
	struct tried_kind {
		uint64_t operations, successes;
		uint64_t blame;   /* see proof_blame(); only runs without a success count */
	} kinds[TRIED_KINDS_MAX]; /* those that should succeed: the workload's liveness.kinds and subkinds */
	struct places places;
};

/* Returns the name of kinds[number], or NULL for the number after the last one. */
const char *tried_kind_name(const struct workload *, int number);

struct tried tried_of_run(const struct run *, const struct test_options *);
/*
 * Counts the operations anew, without the inspection's, as :stats does. `final_from` is as in struct run. Without a
 * workload it counts no kinds.
 */
void tried_count_test(struct tried *, const struct history *, const struct workload *, size_t final_from);
void tried_add(struct tried *sum, const struct tried *);

/* Prints one line with the figures and, where they are low, the flags that raise them. Then says which races
 * were not tried, and lists the places reached. Without options it gives no advice. */
void tried_print(const struct tried *, const struct test_options *);
/* Two parts of that: the flags, each after a blank, and all lines but the first. */
void tried_suggest(const struct tried *, const struct test_options *, struct buffer *flags);
void tried_print_gaps(const struct tried *, const struct test_options *);
/*
 * Appends a line for each kind of operation that was asked for and never succeeded in `where` ("any seed"). Returns
 * whether there is one.
 */
bool tried_in_vain(const struct tried *, const struct workload *, const char *where, struct buffer *);
/* Returns whether the failures of such a kind prove a bug. Otherwise the runs were only too short. */
bool tried_proves_failure(const struct tried *);

#endif
