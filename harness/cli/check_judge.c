/* From a history to its workload or model, its keys, and the results of the checker. */
#include "check_judge.h"

#include <assert.h>

#include "harness/check/audit/audit.h"
#include "harness/check/independent.h"
#include "harness/run/judge/proof.h"
#include "harness/run/judge/refusals.h"
#include "harness/run/judge/refusing.h"
#include "harness/run/workload/guess.h"
#include "harness/run/workload/workload.h"

struct judgement
check_unknown(struct arena *arena, const struct history *history, const char *why)
{
	struct judgement judgement = {.facts = {.arena = arena}, .history = history};

	facts_put_part(&judgement.facts, "workload", check_failed(arena, "%s", why));
	facts_add(&judgement.facts, (struct fact){.kind = FACT_UNDECIDED});
	return judgement;
}

struct judgement
check_unjudged(struct arena *arena, const struct history *history, const char *why)
{
	return check_unknown(arena, history, arena_printf(arena, "nothing was judged: %s", why));
}

/* ---- what to judge it as ------------------------------------------------------------------ */

/* A workload or a model; neither if the operations fit none. */
struct subject {
	const char *name;
	const struct workload *workload;
	const struct check_model *model;
	const struct recognition *histories;
};

/* Only eddy says which client and node an operation had. */
static bool
is_of_eddy(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].node != NULL)
			return true;
	return false;
}

static const char *
guess(struct arena *arena, const struct history *history, const struct reading *reading)
{
	const char *name = guess_name(history);
	const struct workload *workload = name != NULL ? workload_find(name) : NULL;
	const struct recognition *histories = workload != NULL ? &workload->checker.histories : NULL;

	if (histories != NULL && histories->stand_in != NULL &&
	    (reading->pairs == PAIRS_PLAIN || reading->keys != NULL))
		return histories->stand_in;
	if (histories != NULL && histories->foreign != NULL && !is_of_eddy(history) &&
	    guess_misfit(arena, history, histories->foreign) == NULL)
		return histories->foreign;
	return name;
}

/* What the command line says, or else what the operations look like. */
static const char *
name_of(
    struct arena *arena, const struct history *history, const struct options *options, const struct reading *reading)
{
	const struct workload *given = options->test.workload;
	const char *guessed;

	if (options->model != NULL)
		return options->model->name;
	if (given != NULL && given->checker.histories.stand_in == NULL)
		return given->name;
	guessed = guess(arena, history, reading);
	return given == NULL || (guessed != NULL && strcmp(guessed, given->checker.histories.stand_in) == 0)
		   ? guessed
		   : given->name;
}

/*
 * Some names belong to both a model and a workload. They stand for the model, unless a run had the workload, or the
 * model cannot do the job. No model knows eventual consistency.
 */
static struct subject
subject_of(struct arena *arena, const struct history *history, const struct options *options,
    const struct check_options *check)
{
	struct subject subject = {.name = name_of(arena, history, options, &check->reading)};

	if (subject.name == NULL)
		return subject;
	subject.workload = workload_find(subject.name);
	subject.model = check_model_find(subject.name);
	if (subject.workload != NULL && subject.model != NULL &&
	    (subject.workload == options->test.workload || check_is_eventual(check) || guess_exceeds_model(history)))
		subject.model = NULL;
	if (subject.model != NULL)
		subject.workload = NULL;
	assert(subject.workload != NULL || subject.model != NULL);
	subject.histories = subject.model != NULL ? &subject.model->histories : &subject.workload->checker.histories;
	return subject;
}

/* ---- whether it can be judged ---------------------------------------------------------------- */

static bool
has_final(const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (op->final || audit_field(op, "final?") != NULL)
			return true;
	return false;
}

/* Why a verdict of this checker would mean nothing; NULL: it would mean something. */
static const char *
obstacle(
    struct arena *arena, const struct history *history, const struct subject *subject, const struct reading *reading)
{
	const char *why = audit_changed_function(arena, history);

	if (why != NULL || (why = audit_missing_values(arena, history, reading)) != NULL)
		return why;
	if (subject->workload != NULL && subject->workload->maelstrom_lacks && history->lacks_fields)
		return arena_printf(
		    arena, "%s needs fields that the operations in this file lack: use history.edn", subject->name);
	if (subject->histories->needs_finals && !has_final(history))
		return arena_printf(arena,
		    "%s only judges reads with :final? true, and there are none. Without -w every read counts",
		    subject->name);
	return NULL;
}

/* ---- judging ------------------------------------------------------------------------------------ */

/* `history` has values [key value] if `keyed`. */
static const struct value *
run_checker(struct arena *arena, const struct history *history, const struct subject *subject, bool keyed,
    struct check_options check)
{
	const struct check_model *model = subject->model;
	struct independent one = {
	    .check = model != NULL ? model->check : subject->workload->checker.check,
	    .meanings = model != NULL ? NULL : subject->workload->checker.explain.meanings,
	};

	if (model != NULL && model->keyed_check != NULL && (keyed || model->check == NULL))
		return check_one(
		    arena, keyed ? history : audit_one_key(arena, history), &check, model->keyed_check, NULL);
	if (keyed)
		check.context = &one;
	return (model != NULL ? check_one : check_all)(
	    arena, history, &check, keyed ? check_independent : one.check, one.meanings);
}

