/*
 * The questions that eddy asks a workload's program (docs/reference/own-workload.md). Each is a JSON object whose first
 * key is "ask", and is allocated in the arena. It may refer to the values that it was made from.
 */
#ifndef QUESTIONS_H
#define QUESTIONS_H

#include "harness/explain/trace.h"
#include "harness/value/history.h"
#include "harness/value/random.h"

/* Which operations are there, and who judges them? */
const struct value *question_describe(struct arena *);
/* Which is the operation with this index? Draws its seed. */
const struct value *question_generate(struct arena *, struct random *, int64_t index);
/* Which message asks a node to do this operation? */
const struct value *question_request(struct arena *, const struct op *);
/* What does the body of this reply mean for the operation? */
const struct value *question_reply(struct arena *, const struct op *, const struct value *reply);
/* With which operation does a client begin the final phase? */
const struct value *question_first_final(struct arena *);
/* Which one follows this completed operation of the final phase? */
const struct value *question_next_final(struct arena *, const struct op *previous);
/* Is this history right? The question has the messages between nodes, unless the trace is NULL. */
const struct value *question_judge(struct arena *, const struct history *, const struct trace *);

#endif
