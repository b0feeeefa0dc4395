/*
 * How long to wait for a leader before replacing it. The time doubles with each replacement, so that in the end a
 * leader has enough of it in a slow network, too. It shrinks again while requests are answered quickly.
 */
#ifndef LEADER_TIMEOUT_H
#define LEADER_TIMEOUT_H

#include "node.h"

#define LEADER_TIMEOUT_TICK_MS  50 /* how often to look whether it has run out */
#define LEADER_TIMEOUT_MIN_MS   400
#define LEADER_TIMEOUT_FIRST_MS 1000
#define LEADER_TIMEOUT_MAX_MS   (NODE_DEADLINE_MS * 3 / 4) /* it must run out while a client still waits */

/* Returns the nearest time within the limits. */
static inline int64_t
leader_timeout_limit(int64_t ms)
{
	return ms < LEADER_TIMEOUT_MIN_MS   ? LEADER_TIMEOUT_MIN_MS
	       : ms > LEADER_TIMEOUT_MAX_MS ? LEADER_TIMEOUT_MAX_MS
					    : ms;
}

/* Returns the time-out after a request that took `took_ms`: it moves towards four times as much. */
static inline int64_t
leader_timeout_learn(int64_t ms, int64_t took_ms)
{
	return ms + (leader_timeout_limit(4 * took_ms) - ms) / 8;
}

#endif
