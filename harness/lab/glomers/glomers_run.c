/* Runs `eddy sim` or `eddy test` for a challenge, and reads what it has left. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/cli/cases/case_run.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/attempt.h"
#include "harness/lab/student/c_review.h"
#include "harness/options/flags.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/report/store_index.h"
#include "harness/run/store/store.h"
#include "harness/shell/process_pool.h"
#include "harness/value/random.h"
#include "harness/vtime/vtime.h"

#define MINIMISE_S   "10"
#define SECRET_SEEDS 1000000 /* a secret seed is below this */
#define REAL_TEST_S  120     /* no challenge takes longer in real time */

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

/* The limit of a challenge follows from its bound, so the user's does not replace it. */
static void
add_simulation_flags(struct shell_words *words, const struct entrant *e, const struct test_case *c)
{
	shell_words_add_flag(words, "--date", e->submission->date);
	add_limit(words, "--turn-limit", e->turn_limit_s);
	if (!glomers_has_flag(c, "--message-limit"))
		add_limit(words, "--message-limit", e->message_limit);
}

static void
add_program(struct shell_words *words, const char *flag, const char *program, char *const *arguments)
{
	shell_words_add_flag(words, flag, program);
	if (*arguments != NULL)
		shell_words_add(words, "--");
	shell_words_add_list(words, arguments);
}

static void
add_entrant(struct shell_words *words, const struct entrant *e)
{
	add_limit(words, "--init-timeout", e->init_timeout_s);
	add_program(words, "--bin", e->bin, e->arguments);
}

static const char *
quoted(const struct shell_words *words)
{
	struct buffer line = {0};

	buffer_append_string(&line, "eddy");
	shell_words_quote_all(&line, (const char *const *)words->items + 1);
	return words_take(words->arena, &line);
}

/* A command that is ready to run. */
struct prepared {
	struct glomers_run run;
	struct job job;
	const struct test_case *mark; /* the commands behind it are needless unless it passes this; NULL: nothing */
};

/* `own` are flags for where things go. They are no part of the command that is shown. */
static struct prepared
prepare(const struct submission *s, const struct shell_words *words, const char *const own[], const char *folder,
    int limit_s)
{
	struct shell_words *all = shell_words_new(s->arena);

	shell_words_add_flag(all, words->items[0], words->items[1]);
	shell_words_add_flag(all, "--store", folder);
	for (; own != NULL && *own != NULL; own++)
		shell_words_add(all, *own);
	shell_words_add_list(all, words->items + 2);
	folder_remove(folder);
	folder_create(folder, 0777);
	return (struct prepared){.run = {.command = quoted(words), .again = quoted(all), .folder = folder},
	    .job = {.argv = all->items,
		.output = folder_path(s->arena, folder, GLOMERS_OUTPUT),
		.weight = 1,
		.limit_ms = (int64_t)limit_s * 1000}};
}

/* `own` is as above. */
static struct prepared
prepare_program(const struct entrant *e, const struct test_case *c, const char *const own[], const char *folder,
    const char *not_simulated)
{
	const struct submission *s = e->submission;
	struct shell_words *words = begin_command(s, not_simulated != NULL ? "test" : "sim", c);
	struct prepared test;

	shell_words_add(words, "--as-maelstrom");
	add_seed(words, s);
	if (not_simulated == NULL)
		add_simulation_flags(words, e, c);
	add_entrant(words, e);
	test = prepare(s, words, own, folder, s->limit_s + (not_simulated != NULL ? REAL_TEST_S : 0));
	test.run.not_simulated = not_simulated;
	return test;
}

static const struct shell_words *
words_of_ours(const struct submission *s, const struct challenge *challenge)
{
	struct shell_words *words = begin_command(s, "sim", challenge->marks[0].run);

	add_seed(words, s);
	add_program(words, "--node", challenge->node[0], challenge->node + 1);
	return words;
}

const char *
glomers_command_of_ours(const struct submission *s, const struct challenge *challenge)
{
	return quoted(words_of_ours(s, challenge));
}

