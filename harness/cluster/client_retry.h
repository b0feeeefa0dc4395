/*
 * How a client behaves under the fault `retry`. The network loses or delays the first attempt of some requests, or its
 * reply (net_retry.h), and the client soon sends the request again. It also repeats any other request that stays
 * unanswered, such as one to a dead node. The last attempt is never disturbed, and gets the whole time-out.
 */
#ifndef CLIENT_RETRY_H
#define CLIENT_RETRY_H

#include "harness/network/net_retry.h"

#define RETRY_ATTEMPTS 3   /* of one request, at most */
#define RETRY_WAIT_MS  100 /* before a disturbed request is repeated: on average, or exactly if the way is given */

/* What will happen to one request. */
struct retry_plan {
	int attempts_left;  /* after the current one; 0: it is not repeated */
	enum retry_way way; /* of the first attempt; RETRY_MIXED: nothing happens to it */
	int64_t delay_ms;
	int64_t wait_ms; /* until the next attempt */
	int next;        /* each attempt goes this many nodes further on */
};

/* Draws the plan of a request with this time-out. It may move among `node_count` nodes. */
struct retry_plan retry_plan_draw(struct net_retry, int64_t timeout_ms, int node_count, struct random *);

#endif
