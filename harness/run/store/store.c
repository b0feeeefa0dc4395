/*
 * The directory of a run. It is created at the start, so that a run that
 * crashes leaves its logs and messages, too. A file that could not be written
 * completely is an error, never a silent gap.
 */
#include "store.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "harness/cluster/watchdog.h"
#include "harness/exit.h"
#include "harness/run/workload/workload.h"
#include "harness/vtime/withheld.h"
#include "memory.h"
#include "output_file.h"
#include "state_log.h"
#include "stored_facts.h"

/* Runs that begin in the same millisecond get later times; this many are tried. */
#define TIME_TRIES 1000

#define STREAM_BUFFER 262144 /* streams are written in pieces of this size */

/* The files that others write while the run goes on. */
enum stream { STREAM_MESSAGES, STREAM_STATES, STREAM_JEPSEN_LOG, STREAM_HISTORY_TXT, STREAMS };

static const char *const stream_names[STREAMS] = {[STREAM_MESSAGES] = "messages.jsonl",
    [STREAM_STATES] = STATE_LOG_FILE,
    [STREAM_JEPSEN_LOG] = "jepsen.log",
    [STREAM_HISTORY_TXT] = "history.txt"};

struct store {
	struct arena arena;
	const char *path;
	FILE *streams[STREAMS];
	char buffered[STREAMS][STREAM_BUFFER];
};

/* The last run of linked nodes that this process has stored. */
static struct {
	pid_t process;
	int folder;
} last_linked;

static char *noted_name; /* see store_note_names() */

/* ---- directories and links ---------------------------------------------------- */

/* Writes a time like Jepsen: 20260102T030405.678+0100, with Z for UTC. */
static void
format_time(char *text, size_t size, int64_t ms)
{
	time_t seconds = (time_t)(ms / 1000);
	struct tm tm;
	char zone[8];

	localtime_r(&seconds, &tm);
	strftime(zone, sizeof(zone), "%z", &tm);
	snprintf(text, size, "%04d%02d%02dT%02d%02d%02d.%03d%s", tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday,
	    tm.tm_hour, tm.tm_min, tm.tm_sec, (int)(ms % 1000), strcmp(zone, "+0000") == 0 ? "Z" : zone);
}

/* Creates a new directory <parent>/<time>/, and sets `name` to its last part. */
static bool
make_run_directory(struct store *store, const char *parent, char *name, size_t size, struct buffer *error)
{
	struct timespec now;
	int64_t ms;

	clock_gettime(CLOCK_REALTIME, &now);
	ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
	for (int i = 0; i < TIME_TRIES; i++) {
		format_time(name, size, ms + i);
		store->path = arena_printf(&store->arena, "%s/%s", parent, name);
		if (mkdir(store->path, 0777) == 0)
			return true;
		if (errno != EEXIST)
			break;
	}
	return output_complain(error, parent, name);
}

/* Replaces a symbolic link atomically: readers see the old one or the new one. */
static bool
point(struct arena *arena, const char *folder, const char *name, const char *target, struct buffer *error)
{
	const char *link = arena_printf(arena, "%s/%s", folder, name);
	const char *temporary = arena_printf(arena, "%s.%ld", link, (long)getpid());

	unlink(temporary);
	if (symlink(target, temporary) == 0 && rename(temporary, link) == 0)
		return true;
	output_complain(error, folder, name);
	unlink(temporary);
	return false;
}

bool
store_point_at(const struct test_options *options, const char *name, struct buffer *error)
{
	struct arena arena = {0};
	const char *parent = arena_printf(&arena, "%s/%s", options->store, options->workload->name);
	const char *target = arena_printf(&arena, "%s/%s", options->workload->name, name);
	const bool is_done = point(&arena, parent, "latest", name, error) &&
			     point(&arena, options->store, "latest", target, error) &&
			     point(&arena, options->store, "current", target, error);

	arena_free(&arena);
	return is_done;
}

void
store_note_names(char name[STORE_NAME_MAX])
{
	noted_name = name;
}

