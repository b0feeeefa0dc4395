/* What the files of the workload election share. Above all they must agree on how a history says who leads. */
#include "harness/check/check.h"
#include "harness/explain/explainer.h"
#ifndef ELECTION_H
#define ELECTION_H

/* The value of an answer is [node term]. */
static inline const struct value *
election_value(struct arena *arena, const struct value *node, const struct value *term)
{
	struct value *value = value_collection(arena, VALUE_VECTOR);

	value_push(arena, value, node);
	value_push(arena, value, term);
	return value;
}

/* Both are NULL if the value is no such answer. */
static inline const struct value *
election_node(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2 ? value->items[0] : NULL;
}

static inline const struct value *
election_term(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2 ? value->items[1] : NULL;
}

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_election;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn election_finding;
extern const struct meaning election_meanings[];
/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects election_effects;

#endif
