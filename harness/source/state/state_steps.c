/* Keeps only the readings that an open step needs, and of a finished step only its words. */
#include "state_steps.h"

#include <stdlib.h>

#include "common/toolkit/array.h"
#include "datum_changes.h"
#include "fnv.h"
#include "harness/explain/words.h"

/* A line that has changed a variable. */
struct writer {
	const char *name;
	const struct code_line *line; /* NULL: unknown */
	const struct writer *earlier;
};

struct state_step {
	size_t number;
	int node;
	struct code_turn turn;
	const struct trace_message *after;
	struct state_reading *before; /* NULL: unknown so far */
	struct arena arena;
	const struct writer *writers;
};

struct node_states {
	struct state_reading *now; /* NULL: unknown */
	struct state_step *open;
	struct state_step *unsettled; /* it has ended while the variables were unknown */
	bool has_started;
	struct state_reading *former; /* the last one of its previous incarnation; NULL: unknown */
};

struct state_log {
	size_t numbers;
	struct finished {
		size_t number;
		const struct trace_message *after;
		struct value *map, *sent;
		const char *quiet; /* says that it has changed nothing; NULL: it has */
		bool is_exact;     /* its node has a runtime, and no threads */
	} * steps;
	size_t count, capacity;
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

/* It ignores NULL. */
static void
discard(struct state_step **step)
{
	if (*step == NULL)
		return;
	state_reading_drop((*step)->before);
	arena_free(&(*step)->arena);
	free(*step);
	*step = NULL;
}

/* ---- the lines that have changed something ------------------------------------------- */

/* The handler's line says more than that of a helper, which all changes go through. */
static const struct code_line *
line_to_name(const struct code_stack *stack)
{
	size_t i = stack != NULL ? stack->count : 0;

	if (i == 0)
		return NULL;
	while (--i > 0 && (stack->frames[i]->function->is_routine || stack->frames[i]->function->is_common))
		continue;
	if (i == 0 && execution_is_bare(stack->frames[0]))
		return stack->count > 1 ? stack->frames[1] : NULL;
	return stack->frames[i];
}

static void
note_writer(struct state_step *step, const char *name, const struct code_line *line)
{
	struct writer *writer = arena_alloc(&step->arena, sizeof(*writer));

	*writer = (struct writer){name, line, step->writers};
	step->writers = writer;
}

static void
note_writers(struct state_step *step, const struct state_reading *old, const struct state_reading *new,
    const struct code_line *line)
{
	const struct datum_changes changes = datum_changes_find(&step->arena, old->variables, new->variables);

	if (changes.more > 0)
		step->writers = NULL;
	for (size_t i = 0; i < changes.count; i++)
		note_writer(step, changes.items[i].name, line);
}

static const struct code_line *
last_writer(const struct state_step *step, const char *name)
{
	const struct writer *writer = step->writers;

	while (writer != NULL && !datum_changes_overlap(writer->name, name))
		writer = writer->earlier;
	return writer != NULL ? writer->line : NULL;
}

/* ---- the end of a step --------------------------------------------------------------- */

static const struct value *
changes_value(struct execution *x, const struct state_step *step, const struct datum_changes *changes)
{
	struct value *list = value_collection(&x->arena, VALUE_VECTOR);

	for (const struct datum_change *change = changes->items; change < changes->items + changes->count; change++) {
		const struct code_line *line = !step->turn.is_start ? last_writer(step, change->name) : NULL;
		struct value *map = value_collection(&x->arena, VALUE_MAP);

		value_put_string(&x->arena, map, "name", value_string(&x->arena, change->name));
		value_put_string(&x->arena, map, "text", value_string(&x->arena, change->text));
		if (line != NULL) {
			value_put_string(&x->arena, map, "place", value_string(&x->arena, execution_place(x, line)));
			value_put_string(&x->arena, map, "function", value_string(&x->arena, line->function->name));
		}
		value_push(&x->arena, list, map);
	}
	return list;
}

/* A reply's callback may keep what it learns in its own argument, or in a closure, which eddy does not read. */
static const char *
nothing_words(const struct trace_message *m, const struct state_reading *reading)
{
	if (value_get(m->body, "in_reply_to") == NULL && reading->extent != READING_GLOBALS)
		return "changed nothing";
	return reading->extent == READING_RUNTIME ? "changed nothing in node_state()" : "changed no global variable";
}

static const char *
quiet_words(struct arena *arena, const struct trace_message *m, const struct state_reading *before,
    const struct state_reading *after)
{
	struct buffer name = {0};

	if (!before->variables->is_partial && !after->variables->is_partial)
		return nothing_words(m, after);
	datum_write_unread(&name, (after->variables->is_partial ? after : before)->variables);
	return arena_printf(arena, "no change seen, but eddy cannot read all of %s",
	    name.length > 0 ? words_take(arena, &name) : "the state");
}

static void
record(
    struct execution *x, struct state_step *step, const struct state_reading *before, const struct state_reading *after)
{
	const struct datum_changes changes = datum_changes_find(&step->arena, before->variables, after->variables);
	struct state_log *log = log_of(x);
	struct value *map;

