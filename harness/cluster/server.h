/*
 * A node under test, called a server here. There are three kinds: a process in
 * real time (process/process.c), a program that is linked into eddy and runs in
 * virtual time (inproc.c), and a process in virtual time (harness/vtime/). All
 * join the network when they are created, and what they print to stdout goes to
 * the network as messages.
 *
 * Some mistakes in a node's output make Maelstrom stop listening to that node.
 * Here they are reported as violations of the protocol, and the run goes on.
 */
#ifndef SERVER_H
#define SERVER_H

#include "disk.h"
#include "ending.h"
#include "harness/network/loop.h"
#include "harness/network/net.h"
#include "protocol.h"

struct program;
struct server;
struct simulated_node;

/* How many of the last lines of stdout and of stderr are kept for reports (maelstrom.process/debug-buffer-size). */
#define SERVER_TAIL 32
/* The size in bytes at which the log of a process's stderr ends (it may be a little longer). A warning says so. */
#define SERVER_LOG_MAX ((size_t)64 << 20)

/* What the wall clock of a simulated node shows when virtual time begins, unless it has a date: 2020-01-01. */
#define SERVER_EPOCH_MS INT64_C(1577836800000)

/* Starts a process in virtual time. Returns NULL, with a message in `error`, if it cannot be started. */
typedef struct server *server_simulator(const struct simulated_node *, struct buffer *error);

/* Where the seed may switch between the threads of a traced program: at system calls, or at locks as well. */
enum race_points { RACES_NONE, RACES_CALLS, RACES_LOCKS };
/* The longest that this delays a message or stalls a thread at a time. */
#define RACES_DELAY_MS 100

/* Values of --writeback. The default is that of vm.dirty_expire_centisecs in Linux. */
#define WRITEBACK_S     30
#define WRITEBACK_NEVER 0

/* Values of --machine-model. The second one, without TMPDIR and dozing, only keeps the results of older scenarios. */
enum machine_model { MACHINE_STANDARD, MACHINE_LEGACY };

/* Values of --processors. Earlier releases had one, or two with --races. */
#define PROCESSORS_DEFAULT 4
#define PROCESSORS_MAX     32
#define PROCESSORS_LEGACY  0

/* How to start a node. */
struct node_options {
	const char *bin;               /* for a process: a path, or a name that is looked up in PATH */
	const struct program *program; /* the linked program; NULL: it is a process */
	char *const *args;             /* the node's own arguments, NULL-terminated; may be NULL */
	const char *const *env;        /* for a process: "NAME=value" or "NAME", NULL-terminated; may be NULL */
	const char *directory;         /* in which a process runs in real time; NULL: NODE_DIRECTORY */
	bool log_stderr;               /* copy its stderr to eddy's */
	const char *advice;            /* a line on how to find the cause of a crash; NULL: none */
	server_simulator *simulator;   /* runs the process in virtual time; NULL: it runs in real time */
	bool cooperative;              /* the simulator is the one for programs that cooperate */
	bool is_always_traced;         /* even then, which is slower, but shows the files that it uses */
	bool checked;                  /* the program is the checked build of a node in C (checked_node.h) */
	bool as_linked;                /* it cooperates, and gets the random numbers and the turns of a linked node */
	bool no_files;                 /* such a program cannot write files (os_forbid_files()) */
	bool slow_stores;              /* a simulated process can be killed between a message and a store behind it */
	const char *node_files;        /* a traced program's directory starts as a copy of this folder; NULL: empty */
	bool keep_unsynced;            /* a traced program's files lose nothing, whatever the faults */
	bool power_fails;              /* they may lose what was not synced, when it is killed */
	int64_t writeback_s;           /* but no change that is so old; or WRITEBACK_NEVER */
	bool crashes;                  /* the run has the fault kill or disk, and the program is traced */
	enum machine_model machine_model;
	enum race_points races;
	int64_t processors;  /* that a traced program is told of; see server_processors() */
	double turn_limit_s; /* how long a simulated process may take for one message or timer */
	int64_t date_s;      /* what its simulated wall clock shows first, in seconds since 1970; 0: SERVER_EPOCH_MS */
};

/* Returns what the wall clock of such a node shows when virtual time begins. */
static inline int64_t
server_epoch_ms(const struct node_options *options)
{
	return options->date_s != 0 ? options->date_s * 1000 : SERVER_EPOCH_MS;
}

/* Returns the value of --data-dir among the node's arguments, or NULL if there is none. */
const char *server_data_dir(const struct node_options *);
/*
 * Replaces each --data-dir among these arguments that may lead out of the node's working directory by that directory.
 * The new words are in the arena. The arguments may be NULL.
 */
void server_confine_data_dir(struct arena *, char **args);
/* Removes each --data-dir from these arguments, with its value. Returns how many words that were. */
int server_drop_data_dir(char **args);