bool
store_cancel(const struct test_options *options, const char *name, struct buffer *error)
{
	struct arena arena = {0};
	const char *folder = arena_printf(&arena, "%s/%s/%s", options->store, options->workload->name, name);
	const bool is_done = output_text(folder, STORE_CANCELLED, "", error);

	arena_free(&arena);
	return is_done;
}

/* ---- opening -------------------------------------------------------------------- */

static bool
open_streams(struct store *store, struct buffer *error)
{
	for (int i = 0; i < STREAMS; i++) {
		if ((store->streams[i] = output_open(store->path, stream_names[i])) == NULL)
			return output_complain(error, store->path, stream_names[i]);
		setvbuf(store->streams[i], store->buffered[i], _IOFBF, STREAM_BUFFER);
	}
	return true;
}

static bool
write_variables(const struct store *store, struct buffer *error)
{
	FILE *file = output_open(store->path, STORE_VARIABLES);
	struct buffer names = {0};

	withheld_list(&names);
	if (file != NULL)
		fputs(buffer_string(&names), file);
	buffer_free(&names);
	return output_close(file, store->path, STORE_VARIABLES, error);
}

static bool
open_in(struct store *store, const struct test_options *options, struct buffer *error)
{
	struct arena *arena = &store->arena;
	const char *parent = arena_printf(arena, "%s/%s", options->store, options->workload->name);
	char time[STORE_NAME_MAX];

	if (!output_folder(parent, error) || !make_run_directory(store, parent, time, sizeof(time), error))
		return false;
	if (noted_name != NULL)
		strlcpy(noted_name, time, STORE_NAME_MAX);
	if (!server_is_simulated(&options->cluster.node) && !write_variables(store, error))
		return false;
	return output_folder(arena_printf(arena, "%s/node-logs", store->path), error) &&
	       store_point_at(options, time, error) && (options->results_only || open_streams(store, error));
}

struct store *
store_open(const struct test_options *options, struct buffer *error)
{
	struct store *store = memory_zero(sizeof(*store));

	if (!open_in(store, options, error)) {
		store_close(store);
		return NULL;
	}
	return store;
}

const char *
store_path(const struct store *store)
{
	return store->path;
}

FILE *
store_messages(struct store *store)
{
	return store->streams[STREAM_MESSAGES];
}

FILE *
store_states(struct store *store)
{
	return store->streams[STREAM_STATES];
}

FILE *
store_jepsen_log(struct store *store)
{
	return store->streams[STREAM_JEPSEN_LOG];
}

FILE *
store_history_txt(struct store *store)
{
	return store->streams[STREAM_HISTORY_TXT];
}

void
store_node_log(const struct store *store, const char *node, struct buffer *path)
{
	path->length = 0;
	buffer_printf(path, "%s/node-logs/%s.log", store->path, node);
}

/* ---- finishing -------------------------------------------------------------------- */

static bool
write_edn(const struct store *store, const char *name, const struct value *map, struct buffer *error)
{
	FILE *file = output_open(store->path, name);
	struct buffer text = {0};

	if (file != NULL) {
		edn_write_pretty(&text, map);
		buffer_append_char(&text, '\n');
		fwrite(text.bytes, 1, text.length, file);
		buffer_free(&text);
	}
	return output_close(file, store->path, name, error);
}

static bool
write_results(const struct store *store, const struct run *run, struct buffer *error)
{
	return write_edn(store, "results.edn", run->results, error) &&
	       output_json(store->path, "results.json", run->results, error);
}

