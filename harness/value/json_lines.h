/* Reads a file that has one JSON value on each line, as the files of a stored run do. */
#ifndef JSON_LINES_H
#define JSON_LINES_H

#include <stdio.h>

#include "value.h"

/*
 * Gets the value of a line, which lives only during the call. Returns what is wrong with it, or NULL. It may set *stop
 * to leave the rest of the file unread.
 */
typedef const char *json_line_fn(void *arg, const struct value *, bool *stop);

/* Gets the text of a line before it is parsed, with its newline. Returns true if it needs no more of that line. */
typedef bool json_skim_fn(void *arg, const char *line, const char *end);

/* Returns false at the first bad line, and appends "line N: why" to `error`. `skim` may be NULL. */
bool json_lines_read(FILE *, json_skim_fn *skim, json_line_fn *, void *arg, struct buffer *error);

#endif
