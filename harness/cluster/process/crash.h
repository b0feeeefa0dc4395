/* Recognises crashes of programs, and names their usual causes. */
#ifndef CRASH_H
#define CRASH_H

#include <stddef.h>

#include "buffer.h"

/* Returns the usual mistakes of a program that this signal has ended, to follow "usual causes"; NULL: unknown. */
const char *crash_cause(int signal);

/*
 * The last crash report on a program's stderr, whose first lines say more than its last ones: a sanitizer's report, a
 * panic in Go, or an exception in Java. Zero-initialise it before use.
 */
struct crash_report {
	struct buffer text; /* its first lines */
	size_t lines;       /* of stderr since it began; 0: there is none */
	bool of_race;       /* it is a race detector's ... */
	bool whole;         /* ... and has ended. It then stays, whatever follows */

	/* The last panic in Rust is no such report, since the program often goes on. */
	struct buffer panic; /* its place and its reason */
	size_t panic_lines;  /* of stderr since it began; 0: there is none */
};

/* Takes the next line of stderr. */
void crash_report_take(struct crash_report *, const char *line, size_t length);
/* Returns whether there is a report, and not much has been written since. */
bool crash_report_is_recent(const struct crash_report *);
/* Appends a recent report, indented under a title. Returns false if there is none. */
bool crash_report_write(const struct crash_report *, struct buffer *);
/* Appends the first lines of a recent panic in Rust, if its backtrace has pushed them out of the last `kept` lines. */
void crash_report_write_panic(const struct crash_report *, size_t kept, struct buffer *);

#endif
