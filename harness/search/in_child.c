/* Forks the child, and maps the memory that it shares with its parent. */
#include "in_child.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/outside/outside.h"
#include "harness/vtime/fork_server.h"

static void
silence(void)
{
	int null = open("/dev/null", O_WRONLY);

	if (null == -1 || dup2(null, STDOUT_FILENO) == -1 || dup2(null, STDERR_FILENO) == -1)
		trouble_err("/dev/null");
	close(null);
}

static _Noreturn void
be_child(in_child_fn *fn, void *arg, bool quiet)
{
	int status;

	if (quiet)
		silence();
	status = fn(arg);
	fflush(stdout);
	fork_server_end();
	outside_end();
	_exit(status);
}

pid_t
in_child_begin(in_child_fn *fn, void *arg, bool quiet)
{
	pid_t pid;

	fflush(stdout);
	fflush(stderr);
	pid = os_fork(SIGKILL);
	if (pid == -1)
		trouble_err("fork");
	if (pid == 0)
		be_child(fn, arg, quiet);
	return pid;
}

int
in_child_await(pid_t pid)
{
	int status;

	while (waitpid(pid, &status, 0) == -1)
		if (errno != EINTR)
			trouble_err("waitpid");
	trouble_check_child(status);
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

int
in_child_run(in_child_fn *fn, void *arg, bool quiet)
{
	return in_child_await(in_child_begin(fn, arg, quiet));
}

void *
in_child_memory(size_t size)
{
	void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	if (memory == MAP_FAILED)
		trouble_err("mmap");
	return memory;
}

void
in_child_free(void *memory, size_t size)
{
	munmap(memory, size);
}
