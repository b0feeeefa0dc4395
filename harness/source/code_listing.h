/*
 * Shows the source of an episode, in the manner of rustc:
 *
 *	  --> node.py:34, in handle_broadcast
 *	  32 * |  seen.add(value)   => seen = {2}
 *	  33 * |  for peer in peers:
 *	  34 * |      send(peer, type="gossip", message=value)
 *	       |      ^^^ sends row 3
 *
 * If not all lines fit, it prefers those that the fewest other steps have run, and then those that change something.
 */
#ifndef CODE_LISTING_H
#define CODE_LISTING_H

#include "episode.h"

#define CODE_LISTING_LINES_MIN 3

/* Appends at most `room` lines, and returns how many. It marks the functions that it shows as named. */
int code_listing_write(struct buffer *, struct execution *, const struct episode *, int room);
/* Returns the other functions that an episode ran, "learn (node.py:12) and ...", or NULL. It marks them as named. */
const char *code_listing_rest(struct execution *, const struct episode *);

#endif