/* Returns how many processors a traced node has. */
static inline int
server_processors(const struct node_options *options)
{
	if (options->processors != PROCESSORS_LEGACY)
		return (int)options->processors;
	return options->races != RACES_NONE ? 2 : 1;
}

/* Returns whether such nodes run in virtual time. */
static inline bool
server_is_simulated(const struct node_options *options)
{
	return options->program != NULL || options->simulator != NULL;
}

/* Returns whether they do so under the tracer. */
static inline bool
server_is_traced(const struct node_options *options)
{
	return options->simulator != NULL && !options->cooperative;
}

/* What happens to a node that neither its messages nor its states show. */
enum server_mark {
	MARK_WAKE,      /* a simulated node begins a turn without a message */
	MARK_INTERRUPT, /* it is killed before its turn is over and stored */
	MARK_RESTART,   /* it is started again after a kill */
	MARK_GAP,       /* a linked node was not asked for its state after this turn, as its states are too large */
};

/* How a node uses a file that is left from before its run. */
enum leak_kind {
	LEAK_FROM_EARLIER_RUN, /* it both reads and writes the file */
	LEAK_FROM_REAL_RUN,    /* it reads what the real run wrote; see vtime_set_real_run() */
};

/* Callbacks of a server. They are called from the loop, never from within a server_*() function, and may stop it. */
struct server_events {
	/* The node has violated the protocol, or deserves a warning. */
	void (*breach)(void *arg, struct server *, const struct breach *);
	/*
	 * The node ended by itself; `how` is one line ("exited with status 1", "killed by signal 11"). Or it had more
	 * undelivered messages in the network than fit (NET_FLOODED), and was killed for that. Called at most once. See
	 * server_ending().
	 */
	void (*died)(void *arg, struct server *, const char *how);
	void *arg;
	/* The node sends a client this body, which is JSON. May be NULL. */
	void (*reply)(void *arg, const char *client, const char *body, size_t length);
	/* That client has been closed in the meantime. Returns whether a fault excuses the node. NULL: none does. */
	bool (*late)(void *arg);
	bool reports_all_late; /* breach() also gets the late replies that are excused */
	/* Returns how often one turn may repeat its messages, in place of the usual number. NULL: there is no limit. */
	uint64_t (*repeat_limit)(void *arg, uint64_t usual);
	/* A simulated node ended because its disk failed, which a fault made it do; treat it as killed. May be NULL. */
	loop_fn *disk_failed;
	void *disk_arg;
	/* The node has said what its state is, in any of the ways of docs/reference/claims.md. May be NULL. */
	void (*state)(void *arg, struct server *, const char *json, size_t length);
	/* A linked node is asked for its state just while this is false. NULL: unless that has cost too much. */
	const bool *skips_states;
	/* One of these has happened to the node. Must not stop the server. May be NULL. */
	void (*mark)(void *arg, struct server *, enum server_mark);
	/*
	 * The next timer of a simulated node may have changed. `due` is on the loop's clock; INT64_MAX: it has none, or
	 * stands still. Must only take note, as a server_*() function may be running. May be NULL.
	 */
	void (*timer)(void *arg, const struct server *, int64_t due);
	/* The node has printed a line on stderr that is for people. Must not stop the server. May be NULL. */
	void (*print)(void *arg, struct server *, const char *line, size_t length);
	/* The node has claimed something, or reached a place: the text for claims_take(). May be NULL. */
	void (*claim)(void *arg, struct server *, const char *text, size_t length);
	/* The node uses a file that is left from before the run. Must not stop the server. May be NULL. */
	void (*leak)(void *arg, const struct server *, enum leak_kind, const char *path);
	/* A clause says what a kill has done to the node's files. Also called within server_kill(). May be NULL. */
	void (*aftermath)(void *arg, const char *text);
	/* A race detector's report on stderr is only text. Otherwise the node is killed, and died() is called. */
	bool tolerates_races;
	/* A client gets half a surrogate pair as the node has written it. Otherwise it gets '?', as in Maelstrom. */
	bool keeps_surrogates;
	/*
	 * A reply with the src and dest of its request comes back to the node, as in Maelstrom. Otherwise it is only
	 * reported, so that no crash or endless answering follows and hides that mistake.
	 */
	bool delivers_unswapped;
};

/* The place of a simulated process in its run. Most members are the arguments of server_inproc(). */
struct simulated_node {
	struct loop *loop;
	struct net *net;
	const struct node_options *options;
	const char *id;
	uint64_t seed;
	int index, count;       /* its place among so many nodes */
	const char *const *ids; /* of all of them */
	struct disk *disk;
	FILE *log;
	char *files; /* the directory that gets a copy of its files in the end; NULL: none does */
	struct server_events events;
};

