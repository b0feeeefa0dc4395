/*
 * A guest is a process that serves as a simulated node. It runs in turns: it gets a message or is woken, and works
 * until it has nothing left to do. guest.c connects it to the network, the clock and the faults. A driver starts the
 * process and finds out when a turn is over.
 */
#ifndef GUEST_H
#define GUEST_H

#include "common/runtime/framing.h"
#include "common/runtime/storing.h"
#include "harness/cluster/node_clocks.h"
#include "harness/cluster/server_shared.h"
#include "harness/value/number_map.h"
#include "harness/value/random.h"

#define GUEST_NEVER INT64_MAX
#define GUEST_CHUNK ((size_t)64 << 10) /* bytes of one read from a pipe */

struct guest;

struct guest_driver {
	/* Returns the driver's state for a new process, or NULL with a message in `error`. */
	void *(*start)(struct guest *, struct buffer *error);
	/*
	 * Runs a turn and sets `due`. `message` is a line without its newline, or NULL. It returns early as soon as
	 * guest_runs() is false. After a sync it is called again, without a message, for the rest of the turn.
	 */
	void (*turn)(struct guest *, const struct buffer *message);
	/* Kills the process and its children, and frees the state. Never called within a turn. */
	void (*end)(struct guest *);
	/* Sees each line of stdout first, and returns true if it was no message. May be NULL. */
	bool (*intercept)(struct guest *, const char *line, size_t length);
	/* Frees `lasting`, after the last process of the run has ended. May be NULL. */
	void (*finish)(struct guest *);
	/* Does server_wipe(). May be NULL. */
	bool (*wipe)(struct guest *, struct buffer *error);
	/* Does server_file_bytes(). May be NULL. */
	int64_t (*file_bytes)(const struct guest *);
};

struct guest {
	struct server server; /* first */
	struct simulated_node node;
	const struct guest_driver *driver;
	void *process;        /* from the driver's start(); NULL: there is none */
	void *lasting;        /* what the driver keeps from one incarnation to the next; NULL: nothing */
	struct random random; /* of this incarnation */
	int64_t due;          /* when to wake it, on its monotonic clock, in ns; or GUEST_NEVER */
	bool only_yields;     /* no timer is due then: a thread has only let others go first */
	/* Its last pause, on the same clock. A driver that tells the process of it clears `resumed`. */
	int64_t paused_at, resumed_at;
	bool resumed;
	struct framing out, err;
	struct storing storing; /* for guest_store() */
	bool has_sent;          /* a message or bytes for another node, in this turn and since its last sync */

	/* Only for guest.c and guest_output.c. */
	struct node_clocks clocks;
	bool killed, paused, in_turn;
	bool unfinished;        /* a sync has interrupted its turn */
	bool stirred;           /* by guest_stir(), since its last turn */
	uint64_t wake, syncing; /* events; 0: none */
	int64_t wake_due;       /* the `due` for which `wake` was set; -1: it has another reason */
	int status;             /* as of waitpid(2), if it has ended by itself */
	size_t logged;          /* bytes in its log */
	struct buffer line;     /* the message of this turn */
	struct guest_flood {
		uint64_t sent, repeats;   /* in this turn. Its first messages count as no repeats */
		struct number_map bodies; /* of the later ones */
	} flood;
};

/* ---- guest.c --------------------------------------------------------------------- */

/* Does the work of a server_simulator. */
struct server *guest_new(const struct guest_driver *, const struct simulated_node *, struct buffer *error);
/* Returns whether the turn may go on: the guest is alive, and waits for no sync. */
bool guest_runs(const struct guest *);
/* Return what its clocks show, in ns: since the run began, and since 1970. */
int64_t guest_monotonic(const struct guest *);
int64_t guest_wall(const struct guest *);
/* Gives it a turn as soon as it can have one, since one of its sockets has changed. Within a turn it does nothing. */
void guest_stir(struct guest *);
/* Writes `storing` to its disk and syncs it. A faulty disk takes time for that, or ends the guest. */
void guest_store(struct guest *);
/* Counts a call that is about to change or sync a file. Returns false, and ends the turn, if a kill comes first. */
bool guest_may_change(struct guest *);
/*
 * Ends the guest, and with it the run. `signature` is as in struct ending. The first line of the text says what the
 * guest did ("it computed for 10 s"), and further ones give advice. Only the first call counts.
 */
void guest_fail(struct guest *, enum ending_kind, const char *signature, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* The same for one that sends without end. */
void guest_floods(struct guest *);
/* The same for a process that has ended by itself, with this status of waitpid(2). */
void guest_exited(struct guest *, int status);

/* ---- guest_output.c -------------------------------------------------------------- */

/* Reads once from a non-blocking pipe into `out` or `err`, and returns what read(2) did. */
ssize_t guest_read(struct framing *, int fd);
/* Logs the whole lines in `err`. Sends those in `out`, as long as guest_runs(). */
void guest_take_lines(struct guest *);
/* Writes a line to its log. */
void guest_log(struct guest *, const char *line, size_t length);
/* Gives a warning in the report of the run. The text follows the name of the node. */
void guest_warn(struct guest *, const char *rule, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* The `unfinished` and `advise` of struct server_kind. */
size_t guest_unfinished(const struct server *, const char **text);
void guest_advise(const struct server *, struct buffer *);

#endif
