/*
 * Prints source as it stands in its file. A star marks each line that ran, and a dot one without code of its own:
 *
 *	n1 ran the lines with * for row 3, in handle_broadcast (node.py:34):
 *	   30 * | def handle_broadcast(value):
 *	   31 . |     global seen
 *	   32 * |     seen.add(value)  => seen = {2}
 *	   33 * |     for peer in peers:
 *	   34 * |         send(peer, type="gossip", message=value)  <- sends row 3
 */
#ifndef CODE_LISTING_H
#define CODE_LISTING_H

#include "passage.h"

/* A line that explains a mark begins with one of these. The mark follows the first. */
#define CODE_LISTING_LEGEND     "The lines with "
#define CODE_LISTING_DOT_LEGEND "A line with a dot "

/*
 * Appends the passages to an empty buffer, each below a heading. `outline` gets a line for each piece of that text,
 *from which a screen chooses what fits. It has these fields, with tabs between them:
 *
 *	ROLE		needed: the failure is in this function, so it is always shown
 *			function: any other passage
 *			also: another step that has run the passage before it
 *			named: a function without code
 *			note: a remark about the marks
 *	5 NUMBERS	the piece's first line, its first line of code, the one that its step points at, the line behind
 *			the code, and the line behind the piece. They count from 0
 *	STEP		"n1 for row 3"
 *	FUNCTION	"handle_broadcast (node.py:34)"
 */
void code_listing_write(struct buffer *, struct buffer *outline, struct execution *, const struct passages *);
/* Appends where the strands of a silent node wait. */
void code_listing_write_waits(struct buffer *, struct execution *);
/* Appends every function that eddy saw running, below the rows for which it ran. */
void code_listing_write_all(struct buffer *, const struct episodes *);

#endif
