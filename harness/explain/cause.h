/* What experiments have proved about a failure (experiment.h). Rows are those of its transcript. */
#ifndef CAUSE_H
#define CAUSE_H

#include "harness/value/value.h"

#define CAUSE_TRIED_MAX 40 /* more faults than these are not left out one at a time */
#define CAUSE_FUTURES   8

/* What became of the failure in a changed run. */
enum cause_outcome {
	CAUSE_UNTRIED,
	CAUSE_SAME,
	CAUSE_OTHER, /* the run fails in another way */
	CAUSE_GONE,  /* no promise is broken, but the run is not valid: too little has succeeded, say */
	CAUSE_VALID,
};

/* What a run can be repeated without. */
enum cause_condition {
	CAUSE_FAULTS,
	CAUSE_CHOICES,
	CAUSE_STALE_READS,
	CAUSE_RACES,
	CAUSE_POWER,
	CAUSE_ORDER,
	CAUSE_CONDITIONS,
};

/* The faults or operations of a run, after each was left out alone. */
struct cause_needs {
	size_t rows[CAUSE_TRIED_MAX]; /* of those without which the failure is gone */
	size_t count, needless, untried;
};

/* All zero: nothing is known. */
struct cause {
	uint64_t hash; /* of the run whose rows it names; 0: that run ends its process */
	enum cause_outcome without[CAUSE_CONDITIONS];
	/* Of the conditions that a shrunk run needs: the same for the original run. */
	enum cause_outcome originally[CAUSE_CONDITIONS];
	const char *other_failure; /* the signature of the run without faults */
	const char *choices;       /* those of the search, as a scenario has them */
	struct cause_needs faults, operations;

	/* The first message that differs from that of the nearest run without the failure. */
	struct cause_parting {
		size_t row;                     /* 0: unknown */
		enum cause_condition condition; /* what that run lacks; of the faults, the last needed one */
		const char *there;              /* a clause: "it arrives" */
	} parting;

	/* Of a run that needs CAUSE_ORDER: the last overtaking from which on ordered links still end the failure. */
	struct cause_overtaking {
		size_t first_row, second_row; /* of the two messages, in the order of sending; 0: unknown */
		const char *words;            /* a sentence on them */
	} overtaking;

	/* The point of no return: the step after which nearly all of CAUSE_FUTURES other futures fail, too. */
	struct cause_no_return {
		size_t row;        /* 0: unknown */
		int before, after; /* how many fail if they begin just before it, and just after it */
	} no_return;

	bool lacks_time;
};

/*
 * Returns the cause in sentences, one a line, or NULL if nothing is known. They leave the single faults and operations
 * that are needed to needs.h. The result is in the arena.
 */
const char *cause_words(struct arena *, const struct cause *);
/* The same as a map, for JSON. */
const struct value *cause_value(struct arena *, const struct cause *);

#endif
