/* Finds for each element of a set which reads returned it, and which did not. */
#include "set_elements.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "utf8.h"

/* Whether an element is in the read that is being scanned. Kept apart, since it changes all the time. */
struct set_mark {
	uint32_t read; /* the number of the last read that returned it */
	uint32_t seen; /* how often it did */
};

static bool
fail(struct set_elements *set, const char *error)
{
	set->error = error;
	return false;
}

static size_t
number_of(struct set_elements *set, const struct value *value)
{
	size_t known = set->table.count, number = value_table_add(&set->table, value);

	if (number == known) {
		ARRAY_GROW(set->elements, number, set->capacity);
		ARRAY_GROW(set->marks, number, set->mark_capacity);
		set->elements[number] = (struct set_element){.value = value};
		set->marks[number] = (struct set_mark){0};
	}
	return number;
}

/* Adding an element again starts its history anew. */
static bool
scan_add(struct set_elements *set, const struct op *op)
{
	struct set_element *element;
	size_t number;

	if (op->type == OP_INVOKE) {
		number = number_of(set, op->value); /* may move the elements */
		element = &set->elements[number];
		*element = (struct set_element){
		    .value = op->value,
		    .multiplicity = element->multiplicity,
		    .tries = element->tries + 1,
		    .added = true,
		};
		return true;
	}
	number = value_table_find(&set->table, op->value);
	if (number == VALUE_TABLE_NONE || !set->elements[number].added)
		return fail(set, "an add completed for an element that nobody tried to add");
	element = &set->elements[number];
	if (op->type == OP_FAIL && element->tries > 0)
		element->tries--;
	if (op->type == OP_OK && element->known == NULL)
		element->known = op;
	return true;
}

static void
see(struct set_elements *set, const struct value *value)
{
	size_t number = number_of(set, value);
	struct set_mark *mark = &set->marks[number];

	if (mark->read != set->reads) {
		*mark = (struct set_mark){set->reads, 1};
		return;
	}
	if (++mark->seen > set->elements[number].multiplicity)
		set->elements[number].multiplicity = mark->seen;
}

/* As in Clojure, a string is a collection of its characters, and a map one of its pairs. */
static bool
see_all(struct set_elements *set, const struct value *read)
{
	struct value *pair;
	const char *p;
	size_t i;

	switch (read->type) {
	case VALUE_NIL:
		return true;
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
		for (i = 0; i < read->count; i++)
			see(set, value_at(read, i));
		return true;
	case VALUE_MAP:
		for (i = 0; i < read->count; i += 2) {
			pair = value_collection(set->arena, VALUE_VECTOR);
			value_push(set->arena, pair, read->items[i]);
			value_push(set->arena, pair, read->items[i + 1]);
			see(set, pair);
		}
		return true;
	case VALUE_STRING:
		for (p = read->text; p < read->text + read->length;)
			see(set, value_char(set->arena, utf8_next(&p, read->text + read->length)));
		return true;
	default:
		return fail(set, "a read of something that is not a collection");
	}
}

static bool
scan_read(struct set_elements *set, const struct history *history, const struct op *op)
{
	const struct op *invocation, **last;
	struct set_element *element;
	bool present;
	size_t i;

	if (history->fault != NULL)
		return fail(set, history->fault);
	invocation = &history->ops[op->pair];
	set->reads++;
	if (!see_all(set, op->value))
		return false;
	for (i = 0; i < set->table.count; i++) {
		element = &set->elements[i];
		if (!element->added)
			continue;
		present = set->marks[i].read == set->reads;
		if (present && element->known == NULL)
			element->known = op;
		last = present ? &element->last_present : &element->last_absent;
		if (*last == NULL || (*last)->index < invocation->index)
			*last = invocation;
	}
	return true;
}

bool
set_elements_scan(struct set_elements *set, const struct history *history)
{
	const struct op *op;
	bool good = true;
	size_t i;

	for (i = 0; good && i < history->count; i++) {
		op = &history->ops[i];
		if (!op_is_client(op))
			continue;
		if (strcmp(op->f, "add") == 0 || strcmp(op->f, set->add) == 0)
			good = scan_add(set, op);
		else if (strcmp(op->f, "read") != 0)
			good = fail(set, "an operation that is neither an add nor a read");
		else if (op->type == OP_OK)
			good = scan_read(set, history, op);
	}
	return good;
}

void
set_elements_free(struct set_elements *set)
{
	free(set->elements);
	free(set->marks);
	value_table_free(&set->table);
}

bool
set_element_is_stable(const struct set_element *element)
{
	return element->last_present != NULL &&
	       (element->last_absent != NULL ? element->last_absent->index : -1) < element->last_present->index;
}

int64_t
set_latency_ms(const struct op *known, const struct op *last)
{
	__int128 latency = (last != NULL ? (__int128)last->time + 1 : 0) - known->time;

	return latency > 0 ? (int64_t)(latency / 1000000) : 0;
}
