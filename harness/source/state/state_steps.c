/* Keeps only the readings that an open step needs, and of a finished step only its words. */
#include "state_steps.h"

#include <stdlib.h>

#include "array.h"
#include "datum_words.h"
#include "fnv.h"
#include "state_limits.h"
#include "state_lines.h"

#define READINGS_MAX 1000 /* of one step. Then the last one is replaced, and its line is unknown */

struct state_step {
	size_t number;
	int node;
	struct code_turn turn;
	struct state_inputs inputs;
	struct line_reading *readings; /* the one before the step, and each that differs from the last */
	size_t count, capacity;
};

struct node_states {
	struct state_reading *now; /* NULL: unknown */
	size_t gaps;               /* those of its node (execution.h) at that reading */
	struct state_inputs inputs;
	struct state_step *open;
	struct state_step *unsettled; /* it has ended while the variables were unknown */
	bool has_started;             /* this incarnation has had a turn for its init */
	struct state_reading *former; /* the last one of its previous incarnation; NULL: unknown */
};

struct state_log {
	size_t numbers;
	struct finished {
		size_t number;
		const struct trace_message *after;
		struct value *map, *sent;
		const char *quiet; /* says that it has changed no variable; NULL: it has, or that is unknown */
		bool is_exact;     /* its node has a runtime, and no threads */
	} * steps;
	size_t count, capacity;
	struct number_map shared; /* the ids of the messages that were not done when the next step began */
};

static struct node_states *
states_of(struct execution *x, int node)
{
	return execution_object(x, fnv_text((uint64_t)node, "states"), sizeof(struct node_states));
}

static struct state_log *
log_of(struct execution *x)
{
	return execution_object(x, fnv_text(0, "state log"), sizeof(struct state_log));
}

static void
drop_readings(struct state_step *step)
{
	while (step->count > 0)
		state_reading_drop(step->readings[--step->count].reading);
}

/* It ignores NULL. */
static void
discard(struct state_step **step)
{
	if (*step == NULL)
		return;
	drop_readings(*step);
	free((*step)->readings);
	free(*step);
	*step = NULL;
}

/* Returns the latest message of a step, or NULL. */
static const struct trace_message *
message_of(const struct state_step *step)
{
	return step->inputs.count > 0 ? step->inputs.messages[step->inputs.count - 1] : NULL;
}

/* ---- the lines that have changed something ------------------------------------------- */

/*
 * The handler's line says more than that of a helper, which all changes go through. A library's callback is a handler,
 * too, and the line that has called the library says nothing about it.
 */
static const struct code_line *
line_to_name(const struct code_stack *stack)
{
	size_t i = stack != NULL ? stack->count : 0;

	if (i == 0)
		return NULL;
	if (stack->in_callback > 0)
		i = stack->in_callback;
	while (--i > 0 && (stack->frames[i]->function->is_routine || stack->frames[i]->function->is_common))
		continue;
	if (i == 0 && execution_is_bare(stack->frames[0]))
		return stack->count > 1 ? stack->frames[1] : NULL;
	return stack->frames[i];
}

/* The reading may be NULL. */
static void
add_reading(struct state_step *step, struct state_reading *reading, const struct code_line *line)
{
	if (reading == NULL || (step->count > 0 && step->readings[step->count - 1].reading->digest == reading->digest))
		return;
	if (step->count == READINGS_MAX) {
		state_reading_drop(step->readings[--step->count].reading);
		line = NULL;
	}
	ARRAY_GROW(step->readings, step->count, step->capacity);
	step->readings[step->count++] = (struct line_reading){state_reading_keep(reading), line};
}