static struct prepared
prepare_ours(const struct submission *s, const struct challenge *challenge, const char *folder)
{
	const char *const own[] = {"--results-only", NULL};

	return prepare(s, words_of_ours(s, challenge), own, folder, s->limit_s + REAL_TEST_S);
}

/* ---- running commands ---------------------------------------------------------------- */

/* Commands that run side by side. */
struct batch {
	struct arena *arena;
	struct prepared *commands;
	int needed;          /* the first so many still count */
	const char *results; /* the file with them, in the folder of a command */
};

static void
read_output(struct arena *arena, struct glomers_run *run)
{
	const char *why;

	if ((run->output = folder_text(arena, run->folder, GLOMERS_OUTPUT, &why)) == NULL)
		run->output = arena_printf(arena, "%s/%s\n", run->folder, why);
}

/* If --stage-limit has only ended the minimising of a failure, the verdict stands. */
static void
read_results(const struct batch *b, struct glomers_run *run)
{
	const bool is_search = strcmp(b->results, GLOMERS_SUMMARY) == 0;
	const struct value *results =
	    case_read_map(b->arena, folder_path(b->arena, run->folder, b->results), is_search ? json_read : edn_read);

	if (run->timed_out && !is_search && results != NULL && verdict_of(results) == VERDICT_INVALID) {
		run->timed_out = false;
		run->status = verdict_exit_status(VERDICT_INVALID);
	}
	run->results = run->timed_out ? NULL : results;
}

/* Reads what a command has left. If it has not passed its mark, this stops those behind it. */
static bool
collect(void *arg, struct job *job)
{
	struct batch *b = arg;
	struct prepared *ended = job->arg;
	struct glomers_run *run = &ended->run;
	const int place = (int)(ended - b->commands);

	if (place >= b->needed)
		return false;
	pool_check_job(job);
	run->status = job->status;
	run->timed_out = job->timed_out;
	read_output(b->arena, run);
	read_results(b, run);
	if (run->results == NULL && run->status <= verdict_exit_status(VERDICT_UNKNOWN) && !run->timed_out)
		trouble_errx("%s/%s cannot be read", run->folder, b->results);
	if (ended->mark == NULL ||
	    (run->results != NULL && run->status == 0 && glomers_first_missed(ended->mark, run->results) == NULL))
		return false;
	while (b->needed > place + 1) {
		struct job *needless = &b->commands[--b->needed].job;

		needless->limit_ms = -1; /* the pool ends it as overdue */
		if (needless->state == JOB_WAITING)
			needless->state = JOB_DONE;
	}
	return false;
}

/* Returns the first command that has not ended, or else the last. */
static struct prepared *
first_unfinished(const struct batch *b)
{
	int i = 0;

	while (i < b->needed - 1 && b->commands[i].run.output != NULL)
		i++;
	return &b->commands[i];
}

static void
show_progress(void *arg)
{
	status_set(STATUS_TASK, "%s", folder_base(first_unfinished(arg)->run.folder));
}

/* The status line has room for the progress of one command, so only the first shows its own. */
static void
execute(const struct submission *s, struct prepared commands[], int count, const char *results)
{
	struct batch b = {.arena = s->arena, .commands = commands, .needed = count, .results = results};
	struct job *jobs[GLOMERS_TESTS_MAX + 1];
	struct pool pool = {.jobs = jobs,
	    .count = (size_t)count,
	    .capacity = s->jobs,
	    .passes_sigint = true,
	    .ended = collect,
	    .tick = show_progress,
	    .arg = &b};
	int interrupt;

	for (int i = 0; i < count; i++) {
		jobs[i] = &commands[i].job;
		jobs[i]->arg = &commands[i];
		jobs[i]->is_watched = i == 0 || s->jobs == 1;
	}
	show_progress(&b);
	if ((interrupt = pool_run(&pool)) != 0) {
		struct glomers_run *run = &first_unfinished(&b)->run;

		read_output(s->arena, run);
		status_erase();
		fputs(run->output, stdout);
		fflush(stdout);
		status_interrupted();
		exit(128 + interrupt);
	}
	status_clear(STATUS_TASK);
	for (int i = b.needed; i < count; i++) {
		folder_remove(commands[i].run.folder);
		commands[i].run = (struct glomers_run){0};
	}
}

