/* Finds what has changed between two readings of a node's variables, and words it. */
#ifndef DATUM_CHANGES_H
#define DATUM_CHANGES_H

#include "datum.h"

#define DATUM_CHANGES_MAX 40 /* further ones are only counted */

struct datum_change {
	const char *name; /* "logs[\"7\"]" */
	const char *text; /* "logs[\"7\"] = [3, 3], was [3]" */
};

struct datum_changes {
	struct datum_change items[DATUM_CHANGES_MAX];
	size_t count, more;
};

/* Returns the changes in the order of the variables, in the arena. A part that either reading lacks has none. */
struct datum_changes datum_changes_find(struct arena *, const struct datum *before, const struct datum *after);
/* Returns whether two names are the same, or one is that of a part of the other. */
bool datum_changes_overlap(const char *name, const char *other);

#endif
