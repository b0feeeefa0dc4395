/* Chooses the challenges, marks a program on them, and says what further tests find. */
#include <sys/file.h>
#include <sys/stat.h>

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/c_review.h"
#include "harness/options/checked_options.h"
#include "harness/report/junit.h"
#include "harness/run/machine_stalls.h"
#include "harness/screen/closing.h"
#include "harness/vtime/vtime.h"
#include "launcher.h"

struct marking {
	const struct entrant *entrant;
	struct arena *arena;
	const char *out;
	const char *not_simulated; /* why all runs are in real time; NULL: they need not be */
	bool is_checked;           /* the program is in C, and has a checked build */
	const char *warnings;      /* of that build and of the compiler, after a failure */
	struct junit junit;
	const struct glomers *glomers;
	bool locked[GLOMERS_CHALLENGES_MAX];
};

/* What has come of a challenge. */
struct mark {
	struct glomers_run runs[GLOMERS_TESTS_MAX]; /* up to the first that is not valid */
	int count;
	struct glomers_run ours; /* without a folder if our node has not run yet */
	bool valid;              /* all runs are */
	bool lacks_verdict;      /* the last run has reached the limit on messages, or has not started the program */
	bool at_a_glance;        /* it has failed in its first seconds */
	const char *why;         /* it has failed; NULL: it has passed */
};

