/*
 * Delta debugging (Zeller and Hildebrandt, Simplifying and Isolating
 * Failure-Inducing Input, 2002, section 3): shortens a list as far as possible
 * while it keeps a property. It tries to leave out parts, first large ones,
 * then smaller ones. The other half of ddmin, to keep a single part, is omitted.
 */
#ifndef DDMIN_H
#define DDMIN_H

#include <stddef.h>

/* Some shorter lists. Each lacks another `size` of the kept items, from the kept item number `first` on. */
struct ddmin_step {
	const bool *keep;
	size_t count; /* the length of `keep` */
	size_t first, size;
	size_t lists;
};

/* Sets `keep`, which has room for step->count, to the list with this number. */
void ddmin_list(const struct ddmin_step *, size_t number, bool *keep);

/* Returns the number of the first list that still has the property, or step->lists: there is none, or it gives up. */
typedef size_t ddmin_fn(void *arg, const struct ddmin_step *);

/*
 * Shortens a list of `count` items, for which all of `keep` must be true. Clears `keep` for each item that is not
 * needed, and returns how many are left. It ends before it would cut what is left into more than `most_parts`.
 */
size_t ddmin(bool *keep, size_t count, size_t most_parts, ddmin_fn *, void *arg);

#endif
