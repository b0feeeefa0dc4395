/*
 * SWIM tells which nodes are alive. Neither the number of messages that a node
 * sends nor their size grows with the cluster.
 *
 * Each node pings one other node in every period. If no answer comes, it asks a
 * few others to try. If they fail too, it suspects the node, and declares it dead
 * a little later. Such news travels on the answers to pings. A node that hears of
 * a suspicion against itself refutes it with a greater incarnation number.
 *
 * Only a node itself raises its incarnation. So a dead node's suspicion stands,
 * and a living node can always override what is said of it. The messages carry
 * updates, [id, "alive" or "suspect" or "dead", incarnation]:
 *
 *	ping      {"about": update}		are you alive? This is what I believe of you
 *	ping_req  {"about": update}		ping this node for me
 *	ack       {"news": [update, ...]}	the reply to both: it is alive, and this is new
 *
 * A node notices every death by itself within 4.5 s plus 0.2 s for each node of
 * the cluster; just after its start, within 6.5 s if that is more. It usually hears
 * of it from others after about 4.5 s.
 *
 *	s->swim = swim_new(n);          in start()
 *	swim_receive(s->swim, m);       in the handler that you give to SWIM_ROUTES
 *	swim_is_alive(s->swim, i)       whenever you like
 *	swim_free(s->swim);             in stop()
 *
 * Source: Das, Gupta and Motivala, SWIM: Scalable Weakly-consistent Infection-style
 * Process Group Membership Protocol (DSN 2002). nodes/failure-detection/swim/probe.c is its failure
 * detector, and nodes/failure-detection/swim/news.c its dissemination.
 */
#ifndef SWIM_H
#define SWIM_H

#include "node.h"

struct swim; /* one node's part in the protocol */

/* Starts to ping. Every node counts as alive at first. Nothing is stored on disk. */
struct swim *swim_new(struct node *);
/* Call it in stop(), and only there. Does nothing with NULL. */
void swim_free(struct swim *);

/* Takes a message of any type in SWIM_ROUTES. One that is malformed gets error 12. */
void swim_receive(struct swim *, const struct message *);

#define SWIM_ROUTES(handler)        \
	{"ping", handler},          \
	{                           \
		"ping_req", handler \
	}

/* Returns whether the node with index i is a member. A suspected node still is. */
bool swim_is_alive(const struct swim *, int i);

/* Returns a new object with the status and the incarnation of each node, for a program's describe(). */
json_t *swim_describe(const struct swim *);

#endif
