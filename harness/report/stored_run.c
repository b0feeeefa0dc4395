/* Reads the files of a run in the store. */
#include "stored_run.h"

#include <sys/stat.h>

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/compile/build_cache.h"
#include "harness/explain/words.h"
#include "harness/maelstrom/maelstrom_run.h"
#include "harness/os/file_read.h"
#include "harness/run/outside/outside.h"
#include "harness/run/store/store.h"
#include "harness/shell/variables.h"
#include "harness/source/source.h"
#include "harness/value/digest.h"
#include "harness/value/value_file.h"
#include "memory.h"

const struct workload *
stored_run_workload(const char *name)
{
	const struct workload *const *w = workloads;

	if (outside_is_folder(name))
		return outside_stored();
	while (*w != NULL && strcmp((*w)->name, name) != 0)
		w++;
	return *w;
}

/* Calls read() with one of the run's files. */
static bool
read_file(struct stored_run *run, const char *directory, const char *name,
    bool (*read)(struct stored_run *, FILE *, struct buffer *), struct buffer *error)
{
	struct buffer path = {0}, why = {0};
	FILE *file;
	bool good = false;

	buffer_printf(&path, "%s/%s", directory, name);
	file = fopen(buffer_string(&path), "re");
	if (file == NULL)
		buffer_printf(&why, "%s", strerror(errno));
	else
		good = read(run, file, &why);
	if (file != NULL)
		fclose(file);
	if (!good)
		buffer_printf(error, "%s: %s", buffer_string(&path), buffer_string(&why));
	buffer_free(&path);
	buffer_free(&why);
	return good;
}

static bool
read_history(struct stored_run *run, FILE *file, struct buffer *error)
{
	if (run->workload != NULL && run->workload->client.replies_grow)
		return history_read_growing(&run->history, file, &run->trace.pool.pieces, error);
	return history_read(&run->history, file, error);
}

static bool
read_messages(struct stored_run *run, FILE *file, struct buffer *error)
{
	return trace_read(&run->trace, file, error);
}

static bool
read_cause(struct stored_run *run, FILE *file, struct buffer *)
{
	struct buffer text = {0};

	file_read_stream(&text, file, FILE_READ_ALL);
	run->cause = arena_copy(&run->history.arena, text.bytes, text.length);
	buffer_free(&text);
	return true;
}

static bool
read_results(struct stored_run *run, FILE *file, struct buffer *error)
{
	struct buffer text = {0};
	const char *cursor, *why = "it is empty";

	file_read_stream(&text, file, FILE_READ_ALL);
	cursor = text.bytes;
	run->results = edn_read(&run->history.arena, &cursor, text.bytes + text.length, &why);
	buffer_free(&text);
	if (run->results != NULL && run->results->type != VALUE_MAP) {
		run->results = NULL;
		why = "it is not a map of results";
	}
	if (run->results == NULL)
		buffer_append_string(error, why != NULL ? why : "it is empty");
	return run->results != NULL;
}

static bool
is_missing(struct stored_run *run, const char *directory, const char *name)
{
	return access(arena_printf(&run->history.arena, "%s/%s", directory, name), F_OK) != 0;
}

/* The history stays that of the other run, which has pointers into it. Only its arena is this run's own. */
static bool
read_of_maelstrom(struct stored_run *run, const char *directory, const struct workload *workload, struct buffer *error)
{
	struct maelstrom_run *m = run->maelstrom = memory_alloc(sizeof(*m));
	const struct arena own = run->history.arena;

	if (!maelstrom_run_read(m, directory, workload, error))
		return false;
	maelstrom_run_judge(m);
	maelstrom_run_trace(m, &run->trace);
	run->workload = m->run.workload;
	run->results = m->run.results;
	run->history = m->run.history;
	run->history.arena = own;
	return true;
}

