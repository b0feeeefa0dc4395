/*
 * The file of a node's records. It is locked with flock(2), so that only one
 * process uses it. A file that replaces it is locked before it gets the name. So
 * a process that opens the file while it is replaced finds a locked file, or
 * sees that its file no longer has the name, and opens the new one.
 *
 * The first write replaces the empty file. So a power failure never leaves a hole
 * in the first line, where no line before it could tell that from damage. And the
 * file gets its identity together with its first records, or neither.
 *
 * A file that has lost its end looks like one whose last write was not finished. So
 * after each sync the first line is told how long the file is. That write needs no sync
 * of its own: the number is true whenever it reaches the disk.
 */
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "memory.h"
#include "record_file.h"
#include "record_line.h"

constexpr size_t READ_BYTES = (size_t)64 << 10;
constexpr int LEAST_BYTES = 12; /* a shorter file cannot show that its first line was whole */
constexpr int OPENS_MAX = 16;   /* attempts to open the file while another process keeps replacing it */

#define ID_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-"

struct record_file {
	int dir, fd;
	bool is_empty;
	char *path;        /* for error messages */
	char *name, *temp; /* names in dir: the file, and the new one while it is written */

	json_t *identity; /* of the first line, if this process has written one; or NULL */
	enum record_kind first_kind;
	size_t size, noted; /* the file's bytes, and how many of them the first line calls synced */
};

/* ---- system calls ------------------------------------------------------------ */

static bool
failed(const struct record_file *file, const char *what, struct buffer *why)
{
	buffer_printf(why, "%s: %s: %s", file->path, what, strerror(errno));
	return false;
}

static bool
write_all(int fd, const char *bytes, size_t length)
{
	while (length > 0) {
		ssize_t put = write(fd, bytes, length);

		if (put == -1 && errno != EINTR)
			return false;
		if (put > 0) {
			bytes += put;
			length -= (size_t)put;
		}
	}
	return true;
}

static bool
read_all(int fd, struct buffer *bytes)
{
	ssize_t got;

	while ((got = read(fd, buffer_reserve(bytes, READ_BYTES), READ_BYTES)) != 0) {
		if (got == -1 && errno != EINTR)
			return false;
		if (got > 0)
			bytes->length += (size_t)got;
	}
	return true;
}

static bool
sync_fd(int fd, int (*sync_it)(int))
{
	int result;

	while ((result = sync_it(fd)) == -1 && errno == EINTR)
		;
	return result == 0;
}

/* ---- opening ------------------------------------------------------------------- */

static bool
is_safe(const char *id)
{
	size_t length = strlen(id);

	return length > 0 && length <= RECORD_FILE_ID_MAX && id[0] != '.' && strspn(id, ID_CHARACTERS) == length;
}

