/* The system calls that open files for writing, rename and sync them. They inform power.h and leaks.h. */
#include "leaks.h"
#include "paths.h"
#include "power.h"

#if TRACER
#include <fcntl.h>
#include <limits.h>
#include <sys/mman.h>

#include "harness/network/ip/ip.h"

/* What a node has of files in one run, through all its incarnations. */
struct files {
	const char *directory;
	char *attic;
	struct power *power; /* NULL: it never fails */
	char synced[64];     /* the file of the sync that is under way; "": all of them */
	bool syncing;
};

static int nodes; /* that have files; 0: the run is over */

bool
files_begin(struct guest *guest, const char *directory, struct buffer *error)
{
	const struct simulated_node *node = &guest->node;
	struct files *files = memory_alloc(sizeof(*files));

	*files = (struct files){.directory = directory};
	guest->lasting = files;
	nodes++;
	if (node->options->node_files != NULL && !node_files_copy(node->options->node_files, directory, error))
		return false;
	if (!node->options->power_fails)
		return true;
	if ((files->attic = workdir_new(error)) != NULL)
		files->power = power_new(directory, files->attic, node->seed, node->index);
	return files->attic != NULL;
}

void
files_write_back(struct guest *guest)
{
	const struct files *files = guest->lasting;
	const int64_t writeback_s = guest->node.options->writeback_s;

	if (files->power != NULL && writeback_s != WRITEBACK_NEVER)
		power_advance(files->power, loop_now(guest->server.loop), writeback_s * 1000 * MS_NS);
}

void
files_lose(struct guest *guest)
{
	struct files *files = guest->lasting;
	struct buffer losses = {0}, line = {0};

	if (files == NULL || files->power == NULL)
		return;
	files->syncing = false;
	files_write_back(guest);
	power_fail(files->power, &losses);
	for (const char *at = buffer_string(&losses); *at != '\0'; at += strcspn(at, "\n") + 1) {
		line.length = 0;
		buffer_printf(&line, "eddy: the power fails: %.*s", (int)strcspn(at, "\n"), at);
		guest_log(guest, line.bytes, line.length);
	}
	buffer_free(&losses);
	buffer_free(&line);
}

void
files_end(struct guest *guest)
{
	struct files *files = guest->lasting;
	struct buffer error = {0};

	if (files == NULL)
		return;
	if (guest->node.files != NULL && !workdir_copy(files->directory, guest->node.files, &error))
		guest_warn(guest, "files", "wrote files that are not all in the store: %s", buffer_string(&error));
	power_free(files->power);
	if (files->attic != NULL)
		rmdir(files->attic);
	free(files->attic);
	free(files);
	buffer_free(&error);
	if (--nodes == 0)
		leaks_forget();
}

/* ---- paths --------------------------------------------------------------- */

const char *
files_directory(const struct guest *guest)
{
	const struct files *files = guest->lasting;

	return files->directory;
}

/* paths_resolve() for the arguments of a call. */
static bool
resolve(const struct thread *t, uint64_t from, uint64_t address, char path[PATH_MAX])
{
	char name[PATH_MAX];

	paths_read(t, address, name);
	return paths_resolve(t, (int)from, name, path);
}

static bool
is_own(const struct files *files, const char *path)
{
	size_t length = strlen(files->directory);

	return strncmp(path, files->directory, length) == 0 && path[length] == '/';
}

static void
report_leak(const struct thread *t, const char *path)
{
	const struct server *server = &t->machine->guest->server;

	if (path != NULL && server->events.leak != NULL)
		server->events.leak(server->events.arg, server, path);
}

/*
 * What lies below /dev and /proc is another file for eddy than for the thread: /dev/stderr, say. A database reads in
 * ways that eddy does not see, so O_RDWR counts as a read. But with O_APPEND that is the usual way to open a log in Go.
 */
static void
write_outside(const struct thread *t, const char *path, int flags)
{
	struct stat file;

	if (strncmp(path, "/proc/", strlen("/proc/")) == 0 ||
	    (strncmp(path, "/dev/", strlen("/dev/")) == 0 && strncmp(path, "/dev/shm/", strlen("/dev/shm/")) != 0))
		return;
	if ((flags & (O_ACCMODE | O_APPEND | O_TRUNC)) == O_RDWR && stat(path, &file) == 0)
		files_read(t, &file);
	report_leak(t, leaks_write(path, (flags & O_TRUNC) != 0));
}

