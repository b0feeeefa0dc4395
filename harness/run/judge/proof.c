/* Each rule is one pass over the history. */
#include "proof.h"

#include <string.h>

#include "harness/check/fault_free.h"
#include "harness/run/workload/workload.h"
#include "harness/value/op_error.h"
#include "liveness.h"

/* ---- operations that never succeed ------------------------------------------------- */

static bool
is_unhandled(const struct op *op)
{
	return value_is_keyword(value_get(value_get(op->exception, "data"), "type"), "malformed-rpc-response") ||
	       op_error_is(op, "not-supported") || op_error_is(op, "malformed-request");
}

uint64_t
proof_blame(
    const struct history *h, const struct workload *workload, const struct check_options *options, const char *f)
{
	struct fault_free fault_free = fault_free_begin(options);
	uint64_t unhandled = 0, failures = 0;
	bool has_answer = false;

	for (const struct op *op = h->ops; op < h->ops + h->count && !review_is_question(op); op++) {
		const struct op *asked = op_partner(h, op);

		fault_free_note(&fault_free, op);
		if (fault_excuses(&fault_free, EXCUSE_ANYTHING, -1, op->time))
			break;
		if (!op_is_client(op) || op->type == OP_INVOKE || asked == NULL || strcmp(op->f, f) != 0)
			continue;
		if (liveness_is_answer(workload, op))
			has_answer = true;
		else if (is_unhandled(op))
			unhandled++;
		else if (asked->time >= fault_free.settle_ns &&
			 !fault_excuses(&fault_free, EXCUSE_SILENCE, asked->time, op->time))
			failures++;
	}
	return unhandled * PROOF_BLAME + (has_answer ? 0 : failures);
}

void
proof_check_successes(struct facts *facts, const struct history *history, const struct workload *workload,
    const struct check_options *options)
{
	for (size_t i = 0, count = facts->count; i < count; i++) {
		const char *f = facts->items[i].signature;

		if (facts->items[i].kind == FACT_TOO_SHORT && f != NULL &&
		    proof_blame(history, workload, options, f) >= PROOF_BLAME)
			facts_add(facts, (struct fact){.kind = FACT_NEVER_SUCCEEDS, .signature = f, .yields = true});
	}
}

static bool
is_tried_in_vain(const struct history *h, const struct subkind *kind)
{
	bool is_tried = false;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (!op_is_client(op) || op->type != OP_INVOKE || op->pair < 0 || !liveness_kind_has(kind, op))
			continue;
		if (h->ops[op->pair].type == OP_OK)
			return false;
		is_tried = true;
	}
	return is_tried;
}

void
proof_check_subkinds(struct facts *facts, const struct history *history, const struct workload *workload)
{
	for (const struct subkind *kind = workload->liveness.subkinds; kind != NULL && kind->name != NULL; kind++)
		if (is_tried_in_vain(history, kind))
			facts_add(facts, (struct fact){.kind = FACT_NO_SUBKIND,
					     .signature = kind->name,
					     .text = facts_too_short(facts, kind->name)});
}

/* ---- histories without their end ----------------------------------------------------- */

static bool
is_final(const struct history *h, const struct op *op, size_t final_from)
{
	return op_is_client(op) && op->type != OP_INVOKE && !stats_may_fail(op->f) && !review_is_question(op) &&
	       (op->final || (op->pair >= 0 && (size_t)op->pair >= final_from)) && op_partner(h, op) != NULL;
}

static bool
has_final_success(const struct history *h, size_t final_from, const char *f)
{
	for (size_t i = h->count; i-- > 0;)
		if (h->ops[i].type == OP_OK && is_final(h, &h->ops[i], final_from) && strcmp(h->ops[i].f, f) == 0)
			return true;
	return false;
}

const struct history *
proof_history(struct arena *arena, const struct history *h, size_t final_from)
{
	struct history *copy;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (op->type == OP_OK || !is_final(h, op, final_from) || has_final_success(h, final_from, op->f))
			continue;
		copy = arena_alloc(arena, sizeof(*copy));
		*copy = *h;
		copy->lacks_end = true;
		return copy;
	}
	return h;
}

bool
proof_is_early(
    const struct history *h, const struct workload *workload, const struct check_options *options, int64_t time_ns)
{
	struct history early = {0};
	bool is_early;

	for (const struct op *op = h->ops; op < h->ops + h->count && op->time < time_ns; op++)
		history_append(&early, op);
	history_break_off(&early, "only its beginning counts");
	is_early = result_is_failure(
	    value_get(check_one(&early.arena, &early, options, workload->checker.check, NULL), "workload"));
	history_free(&early);
	return is_early;
}
