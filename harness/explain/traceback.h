/* Picks the few lines that matter from what a program wrote to stderr before it failed. */
#ifndef TRACEBACK_H
#define TRACEBACK_H

#include "harness/value/value.h"

#define TRACEBACK_LINES 8

struct traceback {
	const char *lines; /* at most TRACEBACK_LINES, joined by newlines; NULL: nothing matters */
	const char *error; /* those of them that say what went wrong, without frames and source code; never NULL */
	bool recognised;   /* they are a runtime's report of an error, and not just the last lines */
};

/*
 * Knows the reports of Python, Go, Rust, Node, Java, Ruby and the sanitizers, and keeps the error and the innermost
 * frames of the user's code. Of other text it keeps the last lines, but none that only log a message. The result is in
 * the arena.
 */
struct traceback traceback_find(struct arena *, const char *text);
/* Returns whether the error has these words, in any case. "handle_read" has "read", but "read_ok" has not. */
bool traceback_says(const struct traceback *, const char *words);

#endif
