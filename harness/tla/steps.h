/*
 * A stored run as a sequence of steps. A step begins when a node receives a message or wakes up, and has all that the
 * node does until its next step. So a message that waits for the disk belongs to the step that made it.
 *
 * Steps are in the order of their beginnings. Every message is thus sent in an earlier step than it is received. Steps
 * in which a node only wakes up are left out.
 *
 * If a kill interrupts a step that has sent nothing, only the next incarnation shows what is left of it. So such a step
 * stands just before the restart, and is left out if there is none. TLC then need not carry all its outcomes along.
 */
#ifndef STEPS_H
#define STEPS_H

#include "harness/explain/trace.h"

/* A moment of the run: nanoseconds as in the history, and the place among the events of messages (trace.h). */
struct moment {
	int64_t time;
	size_t place;
};

struct step {
	int node; /* an endpoint of the trace */
	struct moment began;
	const struct trace_message *received; /* NULL: it woke up */
	int copies_left;                      /* how often that message is received again later */
	const struct trace_message **sent;
	size_t sent_count, sent_capacity;

	const struct value *state;  /* its last report; NULL: this incarnation has made none yet */
	const struct value *before; /* the state before this step, of whichever incarnation; NULL: there is none */
	bool has_reported;          /* a new state in this step ... */
	struct moment reported;     /* ... at this moment */
	bool restarted;             /* the node was started again, and had reported no state since */
	bool interrupted;           /* by a kill or the end of the trace: it may be incomplete, or undone */
};

/* Zero-initialise before use. */
struct steps {
	struct step *items;
	size_t count, capacity;
	struct trace trace; /* its arena has the states, too */
	bool is_real_time;  /* states and messages are only roughly in order */
	bool is_cut;        /* the run went on, but a state is missing, or there are too many messages */
};

/*
 * Reads the run in a folder of the store. Returns false, with the cause and the remedy in `error`, if a file is missing
 * or damaged, or if no node has reported a state. Call steps_free() in either case.
 */
bool steps_read(struct steps *, const char *folder, struct buffer *error);
void steps_free(struct steps *);

/* Appends the link to a moment of a node on the run's page, relative to the run's folder. */
void steps_link(struct buffer *, const struct steps *, int node, struct moment);

/*
 * Writes a line of JSON for each step, with only such values as TLC can read. docs/reference/specs.md describes the
 * lines.
 */
void steps_export(const struct steps *, FILE *);

#endif
