/*
 * Transactions that append elements to lists and read the lists (Kingsbury and Alvaro 2020, section
 * 3; elle.list-append).
 *
 * No element is appended to a key twice. So a list that was read tells which appends had taken
 * effect, and also in which order. The longest list read from a key gives the order of its versions:
 * after [1 2], the transaction that appended 2 depends on the one that appended 1 (ww), on all that
 * read [1] (rw), and those that read [1 2] depend on it (wr).
 */
#ifndef LIST_APPEND_H
#define LIST_APPEND_H

#include "elle.h"

/* ---- list_index.c: all appends and all reads -------------------------------------------------------- */

/* Where a micro-operation stands in the history. */
enum list_source {
	LIST_POSSIBLE, /* in the completion of a transaction that took effect, or may have */
	LIST_FAILED,   /* in that of one that failed */
	LIST_ASKED,    /* in an invocation */
	LIST_SOURCES
};

struct list_access {
	uint32_t txn;
	uint32_t mop;     /* its number in elle->mops */
	uint32_t version; /* list_version() */
};

/* In the order of the transactions. */
struct list_accesses {
	struct list_access *items;
	size_t count;
};

#define LIST_EACH(access, accesses)                                                                                 \
	for (const struct list_access *access = (accesses).items, *end_ = access + (accesses).count; access < end_; \
	     access++)

/* Most checks are about appends or reads alone, and a loop over one kind is much faster than one over transactions. */
struct list_index {
	struct list_accesses appends[LIST_SOURCES];
	struct list_accesses reads[LIST_SOURCES]; /* with a result: nil is none, unless the transaction succeeded */
	uint32_t *revisits;                       /* the successful transactions that use some key more than once */
	uint32_t revisit_count;
};

void list_index_make(struct list_index *, const struct elle *);
void list_index_free(struct list_index *);

/* The version that was appended, or the last one that was read. Key k's empty list is elle->version_count + k. */
static inline uint32_t
list_version(const struct elle *elle, const struct elle_mop *mop)
{
	return mop->count > 0 ? elle->elements[mop->first + mop->count - 1] : elle->version_count + mop->key;
}

/* ---- list_orders.c: the order of a key's versions ------------------------------------------------- */

/* The versions of one key, in the order in which they were appended: order[first] ... order[first + count - 1]. */
struct list_key {
	size_t first;
	uint32_t count;
	bool is_tied;                   /* a read of another list is as long as `longest` */
	const struct elle_mop *longest; /* the read that shows the order; NULL: no read returned an element */
	uint32_t appends;               /* how many there were */
	uint32_t single;                /* if there was only one append, its version */
};

/* The orders of all keys, as far as some of the transactions show them. */
struct list_orders {
	struct list_key *keys;
	uint32_t *order;    /* the versions of all keys, each only once */
	uint32_t *position; /* the place of each version in its key's order; ELLE_NONE: no read returned it */
};

/* Returns whether the list that `a` has read is a beginning of the list that `b` has read, or equal to it. */
bool list_is_prefix(const struct elle *, const struct elle_mop *a, const struct elle_mop *b);
/* Finds the orders from LIST_POSSIBLE. */
void list_orders_find(struct list_orders *, const struct elle *, const struct list_index *);
/* Finds them from all sources, given those from LIST_POSSIBLE. */
void list_orders_widen(
    struct list_orders *, const struct elle *, const struct list_index *, const struct list_orders *possible);
void list_orders_free(struct list_orders *);
/*
 * The version that was appended before this one. If no read returned this one, it must be younger
 * than all versions that were read, so the result is the last of those. ELLE_NONE: there is none.
 */
uint32_t list_previous(const struct list_orders *, const struct elle *, uint32_t version);
/*
 * Reports reads of one key of which neither is the beginning of the other (:incompatible-order). Returns whether every
 * read is a beginning of its key's order, so that none has an element twice.
 */
bool list_find_incompatible_orders(struct elle *, const struct list_index *, const struct list_orders *);

/* list_ties.c: sets `longest` of each tied key to Elle's choice among the reads of the sources up to `last`. */
void list_break_ties(struct list_key *keys, const struct elle *, const struct list_index *, enum list_source last);

/* ---- list_append.c: dependencies -------------------------------------------------------------------- */

/* What the dependencies are inferred from. */
struct list_state {
	struct list_index index;
	struct list_orders orders; /* for LIST_POSSIBLE */
	uint32_t *writer;          /* for each version, the transaction that appended it; ELLE_NONE: none */
	/*
	 * The transactions that read a list ending with version v: readers[first_reader[v]] ...
	 * readers[first_reader[v + 1] - 1], by list_version().
	 */
	uint32_t *first_reader;
	uint32_t *readers;
};

/* Describes a version for people, as "3 of key 5". The text is in the arena. */
const char *list_describe(const struct elle *, uint32_t version);

/* ---- list_internal.c, list_dirty.c: anomalies that need no graph -------------------------------------- */

void list_find_internal(struct elle *, const struct list_index *);     /* :internal and :future-read */
void list_find_duplicates(struct elle *, const struct list_index *);   /* :duplicate-elements */
void list_find_aborted(struct elle *, const struct list_index *);      /* :G1a */
void list_find_intermediate(struct elle *, const struct list_index *); /* :G1b */
void list_find_lost_updates(struct elle *, const struct list_index *); /* :lost-update */
/*
 * Reports :dirty-update. Returns false and sets elle->error if a list contains an element that
 * nobody appended, because then nothing can be inferred.
 */
bool list_find_dirty_updates(struct elle *, const struct list_index *, const struct list_orders *possible);

#endif
