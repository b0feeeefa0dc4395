/*
 * The functions that ran in many steps together, in the order of their files. A heading names the rows of each, and a
 * star says that a line ran in at least one of them. It names no node.
 */
#ifndef CODE_RAN_H
#define CODE_RAN_H

#include "episode.h"
#include "harness/explain/slice.h"

/*
 * Appends the user's functions that ran in the rows of a slice, and on timers that sent nothing. Those of init join
 * them if there is room. If they have more than CODE_LISTING_LINES, it only says how to get them.
 */
void code_ran_write_rows(struct buffer *, const struct episodes *, const struct slice *);
/* Appends every function that eddy saw running. */
void code_ran_write_all(struct buffer *, const struct episodes *);

#endif
