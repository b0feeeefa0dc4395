/*
 * Looks for reads that saw a row, but not an earlier one. Clients write rows, each only once, and
 * read all of them.
 *
 * An example that is wrong:
 *
 *	write 1  ok
 *	write 2  ok
 *	read     ok, [2]
 *
 * 1 had been written before the write of 2 began. Who sees the answer must see the comment to which it
 * answers.
 *
 * The method is that of jepsen.cockroach.comments. It cannot see a read that misses the latest rows:
 * set_full.c can. Values may also be [key value], with [key rows] for reads; then each key has rows of
 * its own.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "check.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

struct row {
	size_t invoked; /* where its write began, + 1; 0: nobody wrote it */
	size_t read;    /* the last read that returned it */
	size_t key;     /* 0 without keys */
	bool tried;     /* some line is about its write */
};

/* A write that succeeded, in order of completion. */
struct written {
	size_t row, completed;
};

struct comments {
	struct arena *arena;
	const struct history *history;
	bool keyed;
	struct value_table table, keys;
	struct row *rows; /* by number in the table */
	size_t row_capacity;
	struct written *written;
	size_t written_count, written_capacity;
	struct value *errors, *lines;
	const char *stale; /* says that a read lacks a row that was written before it began; NULL: none does */
};

static bool
is_collection(const struct value *value)
{
	return value_is_sequence(value) || value->type == VALUE_SET;
}

static bool
is_read(const struct op *op)
{
	return op_is_client(op) && op->type == OP_OK && strcmp(op->f, "read") == 0;
}

/* Whether every read is of the form [key rows]. */
static bool
has_keys(const struct history *history)
{
	bool any = false;

	for (size_t i = 0; i < history->count; i++) {
		const struct value *value = history->ops[i].value;

		if (!is_read(&history->ops[i]))
			continue;
		if (!value_is_sequence(value) || value->count != 2 || !is_collection(value->items[1]))
			return false;
		any = true;
	}
	return any;
}

static struct row *
row_of(struct comments *c, const struct value *value)
{
	size_t known = c->table.count, number = value_table_add(&c->table, value);

	ARRAY_GROW(c->rows, number, c->row_capacity);
	if (number == known)
		c->rows[number] = (struct row){0};
	return &c->rows[number];
}

static void
take_write(struct comments *c, const struct op *op, size_t at)
{
	struct row *row = row_of(c, op->value);

	row->tried = true;
	if (c->keyed && value_is_sequence(op->value) && op->value->count > 0)
		row->key = value_table_add(&c->keys, op->value->items[0]);
	if (op->type == OP_INVOKE) {
		row->invoked = at + 1;
	} else if (op->type == OP_OK) {
		ARRAY_GROW(c->written, c->written_count, c->written_capacity);
		c->written[c->written_count++] = (struct written){(size_t)(row - c->rows), at};
	}
}

/* Marks all rows that the read returned. Returns where the latest of their writes began, + 1. */
static size_t
mark(struct comments *c, const struct value *key, const struct value *rows, size_t at)
{
	size_t latest = 0;

	for (size_t i = 0; i < rows->count; i++) {
		const struct value *item = rows->items[i];
		struct value *pair;
		struct row *row;

		if (key != NULL) {
			pair = value_collection(c->arena, VALUE_VECTOR);
			value_push(c->arena, pair, key);
			value_push(c->arena, pair, item);
			item = pair;
		}
		row = row_of(c, item);
		row->read = at + 1;
		latest = row->invoked > latest ? row->invoked : latest;
	}
	return latest;
}

static void
find_stale(struct comments *c, const struct op *op, size_t at, size_t key)
{
	for (size_t i = 0; i < c->written_count && (int64_t)c->written[i].completed < op->pair && c->stale == NULL; i++)
		if (c->rows[c->written[i].row].read != at + 1 && c->rows[c->written[i].row].key == key)
			c->stale =
			    arena_printf(c->arena, "operation %lld did not read %s, which was written before it began",
				(long long)op->index, check_text(c->arena, c->table.values[c->written[i].row]));
}

static void
judge_read(struct comments *c, const struct op *op, size_t at)
{
	const struct value *key = c->keyed ? op->value->items[0] : NULL;
	size_t latest = mark(c, key, c->keyed ? op->value->items[1] : op->value, at);
	size_t number = c->keyed ? value_table_add(&c->keys, key) : 0;
	struct value *missing = value_collection(c->arena, VALUE_LIST), *error;

	for (size_t i = 0; i < c->written_count && c->written[i].completed + 1 < latest; i++) {
		const struct row *row = &c->rows[c->written[i].row];

		if (row->read != at + 1 && row->key == number)
			value_push(c->arena, missing, c->table.values[c->written[i].row]);
	}
	find_stale(c, op, at, number);
	if (missing->count == 0)
		return;
	error = value_collection(c->arena, VALUE_MAP);
	value_put_keyword(c->arena, error, "index", value_int(c->arena, op->index));
	value_put_keyword(c->arena, error, "missing", missing);
	value_push(c->arena, c->errors, error);
	check_say(c->arena, c->lines, "operation %lld did not read %s, although it read rows that were written later",
	    (long long)op->index, check_text(c->arena, missing));
}

/* A read may return rows whose writes end only after it, so all writes are taken first. */
static const char *
judge(struct comments *c)
{
	const struct history *history = c->history;

	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && strcmp(history->ops[i].f, "write") == 0)
			take_write(c, &history->ops[i], i);
	for (size_t i = 0; i < history->count; i++) {
		if (!is_read(&history->ops[i]))
			continue;
		if (!is_collection(history->ops[i].value))
			return arena_printf(
			    c->arena, "operation %lld is not a read of rows", (long long)history->ops[i].index);
		judge_read(c, &history->ops[i], i);
	}
	return NULL;
}

const struct value *
check_comments(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct comments c = {.arena = arena, .history = history, .keyed = has_keys(history)};
	struct value *result = value_collection(arena, VALUE_MAP);
	const struct value *answer = result;
	const char *error;

	c.errors = value_collection(arena, VALUE_VECTOR);
	c.lines = value_collection(arena, VALUE_VECTOR);
	error = judge(&c);
	value_put_keyword(arena, result, "valid?", value_bool(c.errors->count == 0));
	value_put_keyword(arena, result, "errors", c.errors);
	if (c.lines->count > 0)
		value_put_keyword(arena, result, "eddy/explanation", c.lines);
	if (c.stale != NULL && c.errors->count == 0)
		answer = check_overlooked(arena, result, options, "wrong-answer", c.stale);
	for (size_t i = 0; i < c.table.count && answer == result; i++)
		if (c.rows[i].read > 0 && !c.rows[i].tried)
			answer = check_overlooked(arena, result, options, "wrong-answer",
			    arena_printf(arena,
				SENTENCE("rows-unwritten value", "a read returned %s, which nobody wrote"),
				check_text(arena, c.table.values[i])));
	value_table_free(&c.table);
	value_table_free(&c.keys);
	free(c.rows);
	free(c.written);
	return error != NULL ? check_failed(arena, "%s", error) : answer;
}
