/*
 * Shows the result of a search for a linearization (register_search.h): in the form of
 * knossos.linear, and in words.
 */
#ifndef REGISTER_REPORT_H
#define REGISTER_REPORT_H

#include "register_search.h"

struct object;

struct register_report {
	struct arena *arena;
	const struct history *history;
	struct object *object;
	const struct register_search *search; /* on the object's operations */
	int64_t millions;                     /* the budget that it had */
};

/* The result as a map: {:valid? ..., :configs ..., ...}. */
const struct value *register_report(const struct register_report *, enum verdict);
/*
 * `key` is NULL if there is only one object. For an invalid result: a vector of lines that explain it. They list what
 * came before, and end with the operation that is impossible.
 */
const struct value *register_explain(const struct register_report *, const struct value *key);

#endif