bool
stored_run_read(struct stored_run *run, const char *directory, const struct workload *workload, struct buffer *error)
{
	if (maelstrom_run_is_in(directory))
		return read_of_maelstrom(run, directory, workload, error);
	run->workload = workload != NULL ? workload : store_workload_of(directory);
	if (!read_file(run, directory, "history.edn", read_history, error))
		return false;
	if (!is_missing(run, directory, STORE_CRASH))
		run->results = value_collection(&run->history.arena, VALUE_MAP);
	else if (!read_file(run, directory, "results.edn", read_results, error))
		return false;
	run->replay = value_file_map(&run->history.arena, directory, STORED_REPLAY);
	run->source = value_file_map(&run->history.arena, directory, SOURCE_FILE);
	run->is_slow = value_get(value_file_map(&run->history.arena, directory, "test.json"), STORED_SLOW_KEY) != NULL;
	if (outside_has_judged(run->results))
		run->workload = outside_stored();
	if (run->workload == NULL) {
		buffer_printf(error, "%s: the folder above is not named after a workload: name it with -w", directory);
		return false;
	}
	return (is_missing(run, directory, "messages.jsonl") ||
		   read_file(run, directory, "messages.jsonl", read_messages, error)) &&
	       (is_missing(run, directory, STORED_CAUSE) || read_file(run, directory, STORED_CAUSE, read_cause, error));
}

void
stored_run_free(struct stored_run *run)
{
	if (run->maelstrom != NULL) {
		run->history = (struct history){.arena = run->history.arena};
		maelstrom_run_free(run->maelstrom);
		free(run->maelstrom);
	}
	history_free(&run->history);
	trace_free(&run->trace);
	*run = (struct stored_run){0};
}

/* Returns where the cache has its proof for a folder's STORED_REPLAY, or NULL if the folder is not this user's. */
static const char *
proof_path(struct arena *arena, const char *directory)
{
	struct stat status;

	if (stat(directory, &status) == -1 || status.st_uid != geteuid())
		return NULL;
	return build_cache_path(arena, "runs", arena_printf(arena, "/%" PRIuMAX, (uintmax_t)status.st_ino));
}

/* Returns what the cache keeps of a replay: its texts without the values of variables, and a digest of the whole. */
static const char *
proof_of(struct arena *arena, const struct value *replay)
{
	struct buffer whole = {0}, proof = {0};

	json_write(&whole, replay);
	buffer_printf(&proof, "%016" PRIx64 "\n", digest_bytes(0, whole.bytes, whole.length));
	buffer_free(&whole);
	for (size_t i = 1; i < replay->count; i += 2)
		if (replay->items[i]->type == VALUE_STRING)
			buffer_printf(&proof, "%s\n", variables_hide(arena, replay->items[i]->text));
	return words_take(arena, &proof);
}

void
stored_run_note_own(const struct value *replay, const char *directory)
{
	struct arena arena = {0};
	const char *path = proof_path(&arena, directory);
	FILE *out;

	if (path != NULL && build_cache_make_parents(&arena, path) && (out = fopen(path, "we")) != NULL) {
		fputs(proof_of(&arena, replay), out);
		fclose(out);
		build_cache_trim("runs", BUILD_CACHE_NOTES_BYTES);
	}
	arena_free(&arena);
}

bool
stored_run_is_own(const struct stored_run *run, const char *directory)
{
	struct arena arena = {0};
	struct buffer noted = {0};
	const char *path = proof_path(&arena, directory);
	const bool is_own = run->replay != NULL && path != NULL && file_read(&noted, path, FILE_READ_ALL) &&
			    strcmp(buffer_string(&noted), proof_of(&arena, run->replay)) == 0;

	buffer_free(&noted);
	arena_free(&arena);
	return is_own;
}

struct evidence
stored_run_evidence(const struct stored_run *run)
{
	static struct op none[1];
	static const struct history empty = {.ops = none}; /* loops add the count to `ops`, which must not be NULL */

	return (struct evidence){.explainer = &run->workload->checker.explain,
	    .history = run->history.count > 0 ? &run->history : &empty,
	    .results = run->results,
	    .check = run->maelstrom != NULL ? &run->maelstrom->options.test.check : NULL,
	    .refusals = run->workload->liveness.answers,
	    .is_slow = run->is_slow,
	    .is_real = run->replay == NULL};
}
