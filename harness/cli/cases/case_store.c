/* Creates and removes the folders of batches. A batch lists the runs that may be removed only when it has ended. */
#include "case_store.h"

#include <sys/stat.h>

#include <err.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/run/store/output_file.h"
#include "harness/value/listing.h"

/* What Windows and GitHub's upload-artifact refuse in the name of a file. */
#define NOT_IN_NAMES "\"*/:<>?\\|"

#define NOTE     "prunable" /* a file in a batch, with a line "/BATCH/RUN" for each run */
#define NOTE_MAX ((size_t)1 << 20)

/* ---- creating ---------------------------------------------------------------- */

static const char *
make_directory(const char *path)
{
	if (mkdir(path, 0777) == -1 && errno != EEXIST)
		err(EXIT_CRASH, "%s", path);
	return path;
}

const char *
case_store_create(struct arena *arena, const char *store)
{
	const char *tmp = getenv("TMPDIR");
	char stamp[32], path[PATH_MAX], *batch;
	time_t now = time(NULL);

	if (store != NULL) {
		make_directory(store);
		make_directory(arena_printf(arena, "%s/cases", store));
		strftime(stamp, sizeof(stamp), "%Y%m%dT%H%M%S", localtime(&now));
		batch = arena_printf(arena, "%s/cases/%s.XXXXXX", store, stamp);
	} else {
		batch = arena_printf(arena, "%s/eddy-cases.XXXXXX", tmp != NULL ? tmp : "/tmp");
	}
	if (mkdtemp(batch) == NULL || realpath(batch, path) == NULL)
		err(EXIT_CRASH, "%s", batch);
	return arena_copy(arena, path, strlen(path));
}

/* A dash replaces the colon of "broken:NAME", and its like. */
const char *
case_store_add(struct arena *arena, const char *batch, size_t number, const struct test_case *c)
{
	char *name = arena_printf(arena, "%02zu-%s-%s", number, c->workload, c->node);

	for (char *at = name; (at = strpbrk(at, NOT_IN_NAMES)) != NULL;)
		*at = '-';
	return make_directory(arena_printf(arena, "%s/%s", batch, name));
}

/* ---- removing ---------------------------------------------------------------- */

static bool
is_later(struct timespec time, struct timespec than)
{
	return time.tv_sec != than.tv_sec ? time.tv_sec > than.tv_sec : time.tv_nsec > than.tv_nsec;
}

/* Follows no link. It leaves the files that have changed after `until`, unless that is NULL, and their folders. */
static void
remove_tree(const char *path, const struct timespec *until)
{
	struct arena arena = {0};
	struct stat status;

	if (lstat(path, &status) == -1)
		return;
	if (S_ISDIR(status.st_mode)) {
		for (char **name = listing_names(&arena, path); name != NULL && *name != NULL; name++)
			remove_tree(arena_printf(&arena, "%s/%s", path, *name), until);
		rmdir(path);
	} else if (until == NULL || !is_later(status.st_ctim, *until)) {
		unlink(path);
	}
	arena_free(&arena);
}

void
case_store_remove(const char *batch)
{
	remove_tree(batch, NULL);
}

/* The note only chooses among the names in the batch, so it cannot lead anywhere else. */
static void
prune_batch(struct arena *arena, const char *batch)
{
	const char *note = arena_printf(arena, "%s/" NOTE, batch);
	struct buffer lines = {0};
	struct stat status;
	bool is_pruned = false;

	if (lstat(batch, &status) == -1 || !S_ISDIR(status.st_mode) || lstat(note, &status) == -1 ||
	    !S_ISREG(status.st_mode))
		return;
	file_read(&lines, note, NOTE_MAX);
	for (char **run = listing_names(arena, batch); run != NULL && *run != NULL; run++) {
		if (strstr(buffer_string(&lines), arena_printf(arena, "%s/%s\n", strrchr(batch, '/'), *run)) == NULL)
			continue;
		remove_tree(arena_printf(arena, "%s/%s", batch, *run), &status.st_mtim);
		is_pruned = true;
	}
	if (is_pruned) {
		unlink(note);
		rmdir(batch);
	}
	buffer_free(&lines);
}

void
case_store_prune(struct arena *arena, const char *batch, const struct case_table *table)
{
	const size_t parent_length = (size_t)(strrchr(batch, '/') - batch);
	struct buffer lines = {0}, error = {0};

	for (char **other = listing_paths(arena, arena_copy(arena, batch, parent_length), "/*"); *other != NULL;
	     other++)
		prune_batch(arena, *other);

	for (const struct row *row = table->rows; row < table->rows + table->count; row++)
		for (size_t i = 0; i < row->count; i++)
			if (case_row_passed(row) && case_table_passed(table, row, row->runs[i]))
				buffer_printf(&lines, "%s\n", row->runs[i]->directory + parent_length);
	if (lines.length > 0 && !output_text(batch, NOTE, buffer_string(&lines), &error))
		warnx("%s", buffer_string(&error));
	buffer_free(&lines);
	buffer_free(&error);
}
