/*
 * Tries a run on the checked build. A report of the checked build is proof. Any other failure may be due to the checks,
 * so the plain run decides.
 */
#include "checked_run.h"

#include <err.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "common/checked/checked_lines.h"
#include "harness/cluster/checked_node.h"
#include "harness/cluster/compile/checked_build.h"
#include "harness/cluster/interrupt.h"
#include "harness/exit.h"
#include "harness/options/checked_options.h"
#include "harness/os/shortcuts.h"
#include "harness/os/status_line.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/judge/failure.h"

/* A brief check does the work of so many events. A larger cluster gets fewer, since each process has its own costs. */
#define BRIEF_EVENTS 10000
#define BRIEF_NODES  5

/* The first beginning that is tried for a failure has so many messages. Each is this part of the next, or of the run.
 */
#define EARLY_MESSAGES 400
#define EARLY_FACTOR   8

/* So many seeds at the beginning of a sweep are checked even if they pass. The tracer starts a checked build slowly. */
#define FIRST_SEEDS        3
#define FIRST_TRACED_SEEDS 1

#define SUSPECT_TURN_S 2 /* after such a turn, the plain run shows whether the node hangs */

/* How a trial has ended: the exit status of its process. */
enum trial {
	TRIAL_PASSED = 64, /* or has no verdict */
	TRIAL_CUT,
	TRIAL_FLOODED,
	TRIAL_INVALID,
	TRIAL_ERROR_IN_C,
	TRIAL_STACK_IS_FULL,
	TRIAL_HUNG,
	TRIAL_CRASHED,
	TRIAL_NOT_STARTED,
	TRIAL_LATE,
	TRIAL_ENDED_EDDY, /* a linked node has crashed, or the watchdog has ended the run */
};

/* What has come of the checks in the runs of a command. All its processes share it. */
static struct tally {
	_Atomic unsigned long whole, partly; /* the runs that have passed them */
	_Atomic unsigned long not_started, broken_off;
	_Atomic unsigned long excused; /* memory errors in Maelstrom's way */
	uint64_t runs;
} * tally;

/* Returns whether a node has died before its first line, and without a report. */
static bool
has_not_started(const struct run *run)
{
	const struct ending *ending = &run->mishap.ending;

	return run->crashed && !ending->is_error_in_c && run->mishap.remains.lines == 0 &&
	       (ending->kind == ENDING_SIGNALLED || ending->kind == ENDING_EXITED ||
		   ending->kind == ENDING_NOT_STARTED);
}

static enum trial
trial_of(struct run *run)
{
	const struct mishap *mishap = &run->mishap;
	char failure[FAILURE_MAX];

	if (mishap->ending.is_error_in_c) {
		const char *title = checked_node_error(&run->history.arena, mishap->remains.errors).title;

		return strcmp(title, CHECKED_STACK_IS_FULL) == 0 ? TRIAL_STACK_IS_FULL : TRIAL_ERROR_IN_C;
	}
	if (has_not_started(run))
		return TRIAL_NOT_STARTED;
	if (run->crashed)
		return ending_is_endless_turn(mishap->ending.kind) ? TRIAL_HUNG : TRIAL_CRASHED;
	if (run->cut == CUT_MESSAGES && run->flood != NULL)
		return TRIAL_FLOODED;
	if (run->cut == CUT_WORK)
		return TRIAL_CUT;
	failure_of_run(failure, run);
	return run->signal == 0 && run->verdict == VERDICT_INVALID && failure[0] != '\0' ? TRIAL_INVALID : TRIAL_PASSED;
}

static int
try_in_child(void *test)
{
	struct run run;

	status_mute();
	run_test(&run, test);
	return (int)trial_of(&run);
}

static enum trial
try_run(const struct options *o, enum checked_extent extent)
{
	const size_t nodes = (size_t)o->test.cluster.node_count;
	struct test_options test = o->test;
	int status;

	test_silence(&test, TEST_NEEDS_VERDICT);
	if (extent == CHECK_BRIEFLY)
		test.work_limit = budget_work(&test, BRIEF_EVENTS * BRIEF_NODES / MAX(BRIEF_NODES, nodes), nodes);
	status = in_child_run(try_in_child, &test, true);
	if (status == IN_CHILD_LATE)
		return TRIAL_LATE;
	return status >= TRIAL_PASSED && status < TRIAL_ENDED_EDDY ? (enum trial)status : TRIAL_ENDED_EDDY;
}

