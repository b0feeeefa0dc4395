/* Runs the stages of a submission in order, and reports the marks: as a table, as JSON, and as JUnit's XML. */
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <unistd.h>

#include "attempt.h"
#include "confinement.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/lab/memory_guard.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/report/junit.h"
#include "harness/report/last_failure.h"
#include "harness/run/child/in_child.h"
#include "harness/run/outside/outside.h"
#include "harness/scenario/stored_test.h"
#include "harness/screen/closing.h"
#include "kit.h"
#include "memory.h"

#define REASON_MAX   300 /* bytes */
#define WARNINGS_MAX 5   /* of a build, below a failure */
#define DETAILS      "details.txt"
#define CAUSE        "cause.txt"
#define EXPORT       "export.txt"
#define REVIEW       "review.txt"

/* What eddy itself may use for a stage of a confined submission, since it keeps all that nodes send and store. */
#define STAGE_MEMORY_MAX   ((rlim_t)2 << 30)
#define STAGE_FILE_MAX     ((rlim_t)128 << 20)
#define CHECKED_MEMORY_MAX ((size_t)4 << 30) /* for all its nodes together */

/* Shared with the child that marks a stage. */
struct attempt {
	const struct submission *submission;
	const struct stage *stage;
	attempt_fn *fn;
	const char *output; /* the file in `out` for what it prints */
	bool is_checked;    /* it runs the checked build */
	bool passed;
	char reason[REASON_MAX];
};

/* What came of a stage. */
struct row {
	const struct stage *stage;
	enum { ROW_PASSED, ROW_FAILED, ROW_LOCKED } outcome;
	const char *reason, *details;
	const char *cause;    /* the explanation of its shrunk run; NULL: there is none */
	const char *warnings; /* of its valid runs, as lines */
	const char *review;   /* what the checked build has to say beside its result, as lines; NULL: it has not run */
	bool has_error_in_c;  /* the store ATTEMPT_CHECKED has that run */
	bool timed_out, uses_library;
	struct stage_run run; /* that has failed it */
};

struct sheet {
	int points, possible;
	int width;          /* of the longest title */
	struct row shown;   /* the first stage that failed, or else the last one that passed */
	const char *review; /* of the last stage that has one, up to the first failure */
	bool has_failed_build;
	int failures;
	struct buffer locked;
	struct value *stages;
	struct junit junit;
};

/* ---- one stage ------------------------------------------------------------------ */

/*
 * If a limit cannot be set, the machine has a lower one, and the submission is not to blame for reaching that. A
 * checked build must be able to lift the limit on data, so a guard takes its place.
 */
static void
limit_stage(bool is_checked)
{
	struct rlimit data = {STAGE_MEMORY_MAX, is_checked ? RLIM_INFINITY : STAGE_MEMORY_MAX};
	bool limited = setrlimit(RLIMIT_FSIZE, &(struct rlimit){STAGE_FILE_MAX, STAGE_FILE_MAX}) == 0;

	if (!MEMORY_WATCHED)
		limited &= setrlimit(RLIMIT_DATA, &data) == 0;
	if (limited)
		trouble_excuse_limits();
	if (is_checked)
		memory_guard_begin(CHECKED_MEMORY_MAX);
}

static int
attempt_in_child(void *arg)
{
	struct attempt *a = arg;
	const struct submission *s = a->submission;
	const int output = open(folder_path(s->arena, s->out, a->output), O_WRONLY | O_CREAT | O_TRUNC, 0666);
	const char *why;

	if (output == -1 || dup2(output, STDOUT_FILENO) == -1 || dup2(output, STDERR_FILENO) == -1)
		trouble_err("%s", s->out);
	close(output);
	if (s->confine != NULL) {
		umask(022); /* the sandbox may have a user of its own */
		limit_stage(a->is_checked);
	}
	outside_look_in(s->lab->folder);
	alarm((unsigned)s->limit_s);
	why = a->fn(s, a->stage);
	a->passed = why == NULL;
	snprintf(a->reason, sizeof(a->reason), "%s", a->passed ? "" : why);
	return 0;
}

