/*
 * Everything a node needs: this is the one header to read before you write
 * one. It is in reading order, and the limits are at the end.
 *
 * A node is a state machine. The runtime calls it with a message or a due
 * timer; the node answers by sending messages and setting timers. Handlers run
 * one at a time and never block. A node has no clock, no randomness and no
 * files of its own: it asks for them below. That is why the same object file
 * runs as a process under Maelstrom and, many at a time, inside eddy's
 * simulator. For the same reason it has no global or static variables that
 * change: all its state is in node_state().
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
 *	static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
 *
 *	const struct program echo_program = {.name = "echo", .summary = "sends back what it gets", .routes = routes};
 *
 * JSON values are jansson's (json_t). A function that "steals" one takes over
 * the caller's reference; "borrowed" means that the reference stays where it
 * is, so call json_incref() on what you want to keep. In the formats of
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

#include "node_about.h"

struct node; /* one running node. The runtime makes and frees it, and passes it to every handler */

/* ---- the program: what you define ------------------------------------------ */

/* An incoming message. All of it is borrowed and valid only until the handler returns. */
struct message {
	const char *src, *dest, *type;
	int64_t msg_id, in_reply_to; /* -1 if absent */
	json_t *body;
};

typedef void handler_fn(struct node *, const struct message *);

/*
 * A table of routes says which handler gets which type of message; it ends
 * with {NULL, NULL}. Replies do not go through it: they go to the callback of
 * their RPC. The runtime answers a request of an unknown type with error 10.
 */
struct route {
	const char *type;
	handler_fn *handler;
};

enum option_type {
	OPTION_INT,  /* an int64_t from min to max */
	OPTION_FLAG, /* a bool, false unless the option is given; takes no value */
	OPTION_TEXT, /* a const char * that lives as long as the node */
};

/*
 * A command-line option --name. The runtime checks its value and stores it in
 * the node's state, `offset` bytes from the beginning (use offsetof), before it
 * calls start(). A table of options ends with a NULL name.
 */
struct option_spec {
	const char *name, *help;
	enum option_type type;
	size_t offset;
	int64_t initial, min, max; /* OPTION_INT: the default and the range */
	const char *text;          /* OPTION_TEXT: the default; may be NULL */
};

