/* A node's state at one moment, as a tree. It is the same for all languages. */
#ifndef DATUM_H
#define DATUM_H

#include "harness/value/number_map.h"
#include "harness/value/value.h"

#define DATUM_DEPTH_MAX 16    /* what lies deeper is not read */
#define DATUM_ITEMS_MAX 20000 /* of one reading */

/* The texts of a pointer whose target is not shown, and of one to freed memory. */
#define DATUM_POINTER "<pointer>"
#define DATUM_FREED   "<freed>"

enum datum_kind {
	DATUM_UNREAD, /* nothing is known of it */
	DATUM_LEAF,
	DATUM_RECORD, /* its keys are the names of members */
	DATUM_MAP,
	DATUM_SET, /* its items have themselves as keys */
	DATUM_LIST,
	DATUM_SLOTS,  /* an array in C. Nothing says which of its items are in use */
	DATUM_LINKED, /* structs that are linked to each other. Each is known by its address */
};

struct datum_item {
	const char *key; /* as the language writes it; NULL in a list, and in slots */
	struct datum *value;
};

struct datum {
	enum datum_kind kind;
	const char *text; /* of a leaf, and of slots that begin with a string; otherwise NULL */
	struct datum_item *items;
	size_t count, capacity;
	struct datum *zero;                /* of slots: each item that has only zeros; NULL: none has */
	struct datum *rest;                /* what the slots behind the items hold, */
	size_t known;                      /* up to this index */
	uint64_t address;                  /* to which a pointer leads, or of a linked struct; otherwise 0 */
	const struct datum *const *target; /* of a reference: where the datum is kept that it names. Both may be NULL */
	uint64_t own;                      /* a digest of what its text and its items do not tell */
	uint64_t hidden;                   /* a digest of the memory without a known type that it leads to */
	bool is_reference;                 /* a leaf that stands for its address, and not for what is there */
	bool is_unset;                     /* it may never have been written, so it has no value to show */
	bool is_handle;                    /* a number that the runtime has given out for a timer */
	bool is_behind_pointer;            /* a struct whose members follow "->" */
	bool is_graph;   /* linked structs with several links of the program's own, in no known roles */
	bool is_cut;     /* it may have more items than these */
	bool is_partial; /* it, or a part of it, could not be read */
	uint64_t digest; /* equal data have equal digests; 0: its reading is not finished */
};

/* The way to a datum. That to the record of all variables is zeroed. */
struct datum_path {
	const struct datum_path *before;
	const struct datum *in;
	const char *key;
	size_t index;
	int depth;
};

/* All variables of a node. It counts its users, and the last one frees it. */
struct state_reading {
	struct arena arena;
	const struct datum *variables;       /* a record */
	const struct datum_path *unfollowed; /* a pointer into memory without a record; NULL: there is none */
	bool has_record;                     /* the program keeps one of all its blocks, or has done so */
	uint64_t digest;                     /* of all that was read: also addresses, and the order of keys */
	size_t work;                         /* what it took, in items */
	size_t limit;                        /* the work at which the present variable is cut */
	bool is_too_large;                   /* a part was cut because of a limit */
	bool has_library;                    /* the private state of a library was left out */
	enum {
		READING_PROBED,
		READING_RUNTIME, /* of a node on a runtime, which keeps nothing on its stack between two steps */
		READING_GLOBALS, /* of a program in C that may also keep its state in main() */
	} extent;
	struct number_map objects; /* for state_reading_of_value() */
	int users;
};

extern const struct datum datum_unread;

/* Returns a datum without items. */
struct datum *datum_new(struct arena *, enum datum_kind);
/* Returns a leaf. It borrows the text. */
struct datum *datum_leaf(struct arena *, const char *text);
/* Adds an item. It borrows the key. */
void datum_add(struct arena *, struct datum *, const char *key, struct datum *value);
/* Returns an item of slots. The index must be less than `known`. */
const struct datum *datum_slot(const struct datum *, size_t index);
/* Returns whether such an item has what its array had at first. Among unset items, a zero was written on purpose. */
bool datum_is_blank(const struct datum *slots, const struct datum *item);

/* Returns the path to an item of a collection. It borrows its arguments. */
struct datum_path *datum_path_to(
    struct arena *, const struct datum_path *before, const struct datum *in, const char *key, size_t index);

/* Returns an empty reading with one user. */
struct state_reading *state_reading_new(void);
/* Gives it its variables, and sets what follows from the items of each datum. They must not change any more. */
void state_reading_finish(struct state_reading *, struct datum *variables);
/*
 * Returns a new reading of what a probe has described (probe.h): a string is a leaf, and null is unread. An array
 * begins with "record", "map", "set" or "list", and its items follow, in the first two each behind its key. `true` says
 * that it is cut there. ["opaque", TEXT] is a leaf that hides something, ["object", ID, RECORD] has an identity, and
 * ["reference", ID, TEXT] names an object that is shown elsewhere. Anything else is unread.
 */
struct state_reading *state_reading_of_value(const struct value *);
/* Count one more user, or one less. Both ignore NULL. */
struct state_reading *state_reading_keep(struct state_reading *);
void state_reading_drop(struct state_reading *);

#endif