/* Adds what a run would find. Without rechecks, only a long series of refusals proves anything. */
static void
check_as_run(struct judgement *judgement, const struct history *history, const struct workload *workload,
    const struct check_options *check)
{
	const bool is_run = workload != NULL && (workload->maelstrom_lacks || is_of_eddy(history));
	struct facts *facts = &judgement->facts;

	judgement->judging = (struct judging){.way = judging_is_strict(check) ? WAY_EDDY : WAY_MAELSTROM,
	    .choice = check->choice,
	    .maelstrom_lacks = workload != NULL && workload->maelstrom_lacks};
	if (workload != NULL)
		proof_check_successes(facts, history, workload, check);
	if (is_run)
		refusals_check_errors(facts, history, workload, check, FACT_REFUSALS);
	refusals_check_finals(facts, history, workload, SIZE_MAX, false);
	if (is_run && judging_is_strict(check) && facts_find(facts, FACT_NEVER_SUCCEEDS) == NULL)
		refusing_add_fact(facts, history,
		    refusing_lasting(refusing_find(facts->arena, history, workload, check, SIZE_MAX), history, check));
	if (workload != NULL && judging_is_strict(check))
		proof_check_subkinds(facts, history, workload);
}

/* `plain` is the history without its keys; `pairs` is NULL if it has none. */
static struct judgement
judge_as(struct arena *arena, const struct keyed_history *histories, const struct subject *subject,
    const struct check_options *check)
{
	const struct history *plain = histories->plain;
	struct judgement judgement = {.facts = {.arena = arena},
	    .name = subject->name,
	    .histories = subject->histories,
	    .is_workload = subject->workload != NULL};
	const char *why = guess_misfit(arena, plain, subject->name);
	bool keyed = histories->pairs != NULL;

	if (why != NULL)
		return check_unknown(arena, plain, why);
	assert(subject->histories != NULL);
	if ((why = obstacle(arena, plain, subject, &check->reading)) != NULL)
		return check_unjudged(arena, plain, why);
	if (!keyed && judging_is_strict(check))
		plain = proof_history(arena, plain, SIZE_MAX);
	facts_add_checkers(
	    &judgement.facts, run_checker(arena, keyed ? histories->pairs : plain, subject, keyed, *check), false);
	if (!keyed && subject->workload != NULL)
		rules_check_file(&judgement.facts, plain, &subject->workload->rules, check);
	check_as_run(&judgement, plain, subject->workload, check);
	return judgement;
}

static bool
is_one_object(const struct subject *subject)
{
	return subject->name == NULL || subject->histories->is_one_object;
}

static bool
has_pairs(const struct history *history, const struct subject *subject, const struct reading *reading)
{
	if (!is_one_object(subject) || reading->pairs == PAIRS_PLAIN)
		return false;
	return reading->pairs == PAIRS_KEYED || audit_pairs(history) == PAIRS_CERTAIN;
}

/* A history that eddy has recorded is judged in eddy's way, as its run was. */
static struct check_options
in_its_way(const struct history *history, const struct test_options *test, const struct check_options *asked)
{
	struct check_options check = *asked;

	check.strict = judging_is_strict(asked) || (test_way(test) == WAY_EDDY && is_of_eddy(history));
	return check;
}

struct judgement
check_judge(struct arena *arena, const struct history *history, const struct options *options,
    const struct check_options *asked)
{
	const struct check_options own = in_its_way(history, &options->test, asked), *check = &own;
	const struct workload *given = options->test.workload;
	const struct reading *reading = &check->reading;
	struct keyed_history histories;
	struct judgement judgement;
	struct subject subject;
	const char *const *fields;

	if (given != NULL && given->folder != NULL) { /* its name may be that of one of eddy's own */
		judgement = (struct judgement){.facts = {.arena = arena}, .name = given->name, .history = history};
		facts_add_checkers(&judgement.facts,
		    check_all(arena, history, check, given->checker.check, given->checker.explain.meanings), false);
		check_as_run(&judgement, history, given, check);
		return judgement;
	}
	subject = subject_of(arena, history, options, check);
	if (is_one_object(&subject) || subject.histories->stand_in != NULL)
		history = audit_share_arguments(arena, history);
	if (history->lacks_finals && subject.name != NULL && subject.histories->needs_finals)
		history = audit_mark_finals(arena, history);
	fields = is_one_object(&subject) ? audit_key_fields(arena, history, reading) : reading->keys;
	histories = (struct keyed_history){.plain = history};
	if (fields != NULL || has_pairs(history, &subject, reading)) {
		histories = audit_keys(arena, history, fields);
		if (histories.error != NULL)
			return check_unjudged(arena, history, histories.error);
		subject = subject_of(arena, histories.plain, options, check);
	}
	judgement = judge_as(arena, &histories, &subject, check);
	judgement.history = history;
	judgement.keys = fields;
	judgement.has_pairs = fields == NULL && histories.pairs != NULL;
	return judgement;
}
