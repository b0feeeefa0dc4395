/*
 * Starts processes, and guarantees that they end with eddy, however eddy ends:
 * by itself, by a signal that it handles, or by one that it cannot handle.
 */
#include "spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/cluster/server.h"
#include "harness/os/affinity.h"
#include "harness/os/confine.h"
#include "harness/os/os.h"
#include "harness/os/signals.h"
#include "harness/os/trouble.h"
#include "harness/os/workdir.h"
#include "memory.h"
#include "node_limits.h"
#include "program_file.h"

#define PROCESSES_MAX 1024 /* that may run at a time; starting more is refused */

/* ---- process groups ------------------------------------------------------ */

/* The process groups that run, for server_kill_all(). 0: a free place. */
static volatile pid_t groups[PROCESSES_MAX];
static pid_t owner; /* the process that started them */

void
server_kill_all(void)
{
	int saved = errno;

	for (size_t i = 0; i < PROCESSES_MAX; i++)
		if (groups[i] > 0 && owner == getpid())
			kill(-groups[i], SIGKILL);
	errno = saved;
}

void
spawned_signal(const struct spawned *spawned, int signal)
{
	if (spawned->pid > 0)
		kill(-spawned->pid, signal);
}

void
spawned_each(void (*fn)(void *arg, pid_t), void *arg)
{
	for (size_t i = 0; i < PROCESSES_MAX; i++)
		if (groups[i] > 0)
			fn(arg, groups[i]);
}

void
spawned_forget(const struct spawned *spawned)
{
	groups[spawned->place] = 0;
	os_forget_group(spawned->pid);
}

static size_t
free_place(void)
{
	size_t place = 0;

	while (place < PROCESSES_MAX && groups[place] != 0)
		place++;
	return place;
}

/* ---- descriptors --------------------------------------------------------- */

enum { READING, WRITING };

/* The child's stdin, stdout and stderr, and a pipe that reports why it could not be started. */
enum { PIPE_IN, PIPE_OUT, PIPE_ERR, PIPE_FAULT, PIPES };

static void
close_pipes(int pipes[PIPES][2])
{
	for (int i = 0; i < PIPES; i++)
		for (int end = READING; end <= WRITING; end++)
			if (pipes[i][end] >= 0)
				close(pipes[i][end]);
}

static bool
open_pipes(int pipes[PIPES][2])
{
	bool open = true;

	for (int i = 0; i < PIPES; i++)
		pipes[i][READING] = pipes[i][WRITING] = -1;
	for (int i = 0; i < PIPES && open; i++)
		open = os_pipe(pipes[i]);
	return open;
}

static void
set_nonblocking(int fd)
{
	int flags = fcntl(fd, F_GETFL);

	if (flags == -1 || fcntl(fd, F_SETFL, flags | O_NONBLOCK) == -1)
		trouble_err("fcntl");
}

/*
 * Prepares this process for having children, once: a write to a pipe whose reader has died must be an error and not end
 * eddy, and when eddy ends its children must end, too.
 */
static void
prepare(void)
{
	if (owner == getpid())
		return;
	for (size_t i = 0; i < PROCESSES_MAX; i++) /* those of a process that this one was forked from */
		groups[i] = 0;
	owner = getpid();
	signals_open();
	atexit(server_kill_all);
}

/* ---- the child ----------------------------------------------------------- */

/* What the child starts, and how. */
struct launch {
	char **argv;
	size_t argc;
	int shared; /* becomes its descriptor 3; -1: none does */
	const char *directory;
	bool no_files, is_confined, is_restart;
	const char *const *env; /* as in struct node_options */
};

/* Why the child could not start the program. */
struct fault {
	enum { FAULT_DIRECTORY, FAULT_CONFINEMENT, FAULT_EXEC } what;
	int error;
};

static _Noreturn void
give_up(int fd, struct fault fault)
{
	ssize_t written = write(fd, &fault, sizeof(fault));

	(void)written;
	_exit(127);
}

static void
reset_signals(void)
{
	sigset_t none;

	for (int i = 1; i < NSIG; i++)
		signal(i, SIG_DFL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
}

/* A variable without a value is inherited anyway. */
static void
set_variables(const char *const *env)
{
	for (; env != NULL && *env != NULL; env++)
		if (strchr(*env, '=') != NULL)
			putenv(memory_copy(*env, strlen(*env)));
}

static void
exec(char *const argv[], size_t argc)
{
	char **shell;

	execv(argv[0], argv);
	if (errno != ENOEXEC || !program_is_text(argv[0]))
		return;
	shell = memory_alloc((argc + 2) * sizeof(*shell));
	memcpy(shell + 1, argv, (argc + 1) * sizeof(*shell));
	shell[0] = memory_copy("/bin/sh", strlen("/bin/sh"));
	execv(shell[0], shell);
}

static _Noreturn void
child(int pipes[PIPES][2], const struct launch *launch)
{
	int fault = pipes[PIPE_FAULT][WRITING];

	dup2(pipes[PIPE_IN][READING], STDIN_FILENO);
	dup2(pipes[PIPE_OUT][WRITING], STDOUT_FILENO);
	dup2(pipes[PIPE_ERR][WRITING], STDERR_FILENO);
	os_close_from(STDERR_FILENO + 1, true);
	if (launch->shared != -1 && dup2(launch->shared, STDERR_FILENO + 1) != -1)
		fcntl(STDERR_FILENO + 1, F_SETFD, 0);
	reset_signals();
	affinity_release();
	if (chdir(launch->directory) == -1 && errno != ENOENT) /* an empty container has none */
		give_up(fault, (struct fault){FAULT_DIRECTORY, errno});
	if (launch->no_files)
		os_forbid_files();
	if (launch->is_confined && (setenv("TMPDIR", launch->directory, 1) == -1 || !confine_node(false)))
		give_up(fault, (struct fault){FAULT_CONFINEMENT, errno});
	set_variables(launch->env);
	if (launch->is_restart)
		setenv(NODE_RESTARTED_VARIABLE, "1", 1);
	exec(launch->argv, launch->argc);
	give_up(fault, (struct fault){FAULT_EXEC, errno});
}

/* Forks with signals blocked, so that no handler runs while the child is not yet in `groups`. */
static pid_t
fork_child(int pipes[PIPES][2], const struct launch *launch, size_t place)
{
	sigset_t all, saved;
	pid_t pid;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, &saved);
	pid = os_fork_group();
	if (pid == 0)
		child(pipes, launch);
	if (pid > 0)
		groups[place] = pid;
	sigprocmask(SIG_SETMASK, &saved, NULL);
	return pid;
}

