/*
 * What one pass over a journal learns of a run's messages: how many there were, all that clients have sent and
 * received, and which of the first ones have arrived. All times are the journal's.
 */
#ifndef SURVEY_H
#define SURVEY_H

#include "harness/explain/trace.h"
#include "harness/network/net.h"
#include "net_journal.h"

/* A request that a client has sent, or a message that it has received. */
struct client_event {
	int client; /* 7 for c7 */
	bool is_request;
	bool is_doubtful; /* the journal lacks the same message as it was sent, so this copy may be damaged */
	int64_t time;
	const char *node; /* at the other end */
	const char *body; /* JSON */
};

/* One of Maelstrom's threads. A worker keeps its thread for the whole run, also if it opens new clients. */
struct client_thread {
	struct client_event *events;
	size_t count, capacity;
	const char *server; /* it sends for this node, which may pass a request on under the client's name; or NULL */

	/* The messages that this node has sent to itself under the name of a client. */
	const struct value *first_unswapped;
	int64_t unswapped_time;
	size_t unswapped_count;
};

struct survey_endpoint {
	size_t sent;
	int64_t newest_id, last_time; /* of the messages that it has received; the id is -1 if there are none */
};

/* Zero-initialise before use. */
struct survey {
	bool has_journal;
	const char *damage; /* why events may be missing, in a clause; NULL: all are there */
	struct net_stats net;
	int64_t last_time;
	struct client_thread *threads;
	size_t thread_count;

	struct arena arena;
	struct value_table names; /* of the endpoints */
	struct survey_endpoint *endpoints;
	size_t endpoint_capacity;
	/* By id, for the messages of clients and those that a trace can hold: a digest, or 0 once it has arrived. */
	struct number_map under_way;
};

/* Reads the journal in the folder of a run, if there is one. */
void survey_read(struct survey *, const char *run);
/* Returns an endpoint that occurs in the journal, or NULL. */
const struct survey_endpoint *survey_endpoint(const struct survey *, const char *name);
/* Returns whether a node sends to itself under the name of a client in this event. */
bool survey_is_self_sent(const struct survey *, const struct net_event *);
void survey_free(struct survey *);

/*
 * survey_trace.c: reads the journal again, into an empty trace. `origin` is time 0 of the history. Maelstrom records
 * no drops, so they follow from the partitions in the history. A damaged journal has none.
 */
void survey_trace(struct survey *, const char *run, const struct history *, int64_t origin, struct trace *);

#endif
