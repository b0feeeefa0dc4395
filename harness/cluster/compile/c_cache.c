/* Each step has a file, which appears whole or not at all. So several eddys need no lock. */
#include "c_cache.h"

#include <sys/param.h>
#include <sys/stat.h>

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "build_cache.h"
#include "c_inputs.h"
#include "harness/os/file_read.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"

#define FILE_BYTES_MIN (C_CACHE_BYTES / 4096) /* a smaller file counts as so large, which limits their number */

struct c_cache {
	const char *folder;    /* of the cache */
	const char *temporary; /* the last name of the build's folder, which is new each time; NULL: there is none */
	uint64_t key;          /* of the last step */
	uint64_t edition;      /* the c_inputs_edition() from which the keys follow */
	const char *skipped;   /* the commands that a later step may need, joined for the shell; NULL: none */
	bool is_trimmed;
};

enum part { PART_SAID, PART_ANSWER, PART_OUTPUT, PARTS };

/* In a file, the parts follow it. */
struct head {
	uint64_t digest; /* of the key and the parts */
	uint64_t lengths[PARTS];
};

void
c_cache_begin(struct c_program *p, const char *folder)
{
	const uint64_t edition = c_inputs_edition(p), inputs = c_inputs_digest(p);
	const char *entry = build_cache_path(p->arena, "steps", "");

	if (inputs == C_INPUTS_UNKNOWN)
		return;
	p->cache = arena_alloc(p->arena, sizeof(*p->cache));
	*p->cache = (struct c_cache){.folder = arena_copy(p->arena, entry, (size_t)(strrchr(entry, '/') + 1 - entry)),
	    .temporary = folder != NULL ? strrchr(folder, '/') : NULL,
	    .key = inputs,
	    .edition = edition};
}

/* ---- files ----------------------------------------------------------------- */

static const char *
path_of_step(const struct c_program *p)
{
	return arena_printf(p->arena, "%s%016" PRIx64, p->cache->folder, p->cache->key);
}

static struct head
head_of(uint64_t key, const struct buffer parts[PARTS])
{
	struct head head = {.digest = key};

	for (int i = 0; i < PARTS; i++) {
		head.digest = digest_bytes(head.digest, parts[i].bytes, parts[i].length);
		head.lengths[i] = parts[i].length;
	}
	return head;
}

