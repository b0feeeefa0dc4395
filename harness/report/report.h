/* What a run found, for people: verdicts, figures, reasons, and where it was left. */
#ifndef REPORT_H
#define REPORT_H

#include "harness/explain/story.h"
#include "harness/run/run.h"

/* Prints the report on stdout, with the reason if the run is invalid. Adds pages to a stored run. */
void report_run(const struct run *, const struct test_options *);
/* A part of that: prints why the run has crashed or which claim it broke, and calls report_story() with `out`. */
void report_failure(const struct run *, const struct test_options *, FILE *out);
/* The verdict in a sentence. */
const char *report_verdict(struct arena *, const struct run *);
/* Whether the run is not valid only because it was too short (why_is_too_short()). */
bool report_is_too_short(const struct run *);
/* Appends the figures of a checker's result that people look at first. */
void report_figures(struct buffer *, const char *checker, const struct value *result);

/*
 * Explains a run that is not valid, however it has ended. The story must be empty but for its arena and its cause. The
 * trace may be empty. Returns false if nothing is known beyond the verdict.
 */
bool report_explain(struct story *, const struct run *, const struct test_options *, const struct trace *);
/*
 * Explains the run if it is not valid (why.h), with its `cause`, writes that to `out` unless it is NULL, and adds pages
 * to a run that was stored (pages.h). A simulation that was not stored is done once more, to learn its messages.
 */
void report_story(const struct run *, const struct test_options *, FILE *out);
/*
 * Adds pages to a stored run that fails for a reason that its checkers do not know, such as a stall or a missed budget.
 * The page shows `verdict`, a sentence, as a failure. It opens at the story's interval, which it marks, or else at its
 * decisive message (focus.h). `trace` is what the story's messages point into; NULL: it has none, and the trace is read
 * from the store.
 */
void report_own_verdict(
    const struct run *, const struct test_options *, const struct trace *, const struct story *, const char *verdict);

#endif
