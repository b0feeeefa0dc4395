/* The code of single steps. Each has its own stack and its own marks, so a star is always one of the node that is
 * named. */
#ifndef CODE_STEPS_H
#define CODE_STEPS_H

#include "code_listing.h"
#include "episode.h"

/*
 * Appends the stack and the functions of each episode that has an anchor. That of the anchor comes first. If all of
 * them have more than `max` lines, it appends only those of the anchors. A function that an earlier episode has run in
 * the same way is not repeated.
 */
void code_steps_write(struct buffer *, struct execution *, const struct episode *, size_t count, size_t max);

#endif
