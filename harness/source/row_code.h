/* The code of single rows, for `eddy why --code ROW`. */
#ifndef ROW_CODE_H
#define ROW_CODE_H

#include "deciding.h"

/*
 * Returns a list of maps in the execution's arena, each with a "row" and its "listing": all that the sender and the
 * receiver ran for its message and for the reply. It has the rows of the points, and the first ones that the
 * explanation shows, unless no code was seen for them.
 */
const struct value *row_code_of(
    const struct episodes *, const struct explanation *, const struct deciding_point *, size_t point_count);

#endif
