/*
 * What the modules of the runtime share among themselves. Neither nodes nor
 * hosts include it: nodes include node.h, hosts include host.h. One running node
 * is one `struct node`; a comment before its members names the file that they
 * belong to.
 *
 * Follow a request through the runtime to get to know it:
 *
 *	stdio.c     turn()            reads input and cuts it into lines (framing.c)
 *	node.c      node_receive()    gets one line
 *	message.c   message_parse()   makes a struct message of it (common/decode.h)
 *	node.c      node_dispatch()   finds the handler and calls it
 *	nodes/...   the handler       calls node_reply(), say, and perhaps node_append()
 *	send.c      send_message()    appends a line to the output
 *	stdio.c     store()           stores the records of the turn (storage.c, record_file.c)
 *	stdio.c     write_output()    writes the output
 */
#ifndef CORE_H
#define CORE_H

#include <sys/queue.h>
#include <sys/tree.h>

#include "decode.h"
#include "host.h"
#include "memory.h"
#include "node.h"
#include "task.h"

/* ---- alarms (alarm.c): whatever happens at a certain time ------------------ */

struct alarm;

struct alarm_kind {
	/* Called when the time has come. The alarm is no longer set. */
	void (*fire)(struct node *, struct alarm *);
	/* Called by node_cancel() and when the node ends. Must unset the alarm and call its drop function. */
	void (*cancel)(struct node *, struct alarm *);
};

/* The first member of each thing that waits for a time: a timer, an RPC, a request. */
struct alarm {
	const struct alarm_kind *kind;
	int64_t due;       /* ms, as node_now_ms() */
	uint64_t sequence; /* orders alarms of the same time */
	size_t place;      /* in the heap, from 1; 0 if the alarm is not set */
};

/* A binary heap, ordered by (due, sequence). */
struct alarms {
	struct alarm **heap; /* heap[0] is not used */
	size_t count, capacity;
	uint64_t sequence; /* of the next alarm that is set */
};

/* Returns the time `delay_ms` from now. A negative delay counts as 0; a time too late to count is INT64_MAX. */
int64_t alarm_time(const struct node *, int64_t delay_ms);
/* Sets an alarm, or moves it if it is set already. */
void alarm_set(struct node *, struct alarm *, int64_t due);
/* Does nothing if the alarm is not set. */
void alarm_unset(struct node *, struct alarm *);
/* Fires all alarms that are due now, except those that are set while it runs. */
void alarms_run(struct node *);
void alarms_cancel_all(struct node *);

/* ---- handles (handle.c): numbers that stay safe to use after their alarm has ended ---- */

constexpr int HANDLE_SLOT_BITS = 24; /* enough for all timers and RPCs; the other 40 bits count the uses of a slot */

struct handle_slot {
	uint64_t generation; /* how many times the slot was used */
	struct alarm *alarm; /* NULL if the slot is free */
	size_t next;         /* the next free slot, counted from 1; 0 if there is none */
};

struct handles {
	struct handle_slot *slots;
	size_t count, capacity;
	size_t free; /* the first free slot, counted from 1; 0 if there is none */
};

uint64_t handle_new(struct handles *, struct alarm *);
/* Ends a handle that is in use; handle_find() will not find it again. */
void handle_end(struct handles *, uint64_t handle);
/* Returns the alarm, or NULL if the handle has ended. */
struct alarm *handle_find(const struct handles *, uint64_t handle);

/* ---- limits --------------------------------------------------------------- */

/* The limits of node.h as variables, so that tests can lower them before init. */
struct limits {
	size_t line, rpcs, timers, requests, early, queued, tasks, record;
	size_t state;  /* --state-bytes; 0: not given */
	uint64_t seed; /* --small-limits; 0: the usual limits */
};

/* ---- backlog (backlog.c): how long a request may have waited in Maelstrom ---- */

/* Since when a request has waited behind a peer's message: most likely, and at the worst. Both are only suspicions. */
struct queued_since {
	int64_t likely_ms, possible_ms;
};