/* What a submission wrote must not control a terminal. A reason may be cut anywhere, so it keeps only ASCII. */
static const char *
printable(struct arena *arena, const char *text, bool reason)
{
	char *copy = arena_copy(arena, text, strlen(text));

	for (unsigned char *c = (unsigned char *)copy; *c != '\0'; c++)
		if (reason ? *c < ' ' || *c > '~' : *c < ' ' && *c != '\n' && *c != '\t')
			*c = '?';
	return copy;
}

/* The run of the first failure stays in `out`. Each stage after it gets a folder of its own there. */
static struct submission
place_stage(const struct sheet *sheet, const struct submission *s, const struct stage *stage)
{
	struct submission placed = *s;

	if (sheet->failures > 0) {
		placed.out = folder_path(s->arena, s->out, arena_printf(s->arena, "stage-%d", stage->number));
		folder_create(placed.out, 0777);
		confinement_create_builds(s, folder_path(s->arena, placed.out, ATTEMPT_BUILDS));
	}
	folder_remove(folder_path(s->arena, placed.out, ATTEMPT_RUNS));
	return placed;
}

/* Loads the screen of a store's shrunk run, or else of its last one. Returns the folder of that run, or NULL. */
static const char *
load_screen(struct arena *arena, struct screen *screen, const char *store)
{
	const char *run = folder_path(arena, store, STORED_TEST_SHRUNK "/latest");

	return screen_load(screen, run) || screen_load(screen, run = folder_path(arena, store, "latest")) ? run : NULL;
}

/* Returns why a child that has ended with this status has no result. */
static const char *
end_words(const struct submission *s, int status)
{
	if (status == 128 + SIGALRM)
		return arena_printf(s->arena, "no result after %d s (--stage-limit)", s->limit_s);
	return arena_printf(s->arena, "the run ended without a verdict (status %d)", status);
}

/* A memory error fails the stage, and explains any other failure. Checks that cannot run leave a pass unproved. */
static void
review(const struct submission *s, struct row *row)
{
	const char *store = folder_path(s->arena, s->out, ATTEMPT_CHECKED), *why, *text;
	struct attempt *a = in_child_memory(sizeof(*a));
	struct screen screen = {0};
	struct buffer details = {0};
	int status;

	*a = (struct attempt){
	    .submission = s, .stage = row->stage, .fn = attempt_review, .output = REVIEW, .is_checked = true};
	status = in_child_run(attempt_in_child, a, false);
	text = folder_text(s->arena, s->out, REVIEW, &why);
	row->review = printable(s->arena, text != NULL ? text : "", false);
	folder_remove(folder_path(s->arena, s->out, REVIEW));
	row->has_error_in_c = status == 0 && !a->passed && load_screen(s->arena, &screen, store) != NULL;
	if (row->has_error_in_c || (!a->passed && row->outcome == ROW_PASSED)) {
		screen_write(&details, &screen);
		row->outcome = ROW_FAILED;
		row->reason = status == 0 ? printable(s->arena, a->reason, true) : end_words(s, status);
		row->details = printable(s->arena, words_take(s->arena, &details), false);
		row->timed_out = status == 128 + SIGALRM;
	}
	if (row->has_error_in_c)
		row->run = s->shared->checked;
	screen_free(&screen);
	in_child_free(a, sizeof(*a));
}