/* Several lines are named as "node.c:12, 14", if they are in one file. */
static void
put_place(struct execution *x, struct value *map, struct state_lines lines)
{
	const struct code_function *function = lines.count > 0 ? lines.items[0]->function : NULL;
	const char *place = lines.count > 0 ? execution_place(x, lines.items[0]) : NULL;
	bool is_one_function = true;

	for (size_t i = 1; i < lines.count; i++) {
		if (lines.items[i]->function->file != function->file)
			return;
		is_one_function &= lines.items[i]->function == function;
		place = arena_printf(&x->arena, "%s, %d", place, lines.items[i]->number);
	}
	if (place != NULL)
		value_put_string(&x->arena, map, "place", value_string(&x->arena, place));
	if (place != NULL && is_one_function)
		value_put_string(&x->arena, map, "function", value_string(&x->arena, function->name));
}

/* ---- the end of a step --------------------------------------------------------------- */

static const struct value *
changes_value(
    struct execution *x, struct arena *scratch, const struct state_step *step, const struct datum_changes *changes)
{
	struct value *list = value_collection(&x->arena, VALUE_VECTOR);

	for (const struct datum_change *change = changes->items; change < changes->items + changes->count; change++) {
		struct value *map = value_collection(&x->arena, VALUE_MAP);

		value_put_string(&x->arena, map, "name", value_string(&x->arena, change->name));
		value_put_string(
		    &x->arena, map, "variable", value_string(&x->arena, datum_variable(scratch, change->path)));
		value_put_string(&x->arena, map, "text", value_string(&x->arena, change->text));
		if (!step->turn.is_start)
			put_place(x, map, state_lines_find(scratch, change, step->readings, step->count));
		value_push(&x->arena, list, map);
	}
	return list;
}

/*
 * Returns the words for a step without a change, or NULL. A reply's callback may keep what it learns in its own
 * argument, or in a closure, which eddy does not read.
 */
static const char *
quiet_words(struct arena *arena, const struct trace_message *m, const struct state_reading *before,
    const struct state_reading *after)
{
	const bool is_partial = before->variables->is_partial || after->variables->is_partial || before->is_too_large ||
				after->is_too_large;

	if (after->has_library) /* whose variables may have changed */
		return NULL;
	if (before->digest != after->digest && !is_partial && after->extent != READING_PROBED)
		return "changed no value, only addresses";
	if (before->digest != after->digest && !is_partial)
		return before->variables->digest == after->variables->digest
			   ? "changed no value, only the order of keys"
			   : NULL;
	if (is_partial)
		return arena_printf(
		    arena, "no change seen, but eddy cannot read all of %s", datum_unread_name(arena, after));
	if (value_get(m->body, "in_reply_to") == NULL && after->extent != READING_GLOBALS)
		return "changed nothing";
	return after->extent == READING_RUNTIME ? "changed nothing in node_state()" : "changed no global variable";
}

static void
put_inputs(struct execution *x, struct value *map, const struct state_step *step)
{
	const struct state_inputs *inputs = &step->inputs;
	struct value *others = value_collection(&x->arena, VALUE_VECTOR);

	if (inputs->count == 0)
		return;
	value_put_int(&x->arena, map, "after", message_of(step)->id);
	if (step->turn.is_start) {
		value_put_string(&x->arena, map, "restart", &value_true);
		return;
	}
	for (size_t i = 0; i + 1 < inputs->count; i++)
		value_push(&x->arena, others, value_int(&x->arena, inputs->messages[i]->id));
	if (others->count > 0)
		value_put_string(&x->arena, map, "or-after", others);
	if (inputs->more > 0)
		value_put_int(&x->arena, map, "or-earlier", (int64_t)inputs->more);
	if (inputs->has_timer)
		value_put_string(&x->arena, map, "or-timer", &value_true);
}

static void
note_limits(struct execution *x, struct arena *scratch, const struct state_reading *reading)
{
	if (reading->is_too_large)
		state_limits_note(x, LIMIT_TOO_LARGE, datum_unread_name(scratch, reading));
	else if (reading->unfollowed != NULL)
		state_limits_note(x, reading->has_record ? LIMIT_UNRECORDED : LIMIT_NO_RECORD,
		    datum_name(scratch, reading->unfollowed));
}

