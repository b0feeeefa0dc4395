/*
 * Checks what the stages of a lab name, before any student is marked: a mistake of the teacher must cost no points. It
 * happens in a child, which frees nothing and ends at the first mistake.
 */
#include <err.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "attempt.h"
#include "harness/check/elle/consistency.h"
#include "harness/check/meanings.h"
#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/run/child/in_child.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/outside/outside.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"
#include "harness/swarm/swarm.h"
#include "libraries.h"

#define TRIAL_S        5 /* simulated */
#define TRIAL_MESSAGES 2000
#define DRAWS          10 /* of a swarm: they show which flags do not go with it */

struct check {
	const struct lab *lab;
	struct arena *arena;
};

static _Noreturn void __attribute__((format(printf, 3, 4)))
refuse(const struct check *c, int line, const char *format, ...)
{
	struct buffer text = {0};
	va_list arguments;

	va_start(arguments, format);
	buffer_vprintf(&text, format, arguments);
	va_end(arguments);
	errx(EXIT_ARGUMENTS, "%s/stages:%d: %s", c->lab->folder, line, buffer_string(&text));
}

/* Parses the flags of a line, with some program or history in the student's place. Returns the mistake, or NULL. */
static const char *
parse(const struct check *c, struct options *options, enum command command, const struct test_case *line)
{
	static const char *const reserved[] = {"--seeds", "--replay", "--explore", "--help", NULL};
	struct shell_words words = {.arena = c->arena};
	struct buffer error = {0};
	const char *mistake;

	for (char **word = line->flags; *word != NULL; word++)
		for (const char *const *flag = reserved; *flag != NULL; flag++)
			if (strcspn(*word, "=") == strlen(*flag) && strncmp(*word, *flag, strlen(*flag)) == 0)
				return arena_printf(
				    c->arena, "leave out %s: a 'seeds N' line says which runs a stage has", *flag);
	if (case_has_flag(line, "--budgets"))
		return "leave out --budgets: write each budget as a separate word";
	shell_words_add_list(&words, line->flags);
	if (command == COMMAND_SIM)
		shell_words_add_flag(&words, "--bin", "node");
	shell_words_add_flag(&words, "--", "history");
	if (options_parse(options, command, words.count, words.items, &error) == PARSE_OK)
		return NULL;
	mistake = arena_copy(c->arena, buffer_string(&error), strcspn(buffer_string(&error), "\n"));
	buffer_free(&error);
	return mistake;
}

/* ---- lines `run` ------------------------------------------------------------------ */

/* Returns the line to blame for a mistake in the flags: the line `flags`, if it has the same one by itself. */
static int
blame(const struct check *c, const struct run_line *series, const char *mistake)
{
	struct options options = {0};
	const char *shared = series->shared != NULL ? parse(c, &options, COMMAND_SIM, series->shared) : NULL;

	return shared != NULL && strcmp(shared, mistake) == 0 ? series->shared_line : series->line;
}

/* Returns a node that solves the workload, or else any node. */
static const char *
right_node(const struct workload *workload)
{
	struct arena arena = {0};
	const char *node = promise_nodes(&arena, workload)[0];

	arena_free(&arena);
	return node != NULL ? node : registry[0].name;
}

/*
 * Only the checkers know which figures they report. So this does a short run without faults, with a right node if eddy
 * has one. Returns its results, or NULL.
 */
static const struct value *
trial_results(struct run *run, const struct options *options)
{
	static char *const no_arguments[] = {NULL};
	struct test_options test = options->test;

	test.program_name = right_node(test.workload);
	test.cluster.node = (struct node_options){.program = registry_find(test.program_name), .args = no_arguments};
	test.nemesis = (struct nemesis_plan){0};
	test.schedule.time_limit_s = TRIAL_S;
	test.schedule.message_budget = TRIAL_MESSAGES;
	test_silence(&test, TEST_NEEDS_REPORT);
	if (test.cluster.node.program == NULL)
		return NULL;
	run_test(run, &test);
	return run->results;
}

static void
check_budgets(const struct check *c, const struct run_line *series, const struct options *options)
{
	const struct workload *workload = options->test.workload;
	const struct value *results = NULL;
	struct run run = {0};
	double number;

	for (size_t i = 0; i < series->run->figure_count; i++) {
		const char *name = series->run->figures[i].name;
		bool is_shared = series->shared != NULL && i < series->shared->figure_count;

		if (budgets_know(workload, name))
			continue;
		if (results == NULL && (results = trial_results(&run, options)) == NULL)
			break;
		if (!results_number(results, name, &number))
			refuse(c, is_shared ? series->shared_line : series->line,
			    "there is no figure '%s': use a number from the results of the workload %s, such as "
			    "servers.msgs-per-op, or one of %s",
			    name, workload->name, budgets_known(c->arena, workload));
	}
	run_free(&run);
}

static void
check_series(const struct check *c, const struct run_line *series)
{
	struct options options = {0};
	struct swarm swarm = {0};
	const char *mistake = parse(c, &options, COMMAND_SIM, series->run);

	if (mistake != NULL)
		refuse(c, blame(c, series, mistake), "%s", mistake);
	for (uint64_t seed = 1; options.swarm && seed <= DRAWS; seed++) {
		swarm_free(&swarm);
		if (!swarm_draw(&swarm, &options, seed))
			refuse(c, series->line, "these flags conflict with what --swarm draws; see the message above");
	}
	if (!options.swarm && (mistake = workload_refusal(c->arena, &options.test)) != NULL)
		refuse(c, series->line, "%s", mistake);
	check_budgets(c, series, options.swarm ? &swarm.options : &options);
	swarm_free(&swarm);
	options_free(&options);
}