static struct row
run_stage(const struct sheet *sheet, const struct submission *s, const struct stage *stage)
{
	static attempt_fn *const attempts[TASKS] = {[TASK_BUILD] = attempt_build,
	    [TASK_BREAK] = attempt_break,
	    [TASK_JUDGE] = attempt_judge,
	    [TASK_REPAIR] = attempt_repair};
	const struct submission placed = place_stage(sheet, s, stage);
	struct attempt *a = in_child_memory(sizeof(*a));
	struct row row = {.stage = stage};
	const char *why, *details;
	int status;

	*a = (struct attempt){.submission = &placed, .stage = stage, .fn = attempts[stage->task], .output = DETAILS};
	status_set(STATUS_TASK, "%d point%s so far, now stage %d", sheet->points, sheet->points == 1 ? "" : "s",
	    stage->number);
	s->shared->warnings[0] = '\0';
	s->shared->uses_library = false;
	status = in_child_run(attempt_in_child, a, false);
	row.warnings = printable(s->arena, s->shared->warnings, false);
	details = folder_text(s->arena, placed.out, DETAILS, &why);
	row.details = printable(s->arena, details != NULL ? details : why, false);
	if (status == EXIT_ARGUMENTS) {
		fputs(row.details, stderr);
		errx(status, "%s/stages: stage %d cannot be run", s->lab->folder, stage->number);
	}
	row.outcome = a->passed ? ROW_PASSED : ROW_FAILED;
	row.timed_out = status == 128 + SIGALRM;
	row.reason = status == 0 ? printable(s->arena, a->reason, true) : end_words(s, status);
	row.uses_library = s->shared->uses_library;
	if (s->shared->failed.stage == stage)
		row.run = s->shared->failed;
	folder_remove(folder_path(s->arena, placed.out, ATTEMPT_CHECKED));
	if (!row.timed_out && (a->passed || sheet->failures == 0) && attempt_wants_checks(&placed, stage))
		review(&placed, &row);
	status_clear(STATUS_TASK);
	if (s->confine != NULL && placed.out != s->out)
		confinement_remove_builds(s, folder_path(s->arena, placed.out, ATTEMPT_BUILDS));
	in_child_free(a, sizeof(*a));
	return row;
}

/* ---- the sheet -------------------------------------------------------------------- */

static void
print_row(const struct submission *s, const struct sheet *sheet, const struct row *row, int points)
{
	const struct stage *stage = row->stage;
	const char *remark = row->outcome == ROW_FAILED ? row->reason
			     : s->has_seed              ? "in this one run"
			     : points < stage->points   ? "with the last hint"
							: "";

	printf("%2d %-*s %3d/%d%s%s\n", stage->number, sheet->width, stage->title, points, stage->points,
	    *remark != '\0' ? "   " : "", remark);
	for (char *rest = arena_printf(s->arena, "%s", row->warnings), *line; (line = strsep(&rest, "\n")) != NULL;)
		if (*line != '\0')
			printf("   %s\n", line);
	fflush(stdout);
}

static void
record(struct sheet *sheet, const struct submission *s, const struct row *row)
{
	static const char *const outcomes[] = {"passed", "failed", "locked"};
	static const enum junit_outcome for_junit[] = {JUNIT_PASSED, JUNIT_FAILED, JUNIT_SKIPPED};
	const struct stage *stage = row->stage;
	bool failed = row->outcome == ROW_FAILED;
	int points = row->outcome == ROW_PASSED ? submission_points(s, stage) : 0;
	struct value *map = value_collection(s->arena, VALUE_MAP);
	const char *name = arena_printf(s->arena, "%d %s", stage->number, stage->title);