/* ---- system calls -------------------------------------------------------- */

void
files_read(const struct thread *t, const struct stat *file)
{
	if (S_ISREG(file->st_mode) && file->st_size > 0)
		report_leak(t, leaks_read(file));
}

/* open(2) has the arguments of openat(2) without the first. */
bool
sys_open(struct thread *t)
{
	const struct files *files = t->machine->guest->lasting;
	const bool at = t->call == SYS_openat;
	const int flags = (int)t->args[at + 1];
	char path[PATH_MAX];
	int64_t fd;

	if (!resolve(t, at ? t->args[0] : (uint64_t)AT_FDCWD, t->args[at], path))
		return true;
	if (!is_own(files, path)) {
		write_outside(t, path, flags);
		return true;
	}
	if (files->power == NULL)
		return true;
	if ((fd = thread_execute(t, t->call, t->args)) >= 0)
		power_opened(files->power, path, flags);
	return thread_answer(t, fd);
}

bool
sys_rename(struct thread *t)
{
	const struct files *files = t->machine->guest->lasting;
	const bool at = t->call == SYS_renameat || t->call == SYS_renameat2;
	const uint64_t *args = at ? t->args : (const uint64_t[]){AT_FDCWD, t->args[0], AT_FDCWD, t->args[1]};
	const unsigned flags = t->call == SYS_renameat2 ? (unsigned)t->args[4] : 0;
	char from[PATH_MAX], to[PATH_MAX];

	if (!resolve(t, args[0], args[1], from) || !resolve(t, args[2], args[3], to))
		return true;
	if (!is_own(files, to))
		write_outside(t, to, O_WRONLY | O_TRUNC);
	if (files->power == NULL || !is_own(files, from) || !is_own(files, to))
		return true;
	if (flags != 0 && (flags != RENAME_NOREPLACE || access(to, F_OK) == 0))
		return true; /* an exchange is durable at once */
	return thread_answer(t, power_rename(files->power, from, to));
}

/* For fallocate(2) and ftruncate(2). The harsh model takes them for writes. */
bool
sys_resize(struct thread *t)
{
	const struct guest *guest = t->machine->guest;
	const struct files *files = guest->lasting;
	struct stat before;
	char path[48];
	int64_t result;

	snprintf(path, sizeof(path), "/proc/%d/fd/%d", t->tid, (int)t->args[0]);
	if (files->power == NULL || guest->node.options->writeback_s == WRITEBACK_NEVER || stat(path, &before) == -1)
		return true;
	if ((result = thread_execute(t, t->call, t->args)) == 0)
		power_resized(files->power, path, (size_t)before.st_size);
	return thread_answer(t, result);
}

void
files_synced(struct machine *m)
{
	struct files *files = m->guest->lasting;

	if (files->syncing && files->power != NULL)
		power_sync(files->power, files->synced[0] != '\0' ? files->synced : NULL);
	if (files->syncing)
		ip_synced(m->host);
	files->syncing = false;
}

/* The simulated disk decides how long a sync takes, and whether it ends the node. */
bool
files_sync(struct thread *t, int fd)
{
	struct machine *m = t->machine;
	struct files *files = m->guest->lasting;

	files->synced[0] = '\0';
	if (fd != -1) {
		snprintf(files->synced, sizeof(files->synced), "/proc/%d/fd/%d", t->tid, fd);
		if (access(files->synced, F_OK) == -1)
			return false;
	}
	files->syncing = true;
	machine_poll(m);
	if (guest_runs(m->guest))
		guest_store(m->guest);
	if (guest_runs(m->guest))
		files_synced(m);
	return true;
}

/* msync(2) counts for all files. The kernel refuses a bad descriptor. */
bool
sys_sync(struct thread *t)
{
	const bool one_file = t->call == SYS_fsync || t->call == SYS_fdatasync;
	const int fd = one_file ? (int)t->args[0] : -1;

	if ((one_file && fd < 0) || (t->call == SYS_msync && (t->args[2] & MS_SYNC) == 0))
		return true;
	return !files_sync(t, fd) || thread_answer(t, 0);
}
#endif
