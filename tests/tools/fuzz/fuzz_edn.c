/* Any bytes as EDN: whatever is read must come back equal from both forms of printing, and order and hash must hold. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "harness/value/value_pool.h"

/* Ends the fuzzer's run, in any build. */
#define check(truth) ((truth) ? (void)0 : abort())

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

/* NaN equals nothing, not even itself. */
static bool
has_nan(const struct value *value)
{
	size_t i;

	if (value->type == VALUE_REAL)
		return isnan(value->real);
	if (value->type < VALUE_LIST)
		return false;
	for (i = 0; i < value->count; i++)
		if (has_nan(value->items[i]))
			return true;
	return false;
}

/*
 * Keywords and symbols may hold what would be read otherwise: a keyword made
 * of a string is printed as Clojure prints it. Only what is read here is
 * printed here, so that it does come back.
 */
static void
comes_back(struct arena *arena, const struct value *value, void (*write)(struct buffer *, const struct value *))
{
	struct buffer text = {0};
	const struct value *again;
	const char *cursor, *error;
	bool comparable = true;

	write(&text, value);
	cursor = text.bytes;
	again = edn_read(arena, &cursor, text.bytes + text.length, &error);
	check(again != NULL);
	check(cursor == text.bytes + text.length);
	if (!has_nan(value)) {
		check(value_equal(value, again));
		check(value_hash(value) == value_hash(again));
		check(value_compare(value, again, &comparable) == 0);
	}
	buffer_free(&text);
}

static void
orders(const struct value *a, const struct value *b)
{
	bool there = true, back = true;
	int order = value_compare(a, b, &there), reverse = value_compare(b, a, &back);

	check((order < 0) == (reverse > 0) && (order == 0) == (reverse == 0) && there == back);
	if (!has_nan(a) && value_equal(a, b))
		check(order == 0 && value_hash(a) == value_hash(b));
}

/* A pool remembers texts. Whatever it has seen before, it must read what edn_read() does, and refuse the rest. */
static void
pool_agrees(struct value_pool *pool, const char *cursor, const char *end)
{
	const char *plain = cursor, *error, *plain_error;
	const struct value *value, *expected;

	if (cursor == end || memmem(cursor, (size_t)(end - cursor), "NaN", 3) != NULL) /* it equals nothing */
		return;
	do {
		value = edn_read_shared(pool, &cursor, end, &error);
		expected = edn_read(pool->arena, &plain, end, &plain_error);
		check((value == NULL) == (expected == NULL));
		check(value == NULL || (cursor == plain && value_equal(value, expected)));
	} while (value != NULL);
}

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	const char *cursor = (const char *)bytes, *end = cursor + length, *error, *before;
	const struct value *value, *previous = NULL;
	struct arena arena = {0};
	struct value_pool pool = {.arena = &arena};
	struct buffer json = {0};

	pool_agrees(&pool, cursor, end);
	pool_agrees(&pool, cursor, end);
	value_pool_free(&pool);
	while (before = cursor, (value = edn_read(&arena, &cursor, end, &error)) != NULL) {
		check(cursor > before && cursor <= end);
		comes_back(&arena, value, edn_write);
		comes_back(&arena, value, edn_write_pretty);
		check(value_equal(value, value_copy(&arena, value)) || has_nan(value));
		if (previous != NULL)
			orders(previous, value);
		previous = value;
		json_write(&json, value);
	}
	check(error != NULL || cursor == end);
	buffer_free(&json);
	arena_free(&arena);
	return 0;
}
