/* A failure gets rows if its checker has an explainer, and its operations have times. Otherwise the checker words it.
 */
#include "check_screen.h"

#include "check_words.h"
#include "harness/explain/finding_run.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/summary.h"
#include "harness/run/workload/workload.h"

struct view {
	struct arena arena;
	const struct judgement *judgement;
	const struct check_run *run;
	const struct workload *workload; /* NULL: a model has judged, or nothing has */
	struct maelstrom_run *maelstrom; /* NULL: no folder of Maelstrom was judged as a whole */
	const char *subject;
	const char *reading; /* how the history was judged; NULL: it was not */
};

/* ---- a failure --------------------------------------------------------------------------- */

static const struct explainer *
explainer_of(const struct view *v)
{
	static const struct explainer of_txn = {.find = finding_of_txn}, of_set = {.find = finding_of_set};
	const struct judgement *j = v->judgement;

	if (j->name == NULL || j->keys != NULL || j->has_pairs)
		return NULL;
	if (v->workload != NULL)
		return &v->workload->checker.explain;
	if (recognition_lists(FUNCTIONS("list-append", "rw-register"), j->name))
		return &of_txn;
	return strcmp(j->name, "set-full") == 0 ? &of_set : NULL;
}

/* Returns the history as rows need it, or NULL if it cannot have any. A bare log has the time of day. */
static const struct history *
timed_history(struct view *v)
{
	const struct history *history = v->judgement->history;
	struct op *ops;

	for (size_t i = 0; i < history->count; i++)
		if (history->fault != NULL || history->ops[i].time < 0 ||
		    (i > 0 && history->ops[i].index <= history->ops[i - 1].index))
			return NULL;
	if (!history->lacks_fields)
		return history;
	ops = history_copy_ops(&v->arena, history);
	for (size_t i = 0; i < history->count; i++)
		ops[i].time -= history->ops[0].time;
	return history_derive(&v->arena, history, ops, history->count);
}

static void
read_trace(struct view *v, struct trace *trace)
{
	struct buffer error = {0};
	FILE *file;

	if (v->maelstrom != NULL) {
		maelstrom_run_trace(v->maelstrom, trace);
	} else if (v->run->is_whole &&
		   (file = fopen(arena_printf(&v->arena, "%s/messages.jsonl", v->run->folder), "re")) != NULL) {
		trace->has_gaps = !trace_read(trace, file, &error);
		fclose(file);
	}
	buffer_free(&error);
}

/* Returns whether there is a finding. */
static bool
add_explanation(struct view *v, struct screen *screen)
{
	const struct evidence evidence = {
	    .explainer = explainer_of(v),
	    .history = v->maelstrom != NULL ? &v->maelstrom->run.history : timed_history(v),
	    .results = v->judgement->results,
	    .refusals = v->workload != NULL ? v->workload->liveness.answers : NULL,
	    .check = &v->run->options.test.check,
	};
	struct trace trace = {0};
	struct explanation e;
	bool is_found;

	if (v->maelstrom == NULL &&
	    (evidence.explainer == NULL || evidence.history == NULL || verdict_of(evidence.results) != VERDICT_INVALID))
		return false;
	read_trace(v, &trace);
	explanation_begin(&e, evidence.history, &trace);
	is_found = v->maelstrom != NULL ? maelstrom_report_find(&e.finding, v->maelstrom)
					: finding_of_run(&e.finding, &evidence);
	if (is_found) {
		explanation_finish(&e);
		screen_add_explanation(screen, &e, NULL);
	}
	explanation_free(&e);
	trace_free(&trace);
	return is_found;
}

static void
print_failure(struct view *v)
{
	const struct value *results = v->judgement->results;
	const bool is_invalid = verdict_of(results) == VERDICT_INVALID;
	const char *unfinished = evidence_text(value_get(results, "run"), "error");
	struct screen screen = {0};
	struct buffer text = {0};

	screen_print_verdict(v->subject, is_invalid ? SCREEN_BAD : SCREEN_DOUBTFUL, is_invalid ? "INVALID" : "UNKNOWN",
	    v->maelstrom != NULL ? maelstrom_report_own_verdict(v->maelstrom) : "", stdout);
	putchar('\n');
	if (v->workload != NULL && !v->workload->maelstrom_lacks &&
	    (v->maelstrom == NULL || v->maelstrom->run.results == v->maelstrom->ours) && *unfinished == '\0' &&
	    !(v->run->is_of_maelstrom && result_is_failure(value_get(v->run->stored, "workload"))))
		screen_add(&screen, SCREEN_CAVEAT, results_overlooked(&v->arena, results));
	if (!add_explanation(v, &screen)) {
		check_reasons(&text, results);
		fputs(words_take(&v->arena, &text), stdout);
	} else if (*unfinished != '\0' && strstr(screen_text(&v->arena, &screen, SCREEN_TITLE), unfinished) == NULL) {
		buffer_printf(&text, "warning: %s\n", unfinished);
	}
	check_warnings(&text, "", results);
	screen_add(&screen, SCREEN_CAVEAT, words_take(&v->arena, &text));
	screen_add(&screen, SCREEN_CAUSE, v->reading);
	if (v->maelstrom != NULL)
		maelstrom_report_add_next(&screen, v->maelstrom);
	screen_print(&screen, stdout);
	screen_free(&screen);
}

/* ---- a pass ------------------------------------------------------------------------------ */

static void
print_pass(struct view *v)
{
	const struct judgement *j = v->judgement;
	const struct check_model *model = j->name != NULL && v->workload == NULL ? check_model_find(j->name) : NULL;
	struct summary summary = summary_of_history(j->history, j->results, v->workload, &v->run->options.test.check);

	summary.subject = v->subject;
	summary.promise = model != NULL ? model->summary : NULL;
	summary.origin = v->reading;
	if (v->maelstrom != NULL)
		summary.next = maelstrom_report_after_pass(&v->arena, v->maelstrom, j->results);
	summary_print(&summary);
}

void
check_screen(const char *path, const struct judgement *judgement, const struct check_run *run)
{
	const struct workload *given = run->options.test.workload;
	struct view v = {.judgement = judgement, .run = run, .subject = path};

	v.maelstrom = check_run_is_judged_whole(run) ? run->maelstrom : NULL;
	if (judgement->is_workload)
		v.workload = workload_find(judgement->name);
	else if (given != NULL && given->folder != NULL)
		v.workload = given;
	v.reading = check_reading(&v.arena, judgement, run->flags);
	if (run->is_of_maelstrom && run->stored != NULL && verdict_of(run->stored) == verdict_of(judgement->results))
		v.reading = words_join(
		    &v.arena, v.reading, " ", arena_printf(&v.arena, "It is %s for Maelstrom, too.", run->verdict));
	if (verdict_of(judgement->results) == VERDICT_VALID)
		print_pass(&v);
	else
		print_failure(&v);
	arena_free(&v.arena);
}
