/*
 * Reads the variables of a program in C, and all that they point to.
 *
 * A pointer to a block of malloc(3) stands for the items in that block (c_length.h). Structs that point to their own
 * kind, as in a linked list or a tree, become one list. A second pointer to a struct only names it, as "&peers[1]". The
 * reading is partial wherever a pointer cannot be followed to its end.
 */
#ifndef C_READER_H
#define C_READER_H

#include "c_memory.h"
#include "c_type.h"
#include "datum.h"

/*
 * Returns a new reading. `globals` is a struct at the address 0, in which a member with the offset 0 cannot be read.
 * `state` may be NULL. Pointers to `node` are ignored.
 */
struct state_reading *c_reader_read(
    struct c_memory *, const struct c_variable *state, const struct c_type *globals, uint64_t node);

#endif
