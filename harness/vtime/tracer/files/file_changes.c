/*
 * The system calls that change files. A kill may come before each of them. Otherwise the thread makes the call itself,
 * with its own rights, and power.h learns what it has done.
 */
#include "confined.h"
#include "files.h"
#include "files_internal.h"
#include "harness/vtime/tracer/processes/processes.h"

#if TRACER
#include <sys/uio.h>

/* ---- the arguments -------------------------------------------------------- */

/* Finds the call's first or second name, which need not exist. Returns false if it leads nowhere. */
static bool
find_name(const struct thread *t, int which, struct file_place *place)
{
	char name[PATH_MAX];
	const int from = paths_argument(t, which, name);

	for (size_t length = strlen(name); length > 1 && name[length - 1] == '/';)
		name[--length] = '\0';
	if (!paths_resolve(t, from, name, place->path))
		return false;
	strlcpy(place->name, place->path, sizeof(place->name));
	place->is_inside = paths_is_below(place->name, files_of(t)->directory);
	return true;
}

/* Finds the file that a call names by a path, through symbolic links, or else by its first argument. */
static bool
find_file(const struct thread *t, struct file_place *place)
{
	if (!paths_are_taken_by(t->call))
		return files_find(t, (int)t->args[0], place);
	if (!find_name(t, 0, place))
		return false;
	if (realpath(place->path, place->name) == NULL)
		strlcpy(place->name, place->path, sizeof(place->name));
	place->is_inside = paths_is_below(place->name, files_of(t)->directory);
	return true;
}

static int64_t
execute(struct thread *t)
{
	const int64_t result = thread_execute(t, t->call, t->args);

	confined_note_result(t, result);
	thread_answer(t, result);
	return result;
}

/* ---- names ---------------------------------------------------------------- */

static void
change_name(struct thread *t, enum name_action action, const struct file_place *place, const char *from)
{
	struct power *power = files_of(t)->power;
	struct name_change *change;

	if (power == NULL || !place->is_inside)
		return;
	change = power_begin_change(power, action, place->name, from);
	power_end_change(power, change, execute(t) == 0);
}

static void
create_name(struct thread *t, int which)
{
	struct file_place place;

	if (find_name(t, which, &place) && files_may_change(t, "before it creates", &place))
		change_name(t, NAME_CREATE, &place, "");
}

static void
on_make(struct thread *t)
{
	create_name(t, 0);
}

static void
on_link(struct thread *t)
{
	create_name(t, 1);
}

static void
on_remove(struct thread *t)
{
	struct file_place place;

	if (find_name(t, 0, &place) && files_may_change(t, "before it removes", &place))
		change_name(t, NAME_REMOVE, &place, "");
}

static void
on_chmod(struct thread *t)
{
	struct file_place place;

	if (find_file(t, &place) && files_may_change(t, "before it sets the mode of", &place))
		change_name(t, NAME_CHMOD, &place, "");
}

/* eddy changes nothing outside the directory. So it cannot undo a move to there, nor any change before that. */
static void
on_rename(struct thread *t)
{
	const bool exchanges = t->call == SYS_renameat2 && (t->args[4] & RENAME_EXCHANGE) != 0;
	const struct files *files = files_of(t);
	struct file_place from, to;

	if (!find_name(t, 0, &from) || !find_name(t, 1, &to))
		return;
	if (!to.is_inside)
		files_note_outside(t, to.name);
	if (!files_may_change(
		t, from.is_inside ? "before it renames" : "before it renames a file to", from.is_inside ? &from : &to))
		return;
	if (from.is_inside && to.is_inside)
		change_name(t, exchanges ? NAME_EXCHANGE : NAME_RENAME, &to, from.name);
	else if (to.is_inside && !exchanges)
		change_name(t, NAME_MOVE_IN, &to, "");
	else if (from.is_inside != to.is_inside && files->power != NULL && execute(t) == 0)
		power_sync(
		    files->power, (struct power_target){.path = files->directory, .is_inside = true}, FILE_WHOLE, true);
}

/* ---- opening and resizing -------------------------------------------------- */

/* With O_TMPFILE the path is that of a directory. Only the descriptor tells where a dangling link has led. */
static void
on_open(struct thread *t)
{
	const int flags = t->call == SYS_creat ? O_CREAT | O_TRUNC : (int)t->args[t->call == SYS_openat ? 2 : 1];
	struct power *power = files_of(t)->power;
	struct file_place place;
	struct stat before = {0};
	bool is_new, truncates;

	if ((flags & (OPEN_WRITING | O_TRUNC)) == 0 || !find_file(t, &place))
		return;
	is_new = stat(place.path, &before) == -1 && (flags & O_CREAT) != 0;
	truncates = S_ISREG(before.st_mode) && (flags & O_TRUNC) != 0;
	if ((is_new || truncates) && !files_may_change(t, is_new ? "before it creates" : "before it truncates", &place))
		return;
	if (power == NULL || (!is_new && !S_ISREG(before.st_mode) && !S_ISDIR(before.st_mode)))
		return;
	if (truncates)
		power_follow(power, files_target(&place));
	if (!files_find(t, (int)execute(t), &place))
		return;
	power_follow(power, files_target(&place));
	if (!place.is_inside)
		files_note_outside(t, place.name);
	if (truncates)
		power_resized(power, files_target(&place), (size_t)before.st_size);
	else if (is_new && place.is_inside)
		power_end_change(power, power_begin_change(power, NAME_CREATE, place.name, ""), true);
}

