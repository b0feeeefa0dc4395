/*
 * What a node has to tell: entries, each at a place that never changes, in the
 * order in which the node learned them. Entries may have a key: then the log
 * keeps only the newest of each key. It stays as small as the state that it
 * stands for, and has gaps (Kafka calls this log compaction).
 */
#ifndef ENTRY_LOG_H
#define ENTRY_LOG_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

constexpr int ENTRY_LOG_REPLACED_MIN = 64; /* fewer gaps are not worth moving the entries */

/* All entries of some node's log before a place. */
struct prefix {
	int64_t log; /* that node's incarnation; 0: no prefix */
	int64_t end;
};

struct entry {
	int64_t place;
	union { /* owned; NULL: a newer entry has replaced it, or it was dropped */
		json_t *json;
		char *text;
	};
	size_t bytes;         /* of its text */
	bool is_text;         /* it has only `text`: see entry_log_append_text() */
	int source;           /* the index of the node that told us, or our own */
	struct prefix within; /* another log's prefix that contains the entry, if we know one: see prefixes.c */
};

struct entry_log {
	struct entry *entries;
	size_t count, capacity, replaced, replaced_min;
	size_t bytes;   /* of all entries that were not replaced, with a comma for each */
	int64_t end;    /* the next place */
	size_t key;     /* how many elements of an entry are its key; 0: entries have none */
	json_t *newest; /* {text of a key: place} */

	/* Places in a log that forgets: see forget.c. */
	int64_t start;        /* all entries before it were dropped */
	int64_t reviewed;     /* all entries before it were reviewed once */
	int64_t revisited;    /* the next entry to review again */
	int64_t outdated_end; /* no entry from here on was dropped as outdated */
};

/* The gaps are closed when they are most of the log, and more than `replaced_min`. */
struct entry_log *entry_log_new(size_t key, size_t replaced_min);
void entry_log_free(struct entry_log *);

/* Borrows the entry. */
void entry_log_append(struct entry_log *, json_t *json, int source);
/*
 * The same for an entry that will hardly be needed again, in a log without keys. The log keeps only its text, which
 * takes a fraction of the memory, and of the time to free it.
 */
void entry_log_append_text(struct entry_log *, json_t *json, int source);
/* Turns an entry of a log without keys into such a text, unless it is one. */
void entry_log_make_text(struct entry *);
/* Drops one entry that was not replaced, or all before a place, from a log without keys. */
void entry_log_drop(struct entry_log *, struct entry *);
void entry_log_drop_before(struct entry_log *, int64_t place);
/* Returns the value of an entry that was not replaced, as a new reference. */
json_t *entry_log_value(const struct entry *);
/* Returns the entry with the same key as this one, or NULL. It is valid until the next append. */
struct entry *entry_log_newest(const struct entry_log *, json_t *json);
/* Returns the index of the first entry at that place or behind it; `count` if there is none. */
size_t entry_log_find(const struct entry_log *, int64_t place);

#endif
