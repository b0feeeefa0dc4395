/* Explains a run in which a node crashed, hung, was not set up or never answered (struct mishap). */
#ifndef WHY_CRASH_H
#define WHY_CRASH_H

#include "harness/explain/story.h"
#include "harness/explain/traceback.h"
#include "harness/run/run.h"

/* All that is known of a mishap. */
struct crash_scene {
	struct arena *arena;
	const struct run *run;
	const struct test_options *options;
	const struct trace *trace;
	struct traceback traceback;
	const struct value *body; /* of the message that the node was handling; NULL: there is none */
	bool certain;             /* it ended in the turn of that message; otherwise that is only the most likely one */
	const char *type, *src;
	const struct trace_message *message; /* the same in the trace; NULL: it is not there */
	const struct trace_message *request; /* what that replies to, even if that had no msg_id; NULL: nothing */
};

/* ---- why_crash.c ---- */

/* Fills in the story, as report_explain() does, with why_crash_hint(). Returns false if the run has no mishap. */
bool why_crash(struct story *, const struct run *, const struct test_options *, const struct trace *);
/* Returns the advice that the run's report has, for a story without a better hint, or NULL. */
const char *why_crash_advice(struct arena *, const struct run *);

/* ---- why_crash_hint.c ---- */

/* Returns the usual mistake behind this evidence and its remedy, or NULL. */
const char *why_crash_hint(const struct crash_scene *);
/* Returns the first violation of the protocol by the node of the mishap, or NULL. */
const struct protocol_entry *why_crash_violation(const struct run *);

#endif
