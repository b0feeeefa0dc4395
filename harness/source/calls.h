/* Works out which function has called which in an episode, from the depth of the stack at each line. */
#ifndef CALLS_H
#define CALLS_H

#include "episode.h"

struct called {
	const struct code_line *line; /* where the function stands on the stack, or else one that it has run */
	const struct called *caller;  /* the nearest to the stack; NULL: it is there itself, or none is known */
	bool is_on_stack;             /* on the real one */
};

struct calls {
	struct called *items;
	size_t count;
};

/*
 * Returns each function of an episode once, in the arena. That of the anchor comes first, and then its callers. The
 * others follow by their distance from the stack. If the real stack lacks the anchor, the callers that it
 * had when it ran count as the stack.
 */
struct calls calls_of(struct execution *, const struct episode *);

#endif
