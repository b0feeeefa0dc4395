/*
 * A client of the nodes, like Maelstrom's synchronous one (maelstrom.client):
 * it sends one request at a time, numbers its messages from 1, and ignores
 * replies to anything but the current request.
 */
#ifndef CLIENT_H
#define CLIENT_H

#include "harness/network/loop.h"
#include "harness/network/net.h"
#include "harness/value/arena.h"
#include "harness/value/history.h"
#include "harness/value/value_pool.h"
#include "protocol.h"
#include "rpc.h"
#include "written.h"

#define CLIENT_TIMEOUT_MS 5000
#define INIT_TIMEOUT_MS   10000

struct client;

/*
 * What all clients of a run share. Set `loop`, `net` and `protocol`, zero the rest, and call clients_free() at the end.
 * Clients that repeat a recorded run have neither a loop nor a network: see client_pending().
 */
struct clients {
	struct loop *loop;
	struct net *net;
	struct protocol *protocol; /* collects replies that violate the protocol; may be NULL */
	int next;                  /* the number of the next client: they are called c0, c1, ... */
	struct written written;    /* the values that any client has asked nodes to write */
	struct value_pool
	    replies;              /* if you set its arena, all replies live there, and share what they have in common */
	int64_t now;              /* without a loop, the owner sets the time */
	struct arena scratch;     /* then the last reply is read into this first */
	struct overdue **overdue; /* by the number of a client: its last request that has timed out, or NULL */
	size_t overdue_length;
	struct arena *late;       /* keeps the late replies; NULL: nobody notes them */
	const char *const *nodes; /* among which a repeated request may move; NULL: it stays at its node */
	int node_count;
	bool knows_members; /* the run changes the cluster's members, so error 40 has a meaning */
};
void clients_free(struct clients *);
/* Call it with each message that a node sends to a client, even to a closed one. It notes replies that are late. */
void clients_note_reply(struct clients *, const char *client, const char *body, size_t length);

/* Adds a new client to the network. */
struct client *client_open(struct clients *);
/*
 * Removes the client from the network and frees it. A request under way is dropped without an answer. NULL is allowed.
 */
void client_close(struct client *);
const char *client_id(const struct client *);
int client_number(const struct client *); /* 7 for c7 */
/* Returns its last request that has timed out, or NULL. That lives in the arena of client_request(). */
const struct overdue *client_overdue(const struct client *);
/* Returns memory that belongs to the client. The first call allocates `size` zeroed bytes in the arena. */
void *client_memory(struct client *, struct arena *, size_t size);
/* Returns the time on the loop's clock. */
int64_t client_now(const struct client *);
/* Returns the network's mean latency in milliseconds, from which some workloads derive their time-outs. */
int64_t client_latency_ms(const struct client *);
/* Returns whether the id is that of one of the cluster's nodes. */
bool client_knows_node(const struct client *, const char *id);
/* Returns the values that any client has asked nodes to write. */
struct written *client_written(struct client *);
/* Reports a violation in a reply of `node`; `reply` is its body, which becomes the line of the violation. */
void client_report(struct client *, const char *node, const struct value *reply, struct breach);

/* How a request ended. ANSWER_ERROR: with a reply of type "error". */
enum answer { ANSWER_REPLY, ANSWER_ERROR, ANSWER_TIMEOUT };

/*
 * Gets the body of the reply or error, NULL after a time-out. As in Maelstrom its keys are keywords. It lives in the
 * arena that was given to client_request(), or in that of `replies`.
 */
typedef void answer_fn(void *arg, enum answer, const struct value *body);

/*
 * Sends a request and calls the callback once, with the answer or after
 * `timeout_ms`. The body is a map with string keys, to which msg_id is added. If
 * the network does not know `dest`, nothing is sent, and the request times out.
 * There must be no other request under way.
 */
void client_request(struct client *, const char *dest, struct arena *, const struct value *body, int64_t timeout_ms,
    answer_fn *, void *arg);
/* Says that the next request belongs to the same operation as the last one. The log of messages records that. */
void client_continue(struct client *);

/*
 * Exposes the client's requests to the fault `retry` (client_retry.h), until client_forbid_retries(). Their fates
 * follow from the seed and from `key` alone. Meanwhile they have a session (net_open_session()), which the client
 * replaces after each error 0.
 */
void client_allow_retries(struct client *, uint64_t seed, uint64_t key);
void client_forbid_retries(struct client *);
/*
 * Returns the node at which the last request has ended. After a time-out, that is the node that was asked first. After
 * an answer, it is the node that answered if it was asked itself, or else the node that was asked last.
 */
const char *client_last_node(const struct client *);
/* For a client that uses client_repeat(): gives all its requests one session, whatever errors they get. */
void client_keep_session(struct client *);
/* Sends the last request again, with the same msg_id and callback. That request must have ended. */
void client_repeat(struct client *, const char *dest);
/*
 * Returns the name of an error that answers the last request, as error_body_name() does. If the request was repeated,
 * an error that only refuses one attempt is not definite.
 */
const char *client_error_name(const struct client *, const struct value *body, bool *definite);
/* Returns whether an error refuses only one of several attempts of the last request. */
bool client_refuses_attempt(const struct client *, const struct value *body);

/* ---- without a network, the owner does its work ---- */

/* Returns the body of the request under way as JSON, or NULL if there is none. */
const char *client_pending(struct client *);
/* Gives a waiting client a message of a node, whose body is JSON. Returns whether it was the answer. */
bool client_deliver(struct client *, const char *node, const char *body);
/* Ends the wait with this body, whatever its in_reply_to. The body must live as long as the request's arena. */
void client_answer(struct client *, const struct value *body);
/* Ends the wait without an answer. */
void client_time_out(struct client *);

#endif
