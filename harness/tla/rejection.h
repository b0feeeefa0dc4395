/* Tells on one screen why TLC has not accepted a run. */
#ifndef REJECTION_H
#define REJECTION_H

#include "tlc.h"

/*
 * Prints the step at which a search has ended, what the specification would have allowed, and the link to the step. It
 * searches again without each rule of the specification, to name the one that the step breaks.
 */
void rejection_print(struct tlc *, const struct tlc_search *, const struct steps *, FILE *);

/* Prints what went wrong in a search that has failed, and the step that TLC was working on if that is known. */
void rejection_print_trouble(struct tlc *, const struct tlc_search *, const struct steps *, FILE *);

#endif
