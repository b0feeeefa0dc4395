/*
 * Checks JSON without building a tree. The scanner says whether Jackson, with Cheshire's settings
 * and Jackson's limits, would accept a text, and where the parts of the text are. It needs one
 * pass, no copy and no recursion. It is made for single lines, so a newline is not white space.
 */
#ifndef JSON_SCAN_H
#define JSON_SCAN_H

#include <stdbool.h>
#include <stddef.h>

#include "common/runtime/buffer.h"

struct scan {
	const char *at, *end;
	const char *error; /* why the text is not JSON, in words */
	/* The text contains something that Jackson reads but prints differently; see scan_clean(). */
	bool dirty;
};

/* A value as it stands in the text. `start` is NULL if there is none. */
struct span {
	const char *start;
	size_t length;
};

/*
 * Moves to the next byte that is not white space, and returns it. Returns 0 at the end, since JSON
 * contains no NUL.
 */
static inline char
scan_next(struct scan *scan)
{
	for (; scan->at < scan->end; scan->at++)
		if (*scan->at > ' ' || (*scan->at != ' ' && *scan->at != '\t'))
			return *scan->at;
	return '\0';
}

/* Sets the error and returns false. */
bool scan_fail(struct scan *, const char *why);

/* These check what comes next and move behind it. They return false, with `error` set, if it is something else. */
bool scan_key(struct scan *, struct span *key); /* a key and its colon */
bool scan_value(struct scan *, int depth);      /* any value; `depth` is how many arrays and objects it is in */

/*
 * Replaces the buffer's contents by the text that a scanned string stands for, ended with a NUL. A
 * NUL in the string itself would cut the text short, and becomes U+FFFD.
 */
void span_decode(struct buffer *, struct span);
/* Whether a scanned value is an integer. */
bool span_is_integer(struct span);

/*
 * Replaces the buffer's contents by a copy of scanned text that any program can print. Malformed
 * UTF-8 becomes U+FFFD, half a surrogate pair becomes '?', as when Java writes it, and a bare
 * control character in a string becomes its escape.
 */
void scan_clean(struct buffer *, const char *at, const char *end);

#endif
