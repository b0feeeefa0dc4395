/* What a workload adds to its checker, so that eddy can tell people about a failure, and tell failures apart. */
#ifndef EXPLAINER_H
#define EXPLAINER_H

#include "harness/check/meanings.h"

struct evidence;  /* why.h */
struct signature; /* signature.h */
struct story;     /* story.h */

/*
 * Tells why the workload's result is invalid. With a `subject` it tells what happened to that element or key instead,
 * also in a valid run. Returns false if there is nothing to tell.
 */
typedef bool why_fn(struct story *, const struct evidence *, const struct value *subject);

/* Adds the kinds of errors in an invalid result to the signature, the gravest first. */
typedef void signature_fn(struct signature *);

/* What a screen says besides the checker's own sentence about an error (named_error_tell()). */
struct advice {
	const char *error; /* its name; NULL ends a table */
	const char *promised;
	/* The parts of the hint; any may be NULL. The last two need such a fault before the error. */
	const char *hint, *after_fault, *after_kill;
	bool is_ignorance; /* the later operation ignores the earlier one, so it matters whether news could travel */
};

/* All members are optional. */
struct explainer {
	/* NULL: only errors that the checker has put into words are told (named_error_tell()). */
	why_fn *why;
	const struct advice *advice;
	/* Explains replies that the workload's client has reported (call_breach()) better than that report does. */
	why_fn *wrong_reply;
	/* Tells why values took long to reach all nodes, in a valid run. It sets no title, and gets no subject. */
	why_fn *slow;
	/* What the names in the checker's result mean, besides those that meanings.c knows. */
	const struct meaning *meanings;
	/* The checker's own names of errors are added after it, so most checkers that have names need none. */
	signature_fn *signature;
	/* Returns whether the summary of a run had better leave out this value of the result, which is not empty. */
	bool (*says_nothing)(const struct value *);
};

#endif
