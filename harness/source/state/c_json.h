/* Reads jansson's values from the memory of a program. A call in the program would change the run. */
#ifndef C_JSON_H
#define C_JSON_H

#include "c_memory.h"
#include "datum.h"

/*
 * Returns the value at an address, in the reading's arena, and counts its work. `depth` is that of the value. The
 * reading's digest gets the addresses of its parts, but not their counts of references.
 */
const struct datum *c_json_read(struct state_reading *, struct c_memory *, uint64_t address, int depth);

#endif
