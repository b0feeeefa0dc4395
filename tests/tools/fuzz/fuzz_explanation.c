/*
 * A stored run, as `eddy why` explains it. The input has a workload's name, messages.jsonl, history.edn,
 * results.edn and source.json, with form feeds between them. Each row must be shown, folded into an earlier one, or
 * counted as left out. The input also serves as a line on a node's stderr.
 */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>

#include "harness/explain/finding_run.h"
#include "harness/network/message_log.h"
#include "harness/network/step_line.h"
#include "harness/report/stored_run.h"
#include "harness/report/waterfall.h"
#include "harness/report/zipkin.h"
#include "harness/screen/screen.h"
#include "harness/source/source.h"

enum { WORKLOAD, MESSAGES, HISTORY, RESULTS, SOURCE, PARTS };

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
check_slice(const struct explanation *e)
{
	size_t count = e->slice.left_out + e->slice.later + e->slice.background_rows;

	for (size_t i = 0; i < e->slice.count; i++) {
		assert(i == 0 || e->slice.rows[i - 1].number < e->slice.rows[i].number);
		count += e->slice.rows[i].times;
	}
	assert(count == e->transcript.count);
	assert(!e->is_whole ||
	       e->slice.left_out + e->slice.later + e->slice.background_rows + e->slice.steps_left_out == 0);
}

/* A step is one short line, and the row of its request is shown. */
static void
check_steps(const struct explanation *e)
{
	for (const struct explanation_row *row = e->rows; row < e->rows + e->row_count; row++) {
		if (row->step == NULL)
			continue;
		assert(e->slice.shown_as[e->transcript.entries[row->step->request].row] != 0);
		assert(strpbrk(row->what, "\n\t\033") == NULL && strlen(row->what) <= STEP_TEXT_MAX + strlen(" ... "));
	}
}

/* Whatever a node prints, the log of messages can still be read. */
static void
print_as_node(const char *line, size_t length)
{
	char bytes[8 * STEP_TEXT_MAX];
	struct message_log log = {.file = fmemopen(bytes, sizeof(bytes), "w+"), .begun = true};
	struct buffer error = {0};
	struct trace trace = {0};

	message_log_printed(&log, 0, "n0", line, length);
	rewind(log.file);
	trace_read(&trace, log.file, &error);
	assert(error.length == 0);
	fclose(log.file);
	trace_free(&trace);
	message_log_free(&log);
}

static void
show(const struct explanation *e)
{
	struct screen screen = {0};
	struct buffer json = {0};
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);

	screen_add_explanation(&screen, e, NULL);
	screen_print(&screen, out);
	explanation_write(&json, e);
	fclose(out);
	free(text);
	buffer_free(&json);
	screen_free(&screen);
}

static void
explain(const struct stored_run *run, bool is_whole)
{
	const struct evidence evidence = stored_run_evidence(run);
	struct explanation e;

	explanation_begin(&e, &run->history, &run->trace);
	e.is_whole = is_whole;
	if (run->results == NULL || run->results->type != VALUE_MAP || !finding_of_run(&e.finding, &evidence))
		finding_of_subject(&e.finding, value_int(&e.arena, 1));
	explanation_finish(&e);
	source_attach(&e, run->source);
	check_slice(&e);
	check_steps(&e);
	show(&e);
	explanation_free(&e);
}

/* The same run, as if it were valid. */
static void
cost(const struct stored_run *run)
{
	const struct evidence evidence = stored_run_evidence(run);
	struct explanation e;
	size_t inside = 0, length;
	char *text;
	FILE *out = open_memstream(&text, &length);

	explanation_begin(&e, &run->history, &run->trace);
	e.finding.misses = MISSES_TIME;
	explanation_add_costs(&e, &evidence);
	explanation_finish(&e);
	for (size_t i = 0; i < run->trace.message_count; i++)
		inside += trace_is_inside(&run->trace, &run->trace.messages[i]);
	assert(e.costs->all.messages == inside);
	show(&e);
	waterfall_write(e.costs, out);
	zipkin_write(&e.transcript, 0, out);
	fclose(out);
	free(text);
	explanation_free(&e);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct stored_run run = {0};
	struct buffer error = {0};
	struct arena arena = {0};
	char *rest = arena_printf(&arena, "%.*s\f\f\f\f", (int)size, size > 0 ? (const char *)data : ""), *parts[PARTS];
	const char *cursor, *why;
	FILE *file;

	print_as_node(size > 0 ? (const char *)data : "", size);
	for (int i = 0; i < PARTS; i++)
		parts[i] = strsep(&rest, "\f");
	/* What was read before an error still counts, as it does after a run. */
	if ((file = fmemopen(parts[MESSAGES], strlen(parts[MESSAGES]), "r")) != NULL) {
		trace_read(&run.trace, file, &error);
		fclose(file);
	}
	cursor = parts[RESULTS];
	run.results = edn_read(&arena, &cursor, cursor + strlen(cursor), &why);
	cursor = parts[SOURCE];
	run.source = json_read(&arena, &cursor, cursor + strlen(cursor), &why);
	run.workload = workload_find(parts[WORKLOAD]);
	if (run.workload != NULL && history_parse(&run.history, parts[HISTORY], strlen(parts[HISTORY]), &error)) {
		explain(&run, false);
		explain(&run, true);
		cost(&run);
	}
	stored_run_free(&run);
	buffer_free(&error);
	arena_free(&arena);
	return 0;
}
