/* Pools: copies that share what is equal. */
#include "harness/value/text/edn_pieces.h"
#include "harness/value/value_pool.h"
#include "value_help.h"

static struct arena arena, source;
static struct value_pool pool;

static int
setup(void **state)
{
	(void)state;
	pool.arena = &arena;
	return 0;
}

static int
teardown(void **state)
{
	(void)state;
	value_pool_free(&pool);
	arena_free(&arena);
	arena_free(&source);
	return 0;
}

/* Copies a value from text whose memory is then gone. */
static const struct value *
copy(const char *text)
{
	const struct value *copied = value_pool_copy(&pool, edn(&source, text));

	arena_free(&source);
	return copied;
}

static void
copies_are_equal(void **state)
{
	static const char *const texts[] = {"nil", "true", "-5", "12345678901234567890N", "1.5", "2M", "\\a",
	    "\"a\\nb\"", ":a", "a", "()", "[]", "(1 2)", "#{1 [2]}", "{:a {\"b\" 1}}", "#tag[1]", "\"\""};

	(void)state;
	for (int round = 0; round < 2; round++)
		for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
			assert_prints(copy(texts[i]), texts[i]);
}

static void
equal_values_are_shared(void **state)
{
	(void)state;
	assert_ptr_equal(copy("[:append 3 \"x\"]"), copy("[:append 3 \"x\"]"));
	assert_ptr_not_equal(copy("[1 2]"), copy("(1 2)"));
	assert_ptr_not_equal(copy(":a"), copy("a"));
	assert_ptr_equal(copy("-77"), copy("-77"));
	assert_ptr_equal(value_pool_text(&pool, VALUE_STRING, "a\0b", 3), copy("\"a\\u0000b\""));
	assert_ptr_not_equal(value_pool_text(&pool, VALUE_STRING, "a\0c", 3), copy("\"a\\u0000b\""));
}

/* Numbers with equal low bits compete for a place. */
static void
all_numbers_are_right(void **state)
{
	(void)state;
	for (int64_t i = 0; i < 3000; i++) {
		const struct value number = {.type = VALUE_INT, .integer = i << 32};

		assert_int_equal(value_pool_copy(&pool, &number)->integer, i << 32);
	}
}

/* "[0 1 2 ... last]", with another end if it is not 0. */
static const struct value *
read_of(int last, int end)
{
	struct buffer text = {0};
	const struct value *read;

	buffer_append_char(&text, '[');
	for (int i = 0; i <= last; i++)
		buffer_printf(&text, "%d ", i);
	if (end != 0)
		buffer_printf(&text, "%d", end);
	buffer_append_char(&text, ']');
	read = copy(buffer_string(&text));
	buffer_free(&text);
	return read;
}

static void
long_reads_share_how_they_begin(void **state)
{
	const struct value *reads[200], *other;
	size_t used;

	(void)state;
	for (int i = 100; i < 200; i++)
		reads[i] = read_of(i, 0);
	assert_ptr_equal(reads[198]->items, reads[199]->items);
	used = arena.used;
	assert_ptr_equal(read_of(150, 0)->items, reads[199]->items);
	other = read_of(150, -1);
	assert_ptr_not_equal(other->items, reads[199]->items);
	assert_true(arena.used - used < 200 * sizeof(void *));
	assert_ptr_equal(read_of(199, 200)->items, reads[199]->items); /* continues the longest */
	for (int i = 100; i < 200; i++) {
		assert_int_equal(reads[i]->count, i + 1);
		for (int k = 0; k <= i; k++)
			assert_int_equal(reads[i]->items[k]->integer, k);
	}
	assert_int_equal(other->items[151]->integer, -1);
	assert_int_equal(other->count, 152);
}

/* Texts that are alike up to their first closing bracket, or at both ends, must not be taken for each other. */
static void
known_vectors_are_read_as_the_first_time(void **state)
{
	struct buffer text = {0};
	const char *shared, *plain, *end, *error;

	(void)state;
	for (int i = 0; i < 2000; i++)
		buffer_printf(&text, "[:append %d 12345678] [:r 1234 [1 2] %d] [:r \"1234]%d\"] [:r 1234 ;]\n%d] ",
		    i % 7, i % 3, i % 3, i % 3);
	shared = plain = text.bytes;
	end = plain + text.length;
	for (int i = 0; i < 4 * 2000; i++) {
		assert_true(
		    value_equal(edn_read_shared(&pool, &shared, end, &error), edn_read(&arena, &plain, end, &error)));
		assert_ptr_equal(shared, plain);
	}
	buffer_free(&text);
}

