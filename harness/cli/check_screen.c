/* A failure gets rows if its checker has an explainer, and its operations have times. Otherwise the checker words it.
 */
#include "check_screen.h"

#include <unistd.h>

#include "check_words.h"
#include "harness/cluster/claims.h"
#include "harness/explain/fault_words.h"
#include "harness/explain/finding_run.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/page.h"
#include "harness/report/stored_run.h"
#include "harness/report/summary.h"
#include "harness/run/store/remarks.h"
#include "harness/run/workload/workload.h"

struct view {
	struct arena arena;
	const struct judgement *judgement;
	const struct check_run *run;
	const struct workload *workload; /* NULL: a model has judged, or nothing has */
	struct maelstrom_run *maelstrom; /* NULL: no folder of Maelstrom was judged as a whole */
	const char *subject;
	const char *reading; /* how the history was judged; NULL: it was not */

	/* Of a failure. */
	const struct history *history; /* the judged one, after fault_name_bare() */
	struct trace trace;
	struct explanation e;
	struct screen screen;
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
	const struct history *history = v->history;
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
read_trace(struct view *v)
{
	struct trace *trace = &v->trace;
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

/* Begins the explanation. Returns whether it has a finding. */
static bool
find(struct view *v)
{
	struct evidence evidence = {
	    .explainer = explainer_of(v),
	    .results = v->judgement->results,
	    .refusals = v->workload != NULL ? v->workload->liveness.answers : NULL,
	    .check = &v->run->options.test.check,
	};

	v->history = fault_name_bare(&v->arena, v->judgement->history);
	evidence.history = v->maelstrom != NULL ? &v->maelstrom->run.history : timed_history(v);
	if (v->maelstrom == NULL &&
	    (evidence.explainer == NULL || evidence.history == NULL || verdict_of(evidence.results) != VERDICT_INVALID))
		return false;
	read_trace(v);
	explanation_begin(&v->e, evidence.history, &v->trace);
	return v->maelstrom != NULL ? maelstrom_report_find(&v->e.finding, v->maelstrom)
				    : finding_of_run(&v->e.finding, &evidence);
}

static void
fill_screen(struct view *v, bool is_found)
{
	const struct value *results = v->judgement->results;
	const char *unfinished = evidence_text(value_get(results, "run"), "error");
	struct buffer text = {0};

	if (v->workload != NULL && !v->workload->maelstrom_lacks &&
	    (v->maelstrom == NULL || v->maelstrom->run.results == v->maelstrom->ours) && *unfinished == '\0' &&
	    !(v->run->is_of_maelstrom && result_is_failure(value_get(v->run->stored, "workload"))))
		screen_add(&v->screen, SCREEN_CAVEAT, results_overlooked(&v->arena, results));
	if (is_found) {
		explanation_finish(&v->e);
		screen_add_explanation(&v->screen, &v->e, NULL);
		if (*unfinished != '\0' && strstr(v->e.finding.title, unfinished) == NULL)
			buffer_printf(&text, "warning: %s\n", unfinished);
	}
	check_warnings(&text, "", results);
	screen_add(&v->screen, SCREEN_CAVEAT, words_take(&v->arena, &text));
}

static const char *
reasons_of(struct view *v)
{
	struct buffer text = {0};

	check_reasons(&text, v->judgement->results);
	return words_take(&v->arena, &text);
}

static void
print_failure(struct view *v, const char *page)
{
	const bool is_invalid = verdict_of(v->judgement->results) == VERDICT_INVALID, is_found = find(v);

	screen_print_verdict(v->subject, is_invalid ? SCREEN_BAD : SCREEN_DOUBTFUL, is_invalid ? "INVALID" : "UNKNOWN",
	    v->maelstrom != NULL ? maelstrom_report_own_verdict(v->maelstrom) : "", stdout);
	putchar('\n');
	if (!is_found)
		fputs(reasons_of(v), stdout);
	fill_screen(v, is_found);
	screen_add(&v->screen, SCREEN_CAUSE, v->reading);
	screen_add(&v->screen, SCREEN_DIAGRAM, page);
	if (v->maelstrom != NULL)
		maelstrom_report_add_next(&v->screen, v->maelstrom);
	screen_print(&v->screen, stdout);
}

/* ---- a failure that only its checker words ------------------------------------------------- */

/* Makes a witness of an operation that a result quotes. The indices of the history need not ascend. */
static void
cite(struct view *v, const struct value *quoted)
{
	const struct history *history = v->e.transcript.history;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (op->index == evidence_number(quoted, "index") && op_is_client(op)) {
			finding_op(
			    &v->e.finding, op->type == OP_INVOKE && op->pair >= 0 ? op_partner(history, op) : op);
			return;
		}
}

/* Cites the operations in the first invalid part of a result. Of a search for an order, two tell where it has ended. */
static void
cite_all(struct view *v, const struct value *part)
{
	if (part == NULL || v->e.finding.op_count == FINDING_OPS ||
	    value_equal(evidence_field(part, "valid?"), &value_true))
		return;
	if (part->type == VALUE_TAGGED) {
		cite_all(v, part->items[0]);
	} else if (value_get(part, "index") != NULL && value_get(part, "process") != NULL) {
		cite(v, part);
	} else if (value_get(part, "valid?") != NULL && v->e.finding.op_count > 0) {
		return;
	} else if (value_get(part, "previous-ok") != NULL) {
		cite_all(v, value_get(part, "previous-ok"));
		cite_all(v, value_get(part, "op"));
	} else {
		for (size_t i = 0; i < (part->type == VALUE_MAP ? part->count : evidence_length(part)); i++)
			cite_all(v, part->type == VALUE_MAP ? part->items[i] : evidence_item(part, i));
	}
}

static void
take_reasons(struct view *v)
{
	const struct history *timed = timed_history(v);
	const struct value *result = value_get(v->judgement->results, "workload");
	const struct value *cycle = NULL, *anomalies = evidence_field(result, "anomalies");

	explanation_free(&v->e);
	explanation_begin(&v->e, timed != NULL ? timed : v->history, &v->trace);
	v->e.transcript.shows_indices = v->trace.message_count == 0;
	for (size_t i = 1; anomalies->type == VALUE_MAP && i < anomalies->count && cycle == NULL; i += 2)
		if (value_get(evidence_item(anomalies->items[i], 0), "cycle") != NULL)
			cycle = evidence_item(anomalies->items[i], 0);
	if (cycle != NULL)
		finding_cycle(&v->e.finding, &(struct evidence){.history = v->e.transcript.history}, cycle);
	else
		cite_all(v, result);
	v->e.finding.title = words_join(&v->arena, "The history is not valid", " as ", v->judgement->name);
	v->e.finding.seen = words_join(&v->arena, v->e.finding.seen, "\n", reasons_of(v));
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

/* ---- both ---------------------------------------------------------------------------------- */

static void
view_init(struct view *v, const char *path, const struct judgement *judgement, const struct check_run *run)
{
	const struct workload *given = run->options.test.workload;

	*v = (struct view){.judgement = judgement, .run = run, .subject = path};
	v->maelstrom = check_run_is_judged_whole(run) ? run->maelstrom : NULL;
	if (judgement->is_workload)
		v->workload = workload_find(judgement->name);
	else if (given != NULL && given->folder != NULL)
		v->workload = given;
	v->reading = check_reading(&v->arena, judgement, run->flags);
	if (run->is_of_maelstrom && run->stored != NULL && verdict_of(run->stored) == verdict_of(judgement->results))
		v->reading = words_join(
		    &v->arena, v->reading, " ", arena_printf(&v->arena, "It is %s for Maelstrom, too.", run->verdict));
}

static void
view_free(struct view *v)
{
	screen_free(&v->screen);
	explanation_free(&v->e);
	trace_free(&v->trace);
	arena_free(&v->arena);
}

void
check_screen(const char *path, const struct judgement *judgement, const struct check_run *run, const char *page)
{
	struct view v;

	view_init(&v, path, judgement, run);
	if (verdict_of(judgement->results) == VERDICT_VALID)
		print_pass(&v);
	else
		print_failure(&v, page);
	view_free(&v);
}

void
check_page(
    const char *path, const struct judgement *judgement, const struct check_run *run, const char *remark, FILE *out)
{
	static const struct remarks untimed;
	static const struct claims none;
	struct recording recording;
	struct scene scene;
	struct view v;

	view_init(&v, path, judgement, run);
	if (!find(&v))
		take_reasons(&v);
	fill_screen(&v, true);
	recording = (struct recording){
	    .workload = v.workload,
	    .model = judgement->name != NULL ? judgement->name : "history",
	    .program = path,
	    .verdict = "Invalid: a promise was broken.",
	    .figures = words_join(&v.arena, v.reading, " ", remark),
	    .folder = run->options.test.check.directory,
	    .history = v.e.transcript.history,
	    .results = judgement->results,
	    .trace = v.e.transcript.trace,
	    .sent = v.trace.message_count,
	    .simulated = run->is_whole && access(arena_printf(&v.arena, "%s/" STORED_REPLAY, run->folder), F_OK) == 0,
	    .remarks = &untimed,
	    .claims = &none,
	    .explanation = &v.e,
	    .screen = &v.screen,
	};
	scene_make(&scene, &recording);
	page_write(&scene, out);
	scene_free(&scene);
	view_free(&v);
}
