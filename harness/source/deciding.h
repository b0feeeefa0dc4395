/*
 * The steps of a run that a failure points at. The screen shows the code of those in which the failure is known to be,
 * and `eddy debug` stops at the first one that has any code.
 */
#ifndef DECIDING_H
#define DECIDING_H

#include "episode.h"
#include "harness/explain/explanation.h"

/* Names an episode in any replay of the run. */
struct deciding_point {
	/* POINT_TIMER is the next step of the message's receiver that no message has begun. */
	enum point_kind { POINT_ARRIVAL, POINT_SENDING, POINT_TIMER, POINT_MOMENT } kind;
	const struct trace_message *message;
	int node; /* of a moment, with its time */
	int64_t time_ns;
	const char *printed; /* what the node wrote at that moment; may be NULL */
	const char *claim;   /* what it claimed then; may be NULL */
	int access;          /* 1 or 2: `printed` reports a data race, and this is that access of it; 0: it does not */
	bool is_known; /* the failure is in this step: a crash, a claim, a bad message, a request without a reply */
	bool is_open;  /* the finding is that this request got no reply */
};

/* Lists the points of an explanation in the arena. Those that are known come first. */
struct deciding_point *deciding_points(struct arena *, const struct explanation *, size_t *count);
/*
 * Returns the first witness that is a request without a reply in time, or else the request with which a node fell
 * silent, and when its client gave up. NULL: there is none.
 */
const struct trace_message *deciding_unanswered(const struct explanation *, int64_t *until_ns);
/* Returns POINT_ARRIVAL if a node has got the message, or else POINT_SENDING. */
enum point_kind deciding_kind_of(const struct trace *, const struct trace_message *);
/* Returns what ran at a point. */
struct episode deciding_episode(const struct episodes *, struct deciding_point);

#endif