/*
 * Starts a process. It runs in the directory of its options, and in a process
 * group of its own. Its stderr is appended to the file `log_path` (NULL: to
 * none). Returns NULL, with one line in `error`, if it cannot be started. The
 * options must outlive the server.
 *
 * The first call makes eddy ignore SIGPIPE. When eddy ends, even by SIGKILL, all
 * its processes and their children are killed.
 */
struct server *server_process(struct loop *, struct net *, const struct node_options *, const char *id,
    const char *log_path, const struct server_events *, struct buffer *error);
/*
 * Creates a simulated node. Its randomness is derived from the seed, its index
 * in the cluster, and its incarnation. With --data-dir it stores its records on
 * `disk`. `log` gets its stderr and may be NULL. Disk, log and options must
 * outlive the server. Returns NULL, with a message in `error`, if the node
 * refuses its arguments.
 */
struct server *server_inproc(struct loop *, struct net *, const struct node_options *, const char *id, uint64_t seed,
    int index, struct disk *, FILE *log, const struct server_events *, struct buffer *error);

const char *server_id(const struct server *);
/* Returns how often it was revived. */
int server_incarnation(const struct server *);
/*
 * Ends the node without warning (SIGKILL to the process group), removes it from the network, and frees the server.
 * Within one of its own callbacks the memory lasts until the callback has returned.
 */
void server_stop(struct server *);
/*
 * Kills the node but keeps the server and its place in the network; messages to it are lost, but see
 * net_keep_for_down_nodes(). A simulated disk may lose what was not synced.
 */
void server_kill(struct server *);
/*
 * Starts a killed node again, with the same arguments and its disk. It still needs init. Returns false, with one line
 * in `error`, if it cannot be started.
 */
bool server_revive(struct server *, struct buffer *error);
/*
 * Makes a killed node's next incarnation start without the files of the earlier ones. A process in real time gets a new
 * working directory, which also replaces its --data-dir, so nothing of the user's is deleted. Returns false, with one
 * line in `error`, if that fails.
 */
bool server_wipe(struct server *, struct buffer *error);
/* Says that a revived node has answered init: see endpoint_ready(). */
void server_ready(struct server *);
/*
 * Stops the node's time until server_resume() (SIGSTOP to the process group). Messages to it wait. Killing a node ends
 * its pause, and a killed node cannot be paused.
 */
void server_pause(struct server *);
void server_resume(struct server *);
/* Linked programs only: the node itself, to look into its state. Reviving the server replaces it. */
struct node *server_node(const struct server *);
/* Linked programs only: returns whether the node has looked for stored records. */
bool server_wants_disk(const struct server *);
/* Returns whether a linked program has a --data-dir that its own executable would refuse, and then appends why. */
bool server_refuses_disk(const struct node_options *, struct buffer *why);
/* Linked programs only: asks the node for its state between two turns, and passes that to events.state(). */
void server_describe(struct server *);
/* Simulated nodes only: see node_clocks_disturb(). */
void server_disturb_clocks(struct server *, int64_t jump_ms, int64_t drift_ppm);
/*
 * Simulated nodes only: puts the node's clocks forward to its next timer, which fires. Many programs only tick and
 * compare a deadline, so this repeats until the node sends a message, or would skip more than SERVER_SKIP_NS in all.
 * Returns the nanoseconds skipped; -1: the node stands still, or has no timer within SERVER_FIRST_SKIP_NS.
 */
#define SERVER_SKIP_NS       (10 * S_NS)
#define SERVER_FIRST_SKIP_NS (3600 * S_NS)
#define SERVER_SKIPS_MAX     100000 /* timers in one call */
int64_t server_fire_timer(struct server *);
/* Notes an event that is no message in the digest of the network's state: see endpoint_note(). */
void server_note(struct server *, uint64_t);
/* Traced programs only: returns whether the node has ever had several threads. */
bool server_is_threaded(const struct server *);
/* Returns the bytes in the files of a traced node, or -1 if it has also written files outside its directory. */
int64_t server_file_bytes(const struct server *);
/* Returns the most calls that change or sync files which a traced node has made in one instant. Others have 0. */
int64_t server_most_changes(const struct server *);
/*
 * Stops the node before the `count`th such call from now, and then calls reached(arg), which must kill it. A count of 0
 * cancels that. Returns false, and does nothing, unless the node is traced.
 */
bool server_stop_before_change(struct server *, int64_t count, loop_fn *reached, void *arg);
/* Drops all messages that this incarnation prints from now on. */
void server_cut_off(struct server *);
/* Appends the last lines of the node's stdout and stderr, then advice that follows from them and from how it ended. */
void server_tail(const struct server *, struct buffer *);
/* Returns the same as data, in the arena. */
struct remains server_remains(const struct server *, struct arena *);
/* Only within events.died(): returns how the node has ended. */
struct ending server_ending(const struct server *);

/* Kills all processes that server_process() has started. Safe in a signal handler and at exit. */
void server_kill_all(void);

#endif
