/*
 * Children that end with their parent. SIGKILL cannot be handled, only Linux can
 * signal a child when its parent ends, and not even Linux a whole group. So a guard
 * process keeps a list of the children, and signals them when its pipe from the
 * parent is closed.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "array.h"
#include "os_internal.h"

#define PRUNE_MS        100   /* the guard forgets a reaped child within this time, long before its id is used again */
#define DESCRIPTORS_MAX 65536 /* that are closed one by one */

char *const *os_arguments = (char *const[]){(char[]){"eddy"}, NULL};

void
os_close_from(int first, bool at_exec)
{
	long end = sysconf(_SC_OPEN_MAX);

	if (os_close_range(first, at_exec))
		return;
	for (int fd = first; (end == -1 || fd < end) && fd < DESCRIPTORS_MAX; fd++)
		at_exec ? fcntl(fd, F_SETFD, FD_CLOEXEC) : close(fd);
}

static int
raise_descriptor(int fd)
{
	int raised = fcntl(fd, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);

	close(fd);
	return raised;
}

bool
os_pipe(int ends[2])
{
	if (pipe(ends) == -1)
		return false;
	ends[0] = raise_descriptor(ends[0]);
	ends[1] = raise_descriptor(ends[1]);
	if (ends[0] != -1 && ends[1] != -1)
		return true;
	close(ends[0] != -1 ? ends[0] : ends[1]);
	ends[0] = ends[1] = -1;
	errno = EMFILE;
	return false;
}

/* ---- the guard ------------------------------------------------------------- */

/* A message to the guard: the arguments of kill(2). Signal 0 takes one back; target 0 says that the parent exits. */
struct notice {
	pid_t target;
	int signal;
};

static struct {
	pid_t parent, pid; /* a process that was forked from the parent needs a guard of its own */
	int fd;            /* the pipe to it; -1: there is none */
} guard = {.fd = -1};

static void
notify(pid_t target, int signal)
{
	const struct notice notice = {target, signal};

	while (guard.fd != -1 && write(guard.fd, &notice, sizeof(notice)) == -1 && errno == EINTR)
		;
}

static _Noreturn void
watch_over(void)
{
	struct pollfd parent = {.fd = STDIN_FILENO, .events = POLLIN};
	struct notice *children = NULL;
	size_t count = 0, capacity = 0;

	for (;;) {
		struct notice notice = {0};

		if (poll(&parent, 1, os_has_death_signal ? -1 : PRUNE_MS) == 1 &&
		    (read(parent.fd, &notice, sizeof(notice)) != (ssize_t)sizeof(notice) || notice.target == 0))
			break;
		for (size_t i = count; i-- > 0;) {
			pid_t target = children[i].target;

			if (target == notice.target || (target > 0 && kill(target, 0) == -1))
				children[i] = children[--count];
		}
		if (notice.signal != 0) {
			ARRAY_GROW(children, count, capacity);
			children[count++] = notice;
		}
	}
	for (size_t i = 0; i < count; i++)
		kill(children[i].target, children[i].signal);
	free(children);
	_exit(0);
}

static void
leave_guard(void)
{
	if (guard.fd != -1)
		close(guard.fd);
	guard.fd = -1;
}

void
os_end_guard(void)
{
	if (guard.parent != getpid() || guard.fd == -1)
		return;
	notify(0, 0);
	leave_guard();
	waitpid(guard.pid, NULL, 0);
	guard.parent = 0;
}

/* Starts the guard, unless this process has one. Returns false if that fails. */
static bool
start_guard(void)
{
	sigset_t all, saved;
	int ends[2];

	if (guard.parent == getpid())
		return true;
	leave_guard();
	if (!os_pipe(ends))
		return false;
	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &saved);
	guard.pid = fork();
	if (guard.pid == 0) { /* the guard keeps its signals blocked, and none of eddy's descriptors */
		setpgid(0, 0);
		os_set_name("eddy-guard");
		dup2(ends[0], STDIN_FILENO);
		os_close_from(STDIN_FILENO + 1, false);
		watch_over();
	}
	sigprocmask(SIG_SETMASK, &saved, NULL);
	close(ends[0]);
	if (guard.pid == -1) {
		close(ends[1]);
		return false;
	}
	setpgid(guard.pid, guard.pid);
	guard.fd = ends[1];
	guard.parent = getpid();
	atexit(os_end_guard);
	return true;
}

/* ---- children -------------------------------------------------------------- */

/* The child tells the guard of itself. Until then it holds the pipe open, so the guard cannot miss it. */
static pid_t
fork_child(int signal, bool group)
{
	bool guarded = group || !os_has_death_signal;
	pid_t parent = getpid(), pid = !guarded || start_guard() ? fork() : -1;

	if (pid != -1 && group)
		setpgid(pid, pid); /* in both processes: the group exists whoever is first */
	if (pid != 0)
		return pid;
	os_set_death_signal(signal);
	if (guarded)
		notify(group ? -getpid() : getpid(), signal);
	leave_guard();
	if (getppid() != parent)
		_exit(127);
	return 0;
}

pid_t
os_fork(int signal)
{
	return fork_child(signal, false);
}

pid_t
os_fork_group(void)
{
	return fork_child(SIGKILL, true);
}

void
os_forget_group(pid_t pid)
{
	if (pid > 0)
		notify(-pid, 0);
}

void
os_forbid_files(void)
{
	signal(SIGXFSZ, SIG_IGN); /* a write then fails with EFBIG */
	setrlimit(RLIMIT_FSIZE, &(struct rlimit){0, 0});
	os_freeze_folders();
}
