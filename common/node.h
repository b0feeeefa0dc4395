/*
 * Everything a node needs: this is the one header to read before you write one.
 * It is meant to be read from top to bottom, and includes other headers for
 * things that you will need less often.
 *
 * A node is a state machine. The runtime calls it with a message or a due
 * timer; the node answers by sending messages and setting timers. Handlers run
 * one at a time and never block. A node has no clock, no randomness and no
 * files of its own: it gets them from the functions below. That is why the same
 * object file runs as a process under Maelstrom and, many at a time, inside
 * eddy's simulator. Keep all state in node_state(). If a node changes global or
 * static variables, the simulator needs a process for each node, which is
 * slower.
 *
 * The protocol is Maelstrom's: JSON lines {"src", "dest", "body"}. Each body
 * has a "type". A request also has a "msg_id", and its reply carries that
 * number as "in_reply_to" (Maelstrom, doc/protocol.md).
 *
 * A complete node, nodes/echo.c:
 *
 *	static void
 *	handle_echo(struct node *n, const struct message *m)
 *	{
 *		json_t *value;
 *
 *		if (node_unpack(n, m, "{s:o}", "echo", &value))
 *			node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
 *	}
 *
 *	static const struct route routes[] = {{"echo", handle_echo}, {}};
 *
 *	const struct program echo_program = {.name = "echo", .summary = "sends back what it gets", .routes = routes};
 *
 * JSON values are jansson's (json_t). A function that "steals" one takes over
 * the caller's reference; "borrowed" means that the reference stays with its
 * owner, so call json_incref() on what you want to keep. In the formats of
 * json_pack() and node_unpack(), "s" is a string, "i" an int, "I" a json_int_t,
 * and "o" any JSON value. json_pack() steals an "o", and only borrows an "O".
 */
#ifndef NODE_H
#define NODE_H

#include <jansson.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Marks a function whose result says whether you may continue. The compiler warns if you ignore that result. */
#if defined(__STDC_VERSION__) && __STDC_VERSION__ > 201710L
#define NODE_NODISCARD [[nodiscard]]
#else
#define NODE_NODISCARD __attribute__((warn_unused_result))
#endif

#include "node_about.h"      /* what a node promises */
#include "node_claims.h"     /* invariants across nodes */
#include "node_errors.h"     /* Maelstrom's error codes, such as ERROR_NOT_SUPPORTED */
#include "node_limits.h"     /* the constants NODE_..._MAX and NODE_..._MS, and limits of your own */
#include "node_options.h"    /* command-line options */
#include "node_signatures.h" /* signatures, for clusters in which nodes may lie */
#include "node_storage.h"    /* state that survives a kill */

struct node; /* one running node. The runtime makes and frees it, and passes it to every handler */

/* ---- the program: what you define ------------------------------------------ */

/*
 * An incoming message. All of it is borrowed and valid only until the handler returns. To answer later, keep the
 * request with node_defer(), and values of its body with json_incref().
 */
struct message {
	const char *src, *dest, *type;
	int64_t msg_id, in_reply_to; /* -1 if absent */
	json_t *body;
	int64_t session; /* 0 unless the client has asked for one (client_sessions.h) */
};

typedef void handler_fn(struct node *, const struct message *);

/*
 * A table of routes says which handler gets which type of message; it ends
 * with {}. Replies do not go through it: they go to the callback of
 * their RPC. The runtime answers a request of an unknown type with error 10.
 */
struct route {
	const char *type;
	handler_fn *handler;
};

