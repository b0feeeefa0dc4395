/* Applies the events of faults to the network and the nodes, and says what the history records of them. */
#include "fault.h"

#include "administrator.h"
#include "array.h"
#include "harness/cluster/cluster.h"

bool
faults_allow(unsigned kinds, enum fault_kind kind)
{
	return (kinds & (FAULT_BIT(kind) | faults[kind].case_of)) != 0;
}

bool
faults_allow_at_service(unsigned kinds, enum fault_kind kind)
{
	return (kinds & FAULT_BIT(FAULT_SERVICE)) != 0 || (kind != FAULT_DROP && faults_allow(kinds, kind));
}

bool
fault_event_hits(const struct fault_event *event)
{
	if (!event->start)
		return false;
	if (event->partition == NULL)
		return event->target_count > 0 || event->single != NULL;
	for (int i = 0; i < event->partition->n * event->partition->n; i++)
		if (event->partition->drops[i])
			return true;
	return false;
}

void
fault_list_add(struct fault_list *list, const struct fault_event *event)
{
	ARRAY_GROW(list->events, list->count, list->capacity);
	list->events[list->count++] = *event;
}

bool
fault_list_lies(const struct fault_list *list, int node)
{
	for (size_t i = 0; i < list->count; i++)
		for (int k = 0; list->events[i].kind == FAULT_LIE && k < list->events[i].target_count; k++)
			if (list->events[i].targets[k].node == node)
				return true;
	return false;
}

int
fault_value_count(const struct fault *fault, const struct fault_target *target)
{
	int count = 0;

	while (count < FAULT_VALUES && fault->values[count] != NULL)
		count++;
	for (int i = 0; i < fault->optional && count > 0 && target->values[count - 1] == 0; i++)
		count--;
	return count;
}

bool
faults_stall(unsigned kinds)
{
	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if ((kinds & FAULT_BIT(kind)) != 0 && faults[kind].stalls)
			return true;
	return false;
}

/* ---- applying events ------------------------------------------------------ */

const struct value *
fault_intent(const struct fault_event *event, struct arena *arena)
{
	const char *spec = event->start ? event->spec : faults[event->kind].stop_spec;

	return spec != NULL ? value_keyword(arena, spec) : &value_nil;
}

static const struct value *
apply_partition(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	struct value *isolated;

	if (!event->start) {
		net_heal(world->net);
		return value_keyword(arena, "network-healed");
	}
	partition_apply(event->partition, world->net, world->nodes);
	isolated = value_collection(arena, VALUE_VECTOR);
	value_push(arena, isolated, value_keyword(arena, "isolated"));
	value_push(arena, isolated, partition_value(event->partition, arena, world->nodes));
	return isolated;
}

/* A stop releases the messages of all links. */
static const struct value *
apply_interception(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	enum interception what = event->start ? faults[event->kind].interception : INTERCEPT_RELEASE;
	int n = world->node_count;

	for (int dest = 0; dest < n; dest++)
		for (int src = 0; src < n; src++)
			if (!event->start || event->partition->drops[dest * n + src])
				net_intercept(world->net, world->nodes[src], world->nodes[dest], what);
	if (!event->start)
		net_release_withheld(world->net); /* those from and to services */
	return event->start ? partition_value(event->partition, arena, world->nodes) : value_keyword(arena, "released");
}

/* Returns what the history says of a node: a word, or the fault's parameters. */
static const struct value *
outcome(const struct fault *fault, const struct fault_target *target, struct arena *arena)
{
	struct value *map;

	if (fault->did != NULL)
		return value_keyword(arena, fault->did);
	map = value_collection(arena, VALUE_MAP);
	for (int i = 0; i < fault_value_count(fault, target); i++)
		value_put_int(arena, map, fault->values[i], target->values[i]);
	return map;
}

bool
fault_start_at(const struct fault_world *world, enum fault_kind kind, const struct fault_target *target)
{
	const char *node = world->nodes[target->node];
	const int64_t *values = target->values;

	switch (kind) {
	case FAULT_KILL:
		if (values[KILL_BEFORE_MESSAGE] > 0)
			net_unsend(world->net, node, values[KILL_BEFORE_MESSAGE]);
		return cluster_kill(world->cluster, target->node);
	case FAULT_PAUSE:
		return cluster_pause(world->cluster, target->node);
	case FAULT_CLOCK:
		cluster_disturb_clocks(world->cluster, target->node, values[0], values[1]);
		return true;
	case FAULT_DISK:
		cluster_disturb_disk(world->cluster, target->node, (int)values[0], values[1]);
		return true;
	case FAULT_MEMBERSHIP:
		administrator_remove(world->administrator, target->node, values[0] == 1);
		return true;
	default:
		faults[kind].disturb(world->net, node, values);
		return true;
	}
}

bool
fault_stop_at(const struct fault_world *world, enum fault_kind kind, int node)
{
	const struct fault_target nothing = {.node = node};

	if (kind == FAULT_KILL)
		return cluster_revive(world->cluster, node, NULL, NULL);
	if (kind == FAULT_PAUSE)
		return cluster_resume(world->cluster, node);
	if (kind != FAULT_MEMBERSHIP)
		return fault_start_at(world, kind, &nothing);
	administrator_restore(world->administrator, node);
	return true;
}

static const struct value *
begin(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const struct fault *fault = &faults[event->kind];
	struct value *map = value_collection(arena, VALUE_MAP);

	for (int i = 0; i < event->target_count; i++) {
		const struct fault_target *target = &event->targets[i];

		fault_start_at(world, event->kind, target);
		value_put_string(arena, map, world->nodes[target->node], outcome(fault, target, arena));
	}
	return map;
}

static const struct value *
end(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	const struct fault *fault = &faults[event->kind];
	struct value *map = value_collection(arena, VALUE_MAP);

	for (int i = 0; i < world->node_count; i++) {
		const char *word = fault_stop_at(world, event->kind, i) ? fault->undid : fault->was_so;

		if (word != NULL)
			value_put_string(arena, map, world->nodes[i], value_keyword(arena, word));
	}
	return fault->undid != NULL ? map : value_keyword(arena, "healed");
}

const struct value *
fault_apply(const struct fault_world *world, const struct fault_event *event, struct arena *arena)
{
	if (event->kind == FAULT_PARTITION)
		return apply_partition(world, event, arena);
	if (faults[event->kind].case_of != 0)
		return apply_interception(world, event, arena);
	return event->start ? begin(world, event, arena) : end(world, event, arena);
}
