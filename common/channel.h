/*
 * Channels that deliver each message exactly once, first in, first out, on a network
 * that loses, duplicates and reorders messages. The sender numbers its messages, and
 * resends them until the receiver acknowledges them, by saying how many it has.
 *
 * A node that uses channels works in steps: it takes messages, changes its state and
 * sends messages. With --data-dir a step is one record, so a kill undoes all of it
 * or nothing, and to other nodes a kill looks like a pause. The record holds the
 * whole state, which should be small. Without --data-dir a node must not be
 * restarted.
 *
 * `struct channels` is the first member of the node's state, and CHANNEL_ROUTES is in
 * its table of routes:
 *
 *	channel_start(n, json_pack("{s:i}", "coins", 10), deliver);    in start()
 *	... change channel_state(n) ...                                in a handler or a timer
 *	channel_send(n, peer, json_pack("{s:i}", "coins", 1));
 *	channel_step(n);
 *	channel_stop(n);                                               in stop()
 */
#ifndef CHANNEL_H
#define CHANNEL_H

#include "durable.h"

#define CHANNEL_WINDOW    128 /* the most unacknowledged messages that one network message carries */
#define CHANNEL_RESEND_MS 400 /* how long to wait before they are resent */

/* Handles the next message (borrowed) from node `from`. It runs within a step, and does not need to end that step. */
typedef void channel_fn(struct node *, int from, json_t *message);
/* Returns the state to store, as a new reference to an object. It must change nothing. */
typedef json_t *channel_save_fn(struct node *);

/* The first member of the node's state. Its members are private. */
struct channels {
	struct durable durable;
	json_t *state;
	channel_fn *deliver;
	struct channel *peers;
	channel_save_fn *save;
};

/* Call it in start(). Steals `state`, which must be an object. If a stored state exists, it is used instead. */
void channel_start(struct node *, json_t *state, channel_fn *);
/* Call it in stop(). */
void channel_stop(struct node *);

/* The handler in CHANNEL_ROUTES. A message that is malformed, or is not from another node, gets error 12. */
handler_fn channel_handle;

#define CHANNEL_ROUTES                    \
	{                                 \
		"channel", channel_handle \
	}

/* Returns the state, borrowed, for you to change. */
json_t *channel_state(struct node *);
/*
 * For a node that keeps its state in structs. After channel_start(), decode channel_state() once, and then call this
 * function. From then on each step stores what your function returns, instead of channel_state().
 */
void channel_save_with(struct node *, channel_save_fn *);

/* Sends any JSON value at the end of the step, to a peer or to this node. Steals it; do not change it afterwards. */
void channel_send(struct node *, int to, json_t *message);
/* Ends a step outside of channel_fn: delivers the node's messages to itself, then stores, then sends. */
void channel_step(struct node *);
/* Returns how many messages a peer has not acknowledged. None is dropped, so refuse new work if there are many. */
size_t channel_backlog(struct node *, int to);

#endif
