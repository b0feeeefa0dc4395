/* Puts the results of experiments into words, and into JSON. */
#include "cause.h"

#include "words.h"

static const struct {
	const char *name, *what, *without;
} conditions[CAUSE_CONDITIONS] = {
    [CAUSE_FAULTS] = {"faults", "faults", "without them"},
    [CAUSE_CHOICES] = {"choices", "the choices of the search", "without these choices"},
    [CAUSE_STALE_READS] = {"stale-reads", "a stale answer of a service", "with --fresh-reads"},
    [CAUSE_RACES] = {"races", "messages that reach a node together, or threads that stall", "with --races none"},
    [CAUSE_POWER] = {"power-failures", "a power failure that loses what was not synced", "with --keep-unsynced"},
    [CAUSE_ORDER] = {"order", "messages that overtake each other", "with --ordered-links"},
};

static const char *
relief(enum cause_outcome outcome)
{
	return outcome == CAUSE_VALID ? "the run is valid" : "this failure is gone";
}

static void
write_faults(struct buffer *to, struct arena *arena, const struct cause *cause)
{
	const struct cause_needs *faults = &cause->faults;

	if (cause->without[CAUSE_FAULTS] == CAUSE_SAME)
		buffer_append_string(to, "It fails without any fault.\n");
	if (cause->without[CAUSE_FAULTS] == CAUSE_OTHER)
		buffer_printf(to, "Without faults the run fails in another way (%s).\n", cause->other_failure);
	if (faults->count == 0 && cause->without[CAUSE_FAULTS] >= CAUSE_GONE)
		buffer_printf(to, "It needs faults: without them %s.\n", relief(cause->without[CAUSE_FAULTS]));
	if (faults->needless > 0)
		buffer_printf(to, "It still fails after leaving out %s, one at a time.\n",
		    words_count(arena, faults->needless, faults->count > 0 ? "other fault" : "fault"));
	if (faults->untried > 0)
		buffer_printf(to, "eddy did not try to leave out %s one at a time.\n",
		    words_count(arena, faults->untried, "fault"));
}

static void
write_condition(struct buffer *to, const struct cause *cause, enum cause_condition i)
{
	static const char *const originals[] = {
	    [CAUSE_UNTRIED] = "was not tried", [CAUSE_SAME] = "also fails", [CAUSE_OTHER] = "fails in another way"};

	if (cause->originally[i] >= CAUSE_GONE)
		buffer_printf(
		    to, "It needs %s: %s %s.\n", conditions[i].what, conditions[i].without, relief(cause->without[i]));
	else
		buffer_printf(to, "This shrunk run needs %s, but the original run %s %s.\n", conditions[i].what,
		    originals[cause->originally[i]], conditions[i].without);
}

static void
write_parting(struct buffer *to, struct arena *arena, const struct cause *cause)
{
	const struct cause_parting *parting = &cause->parting;
	const char *other = conditions[parting->condition].without;

	if (parting->condition == CAUSE_FAULTS)
		other = cause->faults.count > 0
			    ? arena_printf(arena, "without row %zu", cause->faults.rows[cause->faults.count - 1])
			    : "without faults";
	buffer_printf(
	    to, "The run %s diverges from this one at row %zu: there %s.\n", other, parting->row, parting->there);
}

const char *
cause_words(struct arena *arena, const struct cause *cause)
{
	const struct cause_no_return *point = &cause->no_return;
	struct buffer text = {0};

	write_faults(&text, arena, cause);
	for (int i = CAUSE_FAULTS + 1; i < CAUSE_CONDITIONS; i++)
		if (cause->without[i] >= CAUSE_GONE)
			write_condition(&text, cause, i);
	if (cause->overtaking.first_row != 0)
		buffer_printf(&text, "%s\n", cause->overtaking.words);
	if (cause->without[CAUSE_CHOICES] >= CAUSE_GONE)
		buffer_printf(&text, "The choices are: %s.\n", cause->choices);
	else if (cause->without[CAUSE_CHOICES] != CAUSE_UNTRIED)
		buffer_append_string(&text, "The run fails without the choices of the search, too.\n");
	if (cause->parting.row != 0)
		write_parting(&text, arena, cause);
	if (point->row != 0)
		buffer_printf(&text,
		    "Row %zu is the point of no return: out of %d alternative continuations, %d fail if they branch "
		    "off after it, and %d if they branch off before it.\n",
		    point->row, CAUSE_FUTURES, point->after, point->before);
	if (cause->lacks_time)
		buffer_append_string(&text, "Time ran out before eddy had finished looking for the cause.\n");
	return text.length > 0 ? words_take(arena, &text) : NULL;
}

static struct value *
put_new(struct arena *arena, struct value *map, const char *key, enum value_type type)
{
	struct value *inner = value_collection(arena, type);

	value_put_keyword(arena, map, key, inner);
	return inner;
}

static void
put_needs(struct arena *arena, struct value *map, const struct cause_needs *needs)
{
	struct value *rows = put_new(arena, map, "needed", VALUE_VECTOR);

	for (size_t i = 0; i < needs->count; i++)
		value_push(arena, rows, value_int(arena, (int64_t)needs->rows[i]));
	value_put_int(arena, map, "needless", (int64_t)needs->needless);
	value_put_int(arena, map, "untried", (int64_t)needs->untried);
}

const struct value *
cause_value(struct arena *arena, const struct cause *cause)
{
	static const char *const outcomes[] = {
	    [CAUSE_SAME] = "same", [CAUSE_OTHER] = "other", [CAUSE_GONE] = "gone", [CAUSE_VALID] = "valid"};
	struct value *map = value_collection(arena, VALUE_MAP), *part = put_new(arena, map, "without", VALUE_MAP);

	for (int i = 0; i < CAUSE_CONDITIONS; i++)
		if (cause->without[i] != CAUSE_UNTRIED)
			value_put_keyword(
			    arena, part, conditions[i].name, value_string(arena, outcomes[cause->without[i]]));
	put_needs(arena, put_new(arena, map, "faults", VALUE_MAP), &cause->faults);
	put_needs(arena, put_new(arena, map, "operations", VALUE_MAP), &cause->operations);
	if (cause->parting.row != 0) {
		part = put_new(arena, map, "parting", VALUE_MAP);
		value_put_int(arena, part, "row", (int64_t)cause->parting.row);
		value_put_keyword(
		    arena, part, "without", value_string(arena, conditions[cause->parting.condition].name));
		value_put_keyword(arena, part, "there", value_string(arena, cause->parting.there));
	}
	if (cause->overtaking.first_row != 0) {
		part = put_new(arena, map, "overtaking", VALUE_MAP);
		value_put_int(arena, part, "overtaken", (int64_t)cause->overtaking.first_row);
		value_put_int(arena, part, "by", (int64_t)cause->overtaking.second_row);
	}
	if (cause->no_return.row != 0) {
		part = put_new(arena, map, "no-return", VALUE_MAP);
		value_put_int(arena, part, "row", (int64_t)cause->no_return.row);
		value_put_int(arena, part, "futures", CAUSE_FUTURES);
		value_put_int(arena, part, "failing-before", cause->no_return.before);
		value_put_int(arena, part, "failing-after", cause->no_return.after);
	}
	return map;
}
