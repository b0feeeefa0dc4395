/* A node's state at one moment, as a tree. It is the same for all languages. */
#ifndef DATUM_H
#define DATUM_H

#include "harness/value/value.h"

#define DATUM_DEPTH_MAX 16    /* what lies deeper is not read */
#define DATUM_ITEMS_MAX 20000 /* of one reading */

enum datum_kind {
	DATUM_UNREAD, /* beyond the limits, so nothing is known of it */
	DATUM_LEAF,
	DATUM_RECORD, /* its keys are the names of members */
	DATUM_MAP,
	DATUM_SET, /* its items have themselves as keys */
	DATUM_LIST,
	DATUM_SLOTS, /* an array of a fixed length, without the zeros at its end */
};

struct datum_item {
	const char *key; /* as the language writes it; NULL in a list, and in slots */
	const struct datum *value;
};

struct datum {
	enum datum_kind kind;
	const char *text; /* of a leaf */
	struct datum_item *items;
	size_t count, capacity;
	const struct datum *zero; /* of slots: what those behind the items hold, */
	size_t known;             /* up to this index */
	bool is_behind_pointer;   /* so its members follow "->" */
	bool is_cut;              /* it may have more items than these */
	bool is_partial;          /* it, or a part of it, could not be read */
	uint64_t digest;          /* equal data have equal digests */
};

/* All variables of a node. It counts its users, and the last one frees it. */
struct state_reading {
	struct arena arena;
	const struct datum *variables; /* a record */
	uint64_t hidden;               /* a digest of the memory that it has read, but does not show */
	size_t work;                   /* what it took, in items */
	size_t limit;                  /* the work at which the present variable is cut */
	enum {
		READING_PROBED,
		READING_RUNTIME, /* of a node on a runtime, which keeps nothing on its stack between two steps */
		READING_GLOBALS, /* of a program in C that may also keep its state in main() */
	} extent;
	int users;
};

extern const struct datum datum_unread;
extern const struct datum datum_unset; /* a leaf for memory that the program has not written yet */

/* Return a leaf. The second one stands for something that cannot be read, such as the target of a wild pointer. */
struct datum *datum_leaf(struct arena *, const char *format, ...) __attribute__((format(printf, 2, 3)));
struct datum *datum_opaque(struct arena *, const char *text);
/* Returns a leaf with these bytes in quotes. */
struct datum *datum_text(struct arena *, const char *bytes, size_t length);
/* Returns an empty collection. */
struct datum *datum_new(struct arena *, enum datum_kind);
/* Adds a finished item. It borrows the key. */
void datum_add(struct arena *, struct datum *, const char *key, const struct datum *value);
/* Notes that the other items of a collection were not read. */
void datum_cut(struct datum *);
/*
 * Returns what a probe has described (probe.h): a string is a leaf, and null is unread. An array begins with "record",
 * "map", "set" or "list", and its items follow, in the first two each behind its key. `true` says that it is cut there.
 * An array ["opaque", TEXT] is such a leaf. Anything else is unread.
 */
const struct datum *datum_of_value(struct arena *, const struct value *);

/* Appends a datum in about `room` bytes. Of a longer collection it keeps the items from the index `focus` on. */
void datum_write(struct buffer *, const struct datum *, size_t room, size_t focus);
/* Appends what leads from a collection to an item: ".term", "[3]". A name that is still empty gets no dot. */
void datum_write_step(struct buffer *name, const struct datum *, const char *key, size_t index);
/* Appends the name of the first part that could not be read. */
void datum_write_unread(struct buffer *name, const struct datum *);

/* Returns an empty reading with one user. */
struct state_reading *state_reading_new(void);
/* Count one more user, or one less. Both ignore NULL. */
struct state_reading *state_reading_keep(struct state_reading *);
void state_reading_drop(struct state_reading *);

#endif
