/* eddy reads the keys of JSON objects from the memory of a program, whichever version of jansson that has. */
#include "value_help.h"

#include <jansson.h>

#include "harness/source/state/c_json.h"

#define BASE C_MEMORY_PAGE /* the address of `page` */

/* Indices of words. */
enum { OBJECT = 0, RING = 7, NUMBER = 10, PAIR = 16, LINK = PAIR + 2, KEY = PAIR + 6 };

static uint64_t page[C_MEMORY_PAGE / sizeof(uint64_t)];

static bool
read_page(const void *arg, uint64_t address, void *to)
{
	(void)arg;
	memcpy(to, page, sizeof(page));
	return address == BASE;
}

static uint64_t
address_of(size_t word)
{
	return BASE + word * sizeof(*page);
}

/* Lays out {KEY: 7}. Before version 2.14 a key has no length. With `has_chunk` the pair is a block of glibc. */
static void
lay_out(const char *key, bool has_length, bool has_chunk)
{
	const size_t size = (KEY - PAIR + has_length) * sizeof(*page) + strlen(key) + 1,
		     chunk = (size + 8 + 15) / 16 * 16;

	memset(page, 0, sizeof(page));
	page[OBJECT] = JSON_OBJECT;
	page[OBJECT + 1] = page[OBJECT + 2] = page[NUMBER + 1] = 1; /* references, and one member */
	page[RING + 1] = address_of(LINK);
	page[NUMBER] = JSON_INTEGER;
	page[NUMBER + 2] = 7;
	page[LINK + 1] = address_of(RING);
	page[LINK + 3] = address_of(NUMBER);
	page[KEY] = has_length ? strlen(key) : 0;
	memcpy(&page[KEY + has_length], key, strlen(key) + 1);
	if (has_chunk) {
		page[PAIR - 1] = chunk | 1;
		page[PAIR - 1 + chunk / sizeof(*page)] = 32 | 1;
	}
}

static void
test_keys_of_both_layouts(void **state)
{
	static const char *const keys[] = {"", "a", "echo", "12345678", "a key that is longer than two words"};

	(void)state;
	for (size_t i = 0; i < 4 * sizeof(keys) / sizeof(keys[0]); i++) {
		struct c_memory memory = {.read_page = read_page};
		struct state_reading *reading = state_reading_new();
		const struct datum *object;

		lay_out(keys[i / 4], i % 2 == 1, i % 4 >= 2);
		object = c_json_read(reading, &memory, address_of(OBJECT), 0);
		assert_false(object->is_partial);
		assert_int_equal(object->count, 1);
		assert_string_equal(object->items[0].key, arena_printf(&reading->arena, "\"%s\"", keys[i / 4]));
		assert_string_equal(object->items[0].value->text, "7");
		state_reading_drop(reading);
		c_memory_free(&memory);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_keys_of_both_layouts)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
