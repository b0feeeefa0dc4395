/* Looks for errors in C beside a challenge or a lab. They fail a lab's stage, but no challenge. */
#ifndef C_REVIEW_H
#define C_REVIEW_H

#include "harness/present/checked_run.h"
#include "submission.h"

#define C_REVIEW_BUT ", but the checked build failed" /* follows the verdict PASSED */

/*
 * Tries a simulation whose program is a checked build. If that ends with an error in C, it shrinks the run, and keeps
 * it in `store`. It prints nothing.
 */
enum checked_outcome c_review_run(
    const struct submission *, const struct options *, enum checked_extent, const char *store);
/* Prints the screen of such a run, below the result of a challenge. */
void c_review_print(const struct submission *, const char *store);

#endif
