/*
 * A bank is strict serializable if all its accounts together are one linearizable object (register_search.h).
 * Snapshots take no part: they are consistent cuts, and need not show a state that existed at any one moment.
 *
 * Each transfer that is open or in doubt doubles the work. So only a few at a time are tried in every order. The others
 * are loose: they take effect when they are acknowledged, and until then their accounts may have that much less or more
 * than the search believes. That accepts some histories too many, and never one too few.
 */
#include <stdlib.h>
#include <string.h>

#include "harness/check/linearizable/register_search.h"
#include "harness/value/value_table.h"
#include "ledger.h"

#define DOUBTS_TRIED 3
#define OPEN_TRIED   5
#define WORK_FIRST   10000000 /* in units of register_search_work() */
#define WORK_EACH    10000    /* for each operation */

/* How far the loose transfers that overlap an operation may have moved each account. */
struct slack {
	struct balances less, more;
	bool is_loose; /* the operation itself */
};

struct bank {
	struct register_model model; /* first */
	const struct ledger *ledger;
	struct slack *slacks;      /* by posting */
	struct value_table states; /* the bytes of each struct balances */
	struct arena arena;
};

static uint32_t
number_of(struct bank *bank, const struct balances *balances)
{
	const struct value bytes = {.type = VALUE_STRING, .text = (const char *)balances, .length = sizeof(*balances)};
	size_t number = value_table_find(&bank->states, &bytes);

	if (number == VALUE_TABLE_NONE)
		number = value_table_add(&bank->states, value_string_n(&bank->arena, bytes.text, bytes.length));
	return (uint32_t)number;
}

static uint32_t
step(struct register_model *model, uint32_t what, uint32_t state)
{
	struct bank *bank = (struct bank *)model;
	const struct posting *p = &bank->ledger->postings[what];
	const struct accounts_transfer *t = &p->transfer;
	const struct slack *slack = &bank->slacks[what];
	struct balances now;

	memcpy(&now, bank->states.values[state]->text, sizeof(now));
	if (p->kind == POSTING_READ) {
		for (int i = 0; i < ACCOUNTS; i++)
			if (p->seen.of[i] < now.of[i] - slack->less.of[i] ||
			    p->seen.of[i] > now.of[i] + slack->more.of[i])
				return REGISTER_ANY;
		return state;
	}
	if (p->kind == POSTING_TOO_POOR)
		return now.of[t->from] - slack->less.of[t->from] < t->amount ? state : REGISTER_ANY;
	if (now.of[t->from] + slack->more.of[t->from] < t->amount && !slack->is_loose &&
	    !bank->ledger->options->negative_balances)
		return REGISTER_ANY;
	now.of[t->from] -= t->amount;
	now.of[t->to] += t->amount;
	return number_of(bank, &now);
}

static bool
is_pure(struct register_model *model, uint32_t what)
{
	const struct bank *bank = (struct bank *)model;
	enum posting_kind kind = bank->ledger->postings[what].kind;

	return kind == POSTING_TOO_POOR || kind == POSTING_READ;
}

static void
add_transfer(struct slack *slack, const struct accounts_transfer *t, int sign)
{
	slack->less.of[t->from] += sign * t->amount;
	slack->more.of[t->to] += sign * t->amount;
}

static void
add_slack(struct slack *slack, const struct slack *other)
{
	for (int i = 0; i < ACCOUNTS; i++) {
		slack->less.of[i] += other->less.of[i];
		slack->more.of[i] += other->more.of[i];
	}
}

/* A slack is what had begun when its operation ended, less what had ended when it began. Counts the loose transfers. */
static size_t
find_slacks(struct bank *bank)
{
	const struct ledger *l = bank->ledger;
	struct slack begun = {0}, ended = {0};
	size_t doubts = 0, open = 0, loose = 0;

	for (size_t i = 0; i < l->history->count; i++) {
		const struct posting *p = l->of_op[i];
		struct slack *own;

		if (p == NULL)
			continue;
		own = &bank->slacks[p - l->postings];
		if (p->asked == &l->history->ops[i]) {
			*own = ended;
			doubts += p->kind == POSTING_IN_DOUBT;
			own->is_loose = (p->kind == POSTING_IN_DOUBT && doubts > DOUBTS_TRIED) ||
					(p->kind == POSTING_DONE && open == OPEN_TRIED);
			open += p->kind == POSTING_DONE && !own->is_loose;
			loose += own->is_loose;
			if (own->is_loose)
				add_transfer(&begun, &p->transfer, 1);
		} else if (p->kind != POSTING_IN_DOUBT) {
			add_slack(own, &begun);
			open -= p->kind == POSTING_DONE && !own->is_loose;
			if (own->is_loose)
				add_transfer(&ended, &p->transfer, -1);
		}
	}
	for (size_t i = 0; i < l->count; i++)
		if (l->postings[i].kind == POSTING_IN_DOUBT)
			add_slack(&bank->slacks[i], &begun);
	return loose;
}

/* Fills in the operations of the search, and counts them. Places are doubled, so that a loose transfer fits into one.
 */
static size_t
translate(const struct bank *bank, struct register_op *ops)
{
	const struct ledger *l = bank->ledger;
	size_t count = 0;

	for (size_t i = 0; i < l->history->count; i++) {
		const struct posting *p = l->of_op[i];
		const struct op *op = &l->history->ops[i];

		if (p == NULL || p->kind == POSTING_ABORTED || p->kind == POSTING_SNAPSHOT)
			continue;
		if (op->type == (bank->slacks[p - l->postings].is_loose ? OP_OK : OP_INVOKE))
			ops[count++] = (struct register_op){.to = (uint32_t)(p - l->postings),
			    .invoked = 2 * i,
			    .completed = p->kind == POSTING_IN_DOUBT ? REGISTER_NEVER : 2 * (size_t)p->asked->pair + 1};
	}
	return count;
}

const struct op *
ledger_check_order(const struct ledger *l, struct named_error *error, size_t *loose)
{
	struct bank bank = {.model = {.step = step, .is_pure = is_pure}, .ledger = l};
	struct register_op *ops = arena_alloc(&bank.arena, (l->count + 1) * sizeof(*ops));
	const struct op *last = NULL;
	struct register_search search;
	struct balances first;
	enum verdict verdict;
	size_t count;

	for (int i = 0; i < ACCOUNTS; i++)
		first.of[i] = ACCOUNTS_BALANCE;
	number_of(&bank, &first); /* REGISTER_INITIAL */
	bank.slacks = arena_zero(&bank.arena, (l->count + 1) * sizeof(*bank.slacks));
	*loose = find_slacks(&bank);
	count = translate(&bank, ops);
	verdict = register_search_model(&search, &bank.model, ops, count, WORK_FIRST + count * WORK_EACH);
	if (verdict != VERDICT_VALID)
		last = l->postings[ops[search.at].to].ended;
	if (verdict == VERDICT_INVALID)
		named_error_tell(l->arena, error, NULL, last,
		    "No order of the operations explains the answer to the %s of process %lld at %.3f s as well as the "
		    "earlier answers.",
		    last->f, (long long)last->process, named_error_seconds(last));
	register_search_free(&search);
	value_table_free(&bank.states);
	arena_free(&bank.arena);
	return verdict == VERDICT_UNKNOWN ? last : NULL;
}
