/*
 * Learns what a workload is like, before any node runs: its operations, its model, its first final operation, and a
 * sample of what it generates. Then a second process of the program must give the same answers in the reverse order.
 * That shows most programs that keep state, or use a randomness of their own.
 */
#include "harness/check/models.h"
#include "outside_internal.h"
#include "questions.h"

#define SAMPLE_OPS    40                   /* from the beginning of a run, and as many from late in it */
#define QUESTIONS_MAX (2 + 4 * SAMPLE_OPS) /* describe, final, and for each operation generate and request */

struct interview {
	struct outside *outside;
	struct arena *arena;
	struct random random;
	struct {
		const struct value *question;
		const char *line;
	} transcript[QUESTIONS_MAX];
	size_t count;
};

/* Returns the answer, or NULL if the dialogue has failed. */
static const struct value *
ask(struct interview *interview, const struct value *question)
{
	const struct value *answer = dialogue_ask(interview->outside->dialogue, interview->arena, question);

	if (answer == NULL)
		return NULL;
	interview->transcript[interview->count].question = question;
	interview->transcript[interview->count].line =
	    dialogue_last_line(interview->outside->dialogue, interview->arena);
	interview->count++;
	return answer;
}

/* ---- the description ----------------------------------------------------------------- */

static bool
is_listed(const char *const *names, const char *name)
{
	while (*names != NULL && strcmp(*names, name) != 0)
		names++;
	return *names != NULL;
}

/* A checker passes over operations that it does not know, and would call any history of them valid. */
static const char *
check_functions(struct outside *outside, const char *const *functions)
{
	const struct description *description = &outside->description;
	const char *known = "";

	for (size_t i = 0; functions != NULL && i < description->op_count; i++) {
		if (is_listed(functions, description->ops[i].f))
			continue;
		for (const char *const *f = functions; *f != NULL; f++)
			known = arena_printf(&outside->arena, "%s%s%s", known, f > functions ? ", " : "", *f);
		return arena_printf(&outside->arena, "the model %s has no operation \"%s\", only %s",
		    description->model, description->ops[i].f, known);
	}
	return NULL;
}

/* As in `eddy check`, a name that a model and a workload share is the model's. */
static const char *
find_model(struct outside *outside)
{
	const char *name = outside->description.model;
	const struct check_model *model = check_model_find(name);
	const struct workload *workload = workload_find(name);

	if (model != NULL) {
		outside->model = *model;
		return check_functions(outside, model->histories.functions);
	}
	if (workload == NULL)
		return arena_printf(&outside->arena, "`eddy list` shows no model and no workload \"%s\"", name);
	outside->model = (struct check_model){.check = workload->checker.check};
	outside->workload.checker.explain.meanings = workload->checker.explain.meanings;
	return check_functions(outside, workload->checker.histories.functions);
}

static bool
learn_description(struct interview *interview)
{
	struct outside *outside = interview->outside;
	const struct value *answer = ask(interview, question_describe(interview->arena));

	if (answer == NULL ||
	    !dialogue_accept(outside->dialogue, answer_description(interview->arena, answer, &outside->description)))
		return false;
	outside->workload.checker.figures = outside->description.figures;
	outside->workload.checker.needs_messages = outside->description.wants_messages;
	return outside->description.model == NULL || dialogue_accept(outside->dialogue, find_model(outside));
}

static bool
learn_first_final(struct interview *interview)
{
	struct outside *outside = interview->outside;
	const struct value *answer = ask(interview, question_first_final(interview->arena));

	if (answer == NULL || answer->type == VALUE_NIL)
		return answer != NULL;
	return dialogue_accept(outside->dialogue,
	    answer_operation(interview->arena, answer, &outside->description, &outside->first_final));
}

/* ---- the sample ------------------------------------------------------------------------ */

/* Asks for operations from this index on, and for their requests. Notes which kinds came, by their places. */
static bool
take_sample(struct interview *interview, int64_t first, bool came[WORKLOAD_KINDS_MAX])
{
	const struct description *description = &interview->outside->description;
	struct dialogue *dialogue = interview->outside->dialogue;
	struct arena *arena = interview->arena;

	for (int64_t index = first; index < first + SAMPLE_OPS; index++) {
		const struct value *answer = ask(interview, question_generate(arena, &interview->random, index));
		struct proposed_request request;
		struct proposed_op op;

		if (answer == NULL || !dialogue_accept(dialogue, answer_operation(arena, answer, description, &op)))
			return false;
		came[op.kind - description->ops] = true;
		answer = ask(interview,
		    question_request(arena, &(struct op){.f = op.kind->f, .value = op.value, .extra = op.extra}));
		if (answer == NULL || !dialogue_accept(dialogue, answer_request(arena, answer, &request)))
			return false;
	}
	return true;
}

/*
 * The liveness phase waits until each node has done each kind of operation. It may only wait for kinds that the
 * generator keeps drawing, or a node would be blamed for an operation that nobody has asked of it.
 */
static bool
learn_kinds(struct interview *interview)
{
	struct outside *outside = interview->outside;
	bool early[WORKLOAD_KINDS_MAX] = {false}, late[WORKLOAD_KINDS_MAX] = {false};
	size_t read_only = 0, probed = 0, unprobed = 0;

	if (!take_sample(interview, 0, early) || !take_sample(interview, OUTSIDE_LATE_INDEX, late))
		return false;
	for (size_t i = 0; i < outside->description.op_count; i++) {
		const struct described_op *op = &outside->description.ops[i];

		outside->ops[i] = (struct op_kind){.f = op->f, .example = "nil", .value.type = OP_SCHEMA_ANY};
		if (op->read_only)
			outside->read_only[read_only++] = op->f;
		if (early[i] && late[i])
			outside->probed[probed++] = op->f;
		else
			outside->unprobed[unprobed++].name = op->f;
	}
	outside->workload.client.ops = outside->ops;
	outside->workload.client.idempotent = outside->read_only;
	outside->workload.liveness.kinds = outside->probed;
	outside->workload.liveness.subkinds = outside->unprobed;
	return true;
}

/* ---- all of it --------------------------------------------------------------------------- */

bool
outside_interview(struct outside *outside)
{
	struct interview interview = {.outside = outside, .arena = &outside->arena};

	random_seed(&interview.random, 0, "interview", 0);
	if (!learn_description(&interview) || !learn_first_final(&interview) || !learn_kinds(&interview))
		return false;
	dialogue_stop(outside->dialogue);
	for (size_t i = interview.count; i-- > 0;)
		dialogue_confirm(outside->dialogue, interview.transcript[i].question, interview.transcript[i].line);
	dialogue_stop(outside->dialogue);
	return dialogue_failure(outside->dialogue) == NULL;
}