/* A node's program. The file nodes/my-node.c defines one of these, named my_node_program. */
struct program {
	const char *name;
	const char *summary;          /* one line, for --help and lists */
	size_t state_size;            /* bytes of the node's own state, which starts zeroed */
	void (*start)(struct node *); /* called once, after init and before any other message; may be NULL */
	void (*stop)(struct node *);  /* frees what the state owns; called only if the node started; may be NULL */
	const struct route *routes;
	const struct option_spec *options; /* may be NULL */
	/*
	 * Describes the state for people, as a new JSON value; it must change nothing. May be NULL. `eddy sim --store`
	 * calls it after each message and timer, but less often once the descriptions add up to megabytes. report.html
	 * shows the result, and draws only the end of a long collection. shapes.h has helpers that keep the description
	 * itself small.
	 */
	json_t *(*describe)(struct node *);
	const struct node_about *about; /* its workload and its promise, for eddy; may be NULL */
	/*
	 * `eddy play` draws the time until a node's next timer. If that timer is only a periodic tick, return the
	 * time-out that really matters instead: the time at which it expires, by node_now_ms(), or INT64_MAX if
	 * none is running. It must change nothing. May be NULL.
	 */
	int64_t (*describe_timer)(struct node *);
	/*
	 * A node normally refuses to start if its file has visibly lost synced records at the end. Return true if its
	 * peers can make up for the loss; start() then gets the remaining records. This is called before start(), with
	 * the options already set. May be NULL.
	 */
	bool (*repairs_short_file)(struct node *);
};

/* ---- the node and its peers -------------------------------------------------- */

void *node_state(struct node *);          /* this node's state: state_size bytes */
const char *node_id(const struct node *); /* this node's id, such as "n1" */

/* The init message lists all nodes of the cluster, this one included. */
int node_count(const struct node *);                /* how many there are */
int node_index(const struct node *);                /* the index of this node in the list, from 0 */
const char *node_peer(const struct node *, int i);  /* the id of the node with index i, which must be in the list */
int node_find(const struct node *, const char *id); /* the index of the node with that id, or -1 */

/*
 * init may list the cluster's members as "initial_member_ids". A node that this list lacks is joining: it was removed
 * from a running cluster and has lost its disk, so it must not act on the first configuration, in which all nodes are
 * members. Without that field, all nodes are initial members.
 */
bool node_is_joining(const struct node *);
bool node_is_initial_member(const struct node *, int i); /* whether the list has the node with index i */

/*
 * The runtime frees what these two return when the node ends, after stop(). So if start() builds the state with
 * them, you do not need a stop(). Neither returns NULL.
 */
void *node_array(struct node *, size_t size);    /* a zeroed array with an item of `size` bytes for each node */
json_t *node_keep(struct node *, json_t *value); /* steals a value, and returns it borrowed */

/*
 * For a message that only the other nodes of the cluster may send: returns the index of its sender. Any other sender
 * gets error 10, and the result is -1.
 */
int node_sender(struct node *, const struct message *);

/* Returns whether `id` belongs to a client: such ids begin with 'c'. */
bool is_client(const char *id);

/* ---- sending and replying ---------------------------------------------------- */

/*
 * All functions that send steal `body`, which must be an object. json_pack(3)
 * returns NULL if its arguments do not fit its format or a text is not UTF-8; the
 * process aborts if you send that. A message longer than NODE_LINE_MAX is dropped
 * and logged. If it is a reply, error 13 is sent in its place.
 */

/*
 * Sends a one-way message.
 *
 * Nodes and services start in parallel, and Maelstrom cuts a node off for the
 * rest of the test if it writes to one that does not exist yet. So messages to
 * peers and services wait in a startup queue. They leave it once the receiver
 * has sent this node a message, or a client has sent this node anything other
 * than init, or NODE_STARTUP_MS have passed since init. If the queue already
 * holds NODE_STARTUP_QUEUE_MAX messages, the new one is dropped and logged, as
 * if the network had lost it. A node that eddy has restarted sends at once.
 */
void node_send(struct node *, const char *dest, json_t *body);

/* Replies to a message; adds in_reply_to to the body. Sends nothing if the message had no msg_id. */
void node_reply(struct node *, const struct message *, json_t *body);
/* Replies with a body that has only a type. */
void node_reply_type(struct node *, const struct message *, const char *type);