	sheet->points += points;
	sheet->possible += stage->points;
	if (sheet->failures == 0)
		sheet->shown = *row;
	if (sheet->failures == 0 && row->review != NULL)
		sheet->review = row->review;
	sheet->failures += failed;
	sheet->has_failed_build |= failed && stage->task == TASK_BUILD;
	if (row->outcome == ROW_LOCKED)
		buffer_printf(&sheet->locked, "%s%s (%d)", sheet->locked.length > 0 ? ", " : "", name, stage->points);
	else
		print_row(s, sheet, row, points);
	value_put_int(s->arena, map, "stage", stage->number);
	value_put_keyword(s->arena, map, "title", value_string(s->arena, stage->title));
	value_put_keyword(s->arena, map, "outcome", value_string(s->arena, outcomes[row->outcome]));
	value_put_int(s->arena, map, "points", points);
	value_put_int(s->arena, map, "possible", stage->points);
	value_put_int(s->arena, map, "hints", s->hints[stage->number - 1]);
	if (failed)
		value_put_keyword(s->arena, map, "reason", value_string(s->arena, row->reason));
	if (row->timed_out)
		value_put_keyword(s->arena, map, "timed_out", value_bool(true));
	if (row->uses_library)
		value_put_keyword(s->arena, map, "uses_library", value_bool(true));
	value_push(s->arena, sheet->stages, map);
	junit_add(&sheet->junit, &(struct junit_case){.group = s->lab->name,
				     .name = name,
				     .outcome = for_junit[row->outcome],
				     .message = failed ? row->reason : NULL,
				     .details = failed ? row->details : row->warnings});
}

/*
 * Shrinks the first failure, which takes some seconds. Nothing of it counts for the marks. The shrunk run may have
 * other witnesses, so the row waits for it, and takes its words. With -v the original run is explained first, and gives
 * them.
 */
static void
find_cause(const struct submission *s, struct row *row)
{
	struct attempt *a = in_child_memory(sizeof(*a));
	const char *why, *text;

	*a = (struct attempt){.submission = s, .stage = row->stage, .fn = attempt_cause, .output = CAUSE};
	status_set(STATUS_TASK, "stage %d has failed", row->stage->number);
	in_child_run(attempt_in_child, a, false);
	status_clear(STATUS_TASK);
	text = folder_text(s->arena, s->out, CAUSE, &why);
	row->cause = text != NULL && *text != '\0' ? printable(s->arena, text, false) : NULL;
	if (!s->verbose && a->reason[0] != '\0' && row->cause != NULL) {
		row->reason = printable(s->arena, a->reason, true);
		row->details = row->cause;
	}
	in_child_free(a, sizeof(*a));
}

/* A flag that a screen proposes is one of `eddy sim`. So that command stays, since a lab or a challenge may refuse it.
 */
static void
shorten(struct arena *arena, struct screen *screen, const char *run)
{
	const char *replay = screen_text(arena, screen, SCREEN_REPLAY);
	const char *advice =
	    words_join(arena, screen_text(arena, screen, SCREEN_EXTENT), " ", screen_text(arena, screen, SCREEN_HINT));

	last_failure_shorten(screen, run);
	if (advice != NULL && strstr(advice, " --") != NULL && !screen_has(screen, SCREEN_REPLAY))
		screen_add(screen, SCREEN_REPLAY, replay);
}

const char *
submission_screen_title(const struct submission *s, const char *store)
{
	struct screen screen = {0};
	const char *title =
	    load_screen(s->arena, &screen, store) != NULL ? screen_text(s->arena, &screen, SCREEN_TITLE) : NULL;

	screen_free(&screen);
	return title;
}

/* It keeps its paths if another screen may follow, and for a class, which does not read it in this directory. */
bool
submission_print_screen(const struct submission *s, const char *store, bool is_last)
{
	struct screen screen = {0};
	const char *run = load_screen(s->arena, &screen, store);

	if (run == NULL)
		return false;
	if (is_last && s->confine == NULL)
		shorten(s->arena, &screen, run);
	closing_show(&screen);
	screen_free(&screen);
	return true;
}

