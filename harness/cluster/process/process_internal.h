/*
 * What the parts of a node as a process share: process.c starts and ends it,
 * process_pipes.c handles its stdin and stdout, process_log.c its stderr, and
 * process_advice.c tells people why it may have failed.
 */
#ifndef PROCESS_INTERNAL_H
#define PROCESS_INTERNAL_H

#include "common/runtime/framing.h"
#include "harness/cluster/server_shared.h"
#include "spawn.h"

#define PIPE_CHUNK ((size_t)64 << 10) /* bytes of one read(2), and the capacity of a pipe */
#define READS_MAX  4                  /* reads from one pipe in a row, before other events get their turn */
#define DRAINS_MAX 16                 /* the same after the process has ended, since its children may still write */

struct process {
	struct server server; /* must be first */
	const struct node_options *options;
	struct arena wiped;   /* has the options of a node whose disk was wiped */
	struct spawned child; /* its descriptors are -1 once closed */
	int pidfd;            /* -1: the system has none, and `timer` polls for the end instead */
	uint64_t timer;
	bool killed; /* by server_kill(): its end is expected */
	bool ended;  /* by itself, with this signal or status */
	int signal, status;

	/* process_pipes.c */
	struct buffer input; /* bytes for its stdin; those before `written` have been written */
	size_t written;
	bool asked;     /* a message was delivered since it started */
	bool full;      /* its stdin takes no more for now */
	uint64_t flush; /* the event that writes the input */
	struct framing framing;

	/* process_log.c */
	int log;            /* the log file; -1: none */
	size_t logged;      /* bytes of stderr so far */
	struct buffer line; /* the unfinished last line of stderr */
};

/* ---- process_pipes.c ------------------------------------------------------- */

/* Starts to watch the pipes of a child that has just been spawned. */
void pipes_begin(struct process *);
/* Queues a message for the process's stdin; returns false while that is full. */
deliver_fn pipes_deliver;
/* Closes stdin and stdout. stderr stays open. */
void pipes_close(struct process *);
/* After the child has ended: reads what is left in its pipes, then ignores what its own children may still write. */
void pipes_drain(struct process *);
/* Closes all pipes, after the rest of stderr has gone into the log. */
void pipes_end(struct process *);
/* The `unfinished` of struct server_kind. */
size_t pipes_unfinished(const struct server *, const char **text);
/* At the end of a run: reports an unfinished line that is already longer than allowed. */
void pipes_report_endless(struct process *);

/* How long to go on reading: as long as a read fills its chunk, or until the pipe is empty. */
enum reading { READ_FULL_CHUNKS, READ_ALL };

/* Reads once, up to PIPE_CHUNK bytes, and returns how many. Closes the pipe at its end. */
size_t pipe_read(struct process *, int *fd, char *to);
/* Returns whether to read again after a read of `length` bytes. */
bool pipe_may_have_more(enum reading, size_t length);

/* ---- process_log.c ----------------------------------------------------------- */

/* Opens the log file; `path` may be NULL for none. Returns false, with one line in `error`, if that fails. */
bool log_open(struct process *, const char *path, struct buffer *error);
void log_close(struct process *);
/* Reads stderr, at most `reads` times, into the log and the last lines for reports. */
void log_read(struct process *, enum reading, int reads);
/* Treats an unfinished last line as a whole one. */
void log_rest(struct process *);

/* ---- process_advice.c -------------------------------------------------------- */

/* The `unread` and `advise` of struct server_kind. */
size_t process_unread(const struct server *);
void process_advise(const struct server *, struct buffer *);

#endif
