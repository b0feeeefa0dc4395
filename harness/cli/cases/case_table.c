/* Prints each case as a row: the case, figures from its results, the verdict, and why it has failed. */
#include "case_table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "case_judge.h"
#include "case_overview.h"
#include "harness/os/safe_output.h"
#include "harness/os/stopwatch.h"

#define LIVE_S 0.3 /* the interval at which runs under way are redrawn */

/* ---- cells ------------------------------------------------------------------ */

static void
faults_cell(const struct test_case *c, struct buffer *out)
{
	const char *nemesis = case_flag(c, "--nemesis"), *latency = case_flag(c, "--latency");
	const char *dist = case_flag(c, "--latency-dist");

	if (nemesis != NULL)
		buffer_append_string(out, nemesis);
	if (latency != NULL)
		buffer_printf(out, "%s%s ms%s%.3s", nemesis != NULL ? ", " : "", latency, dist != NULL ? " " : "",
		    dist != NULL ? dist : "");
	if (out->length == 0)
		buffer_append_char(out, '-');
}

static const char *
nodes(const struct test_case *c)
{
	const char *count = case_flag(c, "--node-count");

	return count != NULL ? count : "5"; /* Maelstrom's default */
}

static void
figures(const struct case_run *run, struct buffer *out)
{
	static const struct column {
		const char *figure;
		int width, decimals;
	} columns[] = {{"stats.count", 6, 0}, {"ok-fraction", 5, 3}, {"servers.msgs-per-op", 8, 2}, {0}};
	double number;

	for (const struct column *c = columns; c->figure != NULL; c++) {
		if (results_number(run->record.results, c->figure, &number))
			buffer_printf(out, " %*.*f", c->width, c->decimals, number);
		else
			buffer_printf(out, " %*s", c->width, "-");
	}
}

static void
anomalies(const struct test_case *c, struct buffer *out)
{
	for (char *const *word = c->anomalies; *word != NULL; word++)
		buffer_printf(out, "%s%s", word == c->anomalies ? ": " : ", ", *word);
}

static const char *
engine_verdict(const struct case_run *run)
{
	return run->job.timed_out ? "timed out" : outcome_name(run->outcome);
}

/* Appends the outcome of a sweep to the verdict of the full-length run. */
static void
sweep(const struct case_run *run, struct buffer *out)
{
	if (run->passed && run->step == STEP_REPLAY && run->seed_found == 0)
		buffer_append_string(out, "; at every seed");
	else if (run->passed && run->step == STEP_REPLAY)
		buffer_printf(out, "; at seed %llu", (unsigned long long)run->seed_found);
	else if (run->passed)
		buffer_printf(out, "; %llu seeds", (unsigned long long)run->seeds_run);
	else
		buffer_printf(out, "; SWEEP: %s", run->why);
}

static bool
stable_latencies(const struct case_run *run, struct buffer *out)
{
	double median, max;

	if (!results_number(run->record.results, "stable.p50", &median) ||
	    !results_number(run->record.results, "stable.max", &max))
		return false;
	buffer_printf(out, " (stable %.0f ms, max %.0f)", median, max);
	return true;
}

static void
verdict(const struct row *row, struct buffer *out)
{
	const struct case_run *run = row->runs[0];

	if (run->passed) {
		buffer_append_string(out, engine_verdict(run));
		anomalies(row->test, out);
		if (run->outcome == OUTCOME_VALID)
			stable_latencies(run, out);
		if (run->attempts > 1 && run->repeated == NULL)
			buffer_printf(out, " (in run %d)", run->attempts);
		if (run->missed != NULL)
			buffer_printf(out, " ! %s", run->missed);
	} else {
		buffer_printf(out, "FAILED: %s", run->why);
	}
	if (run->repeated != NULL)
		buffer_append_string(out, " (repeated alone)");
	if (row->count > 1)
		sweep(row->runs[1], out);
	if (case_row_passed(row) && run->outcome != OUTCOME_VALID)
		buffer_append_string(out, case_is_broken(row->test) ? " (planted bug, caught)" : " (as expected)");
}

/* ---- rows ------------------------------------------------------------------- */

static bool
agree(const struct row *row)
{
	return row->runs[0]->outcome == row->runs[1]->outcome && row->runs[0]->outcome != OUTCOME_FAILED &&
	       !row->runs[0]->job.timed_out && !row->runs[1]->job.timed_out && row->runs[1]->disagreement == NULL;
}

