/* The words in a diagram, and the room that they take. Lengths are in pixels, and y goes down. */
#ifndef LABEL_H
#define LABEL_H

#include "harness/value/value.h"

#define LABEL_LINE  16 /* from one baseline to the next */
#define LABEL_LINES 8  /* further ones are left out */

/* Its sides belong to it. */
struct box {
	int left, top, right, bottom;
};

/* All zero: there are no words. */
struct label {
	const char *class; /* of CSS; the class "told" is bold */
	const char *lines[LABEL_LINES];
	int line_count;
	int width; /* an estimate for a wide font of 12 pixels, since the reader's browser chooses the font */

	/* The caller sets these. */
	int x;
	bool ends_at_x; /* or else it begins there */
};

/* Breaks a text at newlines, and between words where a line is long. The lines are in the arena. */
struct label label_make(struct arena *, const char *class, const char *text);
/* Returns the room that a label takes if its first line has this baseline. */
struct box label_box(const struct label *, int baseline);

bool box_overlaps(struct box, struct box);
/* Returns whether the straight line between two points touches the box. */
bool box_is_crossed(struct box, int from_x, int from_y, int to_x, int to_y);

#endif
