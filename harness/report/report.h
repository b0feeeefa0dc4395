/* What a run found, for people: verdicts, figures, reasons, and where it was left. */
#ifndef REPORT_H
#define REPORT_H

#include "harness/run/run.h"
#include "screen.h"

/* Prints the report on stdout, with the explanation of a failure. Adds pages to a stored run. */
void report_run(const struct run *, const struct test_options *);
/* The same, but it adds the explanation to `later`: the caller may find a better one. NULL: it is printed. */
void report_run_deferring(const struct run *, const struct test_options *, struct screen *later);
/* The verdict in a sentence. */
const char *report_verdict(struct arena *, const struct run *);
/* Whether the run is not valid only because it was too short (evidence_is_too_short()). */
bool report_is_too_short(const struct run *);
/* Appends the figures of a checker's result that people look at first. */
void report_figures(struct buffer *, const char *checker, const struct value *result);

/*
 * Adds the explanation of a failed run to the screen, unless that is NULL, and adds pages to any run that was stored
 * (pages.h). A simulation that was not stored is done once more, to learn its messages.
 */
void report_explain(const struct run *, const struct test_options *, struct screen *);
/* The same for a run that fails for a reason that its checkers do not know. The finding points into the trace. */
void report_own_verdict(
    const struct run *, const struct test_options *, const struct trace *, const struct finding *, struct screen *);
/* Adds the failed operations of a run that counts as valid. It writes no pages. */
void report_explain_unsuccessful(const struct run *, const struct test_options *, struct screen *);
/*
 * Writes report.html for a run that is not stored, but whose test has `messages` and `keeps_remarks`. `verdict` is the
 * sentence for a run without a failure; with NULL the page explains the failure.
 */
void report_page(const struct run *, const struct test_options *, const char *verdict, FILE *);
/* Calls explanation_finish() as the test asks for. */
void report_finish(struct explanation *, const struct test_options *);

#endif
