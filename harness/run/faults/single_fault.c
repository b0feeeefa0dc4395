/* Applies faults to a single node, link or message. */
#include "single_fault.h"

#include <string.h>

#include "harness/cluster/cluster.h"

static const struct single_verb verbs[] = {
    {"kill", SINGLE_NODE, FAULT_KILL, false},
    {"restart", SINGLE_NODE, FAULT_KILL, true},
    {"pause", SINGLE_NODE, FAULT_PAUSE, false},
    {"resume", SINGLE_NODE, FAULT_PAUSE, true},
    {"timer", SINGLE_NODE, FAULT_TIMER, false},
    {"cut", SINGLE_LINK, FAULT_PARTITION, false},
    {"heal", SINGLE_LINK, FAULT_PARTITION, true},
    {"drop", SINGLE_MESSAGE, FAULT_DROP, false},
    {"hold", SINGLE_MESSAGE, FAULT_HOLD, false},
    {"copy", SINGLE_MESSAGE, FAULT_COPY, false},
    {"release", SINGLE_MESSAGE, FAULT_RELEASE, false},
};

const struct single_verb *
single_verb_find(const char *name)
{
	for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++)
		if (strcmp(verbs[i].name, name) == 0)
			return &verbs[i];
	return NULL;
}

bool
single_fault_is_at_service(const struct single_fault *single)
{
	return single != NULL && (net_service(single->src) != NULL || net_service(single->dest) != NULL);
}

/* ---- outcomes ------------------------------------------------------------ */

static const struct single_outcome nothing_to_stop = {0};

static struct single_outcome
no_effect(const struct value *reason)
{
	return (struct single_outcome){.f = SINGLE_NO_EFFECT, .value = reason};
}

static struct single_outcome
done(const struct fault_event *event, const struct value *value)
{
	const char *f = event->start ? faults[event->kind].start_f : faults[event->kind].stop_one_f;

	return (struct single_outcome){.f = f, .value = value, .has_effect = true};
}

static struct single_outcome
done_to_node(const struct fault_event *event, const struct value *what, struct arena *arena)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, event->single->src, what);
	return done(event, map);
}

/* ---- applying ------------------------------------------------------------ */

static struct single_outcome
fire_timer(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const int64_t skipped = server_fire_timer(cluster_server(world->cluster, event->targets[0].node));

	if (skipped < 0)
		return no_effect(value_printf(arena, "%s has no timer that could fire now", event->single->src));
	return done_to_node(event, value_int(arena, skipped), arena);
}

static struct single_outcome
apply_to_node(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const struct fault *fault = &faults[event->kind];

	if (event->start && !fault_start_at(world, event->kind, &event->targets[0]))
		return no_effect(
		    value_printf(arena, "%s is not running, and cannot be %s", event->single->src, fault->did));
	if (!event->start && !fault_stop_at(world, event->kind, event->targets[0].node))
		return nothing_to_stop;
	return done_to_node(event, value_keyword(arena, event->start ? fault->did : fault->undid), arena);
}

static struct single_outcome
apply_to_link(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const char *const ends[] = {event->single->src, event->single->dest};
	struct value *deaf = value_collection(arena, VALUE_MAP);
	bool was_cut = false;

	for (int i = 0; i < 2; i++) {
		const char *dest = ends[i], *src = ends[1 - i];
		struct value *unheard = value_collection(arena, VALUE_SET);

		if (event->start)
			net_cut(world->net, src, dest);
		else
			was_cut |= net_join(world->net, src, dest);
		value_push(arena, unheard, value_string(arena, src));
		value_put_string(arena, deaf, dest, unheard);
	}
	if (!event->start && !was_cut)
		return nothing_to_stop;
	return done(event, value_pair(arena, value_keyword(arena, "link"), deaf));
}

static struct single_outcome
apply_to_message(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const struct single_fault *s = event->single;
	const int64_t id = net_intercept_one(world->net, s->src, s->dest, s->number, faults[event->kind].interception);
	struct value *message;

	if (id == NET_NO_MESSAGE)
		return no_effect(value_printf(
		    arena, "there is no message %zu from %s to %s to %s", s->number, s->src, s->dest, s->verb->name));
	if (id == NET_NO_COPY)
		return no_effect(value_printf(arena, "the link from %s to %s cannot carry a copy", s->src, s->dest));
	message = value_collection(arena, VALUE_VECTOR);
	value_push(arena, message, value_string(arena, s->src));
	value_push(arena, message, value_string(arena, s->dest));
	value_push(arena, message, value_int(arena, (int64_t)s->number));
	value_push(arena, message, value_int(arena, id));
	return done(event, message);
}

struct single_outcome
single_fault_apply(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	if (event->single->verb->object == SINGLE_MESSAGE)
		return apply_to_message(world, event, arena);
	if (event->single->verb->object == SINGLE_LINK)
		return apply_to_link(world, event, arena);
	return event->kind == FAULT_TIMER ? fire_timer(world, event, arena) : apply_to_node(world, event, arena);
}
