/* Asks for the finding of a run, and checks that the shrinker would keep the right request. */
#include "unanswered_focus.h"

#include <string.h>

#include "harness/explain/explanation.h"
#include "harness/report/report.h"
#include "harness/run/judge/failure.h"
#include "harness/run/judge/judge.h"

/* The signature begins with the run's first request without a reply. That may be a mere mishap beside the failure. */
static bool
is_first_alike(const struct run *run, const struct test_options *test, const struct op *witness)
{
	const struct check_options options = judge_options(test);
	const struct history *h = &run->history;
	const struct op *first = unanswered_first(unanswered_begin(h, run->results, &options));

	if (first == NULL || strcmp(first->f, witness->f) == 0)
		return first != NULL;
	for (const struct op *op = op_partner(h, first); op < witness; op++)
		if (op->type == OP_OK && op->pair > first->pair && strcmp(op->f, first->f) == 0 &&
		    strcmp(evidence_node(op), evidence_node(first)) == 0)
			return false;
	return true;
}

static bool
has_only_excuses(const struct run *run, const struct test_options *test, const struct finding *finding)
{
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	return failure[0] == '\0' && test->nemesis.faults != 0 && test->nemesis.list == NULL &&
	       finding->failed != NULL && unanswered_way_of(finding->failed) != UNANSWERED_NOT;
}

/* Returns whether the messages may turn a finding that was made without them into a request without a reply. */
static bool
needs_messages(const struct run *run, const struct test_options *test, const struct finding *finding)
{
	const struct check_options options = judge_options(test);

	return run->results != NULL && finding->unanswered.way == UNANSWERED_NOT &&
	       (finding->failed != NULL || !ranks_checker_fails(value_get(run->results, "workload"))) &&
	       unanswered_first(unanswered_begin(&run->history, run->results, &options)) != NULL;
}

static struct unanswered_focus
focus_of_finding(const struct run *run, const struct test_options *test, const struct finding *finding)
{
	struct unanswered_focus focus = {.kind = FOCUS_NONE};

	if (finding->unanswered.way == UNANSWERED_NOT)
		focus.kind = has_only_excuses(run, test, finding) ? FOCUS_WITHOUT_FAULTS : FOCUS_NONE;
	else if (run->crashed)
		focus.kind = FOCUS_SET_UP;
	else if (is_first_alike(run, test, finding->ops[0]))
		focus.kind = FOCUS_REQUEST;
	if (finding->unanswered.consequence != NULL)
		strlcpy(focus.consequence, finding->unanswered.consequence, sizeof(focus.consequence));
	return focus;
}

/* Returns whether the user has named the failure to keep. Two of the warnings only count requests without a reply. */
static bool
is_other_chosen(const char *kind)
{
	return kind != NULL && strcmp(kind, RANKS_UNANSWERED) != 0 && strcmp(kind, RANKS_GIVEN_UP) != 0;
}

struct unanswered_focus
unanswered_focus_of(const struct run *run, const struct test_options *test)
{
	struct unanswered_focus focus = {.kind = FOCUS_NONE};
	struct trace trace = {0};
	struct explanation e;

	if (run_exit_status(run) == 0 || run->signal != 0 || run->cut != CUT_NONE || run->workload_failed)
		return focus;
	if (is_other_chosen(test->check.choice.fail_on) && !run->crashed)
		return focus;
	report_find(&e, NULL, run, test);
	if (needs_messages(run, test, &e.finding)) {
		explanation_free(&e);
		report_find(&e, &trace, run, test);
	}
	focus = focus_of_finding(run, test, &e.finding);
	explanation_free(&e);
	trace_free(&trace);
	return focus;
}

bool
unanswered_focus_apply(const struct unanswered_focus *focus, struct options *options)
{
	if (focus->kind == FOCUS_NONE || focus->kind == FOCUS_SET_UP)
		return false;
	options->test.check.choice = (struct rank_choice){.fail_on = RANKS_NO_REPLY};
	if (focus->kind == FOCUS_WITHOUT_FAULTS)
		options->test.nemesis.faults = 0;
	return true;
}

const char *
unanswered_focus_words(struct arena *arena, const struct unanswered_focus *focus)
{
	if (focus->consequence[0] == '\0')
		return NULL;
	return arena_printf(arena, "In the original run, %s.", focus->consequence);
}