static void
record(struct execution *x, struct arena *scratch, const struct state_step *step, const struct state_reading *before)
{
	const struct state_reading *after = step->readings[step->count - 1].reading;
	const struct datum_changes changes = datum_changes_find(scratch, before, after, step->turn.is_start);
	const struct trace_message *m = message_of(step);
	struct state_log *log = log_of(x);
	struct value *map;

	note_limits(x, scratch, after);
	if (log->count == STATE_STEPS_MAX || (changes.count == 0 && (m == NULL || step->turn.is_start)) ||
	    (changes.count == 0 && after->variables->count == 0 && after->extent != READING_RUNTIME))
		return;
	map = value_collection(&x->arena, VALUE_MAP);
	value_put_string(&x->arena, map, "node", value_string(&x->arena, trace_name(x->trace, step->node)));
	value_put_int(&x->arena, map, "time", step->turn.time_ns);
	put_inputs(x, map, step);
	value_put_string(&x->arena, map, "changed", changes_value(x, scratch, step, &changes));
	if (changes.more > 0)
		value_put_int(&x->arena, map, "more", (int64_t)changes.more);
	ARRAY_GROW(log->steps, log->count, log->capacity);
	log->steps[log->count++] = (struct finished){.number = step->number,
	    .after = m,
	    .map = map,
	    .sent = value_collection(&x->arena, VALUE_VECTOR),
	    .quiet = changes.count == 0 ? quiet_words(&x->arena, m, before, after) : NULL,
	    .is_exact = after->extent == READING_RUNTIME};
}

/* A node's first variables are no change. After a restart they are compared with those that it has lost. */
static void
settle(struct execution *x, struct state_step **step)
{
	const struct node_states *states = states_of(x, (*step)->node);
	const struct trace_message *m = message_of(*step);
	struct arena scratch = {0};

	if (!(*step)->turn.is_start)
		record(x, &scratch, *step, (*step)->readings[0].reading);
	else if (states->former != NULL && m != NULL && strcmp(m->type, "init") == 0)
		record(x, &scratch, *step, states->former);
	arena_free(&scratch);
	discard(step);
}

void
state_steps_end(struct execution *x, int node)
{
	struct node_states *states = states_of(x, node);

	if (states->open != NULL && states->open->count > 0 && states->now != NULL) {
		settle(x, &states->open);
	} else if (states->open != NULL && states->open->count > 0 &&
		   x->nodes[node].turn.visits < EXECUTION_TURN_VISITS) {
		discard(&states->unsettled);
		states->unsettled = states->open;
		states->open = NULL;
	}
	discard(&states->open);
}

/* ---- readings ------------------------------------------------------------------------ */

void
state_steps_kill(struct execution *x, int node)
{
	struct node_states *states = states_of(x, node);

	if (states->has_started) {
		state_reading_drop(states->former);
		states->former = x->nodes[node].gaps == states->gaps ? state_reading_keep(states->now) : NULL;
	}
	states->has_started = false;
	discard(&states->unsettled);
	state_steps_lose(x, node);
}

void
state_steps_begin(struct execution *x, int node, const struct state_inputs *inputs)
{
	struct node_states *states = states_of(x, node);
	const struct code_turn *turn = &x->nodes[node].turn;

	state_steps_end(x, node);
	states->has_started |= turn->is_start;
	states->inputs = *inputs;
	for (size_t i = 0; i < inputs->count && !inputs->goes_on && !inputs->has_waited; i++)
		if (i + 1 < inputs->count || !turn->is_arrival)
			number_map_add(&log_of(x)->shared, (uint64_t)inputs->messages[i]->id, 0);
	state_steps_reopen(x, node);
}

void
state_steps_reopen(struct execution *x, int node)
{
	struct node_states *states = states_of(x, node);

	discard(&states->open);
	states->open = memory_alloc(sizeof(*states->open));
	*states->open = (struct state_step){.number = x->nodes[node].state_step = ++log_of(x)->numbers,
	    .node = node,
	    .turn = x->nodes[node].turn,
	    .inputs = states->inputs};
	states->open->turn.is_start &= !states->inputs.has_waited;
	add_reading(states->open, states->now, NULL);
}

