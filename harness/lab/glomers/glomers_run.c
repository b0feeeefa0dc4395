/* Runs `eddy sim` or `eddy test` for a challenge, and reads the record of each command. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/attempt.h"
#include "harness/lab/student/c_review.h"
#include "harness/options/flags.h"
#include "harness/os/shortcuts.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/run/judge/proof.h"
#include "harness/shell/variables.h"
#include "harness/value/history_reader.h"
#include "harness/value/random.h"
#include "harness/vtime/vtime.h"

#define MINIMISE_S   "10"
#define SECRET_SEEDS 1000000 /* a secret seed is below this */
#define REAL_TEST_S  120     /* no challenge takes longer in real time */
#define UNSEEN       "--minimise=false"
#define LEAN         UNSEEN " -q --results-only"

/* ---- commands ----------------------------------------------------------------------- */

static struct shell_words *
begin_command(const struct submission *s, const char *command, const struct test_case *c)
{
	struct shell_words *words = shell_words_new(s->arena);

	shell_words_add_flag(words, s->eddy, command);
	shell_words_add_flag(words, "-w", c->workload);
	for (char *const *word = c->flags; *word != NULL; word++) {
		const struct flag *flag = flag_of_word(*word, IN_SIM);

		if (flag != NULL && (flag->commands & IN_TEST) == 0 && strcmp(command, "test") == 0)
			word += flag_word_count(flag, *word) - 1; /* only a simulation has it */
		else
			shell_words_add(words, *word);
	}
	return words;
}

static void
add_seed(struct shell_words *words, const struct submission *s)
{
	uint64_t seed = 1;
	struct random random;

	if (s->secret != NULL) {
		random_seed(&random, 0, s->secret, 0);
		seed = random_below(&random, SECRET_SEEDS);
	}
	shell_words_add_flag(words, "--seed", arena_printf(s->arena, "%" PRIu64, seed));
}

static void
add_limit(struct shell_words *words, const char *flag, int value)
{
	if (value > 0)
		shell_words_add_flag(words, flag, arena_printf(words->arena, "%d", value));
}

static void
add_program(struct shell_words *words, const char *flag, const char *program, char *const *arguments)
{
	shell_words_add_flag(words, flag, program);
	if (*arguments != NULL)
		shell_words_add(words, "--");
	shell_words_add_list(words, arguments);
}

/* Every command gets the user's flags here. A challenge's own limit on messages follows from its bound, and stays. */
static void
add_entrant(struct shell_words *words, const struct entrant *e, const struct test_case *c, bool is_simulated)
{
	if (is_simulated) {
		shell_words_add_flag(words, "--date", e->submission->date);
		add_limit(words, "--turn-limit", e->turn_limit_s);
		add_limit(words, "--message-limit", case_has_flag(c, "--message-limit") ? 0 : e->message_limit);
	}
	add_limit(words, "--init-timeout", e->init_timeout_s);
	for (char *const *variable = e->variables; *variable != NULL; variable++)
		shell_words_add_flag(words, "--env", *variable);
	add_program(words, "--bin", e->bin, e->arguments);
}

/* A test that decides is judged Maelstrom's way. `more` are further flags, or NULL. */
static struct shell_words *
words_of_test(const struct entrant *e, const struct test_case *c, bool is_simulated, const char *more)
{
	struct shell_words *words = begin_command(e->submission, is_simulated ? "sim" : "test", c);

	shell_words_add_all(words, more);
	shell_words_add(words, "--as-maelstrom");
	add_seed(words, e->submission);
	add_entrant(words, e, c, is_simulated);
	return words;
}

static const struct shell_words *
words_of_ours(const struct submission *s, const struct challenge *challenge)
{
	struct shell_words *words = begin_command(s, "sim", challenge->marks[0].run);

	add_seed(words, s);
	add_program(words, "--node", challenge->node[0], challenge->node + 1);
	return words;
}

static const char *
quoted(const struct shell_words *words)
{
	struct buffer line = {0};

	buffer_append_string(&line, "eddy");
	shell_words_quote_all(&line, (const char *const *)words->items + 1);
	return words_take(words->arena, &line);
}

