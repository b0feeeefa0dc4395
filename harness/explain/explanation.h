/*
 * All that eddy says about a failure. Each part is true by construction:
 *
 *	history      -> checker      -> finding      finding.h
 *	message log  -> fold, slice  -> transcript   transcript.h, trail.h, slice.h
 *	reruns       -> experiments  -> cause        cause.h, needs.h
 *
 * The terminal, labs, JUnit and the page all show it as a screen (harness/screen/screen.h). No part knows an
 * algorithm or a typical mistake. If a screen does not help, find the fact that it lacks, and record that for every
 * program.
 */
#ifndef EXPLANATION_H
#define EXPLANATION_H

#include "harness/explain/cost/cost.h"
#include "slice.h"

#define EXPLANATION_FILE    "explanation.json"
#define EXPLANATION_SOON_NS 20000000 /* "right after": Go's runtime may sleep for 10 ms before a handler runs */

/* What a step has changed in the variables of a node. */
struct explanation_change {
	const char *text;  /* "n0: logs[\"7\"] = [3, 3], was [3]" */
	const char *place; /* "node.c:265"; NULL: unknown */
	const struct explanation_change *next;
};

/* A row in words. No text but its place is NULL. */
struct explanation_row {
	const struct slice_row *shown; /* NULL: it is a moment of the finding, or a step */
	const struct trace_step *step; /* NULL: it is none */
	int64_t time_ns;
	bool is_untimed;     /* its history has no times; otherwise a negative one is in the set-up */
	const char *who;     /* "c1 -> n1"; "c1" for a step; empty for a fault or a moment */
	const char *what;    /* "read {key: 1}" */
	const char *outcome; /* "read_ok {value: 3}", "lost (partition)" */
	const char *notes;   /* "on a timer; 12 times until 3.200 s" */
	const char *place;   /* "node.py:31" (harness/source/source.h); NULL: unknown */
	const struct explanation_change *changes; /* those between it and the next row; NULL: there are none */
};

/* It points into itself, so do not move it. */
struct explanation {
	struct arena arena;
	struct transcript transcript;

	/* The caller sets these, between explanation_begin() and explanation_finish(). */
	struct finding finding;
	const struct cause *cause; /* NULL: there were no experiments */
	const char *caveat;        /* the test exceeded the promises, the machine stalled, or nodes warned; or NULL */
	const char *advice;        /* beside that of advice.c; may be NULL */
	bool is_whole;             /* show all rows, and elide much less */
	const char *failure;       /* its signature (harness/run/judge/failure.h); NULL: it has none */
	bool has_hung;             /* a node was stopped in an endless turn, at a point that depends on the machine */

	struct costs *costs; /* of explanation_add_costs(); NULL: there are none */
	struct trail trail;
	struct needs needs;
	struct slice slice;
	struct explanation_row *rows;
	size_t row_count;
	const char *state_note;     /* what the changes under the rows lack; NULL or empty: nothing */
	const struct value *source; /* what an observed replay has added; NULL: nothing */
};

/* Makes the transcript and an empty finding. It borrows the history and the trace until explanation_free(). */
void explanation_begin(struct explanation *, const struct history *, const struct trace *);
/* If the finding misses a bound on costs, it adds those of the run. They then take the place of the rows. */
void explanation_add_costs(struct explanation *, const struct evidence *);
/* Chooses the rows, words them, and adds the advice. */
void explanation_finish(struct explanation *);
void explanation_free(struct explanation *);
/* Returns whether a row is a witness or a moment of the finding. */
bool explanation_is_witness(const struct explanation_row *);
/*
 * Returns whether it is such a row, and not one that only proves another answer wrong (finding_objects_to()), or
 * whether its answer is wrong in the same way.
 */
bool explanation_is_wrong(const struct explanation *, const struct explanation_row *);
/* Appends a finished explanation as JSON (docs/reference/history.md). */
void explanation_write(struct buffer *, const struct explanation *);

/* row_words.c: words one row of the slice. */
struct explanation_row explanation_row(const struct explanation *, const struct slice_row *);
/* advice.c: returns the advice that its facts make certain, a line for each, or NULL. */
const char *explanation_advice(const struct explanation *);

#endif
