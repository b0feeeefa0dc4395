/*
 * The record of allocations by which eddy reads a node's variables (harness/source/state/c_heap.h). A process keeps it
 * only in a replay that eddy watches. eddy reads it from the memory of the stopped process.
 */
#ifndef CHECKED_JOURNAL_H
#define CHECKED_JOURNAL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define JOURNAL_ENTRIES_MAX ((size_t)1 << 20)
#define JOURNAL_FILLING     0xbe /* AddressSanitizer fills a block of malloc(3) with this byte */

enum journal_event { JOURNAL_ZEROED, JOURNAL_FILLED, JOURNAL_FREED };

struct journal_entry {
	uint64_t start; /* 0: a thread is still writing this entry */
	uint64_t size : 56;
	unsigned event : 8;
};

extern struct checked_journal {
	bool is_wanted;                /* eddy sets it before the program's first instruction */
	bool has_all;                  /* otherwise it has only the blocks of jansson */
	struct journal_entry *entries; /* NULL: there is no record. They begin at a page */
	size_t count;                  /* above JOURNAL_ENTRIES_MAX, the record has ended */
} checked_journal;

/* Begins the record, if eddy wants it. `watch_heap` is that of the sanitizer, or NULL. */
void checked_journal_begin(int (*watch_heap)(void (*)(const volatile void *, size_t), void (*)(const volatile void *)));
/* The same for a process without any checks. It takes over jansson's memory, and frees none while the record lasts. */
void checked_journal_begin_json(void);
/* Adds an entry, if there is a record. */
void checked_journal_note(const volatile void *start, size_t size, enum journal_event);

#endif
