/* Writes jansson's values as compact JSON text into a buffer. */
#ifndef ENCODE_H
#define ENCODE_H

#include <jansson.h>
#include <stdint.h>

#include "buffer.h"

/* Appends a string with its quotes. The bytes must be UTF-8. */
void encode_string(struct buffer *, const char *bytes, size_t length);
void encode_integer(struct buffer *, int64_t);
/*
 * Returns a new value that is written as this integer, even if that has more than jansson's 64 bits. Use it only as a
 * part of a reply to a client: jansson does not see it as an integer, and no node can read it.
 */
json_t *encode_wide_integer(__int128);
/* Appends any value, which must not contain itself. */
void encode_value(struct buffer *, json_t *);

/*
 * Appends the members of an object, without its braces, in the order in which they
 * were inserted, except for the member with the key `skip` (may be NULL). Begins
 * with a comma unless the buffer is empty or ends with '{'. Reals are written so
 * that they are read back as the same double. Values must not contain themselves.
 */
void encode_members(struct buffer *, json_t *object, const char *skip);

/* Returns how many bytes encode_value() would append. */
size_t encode_length(json_t *);
/* The same for one member of an object, with its colon and a comma. */
size_t encode_member_length(const char *key, json_t *value);

#endif
