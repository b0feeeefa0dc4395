/* Reads the numbers and the text of a program in C, as leaves in the arena of a reading. */
#ifndef C_SCALAR_H
#define C_SCALAR_H

#include "c_memory.h"
#include "c_type.h"
#include "datum.h"

#define C_TEXT_MAX 65536 /* bytes of a string that are read */

/* Reads an integer, a bool, a char or an enum. `offset` counts bits, and `width` is 0 unless it is a bit-field. */
struct datum *c_scalar_integer(struct state_reading *, struct c_memory *, const struct c_type *, uint64_t address,
    uint64_t offset, unsigned width);
/* Reads a floating-point number. */
struct datum *c_scalar_real(struct state_reading *, struct c_memory *, const struct c_type *, uint64_t address);
/* Returns a leaf with this text that changes with the bytes, but does not show them. */
struct datum *c_scalar_bytes(struct state_reading *, struct c_memory *, const char *, uint64_t address, uint64_t size);

/* Returns the length of a string that ends with a zero, or with the readable memory. It stops beyond C_TEXT_MAX. */
uint64_t c_scalar_length(struct c_memory *, uint64_t address);
/* Reads a string with this length. */
struct datum *c_scalar_text(struct state_reading *, struct c_memory *, uint64_t address, uint64_t length);
/* Reads an array of char. `is_rounded` is as in a datum. */
struct datum *c_scalar_chars(
    struct state_reading *, struct c_memory *, uint64_t address, uint64_t size, bool is_rounded);
/* Returns what stands for memory that cannot be read. */
struct datum *c_scalar_unreadable(struct state_reading *, const struct c_memory *);

#endif
