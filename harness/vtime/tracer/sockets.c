/*
 * No program reaches a network, or another process of the host. It may make a socket, but ends the run when it gives
 * one an address. Some runtimes do that unasked, for services that they can do without: they are told what lets them
 * go on.
 */
#include "machine.h"

#if TRACER
#include <arpa/inet.h>
#include <fnmatch.h>
#include <limits.h>
#include <sys/socket.h>
#include <sys/un.h>

#define ANY_CALL (-1)

static const struct excuse {
	const char *program; /* the name of its file; this and the address are patterns of glob(7) */
	long call;
	const char *address;
	int answer;
} excuses[] = {
    /* The C library asks daemons for the names of users, and reads /etc/passwd if they are not there. */
    {"*", SYS_connect, "*/nscd/*", -ENOENT},
    {"*", SYS_connect, "*/systemd/*", -ENOENT},
    {"*", SYS_connect, "*/sss/*", -ENOENT},
    /* tsx listens for its child, which tells it of signals and loaded files if it can. */
    {"node*", SYS_bind, "/*/tsx-*/[0-9]*.pipe", 0},
    {"node*", SYS_connect, "/*/tsx-*/[0-9]*.pipe", -ENOENT},
    /* .NET listens for debuggers. */
    {"*", SYS_bind, "*/dotnet-diagnostic-*-socket", -EACCES},
    /* Erlang asks a socket for the name of the host, and then has a helper look that name up. */
    {"beam.smp", SYS_bind, "0.0.0.0:0", 0},
    {"inet_gethost", ANY_CALL, "*", -ENETUNREACH},
};

/* Writes the address at which a thread points as text. */
static void
describe(const struct thread *t, uint64_t address, size_t length, char *text, size_t size)
{
	union {
		struct sockaddr_un local;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
		char bytes[sizeof(struct sockaddr_un) + 1]; /* the last one ends a path */
	} name = {.bytes = ""};
	char host[INET6_ADDRSTRLEN] = "";

	thread_read(t, address, &name, length < sizeof(name.local) ? length : sizeof(name.local));
	switch (name.local.sun_family) {
	case AF_UNIX:
		if (name.local.sun_path[0] == '\0')
			name.local.sun_path[0] = '@';
		strlcpy(text, name.bytes + offsetof(struct sockaddr_un, sun_path), size);
		break;
	case AF_INET:
		inet_ntop(AF_INET, &name.v4.sin_addr, host, sizeof(host));
		snprintf(text, size, "%s:%d", host, ntohs(name.v4.sin_port));
		break;
	case AF_INET6:
		inet_ntop(AF_INET6, &name.v6.sin6_addr, host, sizeof(host));
		snprintf(text, size, "[%s]:%d", host, ntohs(name.v6.sin6_port));
		break;
	case AF_NETLINK:
		strlcpy(text, "netlink, which tells of the host's network", size);
		break;
	default:
		snprintf(text, size, "an address of the family %d", name.local.sun_family);
	}
}

/* Finds the name of the file that a thread runs. */
static void
find_program(const struct thread *t, char *name, size_t size)
{
	char link[64], path[PATH_MAX] = "";
	const char *slash;

	snprintf(link, sizeof(link), "/proc/%d/exe", t->tid);
	slash = readlink(link, path, sizeof(path) - 1) > 0 ? strrchr(path, '/') : NULL;
	strlcpy(name, slash != NULL ? slash + 1 : "the program", size);
}

static bool
refuse(struct thread *t, const char *does, const char *what)
{
	char program[NAME_MAX + 1], detail[3 * NAME_MAX];

	find_program(t, program, sizeof(program));
	snprintf(detail, sizeof(detail), "%s %s %s\n", program, does, what);
	return thread_refuse_with(t, "it uses sockets", detail);
}

/* Puts a descriptor that is never ready in the place of a socket. To listen at it is to wait for ever. */
static void
deafen(struct thread *t, uint64_t fd)
{
	int64_t silent = thread_inject(t, SYS_eventfd2, (uint64_t[6]){0, O_NONBLOCK});

	if (silent < 0)
		return;
	courier_forget(t->tracee, (unsigned)fd, (unsigned)fd);
	thread_inject(t, SYS_dup3, (uint64_t[6]){(uint64_t)silent, fd, O_CLOEXEC});
	thread_inject(t, SYS_close, (uint64_t[6]){(uint64_t)silent});
}

bool
sockets_address(struct thread *t, uint64_t address, size_t length)
{
	char program[NAME_MAX + 1], text[NAME_MAX];

	find_program(t, program, sizeof(program));
	describe(t, address, length, text, sizeof(text));
	for (const struct excuse *e = excuses; e < excuses + sizeof(excuses) / sizeof(excuses[0]); e++) {
		if (fnmatch(e->program, program, 0) != 0 || (e->call != ANY_CALL && e->call != t->call) ||
		    fnmatch(e->address, text, 0) != 0)
			continue;
		if (e->answer == 0 && text[0] == '/')
			deafen(t, t->args[0]);
		return thread_answer(t, e->answer);
	}
	return refuse(t,
	    t->call == SYS_bind      ? "binds one to"
	    : t->call == SYS_connect ? "connects to"
				     : "sends to",
	    text);
}

bool
sys_address(struct thread *t)
{
	return sockets_address(t, t->args[1], (socklen_t)t->args[2]);
}

/* Without an address the kernel would choose one. What is no socket has been deafened. */
bool
sys_listen(struct thread *t)
{
	int copy = descriptors_watch(t, (int)t->args[0], 0);
	struct stat file;

	if (copy == -1 || fstat(copy, &file) == -1)
		return thread_answer(t, -EBADF);
	return S_ISSOCK(file.st_mode) ? refuse(t, "listens at", "a port that the kernel is to choose")
				      : thread_answer(t, 0);
}

/* Other kinds, such as raw sockets, send or receive without an address. */
bool
sys_socket(struct thread *t)
{
	int family = (int)t->args[0], type = (int)t->args[1] & ~(SOCK_CLOEXEC | SOCK_NONBLOCK),
	    protocol = (int)t->args[2];

	if (family == AF_UNIX || family == AF_NETLINK)
		return true;
	if ((family != AF_INET && family != AF_INET6) || (type != SOCK_STREAM && type != SOCK_DGRAM))
		return refuse(t, "opens", "one that is neither local, TCP nor UDP");
	return protocol == 0 || protocol == IPPROTO_TCP || protocol == IPPROTO_UDP ||
	       thread_answer(t, -EPROTONOSUPPORT);
}
#endif
