/* The lines that one node ran for one row of the transcript. */
#ifndef EPISODE_H
#define EPISODE_H

#include "harness/explain/transcript.h"
#include "senders.h"

struct episode {
	int node;
	size_t *visits; /* the indices of its visits, ascending */
	size_t count, capacity;
	const struct code_line *anchor;  /* where it has sent the message, or waits, or has ended; NULL: it is empty */
	const char *label;               /* says which: "sends row 3" */
	const char *occasion;            /* "after row 3 arrived" */
	const struct code_line *creator; /* of its goroutine; NULL: unknown */
	size_t step;                     /* that of the anchor */
};

/* What episodes are made from. */
struct episodes {
	struct execution *execution;
	const struct transcript *transcript;
	const struct sender *senders;
};

/* Returns what the sender of a message ran for it. The message may be NULL. */
struct episode episode_of_sending(const struct episodes *, const struct trace_message *);
/* Returns what its receiver ran: for its reply if that came at once, or else all that followed its arrival. */
struct episode episode_of_arrival(const struct episodes *, const struct trace_message *);
/* Returns the last step of a node up to this time. */
struct episode episode_of_moment(const struct episodes *, int node, int64_t time_ns);

/* Returns the visit at which a debugger is to stop: where the episode enters the first function that is no routine. */
size_t episode_beginning(const struct execution *, const struct episode *);

#endif
