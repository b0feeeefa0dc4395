/* The commands that run a scenario to its end, and call the checkers. */
#include <inttypes.h>

#include "harness/cluster/checked_node.h"
#include "harness/explain/single_words.h"
#include "harness/os/trouble.h"
#include "harness/report/record.h"
#include "harness/report/report.h"
#include "harness/run/budget.h"
#include "harness/run/judge/failure.h"
#include "harness/run/judge/judge.h"
#include "harness/shrink/cause/experiment.h"
#include "play_internal.h"
#include "queued.h"

/* Somebody waits for the page, so its experiments get less than those of a terminal. */
#define CAUSE_WORK_S  2 /* see experiment_cause() */
#define CAUSE_LIMIT_S 20

/* A run that has too few operations for a verdict has broken no promise. */
static bool
has_violation(const struct run *run)
{
	if (run->crashed && run->undecided == NULL)
		return run->mishap.node != NULL && run->leak == NULL;
	return run->verdict == VERDICT_INVALID && !report_is_too_short(run);
}

/* Returns a sentence about the first line of the scenario that has found nothing to act on, or NULL. */
static const char *
missed_click(struct arena *arena, const struct history *history)
{
	const char *missed = single_missed(arena, history);

	return missed != NULL ? arena_printf(arena, "The click %s.", missed) : NULL;
}

/* The page knows an operation by its worker and its time. */
static const struct value *
answer_of(const struct play_request *r, const struct op *op)
{
	struct arena *arena = &r->answer->arena;
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_int(arena, map, "time", op->time);
	value_put_int(arena, map, "worker", op->process % r->test->concurrency);
	return map;
}

/* Returns whether each answer could be right, but not all of them. */
static bool
is_joint(const struct finding *finding)
{
	return finding->wrong == NULL && finding->followed.read == NULL && finding->op_count > 1 &&
	       finding->alike_count == 0;
}

static void
add_wrong_answers(void *arg, const struct explanation *e, const struct remarks *)
{
	struct play_request *r = arg;
	struct arena *arena = &r->answer->arena;
	struct value *answers = value_collection(arena, VALUE_VECTOR);

	answer_value(r->answer, "isJoint", value_bool(is_joint(&e->finding)));
	for (size_t i = 0; i < e->finding.op_count; i++)
		if (finding_objects_to(&e->finding, e->finding.ops[i]))
			value_push(arena, answers, answer_of(r, e->finding.ops[i]));
	for (size_t i = 0; i < e->finding.alike_count; i++)
		value_push(arena, answers, answer_of(r, e->finding.alike[i]));
	answer_value(r->answer, "wrong", answers);
}

static void
add_finding(struct play_request *r, const struct run *run)
{
	struct answer_writer *a = r->answer;
	const char *in_c = checked_warnings_end(&a->arena, "Warning: ", true);
	struct screen screen = {0};

	report_explain(run, r->test, &(struct report_context){.explained = add_wrong_answers, .arg = r}, &screen);
	answer_text(a, "title", screen_text(&a->arena, &screen, SCREEN_TITLE));
	answer_text(a, "seen", screen_text(&a->arena, &screen, SCREEN_SEEN));
	answer_text(a, "printed", screen_text(&a->arena, &screen, SCREEN_PRINTED));
	answer_text(a, "caveat", words_join(&a->arena, screen_text(&a->arena, &screen, SCREEN_CAVEAT), "\n", in_c));
	screen_free(&screen);
}

/* What keeps a run without a violation from being a plain success. */
static void
add_doubts(struct answer_writer *a, const struct run *run, const struct test_options *test)
{
	const struct value *stats = value_get(run->results, "stats");
	const char *in_c = checked_warnings_end(&a->arena, "Warning: ", run->verdict == VERDICT_INVALID);
	const bool gave_up =
	    run->cut != CUT_NONE || test_refusal(test) != NULL ||
	    (history_has_clients(&run->history) && value_get(value_get(run->results, "workload"), "error") != NULL);

	if (run->crashed)
		answer_text(a, "obstacle", run->undecided);
	else if (run->verdict == VERDICT_UNKNOWN)
		answer_text(a, gave_up ? "obstacle" : "doubt", results_unknown_reason(run->results));
	answer_text(a, "warning", *in_c != '\0' ? in_c : record_warnings_of(&a->arena, run->results));
	answer_value(a, "lacksSuccess",
	    value_bool(stats != NULL && verdict_of(stats) == VERDICT_INVALID && !report_is_too_short(run)));
}