struct beginning {
	struct test_options test;
	const char *failure;
};

/* Another failure counts as none. */
static int
try_beginning(void *arg)
{
	struct beginning *b = arg;
	char failure[FAILURE_MAX];
	enum trial trial;
	struct run run;

	status_mute();
	run_test(&run, &b->test);
	if ((trial = trial_of(&run)) != TRIAL_INVALID)
		return (int)trial;
	failure_of_run(failure, &run);
	return failure_is_same(b->failure, failure) ? TRIAL_INVALID : TRIAL_PASSED;
}

bool
checked_run_fails_early(const struct options *o, const char *failure, uint64_t messages)
{
	struct options checked = *o;
	struct beginning b = {.failure = failure};
	int trial = TRIAL_PASSED;

	if (!shortcuts_are_allowed() || messages <= BRIEF_EVENTS || *failure == '\0' ||
	    o->test.schedule.operations != NULL)
		return false;
	if (checked_options_program(o) != NULL)
		checked_options_use(&checked);
	b.test = checked.test;
	test_silence(&b.test, TEST_NEEDS_VERDICT);
	b.test.is_short = true;
	b.test.schedule.message_limit = messages;
	for (uint64_t early = EARLY_MESSAGES; trial == TRIAL_PASSED && early <= messages / EARLY_FACTOR;
	     early *= EARLY_FACTOR) {
		b.test.schedule.message_budget = early;
		trial = in_child_run(try_beginning, &b, true);
	}
	return trial == TRIAL_INVALID;
}

/* Counts a trial that has shown no fault of the program. */
static enum checked_outcome
count_trial(enum trial trial)
{
	const bool has_run = trial == TRIAL_PASSED || trial == TRIAL_INVALID;
	const bool is_cut = trial == TRIAL_CUT || trial == TRIAL_FLOODED;

	if (tally != NULL && trial != TRIAL_LATE)
		++*(has_run                      ? &tally->whole
		    : is_cut                     ? &tally->partly
		    : trial == TRIAL_NOT_STARTED ? &tally->not_started
						 : &tally->broken_off);
	if (has_run || trial == TRIAL_LATE)
		return CHECKED_PASSES;
	return is_cut ? CHECKED_PARTLY : CHECKED_CANNOT;
}

/* Maelstrom would only see a memory error that makes the program crash. */
static enum checked_outcome
excuse_error(void)
{
	if (tally != NULL)
		tally->excused++;
	return count_trial(TRIAL_PASSED);
}

enum checked_outcome
checked_run_try(const struct options *o, enum checked_extent extent)
{
	const enum trial trial = try_run(o, extent);

	return trial == TRIAL_ERROR_IN_C ? CHECKED_FAILS : count_trial(trial);
}

bool
checked_run_give_up(struct options *o, const struct run *run)
{
	if (!has_not_started(run) || !checked_options_leave(o))
		return false;
	count_trial(TRIAL_NOT_STARTED);
	return true;
}

bool
checked_run_adds_finding(struct run *checked, const struct run *plain)
{
	const enum trial trial = trial_of(checked);

	if ((trial == TRIAL_ERROR_IN_C && !plain->protocol.lenient) ||
	    ((trial == TRIAL_ERROR_IN_C || trial == TRIAL_STACK_IS_FULL) && plain->crashed))
		return true;
	if (trial == TRIAL_ERROR_IN_C)
		excuse_error();
	else
		count_trial(trial);
	return false;
}

/* The two builds of one run. */
struct comparison {
	const struct options *plain;
	enum trial plain_trial; /* 0: it has not been tried */
	struct options checked;
};

static enum trial
try_plain(struct comparison *c)
{
	if (c->plain_trial == 0)
		c->plain_trial = try_run(c->plain, CHECK_ALL);
	return c->plain_trial;
}

