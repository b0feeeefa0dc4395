/*
 * The messages of a run, read from its messages.jsonl (message_log.h). Explanations and pictures are made from them,
 * so both work for nodes in any language.
 *
 * What happened first is decided by the order of lines, not by times: in a simulation many events have the same time.
 * A `place` is the number of an event in that order.
 */
#ifndef TRACE_H
#define TRACE_H

#include <stdio.h>

#include "harness/value/history.h"
#include "harness/value/value_pool.h"
#include "harness/value/value_table.h"

#define TRACE_MESSAGES_MAX 1000000
#define TRACE_EXCERPT_MAX  300
#define TRACE_NEVER        SIZE_MAX

enum { TRACE_UNKNOWN = -1, TRACE_TIMER = -2 };

enum endpoint_kind { ENDPOINT_CLIENT, ENDPOINT_NODE, ENDPOINT_SERVICE };

struct trace_endpoint {
	const char *name;
	enum endpoint_kind kind;
	uint64_t hash; /* of its name */
};

struct trace_message {
	int64_t id;
	int src, dest;            /* indices of endpoints */
	const char *type;         /* the body's; "" if it has none */
	const struct value *body; /* NULL in a brief trace; take the items of its fields with value_at() */
	uint64_t content;         /* see trace_content() */
	const char *excerpt;      /* only there: the body as JSON, cut to about TRACE_EXCERPT_MAX bytes */
	int64_t sent_ns, ended_ns;
	int64_t queued_ns;  /* how long it was due before it was first received */
	size_t sent, ended; /* places; `ended`: when it was first received, or dropped; TRACE_NEVER: it was under way */
	const char *dropped; /* why it was dropped: "partition", "loss", "killed" and so on; NULL: it was not */
	int copies;          /* how often it was received */
	size_t last_copy;    /* the place of the last time */
	int cause;        /* as the simulator has recorded it: the index of a message, TRACE_TIMER or TRACE_UNKNOWN */
	bool untrue;      /* the fault `lie` has made it up */
	bool is_segment;  /* it is one of TCP or UDP, and its body is eddy's description of that */
	bool old;         /* a service has answered from an old state, and its newest one would have done otherwise */
	bool is_sequel;   /* it is a further request of the operation that its client has begun */
	bool is_repeated; /* its client has sent the same request before */
	uint32_t step_count;
	uint32_t bytes; /* of its body; 0 in a brief trace */
};

/* What a node has told of its work on a client's request (step_line.h). It is no event, and has no place of its own. */
struct trace_step {
	size_t request; /* the index of that message */
	size_t number;  /* among the steps of its request, from 1 */
	size_t place;   /* of the next event */
	int64_t time_ns;
	const char *text; /* without control characters of ASCII */
};

struct trace_event {
	uint32_t message; /* its index */
	enum { TRACE_SEND, TRACE_RECEIVE, TRACE_DROP } what;
	int64_t time_ns;
};

/* Zero-initialise before use; `limit` and `brief` may be set. */
struct trace {
	size_t limit;    /* the most messages that are read; 0: TRACE_MESSAGES_MAX */
	bool brief;      /* keep only excerpts of bodies: enough for pictures, but not for explanations */
	bool has_gaps;   /* any event may be missing, so that absence proves nothing */
	bool has_queues; /* some message has `queued_ns`, so the log records that */
	struct arena arena;
	struct arena scratch;           /* for the line that is being read */
	struct value_pool pool;         /* of the bodies */
	struct trace_message *messages; /* in the order in which they were sent */
	size_t message_count, message_capacity;
	struct trace_event *events; /* an event's place is its index */
	size_t event_count, event_capacity;
	struct trace_endpoint *endpoints;
	size_t endpoint_count, endpoint_capacity;
	struct value_table names; /* of endpoints */
	struct trace_step *steps; /* in the order in which they were told; a brief trace has none */
	size_t step_count, step_capacity;
	struct number_map requests; /* the indices of the clients' requests among the first `indexed` messages */
	size_t indexed;
};