	if (log->count == STATE_STEPS_MAX || (changes.count == 0 && step->after == NULL) ||
	    (changes.count == 0 && after->variables->count == 0 && after->extent != READING_RUNTIME))
		return;
	map = value_collection(&x->arena, VALUE_MAP);
	value_put_string(&x->arena, map, "node", value_string(&x->arena, trace_name(x->trace, step->node)));
	value_put_int(&x->arena, map, "time", step->turn.time_ns);
	if (step->after != NULL)
		value_put_int(&x->arena, map, "after", step->after->id);
	value_put_string(&x->arena, map, "changed", changes_value(x, step, &changes));
	if (changes.more > 0)
		value_put_int(&x->arena, map, "more", (int64_t)changes.more);
	ARRAY_GROW(log->steps, log->count, log->capacity);
	log->steps[log->count++] = (struct finished){.number = step->number,
	    .after = step->after,
	    .map = map,
	    .sent = value_collection(&x->arena, VALUE_VECTOR),
	    .is_exact = after->extent == READING_RUNTIME};
	if (changes.count == 0 && before->hidden == after->hidden &&
	    before->variables->count == after->variables->count)
		log->steps[log->count - 1].quiet = quiet_words(&x->arena, step->after, before, after);
}

/* A node's first variables are no change. After a restart they are compared with those that it has lost. */
static void
settle(struct execution *x, struct state_step **step, const struct state_reading *after)
{
	const struct node_states *states = states_of(x, (*step)->node);
	const struct trace_message *m = (*step)->after;

	if (!(*step)->turn.is_start && (*step)->before != NULL)
		record(x, *step, (*step)->before, after);
	else if ((*step)->turn.is_start && states->former != NULL && m != NULL && strcmp(m->type, "init") == 0)
		record(x, *step, states->former, after);
	discard(step);
}

void
state_steps_end(struct execution *x, int node)
{
	struct node_states *states = states_of(x, node);

	if (states->open != NULL && states->now != NULL) {
		settle(x, &states->open, states->now);
	} else if (states->open != NULL && states->open->before != NULL &&
		   x->nodes[node].turn.visits < EXECUTION_TURN_VISITS) {
		discard(&states->unsettled);
		states->unsettled = states->open;
		states->open = NULL;
	}
	discard(&states->open);
}

/* ---- readings ------------------------------------------------------------------------ */

void
state_steps_begin(struct execution *x, int node, const struct trace_message *after)
{
	struct node_states *states = states_of(x, node);
	const struct code_turn *turn = &x->nodes[node].turn;

	state_steps_end(x, node);
	if (turn->is_start && states->has_started) {
		state_reading_drop(states->former);
		states->former = x->watches_all ? state_reading_keep(states->now) : NULL;
		discard(&states->unsettled);
		state_steps_lose(x, node);
	}
	states->has_started = !turn->is_start;
	states->open = memory_alloc(sizeof(*states->open));
	*states->open = (struct state_step){.number = x->nodes[node].state_step = ++log_of(x)->numbers,
	    .node = node,
	    .turn = *turn,
	    .after = after,
	    .before = state_reading_keep(states->now)};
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
	struct state_step *open = states->open;

	if (states->unsettled != NULL) {
		states->unsettled->writers = NULL;
		settle(x, &states->unsettled, reading);
	}
	if (open != NULL && open->before == NULL)
		open->before = state_reading_keep(reading);
	else if (open != NULL && states->now == NULL)
		open->writers = NULL;
	else if (open != NULL && states->now->variables->digest != reading->variables->digest)
		note_writers(open, states->now, reading, line_to_name(stack));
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

const struct value *
state_steps_value(struct execution *x)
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
					   !number_map_has(&unfinished, (uint64_t)step->after->id))))
			value_put_string(&x->arena, step->map, "quiet", value_string(&x->arena, step->quiet));
		value_push(&x->arena, list, step->map);
	}
	number_map_free(&unfinished);
	number_map_free(&handled);
	return list;
}
