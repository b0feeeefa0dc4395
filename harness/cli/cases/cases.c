/*
 * Selects test cases, runs each under one or two engines, several at a time, and
 * prints the results. ./run.sh and `make test` use this.
 */
#include "cases.h"
#include "harness/exit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "case_store.h"
#include "case_table.h"
#include "cases_options.h"
#include "harness/options/options.h"
#include "harness/options/start_date.h"
#include "harness/report/junit.h"
#include "harness/run/workload/workload.h"
#include "harness/value/listing.h"

struct batch {
	struct cases_options options;
	struct arena arena;
	struct case_list cases;
	const char *directory; /* has a folder for each run */
	struct case_table view;
	struct pool pool;
	struct pace pace;
};

/* ---- selecting cases --------------------------------------------------------- */

static void
read_cases(struct batch *b, const char *workload)
{
	const char *path = arena_printf(&b->arena, "%s/%s/cases", b->options.workloads_dir, workload);
	struct buffer error = {0};

	if (access(path, F_OK) == 0 && !casefile_read(&b->arena, path, workload, &b->cases, &error))
		cases_bad("%s", buffer_string(&error));
}

/* Reads the cases of all workloads, or of the one that was given, sorted by the workload's name. */
static void
read_all_cases(struct batch *b)
{
	char **names = listing_names(&b->arena, b->options.workloads_dir);

	if (names == NULL)
		cases_bad("%s: %s", b->options.workloads_dir, strerror(errno));
	for (; *names != NULL; names++)
		if (**names != '.' && (b->options.workload == NULL || strcmp(*names, b->options.workload) == 0))
			read_cases(b, *names);
}

/* Makes a case from the flags after "--". It must be valid. */
static void
make_up_case(struct batch *b, char **flags)
{
	struct buffer error = {0};
	struct test_case *c = case_parse_flags(&b->arena, b->options.workload, flags, &error);

	if (c == NULL)
		cases_bad("%s", buffer_string(&error));
	if (b->options.node != NULL)
		c->node = b->options.node;
	STAILQ_INSERT_TAIL(&b->cases, c, link);
}

/* The more kinds of faults a valid case has, the more it shows. */
static int
worth(const struct test_case *c)
{
	const char *kinds = case_flag(c, "--nemesis");
	int count = 0;

	if (case_is_broken(c))
		return c->expected != OUTCOME_VALID;
	if (c->expected != OUTCOME_VALID)
		return -1;
	for (; kinds != NULL && *kinds != '\0'; kinds = strchr(kinds + 1, ','))
		count++;
	return count;
}

/* Returns whether --brief runs this case: the first that is worth most, of its node or its workload's planted bugs. */
static bool
is_best(const struct case_list *cases, const struct test_case *c)
{
	const struct test_case *other, *best = NULL;

	STAILQ_FOREACH (other, cases, link) {
		bool rivals = case_is_broken(c) ? case_is_broken(other) : strcmp(other->node, c->node) == 0;

		if (rivals && strcmp(other->workload, c->workload) == 0 && (best == NULL || worth(other) > worth(best)))
			best = other;
	}
	return best == c;
}

static void
choose_cases(struct batch *b)
{
	struct test_case *c, *next;

	STAILQ_INIT(&b->cases);
	if (b->options.flags != NULL)
		make_up_case(b, b->options.flags);
	else
		read_all_cases(b);
	for (c = STAILQ_FIRST(&b->cases); c != NULL; c = next) {
		next = STAILQ_NEXT(c, link);
		if ((b->options.no_broken && case_is_broken(c)) ||
		    (b->options.node != NULL && strcmp(b->options.node, c->node) != 0))
			STAILQ_REMOVE(&b->cases, c, test_case, link);
	}
	STAILQ_FOREACH_SAFE (c, &b->cases, link, next)
		if (b->options.brief && !is_best(&b->cases, c))
			STAILQ_REMOVE(&b->cases, c, test_case, link);
	if (STAILQ_EMPTY(&b->cases) && b->options.node != NULL)
		cases_bad("no case of node %s", b->options.node);
	if (STAILQ_EMPTY(&b->cases))
		cases_bad("no case of workload %s", b->options.workload != NULL ? b->options.workload : "any");
}

static bool
maelstrom_lacks(const char *name)
{
	const struct workload *workload = workload_find(name);

	return workload != NULL && workload->maelstrom_lacks;
}

