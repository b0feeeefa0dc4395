/* Picks the few lines that matter from what a program wrote to stderr before it failed. */
#ifndef TRACEBACK_H
#define TRACEBACK_H

#include "harness/value/value.h"

#define TRACEBACK_LINES 12

struct traceback {
	const char *lines;    /* at most TRACEBACK_LINES, joined by newlines; NULL: nothing matters */
	const char *headline; /* the one of them that names the error, with its reason, if they are recognised */
	bool recognised;      /* they are a runtime's report of an error, and not just the last lines */
};

/*
 * Knows the reports of Python, Go, Rust, Node, Java, Ruby and the sanitizers, and keeps the error and the innermost
 * frames of the user's code. Of other text it keeps the last lines, but none that only log a message. The result is in
 * the arena.
 */
struct traceback traceback_find(struct arena *, const char *text);

/* Finds the first warning of Python, Node or Ruby, but none about what is merely outdated or new. */
struct traceback traceback_find_warning(struct arena *, const char *text);

/* Returns a line of a file, counted from 1, or NULL. The node has chosen both, so neither can be trusted. */
typedef const char *traceback_reader(struct arena *, const char *file, long line);
/* As traceback_find(), but each access of a data race also gets the source line of the user's innermost frame. */
struct traceback traceback_find_with_source(struct arena *, const char *text, traceback_reader *);

/* Returns whether a line begins a report that traceback_find() knows, or is a frame of one. */
bool traceback_is_sign(const char *line);
/* Returns whether a line only logs a message: "2020/01/01 00:00:00 Received {c1 n0 {...}}". */
bool traceback_logs_message(struct arena *, const char *line);

#endif
