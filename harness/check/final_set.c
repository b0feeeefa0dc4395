/*
 * Looks for elements that were added to a set and are missing in the end. Only the last read counts.
 *
 * An example that is wrong:
 *
 *	add 5  ok
 *	add 6  ok
 *	read   ok, [6 7]
 *
 * 5 is lost, and nobody ever tried to add 7.
 *
 * The method is that of jepsen.checker/set. It cannot see an element that was missing for a while:
 * set_full.c can.
 */
#include <stdlib.h>
#include <string.h>

#include "check.h"
#include "harness/os/zeroed_array.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

/* What is known of an element, as a set of bits. */
enum { ATTEMPTED = 1 << 0, ADDED = 1 << 1, READ = 1 << 2, POSSIBLE = 1 << 3 /* an add has not failed */ };

struct final_set {
	struct arena *arena;
	struct value_table table;
	unsigned char *known; /* by number in the table */
	size_t known_length;
};

static void
note(struct final_set *set, const struct value *value, int bit)
{
	size_t number = value_table_add(&set->table, value);

	ZEROED_ARRAY_EXTEND(set->known, set->known_length, number);
	set->known[number] |= (unsigned char)bit;
}

static int
what_add_tells(const struct op *op)
{
	if (op->type == OP_FAIL || (op->type == OP_INVOKE && op->pair >= 0))
		return ATTEMPTED;
	return ATTEMPTED | POSSIBLE | (op->type == OP_OK ? ADDED : 0);
}

/* Notes all adds. Returns the last successful read, or NULL. */
static const struct op *
scan(struct final_set *set, const struct history *history)
{
	const struct op *last = NULL;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op))
			continue;
		if (strcmp(op->f, "add") == 0)
			note(set, op->value, what_add_tells(op));
		else if (strcmp(op->f, "read") == 0 && op->type == OP_OK)
			last = op;
	}
	return last;
}

/* Adds the elements of which exactly this is known among `mask`, and their number. */
static const struct value *
put_elements(struct final_set *set, struct value *result, const char *name, int mask, int known)
{
	struct value *items = value_collection(set->arena, VALUE_LIST);
	struct buffer count_name = {0};

	for (size_t i = 0; i < set->table.count; i++)
		if ((set->known[i] & mask) == known)
			value_push(set->arena, items, set->table.values[i]);
	buffer_printf(&count_name, "%s-count", name);
	value_put_int(set->arena, result, buffer_string(&count_name), (int64_t)items->count);
	value_put_keyword(set->arena, result, name, items);
	buffer_free(&count_name);
	return items;
}

static const struct value *
judge(struct final_set *set, const struct op *read)
{
	struct value *result = value_collection(set->arena, VALUE_MAP),
		     *lines = value_collection(set->arena, VALUE_VECTOR);
	const struct value *lost, *unexpected;

	for (size_t i = 0; i < read->value->count; i++)
		note(set, read->value->items[i], READ);
	value_put_keyword(set->arena, result, "valid?", &value_nil);
	lost = put_elements(set, result, "lost", ADDED | READ, ADDED);
	unexpected = put_elements(set, result, "unexpected", ATTEMPTED | READ, READ);
	put_elements(set, result, "recovered", ATTEMPTED | ADDED | READ, ATTEMPTED | READ);
	put_elements(set, result, "ok", ATTEMPTED | READ, ATTEMPTED | READ);
	result->items[1] = value_bool(lost->count + unexpected->count == 0);
	if (lost->count > 0)
		check_say(set->arena, lines, "operation %lld, the last read, lacks elements that had been added: %s",
		    (long long)read->index, check_text(set->arena, lost));
	if (unexpected->count > 0)
		check_say(set->arena, lines, "operation %lld, the last read, has elements that nobody added: %s",
		    (long long)read->index, check_text(set->arena, unexpected));
	if (lines->count > 0)
		value_put_keyword(set->arena, result, "eddy/explanation", lines);
	return result;
}

static const struct value *
with_failed_adds(const struct final_set *set, const struct value *result, const struct check_options *options)
{
	for (size_t i = 0; i < set->table.count; i++)
		if (set->known[i] == (ATTEMPTED | READ))
			return check_overlooked(set->arena, result, options, "wrong-answer",
			    arena_printf(set->arena,
				SENTENCE("set-only-failed",
				    "the last read has %s, which only failed operations tried to add"),
				check_text(set->arena, set->table.values[i])));
	return result;
}

/* Jepsen takes the last read for a final one, also if that has failed or was cut off. Its verdict stands. */
static const struct value *
with_late_adds(struct arena *arena, const struct value *result, const struct history *history, const struct op *read)
{
	const struct value *lost = value_get(result, "lost");
	const struct op *begin = read->pair >= 0 ? &history->ops[read->pair] : read;

	for (const struct op *op = begin; op < history->ops + history->count && lost != NULL && lost->count > 0; op++)
		if (op_is_client(op) && op->type == OP_OK && strcmp(op->f, "add") == 0)
			return check_warn(arena, result,
			    arena_printf(arena,
				"the last read began before operation %lld added %s, so it is not a final read: -m "
				"set-full judges reads at any time",
				(long long)op->index, check_text(arena, op->value)));
	return result;
}

const struct value *
check_final_set(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct final_set set = {.arena = arena};
	const struct op *read = scan(&set, history);
	const struct value *result;

	if (read == NULL)
		result = check_failed(arena, "the set was never read");
	else if (!value_is_sequence(read->value) && read->value->type != VALUE_SET)
		result = check_failed(arena, "operation %lld is not a read of a set", (long long)read->index);
	else
		result = with_failed_adds(&set, with_late_adds(arena, judge(&set, read), history, read), options);
	value_table_free(&set.table);
	free(set.known);
	return result;
}
