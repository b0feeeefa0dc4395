/*
 * The common part of failure detectors: they keep asking the other nodes, and
 * note the last time at which each was certainly alive.
 *
 * An answer does not prove that its sender is alive when it arrives. It may have
 * been in flight for seconds, and the sender may have died since. All it proves
 * is that the sender was alive after it had been asked. So what counts is the
 * time of the question. That way a dead node never seems to come back to life,
 * however slow the network is.
 *
 * `struct detector detector` is a member of your node's state:
 *
 *	static void
 *	answered(struct node *n, const struct message *reply, int64_t asked_ms)
 *	{
 *		struct state *s = node_state(n);
 *
 *		detector_heard(&s->detector, node_find(n, reply->src), asked_ms);
 *	}
 *
 *	detector_start(&s->detector, n);                    in start()
 *	detector_ask(n, peer, answered);                    again and again
 *	node_reply_type(n, m, "alive");                     in the handler of "ask"
 *	detector_silence(&s->detector, n, peer) < 2000      whether you consider the peer alive
 *	detector_stop(&s->detector);                        in stop()
 */
#ifndef DETECTOR_H
#define DETECTOR_H

#include "node.h"

/* An answer that takes longer than this is too old to be useful. */
#define DETECTOR_ASK_MS 5000

/* Part of a node's state. */
struct detector {
	int64_t *alive; /* by node: when it was last known to be alive, by this node's clock (node_now_ms()) */
};

/* Call it in start(). Every node counts as alive at that moment. */
void detector_start(struct detector *, struct node *);
/* Call it in stop(). Frees what the detector owns. */
void detector_stop(struct detector *);

/* Learns that the node with index i was alive at that time (node_now_ms()). Ignores it if a later time is known. */
void detector_heard(struct detector *, int i, int64_t when_ms);
/* Returns the milliseconds since the node with index i was last known to be alive; 0 for this node itself. */
int64_t detector_silence(const struct detector *, const struct node *, int i);

/* Gets a reply (borrowed), and the time at which its sender was asked. */
typedef void detector_fn(struct node *, const struct message *reply, int64_t asked_ms);
/* Sends a peer an "ask" request. Calls the function if a reply other than an error arrives within DETECTOR_ASK_MS. */
void detector_ask(struct node *, int peer, detector_fn *);

/* Returns a new array with the ids of all nodes for which is_alive() returns true. */
json_t *detector_list(struct node *, bool (*is_alive)(struct node *, int i));
/* Answers a client's "members" with this list. */
void detector_members(struct node *, const struct message *, bool (*is_alive)(struct node *, int i));

#endif
