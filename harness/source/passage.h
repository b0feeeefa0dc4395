/*
 * Chooses the source for a screen: for each step that bears on the failure, the user's functions on its stack, and
 * those that they have called. A passage is one such function, from its head to its end.
 */
#ifndef PASSAGE_H
#define PASSAGE_H

#include "deciding.h"

#define PASSAGE_LINES  80 /* a longer function is folded, where it has not run */
#define PASSAGE_OTHERS 3

struct passage {
	const struct deciding_point *point;
	const struct episode *episode;                /* of that point */
	const struct code_line *line;                 /* one that has run: the episode's anchor, if it is there */
	int first, last;                              /* the numbers of lines in that file */
	const struct episode *others[PASSAGE_OTHERS]; /* further ends of the finding, which ran other lines of it */
	size_t other_count;
	bool is_shared;     /* it is on the first stack, but nearly every step runs it */
	bool is_only_named; /* it lies deeper */
};

/* Zero-initialise it, and free the items. */
struct passages {
	struct passage *items;
	size_t count, capacity;
};

/* Returns the passages in the order of their points. Those of one point are as in calls.h; shared ones come last. */
struct passages passages_choose(const struct episodes *, const struct deciding_point *, size_t count);
/* Returns whether a line is a part of a passage. */
bool passage_has(const struct passage *, const struct code_line *);

#endif