/* Makes each column as wide as its heading and its longest cell. */
static void
measure_columns(struct case_table *view)
{
	struct buffer text = {0};

	view->workload_width = (int)strlen("workload");
	view->node_width = (int)strlen("node");
	view->faults_width = (int)strlen("faults");
	for (size_t i = 0; i < view->count; i++) {
		const struct test_case *c = view->rows[i].test;

		text.length = 0;
		faults_cell(c, &text);
		view->workload_width = MAX(view->workload_width, (int)strlen(c->workload));
		view->node_width = MAX(view->node_width, (int)strlen(c->node));
		view->faults_width = MAX(view->faults_width, (int)text.length);
	}
	buffer_free(&text);
}

static void
row_names(const struct case_table *view, const char *workload, const char *node, struct buffer *out)
{
	buffer_printf(out, "%-*s %-*s ", view->workload_width, workload, view->node_width, node);
}

static void
row_head(const struct case_table *view, const struct row *row, struct buffer *out)
{
	struct buffer text = {0};

	faults_cell(row->test, &text);
	row_names(view, row->test->workload, row->test->node, out);
	buffer_printf(out, "%5s  %-*s", nodes(row->test), view->faults_width, buffer_string(&text));
	buffer_free(&text);
}

static void
row_compare(const struct row *row, struct buffer *out)
{
	for (size_t i = 0; i < row->count; i++) {
		figures(row->runs[i], out);
		buffer_printf(out, "  %-9s", engine_verdict(row->runs[i]));
	}
	buffer_append_string(out, agree(row) ? "  agree" : "  DIFFER");
	buffer_append_string(out, row->runs[1]->disagreement != NULL ? " (checkers)" : "");
}

/* Writes a row whose runs have ended. */
static void
row_result(const struct case_table *view, const struct row *row, struct buffer *out)
{
	row_head(view, row, out);
	if (view->compare) {
		row_compare(row, out);
		return;
	}
	figures(row->runs[0], out);
	buffer_append_string(out, "  ");
	verdict(row, out);
}

static bool
row_ended(const struct row *row)
{
	for (size_t i = 0; i < row->count; i++)
		if (row->runs[i]->job.state != JOB_DONE)
			return false;
	return true;
}

bool
case_row_passed(const struct row *row)
{
	for (size_t i = 0; i < row->count; i++)
		if (!row->runs[i]->passed)
			return false;
	return true;
}

static void
print_header(const struct case_table *view)
{
	static const char cells[] = "    ops    ok  msgs/op  verdict";
	struct buffer head = {0};

	row_names(view, "workload", "node", &head);
	buffer_printf(&head, "nodes  %-*s", view->faults_width, "faults");
	if (view->compare) {
		printf("%*s    %-*s  maelstrom\n", (int)head.length, "", (int)strlen(cells), "eddy test");
		buffer_printf(&head, "%s  ", cells);
	}
	printf("%s%s\n", buffer_string(&head), cells);
	buffer_free(&head);
}

/* ---- the lines that are redrawn ------------------------------------------------ */

void
case_table_wipe(struct case_table *view)
{
	char sequence[32];

	if (view->live == 0)
		return;
	snprintf(sequence, sizeof(sequence), "\r\033[%dA\033[J", view->live);
	safe_output_control(stdout, sequence);
	view->live = 0;
}

static const struct case_run *
find_running(const struct row *row)
{
	for (size_t i = 0; i < row->count; i++)
		if (row->runs[i]->job.state == JOB_RUNNING)
			return row->runs[i];
	return NULL;
}

/*
 * Writes the line for a case that is not printed yet: the last output of its run, or its result. Returns false if it
 * has not started.
 */
static bool
live_line(const struct case_table *view, const struct row *row, struct buffer *out)
{
	const struct case_run *run = find_running(row);

	if (run != NULL) {
		row_names(view, row->test->workload, row->test->node, out);
		case_run_last_line(run, out);
	} else if (row_ended(row) && !view->overview) {
		row_result(view, row, out);
	}
	return out->length > 0;
}

static void
live_rows(struct case_table *view, int height, int width)
{
	for (size_t i = view->printed; i < view->count && view->live < height; i++) {
		struct buffer line = {0};

		if (live_line(view, &view->rows[i], &line)) {
			printf("%.*s\n", width, buffer_string(&line));
			view->live++;
		}
		buffer_free(&line);
	}
}

void
case_table_tick(struct case_table *view)
{
	struct winsize size = {0};
	const double now = stopwatch_seconds();
	size_t ended = 0, running = 0;
	int height;

	if (!view->terminal || now - view->shown < LIVE_S)
		return;
	view->shown = now;
	ioctl(1, TIOCGWINSZ, &size);
	case_table_wipe(view);
	height = size.ws_row > 4 ? size.ws_row - 3 : 20;
	if (view->overview) /* it must not scroll out of the window */
		height -= case_overview_height(view);
	live_rows(view, height, size.ws_col > 1 ? size.ws_col - 1 : 79);
	for (size_t i = 0; i < view->count; i++) {
		ended += row_ended(&view->rows[i]);
		running += find_running(&view->rows[i]) != NULL;
	}
	printf("%zu of %zu ended, %lld s", ended, view->count, (long long)(now - view->started));
	if (ended + running < view->count)
		printf("; %zu waiting for a free processor", view->count - ended - running);
	putchar('\n');
	view->live++;
	fflush(stdout);
}