static struct glomers_run
execute_alone(const struct submission *s, struct prepared command, const char *results)
{
	execute(s, &command, 1, results);
	return command.run;
}

/* ---- runs --------------------------------------------------------------------------- */

struct glomers_run
glomers_run_once(const struct entrant *e, const struct test_case *c, const char *folder, const char *not_simulated)
{
	return execute_alone(e->submission, prepare_program(e, c, NULL, folder, not_simulated), GLOMERS_RESULTS);
}

struct glomers_run
glomers_run_failing_on(const struct entrant *e, const struct test_case *c, const char *kind, const char *folder)
{
	const char *const own[] = {"--fail-on", kind, NULL};

	return execute_alone(e->submission, prepare_program(e, c, own, folder, NULL), GLOMERS_RESULTS);
}

struct glomers_run
glomers_run_probe(const struct entrant *e, const struct test_case *c, const char *folder, const char *not_simulated)
{
	const char *const own[] = {not_simulated == NULL ? "--minimise=false" : NULL, NULL};

	return execute_alone(e->submission, prepare_program(e, c, own, folder, not_simulated), GLOMERS_RESULTS);
}

void
glomers_run_together(
    struct glomers_run runs[], const struct entrant *e, const struct challenge *challenge, const char *const folders[])
{
	struct prepared tests[GLOMERS_TESTS_MAX + 1];
	int count = 0;

	for (; count < challenge->mark_count; count++) {
		tests[count] = prepare_program(e, challenge->marks[count].run, NULL, folders[count], NULL);
		tests[count].mark = challenge->marks[count].run;
	}
	if (folders[count] != NULL) {
		tests[count] = prepare_ours(e->submission, challenge, folders[count]);
		count++;
	}
	execute(e->submission, tests, count, GLOMERS_RESULTS);
	for (int i = 0; i < count; i++)
		runs[i] = tests[i].run;
}

bool
glomers_run_glance(struct glomers_run *run, const struct entrant *e, const struct test_case *c, const char *seconds,
    const char *folder)
{
	struct shell_words words = {.arena = e->submission->arena};
	struct test_case brief = *c;

	for (char *const *word = c->flags; *word != NULL; word++)
		shell_words_add(&words, word > c->flags && strcmp(word[-1], "--time-limit") == 0 ? seconds : *word);
	brief.flags = words.items;
	*run = glomers_run_probe(e, &brief, folder, NULL);
	if (!glomers_is_beyond_repair(run->results))
		return false;
	*run = glomers_run_once(e, &brief, folder, NULL); /* only now it is worth minimising */
	return glomers_is_beyond_repair(run->results);
}

/*
 * Returns whether the program itself has ended a simulation, while clients were at work. One that ends earlier may just
 * miss something, such as a variable of the environment.
 */
static bool
has_crashed_at_work(const struct value *crash)
{
	const struct value *operations = value_get(crash, "operations");

	return value_get(crash, "by-itself") != NULL && value_equal(value_get(crash, "by-itself"), value_bool(true)) &&
	       operations != NULL && operations->type == VALUE_INT && operations->integer > 0;
}

/* Says why a simulation has no results. `crash` is its STORE_CRASH, or NULL. */
static const char *
why_not_simulated(const struct submission *s, const struct glomers_run *run, const struct value *crash)
{
	const struct value *node = value_get(crash, "node"), *how = value_get(crash, "how");

	if (run->timed_out)
		return arena_printf(s->arena, "the simulation took more than %d s (--stage-limit)", s->limit_s);
	if (how == NULL || how->type != VALUE_STRING)
		return arena_printf(
		    s->arena, "the simulation ended without a result (see %s/" GLOMERS_OUTPUT ")", run->folder);
	if (node == NULL || node->type != VALUE_STRING)
		return arena_printf(s->arena, "the simulation failed: %s", how->text);
	return arena_printf(s->arena, "in the simulation %s failed: %s", node->text, how->text);
}