/* Removes the cases that the harness cannot run, and says so. Fits the others to it. */
static void
skip_cases(struct batch *b)
{
	const char *skipped = "";
	struct test_case *c, *next;

	if (b->options.harness != HARNESS_MAELSTROM && b->options.harness != HARNESS_COMPARE)
		return;
	b->options.run.recovery = NULL; /* Maelstrom always takes 10 s */
	for (c = STAILQ_FIRST(&b->cases); c != NULL; c = next) {
		const char *lacking = case_fit_to_maelstrom(&b->arena, c);

		next = STAILQ_NEXT(c, link);
		if (!maelstrom_lacks(c->workload) && (lacking == NULL || c->expected == OUTCOME_VALID))
			continue;
		STAILQ_REMOVE(&b->cases, c, test_case, link);
		if (!maelstrom_lacks(c->workload))
			fprintf(stderr, "skipped a case of %s: Maelstrom has no %s\n", c->node, lacking);
		else if (strcmp(skipped, c->workload) != 0)
			fprintf(stderr, "skipped %s: Maelstrom has no such workload\n", c->workload);
		skipped = c->workload;
	}
}

/* Appends what follows the verdict in the line of a case. */
static void
write_case(const struct test_case *c, struct buffer *out)
{
	for (char *const *flag = c->flags; *flag != NULL; flag++)
		buffer_printf(out, " %s", *flag);
	for (char *const *word = c->anomalies; *word != NULL; word++)
		buffer_printf(out, " %s", *word);
	for (size_t i = 0; i < c->figure_count; i++)
		buffer_printf(out, " %s", c->figures[i].text);
	for (char *const *arg = c->node_args; *arg != NULL; arg++)
		buffer_printf(out, "%s %s", arg == c->node_args ? " --" : "", *arg);
}

static int
list_cases(const struct batch *b)
{
	const struct test_case *c;
	int workload_width = 0, node_width = 0;

	STAILQ_FOREACH (c, &b->cases, link) {
		workload_width = MAX(workload_width, (int)strlen(c->workload));
		node_width = MAX(node_width, (int)strlen(c->node));
	}
	STAILQ_FOREACH (c, &b->cases, link) {
		struct buffer rest = {0};

		write_case(c, &rest);
		printf("%-*s %-*s %-8s%s\n", workload_width, c->workload, node_width, c->node,
		    outcome_name(c->expected), buffer_string(&rest));
		buffer_free(&rest);
	}
	return 0;
}

/* ---- --junit ---------------------------------------------------------------- */

static void
add_test(struct junit *report, const struct case_table *view, const struct row *row, const struct case_run *run)
{
	struct junit_case test = {
	    .group = row->test->workload, .details = record_warnings(run->arena, &run->record.findings)};
	struct buffer name = {0}, details = {0};

	buffer_printf(&name, "%s %s", row->test->node, outcome_name(row->test->expected));
	write_case(row->test, &name);
	if (run->engine == ENGINE_SWEEP)
		buffer_append_string(&name, " (sweep)");
	test.name = buffer_string(&name);
	if (!case_table_passed(view, row, run)) {
		case_run_command(run, &details);
		buffer_append_char(&details, '\n');
		case_run_tail(run, &details);
		test.outcome = JUNIT_FAILED;
		test.message = view->compare ? "the verdicts differ" : run->why;
		if (view->compare && row->runs[1]->disagreement != NULL) {
			test.message = "the checkers disagree";
			buffer_printf(&details, "\n%s", row->runs[1]->disagreement);
		}
		test.details = buffer_string(&details);
	}
	junit_add(report, &test);
	buffer_free(&name);
	buffer_free(&details);
}

/* The report has the tests that the table's last line counts. */
static bool
write_junit(const struct batch *b)
{
	struct junit report = {0};

	for (size_t i = 0; i < b->view.count; i++) {
		const struct row *row = &b->view.rows[i];

		for (size_t k = 0; k < (b->view.compare ? 1 : row->count); k++)
			add_test(&report, &b->view, row, row->runs[k]);
	}
	return junit_save(&report, "eddy cases", b->options.junit);
}

/* ---- running ---------------------------------------------------------------- */

/* The engines of each harness. */
static const struct {
	enum engine engines[ROW_RUNS];
	size_t count;
} harnesses[] = {
    [HARNESS_TEST] = {{ENGINE_TEST}, 1},
    [HARNESS_SIM] = {{ENGINE_SIM, ENGINE_SWEEP}, 2},
    [HARNESS_MAELSTROM] = {{ENGINE_MAELSTROM}, 1},
    [HARNESS_COMPARE] = {{ENGINE_TEST, ENGINE_MAELSTROM}, 2},
};

