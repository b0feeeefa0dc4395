/* Finds the variables of a program in C and their types, by asking eddy-symbols (symbols/types.h). */
#ifndef C_SYMBOLS_H
#define C_SYMBOLS_H

#include "c_type.h"
#include "harness/source/image.h"

/* Returns whether all the user's code is in C. */
bool c_symbols_is_c(const struct image *);
/* Returns whether any of it is optimised, so that a write may have moved to another line. */
bool c_symbols_is_optimised(struct image *);
/* Returns the user's global and static variables that are not const, as c_reader_read() takes them. */
struct c_type *c_symbols_globals(struct image *);
/*
 * Returns the type and the name of what node_state() returns. That is a void pointer,
 * so the source has to tell: the type has `size` bytes, and is named with node_state() or with .state_size.
 * If none is, the type is C_UNKNOWN, with that size. `program` is the address of the node's struct program.
 */
struct c_variable c_symbols_state(struct image *, uint64_t program, uint64_t size);

/*
 * A program may have a runtime of its own, as the tutorial builds one: a global struct with a `void *state`, which its
 * node_state() returns. This takes such a struct out of the globals, and sets the type of the state. Returns the
 * address of that pointer, or 0 if the program has none.
 */
uint64_t c_symbols_own_runtime(struct image *, struct c_type *globals, struct c_variable *state);

#endif
