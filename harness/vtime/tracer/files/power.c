/*
 * Simulates power failures. The real directory always has the newest state. So a failure undoes the changes of names
 * that it does not keep, while a change of length reaches the file's durable image only when it is committed.
 */
#include "power.h"

#include "files.h"
#include "paths.h"

#if TRACER
#include <sys/param.h>
#include <sys/tree.h>

#include "cached_file.h"

#define NEW_FILES_MIN 32 /* after so many new files at least, deleted ones are looked for */

/* Files are known by their inodes, so that they stay the same under a new name. */
struct file {
	RB_ENTRY(file) link;
	dev_t device;
	ino_t inode;
	char *first_path; /* that of its descriptor, if it had no name (O_TMPFILE) */
	struct cached_file contents;
	int entries;                     /* in the log that point here */
	const struct entry *last_resize; /* in the log; NULL: there is none */
	uint64_t grew_after;             /* `changes` of the log when it last got an ENTRY_APPEND */
	size_t limit;                    /* during a failure: see cached_file_lose() */
	bool has_new_times;
	bool found; /* during forget_deleted() */
};

enum entry_kind {
	ENTRY_NAME,
	ENTRY_RESIZE,
	ENTRY_APPEND, /* no change, but a mark: what is appended from here on cannot outlast an earlier change */
};

struct entry {
	TAILQ_ENTRY(entry) link;
	enum entry_kind kind;
	int64_t period;
	ino_t inode;              /* that it is about */
	struct name_change *name; /* only of ENTRY_NAME, while the other kinds have the members below */
	struct file *file;
	size_t common;          /* the shorter one of the lengths before and after it */
	struct file_image tail; /* of ENTRY_RESIZE: the new length, and the bytes that had been appended before */
};

TAILQ_HEAD(entries, entry);
RB_HEAD(inodes, file);

struct power {
	struct file_names names;
	struct random random;
	struct inodes files;
	size_t file_count, living_files; /* now, and after forget_deleted() */
	struct entries log;              /* what is not durable, the oldest first */
	uint64_t changes;                /* that have ever been in it */
	int64_t period;                  /* the number of the present one, for writeback */
	struct buffer *losses;           /* during a failure */
};

/* ---- files --------------------------------------------------------------- */

static int
by_inode(const struct file *a, const struct file *b)
{
	if (a->inode != b->inode)
		return a->inode < b->inode ? -1 : 1;
	return (a->device > b->device) - (a->device < b->device);
}

RB_GENERATE_INTERNAL(inodes, file, link, by_inode, static __attribute__((unused)))

/* These two return a file that is followed, with its view ready, or NULL. */
static struct file *
file_of(struct power *power, const struct stat *status)
{
	struct file key = {.device = status->st_dev, .inode = status->st_ino};
	struct file *file = RB_FIND(inodes, &power->files, &key);

	if (file != NULL)
		file_view_resize(&file->contents.view, (size_t)status->st_size);
	return file;
}

static struct file *
file_at(struct power *power, const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 ? file_of(power, &status) : NULL;
}

/* Calls fn with a path of each file that a failure could bring back or leave in the directory. */
static void
each_file(struct power *power, void (*fn)(void *power, const char *path))
{
	if (power->file_count == 0)
		return;
	file_names_unlock(&power->names);
	workdir_each_file(power->names.directory, fn, power);
	workdir_each_file(power->names.attic, fn, power);
	file_names_lock(&power->names);
}

static void
forget_file(struct power *power, struct file *file)
{
	RB_REMOVE(inodes, &power->files, file);
	power->file_count--;
	cached_file_free(&file->contents);
	free(file->first_path);
	free(file);
}

static void
mark_found(void *power, const char *path)
{
	struct file *file = file_at(power, path);

	if (file != NULL)
		file->found = true;
}

/* Returns whether a file is still outside the directory, or without a name. */
static bool
may_move_in(struct power *power, const struct file *file)
{
	return !paths_is_below(file->first_path, power->names.directory) && file_at(power, file->first_path) == file;
}

