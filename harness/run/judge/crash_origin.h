/*
 * Where and why a program has crashed, by its runtime's report. The last line of stderr does not tell: Rust, Go, Node
 * and Java end all their reports alike.
 */
#ifndef CRASH_ORIGIN_H
#define CRASH_ORIGIN_H

#include "harness/value/arena.h"

struct crash_origin {
	const char *reason; /* the error's text; NULL: the report ends with it, or there is none */
	const char *place;  /* "main.rs:18", the innermost one in the user's code; NULL: it is unknown */
};

/* Reads the last lines of a program's stderr. The result is in the arena. */
struct crash_origin crash_origin_find(struct arena *, const char *errors);

#endif
