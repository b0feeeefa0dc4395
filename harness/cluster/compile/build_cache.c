/*
 * Keeps built programs, and removes old ones. An eddy holds a shared lock on each program and folder that it uses. The
 * system drops the lock, however that eddy ends.
 */
#include "build_cache.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/os/workdir.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"
#include "tool.h"

#define PROGRAM "node-" /* and the digest of its contents */
#define LOCK    "lock"

#define ENTRY_BYTES_MIN 4096 /* a smaller file counts as so large, which limits their number */

static const char *
folder_of_part(struct arena *arena, const char *part)
{
	const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");

	if (cache == NULL || cache[0] != '/')
		cache = arena_printf(arena, "%s/.cache", home != NULL && home[0] == '/' ? home : "");
	return arena_printf(arena, "%s/eddy/%s", cache, part);
}

const char *
build_cache_path(struct arena *arena, const char *part, const char *path)
{
	return arena_printf(arena, "%s/%016" PRIx64, folder_of_part(arena, part), digest_bytes(0, path, strlen(path)));
}

bool
build_cache_make_parents(struct arena *arena, const char *path)
{
	for (const char *slash = path; (slash = strchr(slash + 1, '/')) != NULL;)
		if (mkdir(arena_copy(arena, path, (size_t)(slash - path)), 0700) == -1 && errno != EEXIST)
			return false;
	return true;
}

/* ---- its size ---------------------------------------------------------------- */

struct entry {
	const char *path;
	time_t used;
	off_t bytes;
};

static off_t
bytes_of(struct arena *arena, const char *path, const struct stat *status)
{
	char **names = S_ISDIR(status->st_mode) ? listing_names(arena, path) : NULL;
	off_t bytes = MAX(status->st_size, ENTRY_BYTES_MIN);
	struct stat inner;

	for (const char *inside; names != NULL && *names != NULL; names++)
		if (lstat(inside = arena_printf(arena, "%s/%s", path, *names), &inner) == 0)
			bytes += bytes_of(arena, inside, &inner);
	return bytes;
}

static int
by_last_use(const void *a, const void *b)
{
	const time_t first = ((const struct entry *)a)->used, second = ((const struct entry *)b)->used;

	return (first < second) - (first > second);
}

static void
remove_entry(const char *path)
{
	const int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (folder == -1) {
		unlink(path);
		return;
	}
	if (flock(folder, LOCK_EX | LOCK_NB) == 0)
		workdir_remove(path);
	close(folder);
}

void
build_cache_trim(const char *part, off_t bytes)
{
	struct arena arena = {0};
	char **paths = listing_paths(&arena, folder_of_part(&arena, part), "/*");
	struct entry *entries;
	struct stat status;
	size_t count = 0;

	while (paths[count] != NULL)
		count++;
	entries = arena_zero(&arena, (count + 1) * sizeof(*entries));
	for (size_t i = 0; i < count; i++)
		if (lstat(entries[i].path = paths[i], &status) == 0)
			entries[i] = (struct entry){paths[i], status.st_mtime, bytes_of(&arena, paths[i], &status)};
	qsort(entries, count, sizeof(*entries), by_last_use);
	for (size_t i = 0; i < count; i++)
		if ((bytes -= entries[i].bytes) < 0)
			remove_entry(entries[i].path);
	arena_free(&arena);
}

/* ---- builds ------------------------------------------------------------------ */

/* Returns whether the folder can be written. Another eddy may remove it before this one has its lock. */
static bool
hold_folder(struct arena *arena, const char *path)
{
	const char *lock = arena_printf(arena, "%s/" LOCK, path);
	int folder, file;

	if (!build_cache_make_parents(arena, lock) || (folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) == -1)
		return false;
	if (flock(folder, LOCK_SH) == 0 && access(path, W_OK) == 0 &&
	    (file = openat(folder, LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600)) != -1) {
		futimens(folder, NULL);
		close(file);
		return true;
	}
	close(folder);
	return false;
}

const char *
build_cache_folder(struct arena *arena, const char *source, const char *kind)
{
	const char *folder = arena_printf(arena, "%s-%s", build_cache_path(arena, "built", source), kind);
	struct buffer error = {0};
	char *temporary;

	if (hold_folder(arena, folder))
		return folder;
	if ((temporary = workdir_new(&error)) == NULL)
		tool_fail(-1, "%s", buffer_string(&error));
	folder = temporary != NULL ? arena_printf(arena, "%s", temporary) : NULL;
	free(temporary);
	buffer_free(&error);
	return folder;
}

int
build_cache_lock(struct arena *arena, const char *folder)
{
	const char *path = arena_printf(arena, "%s/" LOCK, folder);
	const int lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	if (lock == -1 || flock(lock, LOCK_EX) == -1)
		trouble_err("%s", path);
	return lock;
}

static void
remove_unused(const char *path)
{
	DIR *folder = opendir(path);
	const struct dirent *entry;
	int file;

	if (folder == NULL)
		return;
	while ((entry = readdir(folder)) != NULL) {
		if (strncmp(entry->d_name, PROGRAM, strlen(PROGRAM)) != 0 ||
		    (file = openat(dirfd(folder), entry->d_name, O_RDONLY | O_CLOEXEC)) == -1)
			continue;
		if (flock(file, LOCK_EX | LOCK_NB) == 0)
			unlinkat(dirfd(folder), entry->d_name, 0);
		close(file);
	}
	closedir(folder);
}

static bool
has_contents(const char *path, const struct buffer *contents)
{
	struct buffer found = {0};
	const bool has = os_is_program(path) && file_read(&found, path, FILE_READ_ALL) &&
			 found.length == contents->length &&
			 memcmp(buffer_string(&found), contents->bytes, found.length) == 0;

	buffer_free(&found);
	return has;
}

/* It is a copy, since Cargo's output is a link to a file that Cargo trusts. */
static void
write_program(struct arena *arena, const char *path, const struct buffer *contents)
{
	const char *draft = arena_printf(arena, "%s.new", path);
	const int file = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755);

	if (file == -1 || write(file, contents->bytes, contents->length) != (ssize_t)contents->length ||
	    close(file) == -1 || rename(draft, path) == -1)
		trouble_err("%s", path);
}

/* An equal file stays, since another eddy may have a lock on it. */
const char *
build_cache_keep(struct arena *arena, const char *folder, const char *output)
{
	struct buffer contents = {0};
	const char *program;
	int held;

	if (!file_read(&contents, output, FILE_READ_ALL))
		trouble_err("%s", output);
	program =
	    arena_printf(arena, "%s/" PROGRAM "%016" PRIx64, folder, digest_bytes(0, contents.bytes, contents.length));
	if (!has_contents(program, &contents))
		write_program(arena, program, &contents);
	buffer_free(&contents);
	if ((held = open(program, O_RDONLY | O_CLOEXEC)) == -1 || flock(held, LOCK_SH) == -1)
		trouble_err("%s", program);
	futimens(held, NULL); /* it may be an earlier build with the same bytes, and so older than its source */
	remove_unused(folder);
	return program;
}
