/* It allocates nothing, so that the heap of a forked node is that of a new process. */
#include "fork_protocol.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static void
become_node(const int pipes[FORK_PIPES])
{
	static char variable[sizeof("EDDY_SEED=4294967295")];
	uint32_t seed;

	close(FORK_SOCKET);
	for (int i = 0; i < FORK_PIPES; i++)
		if (dup2(pipes[i], i) == -1 || close(pipes[i]) == -1)
			_exit(1);
	if (read(STDIN_FILENO, &seed, sizeof(seed)) != (ssize_t)sizeof(seed))
		_exit(1);
	snprintf(variable, sizeof(variable), "EDDY_SEED=%" PRIu32, seed);
	putenv(variable); /* it replaces that of the invitation */
}

/* Returns 0 in the node. */
static pid_t
start_node(const struct fork_service *service, struct cmsghdr *rights)
{
	int pipes[FORK_PIPES];
	pid_t node;

	if (rights == NULL || rights->cmsg_len != CMSG_LEN(sizeof(pipes)))
		_exit(1);
	memcpy(pipes, CMSG_DATA(rights), sizeof(pipes));
	if ((node = service->fork()) == 0) {
		become_node(pipes);
		return 0;
	}
	fcntl(pipes[0], F_SETOWN, node);
	for (int i = 0; i < FORK_PIPES; i++)
		close(pipes[i]);
	return node;
}

static int32_t
end_node(const struct fork_service *service, struct fork_request request)
{
	int status = SIGKILL;

	if (request.kind == FORK_POLL && waitpid(request.node, &status, WNOHANG) == 0)
		return FORK_RUNNING;
	service->end(request.node, request.kind == FORK_POLL);
	return status;
}

bool
fork_protocol_serve(const struct fork_service *service)
{
	for (int32_t answer = service->greeting;;) {
		struct fork_request request;
		union fork_pipes control;
		struct msghdr message = {.msg_iov = &(struct iovec){&request, sizeof(request)},
		    .msg_iovlen = 1,
		    .msg_control = &control,
		    .msg_controllen = sizeof(control)};

		if (send(FORK_SOCKET, &answer, sizeof(answer), MSG_NOSIGNAL) == -1 ||
		    recvmsg(FORK_SOCKET, &message, 0) != (ssize_t)sizeof(request))
			return false;
		if (request.kind != FORK_START)
			answer = end_node(service, request);
		else if ((answer = start_node(service, CMSG_FIRSTHDR(&message))) == 0)
			return true;
	}
}
