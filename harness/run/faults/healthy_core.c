/* Follows the faults that last, and finds the cores that they leave. */
#include "healthy_core.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

#define SEARCH_STEPS_MAX 10000

const char *const core_size_names[CORE_SIZES] = {"all", "all-but-one", "two-thirds", "majority", "one"};

int
core_quorum(enum core_size size, int node_count)
{
	switch (size) {
	case CORE_ALL:
		break;
	case CORE_ALL_BUT_ONE:
		return node_count >= 3 ? node_count - 1 : node_count;
	case CORE_TWO_THIRDS:
		return 2 * node_count / 3 + 1;
	case CORE_MAJORITY:
		return node_count / 2 + 1;
	case CORE_ONE:
		return 1;
	}
	return node_count;
}

/* ---- faults in force ----------------------------------------------------- */

struct outage
outage_none(int node_count, const bool *liars, struct arena *arena)
{
	size_t n = (size_t)node_count;
	bool *flags = arena_zero(arena, (2 + n) * n * sizeof(*flags));

	return (struct outage){
	    .node_count = node_count, .liars = liars, .killed = flags, .paused = flags + n, .deaf = flags + 2 * n};
}

static void
note_partition(struct outage *outage, const struct fault_event *event)
{
	for (int link = 0; link < outage->node_count * outage->node_count; link++)
		outage->deaf[link] = event->start && (outage->deaf[link] || event->partition->drops[link]);
	outage->flaky = event->start && (outage->flaky || event->partition->permille < 1000);
}

static void
note_targets(bool *stopped, int node_count, const struct fault_event *event)
{
	if (!event->start)
		memset(stopped, 0, (size_t)node_count * sizeof(*stopped));
	for (int i = 0; i < event->target_count; i++)
		stopped[event->targets[i].node] = true;
}

static void
set_open(struct outage *outage, enum fault_kind kind, const bool *hit, int count)
{
	outage->open &= ~FAULT_BIT(kind);
	for (int i = 0; i < count; i++)
		if (hit[i])
			outage->open |= FAULT_BIT(kind);
}

static void
note_link(struct outage *outage, const struct fault_event *event)
{
	const int links = outage->node_count * outage->node_count;

	for (int link = 0; link < links; link++)
		if (event->partition->drops[link])
			outage->deaf[link] = event->start;
	set_open(outage, FAULT_PARTITION, outage->deaf, links);
	outage->flaky &= (outage->open & FAULT_BIT(FAULT_PARTITION)) != 0;
}

/* A pause ends with the process. */
static void
note_node(struct outage *outage, const struct fault_event *event)
{
	const int node = event->targets[0].node;

	if (event->kind == FAULT_PAUSE) {
		outage->paused[node] = event->start && !outage->killed[node];
	} else if (event->start || outage->killed[node]) {
		outage->killed[node] = event->start;
		outage->paused[node] = false;
	}
	set_open(outage, FAULT_KILL, outage->killed, outage->node_count);
	set_open(outage, FAULT_PAUSE, outage->paused, outage->node_count);
}

static void
note_kind(struct outage *outage, const struct fault_event *event)
{
	if (event->start)
		outage->open |= FAULT_BIT(event->kind);
	else
		outage->open &= ~FAULT_BIT(event->kind);
	if (event->kind == FAULT_PARTITION)
		note_partition(outage, event);
	else if (event->kind == FAULT_KILL)
		note_targets(outage->killed, outage->node_count, event);
	else if (event->kind == FAULT_PAUSE)
		note_targets(outage->paused, outage->node_count, event);
}

void
outage_note(struct outage *outage, const struct fault_event *event)
{
	if (event->single == NULL || (FAULT_BIT(event->kind) & CORE_FAULTS) == 0)
		note_kind(outage, event);
	else if (event->kind == FAULT_PARTITION)
		note_link(outage, event);
	else
		note_node(outage, event);
}

bool
outage_is_eased_by(const struct outage *outage, const struct fault_event *event)
{
	if (event->kind != FAULT_PARTITION)
		return (event->kind == FAULT_KILL ? outage->killed : outage->paused)[event->targets[0].node];
	for (int link = 0; link < outage->node_count * outage->node_count; link++)
		if (event->partition->drops[link] && outage->deaf[link])
			return true;
	return false;
}

unsigned
outage_lasting(const struct outage *outage)
{
	return outage->open & CORE_FAULTS & ~(outage->flaky ? FAULT_BIT(FAULT_PARTITION) : 0);
}

bool
outage_runs(const struct outage *outage, int node)
{
	return !outage->killed[node] && !outage->paused[node];
}

bool
outage_hears(const struct outage *outage, int dest, int src)
{
	return outage->flaky || !outage->deaf[dest * outage->node_count + src];
}

bool
outage_can_talk(const struct outage *outage, int a, int b)
{
	return outage_hears(outage, a, b) && outage_hears(outage, b, a);
}

/* ---- cores --------------------------------------------------------------- */

struct search {
	const struct outage *outage;
	int quorum, steps;
};

static int
count_members(const struct outage *outage, const bool *members)
{
	int count = 0;

	for (int node = 0; node < outage->node_count; node++)
		count += members[node];
	return count;
}

/* Returns a member that cannot talk with some other one, or -1. */
static int
find_misfit(const struct outage *outage, const bool *members)
{
	for (int a = 0; a < outage->node_count; a++)
		for (int b = 0; members[a] && b < a; b++)
			if (members[b] && !outage_can_talk(outage, a, b))
				return a;
	return -1;
}

static void
keep_neighbours(const struct outage *outage, bool *members, int node)
{
	for (int other = 0; other < outage->node_count; other++)
		members[other] = members[other] && outage_can_talk(outage, node, other);
}

/*
 * Removes members until all can talk with each other. Returns whether a quorum is left. Of each cut link one end must
 * go: either a member stays without the nodes that it cannot talk with, or it goes itself.
 */
static bool
narrow(struct search *search, bool *members)
{
	size_t size = (size_t)search->outage->node_count * sizeof(*members);
	bool *tried = memory_alloc(size), found = false;

	while (
	    !found && count_members(search->outage, members) >= search->quorum && search->steps++ < SEARCH_STEPS_MAX) {
		int misfit = find_misfit(search->outage, members);

		if ((found = misfit < 0))
			break;
		memcpy(tried, members, size);
		keep_neighbours(search->outage, tried, misfit);
		if ((found = narrow(search, tried)))
			memcpy(members, tried, size);
		else
			members[misfit] = false;
	}
	free(tried);
	return found;
}

static bool
is_cleanly_cut(const struct outage *outage, const bool *members)
{
	for (int in = 0; in < outage->node_count; in++)
		for (int out = 0; members[in] && out < outage->node_count; out++)
			if (!members[out] && outage_runs(outage, out) &&
			    (outage_hears(outage, in, out) || outage_hears(outage, out, in)))
				return false;
	return true;
}

const bool *
core_find(const struct outage *outage, struct core_promise promise, int node, struct arena *arena)
{
	struct search search = {.outage = outage, .quorum = core_quorum(promise.size, outage->node_count)};
	bool *members = arena_alloc(arena, (size_t)outage->node_count * sizeof(*members));

	for (int other = 0; other < outage->node_count; other++)
		members[other] = outage_runs(outage, other) && !outage->liars[other];
	keep_neighbours(outage, members, node);
	if (!members[node] || !narrow(&search, members))
		return NULL;
	return !promise.clean || is_cleanly_cut(outage, members) ? members : NULL;
}
