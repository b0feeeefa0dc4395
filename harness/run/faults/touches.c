/* The network and the disks count what each kind of fault acts on. This compares these counts between events. */
#include "touches.h"

#include <string.h>

#include "administrator.h"
#include "harness/check/fault_free.h"
#include "harness/cluster/cluster.h"

/* A kill, a pause, a clock's jump and an early timer act on a node by themselves. */
static bool
acts_on_node(enum fault_kind kind)
{
	return kind == FAULT_KILL || kind == FAULT_PAUSE || kind == FAULT_CLOCK || kind == FAULT_TIMER;
}

static uint64_t
effects_of(const struct fault_world *world, enum fault_kind kind)
{
	static const enum net_touch touches[FAULT_KINDS] = {
	    [FAULT_PARTITION] = TOUCH_PARTITION,
	    [FAULT_LOSS] = TOUCH_LOSS,
	    [FAULT_DUPLICATE] = TOUCH_DUPLICATE,
	    [FAULT_SLOW] = TOUCH_SLOW,
	    [FAULT_SERVICE] = TOUCH_SERVICE,
	    [FAULT_LIE] = TOUCH_LIE,
	    [FAULT_LAG] = TOUCH_LAG,
	    [FAULT_RETRY] = TOUCH_RETRY,
	};

	if (acts_on_node(kind))
		return 0;
	if (kind == FAULT_MEMBERSHIP)
		return world->administrator != NULL ? administrator_report(world->administrator).changes : 0;
	if (kind == FAULT_DISK)
		return world->cluster != NULL ? cluster_disk_disturbances(world->cluster) : 0;
	return net_stats(world->net)->touched[(int)kind < FAULT_KINDS ? touches[kind] : TOUCH_INTERCEPTION];
}

uint64_t
touches_count(const struct touches *t, const struct fault_world *world, enum fault_kind kind)
{
	return t->counted[kind] + (t->open[kind] > 0 && effects_of(world, kind) > t->effects[kind]);
}

/* A change of members counts only if it is acknowledged, but the request alone may disturb the cluster. */
static uint64_t
requests_of(const struct fault_world *world)
{
	return world->administrator != NULL ? administrator_report(world->administrator).requests : 0;
}

/* Marks the operations of a kind from a place in the history on. */
static void
mark(struct history *h, size_t from, enum fault_kind kind, const struct value *acted)
{
	const char *const names[] = {faults[kind].start_f, faults[kind].stop_f, faults[kind].stop_one_f};
	struct value *extra = value_collection(&h->arena, VALUE_MAP);

	value_put_keyword(&h->arena, extra, FAULT_ACTED_KEY, acted);
	for (struct op *op = h->ops + from; op < h->ops + h->count; op++)
		for (size_t i = 0; !op_is_client(op) && i < sizeof(names) / sizeof(*names); i++)
			if (names[i] != NULL && strcmp(op->f, names[i]) == 0)
				op->extra = extra;
}

void
touches_look(struct touches *t, const struct fault_world *world, struct history *h, int64_t now)
{
	for (enum fault_kind kind = 0; t->idle >> kind != 0; kind++) {
		if ((t->idle & FAULT_BIT(kind)) == 0 ||
		    (kind == FAULT_MEMBERSHIP ? requests_of(world) == t->requests
					      : effects_of(world, kind) == t->effects[kind]))
			continue;
		mark(h, t->idle_from[kind], kind, value_int(&h->arena, now));
		t->idle &= ~FAULT_BIT(kind);
		t->acted |= t->in_force & FAULT_BIT(kind);
	}
}

void
touches_before(
    struct touches *t, const struct fault_world *world, struct history *h, const struct fault_event *event, int64_t now)
{
	const enum fault_kind kind = event->kind;
	const uint64_t count = touches_count(t, world, kind);

	touches_look(t, world, h, now);
	t->event_from = h->count;
	if (kind == FAULT_MEMBERSHIP)
		t->requests = requests_of(world);
	t->open[kind] = event->single != NULL ? t->open[kind] - (count - t->counted[kind]) : 0;
	t->counted[kind] = count;
	t->effects[kind] = effects_of(world, kind);
}

void
touches_after(struct touches *t, const struct fault_world *world, const struct fault_event *event)
{
	const enum fault_kind kind = event->kind;

	if (!fault_event_hits(event))
		return;
	if (!acts_on_node(kind) && (int)kind < FAULT_KINDS) {
		t->open[kind]++;
	} else if (acts_on_node(kind) || event->single != NULL || effects_of(world, kind) > t->effects[kind]) {
		t->counted[kind]++;
		t->acted |= FAULT_BIT(kind);
	}
}

/* An interception acts at once or never, and its stop releases what any earlier one has kept. */
void
touches_mark(struct touches *t, struct history *h, const struct fault_event *event, bool lasts)
{
	const enum fault_kind kind = event->kind;
	const unsigned bit = FAULT_BIT(kind);
	const bool is_instant = (int)kind >= FAULT_KINDS;

	if (is_instant && !event->start ? t->counted[FAULT_HOLD] + t->counted[FAULT_COPY] == 0
					: (t->acted & bit) == 0) {
		mark(h, t->event_from, kind, &value_false);
		if ((t->in_force & t->idle & bit) == 0 && (event->start || (t->idle & bit) == 0))
			t->idle_from[kind] = t->event_from;
		t->idle |= is_instant ? 0 : bit;
	}
	t->in_force = lasts ? t->in_force | bit : t->in_force & ~bit;
	if (!lasts || is_instant)
		t->acted &= ~bit;
}
