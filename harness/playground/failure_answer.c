/* Words a failure for the editor. report_explain() repeats the run, which yields the lines of code and the log. */
#include "failure_answer.h"

#include "harness/report/cycle_figure.h"
#include "script.h"

#define LOG_LINES 500

/* It copies the text, since the answer outlives the explanation. */
static void
put_text(struct arena *arena, struct value *map, const char *name, const char *text)
{
	if (*text != '\0')
		value_put_string(arena, map, name, value_string(arena, arena_printf(arena, "%s", text)));
}

static void
put_time(struct arena *arena, struct value *map, int64_t ns)
{
	put_text(arena, map, "time", ns >= 0 ? words_time(arena, ns) : "set-up");
}

static void
put_line(struct arena *arena, struct value *map, const char *name, const struct trace_message *m)
{
	if (m != NULL && script_sender(m->id) > 0)
		value_put_int(arena, map, name, script_sender(m->id));
}

static const struct value *
row_value(struct arena *arena, const struct explanation *e, const struct explanation_row *row)
{
	const struct trace_message *m = row->shown != NULL ? e->transcript.rows[row->shown->number].message : NULL;
	struct value *map = value_collection(arena, VALUE_MAP);

	if (row->shown != NULL)
		value_put_int(arena, map, "number", (int64_t)row->shown->number);
	put_time(arena, map, row->time_ns);
	put_text(arena, map, "who", row->who);
	put_text(arena, map, "what", row->what);
	put_text(arena, map, "outcome", row->outcome);
	put_text(arena, map, "notes", row->notes);
	if (explanation_is_wrong(e, row))
		put_text(arena, map, "role", "wrong");
	else if (explanation_is_witness(row))
		put_text(arena, map, "role", "witness");
	put_line(arena, map, "line", m);
	put_line(arena, map, "replyLine", m != NULL ? transcript_entry(&e->transcript, m)->reply : NULL);
	if (m != NULL && m->copies > 0 && trace_is_client(e->transcript.trace, m->src) &&
	    value_get(map, "replyLine") == NULL && script_handler(m->type) > 0)
		value_put_int(arena, map, "handlerLine", script_handler(m->type));
	return map;
}

/* Of a long log it takes the lines that lead up to the end of the last witness. */
static void
add_log(struct answer_writer *a, const struct remarks *log, int64_t end_ns)
{
	struct value *lines = value_collection(&a->arena, VALUE_VECTOR);
	const struct remark **printed = arena_alloc(&a->arena, (log->count + 1) * sizeof(struct remark *));
	size_t first = 0, count = 0;

	for (size_t i = 0; i < log->count; i++)
		if (log->items[i].kind == REMARK_PRINT)
			printed[count++] = &log->items[i];
	while (first + LOG_LINES < count && printed[first + LOG_LINES]->at.time - log->origin <= end_ns)
		first++;
	for (size_t i = first; i < count && i < first + LOG_LINES; i++) {
		struct value *line = value_collection(&a->arena, VALUE_MAP);

		put_time(&a->arena, line, printed[i]->at.time - log->origin);
		put_text(&a->arena, line, "node", printed[i]->at.node);
		put_text(&a->arena, line, "text", printed[i]->text);
		value_push(&a->arena, lines, line);
	}
	answer_value(a, "log", lines);
	if (lines->count < count)
		answer_text(a, "logExtent",
		    arena_printf(&a->arena, "These are lines %zu to %zu of %s%zu.", first + 1, first + lines->count,
			log->full ? "more than " : "", count));
}

static void
add_rows_and_log(void *arg, const struct explanation *e, const struct remarks *log)
{
	struct answer_writer *a = arg;
	struct value *rows = value_collection(&a->arena, VALUE_VECTOR);

	for (size_t i = 0; i < e->row_count; i++)
		value_push(&a->arena, rows, row_value(&a->arena, e, &e->rows[i]));
	answer_value(a, "rows", rows);
	cycle_figure_write(e, answer_open_text(a));
	answer_close_text(a, "cycle");
	if (e->transcript.trace->message_count > 0)
		add_log(a, log, finding_end(&e->finding));
}

void
failure_answer(
    struct answer_writer *a, const struct run *run, const struct test_options *test, struct report_context context)
{
	static const char *const names[SCREEN_KINDS] = {
	    [SCREEN_CAVEAT] = "caveat",
	    [SCREEN_TITLE] = "title",
	    [SCREEN_SEEN] = "seen",
	    [SCREEN_EXPECTED] = "expected",
	    [SCREEN_EXTENT] = "extent",
	    [SCREEN_PRINTED] = "printed",
	    [SCREEN_NEED] = "needs",
	    [SCREEN_CAUSE] = "cause",
	    [SCREEN_TRAIL] = "trail",
	    [SCREEN_HINT] = "advice",
	};
	struct test_options logged = *test;
	struct screen screen = {0};

	logged.keeps_remarks = true;
	logged.transcript = run->mishap.ending.kind == ENDING_NO_ANSWER; /* only so does the set-up get its rows */
	context.explained = add_rows_and_log;
	context.arg = a;
	script_note_senders(true);
	report_explain(run, &logged, &context, &screen);
	script_note_senders(false);
	screen_shorten(&screen);
	for (enum screen_kind kind = 0; kind < SCREEN_KINDS; kind++)
		if (names[kind] != NULL)
			answer_text(a, names[kind], screen_text(&a->arena, &screen, kind));
	screen_free(&screen);
}
