/* Why money is missing or too much: whether it stayed so, and which transfers concern the wrong account. */
#include <string.h>

#include "accounts.h"
#include "harness/explain/why.h"

#define TOTAL ((int64_t)ACCOUNTS * ACCOUNTS_BALANCE)

const struct meaning bank_meanings[] = {
    /* Errors. */
    {"false-refusal", "A transfer was refused for lack of money that was there."},
    {"impossible-balance", "A balance does not follow from the transfers."},
    {"negative-value", "An account was overdrawn."},
    {"no-order", "The bank is not strict serializable."},
    {"wrong-balance", "A final balance does not follow from the transfers."},
    {"wrong-snapshot", "The balances of a snapshot and its money under way do not add up to the total."},
    {"wrong-total", "The balances of a read do not add up to the total."},

    /* Other keys of the result. */
    {"loose-count", "How many transfers of a bank were not tried in every order, since too many were open."},
    {"read-count", "How many reads were judged."},
    {"snapshot-count", "How many snapshots were judged."},
    {"under-way-count", "How many snapshots found money under way."},
    {0},
};

static bool
is_read(const struct op *op)
{
	return op_is_client(op) && op->type == OP_OK && strcmp(op->f, "read") == 0 && op->value->type == VALUE_MAP;
}

static bool
has_total(const struct op *read)
{
	__int128 sum = 0;

	return accounts_add_up(read->value, &sum) && sum == TOTAL;
}

/* The last read, if it is a final one; otherwise NULL. */
static const struct op *
final_read(const struct history *h)
{
	for (size_t i = h->count; i-- > 0;)
		if (is_read(&h->ops[i]))
			return h->ops[i].final ? &h->ops[i] : NULL;
	return NULL;
}

/* Adds the transfers that were open at any time while the operation was. */
static void
show_concurrent(struct story *story, const struct history *h, const struct op *read)
{
	size_t count = 0;

	for (const struct op *op = h->ops; read->pair >= 0 && op < h->ops + h->count; op++) {
		if (!op_is_client(op) || op->type == OP_INVOKE || strcmp(op->f, "transfer") != 0 || op->pair < 0 ||
		    &h->ops[op->pair] > read || op < &h->ops[read->pair])
			continue;
		story_op(story, op);
		count++;
	}
	story_add(story, "Transfers that were under way during the %s: %zu.", read->f, count);
}

/* `error` is an example of wrong-balance. */
static void
explain_balance(struct story *story, const struct evidence *evidence, const struct value *error)
{
	const struct history *h = evidence->history;
	const struct op *read = evidence_op(evidence, value_get(error, "op"));
	const struct value *account = value_get(error, "account"), *least = value_get(error, "least"),
			   *most = value_get(error, "most"), *balance;
	size_t count = 0;

	if (read == NULL || account == NULL || least == NULL || most == NULL ||
	    (balance = value_find(read->value, account)) == NULL)
		return;
	story_add(story, "Account %lld ended with %lld, where its transfers leave %s.", (long long)account->integer,
	    (long long)balance->integer,
	    value_equal(least, most)
		? story_value(story->arena, least)
		: arena_printf(story->arena, "%lld to %lld", (long long)least->integer, (long long)most->integer));
	for (const struct op *op = read; op-- > h->ops;) {
		struct accounts_transfer t;

		if (op_is_client(op) && op->type != OP_INVOKE && strcmp(op->f, "transfer") == 0 &&
		    accounts_transfer(op->value, &t) && (t.from == account->integer || t.to == account->integer) &&
		    count++ < STORY_OPS - 1)
			story_op(story, op);
	}
	story_add(story, "%zu transfer%s involved that account.", count, count == 1 ? "" : "s");
}

bool
why_bank(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *total = value_get(error, "total");
	const struct value *wrong =
	    value_get(value_get(value_get(evidence->results, "workload"), "wrong-balance"), "errs");
	const struct op *op = evidence_op(evidence, value_get(error, "op")), *last = final_read(evidence->history);

	if (subject != NULL || op == NULL || op->node == NULL)
		return false;
	story_op(story, op);
	story_message(story, trace_exchange(evidence->trace, evidence->history, op).reply);
	story_title_of_error(story, evidence, name);
	story_printf(story, promised,
	    "The bank has %d, no account is overdrawn, and a transfer changes both accounts or none.", (int)TOTAL);
	story_printf(story, seen, "%s answered the %s at %s with %s %s.", op->node, op->f,
	    story_time(story->arena, op->time), total != NULL ? "a total of" : "a wrong balance in account",
	    story_value(story->arena, total != NULL ? total : value_get(error, "account")));
	if (last != NULL && last != op)
		story_at(story, last->time, "the total of the final read was %s.", has_total(last) ? "right" : "wrong");
	if (value_is_sequence(wrong) && wrong->count > 0)
		explain_balance(story, evidence, wrong->items[0]);
	else if (!op->final)
		show_concurrent(story, evidence->history, op);
	return true;
}
