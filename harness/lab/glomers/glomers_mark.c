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
#include <unistd.h>

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/compile/tool.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/c_review.h"
#include "harness/options/checked_options.h"
#include "harness/os/shortcuts.h"
#include "harness/report/junit.h"
#include "harness/run/machine_stalls.h"
#include "harness/screen/closing.h"
#include "harness/vtime/vtime.h"
#include "launcher.h"
#include "marking.h"

/* Two markings of a challenge in one folder would read each other's results. */
void
marking_lock(struct marking *m, const struct challenge *challenge)
{
	int *file = &m->locks[challenge - m->glomers->challenges];

	if (*file != 0)
		return;
	*file =
	    open(arena_printf(m->arena, "%s/.%s-lock", m->out, challenge->name), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
	if (*file == -1 || flock(*file, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK)
		return;
	warnx("waiting for another eddy that tests challenge %s in %s; --out DIR avoids that", challenge->name, m->out);
	(void)flock(*file, LOCK_EX);
}

const char *
marking_folder(const struct marking *m, const struct challenge *challenge, const char *kind, int index)
{
	return arena_printf(m->arena, "%s/%s-%s%.0d", m->out, challenge->name, kind, index > 0 ? index + 1 : 0);
}

/* `spared` is the folder of a run that has been explained, or NULL. */
static void
trim(const struct marking *m, const struct challenge *challenge, const char *spared)
{
	glomers_trim(m->arena, m->out, arena_printf(m->arena, "%s-", challenge->name), spared);
}

/* ---- tests that need not run ---------------------------------------------------------- */

static bool
is_same_test(const struct test_case *a, const struct test_case *b)
{
	size_t i = 0;

	while (a->flags[i] != NULL && b->flags[i] != NULL && strcmp(a->flags[i], b->flags[i]) == 0)
		i++;
	return a->flags[i] == NULL && b->flags[i] == NULL && strcmp(a->workload, b->workload) == 0;
}

/* Returns the run of an earlier test with the same flags, or NULL. */
static const struct glomers_run *
recall(const struct marking *m, const struct test_case *test)
{
	for (const struct taken_test *t = m->taken; t != NULL && shortcuts_are_allowed(); t = t->next)
		if (is_same_test(t->test, test))
			return &t->run;
	return NULL;
}

static const struct glomers_run *
remember(struct marking *m, const struct test_case *test, struct glomers_run run)
{
	struct taken_test *taken = arena_alloc(m->arena, sizeof(*taken));

	*taken = (struct taken_test){.test = test, .run = run, .next = m->taken};
	m->taken = taken;
	return &taken->run;
}

/* The easier challenge alone proves nothing: a program may be written for 25 nodes, or for a network without faults. */
bool
marking_denies_entry(struct marking *m, const struct challenge *challenge)
{
	const struct test_case *test = challenge->entry;
	const struct glomers_run *run;

	if (test == NULL || !shortcuts_are_allowed() || m->not_simulated != NULL ||
	    recall(m, challenge->marks[0].run) != NULL)
		return false;
	marking_lock(m, challenge);
	if ((run = recall(m, test)) == NULL)
		run = remember(
		    m, test, glomers_run_once(m->entrant, test, NULL, marking_folder(m, challenge, "entry", 0), NULL));
	if (glomers_has_too_many_messages(&run->record))
		return glomers_flood(&run->record) != NULL || !glomers_lacks_verdict(test, &run->record);
	return result_is_failure(value_get(run->record.results, "workload")) || glomers_has_crashed(&run->record);
}

/* ---- the mark ------------------------------------------------------------------------ */

static const char *
outcome_words(struct arena *arena, const struct challenge_test *test, const struct glomers_run *run)
{
	return arena_printf(arena, "the test %s",
	    words_join(arena, test->title, " ", glomers_verdict_words(arena, test->run, &run->record)));
}

/*
 * Fills in all runs that the simulation can give. The scoreboard takes them one by one instead: most of its programs
 * are for another challenge, so the work on a second test would mostly be lost.
 */
static void
simulate(const struct marking *m, bool with_ours, struct mark *mark)
{
	const struct challenge *challenge = mark->challenge;
	const char *folders[GLOMERS_TESTS_MAX + 2] = {0};

	for (int i = 0; i < challenge->mark_count; i++)
		folders[i] = marking_folder(m, challenge, "test", i);
	if (with_ours)
		folders[challenge->mark_count] = marking_folder(m, challenge, "ours", 0);
	mark->at_a_glance =
	    challenge->glance_s != NULL &&
	    glomers_run_glance(&mark->runs[0], m->entrant, challenge->marks[0].run, challenge->glance_s, folders[0]);
	if (mark->at_a_glance)
		return;
	mark->runs[0] = (struct glomers_run){};
	if (!m->entrant->is_brief)
		glomers_run_together(mark->runs, m->entrant, challenge, folders);
}

/* Returns the run that decides the next test of a mark. */
static const struct glomers_run *
take_test(struct marking *m, const struct mark *mark, const char *not_simulated)
{
	const struct test_case *test = mark->challenge->marks[mark->count].run;
	const char *folder = marking_folder(m, mark->challenge, "test", mark->count);
	const struct glomers_run *known = recall(m, test);
	struct glomers_run run = mark->runs[mark->count];

	if (known != NULL)
		return known;
	if (run.folder == NULL && m->entrant->is_brief && not_simulated == NULL && mark->challenge->glance_s != NULL)
		run = glomers_run_lean(m->entrant, test, folder); /* it has passed the glance */
	else if (run.folder == NULL)
		run = glomers_run_once(m->entrant, test, NULL, folder, not_simulated);
	return remember(m, test, run.not_simulated != NULL ? run : glomers_run_settle(m->entrant, &run));
}

/* Tries each test on the checked build. The warnings of a failure are kept for the end of the screen. */
static void
review(struct marking *m, struct mark *mark)
{
	const char *folder = marking_folder(m, mark->challenge, "checked", 0), *count;

	checked_run_begin(NULL);
	for (const struct glomers_run *run = mark->runs; run <= mark->last && mark->error_in_c == NULL; run++)
		if (!run->record.timed_out && glomers_run_review(m->entrant, run->test, folder))
			mark->error_in_c = folder;
	if (mark->error_in_c != NULL || !mark->valid) {
		m->warnings = checked_run_warnings(m->arena, "Warning: ", m->entrant->bin, true);
		return;
	}
	count = checked_run_count_words(m->arena);
	mark->checked = arena_printf(m->arena, "%s%s", count, checked_run_warnings(m->arena, "Warning: ", NULL, false));
}

static void
add_to_junit(struct marking *m, const struct challenge *challenge, struct junit_case test)
{
	test.group = GLOMERS_NAME;
	test.name = arena_printf(m->arena, "%s %s", challenge->name, challenge->title);
	junit_add(&m->junit, &test);
}

/* The simulations come first, side by side. A run in real time then has the machine to itself. */
const struct mark *
marking_run(struct marking *m, const struct challenge *challenge, bool with_ours)
{
	const char *not_simulated = m->not_simulated;
	struct mark *mark = arena_alloc(m->arena, sizeof(*mark));
	struct junit_case outcome = {0};

	*mark = (struct mark){.challenge = challenge, .checked = ""};
	marking_lock(m, challenge);
	if (not_simulated == NULL && recall(m, challenge->marks[0].run) == NULL)
		simulate(m, with_ours, mark);
	do {
		const struct challenge_test *test = &challenge->marks[mark->count];
		struct glomers_run *run = &mark->runs[mark->count];

		*run = *take_test(m, mark, not_simulated);
		not_simulated = run->not_simulated;
		mark->last = run;
		mark->valid = run->record.results != NULL && run->record.status == 0;
		mark->lacks_verdict = glomers_lacks_verdict(test->run, &run->record) ||
				      glomers_is_unknown(&run->record) || launcher_has_failed(m->entrant, &run->record);
		mark->why = mark->valid ? glomers_missed(m->arena, test->run, run->record.results)
					: outcome_words(m->arena, test, run);
		ranks_insert_all(&mark->findings, &run->record.findings);
	} while (++mark->count < challenge->mark_count && mark->why == NULL);
	if (m->entrant->is_checked)
		review(m, mark);
	if (mark->why != NULL)
		outcome = (struct junit_case){.outcome = mark->lacks_verdict ? JUNIT_ERROR : JUNIT_FAILED,
		    .message = mark->why,
		    .details = mark->last->record.output};
	else
		outcome.details = words_join(m->arena, record_warnings(m->arena, &mark->findings), "\n",
		    mark->error_in_c != NULL ? submission_screen_title(m->entrant->submission, mark->error_in_c)
					     : NULL);
	add_to_junit(m, challenge, outcome);
	return mark;
}

/* ---- its words ------------------------------------------------------------------------- */

const struct ranked *
mark_objection(const struct mark *mark)
{
	const struct ranked *gravest = mark->findings.items;

	return mark->why == NULL && mark->findings.count > 0 && gravest->severity < SEVERITY_NOTE ? gravest : NULL;
}

/* Returns what follows the word "passed" in a headline. */
static const char *
reservation(struct arena *arena, const struct mark *mark)
{
	if (mark->error_in_c != NULL)
		return C_REVIEW_BUT;
	return mark_objection(mark) != NULL ? arena_printf(arena, ", but %s.", mark_objection(mark)->title) : "";
}

/* Returns the first run that has a finding, or NULL. A warning without a kind has none. */
static const struct glomers_run *
run_with(const struct mark *mark, const struct ranked *finding)
{
	for (const struct glomers_run *run = mark->runs; ranks_can_choose(finding->kind) && run <= mark->last; run++)
		if (ranks_has(&run->record.findings, finding->kind))
			return run;
	return NULL;
}

/* Returns the command that explains a finding, or NULL. */
static const char *
explain_command(struct arena *arena, const struct mark *mark, const struct ranked *finding)
{
	const struct glomers_run *run = run_with(mark, finding);
	const char *flags = run != NULL ? strstr(run->command, " -") : NULL;

	if (flags == NULL)
		return NULL;
	return arena_printf(
	    arena, "%.*s --fail-on %s%s", (int)(flags - run->command), run->command, finding->kind, flags);
}

static void
print_finding(const struct ranked *finding, const char *indent)
{
	printf("%s%s: %s.\n", indent, finding->severity == SEVERITY_NOTE ? "Note" : "Warning", finding->title);
}

/* Lists the findings that the headline lacks. Without an indent, each gets the command that explains it. */
static void
print_findings(struct arena *arena, const struct mark *mark, const char *indent)
{
	const char *command;

	for (const struct ranked *f = mark->findings.items; f < mark->findings.items + mark->findings.count; f++) {
		if (f != mark_objection(mark) || mark->error_in_c != NULL)
			print_finding(f, indent);
		if (*indent == '\0' && (command = explain_command(arena, mark, f)) != NULL)
			printf("  Explain it: %s\n", command);
	}
}

/* Prints how the runs were made, and what the checked build says of them. */
static void
print_origin(struct arena *arena, const struct mark *mark, const char *indent)
{
	char *rest = arena_printf(arena, "%s", mark->checked), *line;

	if (mark->last->not_simulated != NULL)
		printf("%sIt ran in real time, since %s.\n", indent, mark->last->not_simulated);
	while ((line = strsep(&rest, "\n")) != NULL && *line != '\0')
		printf("%s%s\n", indent, line);
}

/* Prints the screen of a run that has failed, or with -v all that it has printed. */
static void
print_failure(const struct marking *m, const struct glomers_run *run)
{
	const struct submission *s = m->entrant->submission;

	putchar('\n');
	if (!s->verbose && submission_print_screen(s, run->folder, true))
		return;
	fputs(run->record.output, stdout);
	closing_set_finding(submission_screen_title(s, run->folder), run->again);
}

/*
 * Prints the screen of an error in C, or else of the test that is not valid. That of a run with too many messages does
 * not know the challenge's bound, so the last lines must tell it.
 */
static void
print_screen(const struct marking *m, const struct mark *mark)
{
	if (mark->error_in_c != NULL) {
		c_review_print(m->entrant->submission, mark->error_in_c);
		return;
	}
	print_failure(m, mark->last);
	if (glomers_has_too_many_messages(&mark->last->record) && !mark->lacks_verdict)
		closing_set_finding(mark->why, NULL);
}

/* `but` follows the verdict of a challenge that is passed. */
static struct screen_verdict
verdict_on(struct arena *arena, const struct mark *mark, const char *but)
{
	const struct challenge *challenge = mark->challenge;
	const char *subject = arena_printf(arena, "Challenge %s (%s)", challenge->name, challenge->title);
	const char *title = challenge->marks[mark->count - 1].title, *rest = "";

	if (mark->why == NULL)
		return (struct screen_verdict){subject, *but != '\0' ? SCREEN_DOUBTFUL : SCREEN_GOOD, "PASSED", but};
	if (mark->lacks_verdict)
		return (struct screen_verdict){subject, SCREEN_DOUBTFUL, "NO VERDICT", ""};
	if (mark->at_a_glance)
		rest = arena_printf(arena, " in the first %s s of the test", challenge->glance_s);
	else if (*title != '\0')
		rest = arena_printf(arena, " in the test %s", title);
	return (struct screen_verdict){subject, SCREEN_BAD, "FAILED", rest};
}

/* Sets the last lines for a challenge with something wrong. A screen replaces the finding and the command. */
static void
close_mark(const struct marking *m, const struct mark *mark, const char *but)
{
	const struct screen_verdict verdict = verdict_on(m->arena, mark, but);

	closing_set_verdict(&verdict);
	if (mark->why != NULL)
		closing_set_finding(mark->why, mark->last->again);
}

/* ---- further tests --------------------------------------------------------------------- */

/* How far the further tests have come. */
struct searching {
	const struct marking *m;
	const struct mark *mark;
	struct ranked_list listed; /* the findings that are on the screen already */
	struct ranked known;       /* the gravest finding so far; it has no kind at first */
	struct glomers_run shown;  /* the search that is to be explained; without a folder: none */
	enum severity severity;    /* of what that has found */
	struct glomers_run race;   /* the search that has found a data race, likewise */
	int done;
};

static const char *
next_folder(struct searching *s)
{
	return marking_folder(s->m, s->mark->challenge, "search", s->done++);
}

/* Prints eddy's own warnings about a sweep, which have no kind, if they are new. */
static void
print_news(struct searching *s, const struct ranked_list *list)
{
	for (const struct ranked *f = list->items; f < list->items + list->count; f++) {
		if (f->kind != NULL || f->severity != SEVERITY_NOTE || !record_warns_of(f) ||
		    ranks_find(&s->listed, f) != NULL || strstr(s->mark->checked, f->title) != NULL)
			continue;
		print_finding(f, "    ");
		ranks_insert(&s->listed, *f);
	}
}

/* Does a sweep, and returns whether it has found a run that fails. A count of seeds includes the one that decided. */
static bool
sweep(struct searching *s, const struct challenge_test *test, struct glomers_run *run)
{
	const bool repeats_mark = case_has_flag(test->run, "--as-maelstrom");
	const struct value *summary;
	int64_t runs;

	*run = glomers_run_search(s->m->entrant, test->run, s->known.kind, next_folder(s));
	if (repeats_mark) /* in Maelstrom's way no failure is slight */
		run->record.failure = (struct ranked){.severity = SEVERITY_FAILURE};
	summary = run->record.summary;
	runs = evidence_number(summary, "runs");
	printf("  %s: ", test->title);
	if (repeats_mark && runs > 0)
		printf("passes %" PRId64 " of %" PRId64 " seeds\n", runs - evidence_number(summary, "failures") + 1,
		    runs + evidence_number(summary, "too_many_messages") + 1);
	else if (evidence_number(summary, "failures") > 0)
		printf("run %" PRId64 " fails\n", runs);
	else if (summary != NULL && run->record.status == 0)
		printf("nothing %sfound in %s\n", s->known.kind != NULL ? "more severe " : "",
		    words_count(s->m->arena, (size_t)runs, "run"));
	else if (summary != NULL && runs == 0 && evidence_number(summary, "too_many_messages") == 0)
		puts("no run finished in time. --search allows more time.");
	else
		printf("no result%s; see %s\n",
		    evidence_number(summary, "cut_short") > 0 ? ", since runs had too many messages" : "",
		    run->job.output);
	if (s->m->entrant->submission->verbose)
		printf("    %s\n", run->command);
	if (run->record.status == 0 && s->known.kind == NULL && evidence_number(summary, "warnings") > 0)
		printf("    %s had warnings: see %s\n",
		    words_count(s->m->arena, (size_t)evidence_number(summary, "warnings"), "run"), run->job.output);
	print_news(s, &run->record.findings);
	return evidence_number(summary, "failures") > 0;
}

/* Returns whether a search is for this program. One with --race-detector needs a build of its own. */
static bool
prepare_search(const struct entrant *e, const struct challenge_test *test)
{
	int status;

	if (!case_has_flag(test->run, "--race-detector"))
		return true;
	if (!bin_source_has_race_detector(e->bin))
		return false;
	if ((status = bin_source_build(e->bin, BIN_RACE_DETECTOR, !e->submission->verbose)) != 0)
		printf("  %s: skipped, since that build fails here; -v shows why\n", test->title);
	return status == 0;
}

/*
 * Repeats a search until it finds nothing graver. Returns false after a failure of the first rank. A data race is none,
 * since it may do no harm.
 */
static bool
search_on(struct searching *s, const struct challenge_test *test)
{
	do {
		struct glomers_run run;

		fflush(stdout);
		if (!sweep(s, test, &run))
			return true;
		if (record_crash_is(&run.record, "race")) {
			printf("    Found: a data race.\n    Explain it: %s\n", run.command);
			s->race = run;
			return true;
		}
		s->known = run.record.failure;
		if (!test->is_beyond || (s->shown.folder == NULL && s->race.folder == NULL)) {
			s->shown = run;
			s->severity = s->known.severity;
		}
		if (s->known.severity > SEVERITY_FAILURE && ranks_has(&s->listed, s->known.kind))
			printf("    That repeats the finding %s.\n", s->known.kind);
		else if (s->known.severity > SEVERITY_FAILURE)
			printf("    Found: %s.\n    Explain it: %s\n", s->known.title, run.command);
		else if (s->shown.folder != run.folder)
			printf("    Explain it: %s\n", run.command);
	} while (s->known.severity > SEVERITY_FAILURE);
	return false;
}

/*
 * A broken promise is explained before a data race, and a race before anything slighter. If only the challenge's own
 * run has broken one, that run is repeated to show it.
 */
static void
weigh_race(struct searching *s)
{
	const struct ranked *own = mark_objection(s->mark);
	const struct glomers_run *run;

	if (s->shown.folder != NULL && s->severity < SEVERITY_SLIGHT)
		return;
	s->shown = s->race;
	s->severity = SEVERITY_FAILURE;
	if (own != NULL && own->severity < SEVERITY_SLIGHT && (run = run_with(s->mark, own)) != NULL) {
		const struct glomers_run again = glomers_run_once(s->m->entrant, run->test,
		    arena_printf(s->m->arena, "--fail-on %s", own->kind), next_folder(s), NULL);

		if (again.record.status == verdict_exit_status(VERDICT_INVALID)) {
			s->shown = again;
			s->severity = own->severity;
		}
	}
}

/*
 * Does the further tests, each with all jobs. Returns the search with the gravest failure, which has no folder if there
 * is none. If the challenge's own run `is_explained`, only one of the first rank can be graver.
 */
static struct glomers_run
search(const struct marking *m, const struct mark *mark, bool is_explained)
{
	const struct challenge *challenge = mark->challenge;
	struct searching s = {.m = m, .mark = mark, .listed = mark->findings};

	if (s.listed.count > 0 && s.listed.items[0].severity == SEVERITY_CUT_OFF) /* nothing is graver */
		return s.shown;
	if (mark->last->not_simulated != NULL) {
		puts("\nThere are no further tests, since they need the simulation.");
		return s.shown;
	}
	puts("\nFurther tests (they do not affect the result):");
	for (int i = 0; i < challenge->search_count; i++)
		if (prepare_search(m->entrant, &challenge->searches[i]) && !search_on(&s, &challenge->searches[i]))
			break;
	if (s.race.folder != NULL)
		weigh_race(&s);
	if (is_explained && s.severity > SEVERITY_FAILURE)
		return (struct glomers_run){0};
	return s.shown;
}

static void
print_further_failure(const struct marking *m, const struct mark *mark, const struct glomers_run *run)
{
	print_failure(m, run);
	close_mark(m, mark, ", but a further test has failed");
	if (screen_window_height(stdout) == 0) /* for scripts */
		closing_printf(
		    "Challenge %s passed, but a further test found the failure above.\n", mark->challenge->name);
}

/* ---- one challenge, or several ----------------------------------------------------------- */

static void
print_verdict(const struct marking *m, const struct mark *mark)
{
	const struct screen_verdict v = verdict_on(m->arena, mark, reservation(m->arena, mark));
	const struct ranked *objection = mark_objection(mark);

	screen_print_verdict(v.subject, v.mood, v.word, v.rest, stdout);
	if (v.mood != SCREEN_GOOD)
		close_mark(m, mark, mark->error_in_c != NULL ? C_REVIEW_BUT : ", with a warning");
	if (objection != NULL)
		closing_set_finding(objection->title, explain_command(m->arena, mark, objection));
	if (mark->valid || mark->error_in_c != NULL)
		print_findings(m->arena, mark, "");
	print_origin(m->arena, mark, "");
	for (int i = 0; m->entrant->submission->verbose && i < mark->count; i++)
		printf("T%s: %s\n", outcome_words(m->arena, &mark->challenge->marks[i], &mark->runs[i]) + 1,
		    mark->runs[i].command);
	if (mark->last->record.timed_out || glomers_has_too_many_messages(&mark->last->record))
		printf("T%s.\n", mark->why + 1);
	if (launcher_has_failed(m->entrant, &mark->last->record))
		puts("The program may never have run. Nodes start in another directory, so name its built file.");
	if (launcher_has_failed(m->entrant, &mark->last->record) && *m->entrant->arguments != NULL) {
		struct buffer words = {0};

		shell_words_quote_all(&words, (const char *const *)m->entrant->arguments);
		printf("eddy passed these arguments on to %s:%s\n", m->entrant->bin, words_take(m->arena, &words));
	}
}

/* `ours` are the figures of our node from an earlier marking, or NULL. */
static void
print_figures(const struct marking *m, const struct mark *mark, const struct value *ours)
{
	const struct challenge *challenge = mark->challenge;
	const char *folder = marking_folder(m, challenge, "ours", 0);

	if (ours == NULL) {
		struct glomers_run run = mark->runs[challenge->mark_count];

		if (run.folder == NULL)
			run = glomers_run_ours(m->entrant, challenge, folder);
		ours = glomers_ours_keep(m->entrant->submission, challenge, &run);
	}
	putchar('\n');
	if (ours != NULL)
		glomers_figures(m->arena, challenge, glomers_figures_of(m->arena, &mark->runs[0]), ours);
	else
		printf("  There are no figures for the built-in node: see %s/output.txt\n", folder);
	if (mark->why == NULL && challenge->note != NULL)
		printf("  %s\n", challenge->note);
	if (mark->why == NULL && mark->runs[0].not_simulated == NULL)
		puts("  Yours was simulated too, so computation takes no time and threads rarely race. For real time, "
		     "add --real.");
}

static void
print_paths(struct arena *arena, const struct mark *mark)
{
	printf("\nDiagram  %s/latest/report.html", mark->runs[0].folder);
	if (mark->why == NULL)
		printf(" is written on request: %s", mark->runs[0].again);
	putchar('\n');
	if (mark->why == NULL && mark->challenge->shows_costs)
		printf("Costs    after that command, see all costs with their source lines: eddy why %s\n",
		    tool_quote(arena, folder_path(arena, mark->runs[0].folder, "latest")));
}

/* Prints a screen of glomers_explain(), unless it is empty, and frees it. */
static void
print_explanation(struct screen *screen)
{
	if (screen_has(screen, SCREEN_TITLE)) {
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
print_valid(const struct marking *m, const struct mark *mark, const struct value *ours)
{
	const char *explained = NULL; /* the folder of that run */
	struct glomers_run further = {0};
	struct screen screen = {0};

	for (int i = mark->count; i-- > 0 && explained == NULL;) {
		if (glomers_explain(m->arena, &mark->runs[i], &screen))
			explained = mark->runs[i].folder;
		if (explained == NULL || screen_window_height(stdout) == 0)
			print_explanation(&screen);
	}
	fflush(stdout);
	if (mark->why == NULL)
		glomers_costs(m->arena, mark->challenge, &mark->runs[0]);
	print_figures(m, mark, ours);
	if (!screen_has(&screen, SCREEN_NEXT)) /* that leads to the diagram, too */
		print_paths(m->arena, mark);
	if (mark->why == NULL && m->entrant->search_s > 0)
		further = search(m, mark, explained != NULL);
	print_explanation(&screen);
	if (explained != NULL && mark->why == NULL)
		close_mark(m, mark, ", with a warning");
	if (further.folder != NULL) {
		print_further_failure(m, mark, &further);
		explained = further.folder;
	}
	if (mark->why == NULL)
		trim(m, mark->challenge, explained != NULL ? explained : mark->runs[0].undecided);
}

static bool
mark_one(struct marking *m, const struct challenge *challenge)
{
	const struct value *ours =
	    glomers_ours_recall(m->entrant->submission, challenge, marking_folder(m, challenge, "ours", 0));
	const struct mark *mark = marking_run(m, challenge, ours == NULL);

	print_verdict(m, mark);
	for (const struct glomers_run *run = mark->runs; mark->error_in_c == NULL && run <= mark->last; run++) {
		if (run->undecided == NULL)
			continue;
		puts("\nIn the simulation:");
		submission_print_screen(m->entrant->submission, run->undecided, false);
		puts("\nIn real time:");
		if (mark->why == NULL)
			close_mark(m, mark, " in real time, but not in the simulation");
	}
	if (mark->valid && mark->error_in_c == NULL) {
		print_valid(m, mark, ours);
		return mark->why == NULL;
	}
	print_screen(m, mark);
	if (mark->error_in_c == NULL && mark->findings.count > 0) {
		putchar('\n');
		print_findings(m->arena, mark, "");
	}
	return mark->why == NULL;
}

/* A missed bound gets no screen here, so the row names the stalls of the machine. */
static void
print_row(struct arena *arena, const struct mark *mark)
{
	const char *stalls =
	    machine_stalls_words(arena, machine_stalls_read(folder_path(arena, mark->last->folder, "latest")));

	printf("%-3s %-32s %s%s\n", mark->challenge->name, mark->challenge->title,
	    mark->why == NULL ? "passed" : "not passed: ", mark->why == NULL ? reservation(arena, mark) : mark->why);
	if (mark->valid && mark->why != NULL && stalls != NULL)
		printf("    %s\n", stalls);
	print_findings(arena, mark, "    ");
	print_origin(arena, mark, "    ");
}

/* A test that is not valid ends the challenges of its workload. A missed bound does not: the next has other bounds. */
static bool
mark_several(struct marking *m, const struct challenge *const *chosen)
{
	const struct mark *mark = NULL, *failed = NULL;
	const struct mark *shown = NULL; /* the first with an error in C, or else with a run that is not valid */
	int passed = 0, count = 0;

	for (; chosen[count] != NULL; count++) {
		const struct challenge *challenge = chosen[count];

		fflush(stdout);
		if (mark != NULL && !mark->valid && mark->challenge->probe == challenge->probe) {
			printf("%-3s %-32s not tried, since %s %s\n", challenge->name, challenge->title,
			    mark->challenge->name, mark->lacks_verdict ? "has no verdict" : "fails");
			add_to_junit(m, challenge, (struct junit_case){.outcome = JUNIT_SKIPPED});
			continue;
		}
		mark = marking_run(m, challenge, false);
		if (mark->why == NULL)
			trim(m, challenge, mark->error_in_c);
		passed += mark->why == NULL;
		print_row(m->arena, mark);
		if (shown == NULL ? !mark->valid || mark->error_in_c != NULL
				  : shown->error_in_c == NULL && mark->error_in_c != NULL)
			shown = mark;
		if (mark->why != NULL && failed == NULL)
			close_mark(m, failed = mark, "");
	}
	if (shown != NULL) {
		close_mark(m, shown, C_REVIEW_BUT);
		print_screen(m, shown);
	}
	closing_printf("\n%d of %d challenges passed. For the figures and further tests of one, name it alone: %s\n",
	    passed, count, glomers_command_for(m->entrant, failed != NULL ? failed->challenge : chosen[count - 1]));
	return passed == count;
}

/* ---- choosing challenges ------------------------------------------------------------------ */

/* "3" stands for 3a, 3b, ... */
void
glomers_choose(
    const struct entrant *e, const struct glomers *glomers, const char *stage, const struct challenge **chosen)
{
	const char *names = "", *with_topology = "";
	bool takes_topology = false;
	int count = 0;

	for (const struct challenge *c = glomers->challenges; c < glomers->challenges + glomers->count; c++) {
		size_t digits = strspn(c->name, "0123456789");

		if (stage == NULL || strcasecmp(c->name, stage) == 0 ||
		    (strlen(stage) == digits && strncmp(c->name, stage, digits) == 0)) {
			chosen[count++] = c;
			takes_topology |= c->takes_topology;
		}
		names = arena_printf(e->submission->arena, "%s %s", names, c->name);
		if (c->takes_topology)
			with_topology = arena_printf(e->submission->arena, "%s %s", with_topology, c->name);
	}
	if (count == 0)
		errx(EXIT_ARGUMENTS, "there is no challenge '%s': name one of%s", stage, names);
	if (e->topology != NULL && !takes_topology)
		errx(EXIT_ARGUMENTS, "--topology is only for the challenges%s", with_topology);
}

/* ---- the command -------------------------------------------------------------------------- */

const char *
marking_check_program(struct marking *m)
{
	const char *built = bin_source_program(m->entrant->bin, BIN_PLAIN);
	struct buffer error = {0};
	char *path = program_find(built != NULL ? built : m->entrant->bin, &error);

	if (path == NULL)
		return words_take(m->arena, &error);
	if (m->entrant->real)
		m->not_simulated = "--real was given";
	else if (!vtime_can_trace(&error))
		m->not_simulated = arena_copy(m->arena, buffer_string(&error), strcspn(buffer_string(&error), "\n"));
	free(path);
	buffer_free(&error);
	return NULL;
}

bool
marking_build_checked(const struct entrant *e)
{
	struct buffer ignored = {0};
	const bool is_wanted = checked_options_wanted(e->bin) &&
			       ((c_program_facts(e->bin) & C_HAS_MAIN) == 0 || vtime_can_trace(&ignored));
	const int status = is_wanted ? bin_source_build(e->bin, BIN_CHECKED, false) : EXIT_CRASH;

	buffer_free(&ignored);
	setenv(NODE_SOURCE_CHECKED_VARIABLE, "off", 1);
	return status == 0;
}

/* Each run replaces only its own folder. The results of other challenges and labs stay. */
const char *
glomers_create_out(const struct submission *s)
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
glomers_mark(struct entrant *e, const char *stage)
{
	struct marking m = {.entrant = e, .arena = e->submission->arena, .warnings = ""};
	const struct challenge *chosen[GLOMERS_CHALLENGES_MAX + 1] = {0};
	const struct glomers *glomers = glomers_load(m.arena, e->topology);
	struct glomers_doubt doubt = {};
	const char *advice, *missing;
	bool passed = false;
	int status;

	m.glomers = glomers;
	glomers_choose(e, glomers, stage, chosen);
	if ((status = bin_source_build(e->bin, BIN_PLAIN, false)) != 0)
		return status;
	advice = checked_options_advice(m.arena, e->bin);
	e->is_checked = marking_build_checked(e);
	if ((missing = marking_check_program(&m)) != NULL)
		errx(EXIT_ARGUMENTS, "%s", missing);
	m.out = glomers_create_out(e->submission);
	if (stage == NULL)
		doubt = marking_probe(&m, chosen, true);
	for (int i = 0; stage == NULL && chosen[i] != NULL; i++)
		if (i == 0 || chosen[i]->probe != chosen[i - 1]->probe)
			printf("No challenge was named. %s answers the requests of %s.\n", e->bin,
			    chosen[i]->probe->workload);
	if (doubt.kind == DOUBT_WORKLOAD)
		printf("Warning: %s fails on the requests of %s: %s. To see why: %s\n", e->bin,
		    doubt.challenge->probe->workload, doubt.finding, glomers_command_for(e, doubt.challenge));
	if (chosen[0] == NULL) {
		printf("%s does not answer the requests of any challenge. To see why, name the challenge that it is "
		       "meant for: " GLOMERS_USAGE "\n",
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
		warnx(CHECKED_OPTIONS_UNCHECKED "%s", advice);
	for (int i = 0; passed && stage == NULL && i < glomers->count; i++)
		if (m.locks[i] != 0)
			glomers_trim(
			    m.arena, m.out, arena_printf(m.arena, "%s-probe", glomers->challenges[i].name), NULL);
	if (!junit_save(&m.junit, "eddy lab", e->submission->junit))
		return EXIT_CRASH;
	return passed ? 0 : 1;
}
