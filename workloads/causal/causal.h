/* What the files of the workload causal share. Above all they must agree on what the value of a post means. */
#include "harness/check/check.h"
#include "harness/explain/explainer.h"
#ifndef CAUSAL_H
#define CAUSAL_H

/* The value is [post count]. Returns the post, or nil if the value is none. */
static inline const struct value *
causal_post(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2 ? value->items[0] : &value_nil;
}

/*
 * A post answers the last `count` posts that its client had read, or all if there are fewer. Returns the index of the
 * first of them in that read, which may be NULL. So a list of operations makes sense however many of them are left out.
 */
static inline size_t
causal_first_answered(const struct value *post, const struct value *read)
{
	const struct value *count = post->items[1];
	size_t length = read != NULL ? read->count : 0;

	if (count->type != VALUE_INT || count->integer <= 0)
		return length;
	return (uint64_t)count->integer < length ? length - (size_t)count->integer : 0;
}

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_causal;

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn causal_finding;
extern const struct meaning causal_meanings[];
/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects causal_effects;

#endif
