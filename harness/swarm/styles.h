/*
 * The styles of a swarm's runs. Flags that are drawn one by one seldom fit together: an adversary that waits for
 * snapshots needs many operations, and one that waits for an unlucky election needs few. A style fixes such flags
 * together, and swarm.c draws the others as always.
 */
#ifndef STYLES_H
#define STYLES_H

#include <stdint.h>

#include "harness/run/faults/tactics.h"

#define CHOICES_MAX    12
#define STYLE_SETTINGS 4

/* A flag and the values to draw from; one that is listed more often is more likely. */
struct dimension {
	const char *flag;
	const char *values[CHOICES_MAX];
};

struct style {
	int share; /* of the runs, relative to the other styles */
	enum tactic tactic;
	unsigned needs;  /* it is only drawn if these kinds of faults are allowed */
	unsigned faults; /* the kinds that it always has, if they are allowed; others are drawn */
	struct dimension settings[STYLE_SETTINGS]; /* in place of the usual draws; end with a NULL flag */
	double rates[CHOICES_MAX];                 /* to draw from; none: the run is a short one */
	double intervals[CHOICES_MAX];             /* with rates: values of --nemesis-interval to draw from */
	int operations, seconds, messages;         /* with rates: the main phase ends at the first of these */
};

/* For traced programs: requests that come so fast that a node often has two, with --races locks. */
extern const struct style style_of_locks;
/* Few requests on a slow network, so that nodes hear nothing for seconds. */
extern const struct style style_of_quiet;
/* Clean partitions that outlast the settling time, so that the majority must replace a leader. */
extern const struct style style_of_outages;

/* Returns the style of a seed. `allowed` are the faults that an adversary may inject; with 0 the style has none. */
const struct style *style_of(uint64_t seed, unsigned allowed);
/* Returns the style that goes with a tactic other than TACTIC_NONE. */
const struct style *style_for(enum tactic);

#endif
