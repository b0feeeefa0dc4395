/* Draws the nodes that a fault affects, as Jepsen does, and partitions. */
#include <stdlib.h>

#include "fault.h"

/* How a set of nodes is chosen (jepsen.nemesis.combined/node-specs). */
enum spec { SPEC_ANY, SPEC_ONE, SPEC_MINORITY_THIRD, SPEC_MINORITY, SPEC_MAJORITY, SPEC_ALL };
#define SPECS 6

static const char *const spec_names[SPECS] = {
    [SPEC_ANY] = NULL,
    [SPEC_ONE] = "one",
    [SPEC_MINORITY_THIRD] = "minority-third",
    [SPEC_MINORITY] = "minority",
    [SPEC_MAJORITY] = "majority",
    [SPEC_ALL] = "all",
};

/* Returns how many nodes a spec selects. It may be none: a minority of one node, or less than a third of three. */
static int
spec_size(enum spec spec, int n, struct random *random)
{
	switch (spec) {
	case SPEC_ANY:
		return 1 + (int)random_below(random, (uint64_t)n);
	case SPEC_ONE:
		return 1;
	case SPEC_MINORITY_THIRD:
		return (n - 1) / 3;
	case SPEC_MINORITY:
		return n / 2;
	case SPEC_MAJORITY:
		return n / 2 + 1;
	case SPEC_ALL:
		break;
	}
	return n;
}

static int
compare_ints(const void *a, const void *b)
{
	int x = *(const int *)a, y = *(const int *)b;

	return (x > y) - (x < y);
}

/* Returns `count` random nodes of n, by ascending index. The caller frees the array. */
static int *
choose(int n, int count, struct random *random)
{
	int *nodes = random_order(random, n);

	qsort(nodes, (size_t)count, sizeof(*nodes), compare_ints);
	return nodes;
}

/* A change of members takes time, so it is wasted on an empty set, and all nodes can never leave. */
static enum spec
draw_spec(enum fault_kind kind, struct random *random)
{
	if (kind == FAULT_MEMBERSHIP)
		return (enum spec)ONE_OF(random, SPEC_ONE, SPEC_ONE, SPEC_MINORITY, SPEC_MAJORITY);
	return faults[kind].hits_all ? SPEC_ALL : (enum spec)random_below(random, SPECS);
}

static void
draw_targets(struct fault_event *event, int n, struct random *random, struct arena *arena)
{
	const struct fault *fault = &faults[event->kind];
	const enum spec spec = draw_spec(event->kind, random);
	struct fault_target *targets;
	int *nodes;

	event->spec = spec_names[spec];
	event->target_count = spec_size(spec, n, random);
	nodes = choose(n, event->target_count, random);
	targets = arena_zero(arena, (size_t)(event->target_count + 1) * sizeof(*targets));
	for (int i = 0; i < event->target_count; i++) {
		if (i > 0 && fault->hits_all)
			targets[i] = targets[0];
		else if (fault->draw != NULL)
			fault->draw(random, targets[i].values);
		targets[i].node = nodes[i];
	}
	event->targets = targets;
	free(nodes);
}

/* Draws one kind of a set; all are equally likely. */
static enum partition_kind
draw_kind(unsigned kinds, struct random *random)
{
	int place = (int)random_below(random, (uint64_t)__builtin_popcount(kinds)), kind = 0;

	for (;; kind++)
		if ((kinds & PARTITION_BIT(kind)) != 0 && place-- == 0)
			return (enum partition_kind)kind;
}

static void
draw_partition(struct fault_event *event, unsigned kinds, int n, struct random *random, struct arena *arena)
{
	enum partition_kind kind = draw_kind(kinds, random);
	struct partition *partition = arena_alloc(arena, sizeof(*partition));

	partition_draw(partition, kind, n, random, arena);
	event->partition = partition;
	event->spec = partition_name(kind);
}

void
fault_draw(struct fault_event *event, enum fault_kind kind, unsigned partitions, int node_count, struct random *random,
    struct arena *arena)
{
	*event = (struct fault_event){.kind = kind, .start = true};
	if (kind == FAULT_PARTITION)
		draw_partition(event, partitions, node_count, random, arena);
	else
		draw_targets(event, node_count, random, arena);
}

void
fault_draw_liars(bool *liars, int count, int node_count, struct random *random)
{
	int *nodes = choose(node_count, count, random);

	for (int i = 0; i < count; i++)
		liars[nodes[i]] = true;
	free(nodes);
}

void
fault_draw_lies(
    struct fault_event *event, const bool *liars, int node_count, struct random *random, struct arena *arena)
{
	struct fault_target *targets = arena_zero(arena, (size_t)node_count * sizeof(*targets));

	*event = (struct fault_event){.kind = FAULT_LIE, .start = true, .spec = "liars", .targets = targets};
	for (int node = 0; node < node_count; node++) {
		if (!liars[node])
			continue;
		targets[event->target_count].node = node;
		faults[FAULT_LIE].draw(random, targets[event->target_count++].values);
	}
}
