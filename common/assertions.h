/*
 * Assertions that eddy checks while a node runs, whether it is linked, traced or a real process. If one fails, eddy
 * ends the run and minimises it. Each assertion is a line in the node's log (docs/reference/claims.md), so under
 * Maelstrom it is only logged, and the node continues. Keys and texts must not contain a newline. Except for a
 * failed node_assert(), all of them need --log-level info, which is the default.
 */
#ifndef ASSERTIONS_H
#define ASSERTIONS_H

#include "node.h"

/* Asserts the condition that the text describes. eddy tells failures apart by the words before a ":" or "(". */
static inline void
node_assert(struct node *n, bool holds, const char *text)
{
	if (!holds)
		node_log(n, LOG_LEVEL_ERROR, "@assert %s = false", text);
}

/* Asserts that this node's value of the key has not decreased since the node was last started. */
static inline void
node_assert_monotonic(struct node *n, const char *key, int64_t value)
{
	node_log(n, LOG_LEVEL_INFO, "@monotonic %s = %lld", key, (long long)value);
}

/* Like node_assert_monotonic(), but also across restarts. Call it in the turn that stores the value, or later. */
static inline void
node_assert_durable(struct node *n, const char *key, int64_t value)
{
	node_log(n, LOG_LEVEL_INFO, "@durable %s = %lld", key, (long long)value);
}

#endif
