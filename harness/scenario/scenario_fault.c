/* Reads the faults of a scenario: their time, kind, nodes and parameters. */
#include <string.h>

#include "scenario_internal.h"

static int
find_node(const struct options *options, const struct value *name)
{
	for (int i = 0; i < options->test.cluster.node_count; i++)
		if (value_is_string(name, options->test.cluster.nodes[i]))
			return i;
	return -1;
}

static bool
is_number_in(const struct value *value, int64_t min, int64_t max)
{
	return value->type == VALUE_INT && value->integer >= min && value->integer <= max;
}

static bool
read_target(struct scenario_reader *r, enum fault_kind kind, const struct value *values, struct fault_target *target)
{
	const struct fault_range *ranges = faults[kind].ranges;
	size_t least, wanted = 0;

	while (wanted < FAULT_VALUES && faults[kind].values[wanted] != NULL)
		wanted++;
	least = wanted - (size_t)faults[kind].optional;
	if (values->type != VALUE_VECTOR || values->count < least || values->count > wanted) {
		if (least == wanted)
			return line_bad(
			    r, "%s: expected a vector of %zu numbers for each node", faults[kind].name, wanted);
		return line_bad(r, "%s: expected a vector of %zu %s %zu numbers for each node", faults[kind].name,
		    least, least + 1 == wanted ? "or" : "to", wanted);
	}
	for (size_t i = 0; i < values->count; i++) {
		if (!is_number_in(values->items[i], ranges[i].min, ranges[i].max))
			return line_bad(r, "%s: expected an integer from %lld to %lld", faults[kind].values[i],
			    (long long)ranges[i].min, (long long)ranges[i].max);
		target->values[i] = values->items[i]->integer;
	}
	return true;
}

/* Reads a map from nodes to the fault's parameters there. The targets are sorted by node. */
static bool
read_targets(struct scenario_reader *r, struct fault_event *event, const struct value *map)
{
	const struct options *options = &r->scenario->options;
	struct fault_target *targets =
	    arena_zero(&r->scenario->arena, (size_t)options->test.cluster.node_count * sizeof(*targets));

	for (size_t i = 0; i < map->count; i += 2)
		if (find_node(options, map->items[i]) < 0)
			return line_bad(r, "the fault names an unknown node");
	for (int node = 0; node < options->test.cluster.node_count; node++) {
		for (size_t i = 0; i < map->count; i += 2) {
			if (find_node(options, map->items[i]) != node)
				continue;
			targets[event->target_count].node = node;
			if (!read_target(r, event->kind, map->items[i + 1], &targets[event->target_count]))
				return false;
			event->target_count++;
			break;
		}
	}
	event->targets = targets;
	return true;
}

/* Reads the set of nodes whose messages `dest` drops. */
static bool
read_drops(struct scenario_reader *r, struct partition *partition, int dest, const struct value *sources)
{
	if (sources->type != VALUE_SET && sources->type != VALUE_VECTOR)
		return line_bad(r, "expected a map from nodes to sets of nodes");
	for (size_t i = 0; i < sources->count; i++) {
		int src = find_node(&r->scenario->options, sources->items[i]);

		if (src < 0)
			return line_bad(r, "the partition names an unknown node");
		partition->drops[dest * partition->n + src] = true;
	}
	return true;
}

static bool
read_partition(struct scenario_reader *r, struct fault_event *event, const struct value *map)
{
	struct partition *partition = partition_new(&r->scenario->arena, r->scenario->options.test.cluster.node_count);
	int64_t permille = 1000;

	for (size_t i = 0; i < map->count; i += 2) {
		int dest = find_node(&r->scenario->options, map->items[i]);

		if (dest < 0)
			return line_bad(r, "the partition names an unknown node");
		if (!read_drops(r, partition, dest, map->items[i + 1]))
			return false;
	}
	line_skip_blanks(r);
	if (event->kind == FAULT_PARTITION && r->cursor < r->end &&
	    !line_integer(r, "the permille of lost messages", 1000, &permille))
		return false;
	partition->permille = (int)permille;
	event->partition = partition;
	return true;
}

static bool
read_fault_kind(struct scenario_reader *r, const char *what, struct fault_event *event)
{
	const char *name = line_word(r);
	int kind = 0;

	if (what == NULL || name == NULL || (strcmp(what, "start") != 0 && strcmp(what, "stop") != 0))
		return line_bad(r, "expected start or stop, and a fault; or kill, restart, pause, resume, timer, cut, "
				   "heal, drop, hold, copy or release");
	while (kind < FAULT_ROWS && strcmp(faults[kind].name, name) != 0)
		kind++;
	if (kind == FAULT_ROWS)
		return line_bad(r, "there is no fault '%s'", name);
	if (kind == FAULT_TIMER)
		return line_bad(r, "a timer has no start or stop: write 'timer' and a node");
	event->start = strcmp(what, "start") == 0;
	event->kind = (enum fault_kind)kind;
	return event->start || faults[kind].stop_f != NULL ||
	       line_bad(r, "'%s' acts once, and has no stop: remove this line", name);
}

static bool
add_event(struct scenario_reader *r, const struct fault_event *event)
{
	if (r->scenario->faults.count == SCENARIO_EVENTS_MAX)
		return line_bad(r, "more than %d faults", SCENARIO_EVENTS_MAX);
	fault_list_add(&r->scenario->faults, event);
	return true;
}

bool
scenario_read_fault(struct scenario_reader *r)
{
	struct fault_event event = {0};
	const struct single_verb *verb;
	const char *what;
	const struct value *map;
	bool malformed;

	if (!line_later_time(r, &r->fault_time, &event.time))
		return false;
	what = line_word(r);
	if (what != NULL && (verb = single_verb_find(what)) != NULL)
		return scenario_read_single(r, verb, &event) && add_event(r, &event);
	if (!read_fault_kind(r, what, &event))
		return false;
	if (!event.start)
		return add_event(r, &event);
	event.spec = line_word(r);
	if (event.spec == NULL || *event.spec == '\0' || *event.spec == '{')
		return line_bad(
		    r, "the word that says how nodes were chosen is missing (-: unknown); put - before the map");
	if (strcmp(event.spec, "-") == 0)
		event.spec = NULL;
	map = line_value(r, &malformed);
	if (malformed)
		return false;
	if (map == NULL || map->type != VALUE_MAP)
		return line_bad(r, "expected a map from nodes to parameters");
	if (event.kind == FAULT_PARTITION || event.kind >= FAULT_KINDS ? !read_partition(r, &event, map)
								       : !read_targets(r, &event, map))
		return false;
	return add_event(r, &event);
}