const char *
glomers_command_of_ours(const struct submission *s, const struct challenge *challenge)
{
	return quoted(words_of_ours(s, challenge));
}

const char *
glomers_command_for(const struct entrant *e, const struct challenge *challenge)
{
	struct shell_words *words = shell_words_new(e->submission->arena);
	struct buffer line = {0};

	shell_words_add(words, GLOMERS_NAME);
	shell_words_add_all(words, challenge != NULL ? challenge->name : NULL);
	shell_words_add(words, e->bin);
	if (e->topology != NULL && (challenge == NULL || challenge->takes_topology))
		shell_words_add_flag(words, "--topology", e->topology);
	shell_words_add_list(words, e->flags);
	shell_words_add_all(words, *e->arguments != NULL ? "--" : NULL);
	shell_words_add_list(words, e->arguments);
	shell_words_quote(&line, e->submission->eddy);
	shell_words_quote_all(&line, (const char *const *)words->items);
	return variables_hide(words->arena, words_take(words->arena, &line));
}

/* Makes a command ready to run. `own` are quoted flags, or NULL, that are no part of the command that is shown. */
static struct glomers_run
prepare(const struct submission *s, const struct shell_words *words, const char *own, const char *folder, int more_s)
{
	struct shell_words *all = shell_words_new(s->arena);

	shell_words_add_flag(all, words->items[0], words->items[1]);
	shell_words_add_flag(all, "--store", folder);
	if (own != NULL)
		all->count += shell_words_split(s->arena, own, strlen(own), all->items + all->count, LAB_WORDS_MAX);
	shell_words_add_list(all, words->items + 2);
	folder_remove(folder);
	folder_create(folder, 0777);
	return (struct glomers_run){.command = quoted(words),
	    .again = quoted(all),
	    .folder = folder,
	    .job = {.argv = all->items,
		.output = folder_path(s->arena, folder, GLOMERS_OUTPUT),
		.weight = 1,
		.limit_ms = (int64_t)(s->limit_s + more_s) * 1000}};
}

static struct glomers_run
prepare_test(
    const struct entrant *e, const struct test_case *c, const char *own, const char *folder, const char *not_simulated)
{
	struct glomers_run run = prepare(e->submission, words_of_test(e, c, not_simulated == NULL, NULL),
	    e->is_brief && not_simulated == NULL && own == NULL ? UNSEEN : own, folder,
	    not_simulated != NULL ? REAL_TEST_S : 0);

	run.test = c;
	run.not_simulated = not_simulated;
	return run;
}

static struct glomers_run
prepare_ours(const struct submission *s, const struct challenge *challenge, const char *folder)
{
	return prepare(s, words_of_ours(s, challenge), "--results-only", folder, REAL_TEST_S);
}

/* ---- running commands ---------------------------------------------------------------- */

/* Commands that run side by side. */
struct batch {
	const struct submission *submission;
	struct glomers_run *runs;
	int needed; /* the first so many still count: a test that fails stops those behind it */
};

static void
drop_last(struct batch *b)
{
	struct job *needless = &b->runs[--b->needed].job;

	if (needless->state == JOB_RUNNING)
		child_stop(&needless->child);
	else
		needless->state = JOB_DONE;
}

static bool
collect(void *arg, struct job *job)
{
	struct batch *b = arg;
	struct glomers_run *run = job->arg;
	const struct record *record = &run->record;

	if (run >= b->runs + b->needed)
		return false;
	run->record = record_of_job(b->submission->arena, job, run->folder);
	if (record->results == NULL && record->summary == NULL && record->crash == NULL && !record->timed_out &&
	    record->status <= verdict_exit_status(VERDICT_UNKNOWN))
		trouble_errx("the results in %s cannot be read", run->folder);
	while (b->runs + b->needed > run + 1 && !glomers_passes(run->test, record))
		drop_last(b);
	return false;
}

/* Returns the first command that has not ended, or else the last. */
static struct glomers_run *
first_unfinished(const struct batch *b)
{
	int i = 0;

	while (i < b->needed - 1 && b->runs[i].record.output != NULL)
		i++;
	return &b->runs[i];
}

static void
show_progress(void *arg)
{
	status_set(STATUS_TASK, "%s", folder_base(first_unfinished(arg)->folder));
}

