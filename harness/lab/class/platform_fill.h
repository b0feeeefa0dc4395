/* `eddy lab gradebook`: fills the grades of a class into the gradebook that a learning platform has exported. */
#ifndef PLATFORM_FILL_H
#define PLATFORM_FILL_H

#include "harness/value/arena.h"

/*
 * Writes a copy of the file into the folder `marks`, with the grades of that folder in one column. `column` is as for
 * platform_book_read(). Prints whom it could not match and why, and returns an exit status.
 */
int platform_fill(struct arena *, const char *marks, const char *file, const char *column);

#endif
