/*
 * The first error that any node reports on stderr in a run, such as an exception that has ended one of its threads. A
 * run without a store keeps no logs, and the last lines of a node may be long past it.
 */
#ifndef FIRST_ERROR_H
#define FIRST_ERROR_H

#include "harness/value/value.h"

#define FIRST_ERROR_NODE_MAX 64 /* bytes of a node's name, with the NUL */

/* Zero-initialise it before use. */
struct first_error {
	char node[FIRST_ERROR_NODE_MAX]; /* that has printed `text` */
	struct buffer text;              /* the lines of the report, or before there is one the latest line */
	size_t lines;                    /* of the report; 0: none has begun */
};

/* Takes a line of a node's stderr. */
void first_error_take(struct first_error *, const char *node, const char *line, size_t length);
/* Returns a clause that quotes the error, in the arena, or NULL if there is none. */
const char *first_error_words(struct arena *, const struct first_error *);
void first_error_free(struct first_error *);

#endif
