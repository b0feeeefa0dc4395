/* What why_set.c and why_unsent.c share. */
#ifndef WHY_SET_INTERNAL_H
#define WHY_SET_INTERNAL_H

#include "why.h"

/* One element, and what became of it. */
struct quest {
	const struct evidence *evidence;
	const struct trace *trace;
	struct story *story;
	const struct element_protocol *protocol;
	struct carriers *carriers;
	const struct value *element;
	const char *name;            /* the element as text */
	const struct op *add, *read; /* completions: its request, and the last read without it; NULL: there is none */
	const char *fate;            /* what became of it, as the end of the title; NULL: messages do not tell */
	const struct trace_message *told, *answer; /* the request for it, and the reply to the read */
	const char *without[64];                   /* the nodes whose last answer lacks it */
	size_t without_count;
	int reader;                           /* the node that answered the read */
	size_t end;                           /* the place of that answer, or the end of the trace */
	const struct trace_message **carried; /* messages that carried it before the end */
	size_t carried_count, carried_capacity;
};

/* Whether an endpoint had the element before the end. */
bool quest_knew(const struct quest *, int endpoint);
/* Returns the names of the servers that had it, and counts them. */
const char *quest_knowing(const struct quest *, size_t *count);
/* Whether a node (NULL: any node) was killed between `since` and the answer. */
bool quest_was_killed(const struct quest *, const char *node, int64_t since);
/* Says how an endpoint got the element. Returns that message, or NULL. */
const struct trace_message *quest_tell_received(struct quest *, int endpoint);
/* If a node has returned the element and later has not, says so with a hint, and returns true. */
bool quest_tell_dropped(struct quest *, int node);
/* Nodes may pull values. If a peer has asked for the values in this message, returns the question; otherwise NULL. */
const struct trace_message *quest_pull_for(const struct trace *, const struct trace_message *);
/* Explains an element that was never sent to a node that lacked it. */
void quest_tell_unsent(struct quest *);

#endif
