/* The network and the disks count what each kind of fault acts on. This compares these counts between events. */
#include "touches.h"

#include "administrator.h"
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

void
touches_before(struct touches *t, const struct fault_world *world, const struct fault_event *event)
{
	const enum fault_kind kind = event->kind;
	const uint64_t count = touches_count(t, world, kind);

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
	if ((int)kind >= FAULT_KINDS)
		t->counted[kind] += event->single != NULL || effects_of(world, kind) > t->effects[kind];
	else if (acts_on_node(kind))
		t->counted[kind]++;
	else
		t->open[kind]++;
}
