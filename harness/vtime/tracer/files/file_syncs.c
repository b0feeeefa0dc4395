/* The system calls that sync files. The simulated disk decides how long that takes, and whether it ends the node. */
#include "files_internal.h"
#include "harness/vtime/tracer/processes/processes.h"

#if TRACER
#include <inttypes.h>
#include <sys/mman.h>
#include <sys/param.h>

#include "harness/network/ip/ip.h"

/* Syncs what a line of /proc/PID/maps has of the addresses: "7f00-7f10 rw-s 00001000 fe:00 1234   /path". */
static void
sync_mapping(const struct files *files, const char *line, struct file_range addresses)
{
	const char *path = strchr(line, '/');
	size_t begin, end, offset, from, to;
	uint64_t inode;

	if (path == NULL || sscanf(line, "%zx-%zx %*3[-rwx]s %zx %*s %" SCNu64, &begin, &end, &offset, &inode) != 4)
		return;
	from = MAX(begin, addresses.from);
	to = MIN(end, addresses.to);
	if (from < to)
		power_sync_mapped(files->power, inode,
		    (struct power_target){.path = path, .is_inside = paths_is_below(path, files->directory)},
		    (struct file_range){offset + from - begin, offset + to - begin});
}

/* The kernel syncs whole pages of its own size. */
static void
sync_memory(const struct files *files, const struct file_sync *sync)
{
	const struct file_range pages = {sync->range.from, roundup(sync->range.to, (size_t)getpagesize())};
	char *map = thread_proc(sync->thread, "maps");

	for (char *rest = map; rest != NULL;)
		sync_mapping(files, strsep(&rest, "\n"), pages);
	free(map);
}

static void
finish_sync(const struct files *files)
{
	const struct file_sync *sync = &files->sync;
	struct file_place place;

	if (sync->kind == SYNC_ALL)
		power_sync_all(files->power);
	else if (sync->kind == SYNC_MEMORY)
		sync_memory(files, sync);
	else if (files_find(sync->thread, sync->fd, &place))
		power_sync(files->power, files_target(&place), sync->range, sync->with_times);
}

void
files_synced(struct machine *m)
{
	struct files *files = m->guest->lasting;

	if (files->sync.kind == SYNC_NONE)
		return;
	if (files->power != NULL)
		finish_sync(files);
	ip_synced(m->host);
	files->sync.kind = SYNC_NONE;
	files->moment.length = 0;
}

void
files_begin_sync(struct thread *t, struct file_sync sync)
{
	struct machine *m = t->machine;

	sync.thread = t;
	files_of(t)->sync = sync;
	machine_poll(m);
	if (guest_runs(m->guest))
		guest_store(m->guest);
	if (guest_runs(m->guest))
		files_synced(m);
}

static void
sync_unless_killed(struct thread *t, const struct file_place *place, struct file_sync sync)
{
	if (!files_may_change(t, "before it syncs", place))
		return;
	files_note_moment(t, "while it syncs", place);
	files_begin_sync(t, sync);
}

bool
files_sync(struct thread *t, int fd, bool with_times)
{
	struct file_place place;

	if (!files_find(t, fd, &place))
		return false;
	sync_unless_killed(
	    t, &place, (struct file_sync){.kind = SYNC_FILE, .fd = fd, .range = FILE_WHOLE, .with_times = with_times});
	return true;
}

/* The kernel refuses a bad descriptor. */
bool
sys_fsync(struct thread *t)
{
	return !files_sync(t, (int)t->args[0], t->call == SYS_fsync) || thread_answer(t, 0);
}

bool
sys_sync(struct thread *t)
{
	sync_unless_killed(t, NULL, (struct file_sync){.kind = SYNC_ALL});
	return thread_answer(t, 0);
}

/* MS_ASYNC does nothing on Linux, and the kernel refuses an address within a page. */
bool
sys_msync(struct thread *t)
{
	const struct file_range addresses = {t->args[0], t->args[0] + t->args[1]};

	if ((t->args[2] & MS_SYNC) == 0 || (files_of(t)->sees_changes && addresses.from % (size_t)getpagesize() != 0))
		return true;
	sync_unless_killed(t, NULL, (struct file_sync){.kind = SYNC_MEMORY, .range = addresses});
	return thread_answer(t, 0);
}
#endif
