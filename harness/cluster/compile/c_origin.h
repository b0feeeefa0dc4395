/*
 * A text in a binary that leads back to its sources. `eddy build` and harness/make/origin.sh write it. Its lines are
 * "eddy origin 1", the five members of struct c_request, and what cksum(1) has printed for the program's files.
 */
#ifndef C_ORIGIN_H
#define C_ORIGIN_H

#include "c_program.h"

struct c_origin {
	struct c_request request;
	const char *sums;
};

/* Returns that text for a program, or NULL if it cannot have one. */
const char *c_origin_text(const struct c_program *);
/* Reads it from a binary into the arena. Returns false for any other file. */
bool c_origin_read(struct c_origin *, struct arena *, const char *binary);
/* Returns a sentence on a file that is gone or has changed, or NULL if there is none. */
const char *c_origin_change(const struct c_origin *, struct arena *);

/* Returns the rest of a string in a binary, behind its beginning, or NULL. Large files are not searched. */
char *c_origin_find(struct arena *, const char *binary, const char *beginning);
/* Returns whether a binary has the marks of a C compiler, and none of Rust, Go or Python. Use it only for advice. */
bool c_origin_may_be_c(const char *binary);

#endif
