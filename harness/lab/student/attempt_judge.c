/* Judge: one model must allow the student's history, and another one must forbid it. */
#include <stdio.h>

#include "attempt.h"
#include "harness/cli/cases/case_judge.h"
#include "harness/cli/check_words.h"
#include "harness/lab/folder.h"
#include "harness/run/workload/guess.h"
#include "harness/run/workload/workload.h"

/* Checks that clients could have recorded this history. */
static const char *
check_form(struct arena *arena, const struct stage *stage, const struct history *history)
{
	if (history->fault != NULL)
		return history->fault;
	if (history->count == 0)
		return "it has no operation yet";
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op->pair < 0 || !op_is_client(op) || strcmp(op->f, history->ops[op->pair].f) != 0)
			return arena_printf(arena,
			    "event %zu has no partner: an operation is an :invoke, and a completion with the same "
			    ":process and :f",
			    i + 1);
		if (op->index != (int64_t)i)
			return "leave out :index; the order of the lines counts";
		if (i > 0 && op->time < op[-1].time)
			return arena_printf(arena,
			    "it is out of order: :time %lld follows :time %lld (1 ms is 1000000)", (long long)op->time,
			    (long long)op[-1].time);
	}
	if (history->count / 2 > (size_t)stage->most)
		return arena_printf(arena, "it has %zu operations; the limit is %d", history->count / 2, stage->most);
	return NULL;
}

static const char *
try_model(struct arena *arena, const struct test_case *model, enum verdict wanted, const char *name,
    const struct history *history)
{
	struct shell_words words = {.arena = arena};
	const char *which = wanted == VERDICT_VALID ? "weaker" : "stronger", *called, *why;
	const struct workload *workload;
	const struct value *results;
	struct buffer text = {0};
	struct options o;

	shell_words_add_list(&words, model->flags);
	shell_words_add(&words, name);
	attempt_options(&o, COMMAND_CHECK, &words);
	called = o.model != NULL ? o.model->name : o.test.workload->name;
	workload = o.model != NULL ? workload_find(called) : o.test.workload; /* it comes first, as in eddy check */
	if ((workload == NULL || workload->folder == NULL) && (why = guess_misfit(arena, history, called)) != NULL)
		return why;
	if (workload != NULL)
		results = check_one(
		    arena, history, &o.test.check, workload->checker.check, workload->checker.explain.meanings);
	else
		results = check_one(arena, history, &o.test.check, o.model->check, NULL);
	attempt_check_workload(workload);
	check_words(&text, name, &(struct judgement){.results = results, .name = called, .history = history}, NULL);
	printf("The %s model, eddy check", which);
	for (char **flag = model->flags; *flag != NULL; flag++)
		printf(" %s", *flag);
	printf(" %s", buffer_string(&text));
	if (verdict_of(results) == VERDICT_UNKNOWN)
		return arena_printf(arena, "the %s model cannot judge it", which);
	if (verdict_of(results) != wanted)
		return arena_printf(
		    arena, "even the %s model %s it", which, wanted == VERDICT_VALID ? "forbids" : "allows");
	for (char **anomaly = model->anomalies; *anomaly != NULL; anomaly++)
		if (!results_anomaly(results, *anomaly))
			return arena_printf(arena, "the %s model does not find '%s' in it", which, *anomaly);
	return NULL;
}

const char *
attempt_judge(const struct submission *s, const struct stage *stage)
{
	const char *name = arena_printf(s->arena, "judge-%d.edn", stage->number), *why;
	const char *text = folder_text(s->arena, s->folder, name, &why);
	struct history history = {0};
	struct buffer error = {0};

	if (text == NULL)
		return why;
	why = history_parse(&history, text, strlen(text), &error) ? check_form(s->arena, stage, &history)
								  : buffer_string(&error);
	if (why == NULL)
		why = try_model(s->arena, stage->allows, VERDICT_VALID, name, &history);
	if (why == NULL)
		why = try_model(s->arena, stage->forbids, VERDICT_INVALID, name, &history);
	return why != NULL ? arena_printf(s->arena, "%s: %s", name, why) : NULL;
}
