/*
 * Arrays that grow: a pointer to the items, their count, and the capacity: how many
 * items there is memory for.
 */
#ifndef ARRAY_H
#define ARRAY_H

#include "memory.h"

/*
 * Makes room for one more item behind the first `count` ones. `items` and `capacity`
 * are variables, which begin as NULL and 0. Free the items with free(3).
 */
#define ARRAY_GROW(items, count, capacity)                                              \
	do {                                                                            \
		if ((count) >= (capacity)) {                                            \
			(capacity) = (capacity) > 0 ? (capacity)*2 : 16;                \
			(items) = memory_resize((items), (capacity), sizeof(*(items))); \
		}                                                                       \
	} while (0)

#endif