/* Returns the path of the failure's page, or NULL if there is none. */
static const char *
export_failure(const struct submission *s, const struct row *row, const char *run)
{
	struct attempt *a = in_child_memory(sizeof(*a));

	s->shared->shown = row->run;
	snprintf(s->shared->shown_folder, sizeof(s->shared->shown_folder), "%s", run);
	*a = (struct attempt){.submission = s,
	    .stage = row->stage,
	    .fn = attempt_export,
	    .output = EXPORT,
	    .is_checked = row->has_error_in_c};
	if (row->run.stage != NULL)
		in_child_run(attempt_in_child, a, false);
	if (!a->passed)
		folder_remove(folder_path(s->arena, s->out, SUBMISSION_PAGE));
	in_child_free(a, sizeof(*a));
	return folder_has(s->arena, s->out, SUBMISSION_PAGE) ? folder_path(s->arena, s->out, SUBMISSION_PAGE) : NULL;
}

/* The student reads it on another machine, where no path or command of this one works. */
static void
print_for_student(const struct row *row, const struct submission *s, const char *store)
{
	static const enum screen_kind local[] = {SCREEN_DIAGRAM, SCREEN_LOGS, SCREEN_MISTAKES, SCREEN_AGAIN,
	    SCREEN_REPLAY, SCREEN_DEBUG, SCREEN_SHRINK, SCREEN_NEXT};
	struct screen screen = {0};
	const char *run = s->verbose ? NULL : load_screen(s->arena, &screen, store);

	for (size_t i = 0; i < sizeof(local) / sizeof(*local); i++)
		screen_remove(&screen, local[i]);
	if (run != NULL) {
		screen_add(&screen, SCREEN_DIAGRAM, export_failure(s, row, run));
		screen_add(&screen, SCREEN_REPLAY, attempt_repeat_command(s, row->stage, &row->run));
		closing_show(&screen);
	} else {
		printf("%s%sReplay   %s\n", row->details, row->cause != NULL ? row->cause : "",
		    attempt_repeat_command(s, row->stage, &row->run));
	}
	screen_free(&screen);
}

/* Prints what has come of the stage that is shown. */
static void
print_stage(const struct sheet *sheet, const struct submission *s)
{
	const char *store = folder_path(s->arena, s->out, sheet->shown.has_error_in_c ? ATTEMPT_CHECKED : ATTEMPT_RUNS);
	const char *run = folder_path(s->arena, store, "latest");

	putchar('\n');
	if (s->confine != NULL && sheet->failures > 0) {
		print_for_student(&sheet->shown, s, store);
		return;
	}
	if (!s->verbose && submission_print_screen(s, store, true))
		return;
	fputs(sheet->shown.details, stdout);
	if (folder_has(s->arena, run, "report.html"))
		printf("Diagram  %s/report.html\n", run);
	if (folder_has(s->arena, run, "node-logs"))
		printf("Logs     %s/node-logs\n", run);
	if (sheet->shown.cause != NULL)
		printf("\n%s", sheet->shown.cause);
}

/* Prints what the build of the node has found that its helper cannot run. */
static void
print_build_warnings(const struct submission *s)
{
	const char *why, *line = folder_text(s->arena, s->out, ATTEMPT_BUILDS "/node.log", &why);

	for (int count = 0; line != NULL && *line != '\0' && count < WARNINGS_MAX; line += strspn(line, "\n")) {
		const size_t length = strcspn(line, "\n");

		if (strncmp(line, KIT_WARNING, strlen(KIT_WARNING)) == 0)
			printf("%s%s\n", count++ == 0 ? "\n" : "",
			    printable(s->arena, arena_copy(s->arena, line, length), false));
		line += length;
	}
}

/* Sets the last lines, unless all has passed without a screen. */
static void
close_marks(const struct sheet *sheet, const struct submission *s)
{
	const struct stage *stage = sheet->shown.stage;
	struct screen_verdict verdict = {.mood = SCREEN_BAD, .word = "FAILED", .rest = ""};

	if (stage == NULL || (sheet->failures == 0 && !closing_has_next()))
		return;
	if (sheet->failures == 0)
		verdict = (struct screen_verdict){.mood = SCREEN_GOOD, .word = "PASSED", .rest = ""};
	verdict.subject = arena_printf(s->arena, "Stage %d (%s)", stage->number, stage->title);
	closing_set_verdict(&verdict);
	if (sheet->failures > 0 && !closing_has_next())
		closing_set_finding(sheet->shown.reason,
		    s->confine == NULL && s->node == NULL
			? arena_printf(s->arena, "eddy lab --stage %d (only this stage)", stage->number)
			: NULL);
}

