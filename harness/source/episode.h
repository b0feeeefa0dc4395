/* The lines that one node ran for one row of the transcript. */
#ifndef EPISODE_H
#define EPISODE_H

#include "harness/explain/transcript.h"
#include "senders.h"

#define EPISODE_DISPATCH_LINES 1 /* with which a main loop calls a handler */

struct episode {
	int node;
	size_t *visits; /* the indices of its visits, ascending */
	size_t count, capacity;
	const struct code_line *anchor; /* where it has sent the message, or waits, or has ended; NULL: it is empty */
	const char *label;              /* says which: "sends row 3" */
	const char *occasion;           /* "after row 3 arrived" */
	const struct code_stack *stack; /* at the anchor; NULL: unknown */
	size_t step;                    /* that of the anchor */
	size_t gaps;                    /* of its first turn */
	bool is_stuck;                  /* it crashes, exits or waits at the anchor */
	bool has_crashed;               /* it crashes or exits there, or the report of its error names that line */
	bool is_partial;                /* it may have run more lines while eddy did not watch */
};

/* What episodes are made from. */
struct episodes {
	struct execution *execution;
	const struct transcript *transcript;
	const struct sender *senders;
};

/* Returns the label of the line that has sent a message: "sends row 3". */
const char *episode_sending_label(const struct episodes *, const struct trace_message *);
/* Returns what the sender of a message ran for it. The message may be NULL. */
struct episode episode_of_sending(const struct episodes *, const struct trace_message *);
/*
 * Returns what its receiver ran when it arrived, and what the strands that began then ran later. Until the receiver has
 * replied, that includes the callbacks of the requests that it has sent for it.
 */
struct episode episode_of_arrival(const struct episodes *, const struct trace_message *);
/* The same for a request that never got a reply, so that all those callbacks count. */
struct episode episode_of_open_arrival(const struct episodes *, const struct trace_message *);
/*
 * For an episode that waits, returns the last step of the strand that has waited longest at its node, since that one
 * may be what holds up the others. It is empty unless that strand has waited longer, and at another line.
 */
struct episode episode_of_longer_wait(struct execution *, const struct episode *);
/* Returns the statements outside of functions with which a node has first set the variables in an episode's anchor. */
struct episode episode_of_definitions(struct execution *, const struct episode *);
/* Returns what its receiver ran next without a message. */
struct episode episode_of_timer(const struct episodes *, const struct trace_message *);
/*
 * Returns the step in which a node wrote the line `printed` to stdout, if that has not become a message, or else its
 * last step up to this time. `printed` may be NULL, or the report of the error that has ended the node.
 */
struct episode episode_of_moment(const struct episodes *, int node, int64_t time_ns, const char *printed);
/* Returns the step in which a node made a claim such as "leader = n1" at this time, or else the same as that. */
struct episode episode_of_claim(const struct episodes *, int node, int64_t time_ns, const char *claim);

/*
 * Returns the node's last step up to this time that has run the line of an access in a race detector's report. The
 * access is 1 or 2.
 */
struct episode episode_of_race(const struct episodes *, int node, int64_t time_ns, const char *report, int access);

/* Points an episode at the last of its lines that a node's report of an error names. Returns false if there is none. */
bool episode_point_at_error(const struct execution *, struct episode *, const char *report);

/* Returns the visit at which a debugger is to stop: where the episode enters the first function that is no routine. */
size_t episode_beginning(const struct execution *, const struct episode *);

#endif
