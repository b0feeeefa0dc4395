/* Makes the costs, or the traces, from the messages of a stored run. */
#include "why_costs.h"

#include <sys/stat.h>

#include <err.h>
#include <limits.h>
#include <stdlib.h>
#include <time.h>

#include "harness/exit.h"
#include "harness/options/options.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/report/zipkin.h"
#include "harness/scenario/stored_test.h"
#include "harness/shell/shell_words.h"
#include "harness/source/source.h"

/* Returns whether the program can run. A node that is linked in may need another eddy, which gets this command. */
static bool
build(struct arena *arena, struct options *options, const char *path, const struct workload *workload)
{
	struct shell_words *words = shell_words_new(arena);
	char *const *const typed = os_arguments;
	int status;

	shell_words_add_flag(words, os_arguments[0], "why");
	if (stored_run_workload(workload->name) == workload)
		shell_words_add_flag(words, "-w", workload->name);
	shell_words_add(words, path);
	os_arguments = words->items;
	status = options_build(options);
	os_arguments = typed;
	return status == 0;
}

/* A folder that has come from elsewhere may name any command, so only a run that this user made is replayed. */
static void
find_places(struct arena *arena, struct costs *costs, const struct stored_run *run, const char *directory)
{
	struct scenario test = {0};
	struct buffer error = {0};
	char path[PATH_MAX];

	if (stored_run_is_own(run, directory) && realpath(directory, path) != NULL &&
	    stored_test_read(&test, run->replay, &error) && build(arena, &test.options, path, run->workload))
		source_place_costs(arena, costs, &test.options.test);
	scenario_free(&test);
	buffer_free(&error);
}

void
why_add_costs(struct screen *screen, struct explanation *e, const struct stored_run *run, const char *directory)
{
	const struct evidence evidence = stored_run_evidence(run);
	struct costs *costs = costs_make(&e->arena, &e->transcript, &evidence);

	if (run->trace.message_count > 0)
		find_places(&e->arena, costs, run, directory);
	screen_add_costs(screen, costs, COSTS_MESSAGES_FIRST);
}

int
why_export(const struct stored_run *run, const char *directory, const char *path)
{
	struct arena arena = {0};
	struct transcript transcript;
	struct stat status;
	struct zipkin_counts counts;
	int64_t end_s;
	FILE *out;

	if (run->trace.message_count == 0) {
		warnx("%s has no messages, so there are no traces. Repeat the run without --results-only", directory);
		return 1;
	}
	if ((out = fopen(path, "we")) == NULL) {
		warn("--zipkin %s", path);
		return EXIT_ARGUMENTS;
	}
	end_s = stat(arena_printf(&arena, "%s/history.edn", directory), &status) == 0 ? status.st_mtime : time(NULL);
	transcript = transcript_make(&arena, stored_run_evidence(run).history, &run->trace);
	counts = zipkin_write(&transcript, end_s * 1000000, out);
	if ((ferror(out) | fclose(out)) != 0)
		trouble_err("%s", path);
	printf("%s has %s with %s%s.\n", path, words_count(&arena, counts.traces, "trace"),
	    words_count(&arena, counts.spans, "span"),
	    trace_is_whole(&run->trace) ? "" : ", but not all messages of the run could be read");
	arena_free(&arena);
	return 0;
}