static bool
write_crash(struct store *store, const struct run *run, struct buffer *error)
{
	const struct mishap *mishap = &run->mishap;
	const char *how = run->leak != NULL ? run->leak : mishap->how != NULL ? mishap->how : "";
	struct arena *arena = &store->arena;
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, "node",
	    run->leak == NULL && mishap->node != NULL ? value_string(arena, mishap->node) : &value_nil);
	value_put_string(arena, map, "how", value_string_n(arena, how, strcspn(how, "\n")));
	value_put_string(arena, map, "by-itself",
	    value_bool(mishap->ending.kind == ENDING_EXITED || mishap->ending.kind == ENDING_SIGNALLED));
	value_put_string(arena, map, "hung", value_bool(ending_is_endless_turn(mishap->ending.kind)));
	if (mishap->ending.kind == ENDING_EXITED)
		value_put_string(arena, map, "status", value_int(arena, mishap->ending.number));
	if (mishap->ending.kind == ENDING_NOT_STARTED)
		value_put_string(arena, map, "not-started", &value_true);
	if (mishap->ending.kind == ENDING_RACE)
		value_put_string(arena, map, "race", &value_true);
	if (run_exit_status(run) != EXIT_CRASH && run->signal == 0)
		value_put_string(arena, map, STORE_UNDECIDED, &value_true);
	value_put_string(arena, map, "operations", value_int(arena, (int64_t)run->history.count));
	return output_json(store->path, STORE_CRASH, map, error);
}

static bool
write_history(const struct store *store, const struct run *run, struct buffer *error)
{
	FILE *file = output_open(store->path, "history.edn");

	if (file != NULL)
		history_write(&run->history, file);
	return output_close(file, store->path, "history.edn", error);
}

static bool
close_stream(struct store *store, enum stream stream, struct buffer *error)
{
	FILE *file = store->streams[stream];

	store->streams[stream] = NULL;
	return file == NULL || output_close(file, store->path, stream_names[stream], error);
}

/* Runs in the handler of a signal, perhaps with a damaged heap. */
static void
withdraw_verdict(void)
{
	static const char *const verdicts[] = {
	    "results.edn", "results.json", STORED_FACTS_FILE, "test.json", "report.html", "../../index.html", NULL};
	static const char crash[] = "{\"node\":null,\"how\":\"eddy crashed after the run, perhaps since a linked node "
				    "had overwritten its memory\",\"by-itself\":true}\n";
	int file;

	if (last_linked.process != getpid())
		return;
	for (const char *const *name = verdicts; *name != NULL; name++)
		unlinkat(last_linked.folder, *name, 0);
	if ((file = openat(last_linked.folder, STORE_CRASH, O_WRONLY | O_CREAT | O_TRUNC, 0666)) != -1 &&
	    write(file, crash, sizeof(crash) - 1) == -1)
		unlinkat(last_linked.folder, STORE_CRASH, 0);
}

void
store_distrust(const struct store *store)
{
	if (last_linked.process != 0)
		close(last_linked.folder);
	last_linked.process = getpid();
	last_linked.folder = open(store->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	watchdog_on_crash(withdraw_verdict);
}

bool
store_facts(struct store *store, const struct run *run, const struct test_options *options, struct buffer *error)
{
	return run->results == NULL ||
	       write_edn(store, STORED_FACTS_FILE, stored_facts_of(&store->arena, run, options), error);
}

bool
store_finish(struct store *store, const struct run *run, struct buffer *error)
{
	return close_stream(store, STREAM_MESSAGES, error) && close_stream(store, STREAM_STATES, error) &&
	       write_history(store, run, error) && (run->results == NULL || write_results(store, run, error)) &&
	       output_json(store->path, MACHINE_STALLS_FILE, machine_stalls_value(&store->arena, run->stalls), error) &&
	       (!run->crashed || write_crash(store, run, error)) && close_stream(store, STREAM_JEPSEN_LOG, error) &&
	       close_stream(store, STREAM_HISTORY_TXT, error);
}

void
store_close(struct store *store)
{
	if (store == NULL)
		return;
	for (int i = 0; i < STREAMS; i++)
		if (store->streams[i] != NULL)
			fclose(store->streams[i]);
	arena_free(&store->arena);
	free(store);
}

const struct workload *
store_workload_of(const char *run)
{
	char *path = realpath(run, NULL), *slash;
	const struct workload *found = NULL;

	if (path != NULL && (slash = strrchr(path, '/')) != NULL) {
		*slash = '\0';
		slash = strrchr(path, '/');
		found = workload_find(slash != NULL ? slash + 1 : path);
	}
	free(path);
	return found;
}
