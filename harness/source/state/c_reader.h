/*
 * Reads the variables of a program in C, and all that they point to. It goes by types and by the heap, and never by the
 * name of a variable.
 *
 * A pointer to a block of malloc(3) stands for all items that the block has room for. Linked structs become one list
 * (c_links.h). A second pointer to a struct only names it, as "&peers[1]". Memory of an unknown type is compared as
 * bytes (c_reach.h). The reading is partial wherever a pointer cannot be followed to its end.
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