/* A node's program. The file nodes/my-node.c defines one of these, named my_node_program. */
struct program {
	const char *name;
	const char *summary;          /* one line, for --help and lists */
	size_t state_size;            /* bytes of the node's own state, which begins zeroed */
	void (*start)(struct node *); /* called once, after init and before any other message; may be NULL */
	void (*stop)(struct node *);  /* frees what the state owns; called only if the node started; may be NULL */
	const struct route *routes;
	const struct option_spec *options; /* may be NULL */
	/*
	 * Describes the state for people, as a new JSON value; it must change nothing. May be NULL. `eddy sim --store`
	 * calls it after each message and timer, less often once that has cost megabytes. report.html shows the result.
	 * shapes.h has parts for it.
	 */
	json_t *(*describe)(struct node *);
	const struct node_about *about; /* its workload and its promise, for eddy; may be NULL */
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
 * The runtime frees what these two return when the node ends, after stop(). A state that start() builds with them
 * therefore needs no stop(). Neither returns NULL.
 */
void *node_array(struct node *, size_t size);    /* a zeroed array with an item of `size` bytes for each node */
json_t *node_keep(struct node *, json_t *value); /* steals a value, and returns it borrowed */

/*
 * For a message that only the other nodes of the cluster may send: returns the index of its sender. Anybody else gets
 * error 10, and the result is -1.
 */
int node_sender(struct node *, const struct message *);

/* Returns whether `id` belongs to a client: such ids begin with 'c'. */
bool is_client(const char *id);

/* ---- sending and replying ---------------------------------------------------- */

/*
 * All functions that send steal `body`, which must be an object. json_pack(3)
 * returns NULL if its arguments do not fit its format or a text is not UTF-8; the
 * process aborts if you send that. A message longer than NODE_LINE_MAX is dropped
 * and logged.
 */

/*
 * Sends a one-way message.
 *
 * Nodes and services start in parallel, and Maelstrom cuts a node off for the
 * rest of the test if it writes to one that does not exist yet. So messages to
 * peers and services wait in a startup queue until the receiver has sent this
 * node a message, or a client has sent it one other than init, or
 * NODE_STARTUP_MS have passed since init. If NODE_STARTUP_QUEUE_MAX messages
 * wait already, the new one is dropped and logged, as if the network had lost it.
 */
void node_send(struct node *, const char *dest, json_t *body);

/* Replies to a message; adds in_reply_to to the body. Sends nothing if the message had no msg_id. */
void node_reply(struct node *, const struct message *, json_t *body);
/* Replies with a body that has only a type. */
void node_reply_type(struct node *, const struct message *, const char *type);

/* Maelstrom's error codes. A definite error promises that the operation has not happened and never will. */
enum error {
	ERROR_TIMEOUT = 0,                  /* indefinite: the operation may have happened, or may still happen */
	ERROR_NODE_NOT_FOUND = 1,           /* definite */
	ERROR_NOT_SUPPORTED = 10,           /* definite */
	ERROR_TEMPORARILY_UNAVAILABLE = 11, /* definite */
	ERROR_MALFORMED_REQUEST = 12,       /* definite */
	ERROR_CRASH = 13,                   /* indefinite */
	ERROR_ABORT = 14,                   /* definite */
	ERROR_KEY_DOES_NOT_EXIST = 20,      /* definite */
	ERROR_KEY_ALREADY_EXISTS = 21,      /* definite */
	ERROR_PRECONDITION_FAILED = 22,     /* definite */
	ERROR_TXN_CONFLICT = 30,            /* definite */
};

/* Returns whether a code is marked definite above; other codes are indefinite. */
bool error_is_definite(int code);

/* Replies with an error; its text is formatted as by printf(3). */
void node_error(struct node *, const struct message *, enum error, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* Returns the body of such a reply (a new reference). If the text is not UTF-8, its bytes beyond ASCII become '?'. */
json_t *node_error_body(enum error, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/*
 * Reads members of the message's body, as json_unpack(3) does. Returns false if
 * the body does not fit `fmt`; the sender has then been sent error 12, and the
 * handler just returns. Values read with "o" or "s" are borrowed.
 */
bool node_unpack(struct node *, const struct message *, const char *fmt, ...);

/* ---- timers -------------------------------------------------------------------- */

/*
 * Timers and RPCs call you back with the `arg` that you gave them. `drop` frees
 * `arg` if the callback will never run; it may be NULL. Exactly one of the
 * callback and drop(arg) is called, even if you cancel it, the node stops or
 * the simulator kills it. A repeating timer calls drop(arg) once, when it ends.
 *
 * No callback runs before the handler that set it up has returned. Each
 * function returns a handle for node_cancel(), which is never 0 and never used
 * again.
 */
typedef void timer_fn(struct node *, void *arg);
typedef void drop_fn(void *arg);

/*
 * Calls timer_fn once after delay_ms, or every period_ms (first after one
 * period). Timers run in the order of their times, and those of equal times in
 * the order in which they were set. Beyond NODE_TIMERS_MAX timers the process
 * ends with a message.
 */
uint64_t node_after(struct node *, int64_t delay_ms, timer_fn *, void *arg, drop_fn *);
uint64_t node_every(struct node *, int64_t period_ms, timer_fn *, void *arg, drop_fn *);

/*
 * Cancels a timer or RPC and calls its drop(arg). Does nothing if it has ended
 * already. A repeating timer may cancel itself from its callback.
 */
void node_cancel(struct node *, uint64_t handle);

/* ---- requests to others (RPC) ---------------------------------------------------- */

/*
 * Gets the reply, of whatever type, errors included; or NULL if none came in time. The reply is borrowed. Every RPC
 * needs such a function, even if it has nothing to do.
 */
typedef void reply_fn(struct node *, const struct message *reply, void *arg);

/*
 * Sends a request, through the startup queue as node_send() does, and calls
 * reply_fn with its reply, or with NULL after timeout_ms. Later replies are
 * dropped and logged. If NODE_RPCS_MAX RPCs wait for a reply already, nothing is
 * sent, and reply_fn gets NULL after timeout_ms all the same.
 *
 * Where a conversation has several steps, task.h lets you write them as
 * straight-line code.
 */
uint64_t node_rpc(struct node *, const char *dest, json_t *body, int64_t timeout_ms, reply_fn *, void *arg, drop_fn *);

/*
 * When to send a request again. The first wait is initial_ms, and each one is
 * twice as long as the one before, up to cap_ms. Each is then shortened at
 * random to between half and all of its length, in whole milliseconds, so that
 * nodes do not repeat in step. 0 < initial_ms <= cap_ms.
 */
struct retry {
	int64_t initial_ms, cap_ms;
	int64_t give_up_ms; /* from the first attempt on; then reply_fn gets NULL. 0: never */
};

/*
 * Like node_rpc(), but sends the request again, with the same msg_id, until any
 * attempt is answered. The receiver may act on each copy, so use it for
 * idempotent requests only. Beyond NODE_RPCS_MAX it is sent at the first retry
 * that finds a free place.
 */
uint64_t node_rpc_retry(
    struct node *, const char *dest, json_t *body, const struct retry *, reply_fn *, void *arg, drop_fn *);

/* Returns the code of an error reply, -1 if the reply is no error, or ERROR_TIMEOUT if `reply` is NULL. */
int message_error(const struct message *reply);

/* ---- answering a request later ---------------------------------------------------- */

/* A request whose answer has to wait, for instance for other nodes. */
struct request;

/*
 * Keeps a request beyond its handler. Never returns NULL. Give each struct
 * request exactly one request_reply(), request_reply_type() or request_error(),
 * which frees it. The runtime frees those that are left when the node ends.
 *
 * Clients give up after 5 seconds, and Maelstrom cuts a node off if it answers
 * a client that is gone. So a client's request has a deadline, NODE_DEADLINE_MS
 * after it was read: the runtime then answers it with error 0, and drops and
 * logs your own answer if it still comes. A client's request that a handler
 * neither answers nor defers gets error 0 at the deadline, too. Requests from
 * other nodes have no deadline.
 *
 * Some cases are rarer. docs/protocol.md says what they guarantee:
 * - With a slow network, Maelstrom may deliver a request late, behind a message
 *   from a peer. If that may have happened, the deadline comes earlier: by less
 *   than a second, unless that message is a reply that has taken longer.
 * - If the process stood still for more than NODE_STALL_MS, all open requests of
 *   clients are dropped without an answer. A request that comes within
 *   NODE_RESUME_MS after a stall counts as sent when the stall began. So after one
 *   of NODE_SILENCE_MS it reaches no handler, whether that would defer it or not.
 * - A request that was sent before a restarted node's init reaches no handler.
 * - If NODE_REQUESTS_MAX requests are deferred already, this one is answered
 *   with error 0 at once. It must still be given one answer, which goes nowhere.
 *   The error is not a definite one, because the node may act on the request
 *   all the same.
 */
struct request *node_defer(struct node *, const struct message *);

void request_reply(struct request *, json_t *body); /* steals body */
void request_reply_type(struct request *, const char *type);
void request_error(struct request *, enum error, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/*
 * Sets another deadline, `ms` after the request was read, and the error that is
 * sent then. A client's request keeps the deadline above if that is earlier. If
 * it may have waited in Maelstrom, the runtime now allows for a wait of 3 s, so
 * the deadline may come after little more than a second.
 */
void request_deadline(struct request *, int64_t ms, enum error code);

/* Returns whether an answer would no longer be sent, after the deadline or a stall: you can skip the work for it. */
bool request_closed(const struct request *);

/* ---- time, randomness, logs --------------------------------------------------------- */

/*
 * Milliseconds on a clock that never jumps, for measuring time; it may run a
 * little fast or slow. It stands still while handlers run: the runtime works in
 * turns, and reads the clock once at the beginning of each. In a turn it runs
 * due timers, hands over the messages that have come, stores records (see
 * below), and then sends what the node has sent.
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
/* Returns whether lines of that level are shown, for when it costs something to make one up. */
bool node_logs(const struct node *, enum log_level);

/* ---- durable state -------------------------------------------------------------------- */

/*
 * With --data-dir a node has a file of records, which are JSON values of any
 * form you like. It outlives the process: a node that is killed and started
 * again reads in start() what it had stored. Without --data-dir the functions
 * below do nothing and find nothing.
 *
 * If you call node_sync() in a turn, all records of that turn are on the disk
 * before any message of that turn is sent. So to make a promise, append it,
 * sync, and reply, in any order within one handler. If the disk fails, or a
 * record is longer than NODE_RECORD_MAX, the process ends.
 *
 * The file also holds the program's name, the node's id and the cluster's ids.
 * If they are not this node's, it ends before start(), unless it was given
 * --adopt-data. The member "eddy-store" of a record is reserved for this.
 */

/* Returns whether the node has a --data-dir. */
bool node_is_durable(const struct node *);

/*
 * Call it in start(): returns the next record, the oldest first, or NULL after
 * the last one. It is borrowed until the next call. Records that were not
 * synced before a kill may be missing, the newest first. All records that you
 * find are synced before anything that start() sends leaves the node.
 */
json_t *node_next_record(struct node *);

/* Appends a record (stolen). It may be lost in a kill until it is synced. */
void node_append(struct node *, json_t *record);
/* Syncs all records at the end of this turn, before its messages leave. */
void node_sync(struct node *);
/*
 * Replaces all earlier records by those in an array (stolen), and syncs. After a
 * kill there are either all the old records or all the new ones.
 */
void node_rewrite(struct node *, json_t *records);

/* Returns how many bytes the records take, with those of this turn, so that you can tell when to rewrite them. */
size_t node_stored(const struct node *);
/*
 * Returns whether they take more than `factor` times as many bytes as after this process's last node_rewrite(), plus
 * `slack`. If you rewrite them only then, the work for that is proportional to what you append.
 */
bool node_is_overgrown(const struct node *, size_t factor, size_t slack);
/*
 * Returns the number of syncs that are done. Each is done at the end of its
 * turn; once the number has grown, everything appended before is durable.
 */
uint64_t node_syncs(const struct node *);

/*
 * For a node that cannot go on, for instance because of the records it found:
 * logs the reason and returns. At the end of the turn the process exits with
 * status 1; nothing of this turn is sent or stored.
 */
void node_fail(struct node *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* ---- signatures ------------------------------------------------------------------------- */

/*
 * Where nodes may lie, a signature proves to a third node what another has said.
 * These are for tests and stop no attacker: a node's key is derived from its id.
 * eddy's fault `lie` keeps to the rules, and signs with a liar's key only.
 */

/*
 * Adds "signer" and "signature" to an object, and returns the same object. The
 * signature covers all other members, in any order. RPCs and replies get a msg_id
 * or in_reply_to later, so there sign an object inside the body.
 */
json_t *node_sign(const struct node *, json_t *object);
/* Returns the index of the node that has signed a value (borrowed; may be NULL), or -1 if none has signed it as it is.
 */
int node_verify(const struct node *, json_t *value);

/* ---- invariants across nodes ------------------------------------------------------------ */

/*
 * The simulator can check while it runs that all nodes of a cluster agree, for
 * instance that each of Raft's terms has one leader. A node claims a value for
 * (what, a, b), here ("leader", term, 0), and gets the value that was claimed for
 * it first. If that is another than its own, the invariant is broken. Value 0
 * claims nothing and only asks; the answer is 0 if nobody has claimed anything.
 * `what` must be constant text. Outside the simulator the answer is always
 * `value`.
 */
uint64_t node_claim(struct node *, const char *what, int64_t a, int64_t b, uint64_t value);
/* Returns whether claims are compared at all, for when it costs something to make one. */
bool node_claims(const struct node *);
/*
 * Prints "invariant broken: " and a text, and aborts. eddy takes the first words of the text as the kind of the
 * failure, so begin with what is broken, and put numbers and names behind that.
 */
_Noreturn void node_broken(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* ---- limits ------------------------------------------------------------------------------- */

/* Returns how many bytes of data the node should take from its clients: --state-bytes, or else `usual`. */
size_t node_state_limit(const struct node *, size_t usual);

/*
 * Returns the value of one of your own limits: a window, the size of a batch or a cache, a threshold for compaction.
 * That is `usual`, unless the node was given --small-limits SEED, as in most runs of `eddy sim --swarm`. Then a third
 * of the names keep `usual`, a third get `least`, and a third get a few times that, but never more than `usual`. So
 * short tests reach the code behind a limit, as with FoundationDB's BUGGIFY. The node must keep its promises with each
 * such value.
 *
 * The value depends on SEED and the arguments alone. Give all nodes of a cluster the same SEED, and keep it for as long
 * as their data: then a limit may also shape messages and records.
 */
size_t node_limit(const struct node *, const char *name, size_t usual, size_t least);

/* What happens beyond a limit is said at the function that meets it, or else here. */
#define NODE_LINE_MAX          ((size_t)64 << 20) /* bytes of a line without its newline; longer input is skipped */
#define NODE_DEPTH_MAX         1024               /* nesting of objects and arrays; clients get error 12 beyond it */
#define NODE_RPCS_MAX          65536              /* RPCs that wait for a reply */
#define NODE_TIMERS_MAX        1048576            /* timers that are set */
#define NODE_REQUESTS_MAX      65536              /* deferred requests */
#define NODE_EARLY_MAX         1024               /* peers' messages kept until init; later ones are dropped */
#define NODE_STARTUP_QUEUE_MAX 4096               /* messages that wait for their receiver to exist */
#define NODE_TASKS_MAX         4096               /* tasks that run at once (task.h) */
#define NODE_RECORD_MAX        ((size_t)1 << 30)  /* bytes of one record's JSON */

#define NODE_STARTUP_MS  2000 /* after init, messages wait in the startup queue for at most this long */
#define NODE_DEADLINE_MS 4000 /* a client's request is answered with error 0 this long after it was read ... */
#define NODE_LATEST_MS   4250 /* ... or this long after it may have been sent, whichever is earlier */
#define NODE_SILENCE_MS  4500 /* a request that is this old after a stall gets no answer at all */
#define NODE_STALL_MS    500  /* if turns are further apart than this, the process stood still */
#define NODE_RESUME_MS   100  /* requests that come this soon after a stall may have waited since it began */

/* Older names of the same limits. */
#define NODE_HELD_MAX NODE_STARTUP_QUEUE_MAX
#define NODE_HOLD_MS  NODE_STARTUP_MS

#endif