/* Reads the file to its end, or until there are too many messages. On an error it returns false and appends one line
 * with the line's number to `error`. */
bool trace_read(struct trace *, FILE *, struct buffer *error);
/* The same, but it fills a brief trace in the same pass. Each of the two stops at its own limit. */
bool trace_read_both(struct trace *, struct trace *brief, FILE *, struct buffer *error);
/* For other logs than messages.jsonl: adds a copy of a message, and returns its id. `src` and `dest` are strings. */
int64_t trace_add_message(
    struct trace *, int64_t time_ns, const struct value *src, const struct value *dest, const struct value *body);
/* Adds that a message was received, or else why it was dropped. It borrows that text. */
void trace_add_end(struct trace *, int64_t id, int64_t time_ns, const char *dropped);
/* trace_steps.c: the part of trace_read() for the line of a step. It ignores one that names no request which has
 * arrived. */
void trace_add_step(struct trace *, const struct value *line);
/* Whether there was a log without gaps, and it had no more messages than the limit. */
bool trace_is_whole(const struct trace *);
void trace_free(struct trace *);

/* Appends the body as JSON, cut to about `max` bytes, at most TRACE_EXCERPT_MAX. It works in any trace. */
void trace_excerpt(struct buffer *, const struct trace_message *, size_t max);

/* Appends the type of a segment, the server's port, and about `max` bytes of its text: tcp :6379 "PING". */
void trace_describe_segment(struct buffer *, const struct trace_message *, const struct value *body, size_t max);

/* The index of an endpoint with that name, or -1. */
int trace_endpoint(const struct trace *, const char *name);
const char *trace_name(const struct trace *, int endpoint);

/* Whether an endpoint is a client. */
bool trace_is_client(const struct trace *, int endpoint);
/* Whether a message is between nodes and services. */
bool trace_is_inside(const struct trace *, const struct trace_message *);
/* The client that has made an operation, or -1. */
int trace_client_of(const struct trace *, const struct op *);
/* Returns a hash of a message's sender and receiver, which is the same in any trace. All clients count as one. */
uint64_t trace_link(const struct trace *, const struct trace_message *);

/* Whether a key of a body is one that any message may have: its type or one of its ids. */
bool trace_is_envelope(const char *key);
/* Returns a hash of a message's type. */
uint64_t trace_type(const struct trace_message *);
/* Returns a hash of a message's body, without its ids. Here and below, NULL is a message without fields. */
uint64_t trace_content(const struct trace_message *);
/* The fields of a body: how many they are, and the name and value of each. */
size_t trace_field_count(const struct trace_message *);
#define trace_field_name(m, i) ((m)->body->items[2 * (i)])
#define trace_field(m, i)      ((m)->body->items[2 * (i) + 1])

/* The request that a client sent for an operation, and the reply that ended it; NULL: there is none, or it is unknown.
 */
struct exchange {
	const struct trace_message *request, *reply;
};

/*
 * `op` is the invocation or the completion. Where an operation takes several exchanges, the one counts whose request is
 * called as the operation, or else the last one.
 */
struct exchange trace_exchange(const struct trace *, const struct history *, const struct op *);

/* The request that a reply answers, or NULL. */
const struct trace_message *trace_request(const struct trace *, const struct trace_message *reply);
/* The last message that the node of this name (NULL: any node) has received, or NULL. */
const struct trace_message *trace_last_received(const struct trace *, const char *name);
/* Returns when a message was last received. It must have been. */
int64_t trace_last_arrival(const struct trace *, const struct trace_message *);
/* The message whose delivery has caused this one, or NULL. */
const struct trace_message *trace_cause(const struct trace *, const struct trace_message *);

/*
 * Finds out whether news could travel: sets reached[e], for each endpoint e, to the place where the first chain of
 * messages arrives that begins at `from` after `place`, or to TRACE_NEVER if none does before `end`. `reached` has room
 * for all endpoints. Clients pass nothing on.
 */
void trace_reach(const struct trace *, int from, size_t place, size_t end, size_t *reached);

#endif
