/* The code of single steps, each with its own stack. A heading names the nodes and the steps that its stars are from.
 */
#ifndef CODE_STEPS_H
#define CODE_STEPS_H

#include "code_listing.h"
#include "episode.h"

/*
 * Appends the stack and the functions of each episode that has an anchor. The function of the anchor comes last. A
 * function is listed once, for the last episode that ran it. If all of them have more than `max` lines, it appends
 * only the functions that have an anchor or have changed the state.
 */
void code_steps_write(struct buffer *, struct execution *, const struct episode *, size_t count, size_t max);

#endif
