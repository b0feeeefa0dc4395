/* A student's folder, and the commands that work on it. They exit with a message if eddy cannot go on. */
#ifndef SUBMISSION_H
#define SUBMISSION_H

#include <limits.h>

#include "harness/lab/lab.h"

#define SUBMISSION_NOTES        "lab.json"          /* which lab it is, where the student stands, and the hints taken */
#define SUBMISSION_EDITOR_FLAGS "compile_flags.txt" /* for clangd, in a lab in C */
#define SUBMISSION_RESULTS      "eddy-results"      /* the folder that each run makes anew */
#define SUBMISSION_MARKS        "marks.json"        /* in that folder */
/* There, too, if the submission is confined: its first failure, for the student. */
#define SUBMISSION_PAGE     "failure.html"
#define SUBMISSION_SCENARIO "failure.scenario"

#define SUBMISSION_WARNINGS_MAX 4096 /* bytes for one stage */

/* One run of a stage. */
struct stage_run {
	const struct stage *stage; /* NULL: there is none */
	const struct run_line *line;
	uint64_t number; /* among the runs of that line, from 1 on */
	uint64_t seed;
};

/* What the processes of the stages and their parent tell each other, in memory that they share. */
struct stage_news {
	struct stage_run failed;     /* the first run that has failed */
	struct stage_run checked;    /* the last one that has failed in the checked build */
	struct stage_run shown;      /* the one for attempt_export(), ... */
	char shown_folder[PATH_MAX]; /* ... and where it, or what shrinking has left of it, is stored */
	bool is_smallest;            /* shrinking could take nothing from the run that was stored last */
	bool uses_library;           /* the node of the last stage has failed for a library that the lab forbids */
	char warnings[SUBMISSION_WARNINGS_MAX]; /* the lines of totals_warnings() for the last stage */
};

/* All texts are borrowed. NULL and 0 stand for flags that were not given. */
struct submission {
	struct arena *arena;
	const char *eddy; /* the path of this program */
	const struct lab *lab;
	const char *folder;

	const char *out;     /* the folder to create */
	const char *secret;  /* seeds are drawn from it; NULL: they are 1, 2, 3, ... */
	const char *confine; /* "sandbox", "user" or "limits" (confinement.h); NULL: the code is trusted */
	const char *node;    /* a linked program in place of the student's */
	const char *bug;     /* the number of its planted bug */
	const char *date;    /* at which simulated programs start (start_date.h); never NULL */
	bool date_given;     /* by a flag or a variable */
	const char *junit;
	bool verbose;  /* print all details of a failure, in place of its screen */
	bool runs_all; /* no stage is locked */
	int only;      /* the one stage to run */
	int limit_s;   /* real time for a stage */
	int jobs;      /* runs at a time; for a class, submissions at a time */
	int rates;     /* in place of marking: so many runs of each line `run`, to count those that fail */
	int series;    /* with it, or with `has_seed`: only this line, from 1 on */
	bool has_seed; /* that line gets one run, with `seed` */
	uint64_t seed;
	int minimise_s;            /* time for finding the cause of the first failure; 0: none is looked for */
	bool minimise_by_clock;    /* otherwise that time is counted in work (struct shrink_limits) */
	struct stage_news *shared; /* while the stages are marked; otherwise NULL */

	/* From the notes. */
	const char *noted_lab; /* a name, or a path that may begin at `folder` */
	int stuck;             /* the stage that failed last; 0: none */
	int hints[LAB_STAGES_MAX];
};

/* ---- notes.c ---- */

/* Reads the notes, and the lab that they name unless `lab` is set. In that case they may be missing. */
void submission_read_notes(struct submission *);
void submission_write_notes(const struct submission *);
/* Returns the points that a stage is worth after the hints that were taken. */
int submission_points(const struct submission *, const struct stage *);
/* Prints the next hint, with those before it. The last one needs `pay`. */
void submission_hint(struct submission *, bool pay);

/* ---- start.c ---- */

/* Creates the folder `out` with the lab's page and tasks, and the skeleton and helper of a language. */
void submission_start(struct submission *, const char *language);
/* Makes the editor's flags name this machine's headers, if the folder was created on another one. */
void submission_settle(const struct submission *);

/* ---- marks.c ---- */

/*
 * Runs the stages. Without `runs_all`, a build stage that fails locks the later build stages. Prints the marks, and
 * writes them to `out`. Returns whether none failed.
 */
bool submission_mark(struct submission *);

/*
 * Prints the screen of the failed run in a store (screen.h), or of the minimised one if there is one. Returns false,
 * and prints nothing, if neither has a screen. `is_last` says that no other screen follows.
 */
bool submission_print_screen(const struct submission *, const char *store, bool is_last);
/* Returns the title of that screen, or NULL. */
const char *submission_screen_title(const struct submission *, const char *store);

/* ---- attempt_node.c ---- */

/* Prints for each line `run` of the stage `only` how many of `rates` runs fail. Returns false if nothing could be run.
 */
bool submission_rates(const struct submission *);

#endif
