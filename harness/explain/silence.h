/*
 * Looks for requests without a reply that no fault explains. Jepsen's checkers ignore them, so nodes that hang for good
 * can have a valid history.
 */
#ifndef SILENCE_H
#define SILENCE_H

#include "harness/check/check.h"

/* The last operations of one kind at one node, none of which has got a reply (unanswered.h). These are completions. */
struct silence_tail {
	const struct op *first, *last;
	size_t count;
};

/* Returns whether any request has got its reply late or never. */
bool silence_has_timeouts(const struct history *);
/* Returns all tails of a history, in the arena. The list ends with a count of 0. */
const struct silence_tail *silence_tails(struct arena *, const struct history *);
/* Returns how long a request must stay unanswered before eddy says "never": longer if the run had late replies. */
int64_t silence_wait_ns(const struct history *, const struct check_options *);

/*
 * Returns a warning in the arena if nodes stopped answering, if many operations got their reply late or never in
 * fault-free periods (fault_free.h), or if any did before the first fault. It then sets `first` to the first such
 * operation, preferring one without any reply. Otherwise it returns NULL. The operations must name their nodes.
 */
const char *silence_warning(struct arena *, const struct history *, const struct check_options *,
    const char *const *nodes, const struct op **first);

/* The workload's result has the index of that operation under this key. */
#define SILENCE_KEY "eddy/unanswered"

#endif
