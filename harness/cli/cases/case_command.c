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

/* Each simulated run has disks of its own, so the name does not matter there. Each real one gets a new folder. */
static const char *
data_directory(const struct case_run *run)
{
	bool simulated = run->engine == ENGINE_SIM || run->engine == ENGINE_SWEEP;

	return simulated ? "data" : arena_printf(run->arena, "%s/data%.0d", run->directory, run->attempts);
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

static const char *
number_text(struct arena *arena, double number)
{
	return arena_printf(arena, "%g", number);
}

/* Adds the workload, the node as this flag names it, and the flags of the case. */
static void
add_case(const struct case_run *run, struct shell_words *words, const char *flag, const char *node)
{
	shell_words_add_flag(words, "-w", run->test->workload);
	shell_words_add_flag(words, flag, node);
	shell_words_add_list(words, run->test->flags);
	add_default(words, run->test, "--time-limit", number_text(run->arena, CASE_TIME_LIMIT_S));
}

static void
command_test(const struct case_run *run, struct shell_words *words)
{
	shell_words_add_flag(words, run->options->eddy, "test");
	add_case(run, words, "--bin", binary(run));
	if (run->options->recovery != NULL)
		add_default(words, run->test, "--recovery", run->options->recovery);
	shell_words_add_flag(words, "--store", run->directory);
}

static void
command_maelstrom(const struct case_run *run, struct shell_words *words)
{
	shell_words_add_flag(words, run->options->maelstrom, "test");
	add_case(run, words, "--bin", binary(run));
}

static void
add_sim(const struct case_run *run, struct shell_words *words)
{
	shell_words_add_flag(words, run->options->eddy, "sim");
	add_case(run, words, "--node", run->test->node);
}

static void
command_sim(const struct case_run *run, struct shell_words *words)
{
	add_sim(run, words);
	add_default(words, run->test, "--seed", "1");
	shell_words_add_flag(words, "--store", run->directory);
}

const char *
case_run_summary(const struct case_run *run)
{
	return arena_printf(run->arena, "%s/summary.json", run->directory);
}

static unsigned long long
sweep_seeds(const struct case_run *run)
{
	if (run->options->seeds > 0)
		return run->options->seeds;
	return run->test->expected == OUTCOME_VALID ? SWEEP_SEEDS : SWEEP_SEEDS_PLANTED;
}

static void
command_sweep(const struct case_run *run, struct shell_words *words)
{
	add_sim(run, words);
	add_default(words, run->test, "--message-budget", number_text(run->arena, SWEEP_MESSAGE_BUDGET));
	if (run->step != STEP_REPLAY) {
		shell_words_add_flag(words, "--jobs", "1"); /* other cases run on the other processors */
		shell_words_add_flag(words, "--summary", case_run_summary(run));
	}
	switch (run->step) {
	case STEP_FIRST:
		shell_words_add_flag(words, "--minimise-budget", "0");
		shell_words_add_flag(words, "--seeds", arena_printf(run->arena, "1..%llu", sweep_seeds(run)));
		break;
	case STEP_REST:
		shell_words_add_flag(words, "--minimise-budget", "0");
		shell_words_add_flag(
		    words, "--seeds", arena_printf(run->arena, "%llu..1000000000", sweep_seeds(run) + 1));
		shell_words_add_flag(words, "--time-budget", number_text(run->arena, run->options->sweep_s));
		break;
	case STEP_REPLAY:
		shell_words_add_flag(
		    words, "--seed", arena_printf(run->arena, "%llu", (unsigned long long)run->seed_found));
		shell_words_add_flag(words, "--store", run->directory);
		break;
	}
}

void
case_run_build(struct case_run *run)
{
	static void (*const commands[ENGINES])(const struct case_run *, struct shell_words *) = {
	    [ENGINE_TEST] = command_test,
	    [ENGINE_SIM] = command_sim,
	    [ENGINE_SWEEP] = command_sweep,
	    [ENGINE_MAELSTROM] = command_maelstrom,
	};
	struct shell_words *words = shell_words_new(run->arena);

	run->data = data_directory(run);
	commands[run->engine](run, words);
	add_node_args(run, words);
	run->job.argv = words->items;
}

/* ---- time and weight ------------------------------------------------------ */

/*
 * A run in real time mostly waits. It takes processor time for the timers of each node, and for the messages of each
 * operation to all nodes.
 */
static int
weigh_test(const struct test_case *c)
{
	double nodes = case_number(c, "--node-count", 5), rate = case_number(c, "--rate", 5);

	return (int)(nodes + nodes * rate / 50) + 1;
}

int
case_run_weight(const struct case_run *run)
{
	switch (run->engine) {
	case ENGINE_TEST:
		return weigh_test(run->test);
	case ENGINE_MAELSTROM:
		return MAELSTROM_WEIGHT;
	default:
		return 1; /* it keeps one processor busy */
	}
}

int64_t
case_run_limit_ms(const struct case_run *run)
{
	double seconds =
	    case_number(run->test, "--time-limit", CASE_TIME_LIMIT_S) + case_number(run->test, "--recovery", 10);

	switch (run->engine) {
	case ENGINE_TEST:
	case ENGINE_MAELSTROM:
		return (int64_t)(seconds * 1000) + HANG_MS;
	case ENGINE_SWEEP:
		return (int64_t)((run->options->sweep_s + (double)sweep_seeds(run)) * 1000) + HANG_MS;
	default:
		return HANG_MS;
	}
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
