/* The lines "@warning TEXT" that nodes print on stderr (docs/reference/claims.md). Only a failure shows them. */
#ifndef NODE_WARNINGS_H
#define NODE_WARNINGS_H

#include <stdint.h>

#include "harness/value/arena.h"

#define NODE_WARNINGS_MAX 5 /* per run */

/* Zero-initialise it before use. */
struct node_warnings {
	const char *lines;                   /* for people, with newlines between them; NULL: there are none */
	uint64_t digests[NODE_WARNINGS_MAX]; /* of their texts */
	size_t count;
};

/* Adds a line of a node's stderr, in the arena, if it is a new warning and there is room for it. */
void node_warnings_take(struct node_warnings *, struct arena *, const char *node, const char *line, size_t length);

#endif
