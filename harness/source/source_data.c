/* Writes what a replay has seen as data. Messages are named by their ids, and files by their places in "files". */
#include "source_data.h"

#include "harness/source/state/state_steps.h"
#include "last_pass.h"

static const char *const point_keys[] = {
    [POINT_ARRIVAL] = "arrival", [POINT_SENDING] = "sending", [POINT_TIMER] = "timer"};

static const struct value *
codeless_value(struct execution *x, const struct code_file *file)
{
	struct value *numbers = value_collection(&x->arena, VALUE_VECTOR);

	for (int i = 1; i <= file->count; i++)
		if (execution_is_codeless(x, file, i))
			value_push(&x->arena, numbers, value_int(&x->arena, i));
	return numbers;
}

static const struct value *
files_value(struct execution *x)
{
	struct value *files = value_collection(&x->arena, VALUE_VECTOR);

	for (const struct code_file *file = x->files; file != NULL; file = file->next)
		value_push(&x->arena, files, &value_nil);
	for (const struct code_file *file = x->files; file != NULL; file = file->next) {
		struct value *map = value_collection(&x->arena, VALUE_MAP),
			     *lines = value_collection(&x->arena, VALUE_VECTOR);

		for (int i = 1; i <= file->count; i++)
			value_push(&x->arena, lines, value_string(&x->arena, file->lines[i]));
		value_put_string(&x->arena, map, "name", value_string(&x->arena, file->name));
		value_put_string(&x->arena, map, "lines", lines);
		value_put_string(&x->arena, map, "codeless", codeless_value(x, file));
		files->items[file->number] = map;
	}
	return files;
}

/* [file, line, function], and the values if there are any. */
static const struct value *
line_value(struct arena *arena, const struct code_line *line, const char *values)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	value_push(arena, list, value_int(arena, (int64_t)line->function->file->number));
	value_push(arena, list, value_int(arena, line->number));
	value_push(arena, list, value_string(arena, line->function->name));
	if (values != NULL)
		value_push(arena, list, value_string(arena, values));
	return list;
}

static const struct value *
step_value(struct execution *x, const struct code_step *step)
{
	struct value *map = value_collection(&x->arena, VALUE_MAP), *lines = value_collection(&x->arena, VALUE_VECTOR);
	const size_t count = step->end - step->first;
	size_t *visits = arena_alloc(&x->arena, count * sizeof(*visits));
	struct number_map places = {0};
	const char **values;

	for (size_t i = 0; i < count; i++)
		visits[i] = step->first + i;
	values = last_pass_values(x, visits, count);
	for (size_t i = 0; i < count; i++) {
		const struct code_line *line = x->visits[visits[i]].line;
		const size_t place = (size_t)*number_map_add(&places, (uintptr_t)line, (int64_t)lines->count);

		if (place == lines->count)
			value_push(&x->arena, lines, line_value(&x->arena, line, values[i]));
		else if (values[i] != NULL)
			lines->items[place] = line_value(&x->arena, line, values[i]);
	}
	number_map_free(&places);
	value_put_string(&x->arena, map, "node", value_string(&x->arena, trace_name(x->trace, step->strand->node)));
	value_put_int(&x->arena, map, "time", step->turn.time_ns);
	if (step->turn.after != NULL)
		value_put_int(&x->arena, map, "after", step->turn.after->id);
	value_put_string(&x->arena, map, "lines", lines);
	return map;
}

static const struct value *
sender_value(struct execution *x, const struct trace_message *m, const struct sender *sender)
{
	struct value *map = value_collection(&x->arena, VALUE_MAP);

	value_put_int(&x->arena, map, "message", m->id);
	value_put_string(&x->arena, map, "place",
	    value_printf(&x->arena, "%s%s", sender->is_before ? "after " : "", execution_place(x, sender->line)));
	value_put_string(&x->arena, map, "line", line_value(&x->arena, sender->line, NULL));
	value_put_int(&x->arena, map, "step", (int64_t)sender->step - 1);
	if (execution_sending(x, m)->is_queued)
		value_put_int(&x->arena, map, "queued", x->steps[execution_sending(x, m)->step].turn.time_ns);
	return map;
}

void
source_data_put_senders(struct value *map, struct execution *x, const struct sender *senders)
{
	struct value *list = value_collection(&x->arena, VALUE_VECTOR);

	for (size_t i = 0; i < x->trace->message_count; i++)
		if (senders[i].line != NULL)
			value_push(&x->arena, list, sender_value(x, &x->trace->messages[i], &senders[i]));
	value_put_string(&x->arena, map, "senders", list);
}

static const struct value *
watched_value(struct execution *x)
{
	struct value *ids = value_collection(&x->arena, VALUE_VECTOR);

	for (size_t i = 0; i < x->trace->message_count; i++)
		if (x->is_watched[i])
			value_push(&x->arena, ids, value_int(&x->arena, x->trace->messages[i].id));
	return ids;
}

void
source_data_put(struct value *map, const struct episodes *all)
{
	struct execution *x = all->execution;
	struct value *steps = value_collection(&x->arena, VALUE_VECTOR);

	source_data_put_senders(map, x, all->senders);
	for (size_t i = 1; i <= x->step_count && x->steps[i].end <= SOURCE_DATA_VISITS_MAX; i++)
		value_push(&x->arena, steps, step_value(x, &x->steps[i]));
	value_put_string(&x->arena, map, "files", files_value(x));
	value_put_string(&x->arena, map, "steps", steps);
	value_put_string(&x->arena, map, "watched", watched_value(x));
	state_steps_put(x, map);
}

const struct value *
source_data_of_point(struct execution *x, const struct deciding_point *point)
{
	struct value *map = value_collection(&x->arena, VALUE_MAP);

	if (point->kind == POINT_MOMENT) {
		value_put_string(&x->arena, map, "node", value_string(&x->arena, trace_name(x->trace, point->node)));
		value_put_int(&x->arena, map, "time", point->time_ns);
		if (point->printed != NULL)
			value_put_string(&x->arena, map, "printed", value_string(&x->arena, point->printed));
		if (point->claim != NULL)
			value_put_string(&x->arena, map, "claim", value_string(&x->arena, point->claim));
		if (point->access > 0)
			value_put_int(&x->arena, map, "access", point->access);
	} else {
		value_put_int(&x->arena, map, point_keys[point->kind], point->message->id);
	}
	return map;
}

bool
source_data_point(struct deciding_point *point, const struct trace *trace, const struct value *map)
{
	*point = (struct deciding_point){.kind = POINT_MOMENT,
	    .node = trace_endpoint(trace, evidence_text(map, "node")),
	    .time_ns = evidence_number(map, "time"),
	    .access = value_get(map, "printed") != NULL ? (int)evidence_number(map, "access") : 0,
	    .claim = value_get(map, "claim") != NULL ? evidence_text(map, "claim") : NULL,
	    .printed = value_get(map, "printed") != NULL ? evidence_text(map, "printed") : NULL};
	for (int kind = POINT_ARRIVAL; kind <= POINT_TIMER; kind++)
		for (size_t i = 0; value_get(map, point_keys[kind]) != NULL && i < trace->message_count; i++)
			if (trace->messages[i].id == evidence_number(map, point_keys[kind]))
				*point = (struct deciding_point){.kind = kind, .message = &trace->messages[i]};
	return point->node >= 0;
}
