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
 * A process of eddy has at most one server, and does not use that of its parent.
 */
#ifndef FORK_SERVER_H
#define FORK_SERVER_H

#include <sys/socket.h>

#include "harness/cluster/process/spawn.h"
#include "harness/cluster/server.h"

/* ---- the protocol, as in fork_server.py ------------------------------------ */

#define FORK_SOCKET  3 /* the server's descriptor */
#define FORK_PIPES   3 /* stdin, stdout and stderr */
#define FORK_RUNNING (-1)

/* Each answer is an int32_t. */
enum fork_kind {
	FORK_START, /* the node's number */
	FORK_POLL,  /* its status as of waitpid(2), or FORK_RUNNING */
	FORK_KILL,  /* any number, once it has ended */
};

struct fork_request {
	int32_t kind, node;
};

/* The control message of FORK_START. The node then reads its seed from its stdin, as a uint32_t. */
union fork_pipes {
	struct cmsghdr header;
	char room[CMSG_SPACE(sizeof(int[FORK_PIPES]))];
};

/* ---- eddy's side ----------------------------------------------------------- */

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
 * Has the server start a node with this EDDY_SEED. Sets `pid` and the pipes, or returns false with a line in `error`.
 * `pid` is the server's number for the node. *process gets its id as eddy sees it, or at most 0 if that is unknown.
 */
bool fork_server_start(struct spawned *, uint32_t seed, pid_t *process, struct buffer *error);
/* Returns whether such a node has ended, with its status as of waitpid(2). Its process group is then gone, too. */
bool fork_server_has_ended(pid_t, int *status);
/* Kills such a node and its process group. */
void fork_server_kill(pid_t);

/* Ends the server and waits for it, so that its processor time counts as eddy's. exit(3) does the same. */
void fork_server_end(void);

#endif
