/* Judges each object of a history by itself, as jepsen.independent/checker does. */
#ifndef INDEPENDENT_H
#define INDEPENDENT_H

#include "check.h"

/* The checker of one object. */
struct independent {
	check_fn *check;
	const struct meaning *meanings; /* of its own names; may be NULL */
};

/*
 * Every value of a client must be [key value], with the same key in both lines of an operation, and options->context
 * must be a struct independent. The result has that of each key under :results, and the invalid keys under :failures.
 * A key on which nothing succeeded is left out.
 */
check_fn check_independent;

#endif