static void
forget_deleted(struct power *power)
{
	struct file *file, *next;

	each_file(power, mark_found);
	RB_FOREACH_SAFE (file, inodes, &power->files, next) {
		if (file->found || file->entries > 0 || may_move_in(power, file))
			file->found = false;
		else
			forget_file(power, file);
	}
	power->living_files = power->file_count;
}

static bool
open_view(struct file_view *view, const char *path, mode_t mode)
{
	const bool was_locked = (mode & S_IRUSR) == 0 && chmod(path, mode | S_IRUSR) == 0;
	const bool is_open = file_view_open(view, path);

	if (was_locked)
		chmod(path, mode);
	return is_open;
}

void
power_follow(struct power *power, struct power_target target)
{
	struct file_view view;
	struct stat status;
	struct file *file;

	if (stat(target.path, &status) == -1 || !S_ISREG(status.st_mode) || file_of(power, &status) != NULL)
		return;
	if ((!target.is_inside && status.st_size > 0) || !open_view(&view, target.path, status.st_mode))
		return;
	if (power->file_count >= 2 * power->living_files + NEW_FILES_MIN)
		forget_deleted(power);
	file_view_resize(&view, (size_t)status.st_size);
	file = memory_alloc(sizeof(*file));
	*file =
	    (struct file){.device = status.st_dev, .inode = status.st_ino, .contents.view = view, .limit = SIZE_MAX};
	if ((file->first_path = realpath(target.path, NULL)) == NULL)
		file->first_path = memory_copy(target.path, strlen(target.path));
	file_image_update(&file->contents.durable, &view, target.path);
	RB_INSERT(inodes, &power->files, file);
	power->file_count++;
}

/* ---- the log ------------------------------------------------------------- */

static struct entry *
add_entry(struct power *power, struct entry fields)
{
	struct entry *entry = memory_alloc(sizeof(*entry));

	*entry = fields;
	entry->period = power->period;
	if (entry->file != NULL) {
		entry->inode = entry->file->inode;
		entry->file->entries++;
	}
	power->changes += entry->kind != ENTRY_APPEND;
	TAILQ_INSERT_TAIL(&power->log, entry, link);
	return entry;
}

static void
remove_entry(struct power *power, struct entry *entry)
{
	TAILQ_REMOVE(&power->log, entry, link);
	if (entry->kind == ENTRY_NAME) {
		file_names_forget(&power->names, entry->name);
	} else {
		entry->file->entries--;
		if (entry->file->last_resize == entry)
			entry->file->last_resize = NULL;
	}
	file_image_free(&entry->tail);
	free(entry);
}

/* The image that waits for writeback is from the beginning of this period, so it has the earlier changes. */
static void
commit_entry(struct power *power, struct entry *entry)
{
	if (entry->kind == ENTRY_RESIZE) {
		struct cached_file *contents = &entry->file->contents;

		file_image_extend(&contents->durable, &entry->tail);
		if (contents->waits && entry->period == power->period)
			file_image_extend(&contents->waiting, &entry->tail);
	}
	remove_entry(power, entry);
}

/* Makes the entries before `end` durable. NULL: all of them. */
static void
commit(struct power *power, const struct entry *end)
{
	for (struct entry *entry = TAILQ_FIRST(&power->log), *next; entry != end; entry = next) {
		next = TAILQ_NEXT(entry, link);
		commit_entry(power, entry);
	}
}

/* Commits the log up to the last change of an inode. An exchange or a rename may be about two. */
static void
commit_inode(struct power *power, ino_t inode)
{
	const struct entry *entry;

	TAILQ_FOREACH_REVERSE (entry, &power->log, entries, link) {
		if ((entry->kind != ENTRY_APPEND && entry->inode == inode) ||
		    (entry->kind == ENTRY_NAME && entry->name->before.st_ino == inode)) {
			commit(power, TAILQ_NEXT(entry, link));
			return;
		}
	}
}

