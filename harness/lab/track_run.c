/* Runs `eddy sim` or `eddy test` for a challenge, and reads what it has left. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "attempt.h"
#include "folder.h"
#include "harness/cases/case_run.h"
#include "harness/check/check.h"
#include "harness/exit.h"
#include "harness/os/status_line.h"
#include "harness/run/store.h"
#include "harness/shell/process_pool.h"
#include "harness/value/random.h"
#include "track.h"

#define OUTPUT       "output.txt"
#define SUMMARY      "summary.json"
#define MINIMISE_S   "10"
#define SECRET_SEEDS 1000000 /* a secret seed is below this */
#define REAL_TEST_S  120     /* no challenge takes longer in real time */

/* ---- commands ----------------------------------------------------------------------- */

static struct shell_words *
begin_command(const struct submission *s, const char *command, const struct test_case *c)
{
	struct shell_words *words = arena_zero(s->arena, sizeof(*words));

	words->arena = s->arena;
	shell_words_add_flag(words, s->eddy, command);
	shell_words_add_flag(words, "-w", c->workload);
	for (char *const *word = c->flags; *word != NULL; word++) {
		if (strcmp(command, "test") == 0 &&
		    (strcmp(*word, "--transit") == 0 || strcmp(*word, "--message-limit") == 0))
			word++; /* real messages take their own time, and a real run ends by the clock */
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
add_program(struct shell_words *words, const char *flag, const char *program, char *const *arguments)
{
	shell_words_add_flag(words, flag, program);
	if (*arguments != NULL)
		shell_words_add(words, "--");
	attempt_add(words, arguments);
}

static const char *
quoted(const struct shell_words *words)
{
	struct buffer line = {0};
	const char *text;

	buffer_append_string(&line, "eddy");
	shell_words_quote_all(&line, (const char *const *)words->items + 1);
	text = arena_copy(words->arena, line.bytes, line.length);
	buffer_free(&line);
	return text;
}

/* `own` are flags for where things go. They are no part of the command that is shown. */
static struct track_run
execute(const struct submission *s, const struct shell_words *words, const char *const own[], const char *folder,
    int limit_s)
{
	struct track_run run = {.command = quoted(words), .folder = folder};
	struct shell_words all = {.arena = s->arena};
	struct job job = {
	    .argv = all.items, .output = folder_path(s->arena, folder, OUTPUT), .limit_ms = (int64_t)limit_s * 1000};
	const char *why;

	shell_words_add_flag(&all, words->items[0], words->items[1]);
	shell_words_add_flag(&all, "--store", folder);
	for (; *own != NULL; own++)
		shell_words_add(&all, *own);
	attempt_add(&all, words->items + 2);
	folder_remove(folder);
	folder_create(folder, 0777);
	job.is_watched = true;
	status_set(STATUS_TASK, "%s", strrchr(folder, '/') + 1);
	pool_run_one(&job);
	status_clear(STATUS_TASK);
	run.status = job.status;
	run.timed_out = job.timed_out;
	if ((run.output = folder_text(s->arena, folder, OUTPUT, &why)) == NULL)
		run.output = arena_printf(s->arena, "%s/%s\n", folder, why);
	return run;
}

static struct track_run
execute_test(const struct submission *s, const struct shell_words *words, const char *folder, int limit_s)
{
	struct track_run run = execute(s, words, (const char *const[]){NULL}, folder, limit_s);

	if (!run.timed_out)
		run.results = case_read_map(s->arena, folder_path(s->arena, folder, "latest/results.edn"), edn_read);
	return run;
}

/* ---- runs --------------------------------------------------------------------------- */

struct track_run
track_run_once(const struct entrant *e, const struct test_case *c, const char *folder, const char *not_simulated)
{
	const struct submission *s = e->submission;
	struct shell_words *words = begin_command(s, not_simulated != NULL ? "test" : "sim", c);
	struct track_run run;

	shell_words_add(words, "--as-maelstrom");
	add_seed(words, s);
	add_program(words, "--bin", e->bin, e->arguments);
	run = execute_test(s, words, folder, s->limit_s + (not_simulated != NULL ? REAL_TEST_S : 0));
	run.not_simulated = not_simulated;
	return run;
}

bool
track_has_breaches(const struct value *results)
{
	const struct value *warnings = value_get(value_get(results, "protocol"), "warnings");

	return warnings != NULL && warnings->count > 0;
}

/* A storm stays, and so does a reply that breaks the checker. But a later poll may return a message that is missing. */
static bool
is_beyond_repair(const struct value *results)
{
	const struct value *workload = value_get(results, "workload"), *names = value_get(workload, "bad-error-types");

	if (value_get(results, "storm") != NULL)
		return true;
	if (value_get(workload, "error") != NULL)
		return track_has_breaches(results);
	if (workload == NULL || verdict_of(workload) != VERDICT_INVALID || results_lack_transactions(results))
		return false;
	for (size_t i = 0; value_is_sequence(names) && i < names->count; i++)
		if (!value_is_keyword(names->items[i], "unseen") && !value_is_keyword(names->items[i], "lost-write"))
			return true;
	return names == NULL;
}

bool
track_run_glance(
    struct track_run *run, const struct entrant *e, const struct test_case *c, const char *seconds, const char *folder)
{
	struct shell_words flags = {.arena = e->submission->arena};
	struct test_case brief = *c;

	for (char *const *word = c->flags; *word != NULL; word++)
		shell_words_add(&flags, word > c->flags && strcmp(word[-1], "--time-limit") == 0 ? seconds : *word);
	brief.flags = flags.items;
	*run = track_run_once(e, &brief, folder, NULL);
	return is_beyond_repair(run->results);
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
why_not_simulated(const struct submission *s, const struct track_run *run, const struct value *crash)
{
	const struct value *node = value_get(crash, "node"), *how = value_get(crash, "how");

	if (run->timed_out)
		return arena_printf(s->arena, "the simulation took more than %d s (--stage-limit)", s->limit_s);
	if (how == NULL || how->type != VALUE_STRING)
		return arena_printf(s->arena, "the simulation ended without a result (see %s/" OUTPUT ")", run->folder);
	if (node == NULL || node->type != VALUE_STRING)
		return arena_printf(s->arena, "the simulation failed: %s", how->text);
	return arena_printf(s->arena, "in the simulation %s failed: %s", node->text, how->text);
}

struct track_run
track_run_mark(const struct entrant *e, const struct test_case *c, const char *folder, const char *not_simulated)
{
	const struct submission *s = e->submission;
	struct track_run run = track_run_once(e, c, folder, not_simulated);
	const struct value *crash;

	if (not_simulated != NULL || run.results != NULL)
		return run;
	crash = case_read_map(s->arena, folder_path(s->arena, folder, "latest/" STORE_CRASH), json_read);
	if (!run.timed_out && has_crashed_at_work(crash))
		return run;
	not_simulated = why_not_simulated(s, &run, crash);
	return track_run_once(e, c, arena_printf(s->arena, "%s-real", folder), not_simulated);
}

struct track_run
track_run_ours(const struct entrant *e, const struct challenge *challenge, const char *folder)
{
	struct shell_words *words = begin_command(e->submission, "sim", challenge->marks[0].run);

	add_seed(words, e->submission);
	add_program(words, "--node", challenge->node[0], challenge->node + 1);
	return execute_test(e->submission, words, folder, e->submission->limit_s + REAL_TEST_S);
}

struct track_run
track_run_search(const struct entrant *e, const struct test_case *c, const char *folder)
{
	const struct submission *s = e->submission;
	const char *summary = folder_path(s->arena, folder, SUMMARY);
	const char *const own[] = {"--summary", summary, "--time-budget", arena_printf(s->arena, "%d", e->search_s),
	    "--minimise-work", MINIMISE_S, "--jobs", arena_printf(s->arena, "%d", s->jobs), NULL};
	struct shell_words *words = begin_command(s, "sim", c);
	struct track_run run;

	add_program(words, "--bin", e->bin, e->arguments);
	run = execute(s, words, own, folder, s->limit_s + e->search_s);
	if (!run.timed_out)
		run.results = case_read_map(s->arena, summary, json_read);
	return run;
}
