/* All arithmetic is in integers, so that a run has the same picture on every machine. */
#include "label.h"

#include <string.h>
#include <sys/param.h>

#include "utf8.h"

#define LINE_BYTES 80
#define ASCENT     11 /* of letters above their baseline, with some air */
#define DESCENT    3
#define MARGIN     3 /* to the left and to the right */

static int
width_of(const char *line, bool is_bold)
{
	int width = 0;

	for (const char *c = line; *c != '\0'; c++)
		width += strchr(" \"',.:;|()[]-fijlrt", *c) != NULL ? 5 : strchr("mwMW@%", *c) != NULL ? 12 : 8;
	return is_bold ? width + width / 12 : width - width / 24;
}

/* A longer word is cut between two characters of UTF-8. */
static size_t
line_length(const char *text)
{
	size_t length = strcspn(text, "\n");

	if (length <= LINE_BYTES)
		return length;
	for (length = LINE_BYTES; length > 0; length--)
		if (text[length] == ' ')
			return length;
	return 1 + utf8_start(text + 1, LINE_BYTES - 1);
}

struct label
label_make(struct arena *arena, const char *class, const char *text)
{
	struct label label = {.class = class};

	while (*text != '\0' && label.line_count < LABEL_LINES) {
		const size_t length = line_length(text);
		const char *line = arena_copy(arena, text, length);

		label.lines[label.line_count++] = line;
		label.width = MAX(label.width, width_of(line, strstr(class, "told") != NULL));
		text += length + strspn(text + length, " \n");
	}
	return label;
}

struct box
label_box(const struct label *label, int baseline)
{
	const int left = label->ends_at_x ? label->x - label->width : label->x;

	return (struct box){.left = left - MARGIN,
	    .top = baseline - ASCENT,
	    .right = left + label->width + MARGIN,
	    .bottom = baseline + (label->line_count - 1) * LABEL_LINE + DESCENT};
}

bool
box_overlaps(struct box one, struct box other)
{
	return one.left <= other.right && other.left <= one.right && one.top <= other.bottom && other.top <= one.bottom;
}

bool
box_is_crossed(struct box box, int from_x, int from_y, int to_x, int to_y)
{
	const int left = MAX(box.left, MIN(from_x, to_x)), right = MIN(box.right, MAX(from_x, to_x));
	int one_y = from_y, other_y = to_y; /* where the line enters and leaves the box's columns */

	if (left > right)
		return false;
	if (from_x != to_x) {
		one_y = from_y + (to_y - from_y) * (left - from_x) / (to_x - from_x);
		other_y = from_y + (to_y - from_y) * (right - from_x) / (to_x - from_x);
	}
	return MIN(one_y, other_y) <= box.bottom && MAX(one_y, other_y) >= box.top;
}
