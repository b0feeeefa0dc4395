/*
 * Transactions that read and write registers (maelstrom.workload.txn-rw-register,
 * with elle.rw-register's generator): txn-list-append's, in which a write
 * replaces what was there.
 */
#include "../txn-list-append/txn.h"
#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "txn_rw_register.h"

static const struct txn_kind writes = {"w", false};

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	return txn_generate(&writes, state, random, arena, options, next);
}

static void
answered(struct call *call, const struct value *reply)
{
	txn_answered(&writes, call, reply);
}

static void
invoke(struct call *call)
{
	txn_invoke(call, answered);
}

static const char *const kinds[] = {"txn", NULL};
static const char *const collisions[] = {"txn-conflict", NULL};

static const struct op_kind ops[] = {
    {"txn", "[[:r 1 nil] [:w 1 7]]", {TXN_SCHEMA(":w")}},
    {0},
};

static const struct phrase phrases[] = {
    {"txn", "$steps", "$steps", "$steps"},
    {"$steps", "[:r $key $value]", "reads key $key", "reads key $key = $value"},
    {"$steps", "[:w $key $value]", "writes key $key = $value", "writes key $key = $value"},
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "txn", .value = "[[:w 1 1] [:w 2 1]]", .spread_ms = 600},
    {.worker = 1, .f = "txn", .value = "[[:r 1 nil] [:r 2 nil]]"},
    {.f = NULL},
};

static const struct phrase unique[] = {{"txn", "[:w $key $value]", NULL, NULL}, {0}};

const struct workload txn_rw_register_workload = {
    .name = "txn-rw-register",
    .summary = "transactions that read and write registers: strict serializable, unless a weaker model is chosen",
    .challenge = 6,
    .refuse = txn_refuse,

    .generator.state_size = sizeof(struct txn_state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = txn_skip,
    .generator.read_back = txn_read_back,

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.reusable = true,

    .checker.check = check_rw_register,
    .checker.promises = txn_checked,
    .checker.allowed_errors = txn_allowed_errors,
    .checker.explain = {.find = finding_of_txn, .promises = txn_promises, .signature = signature_of_txn},
    .checker.explain.pictures = pictures_of_txn,
    .checker.figures = txn_rw_register_figures,
    .checker.histories.flags =
	FUNCTIONS("anomalies", "consistency-models", "elle", "initial", "linearizable-keys", "sequential-keys"),

    .rules.answers.apply = txn_rw_register_judge_answers,
    .rules.end.apply = txn_judge_end,
    .rules.evidence.apply = txn_rw_register_judge_evidence,
    .rules.checker_is_blind = txn_checker_is_blind,

    .liveness.kinds = kinds,
    .liveness.effects = &txn_register_effects,
    .liveness.collisions = collisions,
    .liveness.subkinds = txn_subkinds,
};