/* If it makes the directory, it also syncs the one above, which holds the new name: otherwise a crash could undo it. */
static bool
open_dir(struct record_file *file, const char *dir, struct buffer *why)
{
	int above;
	bool synced, made = mkdir(dir, 0777) == 0;

	if (!made && errno != EEXIST)
		return failed(file, "the directory cannot be made", why);
	file->dir = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (file->dir == -1)
		return failed(file, "the directory cannot be opened", why);
	if (!made)
		return true;
	above = openat(file->dir, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	synced = above != -1 && sync_fd(above, fsync);
	if (above != -1)
		close(above);
	return synced || failed(file, "the directory cannot be synced", why);
}

/* Whether the file that is open still has the name. */
static bool
is_current(const struct record_file *file)
{
	struct stat named, opened;

	return fstatat(file->dir, file->name, &named, 0) == 0 && fstat(file->fd, &opened) == 0 &&
	       named.st_ino == opened.st_ino && named.st_dev == opened.st_dev;
}

static bool
lock(struct record_file *file, struct buffer *why)
{
	if (flock(file->fd, LOCK_EX | LOCK_NB) == 0)
		return true;
	if (errno != EWOULDBLOCK)
		return failed(file, "cannot be locked", why);
	buffer_printf(why, "%s: another process uses it", file->path);
	return false;
}

static bool
open_locked(struct record_file *file, struct buffer *why)
{
	for (int i = 0; i < OPENS_MAX; i++) {
		file->fd = openat(file->dir, file->name, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
		if (file->fd == -1)
			return failed(file, "cannot be opened", why);
		if (!lock(file, why))
			return false;
		if (is_current(file))
			return true;
		close(file->fd);
		file->fd = -1;
	}
	buffer_printf(why, "%s: another process keeps replacing it", file->path);
	return false;
}

static struct record_file *
record_file_new(const char *dir, const char *id)
{
	struct record_file *file = memory_zero(sizeof(*file));
	struct buffer text = {};

	buffer_printf(&text, "%s/%s.records", dir, id);
	file->path = memory_copy(text.bytes, text.length);
	text.length = 0;
	buffer_printf(&text, "%s.records", id);
	file->name = memory_copy(text.bytes, text.length);
	buffer_append_string(&text, ".new");
	file->temp = memory_copy(text.bytes, text.length);
	buffer_free(&text);
	file->dir = file->fd = -1;
	return file;
}

/* Returns whether only the checksum of the first line is left, or a part of it. The first write is never torn. */
static bool
is_stump(struct buffer *bytes)
{
	return bytes->length > 0 && bytes->length < LEAST_BYTES &&
	       strspn(buffer_string(bytes), "0123456789abcdef ") == bytes->length;
}

static bool
load(struct record_file *file, struct buffer *bytes, struct buffer *why)
{
	if (!read_all(file->fd, bytes))
		return failed(file, "cannot be read", why);
	if (is_stump(bytes)) {
		buffer_printf(why, "%s is damaged: only %zu bytes are left of it", file->path, bytes->length);
		return false;
	}
	if (!sync_fd(file->dir, fsync))
		return failed(file, "the directory cannot be synced", why);
	file->is_empty = bytes->length == 0;
	return true;
}

/* An unfinished copy is of no use, and takes room from the other nodes. Only the holder of the lock may remove it. */
static void
remove_copy(const struct record_file *file)
{
	unlinkat(file->dir, file->temp, 0);
}

struct record_file *
record_file_open(const char *dir, const char *id, struct buffer *bytes, struct buffer *why)
{
	struct record_file *file;

	if (!is_safe(id)) {
		buffer_printf(why, "the node's id is no safe name for a file in %s", dir);
		return NULL;
	}
	file = record_file_new(dir, id);
	if (open_dir(file, dir, why) && open_locked(file, why)) {
		remove_copy(file); /* after a kill */
		if (load(file, bytes, why))
			return file;
	}
	record_file_close(file);
	return NULL;
}

/* ---- storing --------------------------------------------------------------------- */

/* Appends to the file of all that was ever cut off, with a newline between two pieces. */
static bool
save_cut(struct record_file *file, const struct buffer *cut, struct buffer *why)
{
	char name[RECORD_FILE_ID_MAX + sizeof(".records.cut")];
	bool saved;
	int fd;

	snprintf(name, sizeof(name), "%s.cut", file->name);
	fd = openat(file->dir, name, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
	saved = fd != -1 && (lseek(fd, 0, SEEK_END) == 0 || write_all(fd, "\n", 1)) &&
		write_all(fd, cut->bytes, cut->length) && sync_fd(fd, fsync) && sync_fd(file->dir, fsync);
	if (!saved)
		failed(file, "its unfinished end cannot be saved beside it", why);
	if (fd != -1)
		close(fd);
	return saved;
}

/* To be called after a sync. */
static bool
note_synced(struct record_file *file)
{
	struct buffer line = {};
	bool written;

	if (file->identity == NULL || file->noted == file->size)
		return true;
	file->noted = file->size;
	record_line_write_first(&line, file->first_kind, file->identity, file->noted);
	line.length = MIN(line.length, RECORD_SYNCED_BYTES);
	written = pwrite(file->fd, line.bytes, line.length, 0) == (ssize_t)line.length;
	buffer_free(&line);
	return written;
}

static bool
append(struct record_file *file, const struct storing *storing, struct buffer *why)
{
	if (!write_all(file->fd, storing->bytes.bytes, storing->bytes.length))
		return failed(file, "cannot be written", why);
	file->size += storing->bytes.length;
	if (!storing->sync)
		return true;
	if (!sync_fd(file->fd, fdatasync))
		return failed(file, "cannot be synced", why);
	return note_synced(file) || failed(file, "cannot be written", why);
}

/* The lines of a replaced file show by themselves that all of them were synced. */
static bool
write_identity(struct record_file *file, int fd, const struct storing *storing)
{
	struct buffer line = {};
	bool written;

	json_decref(file->identity);
	file->identity = json_incref(storing->identity);
	if (file->identity == NULL)
		return true;
	file->first_kind = storing->bytes.length > 0 ? RECORD_REPLACED : RECORD_REPLACED_LAST;
	record_line_write_first(&line, file->first_kind, file->identity, 0);
	file->size = line.length + storing->bytes.length;
	file->noted = 0;
	written = write_all(fd, line.bytes, line.length);
	buffer_free(&line);
	return written;
}

static bool
write_new(struct record_file *file, int fd, const struct storing *storing, struct buffer *why)
{
	if (flock(fd, LOCK_EX | LOCK_NB) == -1)
		return failed(file, "what replaces it cannot be locked", why);
	if (ftruncate(fd, 0) == -1 || !write_identity(file, fd, storing) ||
	    !write_all(fd, storing->bytes.bytes, storing->bytes.length))
		return failed(file, "what replaces it cannot be written", why);
	if (!sync_fd(fd, fsync))
		return failed(file, "what replaces it cannot be synced", why);
	if (renameat(file->dir, file->temp, file->dir, file->name) == -1)
		return failed(file, "cannot be replaced", why);
	return true;
}

static bool
replace(struct record_file *file, const struct storing *storing, struct buffer *why)
{
	int fd = openat(file->dir, file->temp, O_RDWR | O_CREAT | O_CLOEXEC, 0666);

	if (fd == -1)
		return failed(file, "what replaces it cannot be opened", why);
	if (!write_new(file, fd, storing, why)) {
		remove_copy(file);
		close(fd);
		return false;
	}
	close(file->fd);
	file->fd = fd;
	file->is_empty = storing->identity == NULL && storing->bytes.length == 0;
	return sync_fd(file->dir, fsync) || failed(file, "the directory cannot be synced", why);
}

bool
record_file_store(struct record_file *file, const struct storing *storing, struct buffer *why)
{
	if (storing->cut.length > 0 && !save_cut(file, &storing->cut, why))
		return false;
	return storing->replace || file->is_empty ? replace(file, storing, why) : append(file, storing, why);
}

void
record_file_close(struct record_file *file)
{
	if (file == NULL)
		return;
	if (file->fd != -1)
		close(file->fd);
	if (file->dir != -1)
		close(file->dir);
	json_decref(file->identity);
	free(file->path);
	free(file->name);
	free(file->temp);
	free(file);
}
