/* Reads jansson's values from the memory of a program. A call in the program would change the run. */
#ifndef C_JSON_H
#define C_JSON_H

#include "c_memory.h"
#include "datum.h"

#define C_TEXT_MAX 65536 /* bytes of a string that are read */

/* Returns the value at an address, in the reading's arena, and counts its work. `depth` is that of the value. */
const struct datum *c_json_read(struct state_reading *, struct c_memory *, uint64_t address, int depth);
/* The same for a string with this length. */
struct datum *c_json_text(struct state_reading *, struct c_memory *, uint64_t address, uint64_t length);
/* Returns what stands for memory that cannot be read. */
const struct datum *c_json_unreadable(struct state_reading *, const struct c_memory *);
/* Returns the length of a string that ends with a zero, or with the readable memory. It stops beyond C_TEXT_MAX. */
uint64_t c_json_length(struct c_memory *, uint64_t address);

#endif
