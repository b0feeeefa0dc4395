/*
 * Checks each instance of consensus by what clients were told.
 *
 * Agreement: all answers have the same value.
 * Validity: a proposal of that value began before the answer, and did not definitely fail.
 * Termination: no node leaves an instance undecided while clients keep asking for a whole settling time without a
 * fault (fault_free.h). A later answer of that node makes up for it. Nor may all proposals fail for that long
 * (always_refused.h).
 */
#include <stdlib.h>

#include "consensus.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/value/value_table.h"
#include "memory.h"

enum { DISAGREEMENT, UNPROPOSED, UNDECIDED, REFUSED, ERRORS };

/* The failed proposals for one instance at one node, since its last answer and since the last fault. */
struct stall {
	const struct op *first, *last; /* completions */
	int64_t tries;
	bool is_too_long;
};

struct consensus {
	struct arena *arena;
	const struct history *history;
	struct fault_free fault_free;
	struct value_table proposed;     /* [instance value] of the proposals so far that may take effect */
	struct value_table decided;      /* instances */
	const struct op **first_answers; /* by the numbers of `decided` */
	struct value_table asked;        /* [instance node] */
	struct stall *stalls;            /* by the numbers of `asked` */
	struct named_error errors[ERRORS];
};

static const struct op *
invocation_of(const struct consensus *c, const struct op *completion)
{
	return op_partner(c->history, completion);
}

/* Adds an example {:ops [earlier op]} of an error, and returns it. `earlier` may be NULL. */
static struct value *
report(struct consensus *c, int error, const struct op *earlier, const struct op *op)
{
	struct value *example = value_collection(c->arena, VALUE_MAP);
	struct value *ops = value_collection(c->arena, VALUE_VECTOR);

	if (earlier != NULL)
		value_push(c->arena, ops, op_value(c->arena, earlier));
	value_push(c->arena, ops, op_value(c->arena, op));
	value_put_keyword(c->arena, example, "ops", ops);
	named_error_add(c->arena, &c->errors[error], example);
	return example;
}

/* ---- termination --------------------------------------------------------------------------- */

/* Returns the stall that an invocation belongs to. If a history names no nodes, they all count as one. */
static struct stall *
stall_of(struct consensus *c, const struct op *invocation)
{
	const struct value *node = value_string(c->arena, invocation->node != NULL ? invocation->node : "");
	const struct value *key = value_pair(c->arena, invocation->value->items[CONSENSUS_INSTANCE], node);

	return &c->stalls[value_table_add(&c->asked, key)];
}

/* Returns whether there has been no fault since an operation began. */
static bool
is_undisturbed(const struct consensus *c, const struct op *completion)
{
	return c->fault_free.lasting == 0 && invocation_of(c, completion)->time >= c->fault_free.changed;
}

static void
note_failure(struct consensus *c, const struct op *op)
{
	struct stall *stall = stall_of(c, invocation_of(c, op));

	if (stall->is_too_long || !is_undisturbed(c, op))
		return;
	if (stall->first == NULL || !is_undisturbed(c, stall->first))
		*stall = (struct stall){.first = op};
	stall->last = op;
	stall->tries++;
	stall->is_too_long =
	    stall->tries >= CONSENSUS_TRIES &&
	    fault_free_has_spread(&c->fault_free, invocation_of(c, stall->first), invocation_of(c, op));
}

static void
report_stalls(struct consensus *c)
{
	for (size_t i = 0; i < c->asked.count; i++) {
		const struct stall *stall = &c->stalls[i];

		if (stall->is_too_long)
			value_put_int(c->arena, report(c, UNDECIDED, stall->first, stall->last), "tries", stall->tries);
	}
}

/* ---- agreement and validity ---------------------------------------------------------------- */

static void
note_proposal(struct consensus *c, const struct op *op)
{
	if (op->pair < 0 || op_partner(c->history, op)->type != OP_FAIL)
		value_table_add(&c->proposed, op->value);
}

static void
judge_answer(struct consensus *c, const struct op *op)
{
	const struct op **first = &c->first_answers[value_table_add(&c->decided, op->value->items[CONSENSUS_INSTANCE])];

	if (*first == NULL)
		*first = op;
	if (!value_equal((*first)->value, op->value))
		report(c, DISAGREEMENT, *first, op);
	if (value_table_find(&c->proposed, op->value) == VALUE_TABLE_NONE)
		report(c, UNPROPOSED, NULL, op);
	*stall_of(c, invocation_of(c, op)) = (struct stall){0};
}

/* ---- the history --------------------------------------------------------------------------- */

/* Returns why an operation of a client cannot be judged, or NULL. Those before it must be well-formed. */
static const char *
why_malformed(const struct consensus *c, const struct op *op)
{
	if (op->type != OP_INVOKE && op->pair < 0)
		return "a proposal ends, but never began";
	if ((op->type == OP_INVOKE || op->type == OP_OK) && !value_is_pair(op->value))
		return "the value of a proposal is not [instance value]";
	if (op->type == OP_OK &&
	    !value_equal(op->value->items[CONSENSUS_INSTANCE], invocation_of(c, op)->value->items[CONSENSUS_INSTANCE]))
		return "a proposal ends with a different instance than it began with";
	return NULL;
}

static const struct value *
judge(struct consensus *c, const struct check_options *options)
{
	struct value *result = value_collection(c->arena, VALUE_MAP);

	if (c->history->fault != NULL)
		return check_failed(c->arena, "%s", c->history->fault);
	for (size_t i = 0; i < c->history->count; i++) {
		const struct op *op = &c->history->ops[i];
		const char *why;

		if (!op_is_client(op))
			fault_free_note(&c->fault_free, op);
		else if ((why = why_malformed(c, op)) != NULL)
			return check_failed(c->arena, "%s", why);
		else if (op->type == OP_INVOKE)
			note_proposal(c, op);
		else if (op->type == OP_OK)
			judge_answer(c, op);
		else
			note_failure(c, op);
	}
	report_stalls(c);
	always_refused_judge(c->arena, c->history, options, NULL, &c->errors[REFUSED]);
	named_errors_put(c->arena, result, c->errors, ERRORS, c->decided.count > 0 ? NULL : "no instance was decided");
	value_put_int(c->arena, result, "decided-count", (int64_t)c->decided.count);
	return result;
}

const struct value *
check_consensus(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct consensus c = {
	    .arena = arena,
	    .history = history,
	    .fault_free = fault_free_begin(options),
	    .first_answers = memory_zero(history->count * sizeof(const struct op *)),
	    .stalls = memory_zero(history->count * sizeof(struct stall)),
	    .errors[DISAGREEMENT].name = "disagreement",
	    .errors[UNPROPOSED].name = "unproposed-value",
	    .errors[UNDECIDED].name = "undecided",
	    .errors[REFUSED].name = ALWAYS_REFUSED_ERROR,
	};
	const struct value *result = judge(&c, options);

	value_table_free(&c.proposed);
	value_table_free(&c.decided);
	value_table_free(&c.asked);
	free(c.first_answers);
	free(c.stalls);
	return result;
}
