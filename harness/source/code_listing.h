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

/* Appends the passages, each below a heading. */
void code_listing_write(struct buffer *, struct execution *, const struct passages *);
/* Appends where the strands of a silent node wait. */
void code_listing_write_waits(struct buffer *, struct execution *);
/* Appends every function that eddy saw running, below the rows for which it ran. */
void code_listing_write_all(struct buffer *, const struct episodes *);

#endif