/* Two markings of a challenge in one folder would read each other's results. The lock ends with the process. */
static void
lock(struct marking *m, const struct challenge *challenge)
{
	bool *locked = &m->locked[challenge - m->glomers->challenges];
	int file;

	if (*locked)
		return;
	*locked = true;
	file = open(arena_printf(m->arena, "%s/.%s-lock", m->out, challenge->name), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
	if (file == -1 || flock(file, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK)
		return;
	warnx("waiting for another eddy that tests challenge %s in %s; --out DIR avoids that", challenge->name, m->out);
	(void)flock(file, LOCK_EX);
}

static const char *
folder_for(const struct marking *m, const struct challenge *challenge, const char *what, int index)
{
	return arena_printf(m->arena, "%s/%s-%s%.0d", m->out, challenge->name, what, index > 0 ? index + 1 : 0);
}

/* `spared` is the folder of a run that has been explained, or NULL. */
static void
trim(const struct marking *m, const struct challenge *challenge, const char *spared)
{
	glomers_trim(m->arena, m->out, arena_printf(m->arena, "%s-", challenge->name), spared);
}

/* ---- the mark ------------------------------------------------------------------------ */

static const char *
outcome_words(struct arena *arena, const struct challenge_test *trial, const struct glomers_run *run)
{
	return arena_printf(arena, "the test %s%s%s", trial->title, *trial->title != '\0' ? " " : "",
	    glomers_verdict_words(arena, trial, run));
}

/* Fills in all runs that the simulation can give. */
static void
simulate(const struct marking *m, const struct challenge *challenge, bool with_ours, struct mark *mark)
{
	const char *folders[GLOMERS_TESTS_MAX + 2] = {0};
	struct glomers_run runs[GLOMERS_TESTS_MAX + 1] = {0};

	for (int i = 0; i < challenge->mark_count; i++)
		folders[i] = folder_for(m, challenge, "test", i);
	if (with_ours)
		folders[challenge->mark_count] = folder_for(m, challenge, "ours", 0);
	mark->at_a_glance =
	    challenge->glance_s != NULL &&
	    glomers_run_glance(&mark->runs[0], m->entrant, challenge->marks[0].run, challenge->glance_s, folders[0]);
	if (mark->at_a_glance)
		return;
	glomers_run_together(runs, m->entrant, challenge, folders);
	memcpy(mark->runs, runs, (size_t)challenge->mark_count * sizeof(*runs));
	mark->ours = runs[challenge->mark_count];
}

/* The simulations come first, side by side. A run in real time then has the machine to itself. */
static struct mark
mark_challenge(struct marking *m, const struct challenge *challenge, bool with_ours)
{
	const char *not_simulated = m->not_simulated;
	struct mark mark = {.valid = true};

	lock(m, challenge);
	if (not_simulated == NULL)
		simulate(m, challenge, with_ours, &mark);
	for (; mark.why == NULL && mark.count < challenge->mark_count; mark.count++) {
		const struct challenge_test *trial = &challenge->marks[mark.count];
		struct glomers_run *run = &mark.runs[mark.count];

		if (run->folder == NULL)
			*run = glomers_run_once(
			    m->entrant, trial->run, folder_for(m, challenge, "test", mark.count), not_simulated);
		else
			*run = glomers_run_settle(m->entrant, trial->run, run);
		not_simulated = run->not_simulated;
		mark.valid = run->results != NULL && run->status == 0;
		mark.lacks_verdict = glomers_lacks_verdict(trial, run) || launcher_has_failed(m->entrant, run);
		mark.why = mark.valid ? glomers_missed(m->arena, trial->run, run->results)
				      : outcome_words(m->arena, trial, run);
	}
	junit_add(&m->junit, &(struct junit_case){.group = GLOMERS_NAME,
				 .name = arena_printf(m->arena, "%s %s", challenge->name, challenge->title),
				 .outcome = mark.why == NULL     ? JUNIT_PASSED
					    : mark.lacks_verdict ? JUNIT_ERROR
								 : JUNIT_FAILED,
				 .message = mark.why,
				 .details = mark.why != NULL ? mark.runs[mark.count - 1].output : NULL});
	return mark;
}

/* Returns what the runs have found beside the result. */
static struct ranked_list
findings_of(struct arena *arena, const struct mark *mark)
{
	struct ranked_list list = {0};

	if (!mark->valid)
		return findings_beside_failure(arena, mark->runs[mark->count - 1].results);
	for (int i = 0; i < mark->count; i++)
		ranks_collect(&list, arena, mark->runs[i].results);
	return list;
}

/* Prints the screen of a run that has failed, or with -v all that it has printed. */
static void
print_failure(const struct marking *m, const struct glomers_run *run)
{
	const struct submission *s = m->entrant->submission;

	putchar('\n');
	if (!s->verbose && submission_print_screen(s, run->folder, true))
		return;
	fputs(run->output, stdout);
	closing_set_finding(submission_screen_title(s, run->folder), run->again);
}

/* The screen of a run with too many messages does not know the challenge's bound, so the last lines must tell it. */
static void
print_failed_mark(const struct marking *m, const struct mark *mark)
{
	const struct glomers_run *last = &mark->runs[mark->count - 1];

	print_failure(m, last);
	if (glomers_has_too_many_messages(last) && !mark->lacks_verdict)
		closing_set_finding(mark->why, NULL);
}

static const char *
subject_of(struct arena *arena, const struct challenge *challenge)
{
	return arena_printf(arena, "Challenge %s (%s)", challenge->name, challenge->title);
}

/* Sets the verdict of the last lines for a challenge that is passed, although something is wrong. */
static void
close_as_passed(const struct marking *m, const struct challenge *challenge, const char *but)
{
	closing_set_verdict(&(struct screen_verdict){subject_of(m->arena, challenge), SCREEN_DOUBTFUL, "PASSED", but});
}

/* ---- further tests --------------------------------------------------------------------- */

/*
 * Tries the last test of a challenge on the checked build. Returns the folder of a run with an error in C, or NULL.
 * The warnings of a failure are kept for the end of the screen.
 */
static const char *
review(struct marking *m, const struct challenge *challenge, const struct mark *mark, const char *indent)
{
	const char *folder = folder_for(m, challenge, "checked", 0);
	const struct glomers_run *last = &mark->runs[mark->count - 1];
	const bool has_failed = !mark->valid && !last->timed_out && !glomers_has_too_many_messages(last);
	bool found;

	if (!m->is_checked)
		return NULL;
	checked_run_begin(NULL);
	found = glomers_run_review(m->entrant, challenge->marks[mark->count - 1].run, has_failed ? last : NULL, folder);
	if (found || !mark->valid) {
		m->warnings = checked_run_warnings(m->arena, "Warning: ", m->entrant->bin, true);
		return found ? folder : NULL;
	}
	printf("%s%s", indent, checked_run_count_words(m->arena));
	fputs(checked_run_warnings(m->arena, arena_printf(m->arena, "%sWarning: ", indent), NULL, false), stdout);
	return NULL;
}

static int64_t
summary_number(const struct glomers_run *run, const char *key)
{
	const struct value *number = value_get(run->results, key);

	return number != NULL && number->type == VALUE_INT ? number->integer : 0;
}

/* Returns whether the search has found a run that fails. */
static bool
print_search(
    const struct marking *m, const struct challenge_test *trial, const struct glomers_run *run, const char *known)
{
	bool found = run->results != NULL && summary_number(run, "failures") > 0;

	printf("  %s: ", trial->title);
	if (found)
		printf("run %" PRId64 " fails\n", summary_number(run, "runs"));
	else if (run->results != NULL && run->status == 0)
		printf("nothing %sfound in %" PRId64 " run%s\n", known != NULL ? "more severe " : "",
		    summary_number(run, "runs"), summary_number(run, "runs") == 1 ? "" : "s");
	else if (run->results != NULL && summary_number(run, "runs") == 0 &&
		 summary_number(run, "too_many_messages") == 0)
		puts("no run has finished in time. --search gives it more.");
	else if (run->results != NULL && summary_number(run, "cut_short") > 0)
		printf("no result, since runs had too many messages; see %s/output.txt\n", run->folder);
	else
		printf("no result; see %s/output.txt\n", run->folder);
	if (m->entrant->submission->verbose)
		printf("    %s\n", run->command);
	return found;
}

/* Returns whether a search is for this program. One with --race-detector needs a build of its own. */
static bool
prepare_search(const struct entrant *e, const struct challenge_test *trial)
{
	int status;

	if (!glomers_has_flag(trial->run, "--race-detector"))
		return true;
	if (!bin_source_has_race_detector(e->bin))
		return false;
	if ((status = bin_source_build(e->bin, BIN_RACE_DETECTOR, !e->submission->verbose)) == 128 + SIGINT)
		exit(status);
	if (status != 0)
		printf("  %s: skipped, since that build fails here; -v shows why\n", trial->title);
	return status == 0;
}

/* How far the further tests have come. */
struct searching {
	struct ranked_list listed; /* the findings that are on the screen already */
	struct ranked known;       /* the gravest finding so far; it has no kind at first */
	struct glomers_run shown;  /* the search that is to be explained; without a folder: none */
	enum gravity gravity;      /* of what that has found */
	struct glomers_run race;   /* the search that has found a data race, likewise */
	int done;
};

/*
 * Repeats a search until it finds nothing graver. Returns false after a failure of the first rank. A data race is none,
 * since it may do no harm.
 */
static bool
search_on(
    const struct marking *m, const struct challenge *challenge, const struct challenge_test *trial, struct searching *s)
{
	do {
		struct glomers_run run;

		fflush(stdout);
		run = glomers_run_search(
		    m->entrant, trial->run, s->known.kind, folder_for(m, challenge, "search", s->done++));
		if (!print_search(m, trial, &run, s->known.kind))
			return true;
		if (glomers_has_found_race(m->arena, &run)) {
			printf("    Found: a data race.\n    Explain it: %s\n", run.command);
			s->race = run;
			return true;
		}
		s->known = glomers_failure_of_search(m->arena, &run);
		if (!trial->is_beyond || (s->shown.folder == NULL && s->race.folder == NULL)) {
			s->shown = run;
			s->gravity = s->known.gravity;
		}
		if (s->known.gravity > GRAVITY_FAILURE && ranks_has(&s->listed, s->known.kind))
			printf("    That is the finding %s again.\n", s->known.kind);
		else if (s->known.gravity > GRAVITY_FAILURE)
			printf("    Found: %s.\n    Explain it: %s\n", s->known.title, run.command);
		else if (s->shown.folder != run.folder)
			printf("    Explain it: %s\n", run.command);
	} while (s->known.gravity > GRAVITY_FAILURE);
	return false;
}

/*
 * A broken promise is explained before a data race, and a race before anything slighter. If only the challenge's own
 * run has broken one, that run is repeated to show it.
 */
static void
weigh_race(const struct marking *m, const struct challenge *challenge, const struct mark *mark, struct searching *s)
{
	const struct ranked *own = s->listed.count > 0 ? &s->listed.items[0] : NULL;
	const struct glomers_run *run;

	if (s->shown.folder != NULL && s->gravity < GRAVITY_SLIGHT)
		return;
	s->shown = s->race;
	s->gravity = GRAVITY_FAILURE;
	if (own != NULL && own->gravity < GRAVITY_SLIGHT &&
	    (run = glomers_run_with(m->arena, own, mark->runs, mark->count)) != NULL) {
		const struct glomers_run again = glomers_run_failing_on(m->entrant,
		    challenge->marks[run - mark->runs].run, own->kind, folder_for(m, challenge, "search", s->done++));

		if (again.status == verdict_exit_status(VERDICT_INVALID)) {
			s->shown = again;
			s->gravity = own->gravity;
		}
	}
}

/*
 * Does the further tests, each with all jobs. Returns the search with the gravest failure, which has no folder if there
 * is none. If the challenge's own run `is_explained`, only one of the first rank can be graver.
 */
static struct glomers_run
search(const struct marking *m, const struct challenge *challenge, const struct mark *mark, bool is_explained)
{
	struct searching s = {.listed = findings_of(m->arena, mark)};

	if (s.listed.count > 0 && s.listed.items[0].gravity == GRAVITY_CUT_OFF) /* nothing is graver */
		return s.shown;
	if (mark->runs[mark->count - 1].not_simulated != NULL) {
		puts("\nThere are no further tests, since they need the simulation.");
		return s.shown;
	}
	if (m->is_checked)
		unsetenv(NODE_SOURCE_CHECKED_VARIABLE);
	puts("\nFurther tests (they do not affect the result):");
	for (const struct challenge_test *trial = challenge->searches;
	     trial < challenge->searches + challenge->search_count; trial++)
		if (prepare_search(m->entrant, trial) && !search_on(m, challenge, trial, &s))
			break;
	if (s.race.folder != NULL)
		weigh_race(m, challenge, mark, &s);
	if (is_explained && s.gravity > GRAVITY_FAILURE)
		return (struct glomers_run){0};
	return s.shown;
}

static void
print_further_failure(const struct marking *m, const struct challenge *challenge, const struct glomers_run *run)
{
	closing_go_on();
	closing_begin_window();
	print_failure(m, run);
	close_as_passed(m, challenge, ", but a further test has failed");
	if (screen_window_height(stdout) == 0) /* for scripts */
		closing_printf(
		    "Challenge %s is passed, but a further test has found the failure above.\n", challenge->name);
}

/* ---- one challenge, or several ----------------------------------------------------------- */

/* Returns the verdict on a challenge that is not passed. */
static struct screen_verdict
verdict_of_failure(struct arena *arena, const struct challenge *challenge, const struct mark *mark)
{
	const char *subject = subject_of(arena, challenge), *title = challenge->marks[mark->count - 1].title,
		   *rest = "";

	if (mark->lacks_verdict)
		return (struct screen_verdict){subject, SCREEN_DOUBTFUL, "NO VERDICT", ""};
	if (mark->at_a_glance)
		rest = arena_printf(arena, " in the first %s s of the test", challenge->glance_s);
	else if (*title != '\0')
		rest = arena_printf(arena, " in the test %s", title);
	return (struct screen_verdict){subject, SCREEN_BAD, "FAILED", rest};
}

/* Sets the last lines for such a challenge. A screen replaces the finding and the command. */
static void
close_as_failed(const struct marking *m, const struct challenge *challenge, const struct mark *mark)
{
	const struct screen_verdict verdict = verdict_of_failure(m->arena, challenge, mark);

	closing_set_verdict(&verdict);
	closing_set_finding(mark->why, mark->runs[mark->count - 1].again);
}

static void
print_verdict(const struct marking *m, const struct challenge *challenge, const struct mark *mark)
{
	const char *subject = subject_of(m->arena, challenge);
	const char *not_simulated = mark->runs[mark->count - 1].not_simulated;
	const struct ranked_list list = findings_of(m->arena, mark);
	const bool has_but = mark->why == NULL && list.count > 0 && list.items[0].gravity < GRAVITY_NOTE;

	if (mark->why != NULL) {
		const struct screen_verdict verdict = verdict_of_failure(m->arena, challenge, mark);

		screen_print_verdict(subject, verdict.mood, verdict.word, verdict.rest, stdout);
		close_as_failed(m, challenge, mark);
	} else if (has_but) {
		screen_print_verdict(subject, SCREEN_DOUBTFUL, "PASSED",
		    arena_printf(m->arena, ", but %s.", list.items[0].title), stdout);
		close_as_passed(m, challenge, ", with a warning");
		closing_set_finding(
		    list.items[0].title, glomers_explain_command(m->arena, &list.items[0], mark->runs, mark->count));
	} else {
		screen_print_verdict(subject, SCREEN_GOOD, "PASSED", "", stdout);
	}
	for (size_t i = 0; mark->valid && i < list.count; i++) {
		if (i > 0 || !has_but)
			glomers_print_finding(&list.items[i], "");
		glomers_print_explain(m->arena, &list.items[i], mark->runs, mark->count);
	}
	if (not_simulated != NULL)
		printf("It ran in real time, since %s.\n", not_simulated);
	for (int i = 0; m->entrant->submission->verbose && i < mark->count; i++)
		printf("T%s: %s\n", outcome_words(m->arena, &challenge->marks[i], &mark->runs[i]) + 1,
		    mark->runs[i].command);
}

/* Lists what a run has found beside the failure that has been explained. */
static void
print_lesser(const struct marking *m, const struct mark *mark)
{
	const struct ranked_list list = findings_of(m->arena, mark);

	for (size_t i = 0; i < list.count; i++) {
		glomers_print_finding(&list.items[i], i == 0 ? "\n" : "");
		glomers_print_explain(m->arena, &list.items[i], &mark->runs[mark->count - 1], 1);
	}
}

/* `ours` are the figures of our node from an earlier marking, or NULL. */
static void
print_figures(
    const struct marking *m, const struct challenge *challenge, const struct mark *mark, const struct value *ours)
{
	const char *folder = folder_for(m, challenge, "ours", 0);

	if (ours == NULL) {
		const struct glomers_run run =
		    mark->ours.folder != NULL ? mark->ours : glomers_run_ours(m->entrant, challenge, folder);

		ours = glomers_ours_keep(m->entrant->submission, challenge, &run);
	}
	putchar('\n');
	if (ours != NULL)
		glomers_figures(m->arena, challenge, glomers_figures_of(m->arena, &mark->runs[0]), ours);
	else
		printf("  There are no figures of our node: see %s/output.txt\n", folder);
	if (mark->why == NULL && challenge->note != NULL)
		printf("  %s\n", challenge->note);
	if (mark->why == NULL && mark->runs[0].not_simulated == NULL)
		puts("  Yours was simulated, too: computing takes no time, and threads hardly race. For real time add "
		     "--real.");
}

static void
print_paths(const struct challenge *challenge, const struct mark *mark)
{
	printf("\nDiagram  %s/latest/report.html", mark->runs[0].folder);
	if (mark->why == NULL)
		printf(" is written on request: %s", mark->runs[0].again);
	putchar('\n');
	if (mark->why == NULL && challenge->shows_costs)
		printf("Costs    after that command, all of them with their lines: eddy why %s/latest\n",
		    mark->runs[0].folder);
}

/* Prints a screen of glomers_explain(), unless it is empty, and frees it. */
static void
print_explanation(struct screen *screen)
{
	if (screen_has(screen, SCREEN_TITLE)) {
		closing_go_on();
		putchar('\n');
		closing_show(screen);
	}
	screen_free(screen);
}

/*
 * Prints the rest for a challenge whose runs are all valid. A terminal shows the end of the output. So there the
 * explanation of a missed bound or a silent node comes behind the figures and the further tests.
 */
static void
print_valid(
    const struct marking *m, const struct challenge *challenge, const struct mark *mark, const struct value *ours)
{
	const char *explained = NULL; /* the folder of that run */
	struct glomers_run further = {0};
	struct screen screen = {0};

	for (int i = mark->count; i-- > 0 && explained == NULL;) {
		if (glomers_explain(m->arena, challenge->marks[i].run, &mark->runs[i], &screen))
			explained = mark->runs[i].folder;
		if (explained == NULL || screen_window_height(stdout) == 0)
			print_explanation(&screen);
	}
	closing_go_on();
	fflush(stdout);
	if (mark->why == NULL)
		glomers_costs(m->arena, challenge, &mark->runs[0]);
	print_figures(m, challenge, mark, ours);
	if (!screen_has(&screen, SCREEN_NEXT)) /* that leads to the diagram, too */
		print_paths(challenge, mark);
	if (mark->why == NULL && m->entrant->search_s > 0)
		further = search(m, challenge, mark, explained != NULL);
	if (screen_has(&screen, SCREEN_TITLE))
		closing_begin_window();
	print_explanation(&screen);
	if (explained != NULL && mark->why == NULL)
		close_as_passed(m, challenge, ", with a warning");
	if (further.folder != NULL) {
		print_further_failure(m, challenge, &further);
		explained = further.folder;
	}
	if (mark->why == NULL)
		trim(m, challenge, explained != NULL ? explained : mark->runs[0].hung);
}

static bool
mark_one(struct marking *m, const struct challenge *challenge)
{
	const struct value *ours =
	    glomers_ours_recall(m->entrant->submission, challenge, folder_for(m, challenge, "ours", 0));
	const struct mark mark = mark_challenge(m, challenge, ours == NULL);
	const struct glomers_run *last = &mark.runs[mark.count - 1];
	const char *found;

	print_verdict(m, challenge, &mark);
	if (last->timed_out || glomers_has_too_many_messages(last))
		printf("T%s.\n", mark.why + 1);
	if (launcher_has_failed(m->entrant, last))
		puts("The program may never have run. Nodes start in another directory, so name its built file.");
	if ((found = review(m, challenge, &mark, "")) != NULL) {
		c_review_print(m->entrant->submission, found);
		if (mark.why == NULL)
			close_as_passed(m, challenge, C_REVIEW_BUT);
		return mark.why == NULL;
	}
	for (int i = 0; i < mark.count; i++) {
		if (mark.runs[i].hung == NULL)
			continue;
		puts("\nIn the simulation:");
		submission_print_screen(m->entrant->submission, mark.runs[i].hung, false);
		puts("\nIn real time:");
		if (mark.why == NULL)
			close_as_passed(m, challenge, " in real time, but not in the simulation");
	}
	if (!mark.valid) {
		print_failed_mark(m, &mark);
		print_lesser(m, &mark);
		return false;
	}
	print_valid(m, challenge, &mark, ours);
	return mark.why == NULL;
}

static void
print_stalls(struct arena *arena, const struct glomers_run *run)
{
	const struct machine_stalls stalls = machine_stalls_read(folder_path(arena, run->folder, "latest"));

	if (stalls.count > 0)
		printf("    %s\n", machine_stalls_words(arena, stalls));
}

/* `error_in_c` is the folder of a run that has one, or NULL. */
static void
print_one_of_several(
    const struct marking *m, const struct challenge *challenge, const struct mark *mark, const char *error_in_c)
{
	if (mark->why != NULL)
		close_as_failed(m, challenge, mark);
	else
		close_as_passed(m, challenge, C_REVIEW_BUT);
	if (error_in_c != NULL)
		c_review_print(m->entrant->submission, error_in_c);
	else
		print_failed_mark(m, mark);
}

/* A test that is not valid ends the challenges of its workload. A missed bound does not: the next has other bounds. */
static bool
mark_several(struct marking *m, const struct challenge *const *chosen)
{
	const struct challenge *broken = NULL, *failed = NULL;
	const struct challenge *shown =
	    NULL; /* the one with `error_in_c`, or else the first with a run that is not valid */
	struct mark shown_mark = {0};
	const char *obstacle = "";     /* what is the matter with `broken` */
	const char *error_in_c = NULL; /* the folder of the first run that has one */
	int passed = 0, count = 0;

	for (; chosen[count] != NULL; count++) {
		const struct challenge *challenge = chosen[count];
		struct ranked_list findings;
		struct mark mark;

		fflush(stdout);
		if (broken != NULL && broken->probe == challenge->probe) {
			printf("%-3s %-32s not tried, since %s %s\n", challenge->name, challenge->title, broken->name,
			    obstacle);
			junit_add(
			    &m->junit, &(struct junit_case){.group = GLOMERS_NAME,
					   .name = arena_printf(m->arena, "%s %s", challenge->name, challenge->title),
					   .outcome = JUNIT_SKIPPED});
			continue;
		}
		mark = mark_challenge(m, challenge, false);
		if (mark.why == NULL)
			trim(m, challenge, NULL);
		passed += mark.why == NULL;
		broken = mark.valid ? NULL : challenge;
		obstacle = mark.lacks_verdict ? "has no verdict" : "fails";
		printf("%-3s %-32s ", challenge->name, challenge->title);
		printf("%s%s\n", mark.why == NULL ? "passed" : "not passed: ", mark.why == NULL ? "" : mark.why);
		if (mark.runs[mark.count - 1].not_simulated != NULL)
			printf("    It ran in real time, since %s.\n", mark.runs[mark.count - 1].not_simulated);
		if (mark.valid && mark.why != NULL) /* a missed bound gets no screen here */
			print_stalls(m->arena, &mark.runs[mark.count - 1]);
		findings = findings_of(m->arena, &mark);
		for (size_t i = 0; i < findings.count; i++)
			glomers_print_finding(&findings.items[i], "    ");
		if (error_in_c == NULL &&
		    ((error_in_c = review(m, challenge, &mark, "    ")) != NULL || (!mark.valid && shown == NULL))) {
			shown = challenge;
			shown_mark = mark;
		}
		if (mark.why != NULL && failed == NULL) {
			failed = challenge;
			close_as_failed(m, challenge, &mark);
		}
	}
	if (shown != NULL)
		print_one_of_several(m, shown, &shown_mark, error_in_c);
	closing_printf(
	    "\n%d of %d challenges passed. For the figures and further tests of one, name it alone: eddy " GLOMERS_NAME
	    " %s ...\n",
	    passed, count, (failed != NULL ? failed : chosen[count - 1])->name);
	return passed == count;
}

/* ---- choosing challenges ------------------------------------------------------------------ */

/* "3" stands for 3a, 3b, ... */
static void
choose_named(struct arena *arena, const struct glomers *glomers, const char *stage, const struct challenge **chosen)
{
	const char *names = "";
	int count = 0;

	for (const struct challenge *c = glomers->challenges; c < glomers->challenges + glomers->count; c++) {
		size_t digits = strspn(c->name, "0123456789");

		if (strcasecmp(c->name, stage) == 0 ||
		    (strlen(stage) == digits && strncmp(c->name, stage, digits) == 0))
			chosen[count++] = c;
		names = arena_printf(arena, "%s %s", names, c->name);
	}
	if (count == 0)
		errx(EXIT_ARGUMENTS, "there is no challenge '%s': name one of%s", stage, names);
}

/* Tries a second of each workload. Returns whether the program knows any. */
static bool
choose_known(
    struct marking *m, const struct glomers *glomers, const char *not_simulated, const struct challenge **chosen)
{
	bool known = false;
	int count = 0;

	for (const struct challenge *c = glomers->challenges; c < glomers->challenges + glomers->count; c++) {
		if (c == glomers->challenges || c->probe != c[-1].probe) {
			const char *folder = folder_for(m, c, not_simulated != NULL ? "probe-real" : "probe", 0);
			struct glomers_run run;

			lock(m, c);
			run = glomers_run_probe(m->entrant, c->probe, folder, not_simulated);
			known = run.results != NULL && glomers_missed(m->arena, c->probe, run.results) == NULL;
			if (known)
				printf("No challenge was named. %s answers the requests of %s.\n", m->entrant->bin,
				    c->probe->workload);
		}
		if (known)
			chosen[count++] = c;
	}
	return count > 0;
}

/* ---- the command -------------------------------------------------------------------------- */

/* Exits unless the program is there. Returns why it cannot be simulated at all, or NULL. */
static const char *
check_program(const struct entrant *e)
{
	struct buffer error = {0};
	const char *built = bin_source_program(e->bin, BIN_PLAIN);
	char *path = program_find(built != NULL ? built : e->bin, &error);
	const char *why = NULL;

	if (path == NULL)
		errx(EXIT_ARGUMENTS, "%s", buffer_string(&error));
	if (e->real)
		why = "--real was given";
	else if (!vtime_can_trace(&error))
		why = arena_copy(e->submission->arena, buffer_string(&error), strcspn(buffer_string(&error), "\n"));
	free(path);
	buffer_free(&error);
	return why;
}

/*
 * Returns whether the program has a checked build that can be simulated. Without the tracer, only a node on the runtime
 * can. The runs that give the result never use it.
 */
static bool
build_checked(const struct entrant *e)
{
	struct buffer ignored = {0};
	const bool is_wanted = checked_options_wanted(e->bin) &&
			       ((c_program_facts(e->bin) & C_HAS_MAIN) == 0 || vtime_can_trace(&ignored));
	const int status = is_wanted ? bin_source_build(e->bin, BIN_CHECKED, false) : EXIT_CRASH;

	buffer_free(&ignored);
	if (status == 128 + SIGINT)
		exit(status);
	setenv(NODE_SOURCE_CHECKED_VARIABLE, "off", 1);
	return status == 0;
}

/* Each run replaces only its own folder. The results of other challenges and labs stay. */
static const char *
create_out(const struct submission *s)
{
	const char *out = s->out != NULL ? s->out : SUBMISSION_RESULTS "/" GLOMERS_NAME;

	if (s->out == NULL) { /* another marking may make them at the same moment */
		mkdir(SUBMISSION_RESULTS, 0777);
		mkdir(out, 0777);
	}
	if (s->out == NULL && folder_type(out) == S_IFDIR)
		return out;
	if (s->out == NULL)
		folder_remove(out);
	folder_create(out, 0777);
	return out;
}

int
glomers_mark(const struct entrant *e, const char *stage)
{
	struct marking m = {.entrant = e, .arena = e->submission->arena, .warnings = ""};
	const struct challenge *chosen[GLOMERS_CHALLENGES_MAX + 1] = {0};
	const struct glomers *glomers = glomers_load(m.arena);
	const char *advice;
	bool passed = false;
	int status;

	m.glomers = glomers;
	if (stage != NULL)
		choose_named(m.arena, glomers, stage, chosen);
	if ((status = bin_source_build(e->bin, BIN_PLAIN, false)) != 0)
		return status;
	advice = checked_options_advice(m.arena, e->bin);
	m.is_checked = build_checked(e);
	m.not_simulated = check_program(e);
	m.out = create_out(e->submission);
	if (stage == NULL && !choose_known(&m, glomers, m.not_simulated, chosen) && m.not_simulated == NULL)
		choose_known(&m, glomers, "the simulation found no workload", chosen);
	if (chosen[0] == NULL) {
		printf(
		    "%s answers the requests of no challenge. To see why, name the one that it is for: " GLOMERS_USAGE
		    "\n",
		    e->bin);
		junit_add(&m.junit,
		    &(struct junit_case){.group = GLOMERS_NAME, .name = "any challenge", .outcome = JUNIT_FAILED});
	} else {
		passed = chosen[1] == NULL ? mark_one(&m, chosen[0]) : mark_several(&m, chosen);
	}
	if (*m.warnings != '\0')
		printf("\n%s", m.warnings);
	fflush(stdout);
	if (advice != NULL)
		closing_warn(arena_printf(m.arena, CHECKED_OPTIONS_UNCHECKED "%s", advice));
	for (int i = 0; passed && stage == NULL && i < glomers->count; i++)
		if (m.locked[i])
			glomers_trim(
			    m.arena, m.out, arena_printf(m.arena, "%s-probe", glomers->challenges[i].name), NULL);
	if (!junit_save(&m.junit, "eddy lab", e->submission->junit))
		return EXIT_CRASH;
	return passed ? 0 : 1;
}
