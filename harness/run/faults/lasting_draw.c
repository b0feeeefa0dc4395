/* Draws a lasting fault of a named kind. */
#include <assert.h>

#include "lasting.h"

#define DEATHS      (LASTING_BIT(LASTING_DEATH) | LASTING_BIT(LASTING_SECOND_DEATH))
#define FIRST_EVERY 3 /* Programs like to give a role to the first node, so it is the victim at least that often. */

unsigned
lasting_allowed(struct core_promise promise, unsigned allowed)
{
	unsigned kinds = 0;

	if ((allowed & (FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_PAUSE))) != 0)
		kinds |= DEATHS | LASTING_BIT(LASTING_MIXED);
	if ((allowed & FAULT_BIT(FAULT_PARTITION)) != 0)
		kinds |= ~DEATHS;
	return kinds & lasting_promised(promise);
}

unsigned
lasting_possible(struct core_promise promise, unsigned allowed, int node_count, int liar_count)
{
	const int room = node_count - liar_count - core_quorum(promise.size, node_count);
	unsigned kinds = room > 0 ? lasting_allowed(promise, allowed) : 0;

	if (room < 2)
		kinds &= ~LASTING_BIT(LASTING_SECOND_DEATH);
	if (promise.spares_first)
		kinds &= ~(LASTING_BIT(LASTING_MIXED) | (node_count < 3 ? LASTING_BIT(LASTING_CUT_LINK) : 0));
	return kinds;
}

enum lasting_kind
lasting_draw_kind(unsigned kinds, struct random *random)
{
	enum lasting_kind kind;

	assert(kinds != 0);
	do
		kind = (enum lasting_kind)random_below(random, LASTING_KINDS);
	while ((kinds & LASTING_BIT(kind)) == 0 || ((LASTING_BIT(kind) & DEATHS) == 0 && random_below(random, 2) == 0));
	return kind;
}

static bool
may_suffer(const struct lasting_draw *d, const struct outage *now, int node, int except)
{
	return node != except && outage_runs(now, node) && !(node == 0 && d->promise.spares_first);
}

/* Draws a running node other than `except`. */
static int
draw_victim(const struct lasting_draw *d, const struct outage *now, int except)
{
	int node =
	    random_below(d->random, FIRST_EVERY) == 0 ? 0 : (int)random_below(d->random, (uint64_t)now->node_count);

	for (int i = 0; d->spared != NULL && i < now->node_count; i++) {
		const int other = (node + i) % now->node_count;

		if (may_suffer(d, now, other, except) && !d->spared[other])
			return other;
	}
	while (!may_suffer(d, now, node, except))
		node = (node + 1) % now->node_count;
	return node;
}

static void
add_events(struct fault_list *list, const struct outage *added, int64_t time, struct arena *arena)
{
	const size_t first = list->count;

	outage_add_starts(list, added, arena);
	for (size_t i = first; i < list->count; i++)
		list->events[i].time = time;
}

/* The victim's last messages reach only some nodes, as if they had still been in its buffers. */
static void
lose_last_messages(struct fault_list *list, const struct lasting_draw *d, int n, int victim, int64_t time)
{
	struct outage added = outage_none(n, NULL, d->arena);
	const int certain = (victim + 1 + (int)random_below(d->random, (uint64_t)n - 1)) % n;

	if ((d->allowed & FAULT_BIT(FAULT_PARTITION)) == 0 || random_below(d->random, 4) == 0)
		return;
	for (int other = 0; other < n; other++)
		added.deaf[other * n + victim] =
		    other == certain || (other != victim && random_below(d->random, 3) == 0);
	add_events(list, &added, time - d->onset_ns, d->arena);
}

static void
cut_link(struct outage *added, int node, int other, bool both_ways)
{
	added->deaf[node * added->node_count + other] = true;
	added->deaf[other * added->node_count + node] = both_ways;
}

void
lasting_draw(struct fault_list *list, const struct lasting_draw *d, const struct outage *now, enum lasting_kind kind,
    int64_t time)
{
	const int n = now->node_count, victim = draw_victim(d, now, -1);
	struct outage added = outage_none(n, NULL, d->arena);

	if (kind == LASTING_MIXED) {
		added = core_draw_outage(now, d->promise, d->allowed, d->random, d->arena);
	} else if (kind == LASTING_CUT_LINK) {
		const int other = draw_victim(d, now, victim);

		cut_link(&added, victim, other, random_below(d->random, 3) > 0);
	} else if (kind == LASTING_ISOLATION || kind == LASTING_DEAF_NODE) {
		for (int other = 0; other < n; other++)
			if (other != victim)
				cut_link(&added, victim, other, kind == LASTING_ISOLATION);
	} else if ((d->allowed & FAULT_BIT(FAULT_KILL)) != 0) {
		added.killed[victim] = true;
	} else {
		added.paused[victim] = true;
	}
	if ((LASTING_BIT(kind) & DEATHS) != 0 || kind == LASTING_ISOLATION)
		lose_last_messages(list, d, n, victim, time);
	add_events(list, &added, time, d->arena);
}
