/*
 * The steps of a run that bear on its failure. A witness is only the symptom, so the steps that have passed on a value
 * or written the state weigh more than one that only answers. This decides what the screen shows, never what it claims.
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
	enum point_weight {
		WEIGHT_ANSWER, /* a witness that only answers */
		WEIGHT_STATE,  /* any other witness, what the failure needs, and what has written the state */
		WEIGHT_ORIGIN, /* it has accepted what is missing later, or has rejected an operation that matters */
		WEIGHT_TRAIL, /* where the trail ends, or the run diverges from one that passes; what a stall repeats */
		WEIGHT_EXACT, /* the failure is in this very step: a crash, a hang, a bad message, no reply */
	} weight;
	bool is_open;    /* the finding is that this request got no reply */
	bool is_witness; /* it is an end of the finding, so the screen must show it */
};

/* Lists the points of an explanation in the arena, the heaviest first. */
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
