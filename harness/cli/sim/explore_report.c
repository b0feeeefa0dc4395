/* `eddy sim --explore`: runs the search and prints its outcome. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/present/present.h"
#include "harness/search/explore/explore.h"
#include "memory.h"
#include "wanted.h"

static void
print_effort(const struct explored *explored)
{
	printf("%" PRIu64 " states, %" PRIu64 " paths, %" PRIu64
	       " choices, up to %d departures from the usual order, %.1f s: ",
	    explored->states, explored->runs, explored->steps, explored->delays, explored->seconds);
	switch (explored->end) {
	case EXPLORE_ALL:
		printf("complete within its bounds, and ");
		break;
	case EXPLORE_LIMIT:
		printf(interrupt_signal() != 0 ? "interrupted, and " : "ended at a limit, and ");
		break;
	case EXPLORE_FOUND:
		puts(explored->workload_failed ? "the workload failed" : "not valid");
		return;
	}
	if (explored->unknown > 0)
		printf("none is invalid, but %" PRIu64 " are unknown\n", explored->unknown);
	else if (explored->runs == 0)
		printf("unknown: no path has finished\n");
	else if (!explored->has_success)
		printf("unknown: no operation succeeded on any path. If the node is correct, give it more --ops\n");
	else
		printf("all %svalid\n", explored->end == EXPLORE_ALL ? "" : "were ");
}

static void
print_path(const struct explored *explored)
{
	struct buffer text = {0};

	for (int i = 0; i < explored->depth; i++) {
		text.length = 0;
		choice_write(&explored->path[i], &text);
		printf("%s%s", i > 0 ? ", " : "", buffer_string(&text));
	}
	printf("\n");
	buffer_free(&text);
}

/* A terminal gets the path only if it gets no screen. */
static void
explain_path(struct explored *explored, const struct options *options, struct record *record)
{
	const bool only_screen = present_is_only_screen(options);
	const struct choice_list path = {.items = explored->path, .count = (size_t)explored->depth};
	struct options one = explore_run_options(options);
	struct shown_run found;

	one.test.quiet = options->test.quiet;
	one.test.store = options->test.store;
	if (!only_screen)
		print_path(explored);
	if (!shown_run_init(&found, &one, SHOWN_FOUND))
		return;
	found.choices = &path;
	if (present_run(&found, record) == PRESENTED_NOTHING && only_screen)
		print_path(explored);
	shown_run_free(&found);
}

int
run_explore(const struct options *options, struct record *record)
{
	struct explored *explored;
	int status;

	if (run_refused(options))
		return EXIT_ARGUMENTS;
	explored = memory_zero(sizeof(*explored));
	explore(explored, options);
	print_effort(explored);
	status = verdict_exit_status(explored->unknown > 0 || !explored->has_success ? VERDICT_UNKNOWN : VERDICT_VALID);
	if (explored->workload_failed) {
		status = EXIT_CRASH;
	} else if (explored->end == EXPLORE_FOUND) {
		status = explored->status == 1 ? 1 : EXIT_CRASH;
		explain_path(explored, options, record);
	}
	fflush(stdout);
	free(explored);
	return status;
}