/* Large values are very slow in the checked build. So it leaves a flood early, if the plain run has one as well. */
static enum trial
try_checked(struct comparison *c, enum checked_extent extent)
{
	struct options wary = c->checked;
	enum trial trial;

	wary.test.is_wary_of_growth = true;
	trial = try_run(&wary, extent);
	if (trial == TRIAL_FLOODED && extent == CHECK_ALL && try_plain(c) != TRIAL_FLOODED)
		return try_run(&c->checked, extent);
	return trial;
}

/* A linked node that crashes leaves no run to show. */
static enum checked_outcome
compare_with_linked(struct comparison *c, enum checked_extent extent)
{
	double *limit_s = &c->checked.test.cluster.node.turn_limit_s;
	const double given_s = *limit_s;
	enum trial trial;

	*limit_s = MIN(given_s, SUSPECT_TURN_S);
	trial = try_checked(c, extent);
	if (trial == TRIAL_HUNG && try_plain(c) == TRIAL_ENDED_EDDY)
		return CHECKED_FAILS;
	*limit_s = given_s;
	if (trial == TRIAL_HUNG)
		trial = try_checked(c, extent);

	if (trial == TRIAL_ERROR_IN_C || (trial == TRIAL_INVALID && try_plain(c) == TRIAL_PASSED))
		return CHECKED_FAILS;
	if ((trial == TRIAL_CRASHED || trial == TRIAL_NOT_STARTED || trial == TRIAL_STACK_IS_FULL) &&
	    try_plain(c) == TRIAL_ENDED_EDDY)
		return CHECKED_FAILS;
	return count_trial(trial);
}

static enum checked_outcome
compare_with_process(struct comparison *c, enum checked_extent extent)
{
	const enum trial trial = try_checked(c, extent);

	if (trial == TRIAL_ERROR_IN_C ||
	    (trial == TRIAL_STACK_IS_FULL && (try_plain(c) == TRIAL_CRASHED || try_plain(c) == TRIAL_NOT_STARTED)))
		return CHECKED_FAILS;
	return count_trial(trial);
}

static enum checked_outcome
compare(struct comparison *c, enum checked_extent extent)
{
	const struct test_options *test = &c->plain->test;
	enum checked_outcome outcome;

	checked_options_use(&c->checked);
	outcome = (test->cluster.node.program != NULL ? compare_with_linked : compare_with_process)(c, extent);
	if (outcome == CHECKED_FAILS && test_conduct(test)->tolerates_bugs_in_c &&
	    (try_plain(c) == TRIAL_PASSED || try_plain(c) == TRIAL_INVALID))
		return excuse_error();
	return outcome;
}

enum checked_outcome
checked_run_choose(struct options *o, enum checked_extent extent)
{
	struct comparison c = {.plain = o, .checked = *o};
	enum checked_outcome outcome = CHECKED_PASSES;

	if (checked_options_program(o) != NULL && extent == CHECK_NOTHING)
		return CHECKED_PARTLY;
	if (checked_options_program(o) != NULL)
		outcome = compare(&c, extent);
	if (outcome == CHECKED_FAILS) {
		checked_options_use(o);
		o->test.cluster.node.turn_limit_s = c.checked.test.cluster.node.turn_limit_s;
	} else if (outcome == CHECKED_CANNOT || checked_options_lack_checks(o)) {
		o->test.unchecked = CHECKED_OPTIONS_CANNOT;
	}
	return outcome;
}

enum checked_extent
checked_run_extent(const struct options *sweep, uint64_t seed)
{
	const uint64_t count = server_is_traced(&sweep->test.cluster.node) ? FIRST_TRACED_SEEDS : FIRST_SEEDS;

	if (!shortcuts_are_allowed())
		return CHECK_ALL;
	return seed - sweep->test.seed < count ? CHECK_BRIEFLY : CHECK_NOTHING;
}

/* ---- the end of a command --------------------------------------------------------- */

