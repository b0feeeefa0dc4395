/* Decides whether a promise covers the faults that last, and who survives them. */
#include "lasting.h"

#include "harness/network/loop.h"

unsigned
lasting_promised(struct core_promise promise)
{
	const unsigned unclean = LASTING_BIT(LASTING_CUT_LINK) | LASTING_BIT(LASTING_DEAF_NODE);

	return promise.survives & ~(promise.clean ? unclean : 0);
}

/* ---- the kind of an outage ------------------------------------------------- */

static bool
has_fault(const struct outage *outage)
{
	for (int kind = 0; kind < FAULT_ROWS; kind++)
		if ((outage->open & FAULT_BIT(kind)) != 0 && faults[kind].stop_f != NULL)
			return true;
	return false;
}

/* Returns how many faults have led to the outage, if each has hit a repaired cluster. Otherwise it returns 0. */
static int
count_onsets(const struct fault_list *list, int node_count, struct arena *arena)
{
	struct outage outage = outage_none(node_count, NULL, arena);
	int64_t began = 0, repaired = 0;
	bool is_orderly = true;
	int count = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct fault_event *event = &list->events[i];

		if (!has_fault(&outage)) {
			is_orderly = true;
			count = 0;
		}
		if (count == 0 || event->time - began > LASTING_ONSET_MS * MS_NS) {
			is_orderly &= event->time >= repaired;
			began = event->time;
			count++;
		}
		is_orderly &= event->start && (FAULT_BIT(event->kind) & CORE_FAULTS) != 0;
		repaired = event->time + LASTING_REPAIR_S * S_NS;
		outage_note(&outage, event);
	}
	return is_orderly && !outage.flaky ? count : 0;
}

static bool
is_cut(const struct outage *outage, int dest, int src)
{
	return outage_runs(outage, dest) && outage_runs(outage, src) && outage->deaf[dest * outage->node_count + src];
}

/* Returns the kinds that fit so many cut directions of links, among nodes that all run. */
static unsigned
kinds_of_cuts(const struct outage *outage, int cuts)
{
	const int n = outage->node_count;
	unsigned kinds = 0;

	for (int node = 0; node < n; node++) {
		int in = 0, out = 0, peers = 0;

		for (int other = 0; other < n; other++) {
			in += is_cut(outage, node, other);
			out += is_cut(outage, other, node);
			peers += !outage_can_talk(outage, node, other);
		}
		if (in + out < cuts)
			continue;
		if (peers == 1)
			kinds |= LASTING_BIT(LASTING_CUT_LINK);
		if (in == n - 1 && out == 0)
			kinds |= LASTING_BIT(LASTING_DEAF_NODE);
		if (in == n - 1 && out == n - 1)
			kinds |= LASTING_BIT(LASTING_ISOLATION);
	}
	return kinds;
}

/* Returns the kinds other than `mixed` that fit. Between two nodes a cut link is also an isolation. */
static unsigned
kinds_of(const struct fault_list *list, const struct outage *outage, struct arena *arena)
{
	const int n = outage->node_count, onsets = count_onsets(list, n, arena);
	int dead = 0, cuts = 0;

	for (int node = 0; node < n; node++) {
		dead += !outage_runs(outage, node);
		for (int other = 0; other < n; other++)
			cuts += is_cut(outage, node, other);
	}
	if (cuts > 0)
		return dead == 0 && onsets == 1 ? kinds_of_cuts(outage, cuts) : 0;
	if (dead == 1 && onsets == 1)
		return LASTING_BIT(LASTING_DEATH);
	return dead == 2 && onsets == 2 ? LASTING_BIT(LASTING_SECOND_DEATH) : 0;
}

/* ---- the survivors --------------------------------------------------------- */

/* Moves a node, and all that it reaches over working links, from `left` to `group`. Returns their number. */
static int
gather(const struct outage *outage, bool *left, bool *group, int node)
{
	int count = 1;

	left[node] = false;
	group[node] = true;
	for (int other = 0; other < outage->node_count; other++)
		if (left[other] && outage_can_talk(outage, node, other))
			count += gather(outage, left, group, other);
	return count;
}

static const bool *
largest_group(const struct outage *outage, struct core_promise promise, struct arena *arena)
{
	const size_t size = (size_t)outage->node_count * sizeof(bool);
	bool *left = arena_alloc(arena, size);
	const bool *largest = NULL;
	int most = 0;

	for (int node = 0; node < outage->node_count; node++)
		left[node] = core_find(outage, promise, node, arena) != NULL;
	for (int node = 0; node < outage->node_count; node++) {
		bool *group = left[node] ? arena_zero(arena, size) : NULL;
		const int count = group != NULL ? gather(outage, left, group, node) : 0;

		if (count > most) {
			most = count;
			largest = group;
		}
	}
	return largest;
}

static bool
all_reach_first(const struct outage *outage, const bool *group)
{
	for (int node = 0; node < outage->node_count; node++)
		if (group[node] && !outage_can_talk(outage, node, 0))
			return false;
	return group[0];
}

const bool *
lasting_survivors(
    const struct fault_list *list, const struct outage *outage, struct core_promise promise, struct arena *arena)
{
	const unsigned kinds = kinds_of(list, outage, arena) | LASTING_BIT(LASTING_MIXED);
	const bool *group;

	if (outage_lasting(outage) == 0 || (kinds & lasting_promised(promise)) == 0)
		return NULL;
	group = largest_group(outage, promise, arena);
	return group != NULL && (!promise.spares_first || all_reach_first(outage, group)) ? group : NULL;
}
