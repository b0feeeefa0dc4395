/*
 * A hash table of the heap's blocks, and a quarantine for those that jansson frees. Blocks have no header, since
 * programs give the text of json_dumps() to free(3).
 *
 * jansson and the runtime are not instrumented. So a freed value becomes a tombstone: an integer with one reference and
 * a conspicuous number. Code that gives up a reference to it frees it again, and code that sends it sends that number.
 */
#include <string.h>

#include "checked_internal.h"

constexpr int FIRST_SLOTS = 1024;
constexpr int QUARANTINE_BLOCKS = 16384;
constexpr size_t QUARANTINE_BYTES = (size_t)16 << 20;
constexpr int FIRST_SEARCH = 16; /* blocks */
constexpr size_t SEARCHED_STACK = (size_t)8 << 20;

/* The number of a tombstone is this one plus its place in the quarantine. */
constexpr int64_t TOMBSTONE = 7319428650174600000;
#define TOMBSTONE_PREFIX "73194286501746"

static struct block *slots; /* open addressing; at most half are used */
static size_t slot_count, used;
static bool is_own_call; /* of malloc() or free(), so the sanitizer's hooks ignore it */

static struct {
	void *starts[QUARANTINE_BLOCKS]; /* a ring */
	size_t first, count, bytes;
} quarantine;

void *
checked_own_memory(size_t size)
{
	void *memory;

	is_own_call = true;
	memory = memory_zero(size);
	is_own_call = false;
	return memory;
}

static void
free_unseen(void *memory)
{
	is_own_call = true;
	free(memory);
	is_own_call = false;
}

/* ---- the table ---------------------------------------------------------------- */

static size_t
home_of(const void *start)
{
	return (size_t)((uintptr_t)start * UINT64_C(0x9e3779b97f4a7c15) >> 32) & (slot_count - 1);
}

static struct block *
slot_for(const void *start)
{
	size_t i = home_of(start);

	while (slots[i].start != NULL && slots[i].start != start)
		i = (i + 1) & (slot_count - 1);
	return &slots[i];
}

static void
grow(void)
{
	struct block *old = slots;
	const size_t old_count = slot_count;

	slot_count = old_count > 0 ? 2 * old_count : FIRST_SLOTS;
	slots = checked_own_memory(slot_count * sizeof(*slots));
	for (size_t i = 0; i < old_count; i++)
		if (old[i].start != NULL)
			*slot_for(old[i].start) = old[i];
	free_unseen(old);
}

/* It replaces a block at the same address. */
static struct block *
add(void *start, size_t size, enum block_kind kind)
{
	struct block *block;

	if (2 * used >= slot_count)
		grow();
	block = slot_for(start);
	used += block->start == NULL;
	if (block->history != NULL)
		free_unseen(block->history);
	*block = (struct block){.start = start, .size = size, .kind = kind};
	return block;
}

/* Later blocks move into the gap, unless that is before their home (Knuth, section 6.4, algorithm R). */
static void
forget(struct block *block)
{
	const size_t mask = slot_count - 1;
	size_t gap = (size_t)(block - slots);

	if (block->history != NULL)
		free_unseen(block->history);
	for (size_t i = (gap + 1) & mask; slots[i].start != NULL; i = (i + 1) & mask) {
		if (((i - home_of(slots[i].start)) & mask) >= ((i - gap) & mask)) {
			slots[gap] = slots[i];
			gap = i;
		}
	}
	slots[gap] = (struct block){};
	used--;
}

struct block *
checked_block(const void *start)
{
	struct block *block = slot_for(start);

	return block->start != NULL ? block : NULL;
}

struct block *
checked_block_around(const void *address)
{
	for (size_t i = 0; i < slot_count; i++)
		if ((uintptr_t)address - (uintptr_t)slots[i].start < slots[i].size)
			return &slots[i];
	return NULL;
}

struct block *
checked_blocks(size_t *count)
{
	*count = slot_count;
	return slots;
}

/* ---- the quarantine ------------------------------------------------------------- */

static void
release_oldest(void)
{
	void *start = quarantine.starts[quarantine.first];
	struct block *block = slot_for(start);

	quarantine.starts[quarantine.first] = NULL;
	quarantine.first = (quarantine.first + 1) % QUARANTINE_BLOCKS;
	quarantine.count--;
	quarantine.bytes -= block->size;
	forget(block);
	free_unseen(start);
}

/* It does no harm if another block only looks like one. */
static bool
is_dead_value(const struct block *block)
{
	const json_t *value = (const void *)block->start;

	return block->kind != BLOCK_MESSAGE && block->size >= sizeof(json_t) + sizeof(json_int_t) &&
	       value->refcount == 0 && (unsigned)value->type <= JSON_REAL;
}