void
checked_run_begin(const struct options *o)
{
	if (o != NULL && !o->test.cluster.node.checked && checked_options_program(o) == NULL)
		return;
	checked_warnings_begin();
	tally = in_child_memory(sizeof(*tally));
	tally->runs = 1;
}

void
checked_run_set_count(uint64_t runs)
{
	if (tally != NULL)
		tally->runs = runs;
}

const char *
checked_run_count_words(struct arena *arena)
{
	const unsigned long count = tally->whole + tally->partly;
	const char *in_part = count == 1 ? ", but only its beginning" : ", long runs only in part";

	return arena_printf(arena, "%lu %s checked for memory errors%s.\n", count, count == 1 ? "run was" : "runs were",
	    tally->partly > 0 ? in_part : "");
}

const char *
checked_run_warnings(struct arena *arena, const char *prefix, const char *word, bool has_failed)
{
	const char *text = checked_warnings_end(arena, prefix, has_failed);

	if (has_failed && word != NULL && interrupt_signal() == 0)
		text = arena_printf(arena, "%s%s", text, checked_warnings_of_compiler(arena, prefix, word));
	if (tally == NULL)
		return text;
	if (!has_failed && tally->not_started + tally->broken_off > 0)
		text = arena_printf(arena,
		    "%s%sthe checked build %s, unlike the plain one, so memory errors may be missed\n", text, prefix,
		    tally->not_started > 0 ? "died at its start" : "broke off");
	if (tally->excused > 0)
		text = arena_printf(arena,
		    "%s%sthe checked build finds a memory error, which Maelstrom would not see. Leave out "
		    "--as-maelstrom to see it\n",
		    text, prefix);
	in_child_free(tally, sizeof(*tally));
	tally = NULL;
	return text;
}

/* A worker may have checked a seed for which the sweep had no more time. */
static const char *
extent_words(struct arena *arena, const struct options *o)
{
	const uint64_t checked = MIN(tally->whole + tally->partly, tally->runs);

	if (o->test.cluster.node.checked &&
	    (tally->broken_off > 0 || checked_build_kind(o->test.cluster.node.bin) == CHECKED_KIND_UNKNOWN))
		return "no run is known to have been checked for memory errors";
	if (o->test.cluster.node.checked || (tally->whole >= tally->runs && !o->explore.wanted))
		return o->sweep || o->explore.wanted ? "all runs were checked for memory errors"
						     : "the run was checked for memory errors";
	if (o->sweep)
		return arena_printf(arena,
		    "%" PRIu64 " of %" PRIu64 " seeds were checked for memory errors%s; --checked checks all", checked,
		    tally->runs, tally->partly > 0 ? ", long runs only in part" : "");
	if (checked == 0)
		return "no run was checked for memory errors; `eddy sim --checked` shows why";
	return "only one run before the search was checked for memory errors; --checked checks all";
}

int
checked_run_end(const struct options *o, int status)
{
	const bool has_failed = status == verdict_exit_status(VERDICT_INVALID) || status == EXIT_CRASH;
	const bool asks_compiler = !o->test.quiet && o->in_c != NULL && checked_options_wanted(o->in_c);
	const bool lacks_verdict =
	    status == 0 && tally != NULL && tally->not_started > 0 && o->test.cluster.node.checked;
	struct arena arena = {0};
	const char *advice;

	fflush(stdout);
	if ((status == 0 || has_failed) && tally == NULL && !o->test.quiet &&
	    (advice = checked_options_advice_for(&arena, o)) != NULL)
		warnx(CHECKED_OPTIONS_UNCHECKED "%s", advice);
	if (status == 0 && tally != NULL && !lacks_verdict && !o->test.quiet)
		warnx("%s", extent_words(&arena, o));
	fputs(checked_run_warnings(&arena, "eddy: warning: ", asks_compiler ? o->in_c : NULL, has_failed), stderr);
	if (lacks_verdict)
		warnx("the verdict is UNKNOWN, since the checks could not run. That is not the program's fault. Try "
		      "another compiler with CC, or leave out --checked");
	arena_free(&arena);
	return lacks_verdict ? verdict_exit_status(VERDICT_UNKNOWN) : status;
}
