/*
 * Accepts eddy's invitation to be a fork server, since AddressSanitizer takes several times as long to start as to
 * fork. Only a node that could be linked into eddy does so. It starts no processes, so all nodes can stay in the
 * server's process group.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "checked_internal.h"
#include "fork_protocol.h"

/* The sanitizer's handlers for fork(2) write to megabytes of locks, which a single thread does not need. */
#if defined(__GLIBC__) && __GLIBC_MINOR__ >= 34
#define fork() _Fork()
#endif

static _Noreturn void
end_all(void)
{
	kill(0, SIGKILL);
	_exit(1);
}

static pid_t
fork_node(void)
{
	const pid_t node = fork();

	if (node == -1)
		end_all();
	return node;
}

static void
end_node(pid_t node, bool is_reaped)
{
	if (!is_reaped && kill(node, SIGKILL) == 0)
		waitpid(node, NULL, 0);
}

/* A wrapper may have closed the socket, or may be waiting for this process. */
static bool
is_invited(void)
{
	return getenv("EDDY_FORK") != NULL && getenv(CHECKED_RANDOM_VARIABLE) != NULL &&
	       fcntl(FORK_SOCKET, F_GETFD) != -1 && getpgrp() == getpid();
}

void
checked_forking_begin(void)
{
	static const struct fork_service service = {.greeting = FORK_AS_LINKED, .fork = fork_node, .end = end_node};
	static char variable[sizeof(CHECKED_RANDOM_VARIABLE) + FORK_RANDOM_BYTES] = CHECKED_RANDOM_VARIABLE "=";

	if (!is_invited())
		return;
	if (!fork_protocol_serve(&service))
		end_all();
	if (read(STDIN_FILENO, variable + sizeof(CHECKED_RANDOM_VARIABLE), FORK_RANDOM_BYTES) != FORK_RANDOM_BYTES)
		_exit(1);
	putenv(variable);
}
