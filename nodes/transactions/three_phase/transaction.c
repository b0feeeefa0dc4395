/* The transactions that a node takes part in: their processes, their locks and their timers. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"
#include "three_phase_internal.h"

static bool
needs_account(const struct work *work, int account)
{
	return work->is_read || account == work->transfer.from || account == work->transfer.to;
}

static int
amount_for(const struct work *work, int account)
{
	if (work->is_read)
		return 0;
	return account == work->transfer.from ? -work->transfer.amount : work->transfer.amount;
}

int
three_phase_rank(const struct transaction *txn, int node)
{
	for (int rank = 0; rank < txn->count; rank++)
		if (txn->processes[rank].node == node)
			return rank;
	return -1;
}

static void
add_process(struct transaction *txn, int node)
{
	if (three_phase_rank(txn, node) != -1)
		return;
	assert(txn->count < PROCESSES_MAX);
	txn->processes[txn->count].node = node;
	txn->count++;
}

/* Every process works out the same list. */
static void
list_processes(struct transaction *txn)
{
	add_process(txn, txn->id.home);
	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		if (needs_account(&txn->work, account))
			add_process(txn, branch_of(txn->site->node, account));
}

/* A home without any of the accounts has an empty lock, and votes like the others. */
static void
add_lock(struct transaction *txn)
{
	struct node *n = txn->site->node;
	json_auto_t *change = json_object();
	char name[48];

	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		if (needs_account(&txn->work, account) && branch_of(n, account) == node_index(n))
			json_object_update_new(change, branch_money(account, amount_for(&txn->work, account)));
	snprintf(name, sizeof(name), "%d %" PRId64, txn->id.home, txn->id.number);
	txn->lock = account_lock_add(&txn->site->locks, name, txn->id.home, txn->work.began_ms, change);
}

struct transaction *
three_phase_add(struct three_phase *site, struct transaction_id id, const struct work *work)
{
	struct transaction *txn = memory_alloc(sizeof(*txn));

	*txn = (struct transaction){.site = site, .id = id, .work = *work, .state = NOT_VOTED, .coordinator = HOME};
	list_processes(txn);
	txn->self = three_phase_rank(txn, node_index(site->node));
	if (txn->self == -1) {
		free(txn);
		return NULL;
	}
	add_lock(txn);
	TAILQ_INSERT_TAIL(&site->transactions, txn, entry);
	site->open++;
	return txn;
}

struct transaction *
three_phase_find(const struct three_phase *site, struct transaction_id id)
{
	struct transaction *txn;

	TAILQ_FOREACH (txn, &site->transactions, entry)
		if (txn->id.home == id.home && txn->id.number == id.number)
			return txn;
	return NULL;
}

void
three_phase_unlock(struct transaction *txn)
{
	if (txn->lock != NULL)
		account_lock_remove(&txn->site->locks, txn->lock);
	txn->lock = NULL;
}

void
three_phase_remove(struct transaction *txn)
{
	struct three_phase *site = txn->site;

	three_phase_unlock(txn);
	node_cancel(site->node, txn->timer);
	TAILQ_REMOVE(&site->transactions, txn, entry);
	site->open--;
	json_decref(txn->balances);
	free(txn);
}

bool
three_phase_has_room(const struct three_phase *site)
{
	size_t share = node_limit(site->node, "open transactions", THREE_PHASE_OPEN_MAX, 6);

	return site->open < share * (size_t)node_count(site->node);
}

/*
 * A node that has just started holds back its messages to silent peers (node_send()). It would take them for failed, so
 * its participants call no election before that is over.
 */
void
three_phase_set_timer(struct transaction *txn, int delays, timer_fn *expired)
{
	struct three_phase *site = txn->site;
	int64_t wait_ms = delays * site->options.delay_ms;

	if (txn->coordinator != txn->self)
		wait_ms = MAX(wait_ms, site->started_ms + NODE_STARTUP_MS - node_now_ms(site->node));
	node_cancel(site->node, txn->timer);
	txn->timer = node_after(site->node, wait_ms, expired, txn, NULL);
}
