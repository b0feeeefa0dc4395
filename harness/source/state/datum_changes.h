/* Finds what has changed between two readings of a node's variables, and words it. */
#ifndef DATUM_CHANGES_H
#define DATUM_CHANGES_H

#include "datum.h"

#define DATUM_CHANGES_MAX 40 /* further ones are only counted */

enum datum_aspect {
	ASPECT_VALUE,   /* the datum at the path has another value, is new, or is gone */
	ASPECT_TEXT,    /* the string in an array of char is another one */
	ASPECT_GAINS,   /* a collection has got the items of `value` */
	ASPECT_LOSES,   /* or has lost them */
	ASPECT_ORDER,   /* linked structs have another order */
	ASPECT_UNNAMED, /* the pointer at the path leads to changed bytes of an unknown type */
};

struct datum_change {
	const struct datum_path *path;
	enum datum_aspect aspect;
	const struct datum *value; /* NULL: it is gone, or has no type */
	const char *name;          /* "logs[\"7\"]" */
	const char *text;          /* "logs[\"7\"] = [3, 3], was [3]" */
	bool is_message;           /* its variable holds a message of the protocol, as text or parsed */
};

struct datum_changes {
	struct datum_change items[DATUM_CHANGES_MAX];
	size_t count, more;
};

/*
 * Returns the changes in the order of the variables, in the arena. They borrow from the readings. A part that either
 * reading lacks has none. With `is_restart` the readings are of two incarnations, so addresses mean nothing.
 */
struct datum_changes datum_changes_find(
    struct arena *, const struct state_reading *before, const struct state_reading *after, bool is_restart);
/* Returns whether two parts of such readings would have any change. */
bool datum_changes_any(struct arena *, const struct datum *before, const struct datum *after);
/* Returns whether any unnamed bytes have changed that a pointer with this name leads to. */
bool datum_changes_unnamed(
    struct arena *, const struct state_reading *before, const struct state_reading *after, const char *name);
/* Returns the string in an array of char, or one of its bytes, as a leaf. */
const struct datum *datum_changes_string(struct arena *, const struct datum_chars *);
const struct datum *datum_changes_byte(struct arena *, const struct datum_chars *, size_t index);

#endif
