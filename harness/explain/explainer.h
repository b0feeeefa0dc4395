/* What a workload adds to its checker, so that eddy can tell people about a failure, and tell failures apart. */
#ifndef EXPLAINER_H
#define EXPLAINER_H

#include "harness/check/meanings.h"

struct evidence;  /* finding.h */
struct finding;   /* finding.h */
struct gallery;   /* picture.h */
struct history;   /* harness/value/history.h */
struct signature; /* signature.h */

/* Says what the workload's checker has found. Returns false, and leaves the finding alone, if it has nothing to say. */
typedef bool finding_fn(struct finding *, const struct evidence *);

/* Adds the kinds of errors in an invalid result to the signature, the gravest first. */
typedef void signature_fn(struct signature *);

/* Adds pictures of a run, valid or not. It gets only the history and the results of the evidence. */
typedef void pictures_fn(struct gallery *, const struct evidence *);

/* Returns a sentence with what a valid result has measured, or NULL. */
typedef const char *measures_fn(struct arena *, const struct value *result);

/* A value that is to spread to all nodes. */
struct spreading {
	const struct value *value;
	const struct op *write;   /* has sent it */
	const struct op *lacking; /* the last read without it; NULL: there is none */
	int64_t lacked_ms;        /* so long after the value was known, that read began */
};

struct spreadings {
	struct spreading *items;
	size_t count;
	size_t complete; /* so many have spread. They come first, from the fastest to the slowest */
};

/* Returns all such values of a valid history, in the arena. */
typedef struct spreadings spreads_fn(struct arena *, const struct history *);

/* All members are optional. */
struct explainer {
	/* For an invalid result. Errors that the checker has put into words (named_error_tell()) need none. */
	finding_fn *find;
	/*
	 * The promise that each of those errors breaks. The name "reply" is for the replies that the workload's client
	 * reports (call_breach()).
	 */
	const struct meaning *promises;
	/* The costs of a run (harness/explain/cost/cost.h) follow these values through the messages. */
	spreads_fn *spreads;
	/* What the names in the checker's result mean, besides those that meanings.c knows. */
	const struct meaning *meanings;
	/* The checker's own names of errors are added after it, so most checkers that have names need none. */
	signature_fn *signature;
	/* The kinds of error, with blanks between them, that a right node also shows if its machine is too slow. */
	const char *progress_errors;
	/* Returns whether the summary of a run had better leave out this value of the result, which is not empty. */
	bool (*says_nothing)(const struct value *);
	/* Without it, a pass lists the numbers in the result by their names. */
	measures_fn *measures;
	pictures_fn *pictures;
};

#endif
