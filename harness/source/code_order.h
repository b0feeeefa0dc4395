/* Sorts the functions of a listing as a reader follows them: callers come before their callees. */
#ifndef CODE_ORDER_H
#define CODE_ORDER_H

#include "code_listing.h"

/*
 * Functions that do not call each other are in the order in which they first ran. The function with the deciding line
 * comes as late as its callees allow. That line may be NULL.
 */
void code_order(struct code_listing *, const struct code_line *deciding);

#endif
