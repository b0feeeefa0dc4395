/* eddy's side of the socket to a fork server. */
#include "fork_server.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "memory.h"

static const char fork_server_py[] = {
#embed "fork_server.py" suffix(, )
    '\0'};

struct connection {
	struct spawned process;
	int socket;
	size_t seed_bytes; /* how much of a struct fork_seed its nodes read */
};

static struct {
	pid_t owner;           /* the process of eddy that the rest is about */
	struct buffer program; /* the words of its command, each with a NUL */
	enum forking state;
	struct connection connection; /* if FORKING_SERVED */
} server;

/* ---- the server's life ----------------------------------------------------- */

static void
close_connection(const struct connection *connection)
{
	close(connection->socket);
	close(connection->process.in);
	close(connection->process.out);
	close(connection->process.err);
}

static void
dismiss(const struct connection *connection)
{
	shutdown(connection->socket, SHUT_RDWR); /* a child of eddy may have it open, too */
	close_connection(connection);
	spawned_forget(&connection->process);
	while (waitpid(connection->process.pid, NULL, 0) == -1 && errno == EINTR)
		continue;
}

void
fork_server_end(void)
{
	if (server.state == FORKING_SERVED && server.owner == getpid())
		dismiss(&server.connection);
	else if (server.state == FORKING_SERVED)
		close_connection(&server.connection);
	server.state = FORKING_UNKNOWN;
}

enum forking
fork_server_state(const struct node_options *options)
{
	struct buffer program = {0};

	buffer_append(&program, options->bin, strlen(options->bin) + 1);
	buffer_append_char(&program, options->no_files ? '-' : '+');
	buffer_append_char(&program, options->as_linked ? '-' : '+');
	for (char *const *arg = options->args; arg != NULL && *arg != NULL; arg++)
		buffer_append(&program, *arg, strlen(*arg) + 1);
	for (const char *const *variable = options->env; variable != NULL && *variable != NULL; variable++)
		buffer_append(&program, *variable, strlen(*variable) + 1);
	if (program.length != server.program.length ||
	    memcmp(program.bytes, server.program.bytes, program.length) != 0 ||
	    (server.state == FORKING_SERVED && server.owner != getpid()))
		fork_server_end();
	buffer_free(&server.program);
	server.program = program;
	return server.state;
}

int
fork_server_invite(struct spawned *process, const struct node_options *options, struct buffer *error)
{
	int ends[2];
	bool started;
	char *self;

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == -1) {
		trouble_note_shortage(errno, "cannot start a node");
		buffer_printf(error, "cannot start %s: %s", options->bin, strerror(errno));
		return -1;
	}
	self = os_self();
	if (setenv("EDDY_FORK", fork_server_py, 1) == -1 ||
	    setenv("EDDY_FORK_PROGRAM", self != NULL ? self : "", 1) == -1)
		memory_exhausted();
	free(self);
	started = spawn_node(process, options, ends[1], false, error);
	unsetenv("EDDY_FORK");
	unsetenv("EDDY_FORK_PROGRAM");
	close(ends[1]);
	if (!started)
		close(ends[0]);
	return started ? ends[0] : -1;
}

bool
fork_server_take_answer(const struct spawned *process, int socket)
{
	struct connection connection = {.process = *process, .socket = socket};
	int32_t greeting;

	if (recv(socket, &greeting, sizeof(greeting), MSG_DONTWAIT) != (ssize_t)sizeof(greeting)) {
		close(socket);
		if (server.state == FORKING_UNKNOWN)
			server.state = FORKING_DECLINED;
		return false;
	}
	if (server.state == FORKING_SERVED) {
		dismiss(&connection);
		return true;
	}
	if (server.owner != getpid())
		atexit(fork_server_end); /* it runs before the handlers of spawn(), which would kill the process */
	connection.seed_bytes = greeting == FORK_AS_LINKED ? sizeof(struct fork_seed) : sizeof(uint32_t);
	server.owner = getpid();
	server.state = FORKING_SERVED;
	server.connection = connection;
	return true;
}

/* ---- requests -------------------------------------------------------------- */

/* `pipes` may be NULL. Returns false if the server has gone. */
static bool
ask(enum fork_kind kind, pid_t node, const int pipes[FORK_PIPES], int32_t *answer)
{
	struct fork_request request = {kind, node};
	struct msghdr message = {.msg_iov = &(struct iovec){&request, sizeof(request)}, .msg_iovlen = 1};
	union fork_pipes control;
	ssize_t length;

	if (server.state != FORKING_SERVED)
		return false;
	if (pipes != NULL) {
		memset(&control, 0, sizeof(control));
		control.header.cmsg_len = CMSG_LEN(sizeof(int[FORK_PIPES]));
		control.header.cmsg_level = SOL_SOCKET;
		control.header.cmsg_type = SCM_RIGHTS;
		memcpy(CMSG_DATA(&control.header), pipes, sizeof(int[FORK_PIPES]));
		message.msg_control = &control;
		message.msg_controllen = sizeof(control);
	}
	if (sendmsg(server.connection.socket, &message, 0) == -1)
		return false;
	while ((length = recv(server.connection.socket, answer, sizeof(*answer), MSG_WAITALL)) == -1 && errno == EINTR)
		continue;
	return length == (ssize_t)sizeof(*answer);
}

bool
fork_server_start(struct spawned *node, const struct fork_seed *seed, pid_t *process, struct buffer *error)
{
	int in[2] = {-1, -1}, out[2] = {-1, -1}, err[2] = {-1, -1};
	bool opened = os_pipe(in) && os_pipe(out) && os_pipe(err);
	const int ours[FORK_PIPES] = {in[1], out[0], err[0]}, theirs[FORK_PIPES] = {in[0], out[1], err[1]};
	int32_t pid = 0;
	bool started = opened && ask(FORK_START, 0, theirs, &pid);

	/*
	 * The server has made the node the owner of its stdin, and the kernel translates that id between namespaces.
	 * The seed goes straight to the node, since later nodes inherit the server's memory.
	 */
	if (started) {
		*process = fcntl(in[0], F_GETOWN);
		started = write(in[1], seed, server.connection.seed_bytes) == (ssize_t)server.connection.seed_bytes;
	}
	if (!opened)
		trouble_note_shortage(errno, "cannot start a node");
	if (!started)
		buffer_printf(error, "cannot start %s: %s", server.program.bytes,
		    opened ? "the process that forks it has ended" : strerror(errno));
	for (int i = 0; i < FORK_PIPES && ours[i] != -1; i++) {
		close(theirs[i]);
		started ? fcntl(ours[i], F_SETFL, O_NONBLOCK) : close(ours[i]);
	}
	if (started)
		*node = (struct spawned){.pid = pid, .in = in[1], .out = out[0], .err = err[0]};
	return started;
}

bool
fork_server_has_ended(pid_t pid, int *status)
{
	int32_t answer;

	if (!ask(FORK_POLL, pid, NULL, &answer) || answer == FORK_RUNNING)
		return false;
	*status = answer;
	return true;
}

void
fork_server_kill(pid_t pid)
{
	int32_t status;

	ask(FORK_KILL, pid, NULL, &status);
}
