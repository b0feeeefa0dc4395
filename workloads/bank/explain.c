/* The finding for a wrong total or balance. The checker puts the other errors into words itself. */
#include <inttypes.h>

#include "accounts.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning bank_meanings[] = {
    /* Errors. */
    {"false-refusal", "A transfer was refused for lack of money, although the account had enough."},
    {"impossible-balance", "A balance does not follow from the transfers."},
    {"negative-value", "An account was overdrawn."},
    {"no-order", "The bank is not strict serializable."},
    {"unequal-reads", "Final reads returned different balances."},
    {"wrong-balance", "A final balance does not follow from the transfers."},
    {"wrong-snapshot", "The balances of a snapshot and its money in flight do not add up to the total."},
    {"wrong-total", "The balances of a read do not add up to the total."},

    /* Other keys of the result. */
    {"loose-count", "How many transfers were not checked in every order, because too many were in flight."},
    {"read-count", "How many reads were judged."},
    {"snapshot-count", "How many snapshots were judged."},
    {"under-way-count", "How many snapshots found money in flight."},
    {0},
};

/* Adds the last transfers before a read that may have changed an account; NULL: any account. */
static void
add_transfers(struct finding *finding, const struct history *h, const struct op *read, const struct value *account)
{
	for (const struct op *op = read; op-- > h->ops;) {
		const struct op *end = op->pair >= 0 ? op_partner(h, op) : op;

		if (op->type != OP_INVOKE || strcmp(op->f, "transfer") != 0 || end->type == OP_FAIL)
			continue;
		if (account == NULL || value_equal(evidence_field(op->value, "from"), account) ||
		    value_equal(evidence_field(op->value, "to"), account))
			finding_op(finding, end);
	}
}

static void
tell_balance(struct finding *finding, const struct op *read, const struct value *error)
{
	const struct value *account = evidence_field(error, "account"), *snapshot = value_get(read->value, "balances");
	const struct value *least = value_get(error, "least"), *most = evidence_field(error, "most");

	if ((finding->actual = value_find(snapshot != NULL ? snapshot : read->value, account)) == NULL)
		return;
	finding_printf(finding, seen, "A %s at %s returned a balance of %s for account %s%s.", read->f,
	    evidence_node(read), words_value(finding->arena, finding->actual), words_value(finding->arena, account),
	    finding_cite(finding, read));
	if (least != NULL && value_equal(least, most)) {
		finding->expected = least;
		finding_printf(finding, seen,
		    SENTENCE("bank-transfers-leave", "%s After its transfers, the balance should be %s."),
		    finding->seen, words_value(finding->arena, least));
	} else if (least != NULL) {
		finding_printf(finding, seen,
		    SENTENCE("bank-transfers-leave-range",
			"%s After its transfers, the balance should be between %s and %s."),
		    finding->seen, words_value(finding->arena, least), words_value(finding->arena, most));
	}
}

bool
bank_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct value *final =
	    evidence_item(value_get(value_get(value_get(evidence->results, "workload"), "wrong-balance"), "errs"), 0);
	const struct op *read = evidence_op(evidence, value_get(error, "op"));
	const struct op *last = evidence_op(evidence, value_get(final, "op"));
	const struct value *account = value_get(error, "account");
	int64_t total = (int64_t)ACCOUNTS * ACCOUNTS_BALANCE;

	if (read == NULL)
		return false;
	if (evidence->check != NULL && evidence->check->total_amount != 0)
		total = evidence->check->total_amount;
	finding_title_of_error(finding, evidence, name);
	finding_printf(finding, promised,
	    "The accounts add up to %" PRId64
	    ", no account is overdrawn, and a transfer changes both accounts or none.",
	    total);
	if (account != NULL) {
		tell_balance(finding, read, error);
	} else {
		if (last != NULL) { /* a wrong final balance shows where the money is */
			tell_balance(finding, last, final);
			account = value_get(final, "account");
		}
		finding->expected = value_int(finding->arena, total);
		finding->actual = evidence_field(error, "total");
		finding->seen = words_join(finding->arena,
		    arena_printf(finding->arena,
			SENTENCE("bank-total kind node actual expected",
			    "A %s at %s returned a total of %s instead of %" PRId64 "%s."),
			read->f, evidence_node(read), words_value(finding->arena, finding->actual), total,
			finding_cite(finding, read)),
		    " ", finding->seen);
	}
	finding_subject(finding, account);
	add_transfers(finding, evidence->history, read, account);
	return true;
}