static void
tell_verdict(struct play_request *r, const struct run *run, bool explains)
{
	struct answer_writer *a = r->answer;
	char failure[FAILURE_MAX] = "";

	answer_begin(a, "verdict");
	answer_text(a, "hash", arena_printf(&a->arena, "%016" PRIx64, run->hash));
	answer_number(a, "status", run_exit_status(run));
	answer_number(a, "duration", run->duration_ns);
	if (has_violation(run))
		failure_of_run(failure, run);
	else
		add_doubts(a, run, r->test);
	answer_value(a, "fails", value_bool(has_violation(run)));
	answer_text(a, "failure", failure);
	answer_text(a, "missed", missed_click(&a->arena, &run->history));
	if (explains && (has_violation(run) || run->crashed))
		add_finding(r, run);
	answer_end(a);
}

static void
judge(struct play_request *r, bool explains)
{
	struct run run;

	answer_say(r->answer, "file", scenario_text(&r->scenario.arena, &r->scenario));
	run_test(&run, r->test);
	if (run.results == NULL && run.undecided == NULL && !has_violation(&run))
		answer_say(r->answer, "error", buffer_string(&run.report));
	else
		tell_verdict(r, &run, explains);
	run_free(&run);
}

void
play_judge(struct play_request *r)
{
	judge(r, false);
}

void
play_explain(struct play_request *r)
{
	judge(r, true);
}

/* Returns the sentence for the page of such a run. A run in which a click has hit nothing loses its verdict. */
static const char *
verdict_without_failure(struct arena *arena, struct run *run)
{
	const char *missed = missed_click(arena, &run->history);

	if (missed == NULL || run->results == NULL)
		return run->verdict == VERDICT_UNKNOWN ? report_verdict(arena, run) : "No violation so far.";
	facts_add(&run->facts, (struct fact){.kind = FACT_UNTESTED, .text = missed});
	judge_conclude(run);
	return arena_printf(arena, "No verdict. %s", missed);
}

static void
tell_page(struct answer_writer *a, const struct run *run, const struct test_options *test,
    const struct report_context *context, const char *verdict)
{
	answer_begin(a, "report");
	report_page(run, test, context, verdict, answer_open_text(a));
	answer_close_text(a, "text");
	answer_end(a);
}

/* Returns what the run's failure needs, or NULL. */
static const struct cause *
find_cause(struct play_request *r, const struct run *run)
{
	const struct cause *cause;
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	budget_set_time(CAUSE_LIMIT_S);
	cause = experiment_cause(&r->scenario.arena, &r->scenario, NULL, failure, CAUSE_WORK_S);
	budget_set_time(0);
	return cause;
}

/* The first page comes before the experiments, since a node that crashes in one of them ends the playground's eddy. */
void
play_report(struct play_request *r)
{
	struct test_options test = *r->test;
	struct queued_lines queued = {0};
	struct report_context context = {0};
	const char *verdict = NULL;
	struct run run;

	if ((test.messages = tmpfile()) == NULL)
		trouble_err("a temporary file");
	test.keeps_remarks = true;
	test.onlooker = queued_onlooker(&queued);
	run_test(&run, &test);
	if (!has_violation(&run) && !run.crashed)
		verdict = verdict_without_failure(&r->scenario.arena, &run);
	test.transcript = verdict != NULL;
	context.source = queued_source(&queued, run.remarks.origin);
	tell_page(r->answer, &run, &test, &context, verdict);
	if (has_violation(&run) && (context.cause = find_cause(r, &run)) != NULL)
		tell_page(r->answer, &run, &test, &context, verdict);
	queued_free(&queued);
	fclose(test.messages);
	run_free(&run);
}
