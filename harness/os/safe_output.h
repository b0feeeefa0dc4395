/*
 * Keeps what a node has printed or sent from controlling the user's terminal. All of eddy's stdout and stderr passes
 * through here, so no other code needs to care what it prints.
 *
 * A control character other than newline and tab becomes an escape like \u001b. In a string of JSON or EDN, that is the
 * same character. A byte that is not UTF-8 becomes an escape like \x9b.
 */
#ifndef SAFE_OUTPUT_H
#define SAFE_OUTPUT_H

#include <stdio.h>

/*
 * Replaces stdout and stderr by streams that escape. Call it before anything is printed. They write to the descriptors
 * 1 and 2, so redirect them with dup2(2), not with freopen(3).
 */
void safe_output_open(void);
/* Flushes stdout. Returns the errno of the last write to it that has failed, however long ago, or else 0. */
int safe_output_error(void);
/* As fileno(3), which does not know those two streams. */
int safe_output_descriptor(FILE *);
/* Sends eddy's own control sequence, such as a colour, to the terminal behind a stream. */
void safe_output_control(FILE *, const char *sequence);
/* Writes a whole text to a descriptor, with escapes, and ignores errors. It is safe in a signal handler. */
void safe_output_write(int fd, const char *text, size_t length);

#endif