struct backlog {
	int64_t line_ms;            /* when the last line came */
	struct queued_since queued; /* of the lines behind the last silence, ... */
	int64_t burst_until_ms;     /* ... which come until then */
	int64_t stalled_ms;         /* when the last stall began */
	int64_t recovered_ms;       /* lines that come until then may have waited since that */
	int64_t init_id;            /* the network's id of init; -1: it had none */
	int64_t answered_ms;        /* when the oldest request may have been sent whose reply is in the output */
};

/* Called at init. */
void backlog_begin(struct node *);
/* Called for each message that comes. */
void backlog_line(struct node *, const struct message *);
/* Returns since when the line that came last has waited. Both times are now if it has not waited. */
struct queued_since backlog_queued(const struct node *);
/* Returns when that line counts as sent: when the stall began that it has waited for, or else now. */
int64_t backlog_sent_ms(const struct node *);
/* Returns whether the line that is being handled was sent before init, to an earlier incarnation of this node. */
bool backlog_is_inherited(const struct node *);
/* Called for each reply to a client, with the time at which its request counts as sent. */
void backlog_answered(struct node *, int64_t sent_ms);

/* ---- the node (node.c) ---------------------------------------------------- */

enum phase { PHASE_NEW, PHASE_RUNNING, PHASE_ENDING }; /* before init, after it, and in node_free() */

struct peer {
	const char *id;
	int index;
};

/* A message from a peer that came before init. */
struct early {
	STAILQ_ENTRY(early) entry;
	char *src, *dest;
	struct message message; /* its src and dest are those above; it owns its body */
};

/* A line that waits in the startup queue. */
struct queued {
	TAILQ_ENTRY(queued) entry;
	char *dest;
	size_t length;
	char line[]; /* with its newline */
};

/* The durable state (storage.c). */
struct storage {
	const char *dir;        /* --data-dir, or NULL; owned by `texts` below */
	bool adopts;            /* --adopt-data */
	bool is_wanted;         /* the program has looked for records */
	bool is_named;          /* the file was found with an identity */
	enum node_file_end end; /* how the file was found */
	struct buffer loaded;   /* the records that were found; freed after start() */
	size_t at;              /* where in `loaded` the next record begins */
	struct decoded record;  /* the last record that start() has asked for */
	json_t *added;          /* the records that migrations have added, or NULL */
	size_t added_at;        /* the first of them that start() has not had */
	struct storing storing; /* what the host must store at the end of this turn */
	size_t stored;          /* bytes of all records, those of this turn included */
	size_t rewritten;       /* the same just after the last node_rewrite(); 0 before */
	uint64_t syncs;         /* how many are done */
	bool unsynced;          /* a power failure may still take the last line */
};

STAILQ_HEAD(early_list, early);
TAILQ_HEAD(queued_list, queued);
RB_HEAD(rpc_tree, rpc);
TAILQ_HEAD(request_list, request);
TAILQ_HEAD(task_list, task);

struct node {
	const struct program *program;
	const struct host *host;
	void *host_arg;
	void *state;
	struct limits limits;
	enum phase phase;
	bool started;
	bool failed; /* by node_fail() */
	int64_t now_ms;

	/* init.c */
	char *id, **ids;      /* NULL until init */
	struct peer *by_name; /* the same nodes, sorted by id */
	int count, index;
	bool *initial_members; /* by index; NULL if init has no initial_member_ids */
	struct early_list early;
	size_t early_count;
	size_t init_ok_at, init_ok_end; /* during start(): where the answer to init lies in `output` */
	struct buffer init_ok;          /* that line, while it is held back */

	/* node.c */
	struct decoded decoded; /* the line that is being handled */
	struct buffer output;
	const struct message *current; /* the message whose handler is running, or NULL */
	struct message handled;        /* the copy of it that the handler gets; marked as gone afterwards */
	bool answered;                 /* that handler has replied or deferred */
	handler_fn *direct;            /* of wire_direct_handler(), or NULL */

	/* startup_queue.c */
	bool startup_over; /* all nodes and services exist: nothing waits any more */
	bool *heard;       /* for each node: it has sent us a message */
	char **services;   /* ids of services and others that have sent us one */
	size_t services_count;
	struct queued_list queued;
	size_t queued_count;
	int64_t startup_until; /* when startup is over in any case */
	void (*queue_watcher)(void *host_arg, const char *line, size_t length);