/* Several users may share the cache's folder. What another one could have written does not count. */
static bool
is_private(const struct stat *file)
{
	return file->st_uid == geteuid() && (file->st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

static bool
read_step(const struct c_program *p, struct buffer parts[PARTS])
{
	FILE *file = fopen(path_of_step(p), "re");
	struct stat status;
	struct head head;
	bool is_good;

	if (file == NULL)
		return false;
	is_good = fstat(fileno(file), &status) == 0 && is_private(&status) && fread(&head, sizeof(head), 1, file) == 1;
	for (int i = 0; is_good && i < PARTS; i++)
		is_good = head.lengths[i] == 0 || file_read_stream(&parts[i], file, (size_t)head.lengths[i]);
	if ((is_good = is_good && head_of(p->cache->key, parts).digest == head.digest))
		futimens(fileno(file), NULL);
	fclose(file);
	return is_good;
}

struct entry {
	const char *path;
	time_t used;
	off_t bytes;
};

static int
by_last_use(const void *a, const void *b)
{
	const time_t first = ((const struct entry *)a)->used, second = ((const struct entry *)b)->used;

	return (first < second) - (first > second);
}

static void
trim(struct arena *arena, const char *folder)
{
	char **paths = listing_paths(arena, folder, "*");
	struct entry *entries;
	struct stat status;
	size_t count = 0;
	off_t bytes = 0;

	while (paths[count] != NULL)
		count++;
	entries = arena_zero(arena, (count + 1) * sizeof(*entries));
	for (size_t i = 0; i < count; i++)
		if (lstat(entries[i].path = paths[i], &status) == 0)
			entries[i] = (struct entry){paths[i], status.st_mtime, MAX(status.st_size, FILE_BYTES_MIN)};
	qsort(entries, count, sizeof(*entries), by_last_use);
	for (size_t i = 0; i < count; i++)
		if ((bytes += entries[i].bytes) > C_CACHE_BYTES)
			unlink(entries[i].path);
}

/* Closes the descriptor, which may be -1. */
static bool
write_parts(int fd, const struct buffer *parts, int count)
{
	bool is_written = fd != -1;

	for (int i = 0; is_written && i < count; i++)
		is_written =
		    write(fd, parts[i].length > 0 ? parts[i].bytes : "", parts[i].length) == (ssize_t)parts[i].length;
	return fd != -1 && close(fd) == 0 && is_written;
}

static void
write_step(const struct c_program *p, const struct buffer parts[PARTS])
{
	struct c_cache *cache = p->cache;
	struct head head = head_of(cache->key, parts);
	struct buffer all[1 + PARTS] = {{.bytes = (char *)&head, .length = sizeof(head)}};
	char *unfinished = arena_printf(p->arena, "%sXXXXXX", cache->folder);
	struct stat folder;

	if (!build_cache_make_parents(p->arena, unfinished) || stat(cache->folder, &folder) == -1 ||
	    !is_private(&folder))
		return;
	if (!cache->is_trimmed)
		trim(p->arena, cache->folder);
	cache->is_trimmed = true;
	memcpy(all + 1, parts, PARTS * sizeof(*parts));
	if (!write_parts(mkstemp(unfinished), all, 1 + PARTS) || rename(unfinished, path_of_step(p)) == -1)
		unlink(unfinished);
}

/* ---- steps ----------------------------------------------------------------- */

static uint64_t
next_key(const struct c_cache *cache, const struct c_step *step)
{
	const char *rest = step->command;
	uint64_t key = step->input != NULL ? digest_bytes(cache->key, step->input, strlen(step->input)) : cache->key;

	for (const char *at; cache->temporary != NULL && (at = strstr(rest, cache->temporary)) != NULL;
	     rest = at + strlen(cache->temporary))
		key = digest_bytes(key, rest, (size_t)(at - rest));
	return digest_bytes(key, rest, strlen(rest));
}

static int
run(const struct c_program *p, const struct tool *tool, const struct c_step *step)
{
	if (step->answer != NULL)
		return tool_ask(tool, step->command, step->problem, p->arena, step->answer);
	return tool_run(tool, step->command, step->problem);
}

/* Like a linker, it replaces the output and never writes into it. */
static bool
recall(const struct c_program *p, const struct tool *tool, const struct c_step *step, struct buffer parts[PARTS])
{
	struct c_cache *cache = p->cache;

	if (!read_step(p, parts))
		return false;
	if (step->output != NULL) {
		unlink(step->output);
		if (!write_parts(
			open(step->output, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0777), &parts[PART_OUTPUT], 1))
			return false;
	}
	if (step->answer != NULL)
		*step->answer = arena_copy(p->arena, buffer_string(&parts[PART_ANSWER]), parts[PART_ANSWER].length);
	else if (step->output == NULL)
		cache->skipped =
		    arena_printf(p->arena, "%s(%s) && ", cache->skipped != NULL ? cache->skipped : "", step->command);
	tool_repeat(tool, &parts[PART_SAID]);
	return true;
}

static int
catch_up(const struct c_program *p, struct tool tool)
{
	const char *skipped = p->cache->skipped;

	if (skipped == NULL)
		return 0;
	p->cache->skipped = NULL;
	return tool_run(&tool, arena_printf(p->arena, "{ %s:; } 2>/dev/null", skipped), "no longer compiles");
}

/* The compiler may have seen another program than the key stands for, if the user has saved a file meanwhile. */
static int
run_and_remember(const struct c_program *p, struct tool tool, const struct c_step *step, struct buffer parts[PARTS])
{
	int status = catch_up(p, tool);

	for (int i = 0; i < PARTS; i++)
		parts[i].length = 0;
	tool.said = &parts[PART_SAID];
	if (status != 0 || (status = run(p, &tool, step)) != 0 || c_inputs_edition(p) != p->cache->edition)
		return status;
	if (step->answer != NULL)
		buffer_append_string(&parts[PART_ANSWER], *step->answer);
	if (step->output == NULL || file_read(&parts[PART_OUTPUT], step->output, FILE_READ_ALL))
		write_step(p, parts);
	return 0;
}

int
c_cache_take(const struct c_program *p, const struct tool *tool, struct c_step step)
{
	struct buffer parts[PARTS] = {0};
	int status = 0;

	if (step.answer != NULL)
		*step.answer = arena_zero(p->arena, 1);
	if (p->cache == NULL)
		return run(p, tool, &step);
	p->cache->key = next_key(p->cache, &step);
	if (!recall(p, tool, &step, parts) && (status = run_and_remember(p, *tool, &step, parts)) != 0)
		p->cache->key = digest_number(p->cache->key, (uint64_t)status);
	for (int i = 0; i < PARTS; i++)
		buffer_free(&parts[i]);
	return status;
}
