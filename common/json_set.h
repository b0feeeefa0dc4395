/*
 * A grow-only set of JSON values, which keeps the order in which they were added.
 * Nodes keep the elements of sets and broadcast values in it. Two objects are the
 * same value even if their keys are in a different order. 1 and 1.0 are different
 * values.
 */
#ifndef JSON_SET_H
#define JSON_SET_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

struct json_set {
	json_t *items; /* an array of the values, in order; owned */
	json_t *index; /* an object whose keys are their canonical texts; owned */
};

void json_set_init(struct json_set *);
void json_set_free(struct json_set *);

/* Adds a value (borrowed), unless the set already has it. Returns whether it was new. */
bool json_set_add(struct json_set *, json_t *value);
bool json_set_has(const struct json_set *, const json_t *value);
size_t json_set_size(const struct json_set *);
/* Returns value i (borrowed), counted from 0 in the order in which they were added. */
json_t *json_set_item(const struct json_set *, size_t i);

#endif
