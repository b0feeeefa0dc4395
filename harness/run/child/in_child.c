/* Gives a child the time budget, and maps the memory that it shares with its parent. */
#include "in_child.h"

#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "harness/run/outside/outside.h"
#include "harness/vtime/fork_server.h"

static int
call(void *arg)
{
	const struct in_child *c = arg;

	in_child_finish(c->fn(c->arg));
}

void
in_child_begin(struct in_child *c, child_fn *fn, void *arg, bool quiet)
{
	*c = (struct in_child){.fn = fn, .arg = arg};
	c->child =
	    (struct child){.fn = call, .arg = c, .output = quiet ? "/dev/null" : NULL, .deadline = budget_kill_time()};
	child_start(&c->child, NULL);
}

int
in_child_await(struct in_child *c)
{
	const int status = child_await(&c->child);

	return c->child.is_late ? IN_CHILD_LATE : status;
}

int
in_child_run(child_fn *fn, void *arg, bool quiet)
{
	struct in_child c;

	in_child_begin(&c, fn, arg, quiet);
	return in_child_await(&c);
}

void
in_child_finish(int status)
{
	fflush(stdout);
	fork_server_end();
	outside_end();
	_exit(status);
}

void
in_child_exit(int status)
{
	fflush(NULL);
	_exit(status);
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
