/*
 * The functions that ran in many steps together. A heading names the rows of each, and a star says that a line ran in
 * at least one of them. It names no node.
 */
#ifndef CODE_RAN_H
#define CODE_RAN_H

#include "episode.h"
#include "harness/explain/explanation.h"

/*
 * Appends the user's functions that ran in the rows of an explanation, and on timers that sent nothing. Those of init
 * join them if there is room. If they have more than CODE_LISTING_LINES, it appends the ones that ran in the rows that
 * the explanation cites, and if these are too long as well, the ones that changed the state or sent a message there.
 * `deciding` is as for code_order().
 */
void code_ran_write_rows(
    struct buffer *, const struct episodes *, const struct explanation *, const struct code_line *deciding);
/* Appends every function that eddy saw running, in the order of their files. */
void code_ran_write_all(struct buffer *, const struct episodes *);

#endif
