/*
 * Finds the retries that keep a stall going: a node sends a message again and again, and the receiver ignores or
 * refuses each one that arrives. Such a series is often small beside the heartbeats, and need not involve the node
 * whose client waits. So this looks at every link, and goes by what the receiver does and not by numbers.
 */
#ifndef RETRIES_H
#define RETRIES_H

#include "trace.h"

#define RETRIES_MAX 128 /* series that are followed; the latest come first */

enum retry_fate {
	RETRY_UNANSWERED, /* no message of its type ever got an answer: it may be a heartbeat after all */
	RETRY_IGNORED,    /* others of its type got one */
	RETRY_REFUSED,
};

/* The last messages on one link that have the same content, or else the same type, as far back as they had one fate. */
struct retry_series {
	const struct trace_message *first, *last;
	bool identical; /* they have the same content */
	size_t count;   /* from `first` to `last`, without those that are `lost` */
	size_t lost;    /* the network has dropped them, or their refusals */
	enum retry_fate fate;
	const struct trace_message *refusal; /* of the last one, or NULL */
	bool one_refusal;                    /* all refusals have the same content */
	/* An earlier message of this type that was not refused, and its answer. Both are NULL if there is none. */
	const struct trace_message *precedent, *usual;
	const struct trace_message *last_back; /* the receiver's last message to the sender meanwhile, or NULL */
};

struct retry_window {
	int64_t from_ns, to_ns; /* of the stall */
	int64_t worked_ns;      /* when the stuck node last completed an operation before it; 0: never */
};

/* Fills in the series that go on until the stall ends, and returns their number. The trace must have bodies. */
size_t retries_find(struct retry_series found[RETRIES_MAX], const struct trace *, struct retry_window);

#endif
