/*
 * What all kinds of server have in common: their place in the network, the
 * handling of a line of output, and the last lines for reports. A server may be
 * stopped in the middle of one of its own callbacks, which server_enter() and
 * server_leave() make safe. Only the implementations of servers include this.
 */
#ifndef SERVER_SHARED_H
#define SERVER_SHARED_H

#include "harness/network/envelope.h"
#include "process/crash.h"
#include "server.h"

/* Bytes of a line that a tail keeps. */
#define TAIL_LINE_MAX 1000

/* For a program that runs, but has written no line to stdout. */
#define SERVER_STARTING_ADVICE "if it was still starting, give it more time with --init-timeout SECONDS\n"

/*
 * The last lines of an output. Two buffers are filled in turn with SERVER_TAIL
 * lines each; a line is stored as its length and up to TAIL_LINE_MAX of its
 * bytes. Zero-initialise it before use.
 */
struct tail {
	size_t lines; /* how many lines there have been in all */
	struct buffer stretches[2];
};

/* The functions of one kind of server. The first ones implement server_kill() and so on. */
struct server_kind {
	void (*kill)(struct server *); /* ends the node at once; the server stays in the network */
	bool (*revive)(struct server *, struct buffer *error);
	bool (*wipe)(struct server *, struct buffer *error); /* NULL: it has no files */
	void (*pause)(struct server *);
	void (*resume)(struct server *);
	/* NULL: the node uses the machine's clocks. */
	void (*clocks)(struct server *, int64_t jump_ms, int64_t drift_ppm);
	/* Returns the nanoseconds until its next timer on its own clock; INT64_MAX: none, or it stands still. */
	int64_t (*until_timer)(const struct server *);
	/* Puts its clocks forward, and wakes it at once. Only simulated nodes have these two. */
	void (*skip)(struct server *, int64_t ns);
	/* Gives a simulated process a turn with a line that is no message, unless it stands still. Others have NULL. */
	void (*tell)(struct server *, const char *line);
	void (*stop)(struct server *); /* ends the node, and releases processes, pipes and files */
	void (*free)(struct server *); /* frees the memory: calls server_end() and frees the struct */
	/*
	 * Returns the number of bytes behind the last newline of its stdout, and sets the text if that was kept. NULL:
	 * there never are any.
	 */
	size_t (*unfinished)(const struct server *, const char **text);
	/* Returns the number of bytes that were sent to the node and that it has not read. May be NULL. */
	size_t (*unread)(const struct server *);
	/* Appends advice, in whole lines, that follows from the node's silence or end. May be NULL. */
	void (*advise)(const struct server *, struct buffer *);
	/* Does server_file_bytes(). May be NULL. */
	int64_t (*file_bytes)(const struct server *);
};

/* The calls with which a node changes or syncs its files. */
struct server_changes {
	bool are_seen;
	int64_t instant, count; /* the time of the last one, and how many had that time */
	int64_t most;           /* the highest such count */
	int64_t left;           /* these three are from server_stop_before_change() */
	loop_fn *reached;
	void *arg;
};

/* The first member of the struct of each kind. */
struct server {
	const struct server_kind *kind;
	struct loop *loop;
	struct net *net;
	struct endpoint *endpoint; /* NULL: stopped */
	char *id;
	struct server_events events;
	struct parsed_envelope parsed;
	struct buffer cause;
	struct buffer greeted; /* the client to which it has sent init_ok, with a NUL */
	int64_t greeted_in;    /* the incarnation that has done so */
	struct tail out, err;
	size_t delivered; /* messages that its processes have been given */
	struct crash_report report;
	uint64_t convicting;  /* the event that ends it after the report of a data race; 0: none */
	struct buffer claims; /* lines that wait for server_commit_claims() */
	int incarnation; /* how often it was revived; each kind counts it, once the old process has said its last */
	struct ending ending;
	struct server_changes changes;
	const struct buffer *handling; /* the message of a simulated node's current turn; NULL: there is none */
	struct net_trigger trigger;    /* of its latest turn */
	int64_t turn_ns;               /* the time of that turn, on its monotonic clock */
	bool log_stderr;
	bool cut_off;  /* by server_cut_off() */
	bool threaded; /* a traced program has run several threads */
	bool died;     /* events.died() has been called */
	int entered;   /* calls of server_enter() without their server_leave() */
};

/* Returns whether it has printed at most init_ok, and fewer lines than it has got: its answers may be in a buffer. */
bool server_may_buffer(const struct server *);

/* Fills in a zeroed struct and joins the network, which calls the deliver_fn with the node's messages. */
void server_begin(struct server *, const struct server_kind *, struct loop *, struct net *, const char *id,
    const struct server_events *, deliver_fn *);
/* Frees the members of a stopped server. */
void server_end(struct server *);

/*
 * Enclose any code that may call events.* in these two. If a callback stops the
 * server, its memory lasts until the outermost server_leave(), which frees it and
 * returns false. A loop in between must end once server_stopped() is true.
 */
void server_enter(struct server *);
bool server_leave(struct server *);
bool server_stopped(const struct server *);

/* What has woken a simulated node, as bits. */
enum { WOKEN_BY_MESSAGE = 1, WOKEN_BY_TIMER = 2, WOKEN_OTHERWISE = 4 };
/*
 * Notes a turn that begins at this time of the node's monotonic clock, and returns its trigger. That is unknown unless
 * exactly one message or a timer has woken the node. A timer without a delay, as that of task_wake(), only continues
 * the turn that has set it.
 */
struct net_trigger server_begin_turn(struct server *, int woken_by, int64_t now_ns);

/* Handles a line of the node's stdout, without its LF or CR LF: sends the message, or reports a violation. */
void server_output(struct server *, const char *line, size_t length);
/* The same for a line that was too long to be kept; `length` is its size. */
void server_output_oversized(struct server *, size_t length);
/* Handles a line of its stderr: keeps it for reports, or as a claim or a state (claims.h), and shows it if that is
 * wanted. */
void server_log(struct server *, const char *line, size_t length);
/*
 * Passes the claims so far to events.claim(). A simulated node's count when its turn is over and stored. If it is
 * killed before that, they are of something that never happened.
 */
void server_commit_claims(struct server *);
void server_discard_claims(struct server *);
/* Calls events.mark(), if there is one. */
void server_mark(struct server *, enum server_mark);
/* Calls events.died(), unless that has been done or the server is stopped. */
void server_died(struct server *, struct ending, const char *how);
/* The same for a process that has exited with this status, or was killed by this signal if that is not 0. */
void server_exited(struct server *, int status, int signal);

#endif
