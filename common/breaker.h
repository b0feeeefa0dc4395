/*
 * A circuit breaker stops a node from asking a peer or service that does not answer.
 * Callers fail at once instead of waiting, and the other side gets time to recover.
 *
 *	closed		requests pass; BREAKER_TIMEOUTS time-outs in a row open it
 *	open		nothing passes until BREAKER_PAUSE_MS after the last time-out or probe
 *	half open	one request passes, the probe: a reply closes it, even an error other than 0
 *
 * Source: Nygard, Release It! (2007).
 */
#ifndef BREAKER_H
#define BREAKER_H

#include "bucket.h"
#include "task.h"

#define BREAKER_TIMEOUTS 3    /* in a row open the breaker */
#define BREAKER_PAUSE_MS 1000 /* between two probes, at least */

/* Keep one for each receiver, in the node's state. All zero: it is closed. */
struct breaker {
	int timeouts;         /* since the last reply, up to BREAKER_TIMEOUTS */
	struct bucket probes; /* gains a token each millisecond; a probe costs a whole pause */
};

/*
 * Like task_call() (task.h): call it inside a task; it steals `body`, and *reply is yours if it returns TASK_OK. But if
 * nothing may pass, it sends nothing and returns ERROR_TEMPORARILY_UNAVAILABLE at once.
 */
int breaker_call(struct node *, struct breaker *, const char *dest, json_t *body, int64_t timeout_ms, json_t **reply);

/* Returns whether the breaker lets only probes pass. */
bool breaker_is_open(const struct breaker *);

#endif
