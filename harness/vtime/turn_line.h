/* Reads the lines that a cooperative program prints for eddy itself (docs/reference/cooperation.md). */
#ifndef TURN_LINE_H
#define TURN_LINE_H

#include <stddef.h>
#include <stdint.h>

struct turn_line {
	enum { TURN_MESSAGE, TURN_DONE, TURN_STORE, TURN_REPLACE, TURN_STATE, TURN_BAD } kind;
	int64_t due;      /* TURN_DONE: the time to wake it, in ns, rounded up to a millisecond; INT64_MAX: never */
	const char *json; /* the argument of other words, within the line: one JSON value; TURN_REPLACE: its items */
	size_t length;
	const char *expected; /* TURN_BAD: what should have followed the first word */
};

/* Parses a line without its newline. A line that begins with none of the protocol's words is a TURN_MESSAGE. */
struct turn_line turn_line_parse(const char *line, size_t length);

#endif
