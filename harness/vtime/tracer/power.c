/* Files are known by their inodes, so that they stay the same under a new name. */
#include "power.h"

#include "machine.h"

#if TRACER
#include <fcntl.h>
#include <inttypes.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "harness/os/trouble.h"

struct file {
	SLIST_ENTRY(file) link;
	int fd; /* keeps the number of the inode from being given to another file */
	dev_t device;
	ino_t inode;
	struct buffer durable;
	bool emptied; /* by O_TRUNC, since the last sync */
	bool safe;    /* it loses nothing: it was opened with O_SYNC or O_DSYNC, or is too large to copy */
};

struct rename {
	SLIST_ENTRY(rename) link;
	char *from, *to;
	ino_t moved;
	char *replaced; /* a name in the attic for the file that `to` was; NULL: there was none */
};

struct power {
	const char *directory, *attic;
	struct random random;
	SLIST_HEAD(, file)
	files;
	SLIST_HEAD(, rename)
	renames; /* that are not durable, the latest first */
	uint64_t replacements;
	struct buffer *losses; /* during a failure */
};

/* ---- files --------------------------------------------------------------- */

/* Returns the entry of a regular file, which may be new; NULL for anything else. */
static struct file *
file_at(struct power *power, const char *path)
{
	struct stat status;
	struct file *file;
	int fd;

	if (stat(path, &status) == -1 || !S_ISREG(status.st_mode))
		return NULL;
	SLIST_FOREACH (file, &power->files, link)
		if (file->inode == status.st_ino && file->device == status.st_dev)
			return file;
	if ((fd = open(path, O_RDONLY | O_CLOEXEC)) == -1 && errno == EMFILE)
		trouble_errx("too many open files for all that the nodes write: raise the limit with `ulimit -n`");
	if (fd == -1)
		return NULL;
	file = memory_alloc(sizeof(*file));
	*file = (struct file){.fd = fd, .device = status.st_dev, .inode = status.st_ino};
	SLIST_INSERT_HEAD(&power->files, file, link);
	return file;
}

static void
free_file(struct file *file)
{
	close(file->fd);
	buffer_free(&file->durable);
	free(file);
}

static void
forget_deleted(struct power *power)
{
	struct stat status;

	for (struct file **place = &SLIST_FIRST(&power->files), *file; (file = *place) != NULL;) {
		if (fstat(file->fd, &status) == 0 && status.st_nlink == 0) {
			*place = SLIST_NEXT(file, link);
			free_file(file);
		} else {
			place = &SLIST_NEXT(file, link);
		}
	}
}

/* Replaces `bytes` by what the file holds now. Returns false, and makes the file safe, if that is not to be had. */
static bool
load(struct file *file, struct buffer *bytes)
{
	struct stat status;

	bytes->length = 0;
	if (file->safe || fstat(file->fd, &status) == -1 || (size_t)status.st_size > POWER_FILE_MAX ||
	    pread(file->fd, buffer_reserve(bytes, (size_t)status.st_size + 1), (size_t)status.st_size, 0) !=
		status.st_size)
		file->safe = true;
	else
		bytes->length = (size_t)status.st_size;
	return !file->safe;
}

static void
sync_file(void *power, const char *path)
{
	struct file *file = file_at(power, path);

	if (file != NULL) {
		load(file, &file->durable);
		file->emptied = false;
	}
}

void
power_opened(struct power *power, const char *path, int flags)
{
	struct file *file = (flags & (O_TRUNC | O_DSYNC)) != 0 ? file_at(power, path) : NULL;

	if (file != NULL) {
		file->emptied |= (flags & O_TRUNC) != 0;
		file->safe |= (flags & O_DSYNC) != 0; /* O_SYNC has this bit, too */
	}
}

/* ---- names --------------------------------------------------------------- */

int
power_rename(struct power *power, const char *from, const char *to)
{
	struct buffer kept = {0};
	struct rename *pending;
	struct stat moved;
	bool replaces;

	if (lstat(from, &moved) == -1)
		return -errno;
	buffer_printf(&kept, "%s/%" PRIu64, power->attic, power->replacements++);
	replaces = link(to, buffer_string(&kept)) == 0;
	if (rename(from, to) == -1) {
		int error = errno;

		unlink(buffer_string(&kept));
		buffer_free(&kept);
		return -error;
	}
	pending = memory_alloc(sizeof(*pending));
	*pending = (struct rename){.from = memory_copy(from, strlen(from)),
	    .to = memory_copy(to, strlen(to)),
	    .moved = moved.st_ino,
	    .replaced = replaces ? memory_copy(kept.bytes, kept.length) : NULL};
	SLIST_INSERT_HEAD(&power->renames, pending, link);
	buffer_free(&kept);
	return 0;
}

