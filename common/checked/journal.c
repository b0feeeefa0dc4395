/* The entries are in memory of their own, so that a note allocates nothing. */
#include <jansson.h>
#include <sys/mman.h>

#include "checked_journal.h"

struct checked_journal checked_journal;

static json_malloc_t plain_allocate;
static json_free_t plain_free;

void
checked_journal_note(const volatile void *start, size_t size, enum journal_event event)
{
	size_t place;

	if (checked_journal.entries == NULL || start == NULL ||
	    (place = __atomic_fetch_add(&checked_journal.count, 1, __ATOMIC_RELAXED)) >= JOURNAL_ENTRIES_MAX)
		return;
	checked_journal.entries[place] = (struct journal_entry){.size = size, .event = event};
	__atomic_store_n(&checked_journal.entries[place].start, (uintptr_t)start, __ATOMIC_RELEASE);
}

/* The sanitizer has filled the block by now, unless calloc(3) is about to clear it. */
static void
on_malloc(const volatile void *start, size_t size)
{
	const bool is_filled = start != NULL && size > 0 && *(const volatile unsigned char *)start == JOURNAL_FILLING;

	checked_journal_note(start, size, is_filled ? JOURNAL_FILLED : JOURNAL_ZEROED);
}

static void
on_free(const volatile void *start)
{
	checked_journal_note(start, 0, JOURNAL_FREED);
}

void
checked_journal_begin(int (*watch_heap)(void (*)(const volatile void *, size_t), void (*)(const volatile void *)))
{
	const size_t size = JOURNAL_ENTRIES_MAX * sizeof(struct journal_entry);
	void *entries;

	if (!checked_journal.is_wanted ||
	    (entries = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) == MAP_FAILED)
		return;
	checked_journal.entries = entries;
	checked_journal.has_all = watch_heap != NULL && watch_heap(on_malloc, on_free) != 0;
}

static void *
allocate_for_jansson(size_t size)
{
	void *start = plain_allocate(size);

	checked_journal_note(start, size, JOURNAL_ZEROED);
	return start;
}

/* If the address were used again, a pointer to the freed value would look like one to the new value. */
static void
free_for_jansson(void *start)
{
	on_free(start);
	if (checked_journal.count > JOURNAL_ENTRIES_MAX)
		plain_free(start);
}

void
checked_journal_begin_json(void)
{
	checked_journal_begin(NULL);
	json_get_alloc_funcs(&plain_allocate, &plain_free);
	if (checked_journal.entries != NULL)
		json_set_alloc_funcs(allocate_for_jansson, free_for_jansson);
}
