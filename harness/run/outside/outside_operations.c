/*
 * The operations of a workload outside the tree. Each takes three questions: generate, request and reply. If the
 * program fails, no further operation is generated, those under way end as :info, and the run ends without a verdict.
 */
#include <assert.h>

#include "outside_internal.h"
#include "questions.h"

/* The final phase must end even if a node never lets a client finish, as an endless queue would. */
#define FINAL_LIMIT_S   60
#define FINAL_SPARE_OPS 1000 /* it has at most so many operations more than the run before it */

#define REFUSED "refused" /* the error of an operation that the program has called a failure */

struct state {
	const struct outside *outside;
	int64_t index;              /* of the next operation to generate */
	int64_t ordinary, final;    /* completed operations before the final phase, and in it */
	struct proposed_op *finals; /* each worker's next final operation; its kind is NULL if there is none */
};

/* ---- generating ---------------------------------------------------------------------- */

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;

	state->outside = outside_of(options->workload);
	state->finals = arena_alloc(arena, (size_t)options->concurrency * sizeof(*state->finals));
	for (int worker = 0; worker < options->concurrency; worker++)
		state->finals[worker] = state->outside->first_final;
}

/* Reads an answer that must be an operation. Returns false if the dialogue has failed. */
static bool
take_operation(const struct outside *outside, struct arena *arena, const struct value *answer, struct proposed_op *op)
{
	return answer != NULL &&
	       dialogue_accept(outside->dialogue, answer_operation(arena, answer, &outside->description, op));
}

/* JSON has no keywords, but eddy's models want them in transactions. */
static const struct value *
for_history(const struct outside *outside, struct arena *arena, const struct value *value)
{
	return outside->description.model != NULL ? history_value_from_json(arena, value) : value;
}

static void
fill_template(
    const struct outside *outside, struct arena *arena, const struct proposed_op *op, struct op_template *next)
{
	next->f = op->kind->f;
	next->extra = op->extra;
	next->value = for_history(outside, arena, op->value);
}

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	const struct value *question = question_generate(arena, random, state->index++);
	struct proposed_op op;

	if (!take_operation(state->outside, arena, dialogue_ask(state->outside->dialogue, arena, question), &op))
		return false;
	fill_template(state->outside, arena, &op, next);
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *)
{
	struct state *state = arg;

	state->index = OUTSIDE_LATE_INDEX;
}

/* It lands between the indexes of a recorded run and those that follow a list. */
static void
branch(void *arg, struct random *random)
{
	struct state *state = arg;

	state->index = OP_LIST_MAX + (int64_t)random_below(random, OUTSIDE_LATE_INDEX - 2 * OP_LIST_MAX);
}

/* ---- the final phase ------------------------------------------------------------------- */

static void
update(void *arg, struct arena *arena, int worker, const struct op *completed)
{
	struct state *state = arg;
	const struct value *answer;
	struct proposed_op next;

	if (!completed->final) {
		state->ordinary++;
		return;
	}
	state->final++;
	state->finals[worker].kind = NULL;
	if (state->final >= state->ordinary + FINAL_SPARE_OPS)
		return;
	answer = dialogue_ask(state->outside->dialogue, arena, question_next_final(arena, completed));
	if (answer != NULL && answer->type != VALUE_NIL && take_operation(state->outside, arena, answer, &next))
		state->finals[worker] = next;
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;

	return state->finals[worker].kind != NULL ? 0 : INT64_MAX;
}

static void
generate_final(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	const struct state *state = arg;

	fill_template(state->outside, arena, &state->finals[worker], next);
}

/* ---- doing an operation ------------------------------------------------------------------ */

/* Generated operations and those of scenarios have been checked against the description. */
static const struct described_op *
kind_of(const struct call *call)
{
	const struct described_op *kind =
	    description_find(&outside_of(call_workload(call))->description, call_op(call)->f);

	assert(kind != NULL);
	return kind;
}

/* Returns [:refused "why"], in the form of the errors that nodes send. */
static const struct value *
refusal(struct arena *arena, const char *why)
{
	struct value *error = value_collection(arena, VALUE_VECTOR);

	value_push(arena, error, value_keyword(arena, REFUSED));
	value_push(arena, error, why != NULL ? value_string(arena, why) : &value_nil);
	return error;
}

static void
interpret(struct call *call, const struct value *reply)
{
	const struct outside *outside = outside_of(call_workload(call));
	struct arena *arena = call_arena(call);
	const struct value *answer =
	    dialogue_ask(outside->dialogue, arena, question_reply(arena, call_op(call), reply));
	struct reply_meaning meaning;

	if (answer == NULL || !dialogue_accept(outside->dialogue, answer_meaning(arena, answer, &meaning))) {
		call_info(call);
		return;
	}
	switch (meaning.outcome) {
	case REPLY_OK:
		call_ok(
		    call, meaning.value != NULL ? for_history(outside, arena, meaning.value) : call_op(call)->value);
		break;
	case REPLY_FAIL:
		call_fail(call, refusal(arena, meaning.why));
		break;
	case REPLY_INFO:
		call_info(call);
		break;
	case REPLY_MALFORMED:
		call_malformed(call, reply, meaning.why);
		break;
	}
}

static bool
expects_error(const struct call *call, int64_t code)
{
	const struct described_op *kind = kind_of(call);

	for (size_t i = 0; i < kind->error_count; i++)
		if (kind->errors[i] == code)
			return true;
	return false;
}

static void
invoke(struct call *call)
{
	struct dialogue *dialogue = outside_of(call_workload(call))->dialogue;
	struct arena *arena = call_arena(call);
	const struct op *op = call_op(call);
	const struct value *answer = dialogue_ask(dialogue, arena, question_request(arena, op));
	struct proposed_request request;
	struct rpc *rpc;

	if (answer == NULL || !dialogue_accept(dialogue, answer_request(arena, answer, &request))) {
		call_info(call);
		return;
	}
	rpc = arena_alloc(arena, sizeof(*rpc));
	rpc->request = request.type;
	rpc->reply = arena_printf(arena, "%s_ok", request.type);
	memcpy(rpc->fields, kind_of(call)->reply, sizeof(rpc->fields));
	call_rpc(call, rpc, request.fields, 0, interpret);
}

/* ---- the workload -------------------------------------------------------------------------- */

void
outside_set_operations(struct outside *outside)
{
	static const char *const answers[] = {REFUSED, NULL}; /* a node that refuses by the rules is alive */
	/* The program judges the errors that it has listed. Its protocol cannot say which others are right. */
	static const struct allowed_error allowed_errors[] = {
	    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, {.code = ERROR_TXN_CONFLICT}, ALLOWED_IN_COLLISIONS, {0}};
	struct workload *workload = &outside->workload;

	workload->generator.state_size = sizeof(struct state);
	workload->generator.begin = begin;
	workload->generator.generate = generate;
	workload->generator.skip = skip;
	workload->generator.branch = branch;
	workload->client.invoke = invoke;
	workload->client.expects_error = expects_error;
	workload->client.catches_errors = true;
	workload->client.reusable = true;
	workload->checker.allowed_errors = allowed_errors;
	workload->liveness.answers = answers;
	if (outside->first_final.kind == NULL)
		return;
	workload->generator.update = update;
	workload->generator.final.flagged = true;
	workload->generator.final.due = final_due;
	workload->generator.final.generate = generate_final;
	workload->generator.final.limit_s = FINAL_LIMIT_S;
}
