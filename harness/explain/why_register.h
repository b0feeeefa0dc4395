/* For a workload that has more to say of a history that is not linearizable. */
#ifndef WHY_REGISTER_H
#define WHY_REGISTER_H

#include "why.h"

/* The operation that does not fit, and the state of the register in which it was tried. */
struct misfit {
	const struct value *key;
	const struct op *op;        /* its completion */
	const struct value *wanted; /* what the register would have had to hold */
	const struct value *held;   /* what it held */
	const struct op *last;      /* the operation before it in the order that was tried last; NULL: none */
};

/* Adds to the story what it observes of the misfit. */
typedef void misfit_fn(struct story *, const struct evidence *, const struct misfit *);

/* Does what why_register() does, and calls `observe` for a read or a cas that was answered. */
bool why_register_with(struct story *, const struct evidence *, const struct value *subject, misfit_fn *observe);

/*
 * If one node keeps the only copy, and has answered both the misfit and the change before it, returns its name;
 * otherwise NULL. It gives a hint if that node was killed in between, or got a request twice.
 */
const char *story_single_copy(struct story *, const struct evidence *, const struct misfit *, const struct op *change);

#endif