/* ---- the parent ---------------------------------------------------------- */

/* Waits for the child to start the program. Returns false, with the reason in *fault, if it could not. */
static bool
await_exec(int fd, struct fault *fault)
{
	ssize_t got;

	do
		got = read(fd, fault, sizeof(*fault));
	while (got == -1 && errno == EINTR);
	return got != (ssize_t)sizeof(*fault);
}

/* Keeps eddy's ends of the pipes, and closes the others. */
static void
adopt_pipes(struct spawned *spawned, int pipes[PIPES][2])
{
	spawned->in = pipes[PIPE_IN][WRITING];
	spawned->out = pipes[PIPE_OUT][READING];
	spawned->err = pipes[PIPE_ERR][READING];
	pipes[PIPE_IN][WRITING] = pipes[PIPE_OUT][READING] = pipes[PIPE_ERR][READING] = -1;
	close_pipes(pipes);
	set_nonblocking(spawned->in);
	set_nonblocking(spawned->out);
	set_nonblocking(spawned->err);
}

static bool
start(struct spawned *spawned, const struct launch *launch, struct buffer *error)
{
	struct fault fault;
	int pipes[PIPES][2];

	if (!open_pipes(pipes) || (spawned->pid = fork_child(pipes, launch, spawned->place)) == -1) {
		trouble_note_shortage(errno, "cannot start a node");
		buffer_printf(error, "cannot start %s: %s", launch->argv[0], strerror(errno));
		close_pipes(pipes);
		spawned->pid = 0;
		return false;
	}
	close(pipes[PIPE_FAULT][WRITING]);
	pipes[PIPE_FAULT][WRITING] = -1;
	if (await_exec(pipes[PIPE_FAULT][READING], &fault)) {
		adopt_pipes(spawned, pipes);
		return true;
	}
	trouble_note_shortage(fault.error, "cannot start a node");
	buffer_printf(error, "cannot start %s", launch->argv[0]);
	if (fault.what == FAULT_DIRECTORY)
		buffer_printf(error, " in %s: %s", launch->directory, strerror(fault.error));
	else if (fault.what == FAULT_CONFINEMENT)
		buffer_printf(error, ", since it cannot be confined: %s", strerror(fault.error));
	else
		program_explain(launch->argv[0], fault.error, error);
	close_pipes(pipes);
	spawned_forget(spawned);
	waitpid(spawned->pid, NULL, 0);
	spawned->pid = 0;
	return false;
}

static bool
find_and_start(struct spawned *spawned, const char *bin, char *const args[], struct launch launch, struct buffer *error)
{
	bool started;
	char *path;

	prepare();
	*spawned = (struct spawned){.in = -1, .out = -1, .err = -1, .place = free_place()};
	if (spawned->place == PROCESSES_MAX) {
		buffer_printf(error, "cannot start %s: %d nodes run already", bin, PROCESSES_MAX);
		return false;
	}
	if ((path = program_find(bin, error)) == NULL)
		return false;
	for (launch.argc = 1; args != NULL && args[launch.argc - 1] != NULL;)
		launch.argc++;
	launch.argv = memory_zero((launch.argc + 1) * sizeof(*launch.argv));
	launch.argv[0] = path;
	if (launch.directory == NULL)
		launch.directory = NODE_DIRECTORY;
	for (size_t i = 1; i < launch.argc; i++)
		launch.argv[i] = args[i - 1];
	started = start(spawned, &launch, error);
	free(launch.argv);
	free(path);
	return started;
}

bool
spawn(struct spawned *spawned, const char *bin, char *const args[], struct buffer *error)
{
	return find_and_start(spawned, bin, args, (struct launch){.shared = -1}, error);
}

bool
spawn_node(struct spawned *spawned, const struct node_options *node, int shared, bool is_restart, struct buffer *error)
{
	struct launch launch = {.shared = shared,
	    .directory = node->directory,
	    .no_files = node->no_files,
	    .is_confined = confine_mode() != CONFINE_NOTHING,
	    .is_restart = is_restart,
	    .env = node->env};

	if (launch.is_confined && !workdir_prepare(error))
		return false;
	if (launch.is_confined && launch.directory == NULL)
		launch.directory = workdir_root();
	return find_and_start(spawned, node->bin, node->args, launch, error);
}