/* Digits are read several at a time, and words are remembered by how they begin. */
static void
numbers_and_words_of_every_length(void **state)
{
	static const char *const wholes[] = {"9081726354453627189", "1000000000000000000", ":abcdefghij", "nilpotent"};

	(void)state;
	for (size_t w = 0; w < sizeof(wholes) / sizeof(wholes[0]); w++)
		for (int n = w < 2 ? 1 : 2; n <= (int)strlen(wholes[w]); n++) {
			const char *word = arena_copy(&arena, wholes[w], (size_t)n), *error;
			const char *vector = arena_printf(&arena, "[%s %s [%s]]", word, word, word);
			const char *text = arena_printf(&arena, "%-300s", vector);
			struct buffer written = {0};

			edn_write(&written, edn_read_shared(&pool, &text, text + 300, &error));
			assert_string_equal(buffer_string(&written), vector);
			buffer_free(&written);
		}
}

/* The vector of the numbers below `count`, but for one that is missing. */
static const struct value *
numbers_without(int count, int missing)
{
	struct value *numbers = value_collection(&source, VALUE_VECTOR);

	for (int i = 0; i < count; i++)
		if (i != missing)
			value_push(&source, numbers, value_int(&source, i));
	return numbers;
}

static void
assert_writes_alike(void (*write)(struct buffer *, const struct value *), const struct value *a, const struct value *b)
{
	struct buffer of_a = {0}, of_b = {0};

	write(&of_a, a);
	write(&of_b, b);
	assert_string_equal(buffer_string(&of_a), buffer_string(&of_b));
	buffer_free(&of_a);
	buffer_free(&of_b);
}

static void
a_vector_in_pieces_is_like_any_other(void **state)
{
	static const int counts[] = {0, 1, 32, 33, 64, 1024, 1025, 32 * 1024 + 1};

	(void)state;
	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
		const struct value *whole = numbers_without(counts[i], -1), *shared = value_pool_share(&pool, whole);
		bool comparable = true;

		assert_true(value_equal(shared, whole));
		assert_true(value_equal(value_copy(&source, shared), whole));
		assert_true(value_equal(value_pool_share(&pool, shared), whole));
		assert_int_equal(value_hash(shared), value_hash(whole));
		assert_int_equal(value_compare(shared, whole, &comparable), 0);
		assert_writes_alike(edn_write, shared, whole);
		assert_writes_alike(edn_write_pretty, shared, whole);
		assert_writes_alike(json_write, shared, whole);
	}
}

/* Each read lacks a recent element, as the sorted reads of a set do. So none of them begins with an earlier one. */
static void
similar_reads_take_little_memory(void **state)
{
	const int reads = 2000;

	(void)state;
	for (int count = 1; count <= reads; count++) {
		const struct value *read = numbers_without(count, count - 3);

		assert_true(value_equal(value_pool_share(&pool, read), read));
		arena_free(&source);
	}
	assert_in_range(arena.used, 1, reads * 1000);
}

static void
a_piece_is_printed_once(void **)
{
	struct edn_pieces pieces = {};
	struct buffer expected = {}, got = {};

	for (int count = 0; count <= 1100; count++) {
		const struct value *read = numbers_without(count, count - 3);

		edn_write(&expected, read);
		edn_pieces_write(&pieces, &got, value_pool_share(&pool, read));
		arena_free(&source);
	}
	assert_string_equal(buffer_string(&got), buffer_string(&expected));
	assert_in_range(pieces.texts.length, 1, got.length / 50);
	edn_pieces_free(&pieces);
	buffer_free(&expected);
	buffer_free(&got);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_piece_is_printed_once, setup, teardown),
	    cmocka_unit_test_setup_teardown(copies_are_equal, setup, teardown),
	    cmocka_unit_test_setup_teardown(equal_values_are_shared, setup, teardown),
	    cmocka_unit_test_setup_teardown(all_numbers_are_right, setup, teardown),
	    cmocka_unit_test_setup_teardown(long_reads_share_how_they_begin, setup, teardown),
	    cmocka_unit_test_setup_teardown(known_vectors_are_read_as_the_first_time, setup, teardown),
	    cmocka_unit_test_setup_teardown(numbers_and_words_of_every_length, setup, teardown),
	    cmocka_unit_test_setup_teardown(a_vector_in_pieces_is_like_any_other, setup, teardown),
	    cmocka_unit_test_setup_teardown(similar_reads_take_little_memory, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
