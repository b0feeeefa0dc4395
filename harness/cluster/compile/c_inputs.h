/* Sums up all that the build of a program in C depends on, for c_cache.h. */
#ifndef C_INPUTS_H
#define C_INPUTS_H

#include <stdint.h>

#include "c_program.h"

#define C_INPUTS_UNKNOWN 0

/*
 * Returns a digest of the sources, all headers, the compiler and eddy's libraries. It is C_INPUTS_UNKNOWN if the
 * program may depend on anything else, such as a library of the user's, or the date.
 */
uint64_t c_inputs_digest(const struct c_program *);
/* Returns a number that changes whenever one of the program's own files or of eddy's libraries is written. */
uint64_t c_inputs_edition(const struct c_program *);

#endif
