/* What a program costs on a challenge, beside what our node costs, and the bounds in words. */
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "glomers.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/run/workload/workload.h"
#include "harness/value/history.h"

/* The figures of the results that are shown, if the workload has them. The first ones are its costs. */
static const struct {
	const char *name, *words;
} shown[] = {
    {GLOMERS_MESSAGES, "messages between servers per operation"},
    {"stable.p50", "median latency until reads show a value, ms"},
    {"stable.max", "maximum latency until reads show a value, ms"},
    {"ok-fraction", "share of operations that succeeded"},
};
#define SHOWN (sizeof(shown) / sizeof(shown[0]))

/* How long clients waited for their operations, whatever the outcome; NAN if there were none. */
struct waits {
	double median_ms, longest_ms;
	size_t timeouts;
};

static int
compare_times(const void *a, const void *b)
{
	return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

/* A stored history has Maelstrom's errors for it: a keyword, or the text of an exception. */
static bool
has_timed_out(const struct op *op)
{
	return op_error_is(op, "net-timeout") || value_is_string(op->error, "indeterminate: " CALL_TIMEOUT_TEXT);
}

static struct waits
waits_of(struct arena *arena, const struct glomers_run *run)
{
	struct waits waits = {NAN, NAN, 0};
	struct history history = {0};
	struct buffer error = {0};
	size_t count = 0;

	if (history_load(&history, folder_path(arena, run->folder, "latest/history.edn"), &error)) {
		int64_t *times = arena_alloc(&history.arena, (history.count + 1) * sizeof(*times));

		for (const struct op *op = history.ops; op < history.ops + history.count; op++) {
			if (!op_is_client(op) || op->type == OP_INVOKE || op->pair < 0 || stats_may_fail(op->f))
				continue;
			times[count++] = op->time - history.ops[op->pair].time;
			waits.timeouts += has_timed_out(op);
		}
		qsort(times, count, sizeof(*times), compare_times);
		if (count > 0) {
			int64_t median = times[count / 2], longest = times[count - 1];

			waits.median_ms = (double)median / 1e6;
			waits.longest_ms = (double)longest / 1e6;
		}
	}
	buffer_free(&error);
	history_free(&history);
	return waits;
}

static double
number_of(const struct value *results, const char *name)
{
	double number;

	return results_number(results, name, &number) ? number : NAN;
}

static const char *
cell(struct arena *arena, double number)
{
	return isnan(number) ? "-" : arena_printf(arena, number >= 1000 ? "%.0f" : "%.4g", number);
}

void
glomers_costs_of(struct arena *arena, const struct value *results, const char *costs[GLOMERS_COSTS])
{
	double number;

	for (int i = 0; i < GLOMERS_COSTS; i++)
		costs[i] = results_number(results, shown[i].name, &number) ? cell(arena, number) : NULL;
}

/* Returns a bound without the name of its figure: "< 30". */
static const char *
bound_words(struct arena *arena, const struct figure *figure)
{
	const char *relation = figure->text + strlen(figure->name);

	return arena_printf(arena, "%.*s %g", (int)strspn(relation, "<>="), relation, figure->bound);
}

static const char *
bound_of(struct arena *arena, const struct test_case *c, const char *name)
{
	for (size_t i = 0; i < c->figure_count; i++)
		if (strcmp(c->figures[i].name, name) == 0)
			return bound_words(arena, &c->figures[i]);
	return "";
}

static void
print_row(const char *words, const char *theirs, const char *ours, const char *bound)
{
	printf("  %-44s %9s %9s%s%s\n", words, theirs, ours, *bound != '\0' ? "   " : "", bound);
}

const struct value *
glomers_figures_of(struct arena *arena, const struct glomers_run *run)
{
	const struct waits waits = waits_of(arena, run);
	struct value *figures = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < SHOWN; i++)
		value_put_string(
		    arena, figures, shown[i].name, value_real(arena, number_of(run->record.results, shown[i].name)));
	value_put_string(arena, figures, "wait.p50", value_real(arena, round(waits.median_ms * 10) / 10));
	value_put_string(arena, figures, "wait.max", value_real(arena, round(waits.longest_ms * 10) / 10));
	value_put_string(arena, figures, "timeouts", value_real(arena, (double)waits.timeouts));
	return figures;
}

static double
figure_of(const struct value *figures, const char *name)
{
	const struct value *figure = value_get(figures, name);

	return figure != NULL && figure->type == VALUE_REAL ? figure->real : NAN;
}

struct comparison {
	struct arena *arena;
	const struct test_case *test;
	const struct value *theirs, *ours;
};

static void
print_figure(const struct comparison *c, const char *name, const char *words)
{
	print_row(words, cell(c->arena, figure_of(c->theirs, name)), cell(c->arena, figure_of(c->ours, name)),
	    bound_of(c->arena, c->test, name));
}

void
glomers_figures(
    struct arena *arena, const struct challenge *challenge, const struct value *theirs, const struct value *ours)
{
	const struct comparison c = {.arena = arena, .test = challenge->marks[0].run, .theirs = theirs, .ours = ours};

	print_row("", "yours", "ours", c.test->figure_count > 0 ? "bound" : "");
	for (size_t i = 0; i < SHOWN; i++)
		if (!isnan(figure_of(ours, shown[i].name)))
			print_figure(&c, shown[i].name, shown[i].words);
	print_figure(&c, "wait.p50", "median wait of a client, ms");
	print_figure(&c, "wait.max", "longest wait of a client, ms");
	if (figure_of(theirs, "timeouts") + figure_of(ours, "timeouts") > 0)
		print_figure(&c, "timeouts", "operations that timed out");
	printf("  \"Ours\" is the built-in node %s, simulated with the same flags and seed.\n", challenge->node[0]);
}

static const char *
words_of(const struct figure *figure)
{
	for (size_t i = 0; i < SHOWN; i++)
		if (strcmp(shown[i].name, figure->name) == 0)
			return shown[i].words;
	return figure->name;
}

const char *
glomers_bounds(struct arena *arena, const struct test_case *c, const struct value *results)
{
	const char *all = NULL;

	for (const struct figure *figure = c->figures; figure < c->figures + c->figure_count; figure++) {
		const char *verb = "must be";

		if (results != NULL)
			verb = arena_printf(arena, "%s is%s", cell(arena, number_of(results, figure->name)),
			    figure_is_met(figure, results) ? "" : " not");
		all = words_join(arena, all, "\n",
		    arena_printf(arena, "%s: %s %s", words_of(figure), verb, bound_words(arena, figure)));
	}
	return all;
}

const char *
glomers_missed(struct arena *arena, const struct test_case *c, const struct value *results)
{
	const char *all = NULL;

	for (const struct figure *figure = c->figures; figure < c->figures + c->figure_count; figure++) {
		if (!figure_is_met(figure, results))
			all = words_join(arena, all, "; ",
			    arena_printf(arena, "%s: %s is not %s", words_of(figure),
				cell(arena, number_of(results, figure->name)), bound_words(arena, figure)));
	}
	return all;
}