static void
print_end(struct sheet *sheet, const struct submission *s)
{
	if (sheet->locked.length > 0)
		printf("   locked: %s\n   A grader also runs these. To run them yourself: eddy lab --all\n",
		    buffer_string(&sheet->locked));
	if (sheet->failures > 1)
		printf("\nThe details below are for stage %d. For another stage: eddy lab --stage N\n",
		    sheet->shown.stage->number);
	if (sheet->failures > 0 || s->only > 0)
		print_stage(sheet, s);
	if (sheet->review != NULL && *sheet->review != '\0')
		printf("\n%s", sheet->review);
	if (sheet->has_failed_build)
		print_build_warnings(s);
	close_marks(sheet, s);
	closing_printf("\n%d of %d points.%s\n", sheet->points, sheet->possible,
	    sheet->failures > 0 && s->confine == NULL && s->node == NULL && sheet->shown.stage->hint_count > 0
		? " For a hint: eddy lab hint"
		: "");
}

static void
save(struct sheet *sheet, const struct submission *s)
{
	struct value *marks = value_collection(s->arena, VALUE_MAP);
	struct buffer text = {0};

	value_put_int(s->arena, marks, "points", sheet->points);
	value_put_int(s->arena, marks, "possible", sheet->possible);
	value_put_keyword(s->arena, marks, "reason", value_string(s->arena, sheet->shown.reason));
	value_put_keyword(s->arena, marks, "stages", sheet->stages);
	value_put_keyword(s->arena, marks, "date", value_string(s->arena, s->date));
	json_write(&text, marks);
	buffer_append_char(&text, '\n');
	folder_write(s->arena, s->out, SUBMISSION_MARKS, buffer_string(&text));
	buffer_free(&text);
	if (!junit_save(&sheet->junit, "eddy lab", s->junit))
		exit(EXIT_CRASH);
}

bool
submission_mark(struct submission *s)
{
	struct sheet sheet = {
	    .shown = {.reason = "", .details = ""}, .stages = value_collection(s->arena, VALUE_VECTOR)};
	const struct stage *stage, *end = s->lab->stages + s->lab->stage_count;
	const char *builds = folder_path(s->arena, s->out, ATTEMPT_BUILDS);

	folder_create(s->out, 0777);
	confinement_create_builds(s, builds);
	s->shared = in_child_memory(sizeof(*s->shared));
	for (stage = s->lab->stages; stage < end; stage++)
		sheet.width = MAX(sheet.width, (int)strlen(stage->title));
	for (stage = s->lab->stages; stage < end; stage++) {
		struct row row = {.stage = stage, .outcome = ROW_LOCKED};

		if ((s->only > 0 && stage->number != s->only) || (s->node != NULL && stage->task != TASK_BUILD))
			continue;
		if (s->runs_all || !sheet.has_failed_build || stage->task != TASK_BUILD)
			row = run_stage(&sheet, s, stage);
		if (s->minimise_s > 0 && sheet.failures == 0 && s->shared->failed.stage == stage &&
		    !row.has_error_in_c && !s->shared->is_smallest)
			find_cause(s, &row);
		record(&sheet, s, &row);
	}
	print_end(&sheet, s);
	save(&sheet, s);
	if (s->confine != NULL)
		confinement_remove_builds(s, builds);
	buffer_free(&sheet.locked);
	in_child_free(s->shared, sizeof(*s->shared));
	s->shared = NULL;
	s->stuck = sheet.failures > 0 ? sheet.shown.stage->number : 0;
	return sheet.failures == 0;
}
