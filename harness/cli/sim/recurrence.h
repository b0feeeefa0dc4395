/* Looks for a seed whose simulation fails as a real run did. */
#ifndef RECURRENCE_H
#define RECURRENCE_H

#include "harness/options/options.h"
#include "harness/shrink/shrink.h"
#include "real_run.h"

#define RECURRENCE_SEEDS  100 /* without --seeds */
#define RECURRENCE_TIME_S 60  /* without --seeds and --time-budget: no further seed begins after that */

/* In rising order. */
enum likeness {
	LIKENESS_NONE,       /* the seed has not failed */
	LIKENESS_OTHER,      /* it has failed in another way */
	LIKENESS_PARTLY,     /* it has that failure beside a graver one */
	LIKENESS_SAME,       /* if the real run has not failed, that holds for any failure */
	LIKENESS_ERROR_IN_C, /* whatever the plain build makes of that error, it must be fixed first */
};

struct recurrence {
	uint64_t tried, valid; /* seeds */
	bool is_out_of_time;

	/* The first of the seeds that come closest. */
	enum likeness likeness;
	uint64_t seed;
	char failure[FAILURE_MAX];
	char obstacle[SHRINK_LINE_MAX]; /* why its failure does not count, such as a leak; empty: it does */
};

/* Runs seeds silently, from that of the options on. Their program must have been built. */
struct recurrence recurrence_find(const struct options *, const struct real_run *);

#endif
