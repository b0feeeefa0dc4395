/* What wire.c shares with wire_direct.c: the meaning of one row of a table. */
#ifndef WIRE_INTERNAL_H
#define WIRE_INTERNAL_H

#include <string.h>

#include "wire.h"

/* Returns a member's name in JSON. */
static inline const char *
wire_name(const struct wire_member *member)
{
	return member->as != NULL ? member->as : member->name;
}

/* Returns the integer at `at`, which has the member's size. */
static inline int64_t
wire_number(const struct wire_member *member, const char *at)
{
	int64_t wide;
	int narrow;

	if (member->size == sizeof(wide)) {
		memcpy(&wide, at, sizeof(wide));
		return wide;
	}
	memcpy(&narrow, at, sizeof(narrow));
	return narrow;
}

/* Returns the value of a member of the struct `from` as a new reference, or NULL if there is nothing to write. */
json_t *wire_encode_member(const struct node *, const struct wire_member *, const char *from);
/* Checks a value, which is NULL if it is missing, and stores it in the struct `to`. Returns whether it fits. */
bool wire_decode_member(const struct node *, const struct wire_member *, json_t *, char *to);
/* Returns the row of a table of types that has this name, or NULL. */
const struct wire_type *wire_find_type(const void *rows, size_t count, size_t row_size, const json_t *name);

#endif
