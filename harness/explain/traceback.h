/* Picks the few lines that matter from what a program wrote to stderr before it failed. */
#ifndef TRACEBACK_H
#define TRACEBACK_H

#include "harness/value/value.h"

#define TRACEBACK_LINES 12

struct traceback {
	const char *lines; /* at most TRACEBACK_LINES, joined by newlines; NULL: nothing matters */
	bool recognised;   /* they are a runtime's report of an error, and not just the last lines */
};

/*
 * Knows the reports of Python, Go, Rust, Node, Java, Ruby and the sanitizers, and keeps the error and the innermost
 * frames of the user's code. Of other text it keeps the last lines, but none that only log a message. The result is in
 * the arena.
 */
struct traceback traceback_find(struct arena *, const char *text);
/* Returns whether a line only logs a message: "2020/01/01 00:00:00 Received {c1 n0 {...}}". */
bool traceback_logs_message(struct arena *, const char *line);

#endif