	/* alarm.c, handle.c, timer.c */
	struct alarms alarms;
	struct handles handles;
	size_t timer_count;

	/* rpc.c */
	struct rpc_tree rpcs;
	size_t rpc_count;
	int64_t next_msg_id;

	struct backlog backlog;

	/* request.c */
	struct request_list requests;
	size_t request_count;
	size_t open_count; /* clients' requests that may still be answered */

	/* task.c */
	struct task_list tasks;
	struct task *task; /* the one that is running, or NULL */
	size_t task_count;
	struct task_stack *stacks; /* free, for the next tasks */
	size_t stack_count;

	/* kept.c */
	SLIST_HEAD(, kept)
	kept;

	/* storage.c */
	struct storage storage;

	/* options.c, log.c */
	enum log_level log_level;
	char **texts; /* values of text options, and --data-dir; owned */
	size_t text_count;
};

/* Passes a message that came after init to its handler, or to the RPC that it answers. */
void node_dispatch(struct node *, const struct message *);

/* Frees what node_array() and node_keep() have returned (kept.c). */
void kept_free(struct node *);

/* ---- init (init.c) -------------------------------------------------------- */

/* Handles a message that comes before the node has its id: init, or anything that is too early. */
void init_receive(struct node *, const struct message *);
/* Answers a second init, and otherwise ignores it. */
void init_again(struct node *, const struct message *);
void init_free(struct node *);

/* ---- sending (send.c) ------------------------------------------------------ */

/*
 * Sends a line. `id` becomes a member of the body under `key`, which is
 * "msg_id", or NULL for none. A NULL `src` means this node.
 * Borrows body, which must be an object.
 */
void send_message(struct node *, const char *src, const char *dest, json_t *body, const char *key, int64_t id);
/* The same for the reply to a request. If it is too long for a line, an error takes its place. */
void send_answer(struct node *, const char *src, const char *dest, json_t *body, int64_t msg_id);
/* Appends the same line, with its newline, to a buffer. */
void send_write(
    struct node *, struct buffer *, const char *src, const char *dest, json_t *body, const char *key, int64_t id);
/* The two ends of such a line: all before the first member of the body, and all behind the last one. */
void send_write_head(struct node *, struct buffer *, const char *src, const char *dest);
void send_write_tail(struct buffer *);
/*
 * Sends the last line of the output, which begins at `start`. Takes it out again
 * if it must wait in the startup queue, or is too long and dropped.
 */
void send_line(struct node *, const char *dest, size_t start);
/* Does nothing with the line of a message. eddy sets a breakpoint on it, to see which code has sent that. */
void send_observed(const char *line, size_t length);

/* Answers a message that came before init: this node has no id yet, so the reply comes from the message's `dest`. */
void reply_before_init(struct node *, const struct message *, enum error, const char *text);
/*
 * Notes that a message is answered or deferred, if it is the one whose handler
 * is running. Returns false, and logs it, if it was answered or deferred before.
 */
bool send_mark_answered(struct node *, const struct message *);

/* Logs and answers a message whose body does not fit the format of node_unpack(). */
static inline void
send_refuse_malformed(struct node *node, const struct message *message, const char *why)
{
	node_log(node, LOG_LEVEL_DEBUG, "malformed %s from %s: %s", message->type, message->src, why);
	node_error(node, message, ERROR_MALFORMED_REQUEST, "%s: %s", message->type, why);
}

/* Like node_error_body(). */
json_t *error_body_v(int code, const char *fmt, va_list) __attribute__((format(printf, 2, 0)));
json_t *type_body(const char *type);

/* ---- messages (message.c) -------------------------------------------------- */

/* Returns the text of a JSON string, or NULL if the value is no string, or has a NUL inside. */
const char *string_text(const json_t *);

/*
 * Parses a line into a message, which borrows from node->decoded. If the line is
 * no message, logs it, answers it if possible, frees what was decoded, and
 * returns false. The message's body is NULL while its members are only listed.
 */
bool message_parse(struct node *, const char *line, size_t length, struct message *);

