/* Builds the commands that run test cases. */
#include "case_run.h"

#include <string.h>

#include "harness/run/workload/registry.h"
#include "harness/shell/shell_words.h"

#define HANG_MS 300000 /* the time that a run may take beyond its length */

/* ---- commands ------------------------------------------------------------- */

/* Adds a flag that the case does not set itself. */
static void
add_default(struct shell_words *words, const struct test_case *c, const char *flag, const char *value)
{
	if (case_flag(c, flag) == NULL)
		shell_words_add_flag(words, flag, value);
}

static bool
is_simulated(const struct case_run *run)
{
	return run->engine == ENGINE_SIM || run->engine == ENGINE_SWEEP;
}

static void
add_node_args(const struct case_run *run, struct shell_words *words)
{
	char *const *args = run->test->node_args;

	if (args[0] != NULL)
		shell_words_add(words, "--");
	for (; *args != NULL; args++)
		shell_words_add(words, strcmp(*args, CASE_DATA) == 0 ? run->data : *args);
}

static const char *
binary(const struct case_run *run)
{
	const char *broken = registry_broken_name(run->test->node);

	return arena_printf(run->arena, "%s/%s", broken != NULL ? run->options->broken_dir : run->options->bin_dir,
	    broken != NULL ? broken : run->test->node);
}

static unsigned long long
sweep_seeds(const struct case_run *run)
{
	if (run->options->seeds > 0)
		return run->options->seeds;
	return run->test->expected == OUTCOME_VALID ? SWEEP_SEEDS : SWEEP_SEEDS_PLANTED;
}

/* Other cases run on the other processors. */
static void
add_sweep(const struct case_run *run, struct shell_words *words)
{
	struct arena *arena = run->arena;

	add_default(words, run->test, "--message-budget", arena_printf(arena, "%d", SWEEP_MESSAGE_BUDGET));
	if (run->step == STEP_REPLAY) {
		shell_words_add_flag(words, "--seed", arena_printf(arena, "%llu", (unsigned long long)run->seed_found));
		return;
	}
	shell_words_add_flag(words, "--summary", arena_printf(arena, "%s/" RECORD_SUMMARY, run->directory));
	shell_words_add_all(words, "--jobs 1 --minimise-budget 0 --seeds");
	shell_words_add_all(words, run->step == STEP_FIRST ? arena_printf(arena, "1..%llu", sweep_seeds(run))
							   : arena_printf(arena, "%llu..1000000000 --time-budget %g",
								 sweep_seeds(run) + 1, run->options->sweep_s));
}

/* Returns how long a job should take at most, in seconds. */
static double
length_s(const struct case_run *run)
{
	if (!is_simulated(run))
		return case_number(run->test, "--time-limit", CASE_TIME_LIMIT_S) +
		       case_number(run->test, "--recovery", 10);
	return run->engine == ENGINE_SWEEP ? run->options->sweep_s + (double)sweep_seeds(run) : 0;
}

void
case_run_build(struct case_run *run)
{
	const struct test_case *c = run->test;
	struct shell_words *words = shell_words_new(run->arena);

	shell_words_add(words, run->engine == ENGINE_MAELSTROM ? run->options->maelstrom : run->options->eddy);
	shell_words_add(words, is_simulated(run) ? "sim" : "test");
	shell_words_add_flag(words, "-w", c->workload);
	shell_words_add_flag(words, is_simulated(run) ? "--node" : "--bin", is_simulated(run) ? c->node : binary(run));
	shell_words_add_list(words, c->flags);
	add_default(words, c, "--time-limit", arena_printf(run->arena, "%d", CASE_TIME_LIMIT_S));
	if (run->engine == ENGINE_TEST && run->options->recovery != NULL)
		add_default(words, c, "--recovery", run->options->recovery);
	if (run->engine == ENGINE_SIM)
		add_default(words, c, "--seed", "1");
	if (run->engine == ENGINE_SWEEP)
		add_sweep(run, words);
	if (run->engine != ENGINE_MAELSTROM && (run->engine != ENGINE_SWEEP || run->step == STEP_REPLAY))
		shell_words_add_flag(words, "--store", run->directory);
	/* Each simulated run has disks of its own, so the name does not matter there. Each real one gets a new folder.
	 */
	run->data = is_simulated(run) ? "data" : arena_printf(run->arena, "%s/data%.0d", run->directory, run->attempts);
	add_node_args(run, words);
	run->job.argv = words->items;
	run->job.limit_ms = (int64_t)(length_s(run) * 1000) + HANG_MS;
}

/*
 * A simulation keeps one processor busy. A run in real time mostly waits. It takes processor time for the timers of
 * each node, and for the messages of each operation to all nodes.
 */
int
case_run_weight(const struct case_run *run)
{
	const double nodes = case_number(run->test, "--node-count", 5), rate = case_number(run->test, "--rate", 5);

	if (run->engine == ENGINE_MAELSTROM)
		return MAELSTROM_WEIGHT;
	return is_simulated(run) ? 1 : (int)(nodes + nodes * rate / 50) + 1;
}

/* ---- for people ------------------------------------------------------------ */

void
case_run_command(const struct case_run *run, struct buffer *out)
{
	for (char *const *word = run->job.argv; *word != NULL; word++) {
		if ((strcmp(*word, "--store") == 0 || strcmp(*word, "--summary") == 0) && word[1] != NULL) {
			word++;
			continue;
		}
		if (word != run->job.argv)
			buffer_append_char(out, ' ');
		if (strcmp(*word, run->data) == 0 && strchr(run->data, '/') != NULL)
			buffer_append_string(out, "\"$(mktemp -d)\""); /* the run's own directory is not empty */
		else
			shell_words_quote(out, *word);
	}
}
