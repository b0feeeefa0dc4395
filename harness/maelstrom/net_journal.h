/*
 * Reads the folder net-journal of one of Maelstrom's runs (maelstrom.net.journal). Each thread has written its events
 * to a file of its own, a stripe. This merges the stripes, and keeps only one event of each in memory.
 */
#ifndef NET_JOURNAL_H
#define NET_JOURNAL_H

#include "harness/value/value.h"

#define NET_JOURNAL          "net-journal"
#define NET_JOURNAL_TIME_MAX (INT64_MAX / 4) /* times have no larger magnitude, so their differences fit */

struct net_event {
	int64_t id;   /* the events of all stripes are numbered from 0 */
	int64_t time; /* nanoseconds from an arbitrary start */
	bool is_send; /* otherwise the message was received */
	size_t stripe;
	int64_t message_id;
	const struct value *src, *dest; /* strings, which live until the next event is read, like the body */
	const struct value *body;       /* a map */
};

struct net_journal {
	size_t stripe_count;
	const char *damage; /* the first sign so far that events are missing, in a clause; NULL: there is none */

	struct arena arena;
	struct net_stripe *stripes;
	struct net_stripe **heap; /* those that have an event, by its id */
	size_t heap_count;
	int64_t last_id; /* -1: no event has been returned */
};

/* Opens the journal in the folder of a run. Returns false if it has none. Call net_journal_close() in either case. */
bool net_journal_open(struct net_journal *, const char *run);
/* Returns the next event in the order of ids, or NULL at the end. A damaged stripe ends before its damage. */
const struct net_event *net_journal_next(struct net_journal *);
void net_journal_close(struct net_journal *);

#endif
