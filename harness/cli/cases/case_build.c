/* The build is a job like the runs, so a signal ends it with them, and a run that must be alone waits for it. */
#include "case_build.h"

#include <stdio.h>

#include "harness/os/file_read.h"
#include "harness/run/workload/registry.h"
#include "harness/shell/shell_words.h"

#define OUTPUT_MAX ((size_t)1 << 20)

struct job *
case_build_add(struct pool *pool, const char *command, const char *directory, struct arena *arena)
{
	struct job *build = arena_zero(arena, sizeof(*build));
	struct shell_words *words = shell_words_new(arena);

	shell_words_add(words, "sh");
	shell_words_add_flag(words, "-c", command);
	build->argv = words->items;
	build->output = arena_printf(arena, "%s/build-output", directory);
	build->limit_ms = INT64_MAX;

	/* It begins first, or a run that fills the pool could keep it waiting. */
	for (size_t i = pool->count++; i > 0; i--) {
		struct case_run *run = pool->jobs[i - 1]->arg;

		if (registry_find(run->test->node) == NULL)
			run->job.after = build;
		pool->jobs[i] = &run->job;
	}
	pool->jobs[0] = build;
	return build;
}

void
case_build_ended(struct pool *pool, const struct job *build, struct case_run_options *options, struct arena *arena)
{
	struct buffer output = {0};

	file_read_end(&output, build->output, OUTPUT_MAX);
	fflush(stdout);
	fputs(buffer_string(&output), stderr);
	buffer_free(&output);
	remove(build->output);

	options->eddy = arena_printf(arena, "%s/eddy", options->bin_dir);
	for (size_t i = 0; i < pool->count; i++)
		if (pool->jobs[i]->after == build)
			case_run_build(pool->jobs[i]->arg);
}
