/* Makes the costs, or the traces, from the messages of a stored run. */
#include "why_costs.h"

#include <sys/stat.h>

#include <err.h>
#include <time.h>

#include "harness/exit.h"
#include "harness/os/trouble.h"
#include "harness/report/zipkin.h"
#include "harness/source/source.h"
#include "why_replay.h"

void
why_add_costs(struct screen *screen, struct explanation *e, const struct stored_run *run, const char *directory)
{
	const struct evidence evidence = stored_run_evidence(run);
	struct costs *costs = costs_make(&e->arena, &e->transcript, &evidence);
	struct scenario test = {0};

	if (run->trace.message_count > 0 && why_replay_prepare(&test, run, directory, (const char *const[]){NULL}))
		source_place_costs(&e->arena, costs, &test.options.test);
	scenario_free(&test);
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
