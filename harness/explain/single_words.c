/* A history may come from anywhere, so the shape of each value is checked. */
#include "single_words.h"

#include "harness/network/fault_kinds.h"
#include "harness/value/sentence.h"
#include "words.h"

enum { SRC, DEST, NUMBER, ID, MESSAGE_ITEMS };

static bool
is(const struct op *op, const char *f)
{
	return strcmp(op->f, f) == 0;
}

/* Returns whether a value is a map by so many nodes. */
static bool
names_nodes(const struct value *map, size_t count)
{
	if (map->type != VALUE_MAP || map->count != 2 * count)
		return false;
	for (size_t i = 0; i < map->count; i += 2)
		if (map->items[i]->type != VALUE_STRING)
			return false;
	return true;
}

static bool
is_link(const struct value *value)
{
	return value_is_pair(value) && value_is_keyword(value->items[0], "link") && names_nodes(value->items[1], 2);
}

static bool
is_message(const struct value *value)
{
	return value->type == VALUE_VECTOR && value->count == MESSAGE_ITEMS &&
	       value->items[SRC]->type == VALUE_STRING && value->items[DEST]->type == VALUE_STRING;
}

/* Returns NULL if the operation is no interception. */
static const char *
interception_words(const struct op *op)
{
	const struct fault *fault = fault_of_function(op->f);

	return fault != NULL && is(op, fault->start_f) ? fault->words.one_message : NULL;
}

enum single_form
single_form_of(const struct op *op)
{
	if (op->process != PROCESS_NEMESIS)
		return FORM_OTHER;
	if (is(op, faults[FAULT_PARTITION].start_f) && is_link(op->value))
		return FORM_CUT;
	if (is(op, faults[FAULT_PARTITION].stop_one_f) && is_link(op->value))
		return FORM_HEAL;
	if (interception_words(op) != NULL && is_message(op->value))
		return FORM_MESSAGE;
	if (is(op, "no-effect") && op->value->type == VALUE_STRING)
		return FORM_NO_EFFECT;
	if (!names_nodes(op->value, 1))
		return FORM_OTHER;
	if (is(op, faults[FAULT_TIMER].start_f) && op->value->items[1]->type == VALUE_INT)
		return FORM_TIMER;
	if (is(op, faults[FAULT_KILL].stop_one_f))
		return FORM_RESTART;
	return is(op, faults[FAULT_PAUSE].stop_one_f) ? FORM_RESUME : FORM_OTHER;
}

bool
single_is_stop(const struct op *op)
{
	return single_form_of(op) >= FORM_HEAL;
}

bool
single_is_at_service(const struct op *op)
{
	return single_form_of(op) == FORM_MESSAGE &&
	       (net_service(op->value->items[SRC]->text) != NULL || net_service(op->value->items[DEST]->text) != NULL);
}

const struct value *
single_message_id(const struct op *op)
{
	return op->value->items[ID];
}

bool
single_ends(const struct op *op, const struct op *start)
{
	const enum single_form form = single_form_of(op);

	if (form == FORM_RESTART || form == FORM_RESUME)
		return is(start, form == FORM_RESTART ? "kill" : "pause") && names_nodes(start->value, 1) &&
		       value_equal(start->value->items[0], op->value->items[0]);
	if (form == FORM_MESSAGE && is(op, "release"))
		return (is(start, "hold") || is(start, "copy")) && is_message(start->value) &&
		       value_equal(start->value->items[ID], op->value->items[ID]);
	return form == FORM_HEAL && value_equal(start->value, op->value);
}

static const char *
link_words(struct arena *arena, const struct value *deaf, const char *verb)
{
	return arena_printf(arena, "the link between %s and %s %s", deaf->items[0]->text, deaf->items[2]->text, verb);
}

const char *
single_message_words(struct arena *arena, const struct op *op, const char *message)
{
	return arena_printf(arena, "the network %s %s from %s to %s", interception_words(op), message,
	    op->value->items[SRC]->text, op->value->items[DEST]->text);
}

const char *
single_words(struct arena *arena, const struct op *op)
{
	const struct value *value = op->value;

	switch (single_form_of(op)) {
	case FORM_OTHER:
		break;
	case FORM_CUT:
		return link_words(arena, value->items[1], "is cut");
	case FORM_HEAL:
		return link_words(arena, value->items[1], "heals");
	case FORM_MESSAGE:
		return single_message_words(arena, op, "a message");
	case FORM_TIMER:
		return arena_printf(arena, "the clocks of %s skip %s, and its timer fires", value->items[0]->text,
		    words_duration(arena, value->items[1]->integer));
	case FORM_NO_EFFECT:
		return arena_printf(arena, "nothing happens: %s", value->text);
	case FORM_RESTART:
		return arena_printf(arena, "%s restarts", value->items[0]->text);
	case FORM_RESUME:
		return arena_printf(arena, "%s resumes", value->items[0]->text);
	}
	return NULL;
}

const char *
single_missed(struct arena *arena, const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (single_form_of(op) == FORM_NO_EFFECT)
			return arena_printf(arena, SENTENCE("hit-nothing time reason", "at %s hit nothing: %s"),
			    words_time(arena, op->time), op->value->text);
	return NULL;
}
