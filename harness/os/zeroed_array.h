/*
 * Arrays that are indexed by a small number, such as a descriptor, and in which an item is zero until it is set. For
 * arrays that grow at their end, see common/array.h.
 */
#ifndef ZEROED_ARRAY_H
#define ZEROED_ARRAY_H

#include <string.h>

#include "memory.h"

/*
 * Makes sure that items[index] exists. `items` and the size_t `length` are variables, which begin as NULL and 0. The
 * array may become longer than needed, and all new items are zero. Free the items with free(3).
 */
#define ZEROED_ARRAY_EXTEND(items, length, index)                                                     \
	do {                                                                                          \
		if ((size_t)(index) >= (length)) {                                                    \
			size_t zeroed_length = 2 * (size_t)(index) + 1;                               \
			(items) = memory_resize((items), zeroed_length, sizeof(*(items)));            \
			memset((items) + (length), 0, (zeroed_length - (length)) * sizeof(*(items))); \
			(length) = zeroed_length;                                                     \
		}                                                                                     \
	} while (0)

#endif
