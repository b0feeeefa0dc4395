/* Transfers between accounts, and reads of all of them, as in jepsen.tests.bank; and snapshots. */
#include <stdio.h>
#include <string.h>

#include "accounts.h"
#include "harness/check/final_reads.h"
#include "harness/run/workload/workload.h"

#define AMOUNT_MAX 5

static const struct rpc transfer = {"transfer", "transfer_ok", {{0}}};
static const struct rpc read_all = {"read", "read_ok", {{"value", SCHEMA_INTS}}};
static const struct rpc snapshot = {"snapshot", "snapshot_ok", {{"value", SCHEMA_INTS}, {"under_way", SCHEMA_INTS}}};

struct state {
	int *spent; /* by worker: its attempts at a final read; a success spends all */
	int count;  /* workers from this one on have spent none */
};

/* Of ten operations one is a snapshot, and three are reads. */
static bool
generate(void *, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	uint64_t kind = random_below(random, 10), from;
	struct value *value;

	if (kind < 4) {
		next->f = kind == 0 ? "snapshot" : "read";
		return true;
	}
	from = random_below(random, ACCOUNTS);
	value = value_collection(arena, VALUE_MAP);
	value_put_int(arena, value, "from", (int64_t)from);
	value_put_int(arena, value, "to", (int64_t)((from + 1 + random_below(random, ACCOUNTS - 1)) % ACCOUNTS));
	value_put_int(arena, value, "amount", 1 + (int64_t)random_below(random, AMOUNT_MAX));
	next->f = "transfer";
	next->value = value;
	return true;
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;

	if (!op->final)
		return;
	if (worker >= state->count) {
		int count = 2 * worker + 1, *spent = arena_zero(arena, (size_t)count * sizeof(*spent));

		for (int i = 0; i < state->count; i++)
			spent[i] = state->spent[i];
		*state = (struct state){spent, count};
	}
	state->spent[worker] += op->type == OP_OK ? FINAL_READS_FAILURES : 1;
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;

	return worker < state->count && state->spent[worker] >= FINAL_READS_FAILURES ? INT64_MAX : 0;
}

/* JSON's keys are strings, and Jepsen's accounts are numbers. Returns NULL if there is anything but accounts. */
static const struct value *
by_number(struct arena *arena, const struct value *money)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	for (int i = 0; i < ACCOUNTS; i++) {
		const struct value *amount;
		char name[16];

		snprintf(name, sizeof(name), "%d", i);
		if ((amount = value_get(money, name)) != NULL && amount->type == VALUE_INT)
			value_put(arena, map, value_int(arena, i), amount);
	}
	return money->type == VALUE_MAP && map->count == money->count ? map : NULL;
}

static void
has_read(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *balances = by_number(arena, value_get(reply, "value"));
	const struct value *under_way = value_get(reply, "under_way");
	struct value *both = value_collection(arena, VALUE_MAP);

	if (balances == NULL || balances->count / 2 != ACCOUNTS) {
		call_malformed(
		    call, reply, "value must have just the accounts \"0\" to \"9\", each with a 64-bit integer");
	} else if (under_way == NULL) {
		call_ok(call, balances);
	} else if ((under_way = by_number(arena, under_way)) == NULL) {
		call_malformed(
		    call, reply, "under_way may only have the accounts \"0\" to \"9\", each with a 64-bit integer");
	} else {
		value_put_keyword(arena, both, "balances", balances);
		value_put_keyword(arena, both, "under-way", under_way);
		call_ok(call, both);
	}
}

static void
transferred(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
invoke(struct call *call)
{
	static const char *const names[] = {"from", "to", "amount"};
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);
	const struct op *op = call_op(call);

	if (strcmp(op->f, "transfer") != 0) {
		call_rpc(call, strcmp(op->f, "read") == 0 ? &read_all : &snapshot, NULL, 0, has_read);
		return;
	}
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		value_put_string(call_arena(call), fields, names[i], value_get(op->value, names[i]));
	call_rpc(call, &transfer, fields, 0, transferred);
}

static const char *const idempotent[] = {"read", "snapshot", NULL};

static const char *const kinds[] = {"transfer", "read", "snapshot", NULL};
static const char *const answers[] = {"precondition-failed", "abort", NULL};
static const char *const collisions[] = {"txn-conflict", NULL};

static const char *
pays_itself(const struct value *value)
{
	return value_equal(value_get(value, "from"), value_get(value, "to")) ? ":from and :to must differ" : NULL;
}

static const struct op_kind ops[] = {
    {"transfer", "{:from 0, :to 1, :amount 3}",
	{OP_RECORD({OP_INTEGER(":from", 0, ACCOUNTS - 1)}, {OP_INTEGER(":to", 0, ACCOUNTS - 1)},
	     {OP_INTEGER(":amount", 1, INT32_MAX)}),
	    .broken_rule = pays_itself}},
    {"read", "nil", {OP_NIL}},
    {"snapshot", "nil", {OP_NIL}},
    {0},
};

/* The model bank recognises these histories, and judges them unless they have snapshots. */
static bool
has_snapshots(const struct history_shape *shape)
{
	const struct history *history = shape->history;

	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && strcmp(history->ops[i].f, "snapshot") == 0)
			return true;
	return false;
}

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_PRECONDITION_FAILED, .f = "transfer"}, /* the payer has too little */
    {.code = ERROR_ABORT, .f = "transfer"},               /* the money was refunded */
    {.code = ERROR_TXN_CONFLICT},                         /* another operation was in the way */
    ALLOWED_IN_COLLISIONS,
    {0},
};

static const struct checked_promise checked[] = {
    {.text = "each final read finds all the money", .f = "transfer"},
    {.text = "every other read finds all the money, too", .f = "read", .applies = check_judges_all_reads},
    {0},
};

const struct workload bank_workload = {
    .name = "bank",
    .summary = "transfers between accounts: reads and snapshots must find all the money",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.update = update,
    .generator.final = {.f = "read", .flagged = true, .due = final_due},

    .client.ops = ops,
    .client.invoke = invoke,
    .client.asks_any_node = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_accounts,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.models = FUNCTIONS("eventual"),
    .checker.explain = {.find = bank_finding, .meanings = bank_meanings},
    .checker.histories.flags = FUNCTIONS("allow-negative-balances", "consistency-models", "total-amount"),
    .checker.histories.functions = FUNCTIONS("read", "snapshot", "transfer"),
    .checker.histories.exceeds_model = has_snapshots,
    .checker.figures = bank_figures,

    .rules.answers.otherwise = "the checker compares all balances with the total and the transfers so far",
    .rules.end.otherwise = "each worker reads all accounts in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &bank_effects,
    .liveness.answers = answers,
    .liveness.collisions = collisions,
};
