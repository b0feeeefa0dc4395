/*
 * Has the history of a workload outside the tree judged. A model gives its usual result. The program's verdict takes
 * the form of Elle's, so that signatures and labs find its kind where they find the names of anomalies:
 *
 *	{:valid? false, :anomaly-types (:lost), :anomalies {:lost [{:seen "...", :promised "...", :ops [...]}]},
 *	 :eddy/explanation ["..."], :eddy/workload "./queue"}
 */
#include "harness/check/audit/audit.h"
#include "harness/check/independent.h"
#include "harness/run/judged_messages.h"
#include "harness/run/workload/guess.h"
#include "outside_internal.h"
#include "questions.h"

/* ---- the program's verdict --------------------------------------------------------------- */

static const struct value *
only_item(struct arena *arena, enum value_type type, const struct value *item)
{
	struct value *collection = value_collection(arena, type);

	value_push(arena, collection, item);
	return collection;
}

static const struct value *
anomaly_of(struct arena *arena, const struct judgement *judgement)
{
	struct value *anomaly = value_collection(arena, VALUE_MAP), *ops = value_collection(arena, VALUE_VECTOR);

	value_put_keyword(arena, anomaly, "seen", value_string(arena, judgement->why));
	if (judgement->promise != NULL)
		value_put_keyword(arena, anomaly, "promised", value_string(arena, judgement->promise));
	for (size_t i = 0; i < judgement->blamed_count; i++)
		value_push(arena, ops, op_value(arena, judgement->blamed[i]));
	value_put_keyword(arena, anomaly, "ops", ops);
	return anomaly;
}

static const struct value *
result_of(struct arena *arena, const struct judgement *judgement)
{
	struct value *result = value_collection(arena, VALUE_MAP), *anomalies = value_collection(arena, VALUE_MAP);

	if (judgement->verdict == VERDICT_UNKNOWN)
		return check_failed(arena, "%s", judgement->why);
	value_put_keyword(arena, result, "valid?", verdict_value(judgement->verdict));
	if (judgement->figures != NULL)
		value_put_keyword(arena, result, WORKLOAD_FIGURES_KEY, judgement->figures);
	if (judgement->verdict == VERDICT_VALID)
		return result;
	value_put_keyword(
	    arena, anomalies, judgement->kind, only_item(arena, VALUE_VECTOR, anomaly_of(arena, judgement)));
	value_put_keyword(
	    arena, result, "anomaly-types", only_item(arena, VALUE_LIST, value_keyword(arena, judgement->kind)));
	value_put_keyword(arena, result, "anomalies", anomalies);
	value_put_keyword(
	    arena, result, "eddy/explanation", only_item(arena, VALUE_VECTOR, value_string(arena, judgement->why)));
	return result;
}

/* Before a node is blamed, the program must say the same a second time. */
static const struct value *
ask_program(
    const struct outside *outside, struct arena *arena, const struct history *history, const struct trace *messages)
{
	struct dialogue *dialogue = outside->dialogue;
	struct arena scratch = {0};
	const struct value *question = question_judge(&scratch, history, messages);
	const struct value *answer = dialogue_ask(dialogue, arena, question);
	struct judgement judgement = {0};

	if (answer != NULL &&
	    dialogue_accept(dialogue, answer_judgement(arena, answer, &outside->description, history, &judgement)) &&
	    judgement.verdict == VERDICT_INVALID)
		dialogue_confirm(dialogue, question, dialogue_last_line(dialogue, &scratch));
	arena_free(&scratch);
	if (dialogue_failure(dialogue) != NULL)
		return check_failed(arena, "%s", dialogue_failure(dialogue));
	return result_of(arena, &judgement);
}

/* ---- a model's verdict -------------------------------------------------------------------- */

static bool
names_keys(const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (op_is_client(op) && value_get(op->extra, "key") != NULL)
			return true;
	return false;
}

/* Each key is an object of its own. */
static const struct value *
ask_model_by_key(const struct check_model *model, struct arena *arena, const struct history *history,
    const struct check_options *options)
{
	const struct keyed_history keyed = audit_keys(arena, history, FUNCTIONS("key"));
	struct independent each = {.check = model->check};
	struct check_options for_keys = *options;

	if (keyed.error != NULL)
		return check_failed(arena, "some operations have a \"key\", and others have none");
	if (model->keyed_check != NULL)
		return model->keyed_check(arena, keyed.pairs, options);
	for_keys.context = &each;
	return check_independent(arena, keyed.pairs, &for_keys);
}

/* A short run may have no operations. That is for the model to judge, as in eddy's own workloads. */
static const struct value *
ask_model(const struct outside *outside, struct arena *arena, const struct history *history,
    const struct check_options *options)
{
	const struct check_model *model = &outside->model;
	const char *why =
	    history_has_clients(history) ? guess_misfit(arena, history, outside->description.model) : NULL;

	if (why != NULL)
		return check_failed(arena, "%s", why);
	if (names_keys(history))
		return ask_model_by_key(model, arena, history, options);
	if (model->check == NULL)
		return model->keyed_check(arena, audit_one_key(arena, history), options);
	return model->check(arena, history, options);
}

/* ---- any history ---------------------------------------------------------------------------- */

/* Returns why the program cannot be shown a history from a file, or NULL. That of a run always fits. */
static const char *
misfit(const struct outside *outside, struct arena *arena, const struct history *history)
{
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op_is_client(op) && description_find(&outside->description, op->f) == NULL)
			return arena_printf(arena, "operation %lld (:%s) does not belong to %s", (long long)op->index,
			    op->f, outside->workload.folder);
	}
	return history->fault;
}

const struct value *
outside_check(struct arena *arena, const struct history *history, const struct check_options *options)
{
	const struct outside *outside = outside_of(options->context);
	const char *why = misfit(outside, arena, history);
	struct value *marked = value_collection(arena, VALUE_MAP);
	const struct value *result;

	if (why != NULL)
		result = check_failed(arena, "nothing was judged: %s", why);
	else if (outside->description.model != NULL)
		result = ask_model(outside, arena, history, options);
	else if (outside->description.wants_messages && options->messages == NULL)
		result = check_failed(arena, "%s",
		    options->net != NULL ? JUDGED_MESSAGES_TOO_MANY
					 : "the judge needs the messages of the run, and a history has none");
	else
		result = ask_program(outside, arena, history, options->messages);
	for (size_t i = 0; i < result->count; i++)
		value_push(arena, marked, result->items[i]);
	value_put_keyword(arena, marked, OUTSIDE_FOLDER_KEY, value_string(arena, outside->workload.folder));
	if (outside->description.model != NULL)
		value_put_keyword(arena, marked, OUTSIDE_MODEL_KEY, value_string(arena, outside->description.model));
	return marked;
}
