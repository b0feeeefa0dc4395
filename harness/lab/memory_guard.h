/*
 * Limits the memory of a submission's checked build. AddressSanitizer reserves terabytes, so no limit of the kernel on
 * data or addresses can apply to it.
 */
#ifndef MEMORY_GUARD_H
#define MEMORY_GUARD_H

#include <stddef.h>

/* From now on, kills all descendants of this process whenever they have more than so many bytes in RAM. */
void memory_guard_begin(size_t bytes);

#endif
