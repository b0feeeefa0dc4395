/* eddy reads the keys of JSON objects from the memory of a program, whichever version of jansson that has. */
#include "value_help.h"

#include <jansson.h>

#include "common/checked/checked_journal.h"
#include "harness/source/state/c_json.h"

#define BASE C_MEMORY_PAGE /* the address of `page` */

/* Indices of words. */
enum { OBJECT = 0, RING = 7, NUMBER = 10, PAIR = 16, LINK = PAIR + 2, KEY = PAIR + 6, JOURNAL = 64 };

static uint64_t page[C_MEMORY_PAGE / sizeof(uint64_t)];

static struct journal_entry entries[C_MEMORY_PAGE / sizeof(struct journal_entry)]; /* in the next page */

static bool
read_page(const void *arg, uint64_t address, void *to)
{
	(void)arg;
	memcpy(to, address == BASE ? (void *)page : entries, sizeof(page));
	return address == BASE || address == 2 * BASE;
}

static uint64_t
address_of(size_t word)
{
	return BASE + word * sizeof(*page);
}

/* Lays out {KEY: 7}, and a record with so many of its entries. Before version 2.14 a key has no length. */
static void
lay_out(const char *key, bool has_length, size_t count)
{
	const struct checked_journal journal = {.entries = (void *)(2 * BASE), .count = count};

	entries[0] = (struct journal_entry){.start = address_of(OBJECT), .size = 9 * sizeof(*page)};
	entries[1] = (struct journal_entry){.start = address_of(NUMBER), .size = 3 * sizeof(*page)};
	entries[2] = (struct journal_entry){
	    .start = address_of(PAIR), .size = (KEY - PAIR + has_length) * sizeof(*page) + strlen(key) + 1};
	entries[3] = (struct journal_entry){.start = address_of(NUMBER), .event = JOURNAL_FREED};
	entries[4] = entries[1];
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
	memcpy(&page[JOURNAL], &journal, sizeof(journal));
}

/* `value` is the text of the only member, or NULL. */
static void
assert_member(const char *key, const char *value)
{
	struct c_memory memory = {.read_page = read_page};
	struct c_heap heap = {.journal = address_of(JOURNAL)};
	struct state_reading *reading = state_reading_new();
	struct c_reach reach = {.reading = reading, .memory = &memory, .heap = &heap};
	const struct datum *object;

	c_heap_update(&heap, &memory);
	object = c_json_read(&reach, address_of(OBJECT), 0);
	assert_int_equal(object->count, 1);
	assert_string_equal(object->items[0].key, arena_printf(&reading->arena, "\"%s\"", key));
	if (value != NULL)
		assert_string_equal(object->items[0].value->text, value);
	else
		assert_int_equal(object->items[0].value->kind, DATUM_UNREAD);
	c_reach_finish(&reach);
	state_reading_drop(reading);
	c_heap_free(&heap);
	c_memory_free(&memory);
}

static void
test_keys_of_both_layouts(void **state)
{
	static const char *const keys[] = {"", "a", "echo", "12345678", "a key that is longer than two words"};

	(void)state;
	for (size_t i = 0; i < 2 * sizeof(keys) / sizeof(keys[0]); i++) {
		lay_out(keys[i / 2], i % 2 == 1, 3);
		assert_member(keys[i / 2], "7");
	}
}

/* Its bytes are still those of an integer. A pointer to a new block at its address may be the old pointer. */
static void
test_only_the_record_tells_what_is_freed(void **state)
{
	(void)state;
	lay_out("a", true, 4);
	assert_member("a", DATUM_FREED);
	lay_out("a", true, 5);
	assert_member("a", NULL);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_keys_of_both_layouts), cmocka_unit_test(test_only_the_record_tells_what_is_freed)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
