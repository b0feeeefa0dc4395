/* What a run found, for people: verdicts, figures, reasons, and where it was left. */
#ifndef REPORT_H
#define REPORT_H

#include "harness/run/run.h"
#include "harness/screen/screen.h"

/* What an explanation needs beside the run itself. Each member may be zero. */
struct report_context {
	const struct cause *cause;     /* what experiments have shown (harness/shrink/cause/experiment.h) */
	const struct screen *footer;   /* further lines for the screen, such as commands */
	const char *scenario;          /* the text of the scenario that was run */
	bool shows_source;             /* the run is replayed for its source lines (harness/source/source.h) */
	const struct value *source;    /* or the caller knows this much of them, for source_attach() */
	const uint64_t *original_seed; /* of the run that this one was shrunk from */
	/* report_explain() lends it the finished explanation, with what the nodes have printed. */
	void (*explained)(void *arg, const struct explanation *, const struct remarks *);
	void *arg;
};

/* Prints the first half of the report on stdout: the checkers' results, the faults, and why the run has crashed. */
void report_print_results(const struct run *, const struct test_options *);
/* Prints the second half: the warnings, the verdict, the folder and the hash. An explanation goes between the two. */
void report_print_verdict(const struct run *, const struct test_options *);
/* Prints what has gone wrong in a valid run: warnings about the protocol, and nodes that never answered. */
void report_print_incidents(const struct run *);
/* The verdict in a sentence. */
const char *report_verdict(struct arena *, const struct run *);
/*
 * Begins an explanation that has only the finding of a failed run. An empty trace gets the run's messages, for which a
 * simulation may be repeated. With NULL it does without them. The caller frees both.
 */
void report_find(struct explanation *, struct trace *, const struct run *, const struct test_options *);
/* Returns the title of a failed run's finding, in the arena. It does without the messages, so it repeats no run. */
const char *report_title(struct arena *, const struct run *, const struct test_options *);
/* Returns the `rule` of a failed run's finding, in the arena, or NULL. */
const char *report_rule(struct arena *, const struct run *, const struct test_options *);
/* Whether the run is not valid only because it was too short (evidence_is_too_short()). */
bool report_is_too_short(const struct run *);
/* Whether Ctrl-C has ended a simulation in which servers sent messages. report_explain() shows those. */
bool report_explains_interrupt(const struct run *, const struct test_options *);
/* Appends the figures of a checker's result that people look at first. */
void report_figures(struct buffer *, const char *checker, const struct value *result);

/*
 * Adds the explanation of a failed run to the screen, unless that is NULL, and adds pages to any run that was stored
 * (pages.h). A simulation that was not stored is done once more to learn its messages, unless the test's `messages` has
 * them. Returns whether it has stored the pages of a failure.
 */
bool report_explain(const struct run *, const struct test_options *, const struct report_context *, struct screen *);
/* Adds the failed operations of a run that counts as valid, or the messages of one that was cut. It writes no pages. */
void report_explain_unsuccessful(
    const struct run *, const struct test_options *, const struct report_context *, struct screen *);
/*
 * Writes report.html for a run that is not stored, but whose test has `messages` and `keeps_remarks`. `verdict` is the
 * sentence for a run without a failure; with NULL the page explains the failure.
 */
void report_page(
    const struct run *, const struct test_options *, const struct report_context *, const char *verdict, FILE *);
/* Calls explanation_finish() as the test asks for. */
void report_finish(struct explanation *, const struct test_options *);

#endif