struct name_change *
power_begin_change(struct power *power, enum name_action action, const char *path, const char *from)
{
	return file_names_prepare(&power->names, action, path, from);
}

/* A rename between two names of one file succeeds, and does nothing. */
void
power_end_change(struct power *power, struct name_change *change, bool has_happened)
{
	struct stat now;

	if (lstat(change->path, &now) == -1)
		now = (struct stat){0};
	if (has_happened && (now.st_ino != change->before.st_ino || now.st_mode != change->before.st_mode))
		add_entry(power, (struct entry){.kind = ENTRY_NAME, .inode = now.st_ino, .name = change});
	else
		file_names_forget(&power->names, change);
}

void
power_written(struct power *power, struct power_target target, size_t before)
{
	struct file *file = file_at(power, target.path);

	if (file == NULL)
		return;
	file->has_new_times = true;
	if (file->contents.view.length > before && file->grew_after != power->changes) {
		add_entry(power, (struct entry){.kind = ENTRY_APPEND, .file = file, .common = before});
		file->grew_after = power->changes;
	}
}

void
power_resized(struct power *power, struct power_target target, size_t before)
{
	struct file *file = file_at(power, target.path);
	const struct file_view *view;
	struct file_range appended;
	struct entry *entry;

	if (file == NULL)
		return;
	view = &file->contents.view;
	file->has_new_times = true;
	if (view->length == before)
		return;
	appended.from = file->last_resize != NULL ? file->last_resize->tail.length : file->contents.durable.length;
	appended.to = MIN(before, view->length);
	entry = add_entry(power, (struct entry){.kind = ENTRY_RESIZE, .file = file, .common = appended.to});
	file_image_resize(&entry->tail, view->length);
	file_image_copy(&entry->tail, view, target.path, appended);
	if (target.is_inside || file->last_resize != NULL)
		file->last_resize = entry;
	else
		commit_entry(power, entry);
}

/* ---- syncs and writeback -------------------------------------------------- */

static void
sync_file(struct power *power, struct file *file, struct power_target target, struct file_range range, bool with_times)
{
	bool commits = with_times && file->has_new_times;

	if (target.is_inside || file->last_resize != NULL)
		commit_inode(power, file->inode);
	commits |= cached_file_sync(&file->contents, target.path, range);
	if (commits && target.is_inside) {
		commit(power, NULL);
		file->has_new_times = false;
	}
}

void
power_sync(struct power *power, struct power_target target, struct file_range range, bool with_times)
{
	struct stat status;
	struct file *file;

	if (stat(target.path, &status) == -1)
		return;
	if ((file = file_of(power, &status)) != NULL)
		sync_file(power, file, target, range, with_times);
	else if (target.is_inside && S_ISDIR(status.st_mode))
		commit(power, NULL);
	else if (target.is_inside)
		commit_inode(power, status.st_ino);
}

/* On some file systems /proc names another device for a mapping than stat(2) does. */
void
power_sync_mapped(struct power *power, ino_t inode, struct power_target target, struct file_range range)
{
	struct file *file = file_at(power, target.path);

	if (file == NULL && target.is_inside)
		file = RB_NFIND(inodes, &power->files, &(struct file){.inode = inode});
	if (file != NULL && file->inode == inode)
		sync_file(power, file, target, range, false);
}

static void
sync_whole(void *power, const char *path)
{
	struct file *file = file_at(power, path);

	if (file != NULL)
		cached_file_sync(&file->contents, path, FILE_WHOLE);
}

static void
schedule(void *power, const char *path)
{
	struct file *file = file_at(power, path);

	if (file != NULL &&
	    (file->last_resize != NULL || !file_image_is_current(&file->contents.durable, &file->contents.view, path)))
		cached_file_schedule(&file->contents, path);
}

/* Writeback leaves outside files alone, since another run may cut them while eddy reads their views. */
static void
write_all_back(struct power *power)
{
	commit(power, NULL);
	each_file(power, sync_whole);
}

