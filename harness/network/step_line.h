/* A line on stderr with which a node tells a step of its work on a client's request: "step c3 12 COMMIT". */
#ifndef STEP_LINE_H
#define STEP_LINE_H

#include <stddef.h>
#include <stdint.h>

#define STEP_TEXT_MAX 300     /* bytes; a longer text loses its middle */
#define STEPS_MAX     1000000 /* in a run; later ones are only in the node's log */

struct step_line {
	int64_t client, msg_id; /* the client c3 has the number 3 */
	const char *text;       /* points into the line */
	size_t length;
};

/* Returns whether a line, without its newline, has that form. The request that it names need not exist. */
bool step_line_parse(struct step_line *, const char *line, size_t length);

#endif
