/*
 * The real sockets that a program can have are Unix sockets, and none of them may get an address. So no program reaches
 * another process of the host: whatever it connects to is not there. To bind one ends the run, unless a runtime does
 * that unasked, for a service that it can do without.
 */
#include "sockets.h"

#if TRACER
#include <fnmatch.h>
#include <limits.h>
#include <sys/param.h>
#include <sys/un.h>

static const struct excuse {
	const char *program; /* the name of its file; this and the path are patterns of glob(7) */
	const char *path;
	int answer;
} excuses[] = {
    /* tsx listens for its child, which tells it of signals and loaded files if it can. */
    {"node*", "/*/tsx-*/[0-9]*.pipe", 0},
    /* .NET listens for debuggers. */
    {"*", "*/dotnet-diagnostic-*-socket", -EACCES},
};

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

bool
unix_sockets_refuse(struct thread *t, const char *does, const char *what)
{
	char program[NAME_MAX + 1], detail[4 * NAME_MAX];

	find_program(t, program, sizeof(program));
	snprintf(detail, sizeof(detail), "%s %s %s\nTCP and UDP are simulated, also at 127.0.0.1 (docs/servers.md)\n",
	    program, does, what);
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
unix_sockets_address(struct thread *t, uint64_t address, size_t length)
{
	union {
		struct sockaddr_un local;
		char bytes[sizeof(struct sockaddr_un) + 1]; /* the last one ends a path */
	} name = {.bytes = ""};
	char program[NAME_MAX + 1], *path = name.bytes + offsetof(struct sockaddr_un, sun_path);

	if (!thread_read(t, address, &name, MIN(length, sizeof(name.local))))
		return thread_answer(t, -EFAULT);
	if (name.local.sun_family != AF_UNIX)
		return thread_answer(t, -EINVAL);
	if (t->call != SYS_bind)
		return thread_answer(t, path[0] != '\0' ? -ENOENT : -ECONNREFUSED);
	if (path[0] == '\0' && path[1] == '\0') /* any name will do, as for a client of syslog or journald */
		return thread_answer(t, 0);
	if (path[0] == '\0')
		path[0] = '@';
	find_program(t, program, sizeof(program));
	for (const struct excuse *e = excuses; e < excuses + sizeof(excuses) / sizeof(excuses[0]); e++) {
		if (fnmatch(e->program, program, 0) != 0 || fnmatch(e->path, path, 0) != 0)
			continue;
		if (e->answer == 0)
			deafen(t, t->args[0]);
		return thread_answer(t, e->answer);
	}
	return unix_sockets_refuse(t, "binds one to", path);
}

/* The kernel refuses a Unix socket without an address. What is no socket has been deafened. */
bool
unix_sockets_listen(struct thread *t, int copy)
{
	struct stat file;

	if (copy == -1 || fstat(copy, &file) == -1)
		return thread_answer(t, -EBADF);
	return thread_answer(t, S_ISSOCK(file.st_mode) ? -EINVAL : 0);
}
#endif
