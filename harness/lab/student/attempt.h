/*
 * Marks one stage. It happens in a child process, so a crash or a hang ends only that, and nothing needs to be freed.
 *
 * Functions here return NULL if all is well, and otherwise one line that says why the stage fails. They print the
 * details on stdout. If the lab itself has a mistake, they exit with EXIT_ARGUMENTS.
 */
#ifndef ATTEMPT_H
#define ATTEMPT_H

#include "harness/options/options.h"
#include "harness/present/checked_run.h"
#include "harness/report/record.h"
#include "harness/run/run.h"
#include "harness/screen/screen.h"
#include "harness/shell/shell_words.h"
#include "kit.h"

#define ATTEMPT_RUNS    "runs"    /* the store, in the folder `out`; it has only the last run */
#define ATTEMPT_BUILDS  "build"   /* there, too: a folder for each program */
#define ATTEMPT_CHECKED "checked" /* there, too: the store of a run with an error in C, if there is one */

/* One for each kind of task: attempt_node.c, attempt_break.c and attempt_judge.c. */
typedef const char *attempt_fn(const struct submission *, const struct stage *);
attempt_fn attempt_build, attempt_repair, attempt_break, attempt_judge;
/*
 * Shrinks the submission's failed run, which is of this stage, and prints its explanation. Returns the reason as that
 * explanation has it, or NULL if there is none.
 */
attempt_fn attempt_cause;
/* Tries this stage on the checked build of a program in C (c_review.h). It prints only warnings. */
attempt_fn attempt_review;

/* ---- attempt_program.c ---- */

/*
 * Builds the student's program for this stage, unless an earlier stage has. Adds the flags of eddy sim that run it to
 * `words`, ending with "--" and its first arguments.
 */
const char *attempt_program(const struct submission *, const struct stage *, struct shell_words *words);
/* Returns whether the stage's program has been built, and its language has a checked build. */
bool attempt_wants_checks(const struct submission *, const struct stage *);
/* Does attempt_program() for that build. Returns false if it fails, or has no AddressSanitizer. */
bool attempt_checked_program(const struct submission *, const struct stage *, struct shell_words *words);
/* Makes that build, if it may run unconfined, so that the replay of a failure watches code that is not optimised. */
void attempt_prepare_replay(const struct submission *, const struct stage *);
/* Returns the path of the plain build, or NULL in a class, where no compiler may see the source outside its sandbox. */
const char *attempt_trusted_program(const struct submission *, const struct stage *);
/* Checks that the program to repair differs from the lab's in few lines. */
const char *attempt_changes(const struct submission *, const struct stage *);

/* ---- attempt_export.c ---- */

/*
 * Writes SUBMISSION_PAGE for the run that is shown of a confined submission, and SUBMISSION_SCENARIO if it was shrunk.
 * Neither needs another file, nor names a path of this machine.
 */
attempt_fn attempt_export;
/* Returns the command that repeats a failure in the student's own folder. The run's stage is NULL if no run has failed.
 */
const char *attempt_repeat_command(const struct submission *, const struct stage *, const struct stage_run *);

/* ---- attempt_break.c ---- */

#define ATTEMPT_BUILT ".built" /* follows the name of a source that a handed-out lab has only as a program */

/* Returns whether the lab's folder has this program of a break stage, as a source or built. */
bool attempt_lab_has(const struct lab *, struct arena *, const char *name);
/* Builds such a source in a folder with an absolute path, unless that exists. Returns the path of the program. */
const char *attempt_build_own(const struct submission *, const struct language *, const char *name, const char *folder);

/* ---- attempt_run.c ---- */

/* Adds the flags of eddy sim for a line `run`, with its budgets. They forbid each service for which it has none. */
void attempt_add_flags(struct shell_words *, const struct test_case *line);
/* Parses the flags of a stage. */
void attempt_options(struct options *, enum command, struct shell_words *);
/* Exits if the workload, which may be NULL, has broken down: that is the lab's mistake, and must cost no points. */
void attempt_check_workload(const struct workload *);
/* Does one run, and neither stores nor explains it. */
void attempt_try(struct test_options, struct record *);
/* Does one run, stores it, and explains it if it fails. *verdict is unknown after a crash. */
const char *attempt_run(const struct submission *, const struct stage *, struct options *, enum verdict *verdict);

/* ---- attempt_series.c ---- */

/*
 * Does the runs of one line `run`, until one fails. `program` is from attempt_program(). The runs go on several
 * processors, but the outcome is that of running them in order.
 */
const char *attempt_series(
    const struct submission *, const struct stage *, const struct run_line *, const struct shell_words *program);
/* What attempt_cause() does, once it has the program. */
void attempt_minimise(const struct submission *, const struct shell_words *program);
/* Reviews the run of the line that has failed, or else its first. */
enum checked_outcome attempt_review_series(
    const struct submission *, const struct stage *, const struct run_line *, const struct shell_words *checked);
/* Does `rates` runs of the line, whatever comes of them, and prints how many have failed. */
void attempt_rate(
    const struct submission *, const struct stage *, const struct run_line *, const struct shell_words *program);

#endif