void
state_steps_abandon(struct execution *x, int node)
{
	discard(&states_of(x, node)->open);
}

bool
state_steps_is_open(struct execution *x, int node)
{
	return states_of(x, node)->open != NULL;
}

void
state_steps_see(struct execution *x, int node, struct state_reading *reading, const struct code_stack *stack)
{
	struct node_states *states = states_of(x, node);

	if (states->unsettled != NULL) {
		add_reading(states->unsettled, reading, NULL);
		settle(x, &states->unsettled);
	}
	if (stack != NULL && states->now != NULL && states->now->variables->digest != reading->variables->digest)
		execution_change(x, node, stack);
	if (states->open != NULL)
		add_reading(states->open, reading, states->now != NULL ? line_to_name(stack) : NULL);
	states->gaps = x->nodes[node].gaps;
	state_reading_drop(states->now);
	states->now = reading;
}

void
state_steps_lose(struct execution *x, int node)
{
	struct node_states *states = states_of(x, node);

	state_reading_drop(states->now);
	states->now = NULL;
}

/* ---- as data ------------------------------------------------------------------------- */

/* Returns the ids of the messages that have started a thread which runs again in a later step. */
static struct number_map
find_unfinished(const struct execution *x)
{
	struct number_map ids = {0};

	for (size_t i = 1; i <= x->step_count; i++) {
		const struct trace_message *first = x->steps[x->steps[i].strand->first_step].turn.after;

		if (first != NULL && first != x->steps[i].turn.after && !x->steps[i].strand->is_lasting)
			number_map_add(&ids, (uint64_t)first->id, 0);
	}
	return ids;
}

/* Returns the ids of the messages for which a node has run any line. */
static struct number_map
find_handled(const struct execution *x)
{
	struct number_map ids = {0};

	for (size_t i = 1; i <= x->step_count; i++)
		if (x->steps[i].turn.after != NULL && x->steps[i].end > x->steps[i].first)
			number_map_add(&ids, (uint64_t)x->steps[i].turn.after->id, 0);
	return ids;
}

static void
add_sendings(struct execution *x, const struct state_log *log)
{
	struct number_map places = {0};

	for (size_t i = 0; i < log->count; i++)
		number_map_add(&places, log->steps[i].number, (int64_t)i);
	for (size_t i = 0; i < x->trace->message_count; i++) {
		if (x->sendings[i] == NULL || !number_map_has(&places, x->sendings[i]->state_step))
			continue;
		value_push(&x->arena, log->steps[*number_map_add(&places, x->sendings[i]->state_step, 0)].sent,
		    value_int(&x->arena, x->trace->messages[i].id));
	}
	number_map_free(&places);
}

static int
by_number(const void *a, const void *b)
{
	return ((const struct finished *)a)->number > ((const struct finished *)b)->number ? 1 : -1;
}

void
state_steps_put(struct execution *x, struct value *map)
{
	const struct state_log *log = log_of(x);
	struct value *list = value_collection(&x->arena, VALUE_VECTOR);
	struct number_map unfinished = find_unfinished(x), handled = find_handled(x);

	if (log->count > 0)
		qsort(log->steps, log->count, sizeof(*log->steps), by_number);
	add_sendings(x, log);
	for (size_t i = 0; i < log->count; i++) {
		const struct finished *step = &log->steps[i];

		if (step->sent->count > 0)
			value_put_string(&x->arena, step->map, "sent", step->sent);
		if (step->quiet != NULL &&
		    (step->is_exact || (number_map_has(&handled, (uint64_t)step->after->id) &&
					   !number_map_has(&log->shared, (uint64_t)step->after->id) &&
					   !number_map_has(&unfinished, (uint64_t)step->after->id))))
			value_put_string(&x->arena, step->map, "quiet", value_string(&x->arena, step->quiet));
		value_push(&x->arena, list, step->map);
	}
	number_map_free(&unfinished);
	number_map_free(&handled);
	value_put_string(&x->arena, map, "changes", list);
	state_limits_put(x, map, list->count > 0);
}
