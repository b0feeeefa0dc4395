/*
 * A circuit breaker stops a node from asking a peer or service that does not answer.
 * Callers fail at once instead of waiting, and the other side gets time to recover.
 *
 *	closed		requests pass; BREAKER_TIMEOUTS time-outs in a row open it
 *	open		nothing passes until BREAKER_PAUSE_MS after the last time-out or probe
 *	half open	one request passes as a probe; any reply except error 0 closes it
 *
 * Source: Nygard, Release It! (2007).
 */
#ifndef BREAKER_H
#define BREAKER_H

#include "bucket.h"
#include "task.h"

#define BREAKER_TIMEOUTS 3    /* this many time-outs in a row open the breaker */
#define BREAKER_PAUSE_MS 1000 /* the minimum time between two probes */

/* Keep one breaker per receiver in the node's state. A zeroed breaker is closed. */
struct breaker {
	int timeouts;         /* since the last reply, up to BREAKER_TIMEOUTS */
	struct bucket probes; /* gains a token each millisecond; a probe costs a whole pause */
};

/*
 * Like task_call() (task.h): call it inside a task; it steals `body`, and *reply is yours if it returns TASK_OK. But if
 * the breaker blocks the request, it sends nothing and returns ERROR_TEMPORARILY_UNAVAILABLE at once.
 */
int breaker_call(struct node *, struct breaker *, const char *dest, json_t *body, int64_t timeout_ms, json_t **reply);

/* Returns whether the breaker lets only probes pass. */
bool breaker_is_open(const struct breaker *);

#endif