static void
put_in_quarantine(struct block *block)
{
	const size_t place = (quarantine.first + quarantine.count++) % QUARANTINE_BLOCKS;

	if (is_dead_value(block)) {
		json_t *value = (void *)block->start;

		*value = (json_t){.type = JSON_INTEGER, .refcount = 1};
		json_integer_set(value, TOMBSTONE + (json_int_t)place);
		block->kind = BLOCK_VALUE;
	}
	block->is_freed = true;
	checked_journal_note(block->start, 0, JOURNAL_FREED);
	if (checked_process.sanitizer != NULL)
		checked_process.sanitizer->poison(block->start, block->size);
	quarantine.starts[place] = block->start;
	quarantine.bytes += block->size;
	while (quarantine.count == QUARANTINE_BLOCKS || quarantine.bytes > QUARANTINE_BYTES)
		release_oldest();
}

void
checked_blocks_retire(void *start, size_t size)
{
	if (start != NULL)
		put_in_quarantine(add(start, size, BLOCK_MESSAGE));
}

/* The digits may also be a part of a string or of another number. */
struct block *
checked_blocks_find_freed(const char *text, size_t length)
{
	bool is_in_string = false;

	if (memmem(text, length, TOMBSTONE_PREFIX, strlen(TOMBSTONE_PREFIX)) == NULL)
		return NULL;
	for (size_t i = 0; i < length; i++) {
		const long long number =
		    !is_in_string && strchr(":,[", text[i]) != NULL ? strtoll(text + i + 1, NULL, 10) : 0;

		if (number >= TOMBSTONE && number < TOMBSTONE + QUARANTINE_BLOCKS)
			return checked_block(quarantine.starts[number - TOMBSTONE]);
		is_in_string ^= text[i] == '"';
		i += text[i] == '\\';
	}
	return NULL;
}

/* ---- the allocators ------------------------------------------------------------- */

static void *
allocate_for_jansson(size_t size)
{
	void *start = add(checked_own_memory(size), size, BLOCK_JANSSON)->start;

	if (!checked_journal.has_all)
		checked_journal_note(start, size, JOURNAL_ZEROED);
	return start;
}

static void
free_for_jansson(void *start)
{
	struct block *block = checked_block(start);

	if (block == NULL) {
		free(start); /* the program has freed it already, which the sanitizer reports */
		return;
	}
	checked_history_end(block);
	put_in_quarantine(slot_for(start));
}

static void
on_malloc(const volatile void *start, size_t size)
{
	if (!is_own_call)
		add((void *)(uintptr_t)start, size, BLOCK_OTHER);
}

static void
on_free(const volatile void *start)
{
	struct block *block = is_own_call ? NULL : checked_block((const void *)(uintptr_t)start);

	if (block == NULL)
		return;
	if (block->is_freed)
		checked_freed_error(block, EVENT_DECREF);
	if (block->kind == BLOCK_VALUE) {
		checked_error("free() was called on a JSON value", "Only json_decref() may free one.");
		checked_error_end();
	}
	forget(block);
}

void
checked_blocks_begin(void)
{
	grow();
	json_set_alloc_funcs(allocate_for_jansson, free_for_jansson);
	if (checked_process.sanitizer != NULL)
		checked_process.sanitizer->watch_heap(on_malloc, on_free);
}

/* ---- without hooks in the runtime -------------------------------------------------- */

/* A library may start a thread, too. Only glibc tells of that. */
#if __has_include(<sys/single_threaded.h>)
#include <sys/single_threaded.h>
#define IS_ALONE __libc_single_threaded
#else
#define IS_ALONE false
#endif

/* The search allocates, too. In a signal handler or a coroutine, it would not know the stack. */
static void
on_malloc_alone(const volatile void *start, size_t size)
{
	static size_t next_search = FIRST_SEARCH;
	const uintptr_t depth = (uintptr_t)checked_process.stack_top - (uintptr_t)__builtin_frame_address(0);

	if (!IS_ALONE || is_own_call)
		return;
	if (used >= next_search && depth < SEARCHED_STACK) {
		next_search = SIZE_MAX;
		checked_leaks_find();
		next_search = 2 * used;
	}
	on_malloc(start, size);
}

static void
on_free_alone(const volatile void *start)
{
	if (IS_ALONE)
		on_free(start);
}

void
checked_blocks_begin_alone(void)
{
	grow();
	checked_process.sanitizer->watch_heap(on_malloc_alone, on_free_alone);
}
