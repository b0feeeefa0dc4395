/* Reads numbers that count up from 0, such as ballots, views and slots, from a peer that may send anything. */
#ifndef ORDINAL_H
#define ORDINAL_H

#include <jansson.h>
#include <stdint.h>

#define ORDINAL_MAX ((int64_t)1 << 60) /* no count gets this high, and adding to it does not overflow */

/* Returns an object's member if it is an integer from 0 to ORDINAL_MAX; otherwise, or if there is no object, -1. */
static inline int64_t
ordinal(const json_t *object, const char *key)
{
	const json_t *member = json_object_get(object, key);
	int64_t number = json_integer_value(member);

	return json_is_integer(member) && number >= 0 && number <= ORDINAL_MAX ? number : -1;
}

#endif
