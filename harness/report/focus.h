/* Where a run went wrong. The page opens at its decisive message, and the figure shows only what led to it. */
#ifndef FOCUS_H
#define FOCUS_H

#include "recording.h"

#define FOCUS_MESSAGES 32

struct remark;

struct focus {
	bool found;             /* false: the run is valid, or its failure has no place; all else is zero */
	size_t place;           /* the failure has just happened, or its interval begins, before this event (trace.h) */
	int64_t time_ns;        /* the same moment on the history's clock */
	int64_t from_ns, to_ns; /* of a failure that lasts; equal: it does not */
	const struct op *ops[FINDING_OPS];
	size_t op_count;
	/* Those of the witnesses and of the turning points, such as a lost message. Pictures show them bold. */
	const struct trace_message *messages[FOCUS_MESSAGES];
	size_t message_count;
	/* One of them, where the damage was done or the explanation begins. NULL: the page opens at `place`. */
	const struct trace_message *decisive;
	const struct remark *claims[2]; /* the two sides of a broken claim; NULL: it was not kept, or there is none */
};

/* The result points into the recording. */
struct focus focus_find(const struct recording *);
/* Adds the messages of the operations that the failure needs. The explanation must have a cause. */
void focus_add_needed(struct focus *, const struct explanation *);
/* Returns the message of a row, or NULL. Of one to several nodes it is the one that the explanation is about. */
const struct trace_message *focus_of_row(const struct explanation *, size_t row);
/* Returns whether the message is one of `messages`. */
bool focus_has(const struct focus *, const struct trace_message *);
/* Returns the place of the first event that is not earlier than that time. */
size_t focus_place_at(const struct trace *, int64_t time_ns);

#endif
