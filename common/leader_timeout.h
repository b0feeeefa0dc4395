/*
 * How long to wait for a leader before replacing it. The time doubles with each replacement, so that a leader
 * eventually gets enough time even in a slow network. It shrinks again while requests are answered quickly.
 */
#ifndef LEADER_TIMEOUT_H
#define LEADER_TIMEOUT_H

#include "node.h"

#define LEADER_TIMEOUT_TICK_MS  50 /* how often to check whether the time-out has expired */
#define LEADER_TIMEOUT_MIN_MS   400
#define LEADER_TIMEOUT_FIRST_MS 1000
#define LEADER_TIMEOUT_MAX_MS   (NODE_DEADLINE_MS * 3 / 4) /* it must expire while the client is still waiting */

/* Clamps a time-out to these limits. */
static inline int64_t
leader_timeout_limit(int64_t ms)
{
	return ms < LEADER_TIMEOUT_MIN_MS   ? LEADER_TIMEOUT_MIN_MS
	       : ms > LEADER_TIMEOUT_MAX_MS ? LEADER_TIMEOUT_MAX_MS
					    : ms;
}

/* Returns the new time-out after a request that took `took_ms`. It moves towards four times that duration. */
static inline int64_t
leader_timeout_learn(int64_t ms, int64_t took_ms)
{
	return ms + (leader_timeout_limit(4 * took_ms) - ms) / 8;
}

#endif
