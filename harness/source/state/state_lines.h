/* Finds the lines that have made a change, from the readings that were taken between the lines of its step. */
#ifndef STATE_LINES_H
#define STATE_LINES_H

#include "datum_changes.h"
#include "harness/source/execution.h"

#define STATE_LINES_MAX 4 /* a change that more lines have made names none */

/* A reading, and the line that has run since the one before. */
struct line_reading {
	struct state_reading *reading;
	const struct code_line *line; /* NULL: unknown */
};

struct state_lines {
	const struct code_line *items[STATE_LINES_MAX];
	size_t count;
};

/*
 * The change is one between the first and the last of these readings. Returns the last line that has changed a plain
 * value, and for any other change all lines that have made a part of it. Returns none if one of them is unknown.
 */
struct state_lines state_lines_find(
    struct arena *, const struct datum_change *, const struct line_reading *, size_t count);

#endif