/* The words for a process in real time may go on behind those for a simulated one. */
static bool
has_crashed_alike(struct arena *arena, const struct value *crash, const struct glomers_run *real)
{
	const struct value *again =
	    case_read_map(arena, folder_path(arena, real->folder, "latest/" STORE_CRASH), json_read);

	return *evidence_text(crash, "how") != '\0' && evidence_number(again, "operations") == 0 &&
	       strstr(evidence_text(again, "how"), evidence_text(crash, "how")) != NULL;
}

struct glomers_run
glomers_run_settle(const struct entrant *e, const struct test_case *c, const struct glomers_run *simulated)
{
	const struct submission *s = e->submission;
	const struct value *crash, *hung;
	struct glomers_run real;

	if (simulated->results != NULL)
		return *simulated;
	crash = case_read_map(s->arena, folder_path(s->arena, simulated->folder, "latest/" STORE_CRASH), json_read);
	if (!simulated->timed_out && has_crashed_at_work(crash))
		return *simulated;
	real = glomers_run_once(
	    e, c, arena_printf(s->arena, "%s-real", simulated->folder), why_not_simulated(s, simulated, crash));
	if (!simulated->timed_out && has_crashed_alike(s->arena, crash, &real))
		return *simulated; /* only that run has the lines */
	if ((hung = value_get(crash, "hung")) != NULL && value_equal(hung, &value_true))
		real.hung = simulated->folder;
	return real;
}

struct glomers_run
glomers_run_ours(const struct entrant *e, const struct challenge *challenge, const char *folder)
{
	return execute_alone(e->submission, prepare_ours(e->submission, challenge, folder), GLOMERS_RESULTS);
}

/* The run may be NULL. */
static enum checked_extent
extent_for(struct arena *arena, const struct options *checked, const struct glomers_run *failed)
{
	const struct value *test, *net;

	if (failed == NULL)
		return CHECK_BRIEFLY;
	test = index_entry_read(arena, folder_path(arena, failed->folder, "latest"));
	net = value_get(value_get(failed->results, "net"), "all");
	return checked_run_fails_early(
		   checked, evidence_text(test, "signature"), (uint64_t)evidence_number(net, "recv-count"))
		   ? CHECK_BRIEFLY
		   : CHECK_ALL;
}

bool
glomers_run_review(
    const struct entrant *e, const struct test_case *c, const struct glomers_run *failed, const char *folder)
{
	const struct submission *s = e->submission;
	struct shell_words words = {.arena = s->arena};
	struct buffer ignored = {0};
	struct options options;
	bool found;

	shell_words_add_flag(&words, "-w", c->workload);
	shell_words_add_list(&words, c->flags);
	shell_words_add_all(&words, vtime_can_trace(&ignored) ? "--checked" : "--checked --cooperative");
	shell_words_add(&words, "--as-maelstrom");
	add_seed(&words, s);
	add_simulation_flags(&words, e, c);
	add_entrant(&words, e);
	attempt_options(&options, COMMAND_SIM, &words);
	found = c_review_run(s, &options, extent_for(s->arena, &options, failed), folder);
	options_free(&options);
	buffer_free(&ignored);
	return found;
}

struct glomers_run
glomers_run_search(const struct entrant *e, const struct test_case *c, const char *known, const char *folder)
{
	const struct submission *s = e->submission;
	const char *summary = folder_path(s->arena, folder, GLOMERS_SUMMARY);
	const char *const own[] = {"--summary", summary, "--time-budget", arena_printf(s->arena, "%d", e->search_s),
	    "--minimise-work", MINIMISE_S, "--jobs", arena_printf(s->arena, "%d", s->jobs), NULL};
	struct shell_words *words = begin_command(s, "sim", c);

	if (known != NULL)
		shell_words_add_flag(words, "--graver-than", known);
	add_simulation_flags(words, e, c);
	add_entrant(words, e);
	return execute_alone(s, prepare(s, words, own, folder, s->limit_s + e->search_s), GLOMERS_SUMMARY);
}