/* ---- messages that are kept too long (message_gone.c) ---------------------- */

/* Called when a handler has returned. A program that has kept its message then reads no freed memory through it. */
void message_gone_mark(struct node *);
/* Aborts with advice if the handler of this message has returned. */
void message_gone_check(const struct node *, const struct message *);
/* The same if the argument for a callback is a handler's message, since that will be gone when the callback runs. */
void message_gone_check_arg(const struct node *, const void *arg);

/* ---- startup queue (startup_queue.c) --------------------------------------- */

/* Called at init. */
void startup_queue_begin(struct node *);
/* Called for each message but init, with its sender: sends what waited for the sender, or everything after a client. */
void startup_queue_heard(struct node *, const char *src);
/* Returns when startup_queue_turn() must be called next, or INT64_MAX. */
int64_t startup_queue_due(const struct node *);
/* Called at the beginning of a turn: sends everything when NODE_STARTUP_MS have passed. */
void startup_queue_turn(struct node *);
/* Returns whether a message to `dest` must wait. */
bool startup_queue_wants(const struct node *, const char *dest);
/* Moves the last line of the output, which begins at `start`, to the queue. Drops and logs it if the queue is full. */
void startup_queue_take(struct node *, const char *dest, size_t start);
/* Returns whether a line to `dest` is waiting. */
bool startup_queue_has(const struct node *, const char *dest);
void startup_queue_free(struct node *);

/* ---- requests (request.c) ------------------------------------------------- */

/*
 * Returns whether the message that came last must be dropped, and logs it: it is
 * a client's request that has waited through a stall of NODE_SILENCE_MS, or that was sent before init.
 */
bool request_is_late(struct node *, const struct message *);
/* Called after a handler that neither answered nor deferred a client's request: answers it at the deadline. */
void request_forgotten(struct node *, const struct message *);
/* Called after a stall of gap_ms: closes the requests whose clients may have given up by now. */
void requests_stalled(struct node *, int64_t gap_ms);
void requests_free(struct node *);

/* ---- timers (timer.c) ------------------------------------------------------ */

/* Counts one more timer, or RPC that is not sent. Ends the process beyond NODE_TIMERS_MAX. */
void timer_count_one(struct node *);

/* ---- RPCs (rpc.c) --------------------------------------------------------- */

/* Called at init. */
void rpc_begin(struct node *);
/* Passes a reply to the RPC that waits for it; logs and drops it if there is none. */
void rpc_answered(struct node *, const struct message *);
/* Returns when the RPC began that waits for this reply, or INT64_MIN if none does. */
int64_t rpc_begun_ms(struct node *, const struct message *);

/* ---- durable state (storage.c) --------------------------------------------- */

/* Called at init, before start(): loads the records. Returns false if the node has failed because of them. */
bool storage_load(struct node *);
/* Called after start(): frees what was loaded. */
void storage_loaded(struct node *);
void storage_free(struct node *);

/* ---- records of earlier releases (migration.c) ------------------------------- */

/* Brings a program's record up to date in place. Returns a new record that must follow it, or NULL. */
json_t *migration_apply(const struct program *, json_t *record);

/* ---- whose store it is (identity.c) ------------------------------------------ */

/* Returns the record that names this node's program, id and cluster, as a new reference. Call it after init. */
json_t *identity_new(const struct node *);
/* If the intact line at *at is such a record, returns it as a new reference and moves *at behind it. Otherwise NULL. */
json_t *identity_read(const struct buffer *file, size_t *at);
/* Compares the identity of a file with the node's own. If they differ, `why` gets a phrase about the file. */
bool identity_matches(const json_t *found, const json_t *own, struct buffer *why);

/* ---- options (options.c) --------------------------------------------------- */

/* Stores the default values of all options in the node's state. */
void node_options_defaults(struct node *);
void node_options_free(struct node *);

/* ---- tasks (task.c) ------------------------------------------------------- */

/* Ends all tasks: their waits return TASK_CANCELLED. */
void tasks_cancel(struct node *);
/* Frees the stacks that are kept for new tasks. */
void tasks_free(struct node *);

#endif
