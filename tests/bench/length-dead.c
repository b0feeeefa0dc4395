/*
 * How much memory the nodes hold at the time limit of a simulation: length-dead VICTIM FLAG...
 * The node with the index VICTIM dies early and stays dead; with -1 none does. Prints the largest node's heap in KiB.
 *
 * The resident set would mostly show eddy's history. So this counts what node_free() gives back to the allocator, and
 * harness/make/bench.mk has the linker wrap that function.
 */
#include <sys/param.h>

#include <err.h>
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#include "harness/options/options.h"
#include "harness/run/run.h"
#include "harness/run/spectator.h"

#define DEATH_S 5

struct probe {
	struct spectator spectator;
	struct world world;
	int victim;
};

static int64_t largest_heap;

void real_node_free(struct node *) __asm__("__real_node_free");
void measure_and_free(struct node *) __asm__("__wrap_node_free");

static int64_t
allocated(void)
{
	struct mallinfo2 heap = mallinfo2();

	return (int64_t)(heap.uordblks + heap.hblkhd);
}

void
measure_and_free(struct node *node)
{
	int64_t freed = allocated();

	real_node_free(node);
	freed -= allocated();
	largest_heap = MAX(largest_heap, freed);
}

static void
kill_victim(void *arg)
{
	struct probe *probe = arg;

	cluster_kill(probe->world.cluster, probe->victim);
}

static void
leave(void *arg)
{
	struct probe *probe = arg;

	probe->spectator.has_left = true;
	loop_stop(probe->world.loop);
}

/* The run ends under load, a second before its clients would stop. */
static void
ready(void *arg, const struct world *world)
{
	struct probe *probe = arg;

	probe->world = *world;
	if (probe->victim != -1)
		loop_after(world->loop, DEATH_S * S_NS, kill_victim, probe);
	loop_after(world->loop, (world->options->schedule.time_limit_s - 1) * S_NS, leave, probe);
}

static void
ignore_record(void *arg)
{
	(void)arg;
}

static void
ignore_remark(void *arg, enum remark_kind kind, struct remark_origin origin, const char *text, size_t length)
{
	(void)arg, (void)kind, (void)origin, (void)text, (void)length;
}

static void
ignore_timer(void *arg, const char *node, int64_t now, int64_t due)
{
	(void)arg, (void)node, (void)now, (void)due;
}

int
main(int argc, char *argv[])
{
	struct probe probe = {.spectator = {.ready = ready,
				  .recorded = ignore_record,
				  .remark = ignore_remark,
				  .timer = ignore_timer,
				  .arg = &probe,
				  .looks_away = true}};
	struct buffer error = {0};
	struct options options = {0};
	const char *wrong;
	struct run run;

	if (argc < 2)
		errx(2, "usage: length-dead VICTIM FLAG...");
	if (options_parse(&options, COMMAND_SIM, argc - 2, argv + 2, &error) != PARSE_OK)
		errx(2, "%s", buffer_string(&error));
	probe.victim = (int)strtonum(argv[1], -1, options.test.cluster.node_count - 1, &wrong);
	if (wrong != NULL)
		errx(2, "the victim's index is %s", wrong);
	options.test.spectator = &probe.spectator;
	run_test(&run, &options.test);
	if (!probe.spectator.has_left)
		errx(1, "the run of %s has ended early. %s", options.test.program_name, buffer_string(&run.report));
	printf("%ld\n", (long)(largest_heap / 1024));
	run_free(&run);
	options_free(&options);
	return 0;
}
