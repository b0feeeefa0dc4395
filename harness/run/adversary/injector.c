/*
 * Injects the adversary's faults. The nemesis knows one partition at a time, so each change of it is a stop and a
 * start.
 */
#include "injector.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"

#define SPEC "triggered" /* how the nodes were chosen, in histories and scenarios */

/* Something that ends, or is released, at a time. */
struct lasting {
	struct injector *injector;
	enum fault_kind kind;
	node_set nodes; /* 0: nothing lasts */
	bool hears;     /* of an isolation */
	int64_t began;
	uint64_t timer;
};

struct injector {
	struct loop *loop;
	struct arena *arena;
	injector_fn *fn;
	void *arg;
	int count;
	bool partitioned;
	struct lasting killed, paused, slowed, delayed;
	struct lasting cut; /* its nodes have no link with `cut_from` */
	int cut_from;
	struct lasting isolated[NODE_SET_MAX / 2];
	node_set withheld[NODE_SET_MAX]; /* by receiver: the senders of messages that may be waiting for it */
};

/* ---- draws --------------------------------------------------------------- */

node_set
node_set_all(int node_count)
{
	return ~(node_set)0 >> (NODE_SET_MAX - node_count);
}

node_set
node_set_some(struct random *random, node_set nodes)
{
	node_set some;

	if (__builtin_popcountll(nodes) < 2)
		return nodes;
	do
		some = nodes & random_next(random);
	while (some == 0 || some == nodes);
	return some;
}

int64_t
injector_duration(struct random *random, double interval_s)
{
	int64_t third = (int64_t)(interval_s * (double)S_NS) / 3 + 1;

	return third + (int64_t)random_below(random, 4 * (uint64_t)third);
}

/* ---- events -------------------------------------------------------------- */

static void
tell_stop(struct injector *s, enum fault_kind kind)
{
	s->fn(s->arg, &(struct fault_event){.kind = kind});
}

/* `senders` has for each receiver those whose messages the fault affects. */
static void
tell_links(struct injector *s, enum fault_kind kind, const node_set *senders)
{
	struct partition *links = partition_new(s->arena, s->count);
	int n = s->count;

	for (int dest = 0; dest < n; dest++)
		for (int src = 0; src < n; src++)
			links->drops[dest * n + src] = (senders[dest] & NODE_BIT(src)) != 0;
	s->fn(s->arg, &(struct fault_event){.kind = kind, .start = true, .spec = SPEC, .partition = links});
}

static void
tell_targets(struct injector *s, enum fault_kind kind, node_set nodes, int64_t value)
{
	struct fault_target *targets = arena_zero(s->arena, (size_t)s->count * sizeof(*targets));
	struct fault_event event = {.kind = kind, .start = true, .spec = SPEC, .targets = targets};

	for (int node = 0; node < s->count; node++)
		if ((nodes & NODE_BIT(node)) != 0)
			targets[event.target_count++] = (struct fault_target){node, {value}};
	s->fn(s->arg, &event);
}

static void
tell_partition(struct injector *s)
{
	node_set unheard[NODE_SET_MAX] = {0};

	if (s->partitioned)
		tell_stop(s, FAULT_PARTITION);
	s->partitioned = s->cut.nodes != 0;
	for (int node = 0; node < s->count; node++)
		unheard[node] = (s->cut.nodes & NODE_BIT(node)) != 0 ? NODE_BIT(s->cut_from) : 0;
	unheard[s->cut_from] = s->cut.nodes;
	for (size_t i = 0; i < NODE_SET_MAX / 2; i++) {
		const struct lasting *group = &s->isolated[i];

		for (int node = 0; group->nodes != 0 && node < s->count; node++) {
			if ((group->nodes & NODE_BIT(node)) == 0)
				unheard[node] |= group->nodes;
			else if (!group->hears)
				unheard[node] |= ~group->nodes;
			s->partitioned = true;
		}
	}
	if (s->partitioned)
		tell_links(s, FAULT_PARTITION, unheard);
}

/* ---- what lasts ---------------------------------------------------------- */

static void
forget(struct lasting *lasting)
{
	if (lasting->timer != 0)
		loop_cancel(lasting->injector->loop, lasting->timer);
	*lasting = (struct lasting){0};
}

static void
expire(void *arg)
{
	struct lasting *lasting = arg;
	const struct lasting was = *lasting;

	forget(lasting);
	if (was.kind == FAULT_PARTITION)
		tell_partition(was.injector);
	else if (was.kind == FAULT_RELEASE)
		injector_release(was.injector, was.nodes);
	else
		tell_stop(was.injector, was.kind);
}

/* Adds nodes to what lasts, and lets it end after this time. */
static void
prolong(struct injector *s, struct lasting *lasting, enum fault_kind kind, node_set nodes, int64_t duration_ns)
{
	nodes |= lasting->nodes;
	forget(lasting);
	*lasting = (struct lasting){.injector = s, .kind = kind, .nodes = nodes, .began = loop_now(s->loop)};
	lasting->timer = loop_after(s->loop, duration_ns, expire, lasting);
}

/* ---- partitions ---------------------------------------------------------- */

static node_set
all_isolated(const struct injector *s)
{
	node_set all = 0;

	for (size_t i = 0; i < NODE_SET_MAX / 2; i++)
		all |= s->isolated[i].nodes;
	return all;
}

