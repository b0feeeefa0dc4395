/* Copies a scenario with fewer operations, faults, choices, workers or nodes. */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "harness/run/faults/single_fault.h"
#include "harness/run/workload/workload.h"
#include "harness/value/value_table.h"
#include "memory.h"
#include "shrink_internal.h"

/* ---- copies ------------------------------------------------------------------------ */

struct parts
parts_copy(const struct parts *from)
{
	struct parts to = *from;

	to.operations.ops =
	    (void *)memory_copy(from->operations.ops, from->operations.count * sizeof(*to.operations.ops));
	to.faults.events = (void *)memory_copy(from->faults.events, from->faults.count * sizeof(*to.faults.events));
	to.choices.items = (void *)memory_copy(from->choices.items, from->choices.count * sizeof(*to.choices.items));
	to.operations.capacity = from->operations.count;
	to.faults.capacity = from->faults.count;
	to.choices.capacity = from->choices.count;
	return to;
}

struct parts
parts_of(const struct scenario *scenario, struct arena *arena)
{
	const struct parts parts = {.options = scenario->options,
	    .operations = scenario->operations,
	    .faults = scenario->faults,
	    .choices = scenario->choices,
	    .arena = arena};

	return parts_copy(&parts);
}

void
parts_free(struct parts *parts)
{
	free(parts->operations.ops);
	free(parts->faults.events);
	free(parts->choices.items);
}

void
parts_write(struct buffer *text, const struct parts *parts)
{
	struct scenario scenario = {.options = parts->options, .operations.end = -1};

	if (!parts->drawn) {
		scenario.operations = parts->operations;
		scenario.faults = parts->faults;
		scenario.choices = parts->choices;
	}
	scenario_write(text, &scenario);
}

bool
parts_to_scenario(const struct parts *parts, struct scenario *scenario, struct buffer *error)
{
	struct buffer text = {0};
	bool parsed;

	parts_write(&text, parts);
	parsed = scenario_parse(scenario, text.bytes, text.length, NULL, error);
	buffer_free(&text);
	return parsed;
}

/* ---- phases ------------------------------------------------------------------------- */

/* Operations of the liveness phase are later than the end of the main phase. */
static bool
is_main(const struct parts *parts, const struct listed_op *op)
{
	return !op->final_phase && (parts->operations.end < 0 || op->time <= parts->operations.end);
}

static size_t
count_main(const struct parts *parts)
{
	const struct op_list *list = &parts->operations;
	size_t count = 0;

	while (count < list->count && is_main(parts, &list->ops[count]))
		count++;
	return count;
}

int64_t
parts_last_event(const struct parts *parts)
{
	size_t ops = count_main(parts), events = parts->faults.count;

	return MAX(
	    ops > 0 ? parts->operations.ops[ops - 1].time : 0, events > 0 ? parts->faults.events[events - 1].time : 0);
}

bool
parts_list_probes(const struct parts *parts)
{
	size_t main = count_main(parts);

	return main < parts->operations.count && !parts->operations.ops[main].final_phase;
}

bool
parts_list_finals(const struct parts *parts)
{
	const struct op_list *list = &parts->operations;

	return !list->continues || (list->count > 0 && list->ops[list->count - 1].final_phase);
}

struct parts
parts_continuing(const struct parts *from, bool probes, bool finals)
{
	struct parts to = parts_copy(from);
	size_t kept = 0;

	for (size_t i = 0; i < to.operations.count; i++) {
		const struct listed_op op = to.operations.ops[i];

		if (is_main(from, &op) || !(op.final_phase ? finals : probes))
			to.operations.ops[kept++] = op;
	}
	to.operations.count = kept;
	to.operations.continues = true;
	return to;
}

