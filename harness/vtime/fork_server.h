/*
 * Starts a cooperative Python program by forking an interpreter, which is ten times cheaper than starting one.
 *
 * The first process of a program is invited: it gets a socket, and the text of fork_server.py. If it executes that
 * text, it becomes the server and answers on the socket. The server then starts, watches and kills all nodes, run after
 * run. When the socket closes, it kills those that are left and ends. eddy never signals a process that the server
 * names.
 *
 * The labs' sandbox accepts the invitation for a program in any language (harness/lab/sandbox_server.h). For that the
 * invitation also has the path of eddy itself, in EDDY_FORK_PROGRAM.
 *
 * The checked build of a linked node accepts it, too (common/checked/forking.c).
 *
 * A process of eddy has at most one server, and does not use that of its parent.
 */
#ifndef FORK_SERVER_H
#define FORK_SERVER_H

#include "common/checked/fork_protocol.h"
#include "harness/cluster/process/spawn.h"
#include "harness/cluster/server.h"

/* What a node would otherwise find in its environment, as it is written to the node. */
struct fork_seed {
	uint32_t seed;                  /* EDDY_SEED */
	char random[FORK_RANDOM_BYTES]; /* CHECKED_RANDOM_VARIABLE */
};

enum forking { FORKING_UNKNOWN, FORKING_DECLINED, FORKING_SERVED };

/* Returns what this program has answered to an invitation. What was known of another program is forgotten. */
enum forking fork_server_state(const struct node_options *);

/* As spawn(), with an invitation. Returns the socket on which the answer comes, or -1. */
int fork_server_invite(struct spawned *, const struct node_options *, struct buffer *error);
/*
 * Reads the answer, without waiting: no answer declines. Returns true if the process has become a server. It is then
 * this module's, with its pipes. Takes the socket in any case.
 */
bool fork_server_take_answer(const struct spawned *, int socket);

/*
 * Has the server start a node with this seed. Sets `pid` and the pipes, or returns false with a line in `error`.
 * `pid` is the server's number for the node. *process gets its id as eddy sees it, or at most 0 if that is unknown.
 */
bool fork_server_start(struct spawned *, const struct fork_seed *, pid_t *process, struct buffer *error);
/* Returns whether such a node has ended, with its status as of waitpid(2). Its process group is then gone, too. */
bool fork_server_has_ended(pid_t, int *status);
/* Kills such a node and its process group. */
void fork_server_kill(pid_t);

/* Ends the server and waits for it, so that its processor time counts as eddy's. exit(3) does the same. */
void fork_server_end(void);

#endif