/* ---- the table --------------------------------------------------------------- */

void
case_table_begin(struct case_table *view)
{
	const char *term = getenv("TERM");

	view->terminal = isatty(1) && term != NULL && strcmp(term, "dumb") != 0;
	view->started = stopwatch_seconds();
	view->overview = view->terminal && view->prefers_overview && view->first_group > 0 && !view->compare;
	measure_columns(view);
	if (view->overview)
		case_overview_print_header();
	else
		print_header(view);
	fflush(stdout);
}

void
case_table_update(struct case_table *view)
{
	struct buffer line = {0};

	case_table_wipe(view);
	for (; view->printed < view->count && row_ended(&view->rows[view->printed]); view->printed++) {
		if (view->overview) {
			case_overview_add(view, view->printed);
			continue;
		}
		if (view->printed > 0 && view->printed == view->first_group)
			putchar('\n');
		line.length = 0;
		row_result(view, &view->rows[view->printed], &line);
		puts(buffer_string(&line));
	}
	buffer_free(&line);
	fflush(stdout);
	view->shown = 0;
	case_table_tick(view);
}

bool
case_table_passed(const struct case_table *view, const struct row *row, const struct case_run *run)
{
	return view->compare ? agree(row) : run->passed;
}

static void
explain(const struct case_table *view, const struct row *row, const struct case_run *run)
{
	struct buffer text = {0};

	printf("\n%s %s: %s\n", row->test->workload, row->test->node, view->compare ? engine_verdict(run) : run->why);
	case_run_command(run, &text);
	printf("  %s\n", buffer_string(&text));
	text.length = 0;
	case_run_tail(run, &text);
	printf("  its last lines:\n%s\n", buffer_string(&text));
	if (run->disagreement != NULL)
		fputs(run->disagreement, stdout);
	buffer_free(&text);
}

bool
case_table_end(struct case_table *view)
{
	bool passed = true;

	case_table_wipe(view);
	if (view->overview)
		case_overview_print_others(view);
	for (size_t i = 0; i < view->count; i++) {
		struct row *row = &view->rows[i];

		for (size_t k = 0; k < row->count; k++) {
			if (case_table_passed(view, row, row->runs[k]))
				continue;
			explain(view, row, row->runs[k]);
			passed = false;
		}
	}
	return passed;
}

void
case_table_interrupted(struct case_table *view)
{
	case_table_wipe(view);
	puts("interrupted");
	fflush(stdout);
}

/* Explains the mark "!", which stands for figures that a run in real time has missed. */
static void
explain_missed(const struct case_table *view)
{
	size_t missed = 0;

	for (size_t i = 0; i < view->count; i++)
		missed += view->rows[i].runs[0]->missed != NULL;
	if (missed > 0 && !view->compare && !view->overview)
		printf("! %zu missed a performance target, which does not count as a failure in real time: the machine "
		       "may have been busy\n",
		    missed);
}

/* Prints what the rows have no room for. The findings beside a planted bug are expected. */
static void
list_remarks(const struct case_table *view)
{
	for (const struct row *row = view->rows; row < view->rows + view->count; row++) {
		const struct case_run *run = row->runs[0];
		const struct ranked_list *list = &run->record.findings;

		if (run->repeated != NULL)
			printf("%s %s was repeated alone, since %s\n", row->test->workload, row->test->node,
			    run->repeated);
		for (size_t i = 0; run->outcome == OUTCOME_VALID && !case_is_broken(row->test) && i < list->count; i++)
			if (record_warns_of(&list->items[i]))
				printf("warning in %s %s: %s\n", row->test->workload, row->test->node,
				    list->items[i].title);
	}
}

void
case_table_summary(const struct case_table *view)
{
	size_t passed = 0, failed = 0;

	list_remarks(view);
	explain_missed(view);
	for (size_t i = 0; i < view->count; i++) {
		const struct row *row = &view->rows[i];
		size_t runs = view->compare ? 1 : row->count;

		for (size_t k = 0; k < runs; k++) {
			if (case_table_passed(view, row, row->runs[k]))
				passed++;
			else
				failed++;
		}
	}
	printf("%zu %s, %zu %s in %lld s\n", passed, view->compare ? "agree" : "passed", failed,
	    view->compare ? "differ" : "failed", (long long)(stopwatch_seconds() - view->started));
	if (view->overview)
		case_overview_print_next(view);
}
