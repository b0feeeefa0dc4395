/*
 * The simulation of a real run must not change that run's data. eddy does not know which files the real nodes have
 * written, so it spares all that are older than the command.
 */
#include "harness/vtime/vtime.h"
#include "paths.h"

#if TRACER
#include <sys/time.h>

#include <time.h>

#include "harness/os/trouble.h"

static struct timespec since; /* zero: no file is spared */

void
vtime_spare_old_files(void)
{
	clock_gettime(CLOCK_REALTIME_COARSE, &since); /* the clock of files */
}

bool
spared_files_exist(void)
{
	return since.tv_sec != 0;
}

static bool
renames(const struct thread *t)
{
	return t->call == SYS_rename || t->call == SYS_renameat || t->call == SYS_renameat2;
}

/* Returns whether a call writes to its paths, or removes or replaces them. */
static bool
changes(const struct thread *t)
{
	switch (t->call) {
	case SYS_open:
	case SYS_openat:
		return (t->args[t->call == SYS_open ? 1 : 2] & (O_WRONLY | O_RDWR | O_TRUNC)) != 0;
	case SYS_creat:
	case SYS_truncate:
	case SYS_unlink:
	case SYS_unlinkat:
		return true;
	default:
		return renames(t);
	}
}

static bool
is_spared(const struct thread *t, const char *path)
{
	struct stat file;

	if (paths_is_private(t->machine, path) || paths_is_below(path, "/proc") || paths_is_below(path, "/sys") ||
	    (paths_is_below(path, "/dev") && !paths_is_below(path, "/dev/shm")))
		return false;
	return stat(path, &file) == 0 && (S_ISREG(file.st_mode) || (S_ISDIR(file.st_mode) && renames(t))) &&
	       timespeccmp(&file.st_ctim, &since, <);
}

void
spared_check(const struct thread *t, int from, const char *name)
{
	char path[PATH_MAX];

	if (spared_files_exist() && changes(t) && paths_resolve(t, from, name, path) && is_spared(t, path))
		trouble_errx("%s would change %s, which may be data of the real run. Give the nodes a relative path "
			     "after --, or move that file away",
		    t->machine->guest->node.id, path);
}
#else
void
vtime_spare_old_files(void)
{
}
#endif
