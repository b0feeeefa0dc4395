/* What screen.c and screen_print.c share. */
#ifndef SCREEN_INTERNAL_H
#define SCREEN_INTERNAL_H

#include "screen.h"

struct screen_line {
	enum screen_kind kind;
	int64_t time;
	const char *text;
};

/* Returns the lines in the order in which they were added, in the arena. Leaves out those that are malformed. */
struct screen_line *screen_lines(struct arena *, const struct screen *, size_t *count);

#endif
