/*
 * Growable arrays. Each consists of a pointer to the items, their count, and the
 * capacity, which is the number of items that fit into the allocated memory.
 */
#ifndef ARRAY_H
#define ARRAY_H

#include "memory.h"

/*
 * Makes room for one more item after the first `count`. `items` and `capacity` are
 * variables that start as NULL and 0. Free the items with free(3).
 */
#define ARRAY_GROW(items, count, capacity)                                              \
	do {                                                                            \
		if ((count) >= (capacity)) {                                            \
			(capacity) = (capacity) > 0 ? (capacity)*2 : 16;                \
			(items) = memory_resize((items), (capacity), sizeof(*(items))); \
		}                                                                       \
	} while (0)

#endif