/* The status line has room for the progress of one command, so only the first shows its own. */
static void
execute(const struct entrant *e, struct glomers_run runs[], int count)
{
	const struct submission *s = e->submission;
	struct batch b = {.submission = s, .runs = runs, .needed = count};
	struct pool pool = {.jobs = arena_alloc(s->arena, (size_t)count * sizeof(struct job *)),
	    .count = (size_t)count,
	    .capacity = s->jobs,
	    .passes_sigint = !e->is_brief,
	    .ended = collect,
	    .tick = show_progress,
	    .arg = &b};
	int interrupt;

	for (int i = 0; i < count; i++) {
		pool.jobs[i] = &runs[i].job;
		pool.jobs[i]->arg = &runs[i];
		pool.jobs[i]->is_watched = i == 0 || s->jobs == 1;
	}
	show_progress(&b);
	if ((interrupt = pool_run(&pool)) != 0)
		pool_exit(e->is_brief ? NULL : &first_unfinished(&b)->job, interrupt);
	status_clear(STATUS_TASK);
	for (int i = b.needed; i < count; i++) {
		folder_remove(runs[i].folder);
		runs[i] = (struct glomers_run){0};
	}
}

static struct glomers_run
execute_alone(const struct entrant *e, struct glomers_run run)
{
	execute(e, &run, 1);
	return run;
}

/* ---- the tests that decide ------------------------------------------------------------ */

struct glomers_run
glomers_run_once(
    const struct entrant *e, const struct test_case *c, const char *own, const char *folder, const char *not_simulated)
{
	return execute_alone(e, prepare_test(e, c, own, folder, not_simulated));
}

/* A run that a limit has ended has no finding that the scoreboard would quote. */
struct glomers_run
glomers_run_lean(const struct entrant *e, const struct test_case *c, const char *folder)
{
	const struct glomers_run run = glomers_run_once(e, c, shortcuts_are_allowed() ? LEAN : NULL, folder, NULL);

	if (run.record.status == 0 || run.record.timed_out || glomers_has_too_many_messages(&run.record) ||
	    !shortcuts_are_allowed())
		return run;
	return glomers_run_once(e, c, NULL, folder, NULL);
}

struct glomers_run
glomers_run_ours(const struct entrant *e, const struct challenge *challenge, const char *folder)
{
	return execute_alone(e, prepare_ours(e->submission, challenge, folder));
}

void
glomers_run_together(
    struct glomers_run runs[], const struct entrant *e, const struct challenge *challenge, const char *const folders[])
{
	int count = 0;

	for (; count < challenge->mark_count; count++)
		runs[count] = prepare_test(e, challenge->marks[count].run, NULL, folders[count], NULL);
	if (folders[count] != NULL)
		runs[count++] = prepare_ours(e->submission, challenge, folders[challenge->mark_count]);
	execute(e, runs, count);
}

static const struct test_case *
shortened(struct arena *arena, const struct test_case *c, const char *seconds)
{
	struct shell_words *words = shell_words_new(arena);
	struct test_case *copy = arena_alloc(arena, sizeof(*copy));

	for (char *const *word = c->flags; *word != NULL; word++)
		shell_words_add(words, word > c->flags && strcmp(word[-1], "--time-limit") == 0 ? seconds : *word);
	*copy = *c;
	copy->flags = words->items;
	return copy;
}

/* The whole test has the same operations up to that time, but not the final ones that follow them here. */
static bool
fails_early(const struct entrant *e, const struct glomers_run *run)
{
	struct shell_words words = {.arena = e->submission->arena};
	struct history history = {0};
	struct buffer error = {0};
	struct options o;
	bool fails;

	if (!result_is_failure(value_get(run->record.results, "workload")))
		return false;
	shell_words_add_list(&words, words_of_test(e, run->test, true, NULL)->items + 2);
	attempt_options(&o, COMMAND_SIM, &words);
	fails = history_load(&history, folder_path(words.arena, run->folder, "latest/history.edn"), &error) &&
		proof_is_early(&history, o.test.workload, &o.test.check, o.test.schedule.time_limit_s * S_NS);
	history_free(&history);
	options_free(&o);
	buffer_free(&error);
	return fails;
}

