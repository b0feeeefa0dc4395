/* A fork server's side of its socket to eddy (harness/vtime/fork_server.h). fork_server.py has the same in Python. */
#ifndef FORK_PROTOCOL_H
#define FORK_PROTOCOL_H

#include <stdint.h>
#include <sys/socket.h>
#include <sys/types.h>

#define FORK_SOCKET  3 /* the server's descriptor */
#define FORK_PIPES   3 /* stdin, stdout and stderr */
#define FORK_RUNNING (-1)

/* Any number accepts an invitation. After this one, each node also gets the text of CHECKED_RANDOM_VARIABLE. */
#define FORK_AS_LINKED    (-1)
#define FORK_RANDOM_BYTES (4 * sizeof("0123456789abcdef")) /* that text, padded with NULs */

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

struct fork_service {
	int32_t greeting;
	pid_t (*fork)(void);                     /* as fork(2), but it does not return after a failure */
	void (*end)(pid_t node, bool is_reaped); /* leaves nothing of a node, and waits for that */
};

/*
 * Accepts the invitation, and answers requests. Returns true in each new node, which then has its pipes and its
 * EDDY_SEED. In the server it returns false, once eddy has closed the socket.
 */
bool fork_protocol_serve(const struct fork_service *);

#endif
