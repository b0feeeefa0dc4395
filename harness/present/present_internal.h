/* The steps of present_run(). */
#ifndef PRESENT_INTERNAL_H
#define PRESENT_INTERNAL_H

#include "present.h"

/* Makes the plan for a run that has ended. */
void present_plan(struct shown_run *);
/*
 * Sets the deadline of budget.h for a failure that has just been found. Shrinking, the experiments and the screen share
 * that time. It changes how small the run is that eddy shows, but never a verdict.
 *
 * - --minimise-budget gives the time itself.
 * - Otherwise it is what --time-budget has left, and at most a minute. --minimise-work lifts both.
 * - EDDY_SHOW_WITHIN replaces the minute, and holds in spite of --minimise-work.
 */
void present_set_deadline(const struct options *);

/*
 * Shrinks the run, finds its cause, and prints both. Returns whether that has explained the failure. The scenario is
 * written to the file of --scenario, or to one that is named after the run. A single run in a pipe gets no file unless
 * it has a store or --minimise.
 */
bool present_shrunk(struct shown_run *);

/*
 * Calls shrink() for `shrunk`. If requests without a reply explain the failure, be it only in what is left of the run,
 * it shrinks to one such request (unanswered_focus.h).
 */
bool present_call_shrinker(struct shown_run *, struct shrink_limits, struct buffer *error);

enum rendered {
	RENDERED_NOTHING,
	RENDERED_PLAIN,  /* the screen of a run that has no pages */
	RENDERED_STORED, /* the screen of a failure whose pages are in `store` */
	RENDERED_ENDED,  /* the screen of a run that ends its process, and so cannot be stored */
};

/*
 * These set `screen`, `store` and `heading`. They repeat the run if they need its messages or a diagram, for which a
 * test without a store gets STORED_TEST_DEFAULT. The context of the shrunk run must have its cause.
 */
enum rendered present_render_whole(struct shown_run *, const struct report_context *);
enum rendered present_render_shrunk(struct shown_run *, struct report_context);
/* Links the stored page of the whole run to that of the shrunk one. Call it once both are written. */
void present_link_shrunk(struct shown_run *);
/* Sets only `heading`, to the verdict of this run. */
void present_set_heading(struct shown_run *, const struct run *);
/* Prints what they have rendered. */
void present_print(struct shown_run *, enum rendered);

/* Prints the summary of a run of this process that has passed, for a terminal. */
void present_passed_run(const struct shown_run *);

/* After the failure of a program in C, it warns on stderr if Valgrind finds a use of memory that was never set. */
void present_ask_valgrind(struct shown_run *);

#endif
