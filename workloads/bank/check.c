/*
 * Judges the workload bank. Every read must have the right total and no negative balance, as in bank.c; with the model
 * `eventual` only the final reads must. A snapshot must, too, together with its money under way.
 *
 * A bank that does nothing would keep its total. So each final balance must also follow from the transfers:
 *
 *	transfer 5 from account 0 to 1   ok
 *	transfer 2 from account 1 to 2   no answer
 *	read                             ok, final: account 1 must have from 13 to 15
 *
 * ledger.h bounds all other balances and the refusals in the same way, and looks for one order of everything. With
 * --total-amount, or with other accounts, the first balances are unknown, and only totals and signs are judged.
 */
#include "accounts.h"

#include "harness/check/always_refused.h"
#include "harness/check/final_reads.h"
#include "harness/check/named_errors.h"
#include "ledger.h"

enum {
	WRONG_TOTAL,
	WRONG_SNAPSHOT,
	NEGATIVE,
	WRONG_BALANCE,
	IMPOSSIBLE,
	FALSE_REFUSAL,
	NO_ORDER,
	REFUSED,
	UNEQUAL,
	ERRORS
};

/* The ledger judges error 22. Under heavy demand a kind may lose every conflict, and a saga may refund any transfer. */
static const char *const excuses[] = {"precondition-failed", "txn-conflict", NULL};
static const char *const saga_excuses[] = {"precondition-failed", "txn-conflict", "abort", NULL};

struct audit {
	struct arena *arena;
	const struct check_options *options;
	__int128 least[ACCOUNTS], most[ACCOUNTS]; /* by how much the transfers have changed each account */
	struct named_error errors[ERRORS];
	int64_t total, reads, snapshots, moving;
	size_t loose;
};

static bool
get_int(const struct value *value, int64_t *number)
{
	if (value == NULL || value->type != VALUE_INT)
		return false;
	*number = value->integer;
	return true;
}

bool
accounts_transfer(const struct value *map, struct accounts_transfer *t)
{
	return get_int(value_get(map, "from"), &t->from) && get_int(value_get(map, "to"), &t->to) &&
	       get_int(value_get(map, "amount"), &t->amount);
}

static void
book(struct audit *a, int64_t account, __int128 change, enum op_type outcome)
{
	if (account < 0 || account >= ACCOUNTS)
		return;
	if (outcome == OP_OK || change < 0)
		a->least[account] += change;
	if (outcome == OP_OK || change > 0)
		a->most[account] += change;
}

static struct value *
add_error(struct audit *a, int kind, const struct op *op, const char *key, const struct value *value)
{
	struct value *error = value_collection(a->arena, VALUE_MAP);

	value_put_keyword(a->arena, error, "op", op_value(a->arena, op));
	value_put_keyword(a->arena, error, key, value);
	named_error_add(a->arena, &a->errors[kind], error);
	return error;
}

/* Adds the amounts of {account amount, ...} to a sum. Returns false if it is NULL, or no map to integers. */
static bool
add_up(const struct value *money, __int128 *sum)
{
	int64_t amount;

	if (money == NULL || money->type != VALUE_MAP)
		return false;
	for (size_t i = 1; i < money->count; i += 2) {
		if (!get_int(money->items[i], &amount))
			return false;
		*sum += amount;
	}
	return true;
}

static void
judge_final(struct audit *a, const struct op *op)
{
	int64_t balances[ACCOUNTS];

	for (int i = 0; i < ACCOUNTS; i++)
		if (!get_int(value_find(op->value, value_int(a->arena, i)), &balances[i]))
			return;
	for (int i = 0; i < ACCOUNTS; i++) {
		__int128 least = ACCOUNTS_BALANCE + a->least[i], most = ACCOUNTS_BALANCE + a->most[i];
		struct value *error;

		if (balances[i] >= least && balances[i] <= most)
			continue;
		error = add_error(a, WRONG_BALANCE, op, "account", value_int(a->arena, i));
		value_put_int(a->arena, error, "least", (int64_t)least);
		value_put_int(a->arena, error, "most", (int64_t)most);
	}
}