bool
glomers_run_glance(struct glomers_run *run, const struct entrant *e, const struct test_case *c, const char *seconds,
    const char *folder)
{
	if (!shortcuts_are_allowed())
		return false;
	c = shortened(e->submission->arena, c, seconds);
	*run = glomers_run_once(e, c, LEAN, folder, NULL);
	if (!fails_early(e, run))
		return false;
	*run = glomers_run_once(e, c, NULL, folder, NULL); /* only now it is worth explaining */
	return fails_early(e, run);
}

/* Says why a simulation has no results. */
static const char *
why_not_simulated(const struct submission *s, const struct glomers_run *run)
{
	const char *node = evidence_text(run->record.crash, "node"), *how = evidence_text(run->record.crash, "how");

	if (run->record.timed_out)
		return arena_printf(s->arena, "the simulation took more than %d s (--stage-limit)", s->limit_s);
	if (glomers_has_too_many_messages(&run->record))
		return "the simulation reached its limit on messages";
	if (run->record.crash == NULL)
		return arena_printf(s->arena, "the simulation ended without a result (see %s)", run->job.output);
	if (*node == '\0')
		return arena_printf(s->arena, "the simulation failed: %s", how);
	return arena_printf(s->arena, "in the simulation %s failed: %s", node, how);
}

/* The words for a process in real time may go on behind the simulated ones. */
struct glomers_run
glomers_run_settle(const struct entrant *e, const struct glomers_run *simulated)
{
	const struct submission *s = e->submission;
	const char *how = evidence_text(simulated->record.crash, "how");
	struct glomers_run real;

	if ((simulated->record.results != NULL && !glomers_lacks_verdict(simulated->test, &simulated->record)) ||
	    glomers_flood(&simulated->record) != NULL || /* it would flood the network in real time, too */
	    glomers_has_crashed(&simulated->record))
		return *simulated;
	real = glomers_run_once(e, simulated->test, NULL, arena_printf(s->arena, "%s-real", simulated->folder),
	    why_not_simulated(s, simulated));
	if (*how != '\0' && evidence_number(real.record.crash, "operations") == 0 &&
	    strstr(evidence_text(real.record.crash, "how"), how) != NULL)
		return *simulated; /* only that run has the lines */
	if (record_crash_is(&simulated->record, "hung") || glomers_has_too_many_messages(&simulated->record))
		real.undecided = simulated->folder;
	return real;
}

bool
glomers_run_review(const struct entrant *e, const struct test_case *c, const char *folder)
{
	struct buffer ignored = {0};
	const struct shell_words *command =
	    words_of_test(e, c, true, vtime_can_trace(&ignored) ? "--checked" : "--checked --cooperative");
	struct shell_words words = {.arena = e->submission->arena};
	struct options options;
	bool found;

	shell_words_add_list(&words, command->items + 2);
	attempt_options(&options, COMMAND_SIM, &words);
	found = c_review_run(e->submission, &options, CHECK_ALL, folder) == CHECKED_FAILS;
	options_free(&options);
	buffer_free(&ignored);
	return found;
}

/* ---- further tests --------------------------------------------------------------------- */

struct glomers_run
glomers_run_search(const struct entrant *e, const struct test_case *c, const char *known, const char *folder)
{
	const struct submission *s = e->submission;
	const bool repeats_mark = case_has_flag(c, "--as-maelstrom");
	struct buffer own = {0};
	struct shell_words *words = begin_command(s, "sim", c);
	struct glomers_run run;

	buffer_printf(
	    &own, "--time-budget %d --minimise-work " MINIMISE_S " --jobs %d --summary ", e->search_s, s->jobs);
	shell_words_quote(&own, folder_path(s->arena, folder, RECORD_SUMMARY));
	if (known != NULL && !repeats_mark)
		shell_words_add_flag(words, "--graver-than", known);
	add_entrant(words, e, c, true);
	if (e->is_checked && !repeats_mark)
		unsetenv(NODE_SOURCE_CHECKED_VARIABLE);
	run = execute_alone(e, prepare(s, words, words_take(s->arena, &own), folder, e->search_s));
	setenv(NODE_SOURCE_CHECKED_VARIABLE, "off", 1);
	return run;
}
