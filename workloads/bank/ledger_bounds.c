/*
 * While an operation runs, an account has at least its first balance, plus the credits that were certain when the
 * operation began, minus the debits that were asked for when it ended. The most is the same the other way round. One
 * pass over the history finds both, however many transfers overlap or have no answer.
 *
 * In a strict bank a transfer is certain once it is acknowledged. In any other it is once it has had time to spread
 * (fault_free.h). An aborted transfer counts as one whose money may have moved, and is then certain to be back.
 *
 * A second pass judges snapshots without their money under way: that must arrive in the time to spread.
 */
#include "harness/check/fault_free.h"
#include "harness/value/sentence.h"
#include "ledger.h"

struct sums {
	struct balances credits, debits;
};

struct bounds {
	const struct ledger *ledger;
	bool booked; /* this is the second pass */
	struct fault_free fault_free;
	struct sums asked, certain;
	size_t spread;         /* the completions before this place of the history are certain */
	struct sums *at_start; /* by posting: what was certain when it began */
};

static void
book(struct sums *sums, int64_t from, int64_t to, int64_t amount)
{
	sums->debits.of[from] += amount;
	sums->credits.of[to] += amount;
}

static void
begin(struct bounds *b, const struct posting *p)
{
	const struct ledger *l = b->ledger;

	for (; &l->history->ops[b->spread] < p->asked; b->spread++) {
		const struct posting *earlier = l->of_op[b->spread];
		const struct accounts_transfer *t;

		if (earlier == NULL || earlier->ended != &l->history->ops[b->spread])
			continue;
		if ((!l->is_strict || b->booked) && !fault_free_has_spread(&b->fault_free, earlier->ended, p->asked))
			break;
		t = &earlier->transfer;
		if (earlier->kind == POSTING_DONE)
			book(&b->certain, t->from, t->to, t->amount);
		else if (earlier->kind == POSTING_ABORTED)
			book(&b->certain, t->to, t->from, t->amount);
	}
	b->at_start[p - l->postings] = b->certain;
	if (p->kind == POSTING_DONE || p->kind == POSTING_IN_DOUBT || p->kind == POSTING_ABORTED)
		book(&b->asked, p->transfer.from, p->transfer.to, p->transfer.amount);
}

static long long
least(const struct bounds *b, const struct posting *p, int64_t account)
{
	return ACCOUNTS_BALANCE + b->at_start[p - b->ledger->postings].credits.of[account] -
	       b->asked.debits.of[account];
}

static long long
most(const struct bounds *b, const struct posting *p, int64_t account)
{
	return ACCOUNTS_BALANCE - b->at_start[p - b->ledger->postings].debits.of[account] +
	       b->asked.credits.of[account];
}

static void
judge_balances(const struct bounds *b, const struct posting *p, struct named_error *error)
{
	for (int account = 0; account < ACCOUNTS; account++) {
		long long seen = b->booked ? p->booked.of[account] : p->seen.of[account];
		long long low = least(b, p, account), high = most(b, p, account);

		if (seen >= low && seen <= high)
			continue;
		named_error_tell(b->ledger->arena, error, NULL, p->ended,
		    SENTENCE("bank-out-of-bounds kind time balance account limit sum",
			"The %s at %.3f s has %lld for account %d%s. After the transfers up to then, it should have at "
			"%s %lld."),
		    p->asked->f, named_error_seconds(p->ended), seen, account,
		    p->kind == POSTING_SNAPSHOT && !b->booked
			? SENTENCE("bank-money-in-flight", ", with its money in flight")
			: "",
		    seen < low ? "least" : "most", seen < low ? low : high);
		return;
	}
}

/* check.c has tighter bounds for final reads. */
static void
pass(const struct ledger *l, bool booked, struct named_error *impossible, struct named_error *false_refusal)
{
	struct bounds b = {.ledger = l, .booked = booked, .fault_free = fault_free_begin(l->options)};

	b.at_start = arena_alloc(l->arena, (l->count + 1) * sizeof(*b.at_start));
	for (size_t i = 0; i < l->history->count; i++) {
		const struct op *op = &l->history->ops[i];
		const struct posting *p = l->of_op[i];

		if (p == NULL)
			fault_free_note(&b.fault_free, op);
		else if (op == p->asked)
			begin(&b, p);
		else if (booked && p->kind != POSTING_SNAPSHOT)
			continue;
		else if (p->kind == POSTING_SNAPSHOT || (p->kind == POSTING_READ && !op->final))
			judge_balances(&b, p, impossible);
		else if (p->kind == POSTING_TOO_POOR && least(&b, p, p->transfer.from) >= p->transfer.amount)
			named_error_tell(l->arena, false_refusal, NULL, op,
			    "A transfer of %lld from account %lld got error 22 at %.3f s. That account had at least "
			    "%lld.",
			    (long long)p->transfer.amount, (long long)p->transfer.from, named_error_seconds(op),
			    least(&b, p, p->transfer.from));
	}
}

void
ledger_check_bounds(const struct ledger *l, struct named_error *impossible, struct named_error *false_refusal)
{
	pass(l, false, impossible, false_refusal);
	if (impossible->count == 0)
		pass(l, true, impossible, false_refusal);
}
