/*
 * Any bytes as the memory of a program in C, and as the variables that a probe has described. Reading them ends within
 * its limits, a reading does not differ from itself, and the words for a change are one line.
 */
#include <sys/param.h>

#include <stdlib.h>

#include "common/checked/checked_journal.h"
#include "harness/source/state/c_reader.h"
#include "harness/source/state/datum_words.h"
#include "harness/source/state/state_lines.h"

#define PAGES   4 /* The input is repeated in them. They begin at the address 0, so that small numbers are pointers. */
#define STATE   8 /* its address */
#define JOURNAL (PAGES * C_MEMORY_PAGE) /* that of the record, whose entries fill the next page */
#define ENTRIES (C_MEMORY_PAGE / sizeof(struct journal_entry))

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

struct input {
	const uint8_t *bytes;
	size_t size;
};

#define POINTER(to)                                                       \
	{                                                                 \
		.kind = C_POINTER, .name = "", .size = 8, .target = &(to) \
	}
#define MEMBERS(array) .members = (array), .count = sizeof(array) / sizeof((array)[0])

static const struct c_type item, job;
static const struct c_type unknown = {.kind = C_UNKNOWN, .name = ""};
static const struct c_type number = {.kind = C_SIGNED, .name = "int", .size = 4};
static const struct c_type real = {.kind = C_REAL, .name = "double", .size = 8};
static const struct c_type character = {.kind = C_CHAR, .name = "char", .size = 1};
static const struct c_type json = {.kind = C_JSON, .name = "json_t", .size = 16};
static const struct c_type word = {.kind = C_ARRAY, .name = "", .size = 8, .target = &character};
static const struct c_type rest = {.kind = C_ARRAY, .name = "", .target = &number};
static const struct c_type to_item = POINTER(item), to_items = POINTER(to_item), to_numbers = POINTER(number),
			   to_text = POINTER(character), to_json = POINTER(json), to_job = POINTER(job),
			   to_void = POINTER(unknown);

static struct c_member item_members[] = {{"left", &to_item, 0, 0, 1}, {"right", &to_item, 64, 0, 1},
    {"value", &to_json, 128, 0, 1}, {"children", &to_items, 192, 0, 1}, {"rest", &rest, 256, 0, 1}};
static const struct c_type item = {.kind = C_STRUCT, .name = "item", .size = 32, MEMBERS(item_members)};

static struct c_member entry_members[] = {{"tqe_next", &to_job, 0, 0, 1}, {"tqe_prev", &to_items, 64, 0, 1}};
static const struct c_type entry = {.kind = C_STRUCT, .name = "", .size = 16, MEMBERS(entry_members)};
static struct c_member job_members[] = {
    {"one", &entry, 0, 0, 1}, {"other", &entry, 128, 0, 1}, {"data", &to_void, 256, 0, 1}};
static const struct c_type job = {.kind = C_STRUCT, .name = "job", .size = 40, MEMBERS(job_members)};
static struct c_member head_members[] = {{"tqh_first", &to_job, 0, 0, 1}, {"tqh_last", &to_items, 64, 0, 1}};
static const struct c_type head = {.kind = C_STRUCT, .name = "", .size = 16, MEMBERS(head_members)};

static struct c_member state_members[] = {{"table", &to_json, 0, 0, 1}, {"root", &to_item, 64, 0, 1},
    {"numbers", &to_numbers, 128, 0, 1}, {"count", &number, 192, 0, 1}, {"bits", &number, 227, 5, 1},
    {"text", &to_text, 256, 0, 1}, {"word", &word, 320, 0, 1}, {"share", &real, 384, 0, 1}, {"jobs", &head, 448, 0, 1}};
static const struct c_type state = {.kind = C_STRUCT, .name = "state", .size = 72, MEMBERS(state_members)};

/* The input chooses the size and the fate of each block. They lie so close that some overlap. */
static void
read_entries(const struct input *input, struct journal_entry *entries)
{
	for (size_t i = 0; i < ENTRIES; i++) {
		const uint8_t byte = input->bytes[i % input->size];

		entries[i] = (struct journal_entry){128 + 64 * (i - (byte % 8 == 0 && i > 0)), byte / 8 * 4 % 88,
		    byte % 8 == 0 ? JOURNAL_FREED : byte % 2};
	}
}

static bool
read_page(const void *arg, uint64_t address, void *page)
{
	const struct checked_journal journal = {true, true, (void *)(JOURNAL + C_MEMORY_PAGE), ENTRIES};
	const struct input *input = arg;

	if (address > JOURNAL + C_MEMORY_PAGE || input->size == 0)
		return false;
	for (size_t i = 0; i < C_MEMORY_PAGE; i++)
		((uint8_t *)page)[i] = input->bytes[(address + i) % input->size];
	if (address == JOURNAL)
		memcpy(page, &journal, sizeof(journal));
	if (address > JOURNAL)
		read_entries(input, page);
	return true;
}

static struct state_reading *
read_memory(struct input input)
{
	struct c_memory memory = {.read_page = read_page, .arg = &input};
	struct c_heap heap = {.journal = JOURNAL};
	struct state_reading *reading = c_reader_read(&(struct c_program_state){
	    &memory, &heap, {.name = "", .type = &state, .address = STATE}, &(struct c_type){.kind = C_STRUCT}, 0});

	if (reading->work > 4 * DATUM_ITEMS_MAX)
		abort();
	c_heap_free(&heap);
	c_memory_free(&memory);
	return reading;
}

static struct state_reading *
read_description(struct input input)
{
	struct arena arena = {0};
	const char *at = (const char *)input.bytes, *error;
	const struct value *tree = json_read(&arena, &at, at + input.size, &error);
	struct state_reading *reading = state_reading_of_value(tree != NULL ? tree : &value_nil);

	arena_free(&arena);
	return reading;
}

static void
compare(struct state_reading *(*read)(struct input), struct input first, struct input second)
{
	struct state_reading *before = read(first), *again = read(first), *after = read(second);
	const struct datum_changes changes = datum_changes_find(&after->arena, before, after, first.size % 4 == 3);
	const struct line_reading readings[] = {{before, NULL}, {again, NULL}, {after, NULL}};

	if (datum_changes_find(&again->arena, before, again, false).count > 0 || before->digest != again->digest)
		abort();
	for (size_t i = 0; i < changes.count; i++) {
		if (read == read_memory && strpbrk(changes.items[i].text, "\t\n") != NULL)
			abort();
		state_lines_find(&after->arena, &changes.items[i], readings, 3);
	}
	datum_unread_name(&after->arena, after);
	state_reading_drop(before);
	state_reading_drop(again);
	state_reading_drop(after);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct input first = {data, size / 2}, second = {data + size / 2, size / 2};

	compare(read_memory, first, second);
	compare(read_description, first, second);
	return 0;
}
