/*
 * The one way from a run to what the user reads of it. Each step fills in its part of struct shown_run:
 *
 *	run                     shown_run.c
 *	choose the steps        present_plan.c
 *	shrink, experiment      present_shrink.c, present_unanswered.c
 *	observe, render         present_render.c
 *	print                   present.c
 *	look for unset memory   present_valgrind.c
 *
 * A failure gets one explanation: that of the shrunk run if there is one, and otherwise that of the whole run. A
 * terminal gets only that screen (harness/screen/). A pipe also gets the report (report.h), and lines for
 * scripts. Both end with the verdict, the finding and the next command (harness/screen/closing.h).
 */
#ifndef PRESENT_H
#define PRESENT_H

#include "checked_run.h"
#include "harness/report/record.h"
#include "harness/report/report.h"
#include "harness/shrink/shrink.h"
#include "harness/shrink/unanswered_focus.h"
#include "harness/swarm/swarm.h"

enum shown_origin {
	SHOWN_SINGLE, /* one seed of `eddy sim` or `eddy test` */
	SHOWN_REPLAY, /* a scenario */
	SHOWN_SWEEP,  /* one seed of a sweep */
	SHOWN_FOUND,  /* a failure that --explore or a lab has found */
};

/* It points into itself, so do not move it. All other pointers are borrowed. */
struct shown_run {
	enum shown_origin origin;
	const struct options *given;   /* the user's options, with the seed of this run */
	const struct options *options; /* the run's options: the user's, or those that a swarm has drawn */
	struct swarm swarm;
	struct options checked; /* the run's options, if a program in C runs in its other build */

	/* The caller sets those that apply, after shown_run_init(). */
	FILE *recording;                   /* a scratch file for the run's events, which saves the shrinker a run */
	const struct scenario *scenario;   /* the scenario that is replayed */
	const char *replay;                /* the command that shows all rows of that scenario */
	const struct choice_list *choices; /* the path of a search */
	bool is_empty;                     /* the run is known to crash before its first message */
	bool ends_process;                 /* the run is known to end the process that does it */

	bool has_run; /* `run` has the outcome; otherwise another process has done the run, and it has failed */
	struct run run;

	/* The rest is private to the steps. First comes the plan. */
	bool only_screen; /* see present_is_only_screen() */
	bool shrinks;     /* the run goes to the shrinker, if only to get its scenario */
	bool is_asked;    /* the user expects a scenario, so the shrinker does not give up on a costly run */
	double budget_s;  /* the budget for shrinking, and for the experiments (struct shrink_limits) */
	double code_s;    /* the time that is kept for the screen and its code */
	bool is_deferred; /* the report leaves out the whole run's explanation, which the shrunk one should replace */
	bool has_cause;   /* the whole run is worth experiments */
	bool has_source;  /* it is worth a replay for the source lines */

	struct arena arena;
	struct report_context context; /* the cause and the scenario of the whole run */
	struct screen whole;           /* its explanation for the report */
	bool is_explained;             /* `whole` has been made, although it may be empty */

	struct unanswered_focus focus; /* of the run, or of what shrinking has left of it */
	struct options focused;        /* the options with which it is shrunk then */
	int focused_status;            /* the exit status that it had before; 0: it was not shrunk with these options */

	struct shrunk shrunk;
	const char *path;    /* the file of the shrunk scenario; NULL: it gets none */
	bool is_saved;       /* that file has been written */
	struct buffer older; /* the copy of its earlier text, which is only mentioned after the screen */
	struct screen offer; /* how to shrink the run, if there was no time for that */

	struct screen screen; /* the explanation that the user gets */
	const char *store;    /* where its pages are */
	struct heading {
		int status;      /* the exit status of the run that it explains */
		char remark[96]; /* the words after the verdict, if Maelstrom judges otherwise; or empty */
	} heading;
};

/*
 * Prepares the run of these options. Returns false, after one line on stderr, if their swarm cannot draw the seed.
 * Otherwise call shown_run_free() in the end.
 */
bool shown_run_init(struct shown_run *, const struct options *given, enum shown_origin);
/* Returns whether a swarm has drawn its options. */
bool shown_run_is_drawn(const struct shown_run *);
/* Tries the run on the checked build, if the node has one. If that fails, it becomes the run that is shown. */
enum checked_outcome shown_run_check(struct shown_run *, enum checked_extent);
/*
 * Does that, and then the run itself. If this fails, it also checks all that the extent has left out, unless
 * checked_run_fails_early(). In real time the run itself comes first, and the extent does not apply.
 */
void shown_run_do_checked(struct shown_run *, enum checked_extent);
/* Does the run in this process. It is recorded in the file of --record, or else in `recording`. */
void shown_run_do(struct shown_run *);
/* Adds the command that repeats the run with all its rows. A seed that has passed here gets none. */
void shown_run_add_command(const struct shown_run *, struct screen *);
void shown_run_free(struct shown_run *);

enum presented {
	PRESENTED_SHRUNK,
	PRESENTED_WHOLE,
	PRESENTED_NOTHING, /* only for a run of another process: the caller prints what it knows of that */
};

/*
 * Prints a run, valid or not, and writes its pages if it is stored. A failure sets the deadline of budget.h.
 *
 * Unless the record is NULL, it becomes that of the run, with the explanation that was printed. A run of another
 * process gives it only that. After PRESENTED_NOTHING it has lines that were not printed instead: they say how to
 * shrink the run, if there was no time for that.
 */
enum presented present_run(struct shown_run *, struct record *);

/*
 * Prints only the report of a run, in a worker whose parent goes on with present_run(). If that may shrink the run,
 * the explanation is added to `deferred` and not printed.
 */
void present_report(struct shown_run *, struct buffer *deferred);

/* Prints the summary of a sweep that has passed, for a terminal, between its warnings and its totals. */
void present_passed_sweep(const struct options *, const struct tried *, bool has_warnings);
/* Repeats a simulation that counts as valid, or was cut short, and calls report_explain_unsuccessful(). */
void present_add_unsuccessful(struct screen *, const struct test_options *, bool shows_source);
/* Call it at the end of a command, with its exit status. It says so on stderr if --scenario has got no file. */
void present_warn_of_no_file(const struct options *, int status);

/*
 * Returns whether a failure gets only its screen, and no report: stdout is a terminal, and neither -v, -q nor the name
 * `maelstrom` asks for another form.
 */
bool present_is_only_screen(const struct options *);
/* Returns whether the run may be shrunk if it fails. This is known before it begins. */
bool present_may_shrink(const struct shown_run *);
/* Returns whether the options allow source lines for a run that is not shrunk. */
bool present_has_source(const struct options *);
/* Says that a person waits for the output of this process and its children, although that goes to files. */
void present_is_awaited(void);

#endif