void
power_sync_all(struct power *power)
{
	struct file *file;

	write_all_back(power);
	RB_FOREACH (file, inodes, &power->files)
		if (may_move_in(power, file))
			sync_whole(power, file->first_path);
}

/* The state at the beginning of this period becomes durable. The present state waits for the end of the next one. */
static void
end_period(struct power *power)
{
	const struct entry *young = TAILQ_FIRST(&power->log);
	struct file *file;

	while (young != NULL && young->period < power->period)
		young = TAILQ_NEXT(young, link);
	commit(power, young);
	RB_FOREACH (file, inodes, &power->files)
		cached_file_write_back(&file->contents);
	each_file(power, schedule);
}

void
power_advance(struct power *power, int64_t now, int64_t writeback)
{
	const int64_t period = now / (writeback / 2);

	if (period == power->period + 1)
		end_period(power);
	else if (period > power->period)
		write_all_back(power);
	power->period = period;
}

/* ---- the failure --------------------------------------------------------- */

/* Returns the first change that is lost, or NULL. The log survives wholly, not at all, or up to any point. */
static const struct entry *
draw_cut(struct power *power)
{
	const struct entry *entry;
	int64_t count = 0, kept;

	TAILQ_FOREACH (entry, &power->log, link)
		count += entry->kind != ENTRY_APPEND;
	if (count == 0)
		return NULL;
	kept = (int64_t)random_below(&power->random, (uint64_t)count + 1);
	kept = ONE_OF(&power->random, 0, kept, kept, count);
	TAILQ_FOREACH (entry, &power->log, link)
		if (entry->kind != ENTRY_APPEND && kept-- == 0)
			break;
	return entry;
}

static void
undo_log(struct power *power)
{
	const struct entry *entry;

	TAILQ_FOREACH_REVERSE (entry, &power->log, entries, link) {
		if (entry->kind != ENTRY_NAME)
			entry->file->limit = MIN(entry->file->limit, entry->common);
		else if (file_names_undo(&power->names, entry->name, power->losses))
			buffer_append_char(power->losses, '\0');
	}
}

static void
fail_file(void *arg, const char *path)
{
	struct power *power = arg;
	struct file *file = file_at(power, path);
	size_t before;

	if (file == NULL)
		return;
	before = file->contents.view.length;
	if (!cached_file_lose(&file->contents, path, file->limit, &power->random))
		return;
	buffer_printf(power->losses, "%s loses %s that were not synced",
	    file_names_relative(power->names.directory, path), file->last_resize != NULL ? "changes" : "writes");
	if (file->contents.view.length != before)
		buffer_printf(power->losses, " (it had %zu bytes, and has %zu)", before, file->contents.view.length);
	buffer_append_char(power->losses, '\0');
}

/* Takes the directory for durable as it is. */
static void
forget_all(struct power *power)
{
	struct entry *entry, *later;
	struct file *file, *next;

	TAILQ_FOREACH_SAFE (entry, &power->log, link, later)
		remove_entry(power, entry);
	RB_FOREACH_SAFE (file, inodes, &power->files, next)
		forget_file(power, file);
	power->living_files = 0;
	workdir_clear(power->names.attic);
}

void
power_fail(struct power *power, struct buffer *losses)
{
	power->losses = losses;
	commit(power, draw_cut(power));
	file_names_unlock(&power->names);
	undo_log(power);
	workdir_each_file(power->names.directory, fail_file, power);
	file_names_lock(&power->names);
	forget_all(power);
	power->losses = NULL;
}

struct power *
power_new(const char *directory, const char *attic, uint64_t seed, int index)
{
	struct power *power = memory_alloc(sizeof(*power));

	*power = (struct power){.names = {.directory = directory, .attic = attic}};
	TAILQ_INIT(&power->log);
	random_seed(&power->random, seed, "power", (uint64_t)index);
	return power;
}

void
power_free(struct power *power)
{
	if (power == NULL)
		return;
	forget_all(power);
	free(power);
}
#endif