/* ---- the other lines ---------------------------------------------------------------- */

/* A workload outside the tree names its errors only when it finds them. */
static bool
may_find(const struct check *c, const struct options *options, const char *anomaly)
{
	const struct workload *workload =
	    options->model != NULL ? workload_find(options->model->name) : options->test.workload;
	const struct meaning *own = workload != NULL ? workload->checker.explain.meanings : NULL;
	uint64_t anomalies = 0;

	return (workload != NULL && workload->folder != NULL) || anomaly_find(anomaly, &anomalies) ||
	       meaning_of(own, anomaly) != NULL || meaning_of(own, arena_printf(c->arena, "%s-count", anomaly)) != NULL;
}

static void
check_model(const struct check *c, const struct test_case *model, int line)
{
	struct options options = {0};
	const char *mistake = parse(c, &options, COMMAND_CHECK, model);

	if (mistake != NULL)
		refuse(c, line, "%s", mistake);
	if (options.model == NULL && options.test.workload == NULL)
		refuse(c, line, "these flags name no model: add -w or -m");
	if (options.model == NULL && options.test.workload->checker.needs_messages)
		refuse(c, line, "this workload's judge needs messages, and the answer to a judge stage has none");
	if (model->figure_count > 0)
		refuse(c, line, "a judge stage has no budgets: leave out %s", model->figures[0].text);
	for (char **anomaly = model->anomalies; *anomaly != NULL; anomaly++)
		if (!may_find(c, &options, *anomaly))
			refuse(c, line,
			    "this model knows no anomaly '%s': `eddy check --edn` names those of your own answer",
			    *anomaly);
	options_free(&options);
}

static void
check_programs(const struct check *c, const struct stage *stage)
{
	const char *const names[] = {stage->wrong, stage->right};

	if (stage->wrong == NULL && registry_find(arena_printf(c->arena, "lab:%s", c->lab->name)) == NULL)
		refuse(c, stage->line, "eddy has no reference for this lab: add a line 'programs WRONG RIGHT'");
	for (size_t i = 0; stage->wrong != NULL && i < sizeof(names) / sizeof(*names); i++)
		if (registry_find(names[i]) == NULL && !attempt_lab_has(c->lab, c->arena, names[i]))
			refuse(c, stage->programs_line,
			    "there is no program '%s': use a file in the lab's folder, or a name from `eddy list`",
			    names[i]);
}

static int
check_stages(void *arg)
{
	const struct check *c = arg;

	for (char *const *word = c->lab->without; *word != NULL; word++)
		if (strcmp(*word, LIBRARIES_EXCEPT) != 0 && *libraries_named(c->arena, *word) == NULL)
			refuse(c, c->lab->without_line,
			    "eddy has no library '%s': use a header such as raft.h, or the word " LIBRARIES_ALGORITHMS,
			    *word);
	outside_look_in(c->lab->folder);
	for (const struct stage *stage = c->lab->stages; stage < c->lab->stages + c->lab->stage_count; stage++) {
		for (int i = 0; i < stage->line_count; i++)
			check_series(c, &stage->lines[i]);
		if (stage->task == TASK_JUDGE) {
			check_model(c, stage->allows, stage->allows_line);
			check_model(c, stage->forbids, stage->forbids_line);
		}
		if (stage->task == TASK_BREAK)
			check_programs(c, stage);
		if (stage->task == TASK_REPAIR &&
		    kit_language_in(c->arena, kit_languages(c->arena), c->lab->folder, "repair") == NULL)
			refuse(c, stage->line,
			    "there is nothing to repair: put a program such as repair.py beside this file");
	}
	return 0;
}

int
lab_check(const struct lab *lab, struct arena *arena)
{
	return in_child_run(check_stages, &(struct check){lab, arena}, false);
}

/* ---- workloads outside the tree ------------------------------------------------------- */

static void
add_workload(struct shell_words *folders, const struct check *c, enum command command, const struct test_case *line)
{
	const size_t base = strlen(c->lab->folder);
	struct options options = {0};
	char *const *known = folders->items;
	const char *folder;

	if (line != NULL && parse(c, &options, command, line) == NULL && options.test.workload != NULL &&
	    (folder = options.test.workload->folder) != NULL) {
		if (strncmp(folder, c->lab->folder, base) == 0 && folder[base] == '/')
			folder += base + 1;
		while (*known != NULL && strcmp(*known, folder) != 0)
			known++;
		if (*known == NULL)
			shell_words_add(folders, folder);
	}
	options_free(&options);
}

char **
lab_workloads(const struct lab *lab, struct arena *arena)
{
	const struct check c = {lab, arena};
	struct shell_words *folders = shell_words_new(arena);

	outside_look_in(lab->folder);
	for (const struct stage *stage = lab->stages; stage < lab->stages + lab->stage_count; stage++) {
		for (int i = 0; i < stage->line_count; i++)
			add_workload(folders, &c, COMMAND_SIM, stage->lines[i].run);
		add_workload(folders, &c, COMMAND_CHECK, stage->allows);
		add_workload(folders, &c, COMMAND_CHECK, stage->forbids);
	}
	outside_end();
	return folders->items;
}
