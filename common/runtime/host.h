/*
 * The other side of node.h: how a host runs a node. The hosts are a process
 * (common/runtime/stdio.c, or turns.c in virtual time) and eddy's simulator
 * (harness/cluster/inproc.c). The node itself does no input or output: the host
 * gives it the time and lines of input, and takes its output away.
 *
 *	node = node_new(program, host, arg);
 *	node_configure(node, argc, argv, ...);
 *	for (;;) {
 *		wait until input, or node_due(node);
 *		if the node was stopped meanwhile, call node_stood_still();
 *		node_turn(node, now);
 *		node_receive(node, line, length);	... any number of lines
 *		if (node_has_failed(node))
 *			end with status 1;
 *		if (node_storing(node) != NULL)
 *			store that, then call node_has_stored(node);
 *		write out node_output(node) and clear it;
 *	}
 *	node_free(node);
 */
#ifndef HOST_H
#define HOST_H

#include "buffer.h"
#include "node.h"
#include "storing.h"

/* A node logs a message that has no route and wants no reply between these two texts. Labs look for them. */
#define NODE_DROPPED      "dropped "
#define NODE_UNKNOWN_TYPE ": unknown type"

/* What a node asks of its host. Each function gets the `arg` of node_new(). */
struct host {
	int64_t (*wall_ms)(void *arg);                            /* ms since 1970 */
	uint64_t (*random)(void *arg);                            /* 64 random bits */
	void (*log)(void *arg, enum log_level, const char *line); /* writes a complete line; adds the newline */
	/* node_claim() for all nodes of a simulated cluster; NULL outside the simulator. `what` is constant text. */
	uint64_t (*claim)(void *arg, const char *what, int64_t a, int64_t b, uint64_t value);
	/*
	 * Called once, at init, if the node was given --data-dir: appends to `bytes` everything that is stored in that
	 * directory for the node with that id. If that fails, the host says why and returns false, and the node fails.
	 * NULL if the host has no disk: --data-dir is then refused.
	 */
	bool (*load)(void *arg, const char *dir, const char *id, struct buffer *bytes);
};

/* Makes a node that runs a program. The program and the host must outlive it. */
struct node *node_new(const struct program *, const struct host *, void *arg);
/* Shows the host each line that has to wait in the startup queue, without its newline. `arg` is that of node_new(). */
void node_watch_queue(struct node *, void (*watcher)(void *arg, const char *line, size_t length));
/*
 * Says that all nodes and services exist, so that no message need wait in the startup queue. eddy knows this whenever
 * it restarts a node. It then gives a process NODE_RESTARTED_VARIABLE, or "restarted" in its first turn.
 */
void node_skip_startup(struct node *);

enum configure { CONFIGURE_OK, CONFIGURE_HELP, CONFIGURE_BAD };

/*
 * Reads the options of a command line into the node's state. argv[0] is the
 * program's name. CONFIGURE_BAD means that an option is wrong: `text` gets one
 * line that says why. CONFIGURE_HELP means that --help was given: `text` gets the
 * help. Only one thread may call it at a time, because getopt_long(3) has global
 * state.
 */
enum configure node_configure(struct node *, int argc, char *const argv[], struct buffer *text);

/*
 * Returns whether a program refuses --data-dir, and then appends a line that says why. node_configure() does not ask
 * this, since a lab gives the option to any node, and so did some stored runs.
 */
bool node_refuses_disk(const struct program *, struct buffer *why);

/*
 * Begins a turn: sets the node's time to now_ms (of a monotonic clock), checks
 * whether the process stood still, and runs what is due. Call it before
 * node_receive() whenever time may have passed.
 */
void node_turn(struct node *, int64_t now_ms);

/*
 * Handles one line, given without its newline. A line that is not JSON, not an
 * object, or lacks src, dest or body.type is logged and skipped. The node does
 * not keep `line`.
 */
void node_receive(struct node *, const char *line, size_t length);

/* Logs that the host has discarded a line longer than NODE_LINE_MAX. */
void node_receive_oversized(struct node *, size_t length);

/* Returns when node_turn() must be called next, in ms of the same clock; INT64_MAX if only new input needs it. */
int64_t node_due(const struct node *);

/*
 * Says that the node stood still from from_ms to to_ms, on the clock of node_turn(). Call it before the node gets the
 * lines that came meanwhile. A client's request that comes until NODE_RESUME_MS after to_ms counts as sent at from_ms.
 * A stall that begins within that time continues this one.
 */
void node_stood_still(struct node *, int64_t from_ms, int64_t to_ms);

/*
 * Call it after a stall, before you write output that was made before it. If a client in it may be gone at now_ms, all
 * messages to clients but init_ok are taken out, from the line that begins `from` bytes into the output.
 */
void node_withdraw_replies(struct node *, int64_t now_ms, size_t from);

/* Whoever must notice a stall by the clock looks at it at least this often. */
constexpr int NODE_TICK_MS = NODE_STALL_MS / 2;

/* Returns the lines to send, each with its newline. Remove with buffer_consume() what you have sent. */
struct buffer *node_output(struct node *);

/* Returns what must be stored before the output of this turn is sent, or NULL. */
const struct storing *node_storing(const struct node *);
/* Says that this was done. */
void node_has_stored(struct node *);
/* Returns whether the program has looked for stored records, with or without --data-dir. */
bool node_wants_disk(const struct node *);

/* What the program says of the node's state, for the caller to release; NULL: it says nothing, or is not running. */
json_t *node_describe(struct node *);
/* What the program's describe_timer() says, or else when the next timer or time-out is due. INT64_MAX: never. */
int64_t node_describe_timer(struct node *);
/*
 * A state that grows, described after every turn, would make the cost of a run quadratic. So a node may describe so
 * many bytes at first, and so many more for each turn. Beyond that, it skips turns.
 */
constexpr int64_t NODE_DESCRIBED_AT_FIRST = (int64_t)4 << 20;
constexpr int NODE_DESCRIBED_PER_TURN = 512;
/*
 * Returns the further bytes that a description counts for, because of the items that its members "NAME_omitted"
 * (shapes.h) leave out. The node may have looked at each of them, to choose those that it shows.
 */
int64_t node_omitted_bytes(json_t *description);

/* Returns whether the node has failed, and has logged why. Nothing of this turn may then be stored or sent. */
bool node_has_failed(const struct node *);

/*
 * Ends a node at any time: cancels tasks, timers and RPCs, which calls their
 * drop functions, then calls the program's stop(), and frees all memory. Sends
 * nothing. NULL is allowed.
 */
void node_free(struct node *);

/* The main() of every node: runs a program on stdin and stdout until the input ends. Returns the exit status. */
int node_main(const struct program *, int argc, char *argv[]);

#endif
