/* A node's state at one moment, as a tree. It is the same for all languages. */
#ifndef DATUM_H
#define DATUM_H

#include "harness/value/number_map.h"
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
	DATUM_SLOTS,  /* an array in C. Nothing says which of its items are in use */
	DATUM_LINKED, /* structs that are linked to each other. Each is known by its address */
};

struct datum_item {
	const char *key; /* as the language writes it; NULL in a list, and in slots */
	const struct datum *value;
};

/* The bytes of an array of char. It may hold a string, or small numbers. */
struct datum_chars {
	const char *bytes;
	size_t length, size; /* all bytes from `length` up to `size` are the `filling` */
	char filling;
};

struct datum {
	enum datum_kind kind;
	const char *text;                /* of a leaf */
	const struct datum_chars *chars; /* of a leaf, if it is such an array */
	struct datum_item *items;
	size_t count, capacity;
	const struct datum *zero; /* of slots: the item that has only zeros, */
	const struct datum *rest; /* and what those behind the items hold, */
	size_t known;             /* up to this index */
	uint64_t address;         /* to which a pointer leads, or of a linked struct; otherwise 0 */
	const struct datum *const
	    *target;            /* of a reference: where the record is kept that it names. Both may be NULL */
	bool is_reference;      /* a leaf that names what is at this address, since that is shown elsewhere */
	bool is_unset;          /* it has the bytes with which AddressSanitizer fills a new block */
	bool may_be_unset;      /* so has this value, but it is so short that this may be chance */
	bool is_single;         /* slots that stand for the one struct behind a pointer */
	bool is_behind_pointer; /* that struct, whose members follow "->" */
	bool is_rounded;        /* a block whose size is rounded up, and whose unused bytes may be anything */
	bool is_graph;          /* linked structs with several links of the program's own, in no known roles */
	bool is_cut;            /* it may have more items than these */
	bool is_partial;        /* it, or a part of it, could not be read */
	uint64_t digest;        /* equal data have equal digests */
};

/* The way to a datum. That to the record of all variables is zeroed. */
struct datum_path {
	const struct datum_path *before;
	const struct datum *in;
	const char *key;
	size_t index;
	int depth;
};

/* Memory that the variables lead to, but of an unknown type. */
struct unnamed_bytes {
	uint64_t address, size, digest;
	const struct datum_path *path; /* the pointer through which it was found */
};

/* All variables of a node. It counts its users, and the last one frees it. */
struct state_reading {
	struct arena arena;
	const struct datum *variables; /* a record */
	struct unnamed_bytes *unnamed;
	size_t unnamed_count, unnamed_capacity;
	const struct datum_path *unbounded; /* a pointer into memory of an unknown size; NULL: there is none */
	uint64_t digest;                    /* of all that was read: also addresses, padding and the order of keys */
	size_t work;                        /* what it took, in items */
	size_t limit;                       /* the work at which the present variable is cut */
	bool is_too_large;                  /* a part was cut because of a limit */
	enum {
		READING_PROBED,
		READING_RUNTIME, /* of a node on a runtime, which keeps nothing on its stack between two steps */
		READING_GLOBALS, /* of a program in C that may also keep its state in main() */
	} extent;
	struct number_map objects; /* for state_reading_of_value() */
	int users;
};

extern const struct datum datum_unread;

/* Return a leaf. The second one stands for something that cannot be read, such as the target of a wild pointer. */
struct datum *datum_leaf(struct arena *, const char *format, ...) __attribute__((format(printf, 2, 3)));
struct datum *datum_opaque(struct arena *, const char *text);
/* Returns a leaf with these bytes in quotes. */
struct datum *datum_text(struct arena *, const char *bytes, size_t length);
/* Returns whether these bytes are characters of UTF-8 that a terminal shows, tabs or ends of lines. */
bool datum_is_text(const char *bytes, size_t length);
/* Returns a leaf for one char, which may be meant as a number. */
struct datum *datum_char(struct arena *, char);
/* Returns an empty collection. */
struct datum *datum_new(struct arena *, enum datum_kind);
/* Adds a finished item. It borrows the key. */
void datum_add(struct arena *, struct datum *, const char *key, const struct datum *value);
/* Notes that the other items of a collection were not read. */
void datum_cut(struct datum *);
/* Returns an item of slots. The index must be less than `known`. */
const struct datum *datum_slot(const struct datum *, size_t index);
/* Returns whether such an item has what its array had at first: zeros, or the bytes of unset memory. */
bool datum_is_blank(const struct datum *slots, const struct datum *item);

/* Returns the path to an item of a collection. It borrows its arguments. */
struct datum_path *datum_path_to(
    struct arena *, const struct datum_path *before, const struct datum *in, const char *key, size_t index);

/* Returns an empty reading with one user. */
struct state_reading *state_reading_new(void);
/*
 * Returns a new reading of what a probe has described (probe.h): a string is a leaf, and null is unread. An array
 * begins with "record", "map", "set" or "list", and its items follow, in the first two each behind its key. `true` says
 * that it is cut there. ["opaque", TEXT] is such a leaf, ["object", ID, RECORD] has an identity, and
 * ["reference", ID, TEXT] names an object that is shown elsewhere. Anything else is unread.
 */
struct state_reading *state_reading_of_value(const struct value *);
/* Returns whether it may lack a part of the state. */
bool state_reading_is_partial(const struct state_reading *);
/* Count one more user, or one less. Both ignore NULL. */
struct state_reading *state_reading_keep(struct state_reading *);
void state_reading_drop(struct state_reading *);

#endif
