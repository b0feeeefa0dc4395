/* The error with which a node has answered an operation, as a history has it. */
#ifndef OP_ERROR_H
#define OP_ERROR_H

#include "history.h"

#define OP_ERROR_OWN     1000      /* Maelstrom leaves the codes from here on to the program */
#define OP_ERROR_UNKNOWN "unknown" /* its name for each code that it does not define */

/* Returns the error's name, such as "abort", or NULL if no node has answered with an error. */
const char *op_error_name(const struct op *);
/*
 * Returns whether the error is "crash" or one of the program's own. Both are indefinite, and all rules treat them
 * alike. Maelstrom's histories lack the code of an unknown error, so there each such error counts.
 */
bool op_error_is_like_crash(const struct op *);
/* Returns the error for a sentence: its name, or the code of an unknown one. The operation must have a name. */
const char *op_error_words(struct arena *, const struct op *);

#endif