struct parts
parts_joining_probes(const struct parts *from)
{
	struct parts to = parts_copy(from);
	struct outage outage = outage_none(from->options.test.cluster.node_count, NULL, to.arena);

	for (size_t i = 0; i < from->faults.count; i++)
		outage_note(&outage, &from->faults.events[i]);
	for (int kind = 0; kind < FAULT_ROWS; kind++)
		if ((outage.open & FAULT_BIT(kind)) != 0 && faults[kind].stop_f != NULL)
			fault_list_add(&to.faults,
			    &(struct fault_event){.time = from->operations.end, .kind = (enum fault_kind)kind});
	for (size_t i = count_main(from); i < to.operations.count && !to.operations.ops[i].final_phase; i++)
		to.operations.end = to.operations.ops[i].time;
	return to;
}

struct parts
parts_until(const struct parts *from, int64_t end)
{
	struct parts to = parts_copy(from);
	size_t kept = 0;

	for (size_t i = 0; i < to.operations.count; i++) {
		struct listed_op op = to.operations.ops[i];

		if (op.final_phase)
			op.time -= from->operations.end - end;
		if (op.final_phase || op.time <= end)
			to.operations.ops[kept++] = op;
	}
	to.operations.count = kept;
	to.operations.end = end;
	while (to.faults.count > 0 && to.faults.events[to.faults.count - 1].time > end)
		to.faults.count--;
	return to;
}

/* ---- faults -------------------------------------------------------------------------- */

static bool
ends_any(const struct outage *outage, const struct fault_event *stop)
{
	return stop->single != NULL ? outage_is_eased_by(outage, stop) : (outage->open & FAULT_BIT(stop->kind)) != 0;
}

/* A stop stays as long as one of the faults that it ends does. */
static void
keep_faults(struct parts *parts, const bool *keep)
{
	struct arena arena = {0};
	struct outage outage = outage_none(parts->options.test.cluster.node_count, NULL, &arena);
	size_t kept = 0;

	for (size_t i = 0; i < parts->faults.count; i++) {
		const struct fault_event event = parts->faults.events[i];

		if (event.start ? !*keep++ : !ends_any(&outage, &event))
			continue;
		outage_note(&outage, &event);
		parts->faults.events[kept++] = event;
	}
	parts->faults.count = kept;
	arena_free(&arena);
}

static size_t
count_faults(const struct parts *parts)
{
	size_t count = 0;

	for (size_t i = 0; i < parts->faults.count; i++)
		count += parts->faults.events[i].start;
	return count;
}

struct parts
parts_from(const struct parts *from, int64_t begin, int64_t end)
{
	bool *keep = memory_zero(from->faults.count + 1);
	size_t starts = 0, kept = 0;
	struct parts to;

	for (size_t i = 0; i < from->faults.count; i++)
		if (from->faults.events[i].start)
			keep[starts++] = from->faults.events[i].time < begin || from->faults.events[i].time >= end;
	to = parts_keep(from, PART_FAULTS, keep);
	free(keep);
	for (struct fault_event *event = to.faults.events; event < to.faults.events + to.faults.count; event++)
		if (event->time > begin)
			event->time = event->time < end ? begin : event->time - (end - begin);
	for (size_t i = 0; i < to.operations.count; i++) {
		struct listed_op op = to.operations.ops[i];

		if (op.time >= begin && op.time < end)
			continue;
		op.time -= op.time >= end ? end - begin : 0;
		to.operations.ops[kept++] = op;
	}
	to.operations.count = kept;
	to.operations.end -= end - begin;
	return to;
}

struct parts
parts_without_kinds(const struct parts *from, unsigned kinds)
{
	struct parts to = parts_copy(from);

	to.faults.count = 0;
	for (size_t i = 0; i < from->faults.count; i++)
		if ((kinds & FAULT_BIT(from->faults.events[i].kind)) == 0)
			to.faults.events[to.faults.count++] = from->faults.events[i];
	return to;
}

/* A fault with one target goes as a whole, so only the others count. */
static size_t
count_targets(const struct parts *parts)
{
	size_t count = 0;

	for (size_t i = 0; i < parts->faults.count; i++)
		if (parts->faults.events[i].target_count > 1)
			count += (size_t)parts->faults.events[i].target_count;
	return count;
}

