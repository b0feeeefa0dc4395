/*
 * C does not say how many items of an array are in use, and the rest of a block of malloc(3) holds rubbish. This finds
 * the integer beside a pointer that programs use for that, by its name.
 */
#ifndef C_LENGTH_H
#define C_LENGTH_H

#include "c_memory.h"
#include "c_type.h"

/* A struct in memory. The globals are one at the address 0. */
struct c_scope {
	const struct c_type *type;
	uint64_t address;
};

/* Returns the bits of an integer, a bool or an enum. A signed one is extended. `offset` counts bits. */
uint64_t c_length_integer(struct c_memory *, const struct c_type *, uint64_t address, uint64_t offset, unsigned width);
/*
 * Returns how many items are in use behind the member with this index, whose block has room for `room` of them.
 * Returns UINT64_MAX if no other member says so.
 */
uint64_t c_length_find(struct c_memory *, struct c_scope, size_t index, uint64_t room);

#endif