static void
add_run(struct batch *b, struct row *row, enum engine engine)
{
	const char *directory = case_store_add(&b->arena, b->directory, b->pool.count + 1, row->test);
	struct case_run *run = case_run_new(&b->arena, &b->options.run, row->test, engine, directory);

	if (b->options.counts_runs)
		run->job.weight = 1;
	row->runs[row->count++] = run;
	b->pool.jobs[b->pool.count++] = &run->job;
}

/* Returns the number of the challenge that a case's workload has in the Gossip Glomers, or 0. */
static int
challenge_of(const struct test_case *c)
{
	const struct workload *workload = workload_find(c->workload);

	return workload != NULL ? workload->challenge : 0;
}

/* Adds a row for each case that has this challenge. */
static void
add_rows(struct batch *b, int challenge)
{
	const struct test_case *c;

	STAILQ_FOREACH (c, &b->cases, link) {
		struct row *row;

		if (challenge_of(c) != challenge)
			continue;
		row = &b->view.rows[b->view.count++];
		row->test = c;
		for (size_t i = 0; i < harnesses[b->options.harness].count; i++)
			add_run(b, row, harnesses[b->options.harness].engines[i]);
	}
}

/* The workloads of the Gossip Glomers come first, in the order of their challenges. Most people come for those. */
static void
make_runs(struct batch *b)
{
	size_t cases = 0;
	int last_challenge = 0;
	const struct test_case *c;

	STAILQ_FOREACH (c, &b->cases, link) {
		cases++;
		last_challenge = MAX(last_challenge, challenge_of(c));
	}
	b->options.run.sweep_s = b->options.sweep_s * b->options.capacity / (double)cases;
	b->view.rows = arena_zero(&b->arena, cases * sizeof(*b->view.rows));
	b->pool.jobs = arena_zero(&b->arena, cases * ROW_RUNS * sizeof(struct job *));
	for (int challenge = 1; challenge <= last_challenge; challenge++)
		add_rows(b, challenge);
	b->view.first_group = b->view.count;
	add_rows(b, 0);
}

static bool
job_ended(void *arg, struct job *job)
{
	struct batch *b = arg;

	if (case_run_ended(job->arg))
		return true;
	case_table_update(&b->view);
	return false;
}

static void
tick(void *arg)
{
	struct batch *b = arg;

	case_table_tick(&b->view);
}

/* Keeps the results after a failure, and with --store. Returns the exit status. */
static int
finish(struct batch *b, bool passed)
{
	if (b->options.store == NULL && passed)
		case_store_remove(b->directory);
	else
		printf("results in %s\n", b->directory);
	if (b->options.prunes)
		case_store_prune(&b->arena, b->directory, &b->view);
	return passed ? 0 : 1;
}

static int
run_cases(struct batch *b)
{
	int signal_number, status;

	if (!junit_begin("eddy cases", b->options.junit))
		return EXIT_ARGUMENTS;
	b->directory = case_store_create(&b->arena, b->options.store);
	make_runs(b);
	b->view.compare = b->options.harness == HARNESS_COMPARE;
	b->view.prefers_overview = b->options.brief && b->options.workload == NULL && b->options.node == NULL;
	case_table_begin(&b->view);
	b->pool.capacity = b->options.capacity;
	b->pool.pace = b->options.harness != HARNESS_SIM ? &b->pace : NULL;
	b->pool.ended = job_ended;
	b->pool.tick = tick;
	b->pool.arg = b;
	signal_number = pool_run(&b->pool);
	if (signal_number != 0) {
		case_table_interrupted(&b->view);
		case_store_remove(b->directory);
		return 128 + signal_number;
	}
	status = finish(b, case_table_end(&b->view));
	case_table_summary(&b->view);
	return write_junit(b) || status != 0 ? status : EXIT_CRASH;
}

int
cases_main(int argc, char *argv[])
{
	struct batch b = {0};
	int status;

	cases_parse(&b.options, argc, argv);
	setenv(START_DATE_VARIABLE, start_date_default(), 0); /* all runs get the same, also if midnight passes */
	choose_cases(&b);
	skip_cases(&b);
	if (b.options.list || STAILQ_EMPTY(&b.cases)) {
		status = list_cases(&b);
	} else {
		cases_find_binaries(&b.options, &b.arena);
		status = run_cases(&b);
	}
	arena_free(&b.arena);
	return status;
}