/* Returns the group that has been cut off longest, or NULL. */
static struct lasting *
oldest_group(struct injector *s)
{
	struct lasting *oldest = NULL;

	for (size_t i = 0; i < NODE_SET_MAX / 2; i++)
		if (s->isolated[i].nodes != 0 && (oldest == NULL || s->isolated[i].began < oldest->began))
			oldest = &s->isolated[i];
	return oldest;
}

void
injector_isolate(struct injector *s, node_set group, bool hears, int64_t duration_ns)
{
	struct lasting *place = s->isolated;

	assert(group != 0);
	for (size_t i = 0; i < NODE_SET_MAX / 2; i++)
		if ((s->isolated[i].nodes & group) != 0)
			forget(&s->isolated[i]);
	while (all_isolated(s) != 0 && 2 * __builtin_popcountll(all_isolated(s) | group) >= s->count)
		forget(oldest_group(s));
	while (place->nodes != 0)
		place++;
	prolong(s, place, FAULT_PARTITION, group, duration_ns);
	place->hears = hears;
	tell_partition(s);
}

void
injector_heal(struct injector *s)
{
	if (all_isolated(s) == 0)
		return;
	while (all_isolated(s) != 0)
		forget(oldest_group(s));
	tell_partition(s);
}

void
injector_cut(struct injector *s, int node, node_set others, int64_t duration_ns)
{
	if (others == 0 || s->cut.nodes != 0)
		return;
	injector_intercept(s, FAULT_DROP, node, others);
	prolong(s, &s->cut, FAULT_PARTITION, others, duration_ns);
	s->cut_from = node;
	tell_partition(s);
}

/* ---- kills, pauses and delays -------------------------------------------- */

void
injector_stop(struct injector *s, enum fault_kind kind, node_set nodes, int64_t duration_ns)
{
	assert(kind == FAULT_KILL || kind == FAULT_PAUSE);
	tell_targets(s, kind, nodes, 0);
	prolong(s, kind == FAULT_KILL ? &s->killed : &s->paused, kind, nodes, duration_ns);
}

void
injector_kill_sending(struct injector *s, int node, int message, int64_t duration_ns)
{
	tell_targets(s, FAULT_KILL, NODE_BIT(node), message);
	prolong(s, &s->killed, FAULT_KILL, NODE_BIT(node), duration_ns);
}

void
injector_slow(struct injector *s, int node, int64_t delay_ms, int64_t duration_ns)
{
	tell_targets(s, FAULT_SLOW, NODE_BIT(node), delay_ms < FAULT_DELAY_MS_MAX ? delay_ms : FAULT_DELAY_MS_MAX);
	prolong(s, &s->slowed, FAULT_SLOW, NODE_BIT(node), duration_ns);
}

node_set
injector_victims(const struct injector *s)
{
	return all_isolated(s) | s->killed.nodes | s->paused.nodes;
}

/* ---- messages under way -------------------------------------------------- */

void
injector_intercept(struct injector *s, enum fault_kind kind, int src, node_set receivers)
{
	node_set senders[NODE_SET_MAX] = {0};

	assert(kind == FAULT_HOLD || kind == FAULT_COPY || kind == FAULT_DROP);
	if (receivers == 0)
		return;
	for (int dest = 0; dest < s->count; dest++) {
		senders[dest] = (receivers & NODE_BIT(dest)) != 0 ? NODE_BIT(src) : 0;
		if (kind != FAULT_DROP)
			s->withheld[dest] |= senders[dest];
	}
	tell_links(s, kind, senders);
}

static void
release(struct injector *s, node_set from, node_set receivers, bool keeps_copies)
{
	node_set senders[NODE_SET_MAX] = {0}, any = 0;

	for (int dest = 0; dest < s->count; dest++) {
		if ((receivers & NODE_BIT(dest)) == 0)
			continue;
		senders[dest] = s->withheld[dest] & from;
		if (!keeps_copies)
			s->withheld[dest] &= ~from;
		any |= senders[dest];
	}
	if (any != 0)
		tell_links(s, FAULT_RELEASE, senders);
	if (any != 0 && keeps_copies)
		tell_links(s, FAULT_COPY, senders);
}

void
injector_release(struct injector *s, node_set receivers)
{
	release(s, node_set_all(s->count), receivers, false);
}

void
injector_release_from(struct injector *s, node_set senders, node_set receivers)
{
	release(s, senders, receivers, false);
}

void
injector_repeat(struct injector *s, node_set receivers)
{
	release(s, node_set_all(s->count), receivers, true);
}

void
injector_release_after(struct injector *s, node_set receivers, int64_t delay_ns)
{
	if (s->delayed.nodes != 0)
		s->delayed.nodes |= receivers;
	else if (receivers != 0)
		prolong(s, &s->delayed, FAULT_RELEASE, receivers, delay_ns);
}

/* ---- beginning and end --------------------------------------------------- */

struct injector *
injector_new(struct loop *loop, int node_count, struct arena *arena, injector_fn *fn, void *arg)
{
	struct injector *s = memory_zero(sizeof(*s));

	assert(node_count <= NODE_SET_MAX);
	s->loop = loop;
	s->arena = arena;
	s->fn = fn;
	s->arg = arg;
	s->count = node_count;
	return s;
}

void
injector_free(struct injector *s)
{
	if (s == NULL)
		return;
	forget(&s->killed);
	forget(&s->paused);
	forget(&s->slowed);
	forget(&s->delayed);
	forget(&s->cut);
	for (size_t i = 0; i < NODE_SET_MAX / 2; i++)
		forget(&s->isolated[i]);
	free(s);
}