static void
keep_targets(struct parts *parts, const bool *keep)
{
	for (size_t i = 0; i < parts->faults.count; i++) {
		struct fault_event *event = &parts->faults.events[i];
		struct fault_target *targets;
		int kept = 0;

		if (event->target_count <= 1)
			continue;
		targets = arena_zero(parts->arena, (size_t)event->target_count * sizeof(*targets));
		for (int k = 0; k < event->target_count; k++)
			if (*keep++)
				targets[kept++] = event->targets[k];
		if (kept < event->target_count)
			event->spec = NULL;
		event->targets = targets;
		event->target_count = kept;
	}
}

/* ---- workers --------------------------------------------------------------------------- */

/* Every node has the same number of workers. A round is one worker of each node; `keep` is by round. */
static void
keep_workers(struct parts *parts, const bool *keep)
{
	int nodes = parts->options.test.cluster.node_count, rounds = parts->options.test.concurrency / nodes, left = 0;
	int *places = memory_alloc((size_t)rounds * sizeof(*places));
	size_t kept = 0;

	for (int i = 0; i < rounds; i++)
		places[i] = keep[i] ? left++ : -1;
	for (size_t i = 0; i < parts->operations.count; i++) {
		struct listed_op op = parts->operations.ops[i];

		if (!keep[op.worker / nodes])
			continue;
		op.worker = places[op.worker / nodes] * nodes + op.worker % nodes;
		parts->operations.ops[kept++] = op;
	}
	parts->operations.count = kept;
	parts->options.test.concurrency = left * nodes;
	free(places);
}

/* ---- keys ------------------------------------------------------------------------------- */

const struct value *
parts_key(struct arena *arena, const struct parts *parts, size_t index)
{
	const struct workload *workload = parts->options.test.workload;
	const struct listed_op *listed = &parts->operations.ops[index];
	const struct op op = {.type = OP_INFO, .f = listed->f, .value = listed->value};
	struct op_template read = {0};

	if (workload->generator.read_back == NULL || !workload->generator.read_back(arena, &op, &read))
		return NULL;
	return read.value;
}

/* Returns how many keys the main phase has. With `keep`, it leaves out the operations of the others. */
static size_t
walk_keys(struct parts *parts, const bool *keep)
{
	size_t main = count_main(parts), kept = 0, count;
	struct value_table keys = {0};
	struct arena arena = {0};

	for (size_t i = 0; i < parts->operations.count; i++) {
		const struct listed_op *listed = &parts->operations.ops[i];
		const struct value *name = i < main ? parts_key(&arena, parts, i) : NULL;
		const size_t key = name != NULL ? value_table_add(&keys, name) : VALUE_TABLE_NONE;

		if (keep != NULL && (key == VALUE_TABLE_NONE || keep[key]))
			parts->operations.ops[kept++] = *listed;
	}
	if (keep != NULL)
		parts->operations.count = kept;
	count = keys.count;
	value_table_free(&keys);
	arena_free(&arena);
	return count;
}

static size_t
count_keys(struct parts parts)
{
	return walk_keys(&parts, NULL);
}

static void
keep_keys(struct parts *parts, const bool *keep)
{
	walk_keys(parts, keep);
}

/* ---- lists ------------------------------------------------------------------------------ */

size_t
parts_count(const struct parts *parts, enum part part)
{
	switch (part) {
	case PART_OPS:
		return count_main(parts);
	case PART_KEYS:
		return count_keys(*parts);
	case PART_FAULTS:
		return count_faults(parts);
	case PART_TARGETS:
		return count_targets(parts);
	case PART_CHOICES:
		return parts->choices.count;
	case PART_WORKERS:
		break;
	}
	return (size_t)(parts->options.test.concurrency / parts->options.test.cluster.node_count);
}

static void
keep_ops(struct parts *parts, const bool *keep)
{
	size_t main = count_main(parts), kept = 0;

	for (size_t i = 0; i < parts->operations.count; i++)
		if (i >= main || keep[i])
			parts->operations.ops[kept++] = parts->operations.ops[i];
	parts->operations.count = kept;
}