/* A punched hole counts as a write of zeros. The model cannot shift bytes, and many file systems cannot either. */
static void
on_resize(struct thread *t)
{
	struct power *power = files_of(t)->power;
	struct file_place place;
	struct stat before;

	if (!find_file(t, &place) || stat(place.path, &before) == -1)
		return;
	if (t->call == SYS_fallocate && (t->args[1] & (FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE)) != 0) {
		refusal_deny(t, EOPNOTSUPP);
		return;
	}
	if (!files_may_change(
		t, t->call == SYS_fallocate ? "before it calls fallocate() on" : "before it truncates", &place) ||
	    power == NULL)
		return;
	if (place.is_inside)
		power_follow(power, files_target(&place));
	if (execute(t) == 0)
		power_resized(power, files_target(&place), (size_t)before.st_size);
}

/* ---- writing -------------------------------------------------------------- */

/* Begins the sync that the flags of a finished write or of its descriptor ask for, if they do. */
static void
sync_written(struct thread *t, const struct file_write *w, const struct file_place *place, size_t length)
{
	char name[32], *info;
	size_t position = 0, from;
	unsigned flags = 0;

	snprintf(name, sizeof(name), "fdinfo/%d", w->fd);
	info = thread_proc(t, name);
	sscanf(info, "pos: %zu flags: %o", &position, &flags);
	free(info);
	if ((flags & O_DSYNC) == 0 && (w->flags & (RWF_DSYNC | RWF_SYNC)) == 0) /* O_SYNC has the bit of O_DSYNC */
		return;
	if ((flags & O_APPEND) != 0 || (w->flags & RWF_APPEND) != 0)
		from = w->length_before;
	else
		from = w->offset >= 0 ? (size_t)w->offset : position - length;
	files_note_moment(t, "while it syncs a write to", place);
	files_begin_sync(t, (struct file_sync){.kind = SYNC_FILE,
				.fd = w->fd,
				.range = {from, from + length},
				.with_times = (flags & O_SYNC) == O_SYNC || (w->flags & RWF_SYNC) != 0});
}

bool
files_begin_write(struct thread *t, struct file_write *w)
{
	struct file_place place;
	struct stat before;

	if (!files_are_watched(t) || !files_find(t, w->fd, &place) || place.name[0] != '/' ||
	    stat(place.path, &before) == -1 || !S_ISREG(before.st_mode))
		return false;
	w->length_before = (size_t)before.st_size;
	return files_may_change(t, "before it writes", &place) && files_of(t)->sees_changes;
}

void
files_end_write(struct thread *t, const struct file_write *w, int64_t result)
{
	struct power *power = files_of(t)->power;
	struct file_place place;

	if (result <= 0 || !files_find(t, w->fd, &place))
		return;
	if (power != NULL)
		power_written(power, files_target(&place), w->length_before);
	sync_written(t, w, &place, (size_t)result);
}

static void
on_write(struct thread *t)
{
	struct file_write w = {.fd = (int)t->args[0], .offset = -1};

	if (t->call == SYS_copy_file_range) {
		w.fd = (int)t->args[2];
		if (t->args[3] != 0)
			thread_read(t, t->args[3], &w.offset, sizeof(w.offset));
	} else if (t->call != SYS_write && t->call != SYS_writev) {
		w.offset = (int64_t)t->args[3];
		w.flags = t->call == SYS_pwritev2 ? (int)t->args[5] : 0;
	}
	if (files_begin_write(t, &w))
		files_end_write(t, &w, execute(t));
}

/* ---- the table ------------------------------------------------------------ */

static void (*const changers[])(struct thread *) = {
    [SYS_mkdir] = on_make,
    [SYS_mkdirat] = on_make,
    [SYS_mknod] = on_make,
    [SYS_mknodat] = on_make,
    [SYS_link] = on_link,
    [SYS_linkat] = on_link,
    [SYS_symlink] = on_link,
    [SYS_symlinkat] = on_link,
    [SYS_rmdir] = on_remove,
    [SYS_unlink] = on_remove,
    [SYS_unlinkat] = on_remove,
    [SYS_chmod] = on_chmod,
    [SYS_fchmod] = on_chmod,
    [SYS_fchmodat] = on_chmod,
    [CALL_FCHMODAT2] = on_chmod,
    [SYS_rename] = on_rename,
    [SYS_renameat] = on_rename,
    [SYS_renameat2] = on_rename,
    [SYS_creat] = on_open,
    [SYS_open] = on_open,
    [SYS_openat] = on_open,
    [SYS_fallocate] = on_resize,
    [SYS_ftruncate] = on_resize,
    [SYS_truncate] = on_resize,
    [SYS_copy_file_range] = on_write,
    [SYS_pwrite64] = on_write,
    [SYS_pwritev] = on_write,
    [SYS_pwritev2] = on_write,
    [SYS_write] = on_write,
    [SYS_writev] = on_write,
};

bool
files_change(struct thread *t)
{
	if ((size_t)t->call >= sizeof(changers) / sizeof(changers[0]) || changers[t->call] == NULL ||
	    (!files_are_watched(t) && !confined_wants_result(t)))
		return false;
	if (files_are_watched(t))
		changers[t->call](t);
	if (!t->answered && guest_runs(t->machine->guest) && confined_wants_result(t))
		execute(t);
	return t->answered || !guest_runs(t->machine->guest);
}

bool
sys_change(struct thread *t)
{
	files_change(t);
	return true;
}
#endif
