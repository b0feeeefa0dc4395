/* Follows which nodes are down, and keeps events within the bounds. */
#include "fault_bounds.h"

#include <stdlib.h>
#include <string.h>

#include "harness/network/loop.h"

/* The kinds that never hit a spared node. Faults of the network still do. */
constexpr unsigned SPARING = FAULTS_DOWNING | FAULT_BIT(FAULT_CLOCK) | FAULT_BIT(FAULT_MEMBERSHIP);

void
fault_bounds_init(struct fault_bounds *b, const struct fault_limits *limits, const struct fault_world *world,
    uint64_t seed, struct arena *arena)
{
	const size_t count = (size_t)world->node_count;

	*b = (struct fault_bounds){.node_count = world->node_count,
	    .max_down = (int)limits->max_down,
	    .gap_ns = limits->max_down > 0 ? (int64_t)(limits->gap_s * (double)S_NS) : 0,
	    .has_spared = limits->spared != NULL,
	    .spared = arena_zero(arena, count * sizeof(*b->spared)),
	    .down = arena_zero(arena, count * sizeof(*b->down)),
	    .downed_at = -1};
	for (const char *const *name = limits->spared; name != NULL && *name != NULL; name++)
		for (size_t node = 0; node < count; node++)
			b->spared[node] |= strcmp(world->nodes[node], *name) == 0;
	random_seed(&b->random, seed, "bounds", 0);
}

int64_t
fault_bounds_rested_at(const struct fault_bounds *b)
{
	return b->calm_from == INT64_MAX ? INT64_MAX : b->calm_from + b->gap_ns;
}

static bool
is_counted(const struct fault_bounds *b, const struct fault_event *event)
{
	return b->max_down > 0 && (FAULT_BIT(event->kind) & FAULTS_DOWNING) != 0;
}

static bool
is_bounded(const struct fault_bounds *b, const struct fault_event *event)
{
	return event->start && (is_counted(b, event) || (b->has_spared && (FAULT_BIT(event->kind) & SPARING) != 0));
}

/* Returns how many more nodes an event may take down. */
static int
room_for(const struct fault_bounds *b, const struct fault_event *event)
{
	int room = b->max_down;

	for (int node = 0; node < b->node_count; node++)
		room -= b->down[node] != 0;
	return is_counted(b, event) ? room : b->node_count;
}

/* It keeps their number where it can, but takes at least one node: after a long rest, something should happen. */
void
fault_bounds_redraw(struct fault_bounds *b, struct fault_event *event, struct arena *arena)
{
	struct fault_target *targets;
	int wanted = event->target_count > 0 ? event->target_count : 1;
	int count = 0;
	int eligible = 0;

	if (!is_bounded(b, event))
		return;
	for (int node = 0; node < b->node_count; node++)
		eligible += !b->spared[node];
	if (wanted > room_for(b, event))
		wanted = room_for(b, event);
	targets = arena_zero(arena, (size_t)b->node_count * sizeof(*targets));
	for (int node = 0; node < b->node_count && count < wanted; node++) {
		if (b->spared[node] || (int)random_below(&b->random, (uint64_t)eligible--) >= wanted - count)
			continue;
		if (faults[event->kind].draw != NULL)
			faults[event->kind].draw(&b->random, targets[count].values);
		targets[count++].node = node;
	}
	event->spec = NULL;
	event->targets = targets;
	event->target_count = count;
}

const char *
fault_bounds_trim(const struct fault_bounds *b, struct fault_event *event, int64_t now, struct arena *arena)
{
	const bool is_early =
	    is_counted(b, event) && b->gap_ns > 0 && now < fault_bounds_rested_at(b) && now != b->downed_at;
	struct fault_target *targets;
	const char *why = NULL;
	int count = 0;

	if (!is_bounded(b, event))
		return NULL;
	targets = arena_zero(arena, (size_t)b->node_count * sizeof(*targets));
	for (int i = 0, room = room_for(b, event); i < event->target_count; i++) {
		const int node = event->targets[i].node;

		if (b->spared[node])
			why = "hits a node of --spare";
		else if (is_early)
			why = "comes before the fault-free time of --down-gap is over";
		else if (b->down[node] == 0 && room-- <= 0)
			why = "takes down more nodes than --max-down allows";
		else
			targets[count++] = event->targets[i];
	}
	event->targets = targets;
	event->target_count = count;
	return why;
}

static void
note_down(struct fault_bounds *b, const struct fault_event *event, int64_t now)
{
	const unsigned kind = FAULT_BIT(event->kind);

	for (int node = 0; node < b->node_count && !event->start && event->single == NULL; node++)
		b->down[node] &= ~kind;
	for (int i = 0; i < event->target_count; i++) {
		unsigned *down = &b->down[event->targets[i].node];

		*down = event->start ? *down | kind : *down & ~kind;
	}
	if (fault_event_hits(event))
		b->downed_at = now;
}

void
fault_bounds_note(struct fault_bounds *b, const struct fault_event *event, int64_t now, bool is_calm)
{
	if (is_counted(b, event))
		note_down(b, event, now);
	if (!is_calm)
		b->calm_from = INT64_MAX;
	else if (b->calm_from == INT64_MAX || (event->start && event->kind != FAULT_RETRY))
		b->calm_from = now;
}
