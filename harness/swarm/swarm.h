/*
 * Swarm testing (Groce et al., Swarm Testing, ISSTA 2012): each seed draws a
 * configuration of its own, in which many features are left out, rather than
 * one with all of them. It varies faults, sizes, latencies, rates, and options
 * of the node. A configuration is drawn as a command line, to which the user's
 * own flags are added: they override the drawn ones, but of their faults a
 * subset is drawn. The draws depend only on the seed, and each flag has a
 * random stream of its own. Some flags are drawn together: see styles.h.
 */
#ifndef SWARM_H
#define SWARM_H

#include "harness/options/options.h"

/* What a run of a swarm has unless the user's flags say otherwise. */
#define SWARM_LIVENESS_S     60
#define SWARM_MESSAGE_BUDGET 3000 /* in the main phase of a short run */

struct swarm {
	struct options options; /* as parsed from the drawn flags and the user's */
	struct arena arena;
};

/*
 * Draws the configuration of a seed. `options` are the user's, with `swarm` set. Returns false, after one line on
 * stderr, if they do not go with what was drawn. Call swarm_free() in either case.
 */
bool swarm_draw(struct swarm *, const struct options *, uint64_t seed);
void swarm_free(struct swarm *);

/* Does a trial run of the user's program, and returns the `time_scale` for the user's options (time_scale.h). */
int swarm_time_scale(const struct options *);

/*
 * Explains on stderr which faults are drawn, if the node has no record that names them. Prints
 * nothing with --quiet or --nemesis.
 */
void swarm_explain(const struct options *);
/* Prints the drawn configuration as a command line to stdout. */
void swarm_print(const struct swarm *);

#endif
