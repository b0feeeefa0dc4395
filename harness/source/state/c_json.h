/* Reads jansson's values from the memory of a program. A call in the program would change the run. */
#ifndef C_JSON_H
#define C_JSON_H

#include "c_reach.h"

/*
 * Returns the value at an address and at this depth, and closes its blocks. Returns NULL unless the record has a live
 * block there that holds a value. The reading's digest gets the addresses of its parts.
 */
struct datum *c_json_read(struct c_reach *, uint64_t address, int depth);

#endif
