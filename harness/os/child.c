/*
 * Forks children, and waits for them. A wait blocks SIGCHLD and takes it, so nothing else is interrupted. Each child is
 * reaped by its id, since the process may have others.
 */
#include "child.h"

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "confine.h"
#include "memory.h"
#include "os.h"
#include "signals.h"
#include "status_line.h"
#include "stopwatch.h"
#include "trouble.h"

#define NOT_STARTED 127 /* the exit status of a command, as in shells */

void
children_take_signals(struct children *group, bool takes)
{
	group->takes_signals = takes;
	if (takes)
		sigprocmask(SIG_BLOCK, signals_ending(), &group->before);
	else
		sigprocmask(SIG_SETMASK, &group->before, NULL);
}

/* ---- in the child ---------------------------------------------------------- */

static bool
redirect_output(const char *path)
{
	const int file = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644);

	return file != -1 && dup2(file, STDOUT_FILENO) != -1 && dup2(file, STDERR_FILENO) != -1 &&
	       (file <= STDERR_FILENO || close(file) == 0);
}

/* A pipe makes stdin empty in a root without /dev/null, too. */
static bool
empty_input(void)
{
	int ends[2];

	return os_pipe(ends) && close(ends[1]) == 0 && dup2(ends[0], STDIN_FILENO) != -1;
}

static _Noreturn void
fail_to_start(const char *what)
{
	trouble_note_shortage(errno, what);
	err(NOT_STARTED, "%s", what);
}

static _Noreturn void
run_command(const struct child *child)
{
	signal(SIGPIPE, SIG_DFL);
	status_before_exec(child->is_watched);
	trouble_before_exec();
	if (child->output != NULL && !redirect_output(child->output))
		fail_to_start(child->output);
	if (child->directory != NULL && chdir(child->directory) == -1)
		fail_to_start(child->directory);
	if (child->writable != NULL && !confine_build(child->writable))
		fail_to_start("Landlock");
	if (empty_input())
		execvp(child->argv[0], child->argv);
	fail_to_start(child->argv[0]);
}

static _Noreturn void
become(const struct child *child, const struct children *group)
{
	if (group != NULL && group->takes_signals) {
		signals_handle_ending(child->fn != NULL ? SIG_IGN : SIG_DFL, 0);
		sigprocmask(SIG_SETMASK, &group->before, NULL);
	}
	if (child->fn == NULL)
		run_command(child);
	if (child->output != NULL && !redirect_output(child->output))
		trouble_err("%s", child->output);
	_exit(child->fn(child->arg));
}

/* ---- one child --------------------------------------------------------------- */

void
child_start(struct child *child, struct children *group)
{
	int pair[2] = {-1, -1};

	if (child->talks && (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) == -1 ||
				fcntl(pair[0], F_SETFD, FD_CLOEXEC) == -1 || fcntl(pair[1], F_SETFD, FD_CLOEXEC) == -1))
		trouble_err("socketpair");
	fflush(NULL);
	if ((child->pid = os_fork(child->fn != NULL ? SIGKILL : SIGTERM)) == -1)
		trouble_err("fork");
	if (child->fn == NULL)
		setpgid(child->pid, child->pid); /* in both processes: the group exists whoever is first */
	if (child->talks)
		close(pair[child->pid != 0]);
	child->socket = pair[child->pid == 0];
	child->stopped = 0;
	child->is_late = false;
	child->link.le_prev = NULL;
	if (child->pid == 0)
		become(child, group);
	if (group != NULL)
		LIST_INSERT_HEAD(&group->running, child, link);
}

void
child_stop(struct child *child)
{
	if (child->pid == 0 || child->stopped > 0)
		return;
	child->stopped = stopwatch_seconds();
	if (child->fn != NULL)
		kill(child->pid, SIGKILL);
	else
		kill(-child->pid, SIGTERM);
}

static void
keep_limits(struct child *child, double now)
{
	if (child->deadline > 0 && now > child->deadline && child->stopped <= 0) {
		child->is_late = true;
		child_stop(child);
	} else if (child->fn == NULL && child->stopped > 0 && now >= child->stopped + CHILD_GRACE_S) {
		kill(-child->pid, SIGKILL);
	}
}

static void
leave_group(struct child *child)
{
	if (child->link.le_prev != NULL)
		LIST_REMOVE(child, link);
	child->link.le_prev = NULL;
}

static double
seconds_of(struct timeval time)
{
	return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

/* Returns whether the child has ended. What is left of a command's group is killed then. */
static bool
reap(struct child *child, int flags)
{
	struct rusage usage;
	pid_t ended;
	int status;

	while ((ended = wait4(child->pid, &status, flags, &usage)) == -1)
		if (errno != EINTR)
			trouble_err("waiting for a process");
	if (ended == 0)
		return false;
	leave_group(child);
	child->pid = 0;
	child->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
	child->status = child->signal != 0 ? 128 + child->signal : WEXITSTATUS(status);
	child->processor_s = seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime);
	if (child->fn == NULL) {
		kill(-ended, SIGKILL);
		trouble_check();
	} else if (child->stopped <= 0) {
		trouble_check_child(status);
	}
	return true;
}

/* ---- waiting ------------------------------------------------------------------- */

/* The end of a child that talks shows at its socket. */
static struct child *
find_ended(struct children *group)
{
	const double now = stopwatch_seconds();
	struct child *child;

	LIST_FOREACH (child, &group->running, link) {
		if (child->socket == -1 && reap(child, WNOHANG))
			return child;
		keep_limits(child, now);
	}
	return NULL;
}

/* Sleeps until a signal of the set comes, which it notes, or a socket is readable, whose child it returns. */
static struct child *
find_readable(struct children *group, const sigset_t *set, int timeout_ms)
{
	struct child *child, *readable = NULL;
	struct pollfd *fds;
	int count = 0, i = 0, came;

	LIST_FOREACH (child, &group->running, link)
		count++;
	fds = memory_alloc((size_t)(count + 1) * sizeof(*fds));
	for (child = LIST_FIRST(&group->running); i < count; child = LIST_NEXT(child, link), i++)
		fds[i] = (struct pollfd){.fd = child->socket, .events = POLLIN};
	came = os_wait(fds, count, set, timeout_ms);
	group->signal = came != SIGCHLD ? came : 0;
	for (child = LIST_FIRST(&group->running), i = 0; i < count; child = LIST_NEXT(child, link), i++)
		if (fds[i].revents != 0)
			readable = child; /* the last one is the oldest */
	free(fds);
	return readable;
}

struct child *
children_wait(struct children *group, int timeout_ms)
{
	sigset_t set = *signals_ending(), before;
	struct child *child;

	if (!group->takes_signals)
		sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	sigprocmask(SIG_BLOCK, &set, &before);
	group->signal = 0;
	if ((child = find_ended(group)) == NULL && (child = find_readable(group, &set, timeout_ms)) == NULL &&
	    group->signal == 0)
		child = find_ended(group);
	sigprocmask(SIG_SETMASK, &before, NULL);
	return group->signal == 0 ? child : NULL;
}

int
child_await(struct child *child)
{
	struct children alone = {0};

	if (child->socket != -1)
		close(child->socket);
	child->socket = -1;
	if (child->fn != NULL && child->deadline <= 0)
		reap(child, 0);
	if (child->pid != 0) {
		leave_group(child);
		LIST_INSERT_HEAD(&alone.running, child, link);
	}
	while (child->pid != 0)
		children_wait(&alone, CHILD_TICK_MS);
	return child->status;
}
