/* Binary search in anything that has an index. */
#ifndef BISECT_H
#define BISECT_H

#include <stddef.h>

/*
 * Sets the size_t variable `i` to the first index in [from, to) at which `condition` holds, or to `to` if there is
 * none. The condition is an expression in `i`. Once it holds, it must hold at all later indices. It is evaluated
 * O(log(to - from)) times, and only at indices in the range. This finds the first event at or after a time:
 *
 *	BISECT(i, 0, count, events[i].time >= time);
 */
#define BISECT(i, from, to, condition)                                     \
	do {                                                               \
		size_t bisect_low = (from), bisect_high = (to);            \
		while (bisect_low < bisect_high) {                         \
			(i) = bisect_low + (bisect_high - bisect_low) / 2; \
			if (condition)                                     \
				bisect_high = (i);                         \
			else                                               \
				bisect_low = (i) + 1;                      \
		}                                                          \
		(i) = bisect_low;                                          \
	} while (0)

#endif
