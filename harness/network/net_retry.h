/*
 * The network's part of the fault `retry`: it loses or delays single messages between a client and a node. The client
 * decides which ones (harness/cluster/client_retry.h).
 */
#ifndef NET_RETRY_H
#define NET_RETRY_H

#include "net.h"

#define NET_RETRY "retry" /* in the log of messages: why a request is sent again, or a message is dropped */

/* What happens to the first attempt of a request. Scenarios have these numbers. */
enum retry_way { RETRY_MIXED, RETRY_LOSE_REQUEST, RETRY_LOSE_REPLY, RETRY_DELAY_REQUEST, RETRY_DELAY_REPLY };
#define RETRY_WAYS 5

/* The fault at one node. All zero: there is none. */
struct net_retry {
	int permille;     /* how many requests per thousand it hits */
	int64_t delay_ms; /* with RETRY_MIXED, the longest delay; otherwise the exact one */
	enum retry_way way;
	int next; /* unless the way is mixed: the request is repeated this many nodes further on */
};

/* Set and return the fault for the clients of a node. */
void net_set_retry(struct net *, const char *node, struct net_retry);
struct net_retry net_get_retry(struct net *, const char *node);

/*
 * Makes the network treat a client's next request, or the next reply to it, in this way. That replaces what was set
 * before, and RETRY_MIXED only cancels it.
 */
void net_hit_next(struct endpoint *client, enum retry_way, int64_t delay_ms);
/* Counts a request that a client repeats as one that the fault has touched. */
void net_count_retry(struct net *);
/* Ends the delays of all such messages now. */
void net_hurry_retries(struct net *);

#endif
