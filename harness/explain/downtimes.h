/* The times in which the nemesis of a history had killed or paused each node. */
#ifndef DOWNTIMES_H
#define DOWNTIMES_H

#include "harness/value/history.h"

struct downtime {
	const char *node;
	bool is_pause;    /* otherwise the node was killed */
	int64_t from, to; /* INT64_MAX: it never ended */
};

struct downtimes {
	struct downtime *items; /* in the order of their beginnings */
	size_t count;
};

/* Finds them, in the arena. */
struct downtimes downtimes_of(struct arena *, const struct history *);
/* Returns the downtime of a node that covers the most of a span of time, or NULL if none touches it. */
const struct downtime *downtimes_find(struct downtimes, const char *node, int64_t from, int64_t to);
/* Returns how much of that span a downtime covers. */
int64_t downtimes_overlap(const struct downtime *, int64_t from, int64_t to);
/* Returns "n0 was paused" or "n0 was down", in the arena. */
const char *downtimes_words(struct arena *, const struct downtime *);

#endif