static void
forget_latest_rename(struct power *power)
{
	struct rename *latest = SLIST_FIRST(&power->renames);

	SLIST_REMOVE_HEAD(&power->renames, link);
	if (latest->replaced != NULL)
		unlink(latest->replaced);
	free(latest->from);
	free(latest->to);
	free(latest->replaced);
	free(latest);
}

static void
commit_renames(struct power *power)
{
	while (!SLIST_EMPTY(&power->renames))
		forget_latest_rename(power);
	forget_deleted(power);
}

void
power_sync(struct power *power, const char *path)
{
	if (path != NULL)
		sync_file(power, path);
	else
		workdir_each_file(power->directory, sync_file, power);
	commit_renames(power);
}

/* ---- the failure --------------------------------------------------------- */

static const char *
relative(const struct power *power, const char *path)
{
	return path + strlen(power->directory) + 1;
}

/* Undoes the latest renames. One whose file has been deleted since is durable, and so are all before it. */
static void
undo_renames(struct power *power)
{
	const struct rename *latest;
	struct stat status;

	while ((latest = SLIST_FIRST(&power->renames)) != NULL && random_below(&power->random, 2) == 0) {
		if (lstat(latest->to, &status) == -1 || status.st_ino != latest->moved ||
		    rename(latest->to, latest->from) == -1)
			break;
		if (latest->replaced != NULL)
			rename(latest->replaced, latest->to);
		buffer_printf(power->losses, "the rename of %s to %s is undone: no sync followed it\n",
		    relative(power, latest->from), relative(power, latest->to));
		forget_latest_rename(power);
	}
	commit_renames(power);
}

/* Turns the old contents into a mixture with the new ones: some of the changed sectors, and the first added ones. */
static void
tear(struct random *random, struct buffer *old, const struct buffer *new)
{
	size_t common = MIN(old->length, new->length), grown = 0;

	if (new->length > old->length)
		grown = old->length + (size_t)random_below(random, new->length - old->length + 1);
	grown -= grown % POWER_SECTOR;
	for (size_t at = 0; at < common; at += POWER_SECTOR)
		if (random_below(random, 2) == 0 || (at + POWER_SECTOR > old->length && grown > old->length))
			memcpy(old->bytes + at, new->bytes + at, MIN(POWER_SECTOR, common - at));
	if (grown > old->length)
		buffer_append(old, new->bytes + old->length, grown - old->length);
}

static bool
are_equal(const struct buffer *a, const struct buffer *b)
{
	return a->length == b->length && (a->length == 0 || memcmp(a->bytes, b->bytes, a->length) == 0);
}

static bool
overwrite(const char *path, const struct buffer *bytes)
{
	int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);

	if (fd == -1) /* the node has made it read-only */
		return false;
	if (write(fd, bytes->bytes, bytes->length) != (ssize_t)bytes->length || close(fd) == -1)
		trouble_err("%s", path);
	return true;
}

/* All, some or none of the changes are lost. */
static void
fail_file(void *arg, const char *path)
{
	enum { KEPT, TORN, LOST, FATES } fate;
	struct power *power = arg;
	struct file *file = file_at(power, path);
	struct buffer written = {0};

	if (file != NULL && load(file, &written) && (file->emptied || !are_equal(&written, &file->durable)) &&
	    (fate = random_below(&power->random, FATES)) != KEPT) {
		if (file->emptied && (fate == TORN || random_below(&power->random, 2) == 0))
			file->durable.length = 0;
		if (fate == TORN)
			tear(&power->random, &file->durable, &written);
		if (!are_equal(&written, &file->durable) && overwrite(path, &file->durable))
			buffer_printf(power->losses,
			    "%s loses writes that were not synced: it had %zu bytes, and has %zu\n",
			    relative(power, path), written.length, file->durable.length);
	}
	sync_file(power, path);
	buffer_free(&written);
}

void
power_fail(struct power *power, struct buffer *losses)
{
	power->losses = losses;
	undo_renames(power);
	workdir_each_file(power->directory, fail_file, power);
	power->losses = NULL;
}

struct power *
power_new(const char *directory, const char *attic, uint64_t seed, int index)
{
	struct power *power = memory_alloc(sizeof(*power));

	*power = (struct power){.directory = directory, .attic = attic};
	random_seed(&power->random, seed, "power", (uint64_t)index);
	power_sync(power, NULL);
	return power;
}

void
power_free(struct power *power)
{
	struct file *file, *next;

	if (power == NULL)
		return;
	commit_renames(power);
	SLIST_FOREACH_SAFE (file, &power->files, link, next)
		free_file(file);
	free(power);
}
#endif
