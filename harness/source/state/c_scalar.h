/* Reads the numbers and the text of a program in C, in the arena of a reading. */
#ifndef C_SCALAR_H
#define C_SCALAR_H

#include "c_memory.h"
#include "c_type.h"
#include "datum.h"

#define C_TEXT_MAX 65536 /* bytes of a string that are read */

/* Returns up to 64 bits. `offset` counts bits, too. */
uint64_t c_scalar_bits(struct c_memory *, uint64_t address, uint64_t offset, unsigned count);
/* Writes so many bits as an integer, a bool, a char, an enum, a float or a double. */
const char *c_scalar_words(struct arena *, const struct c_type *, uint64_t bits, unsigned count);

/* Returns the length of a string that ends with a zero, with the readable memory, or after `most` bytes. */
uint64_t c_scalar_length(struct c_memory *, uint64_t address, uint64_t most);
/* Returns a leaf for the string with this length. With `needs_text` it returns NULL if that has other bytes. */
struct datum *c_scalar_text(
    struct state_reading *, struct c_memory *, uint64_t address, uint64_t length, bool needs_text);

#endif
