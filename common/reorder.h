/*
 * A reorder buffer: it keeps the messages of a stream that have overtaken others, until their turn comes.
 *
 * A message covers the positions from `from` up to `to` of its stream. A full buffer keeps the messages that are needed
 * first. If it kept the messages that arrived first instead, messages from far ahead would fill it for good, and the
 * receiver would take only one or two messages of each burst that the sender repeats.
 */
#ifndef REORDER_H
#define REORDER_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

struct reorder_message {
	int64_t from, to;
	json_t *body; /* owned */
};

/* A zeroed buffer is empty, and an empty one owns no memory. */
struct reorder {
	struct reorder_message *messages; /* by `from`, the highest first */
	size_t count;
};

/*
 * Keeps a message, and takes a reference to its body. If two messages have the same `from`, the longer one is kept.
 * If there are then more than `limit` messages, the one with the highest `from` is dropped.
 */
void reorder_keep(struct reorder *, size_t limit, int64_t from, int64_t to, json_t *body);
/*
 * If the first message's `from` is at most `reached`, removes the message and returns its body, which you must
 * release. Otherwise returns NULL.
 */
json_t *reorder_take(struct reorder *, int64_t reached);
/* Drops all messages. */
void reorder_clear(struct reorder *);

#endif
