/* A child reads /proc. The guarded process adopts all orphans, so that none can leave its tree. */
#include "harness/lab/memory_guard.h"

#include <sys/prctl.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/value/listing.h"

#define LOOK_MS 100

/* Of the fields in /proc/PID/stat, counted from the one behind the name. */
#define PARENT_FIELD 2
#define PAGES_FIELD  22

struct process {
	long pid, parent, pages;
};

static long
field_of(const char *stat, int number)
{
	const char *at = strrchr(stat, ')');

	while (at != NULL && number-- > 0)
		at = strchr(at + 1, ' ');
	return at != NULL ? strtol(at, NULL, 10) : 0;
}

/* The list ends with the id 0. */
static const struct process *
list_processes(struct arena *arena)
{
	char **paths = listing_paths(arena, "/proc/", "[1-9]*/stat");
	struct buffer stat = {0};
	struct process *all, *next;
	size_t count = 0;

	while (paths[count] != NULL)
		count++;
	for (all = next = arena_zero(arena, (count + 1) * sizeof(*all)); *paths != NULL; paths++, stat.length = 0)
		if (file_read(&stat, *paths, FILE_READ_ALL) && stat.length > 0)
			*next++ = (struct process){strtol(buffer_string(&stat), NULL, 10),
			    field_of(stat.bytes, PARENT_FIELD), field_of(stat.bytes, PAGES_FIELD)};
	buffer_free(&stat);
	return all;
}

/* Returns the pages that all descendants but the guard have in RAM, and sends them the signal, unless that is 0. */
static size_t
visit_below(const struct process *all, long pid, int signal)
{
	size_t pages = 0;

	for (const struct process *p = all; p->pid != 0; p++) {
		if (p->parent != pid || p->pid == getpid())
			continue;
		pages += (size_t)p->pages + visit_below(all, p->pid, signal);
		if (signal != 0)
			kill((pid_t)p->pid, signal);
	}
	return pages;
}

void
memory_guard_begin(size_t bytes)
{
	const pid_t guarded = getpid();
	pid_t guard;

	fflush(NULL);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) == -1 || (guard = os_fork(SIGKILL)) == -1)
		trouble_err("cannot guard the memory of a submission");
	if (guard != 0)
		return;
	for (;;) {
		struct arena arena = {0};
		const struct process *all = list_processes(&arena);

		if (visit_below(all, guarded, 0) > bytes / (size_t)sysconf(_SC_PAGESIZE))
			visit_below(all, guarded, SIGKILL);
		arena_free(&arena);
		poll(NULL, 0, LOOK_MS);
	}
}
