/*
 * The inspection asks every node for everything, after the end of a test and of all faults. It goes in rounds: the
 * workload's rules (rules.h) review the history, and the workers ask the questions of that review. It ends when no
 * question is left, or when the nodes have had ample time and get no further. So that of right nodes is short.
 *
 * A node that is right only now and then must not pass as a slow one. So if an error has outlasted the recovery and
 * then goes away, the inspection begins anew, until the nodes have answered everything without a relapse.
 *
 * The checker judges the test alone, as under Maelstrom. In eddy's way the inspection of a test that has passed is a
 * part of the run, and can fail it. Any other one is off the record: it changes no history, log of messages, figure or
 * hash. If the test has failed, the inspection only finds out whether what was missing is lost or late.
 */
#ifndef INSPECTION_H
#define INSPECTION_H

#include "asking.h"
#include "harness/run/run.h"
#include "harness/run/workload/rules.h"

#define INSPECTION_ROUNDS_MAX 400 /* a node may show a long log message by message */

/* Zero-initialise it. Times are on the clock of the history. */
struct inspection {
	/* The outcome. */
	struct review review; /* the last one */
	enum {
		INSPECTION_NONE,       /* no question has been asked */
		INSPECTION_UNFINISHED, /* it broke off, so the review proves nothing */
		INSPECTION_FINISHED,   /* the errors of the review have lasted */
		INSPECTION_UNANSWERED, /* the node `silent` has failed to answer the last round */
	} outcome;
	const char *silent;
	int64_t unanswered;      /* the index of that question */
	bool has_asked_follower; /* it was refused as by a follower (followers.h) */
	int64_t patience_ns;     /* the time that nodes have to put an error right */
	int64_t recovery_began;
	const struct value *late; /* the example of the first error that has outlasted the settling time, or NULL */
	int64_t caught_up;        /* when that error, or the one that has failed the test, was gone */

	/* The rounds. */
	struct generator *generator;
	struct check_options options;
	size_t from;     /* for each review */
	bool has_failed; /* whether the checker has found a fault already */
	int rounds;
	struct pace pace;
	uint64_t least_wrong; /* the least that was wrong since the last review without an error; 0: nothing */
	uint64_t least_open;  /* the same for its questions */
	int64_t progressed;   /* when either has last fallen */
	enum {
		DOUBT_NONE,
		DOUBT_OPEN,        /* an error has outlasted the recovery */
		DOUBT_CONFIRMING,  /* it is gone, and everything is being asked anew */
		DOUBT_LAST_CHANCE, /* the same after a relapse, and another one is final */
	} doubt;
	size_t confirmed_from; /* the place in the history where the confirmation has begun */
	size_t asked;          /* the round has so many of the review's questions */
	size_t *next;          /* by node: the place among these where its next one is looked for */
};

/*
 * Reviews the history once the generator is done. Returns whether there are questions, and may be called again.
 * `has_failed` says that the checker has found a fault already.
 */
bool inspection_prepare(struct inspection *, struct generator *, bool has_failed);
/*
 * Begins to ask them. The generator calls its `done` again at the end. The operations go to `history`, which is the
 * run's or a copy of it.
 */
void inspection_begin(struct inspection *, struct history *);
/* Frees its review. */
void inspection_free(struct inspection *);

#endif
