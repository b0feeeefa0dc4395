/* Finds what has changed between two readings of a node's variables, and words it. */
#ifndef DATUM_CHANGES_H
#define DATUM_CHANGES_H

#include "datum.h"

#define DATUM_CHANGES_MAX 40 /* further ones are only counted */

enum datum_aspect {
	ASPECT_VALUE,  /* the datum at the path has another value, is new, or is gone */
	ASPECT_GAINS,  /* a collection has got the items of `value` */
	ASPECT_LOSES,  /* or has lost them */
	ASPECT_HIDDEN, /* it leads to changed bytes of an unknown type */
};

struct datum_change {
	const struct datum_path *path;
	enum datum_aspect aspect;
	const struct datum *value; /* NULL: it is gone */
	const char *name;          /* "logs[\"7\"]" */
	const char *text;          /* "logs[\"7\"] = [3, 3], was [3]" */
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

#endif
