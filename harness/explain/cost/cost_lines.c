/*
 * To learn the line of a message, a replay must watch its sender, and that is slow. So a frequent type gets a sample:
 * messages from all over the run, and the first one of each form, since a line that rarely runs often has its own form.
 */
#include <stdlib.h>

#include "array.h"
#include "cost_internal.h"
#include "harness/value/digest.h"

#define FORMS_MAX 32 /* of a type, in its sample */

struct examples {
	const struct trace_message **items;
	size_t count, capacity;
};

/* ---- which messages to look up ----------------------------------------------------------- */

static void
add_example(struct examples *list, const struct trace_message *m)
{
	ARRAY_GROW(list->items, list->count, list->capacity);
	list->items[list->count++] = m;
}

/* Returns a hash of the names of a message's fields, and of the kind of its cause. */
static uint64_t
form_of(const struct trace *trace, const struct trace_message *m)
{
	const struct trace_message *cause = trace_cause(trace, m);
	uint64_t form = cause != NULL ? trace_type(cause) : (uint64_t)m->cause;

	for (size_t i = 0; i < trace_field_count(m); i++)
		form += value_hash(trace_field_name(m, i));
	return form;
}

/* A fixed distance between the chosen messages could always hit the same line, so a hash chooses them. */
static void
add_sample(struct examples *list, const struct costs *costs, const struct cost_item *type)
{
	const struct trace *trace = costs->transcript->trace;
	struct number_map forms = {0};

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];
		bool is_new;

		if (costs->types[i] != type)
			continue;
		is_new = forms.count < FORMS_MAX && ++*number_map_add(&forms, form_of(trace, m), 0) == 1;
		if (!is_new && digest_number(1, i) % type->count >= COST_SAMPLE)
			continue;
		add_example(list, m);
		if (costs->first_attempts[i] != m)
			add_example(list, costs->first_attempts[i]);
	}
	number_map_free(&forms);
}

const struct trace_message **
costs_examples(struct arena *arena, const struct costs *costs)
{
	struct examples list = {0};
	const struct trace_message **copy;

	for (size_t i = 0; i < costs->all.part_count && i < COST_ORIGINS_MAX; i++)
		for (size_t k = 0; k < costs->all.parts[i]->part_count && k < COST_TYPES_MAX; k++)
			add_sample(&list, costs, costs->all.parts[i]->parts[k]);
	for (const struct cost_path *path = costs->paths; path < costs->paths + costs->path_count; path++)
		for (size_t i = 0; i < path->row_count; i++)
			add_example(&list, path->rows[i].example);
	add_example(&list, NULL);
	copy = arena_alloc(arena, list.count * sizeof(struct trace_message *));
	memcpy(copy, list.items, list.count * sizeof(struct trace_message *));
	free(list.items);
	return copy;
}

/* ---- their places ------------------------------------------------------------------------ */

const char *
costs_place(const struct costs *costs, const struct trace_message *m)
{
	return m != NULL ? costs->places[m - costs->transcript->trace->messages] : NULL;
}

/* Returns the length of the part before the number of the line: "node.py:", or "line ". */
static size_t
file_length(const char *place)
{
	size_t length = strlen(place);

	while (length > 0 && strchr("0123456789", place[length - 1]) != NULL)
		length--;
	return length;
}

static bool
share_file(const char *a, const char *b)
{
	return file_length(a) == file_length(b) && strncmp(a, b, file_length(a)) == 0;
}

static int
by_file_and_line(const void *a, const void *b)
{
	const char *x = (*(const struct value *const *)a)->text, *y = (*(const struct value *const *)b)->text;

	if (share_file(x, y) && strlen(x) != strlen(y))
		return strlen(x) < strlen(y) ? -1 : 1;
	return strcmp(x, y);
}

/* A library that resends a message runs no line of the program, so the first attempt stands in. */
const char *
costs_type_places(struct arena *arena, const struct costs *costs, const struct cost_item *type)
{
	struct value_table places = {0};
	const char *text = NULL;

	for (size_t i = 0; i < costs->transcript->trace->message_count; i++) {
		const char *place;

		if (costs->types[i] != type)
			continue;
		place = costs->places[i] != NULL ? costs->places[i] : costs_place(costs, costs->first_attempts[i]);
		if (place != NULL)
			value_table_add(&places, value_string(arena, place));
	}
	if (places.count > 1)
		qsort(places.values, places.count, sizeof(struct value *), by_file_and_line);
	for (size_t i = 0; i < places.count; i++) {
		const char *place = places.values[i]->text;

		text = words_join(arena, text, ", ",
		    i > 0 && share_file(places.values[i - 1]->text, place) ? place + file_length(place) : place);
	}
	value_table_free(&places);
	return text;
}