/*
 * Replies with an error; its text is formatted as by printf(3). A definite error promises that the operation has not
 * happened and never will: node_errors.h says which codes are definite.
 */
void node_error(struct node *, const struct message *, enum error, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* Returns the body of such a reply (a new reference). If the text is not UTF-8, its non-ASCII bytes become '?'. */
json_t *node_error_body(enum error, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/*
 * Reads members of the message's body, as json_unpack(3) does. Returns false if
 * the body does not fit `fmt`; the sender has then been sent error 12, and the
 * handler just returns. Values read with "o" or "s" are borrowed.
 */
NODE_NODISCARD bool node_unpack(struct node *, const struct message *, const char *fmt, ...);

/* ---- timers -------------------------------------------------------------------- */

/*
 * Timers and RPCs call you back with the `arg` that you gave them. `drop` frees
 * `arg` if the callback will never run; it may be NULL. Exactly one of the
 * callback and drop(arg) is called, even if you cancel it, the node stops or
 * the simulator kills it. A repeating timer calls drop(arg) once, when it ends.
 *
 * No callback runs before the handler that set it up has returned. Each
 * function returns a handle for node_cancel(), which is never 0 and never
 * reused.
 */
typedef void timer_fn(struct node *, void *arg);
typedef void drop_fn(void *arg);

/*
 * Calls timer_fn once after delay_ms, or every period_ms, starting one period
 * from now. Timers run in the order in which they are due; timers that are due
 * together run in the order in which they were set. If you set more than
 * NODE_TIMERS_MAX timers, the process ends with a message.
 */
uint64_t node_after(struct node *, int64_t delay_ms, timer_fn *, void *arg, drop_fn *);
uint64_t node_every(struct node *, int64_t period_ms, timer_fn *, void *arg, drop_fn *);

/*
 * Cancels a timer or RPC and calls its drop(arg). Does nothing if it has
 * already ended. A repeating timer may cancel itself from its callback.
 */
void node_cancel(struct node *, uint64_t handle);

/* ---- requests to others (RPC) ---------------------------------------------------- */

/*
 * Called with the reply, whatever its type, errors included; or with NULL if no reply came in time. The reply is
 * borrowed. When you start an RPC, you may pass NULL for this function, and for its `arg` and `drop`.
 */
typedef void reply_fn(struct node *, const struct message *reply, void *arg);

/*
 * Sends a request, through the startup queue as node_send() does, and calls
 * reply_fn with its reply, or with NULL after timeout_ms. Later replies are
 * dropped and logged. If NODE_RPCS_MAX RPCs are already waiting for a reply,
 * nothing is sent, but reply_fn still gets NULL after timeout_ms.
 *
 * Where a conversation has several steps, task.h lets you write them as
 * straight-line code.
 */
uint64_t node_rpc(struct node *, const char *dest, json_t *body, int64_t timeout_ms, reply_fn *, void *arg, drop_fn *);

/*
 * When to send a request again. The first wait is initial_ms, and each one is
 * twice as long as the one before, up to cap_ms. Each is then shortened at
 * random to between half and all of its length, in whole milliseconds, so that
 * nodes do not all retry at the same moment. 0 < initial_ms <= cap_ms.
 */
struct retry {
	int64_t initial_ms, cap_ms;
	int64_t give_up_ms; /* how long after the first attempt to give up and pass NULL to reply_fn; 0: never */
};

/*
 * Like node_rpc(), but sends the request again, with the same msg_id, until any
 * attempt is answered. The receiver may act on each copy, so use it for
 * idempotent requests only. If NODE_RPCS_MAX RPCs are already waiting, the
 * request is first sent at a retry when there is room.
 */
uint64_t node_rpc_retry(
    struct node *, const char *dest, json_t *body, const struct retry *, reply_fn *, void *arg, drop_fn *);

/* Returns the code of an error reply, -1 if the reply is not an error, or ERROR_TIMEOUT if `reply` is NULL. */
int message_error(const struct message *reply);

/* ---- answering a request later ---------------------------------------------------- */

/* A request whose answer has to wait, for instance for other nodes. */
struct request;

/*
 * Keeps a request open after its handler returns. Never returns NULL. Give each
 * struct request exactly one request_reply(), request_reply_type() or
 * request_error(), which frees it. The runtime frees any requests that are left
 * when the node ends.
 *
 * Clients give up after 5 seconds, and Maelstrom cuts a node off if it answers
 * a client that is gone. So a client's request has a deadline, NODE_DEADLINE_MS
 * after it was read. At the deadline the runtime answers with error 0; if you
 * answer later, your answer is dropped and logged. A client's request that a
 * handler neither answers nor defers gets error 0 at the deadline, too.
 * Requests from other nodes have no deadline.
 *
 * There are some rarer cases, and docs/reference/runtime.md says what is
 * guaranteed in each:
 * - On a slow network, Maelstrom may deliver a request late, after a message
 *   from a peer. If that may have happened, the deadline comes earlier, though
 *   by less than a second, unless the peer's message is a reply that took
 *   longer than that.
 * - If the process stalled for more than NODE_STALL_MS, requests that may by
 *   now be NODE_SILENCE_MS old get no answer. A request that arrives within
 *   NODE_RESUME_MS after a stall counts as sent when the stall began. So after
 *   a stall of NODE_SILENCE_MS, such a request does not reach its handler,
 *   whether or not the handler would defer it.
 * - A request that was sent before a restarted node's init does not reach its
 *   handler.
 * - If NODE_REQUESTS_MAX requests are already deferred, the new one is answered
 *   with error 0 at once. You must still answer it once, and that answer goes
 *   nowhere. The error is indefinite because the node may still act on the
 *   request.
 */
struct request *node_defer(struct node *, const struct message *);

void request_reply(struct request *, json_t *body); /* steals body */
void request_reply_type(struct request *, const char *type);
void request_error(struct request *, enum error, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/*
 * Sets a different deadline, `ms` after the request was read, and the error to
 * send when it passes. A client's request keeps the deadline described above if
 * that is earlier. If the request may have waited inside Maelstrom, the runtime
 * now assumes a wait of up to 3 s, so the deadline may come after little more
 * than a second.
 */
void request_deadline(struct request *, int64_t ms, enum error code);

/* Returns whether it is too late to answer, because of the deadline or a stall. If so, you can skip the work. */
bool request_closed(const struct request *);

/* ---- time, randomness, logs --------------------------------------------------------- */

/*
 * Milliseconds on a clock that never jumps, for measuring time; it may run a
 * little fast or slow. It stands still while handlers run: the runtime works in
 * turns, and reads the clock once at the beginning of each. In one turn it runs
 * the timers that are due, passes the messages that have arrived to their
 * handlers, stores records (node_storage.h), and finally writes out the
 * messages that the node has sent.
 */
int64_t node_now_ms(const struct node *);
/* Milliseconds since 1970. This clock may jump, forwards or back. */
int64_t node_wall_ms(const struct node *);

/* Returns a random number from 0 to bound - 1, each equally likely; with bound 0, 64 random bits. */
uint64_t node_random(struct node *, uint64_t bound);

enum log_level { LOG_LEVEL_ERROR, LOG_LEVEL_WARN, LOG_LEVEL_INFO, LOG_LEVEL_DEBUG, LOG_LEVEL_TRACE };

/*
 * Writes one line to stderr, with the time, the node's id and the level, if the
 * level is within --log-level (default: info). Text beyond 2000 bytes is cut off.
 */
void node_log(struct node *, enum log_level, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Returns whether lines of that level are shown. Use it to skip building an expensive log line. */
bool node_logs(const struct node *, enum log_level);

#ifdef NODE_LIBRARY_MAIN /* one of pkg-config's flags */
#include "common/runtime/library_main.h"
#endif

#endif