static void
keep_choices(struct parts *parts, const bool *keep)
{
	size_t kept = 0;

	for (size_t i = 0; i < parts->choices.count; i++)
		if (keep[i])
			parts->choices.items[kept++] = parts->choices.items[i];
	parts->choices.count = kept;
}

struct parts
parts_keep(const struct parts *from, enum part part, const bool *keep)
{
	static void (*const keepers[])(struct parts *, const bool *) = {
	    [PART_OPS] = keep_ops,
	    [PART_KEYS] = keep_keys,
	    [PART_FAULTS] = keep_faults,
	    [PART_TARGETS] = keep_targets,
	    [PART_CHOICES] = keep_choices,
	    [PART_WORKERS] = keep_workers,
	};
	struct parts to = parts_copy(from);

	keepers[part](&to, keep);
	return to;
}

struct parts
parts_without_range(const struct parts *from, enum part part, size_t begin, size_t end)
{
	const size_t count = parts_count(from, part);
	bool *keep = memory_alloc(count);
	struct parts to;

	for (size_t i = 0; i < count; i++)
		keep[i] = i < begin || i >= end;
	to = parts_keep(from, part, keep);
	free(keep);
	return to;
}

/* ---- nodes ------------------------------------------------------------------------------- */

static const char *const *
names_without(struct arena *arena, const struct options *options, int node)
{
	const char **names = arena_zero(arena, (size_t)options->test.cluster.node_count * sizeof(*names));

	for (int i = 0, count = 0; i < options->test.cluster.node_count; i++)
		if (i != node)
			names[count++] = options->test.cluster.nodes[i];
	return names;
}

/* Removes the operations of one node's workers, and renumbers the other workers. `before`: the number of nodes. */
static void
remove_ops(struct parts *parts, int node, int before)
{
	size_t kept = 0;

	for (size_t i = 0; i < parts->operations.count; i++) {
		struct listed_op op = parts->operations.ops[i];
		int round = op.worker / before, place = op.worker % before;

		if (place == node)
			continue;
		op.worker = round * (before - 1) + place - (place > node);
		parts->operations.ops[kept++] = op;
	}
	parts->operations.count = kept;
}

static const struct partition *
shrink_partition(struct arena *arena, const struct partition *old, int node)
{
	struct partition *partition = partition_new(arena, old->n - 1);

	partition->permille = old->permille;
	for (int dest = 0; dest < partition->n; dest++)
		for (int src = 0; src < partition->n; src++)
			partition->drops[dest * partition->n + src] =
			    old->drops[(dest + (dest >= node)) * old->n + src + (src >= node)];
	return partition;
}

static void
remove_target(struct arena *arena, struct fault_event *event, int node)
{
	struct fault_target *targets = arena_zero(arena, ((size_t)event->target_count + 1) * sizeof(*targets));
	int kept = 0;

	for (int i = 0; i < event->target_count; i++) {
		if (event->targets[i].node == node)
			continue;
		targets[kept] = event->targets[i];
		targets[kept++].node -= event->targets[i].node > node;
	}
	event->targets = targets;
	event->target_count = kept;
	if (event->partition != NULL)
		event->partition = shrink_partition(arena, event->partition, node);
}

static void
remove_single_faults(struct fault_list *list, const char *node)
{
	size_t kept = 0;

	for (size_t i = 0; i < list->count; i++) {
		const struct single_fault *single = list->events[i].single;

		if (single == NULL || (strcmp(single->src, node) != 0 && strcmp(single->dest, node) != 0))
			list->events[kept++] = list->events[i];
	}
	list->count = kept;
}

struct parts
parts_without_node(const struct parts *from, int node)
{
	struct parts to = parts_copy(from);
	int before = from->options.test.cluster.node_count;

	to.options.test.cluster.nodes = names_without(to.arena, &from->options, node);
	to.options.test.cluster.node_count--;
	to.options.test.concurrency = from->options.test.concurrency / before * (before - 1);
	remove_ops(&to, node, before);
	remove_single_faults(&to.faults, from->options.test.cluster.nodes[node]);
	for (size_t i = 0; i < to.faults.count; i++)
		remove_target(to.arena, &to.faults.events[i], node);
	return to;
}