/* Judges a read or a snapshot. Returns false if it is malformed. */
static bool
judge(struct audit *a, const struct op *op)
{
	bool reads = strcmp(op->f, "read") == 0;
	const struct value *balances = reads ? op->value : value_get(op->value, "balances");
	__int128 sum = 0;

	if (!add_up(balances, &sum) || (!reads && !add_up(value_get(op->value, "under-way"), &sum)))
		return false;
	if (reads && !op->final && check_is_eventual(a->options))
		return true;
	a->reads += reads;
	a->snapshots += !reads;
	a->moving += !reads && value_get(op->value, "under-way")->count > 0;
	if (sum != a->total)
		add_error(a, reads ? WRONG_TOTAL : WRONG_SNAPSHOT, op, "total", value_int(a->arena, (int64_t)sum));
	for (size_t i = 0; i < balances->count && !a->options->negative_balances; i += 2)
		if (balances->items[i + 1]->integer < 0)
			add_error(a, NEGATIVE, op, "account", balances->items[i]);
	if (reads && op->final && a->options->total_amount == 0 && balances->count / 2 == ACCOUNTS)
		judge_final(a, op);
	return true;
}

static bool
take(struct audit *a, const struct history *history, const struct op *op)
{
	enum op_type outcome = op->pair >= 0 ? history->ops[op->pair].type : OP_INFO;
	struct accounts_transfer t;

	if (strcmp(op->f, "transfer") != 0)
		return op->type != OP_OK || judge(a, op);
	if (op->type != OP_INVOKE || outcome == OP_FAIL)
		return true;
	if (!accounts_transfer(op->value, &t))
		return false;
	book(a, t.from, -(__int128)t.amount, outcome);
	book(a, t.to, t.amount, outcome);
	return true;
}

/* Any other error rules out an order anyway. Returns where the search for one gave up, or NULL. */
static const struct op *
follow_accounts(struct audit *a, const struct history *history)
{
	struct ledger ledger;

	if (!ledger_read(&ledger, a->arena, history, a->options))
		return NULL;
	ledger_check_bounds(&ledger, &a->errors[IMPOSSIBLE], &a->errors[FALSE_REFUSAL]);
	for (int i = 0; i < ERRORS; i++)
		if (a->errors[i].count > 0)
			return NULL;
	return ledger.is_strict ? ledger_check_order(&ledger, &a->errors[NO_ORDER], &a->loose) : NULL;
}

/* Without one order of everything, each final read by itself may or may not have a transfer that had no answer. */
static void
compare_finals(struct audit *a, const struct history *history)
{
	const struct op *first = NULL;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op->final || op->type != OP_OK || strcmp(op->f, "read") != 0)
			continue;
		if (first == NULL)
			first = op;
		else if (!value_equal(op->value, first->value))
			named_error_tell(a->arena, &a->errors[UNEQUAL], first, op,
			    "One final read returned %s, and another %s.", check_text(a->arena, first->value),
			    check_text(a->arena, op->value));
	}
}

const struct value *
check_accounts(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct audit a = {
	    .arena = arena,
	    .options = options,
	    .errors = {{.name = "wrong-total"}, {.name = "wrong-snapshot"}, {.name = "negative-value"},
		{.name = "wrong-balance"}, {.name = "impossible-balance"}, {.name = "false-refusal"},
		{.name = "no-order"}, {.name = ALWAYS_REFUSED_ERROR}, {.name = "unequal-reads"}},
	    .total = options->total_amount != 0 ? options->total_amount : (int64_t)ACCOUNTS * ACCOUNTS_BALANCE,
	};
	struct value *result = value_collection(arena, VALUE_MAP);
	const struct op *given_up;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op_is_client(op) && !take(&a, history, op))
			return check_failed(
			    arena, "operation %lld is no transfer, read or snapshot of accounts", (long long)op->index);
	}
	given_up = follow_accounts(&a, history);
	if (check_is_eventual(options) && !options->keeps_result)
		compare_finals(&a, history);
	always_refused_judge(
	    arena, history, options, check_is_eventual(options) ? saga_excuses : excuses, &a.errors[REFUSED]);
	named_errors_put(arena, result, a.errors, ERRORS,
	    final_reads_answered(arena, history) && a.reads > 0 ? NULL : "a final read failed, or there is none");
	if (given_up != NULL)
		value_put_keyword(arena, result, "eddy/warning",
		    value_printf(arena,
			"from operation %lld on, balances were checked but not the order: too many operations overlap. "
			"Lower --concurrency to check both",
			(long long)given_up->index));
	value_put_int(arena, result, "read-count", a.reads);
	value_put_int(arena, result, "snapshot-count", a.snapshots);
	value_put_int(arena, result, "under-way-count", a.moving);
	value_put_int(arena, result, "loose-count", (int64_t)a.loose);
	return result;
}
