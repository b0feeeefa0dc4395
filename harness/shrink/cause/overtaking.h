/* Finds the messages of a run that have overtaken others on their way from one node to another. */
#ifndef OVERTAKING_H
#define OVERTAKING_H

#include "harness/explain/cause.h"
#include "harness/explain/transcript.h"

struct overtaking {
	const struct trace_message *first;  /* it was sent first, ... */
	const struct trace_message *second; /* ... but this one was the first of the later ones to arrive before it */
};

struct overtakings {
	struct overtaking *items; /* in the order in which the overtaken messages were sent */
	size_t count;
};

/*
 * Returns all overtakings, in the arena. It returns none if a message between nodes has arrived twice: ordered links
 * would also prevent that, so an experiment with them would not tell which of the two matters.
 */
struct overtakings overtakings_find(struct arena *, const struct trace *);
/* Returns whether ordered links have lost a message behind another one. Then they have changed more than the order. */
bool overtaking_has_resets(const struct trace *);
/* Returns the rows and the words for one of them. */
struct cause_overtaking overtaking_tell(struct arena *, const struct transcript *, struct overtaking);

#endif
