/*
 * A bank with two-phase commit. The node that a client asks is the coordinator. It
 * asks the accounts' nodes to prepare: they lock, and vote. If all vote yes it commits,
 * otherwise it aborts. A read locks all accounts in the same way, but shares its locks.
 *
 * Why it works: a yes is a promise that the change can be made, and the lock keeps it
 * true. Only the coordinator decides, once, so all participants do the same. Every
 * transaction holds all its locks at the moment of its decision, so the order of the
 * decisions is a serial order.
 *
 * A participant that has voted yes cannot know the decision, so it keeps its locks
 * for as long as the coordinator is away. A restarted coordinator aborts whatever it
 * had not decided. Channels store votes and decisions, and deliver them in order.
 *
 * Messages on the channels, each with the "id" of its transaction:
 *
 *	prepare	{"began", "change": money}	lock these accounts; a read changes each by 0
 *	vote	{"no", "balances"}		"no" is 0 for yes, or else an error code
 *	commit	{"money"}			add the change to the balances, and unlock; a read has no money
 *	abort	{}				unlock
 *
 * Promises: strictly serializable transfers and reads, and no negative balance, while
 * all nodes concerned answer. There is no deadlock (account_locks.h).
 *
 * Kills: with --data-dir the promises hold. Without it, nodes must not be restarted.
 *
 * Assumes: all nodes were given the same list of nodes, in the same order.
 *
 * Source: Gray, Notes on Data Base Operating Systems (1978).
 */
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "account_locks.h"
#include "branch.h"
#include "memory.h"

constexpr int VOTES_MS = 3000;    /* a coordinator waits so long */
constexpr int TICK_MS = 250;      /* how often a coordinator looks for votes that are overdue */
constexpr int BACKLOG_MAX = 1000; /* messages that a participant has not acknowledged; beyond, clients get error 11 */

/* Any vote but yes is the error that the client gets. */
enum vote {
	VOTE_YES = 0,
	VOTE_LOCKED = ERROR_TXN_CONFLICT,
	VOTE_TOO_LITTLE = ERROR_PRECONDITION_FAILED,
};

struct participant {
	int node;
	json_t *change; /* money, for the accounts of that node */
};

/* What a coordinator knows of a transaction, until it decides. */
struct transaction {
	TAILQ_ENTRY(transaction) entry;
	char *id;
	enum { TRANSFER, READ } kind;
	struct participant participants[BRANCH_ACCOUNTS];
	int participant_count;
	int yes_voters[BRANCH_ACCOUNTS]; /* nodes, in the order of their votes */
	int yes_count;
	int64_t deadline_ms; /* for the votes */
	json_t *balances;    /* money: those of all voters; a read returns them */
};

TAILQ_HEAD(transactions, transaction);

/* Both lists are in the order of arrival. */
struct bank {
	struct branch branch;          /* first */
	struct account_locks locks;    /* as a participant */
	struct transactions undecided; /* as a coordinator */
};

static struct transaction *find_transaction(struct bank *, const char *id);
static void remove_transaction(struct bank *, struct transaction *);
static bool awaits_vote(struct transaction *, int node);

/* ---- the coordinator: collect the votes, decide, tell the participants ------------- */

/* Phase 1: asks each participant to prepare. Gray calls this message REQUEST_COMMIT, and a yes AGREE. */
static void
request_votes(struct node *n, const struct transaction *txn)
{
	for (int i = 0; i < txn->participant_count; i++) {
		const struct participant *participant = &txn->participants[i];

		channel_send(n, participant->node,
		    json_pack("{s:s, s:s, s:I, s:O}", "type", "prepare", "id", txn->id, "began",
			(json_int_t)node_wall_ms(n), "change", participant->change));
	}
	channel_step(n);
}

/*
 * Phase 2, if all have voted yes. Gray's coordinator forces the decision to its log, and repeats it until each
 * participant has acknowledged it. The channels do both: they store a message before they send it, and repeat it.
 */
static void
commit(struct node *n, struct transaction *txn)
{
	assert(txn->yes_count == txn->participant_count);
	for (int i = 0; i < txn->participant_count; i++) {
		const struct participant *participant = &txn->participants[i];
		json_t *message = json_pack("{s:s, s:s}", "type", "commit", "id", txn->id);

		if (txn->kind == TRANSFER)
			json_object_set(message, "money", participant->change);
		channel_send(n, participant->node, message);
	}
	if (txn->kind == TRANSFER)
		branch_reply(n, txn->id, json_pack("{s:s}", "type", "transfer_ok"));
	else
		branch_reply(n, txn->id, json_pack("{s:s, s:O}", "type", "read_ok", "value", txn->balances));
	remove_transaction(node_state(n), txn);
}

static void
send_abort(struct node *n, int participant, const char *id)
{
	channel_send(n, participant, json_pack("{s:s, s:s}", "type", "abort", "id", id));
}

/* Phase 2 in every other case. */
static void
abort_transaction(struct node *n, struct transaction *txn, enum error code, const char *why)
{
	for (int i = 0; i < txn->participant_count; i++)
		send_abort(n, txn->participants[i].node, txn->id);
	branch_error(n, txn->id, code, why);
	remove_transaction(node_state(n), txn);
}

static void
count_yes(struct node *n, struct transaction *txn, int voter, json_t *balances)
{
	assert(txn->yes_count < txn->participant_count);
	txn->yes_voters[txn->yes_count] = voter;
	txn->yes_count++;
	if (txn->kind == READ)
		branch_add(txn->balances, balances);
	if (txn->yes_count == txn->participant_count)
		commit(n, txn);
}

/* The decision: the last yes commits, and the first no aborts. */
static void
handle_vote(struct node *n, int from, const char *id, json_t *message)
{
	struct transaction *txn = find_transaction(node_state(n), id);
	json_t *balances = NULL;
	int vote;

	if (txn == NULL) /* aborted already */
		return;
	if (!awaits_vote(txn, from) || json_unpack(message, "{s:i, s?o}", "no", &vote, "balances", &balances) == -1)
		return;
	if (vote == VOTE_YES)
		count_yes(n, txn, from, balances);
	else if (vote == VOTE_LOCKED)
		abort_transaction(n, txn, ERROR_TXN_CONFLICT, "another transaction has a lock");
	else
		abort_transaction(n, txn, ERROR_PRECONDITION_FAILED, "too little money");
}

/* Until it has decided, the coordinator may always abort. */
static void
abort_overdue(struct node *n, void *)
{
	struct bank *bank = node_state(n);
	struct transaction *txn, *next;
	bool has_aborted = false;

	TAILQ_FOREACH_SAFE (txn, &bank->undecided, entry, next)
		if (txn->deadline_ms <= node_now_ms(n)) {
			abort_transaction(n, txn, ERROR_TEMPORARILY_UNAVAILABLE, "a participant did not vote in time");
			has_aborted = true;
		}
	if (has_aborted)
		channel_step(n);
}

/* ---- the participant: lock, vote, obey --------------------------------------------- */

static void
send_vote(struct node *n, struct account_lock *lock, enum vote vote)
{
	json_t *balances = json_copy(branch_part(n, "balances"));

	assert(!lock->has_voted);
	lock->has_voted = true;
	channel_send(n, lock->coordinator,
	    json_pack("{s:s, s:s, s:i, s:o*}", "type", "vote", "id", lock->id, "no", (int)vote, "balances", balances));
}

/* Votes, unless the transaction may still wait for an older one. */
static void
try_to_vote(struct node *n, struct account_lock *lock)
{
	struct bank *bank = node_state(n);
	enum account_lock_answer answer = account_lock_try(&bank->locks, lock, node_wall_ms(n));

	if (answer == ACCOUNT_LOCK_WAITS)
		return;
	if (answer == ACCOUNT_LOCK_REFUSED)
		send_vote(n, lock, VOTE_LOCKED);
	else if (branch_fits(n, lock->change, 0, INT64_MAX))
		send_vote(n, lock, VOTE_YES);
	else
		send_vote(n, lock, VOTE_TOO_LITTLE);
}

/* Called whenever a lock has come or gone. */
static void
cast_votes(struct node *n)
{
	struct bank *bank = node_state(n);
	struct account_lock *lock;

	TAILQ_FOREACH (lock, &bank->locks, entry)
		if (!lock->has_voted)
			try_to_vote(n, lock);
}

static void
handle_prepare(struct node *n, int from, const char *id, json_t *message)
{
	struct bank *bank = node_state(n);
	json_int_t began_ms;
	json_t *change;

	if (json_unpack(message, "{s:I, s:o}", "began", &began_ms, "change", &change) == -1)
		return;
	if (account_lock_find(&bank->locks, id) == NULL)
		account_lock_add(&bank->locks, id, from, began_ms, change);
	cast_votes(n);
}

/* The commit repeats the change as "money", so that snapshots see it in flight. */
static void
handle_commit(struct node *n, int, const char *id, json_t *message)
{
	struct bank *bank = node_state(n);
	struct account_lock *lock = account_lock_find(&bank->locks, id);

	if (lock != NULL) {
		branch_add(branch_part(n, "balances"), json_object_get(message, "money"));
		account_lock_remove(&bank->locks, lock);
	}
	cast_votes(n);
}

static void
handle_abort(struct node *n, int, const char *id, json_t *)
{
	struct bank *bank = node_state(n);
	struct account_lock *lock = account_lock_find(&bank->locks, id);

	if (lock != NULL)
		account_lock_remove(&bank->locks, lock);
	cast_votes(n);
}

/* ---- the coordinator's list of transactions ---------------------------------------- */

/* Returns a transaction without an id and without participants, at the end of the undecided ones. */
static struct transaction *
add_transaction(struct bank *bank)
{
	struct transaction *txn = memory_zero(sizeof(*txn));

	txn->balances = json_object();
	TAILQ_INSERT_TAIL(&bank->undecided, txn, entry);
	return txn;
}

static void
remove_transaction(struct bank *bank, struct transaction *txn)
{
	TAILQ_REMOVE(&bank->undecided, txn, entry);
	for (int i = 0; i < txn->participant_count; i++)
		json_decref(txn->participants[i].change);
	json_decref(txn->balances);
	free(txn->id);
	free(txn);
}

static struct transaction *
find_transaction(struct bank *bank, const char *id)
{
	struct transaction *txn;

	TAILQ_FOREACH (txn, &bank->undecided, entry)
		if (strcmp(txn->id, id) == 0)
			return txn;
	return NULL;
}

static struct participant *
find_participant(struct transaction *txn, int node)
{
	for (int i = 0; i < txn->participant_count; i++)
		if (txn->participants[i].node == node)
			return &txn->participants[i];
	return NULL;
}

/* Makes the account's node a participant, and adds the amount to its change. */
static void
add_account(struct node *n, struct transaction *txn, int account, int amount)
{
	int node = branch_of(n, account);
	struct participant *participant = find_participant(txn, node);
	json_t *change = branch_money(account, amount);

	if (participant == NULL) {
		assert(txn->participant_count < BRANCH_ACCOUNTS);
		participant = &txn->participants[txn->participant_count];
		participant->node = node;
		txn->participant_count++;
	}
	branch_add(change, participant->change);
	json_decref(participant->change);
	participant->change = change;
}

static bool
awaits_vote(struct transaction *txn, int node)
{
	for (int i = 0; i < txn->yes_count; i++)
		if (txn->yes_voters[i] == node)
			return false;
	return find_participant(txn, node) != NULL;
}

/* ---- the coordinator: clients ------------------------------------------------------ */

/* Returns the first participant whose channel is too full for more work, or -1. */
static int
find_congested(struct node *n, const struct transaction *txn)
{
	size_t backlog_max = node_limit(n, "backlog", BACKLOG_MAX, 8);

	for (int i = 0; i < txn->participant_count; i++)
		if (channel_backlog(n, txn->participants[i].node) >= backlog_max)
			return txn->participants[i].node;
	return -1;
}

/* Gives the transaction an id and asks its participants to prepare, or refuses it. */
static void
begin(struct node *n, const struct message *m, struct transaction *txn)
{
	int congested = find_congested(n, txn);
	json_auto_t *id = NULL;

	if (congested != -1) {
		node_error(
		    n, m, ERROR_TEMPORARILY_UNAVAILABLE, "%s has not answered for long", node_peer(n, congested));
		remove_transaction(node_state(n), txn);
		return;
	}
	id = branch_new_id(n);
	branch_defer(n, m, id);
	txn->id = memory_copy(json_string_value(id), json_string_length(id));
	txn->deadline_ms = node_now_ms(n) + VOTES_MS;
	request_votes(n, txn);
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	struct transaction *txn;
	struct transfer transfer;

	if (!branch_transfer(n, m, &transfer))
		return;
	txn = add_transaction(node_state(n));
	txn->kind = TRANSFER;
	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		if (account == transfer.from)
			add_account(n, txn, account, -transfer.amount);
		else if (account == transfer.to)
			add_account(n, txn, account, transfer.amount);
	begin(n, m, txn);
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct transaction *txn = add_transaction(node_state(n));

	txn->kind = READ;
	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		add_account(n, txn, account, 0);
	begin(n, m, txn);
}

/* ---- the stored state, and recovery ------------------------------------------------ */

/*
 * Every step stores two parts beside the balances:
 *
 *	"locks"	{id: {"coordinator": node, "began", "change": money, "voted": true if it has}, ...}
 *	"open"	{id: {"changes": {node: money}, "votes": {node: true}, "until", "read": money if it is one}, ...}
 */

static json_t *
encode_lock(struct node *n, const struct account_lock *lock)
{
	json_t *encoded = json_pack("{s:s, s:I, s:O}", "coordinator", node_peer(n, lock->coordinator), "began",
	    (json_int_t)lock->began_ms, "change", lock->change);

	if (lock->has_voted)
		json_object_set_new(encoded, "voted", json_true());
	return encoded;
}

static json_t *
encode_transaction(struct node *n, const struct transaction *txn)
{
	json_t *changes = json_object();
	json_t *votes = json_object();
	json_t *encoded;

	for (int i = 0; i < txn->participant_count; i++)
		json_object_set(changes, node_peer(n, txn->participants[i].node), txn->participants[i].change);
	for (int i = 0; i < txn->yes_count; i++)
		json_object_set_new(votes, node_peer(n, txn->yes_voters[i]), json_true());
	encoded =
	    json_pack("{s:o, s:o, s:I}", "changes", changes, "votes", votes, "until", (json_int_t)txn->deadline_ms);
	if (txn->kind == READ)
		json_object_set(encoded, "read", txn->balances);
	return encoded;
}

static json_t *
save(struct node *n)
{
	struct bank *bank = node_state(n);
	const struct transaction *txn;
	const struct account_lock *lock;
	json_t *locks = json_object();
	json_t *open = json_object();

	TAILQ_FOREACH (lock, &bank->locks, entry)
		json_object_set_new(locks, lock->id, encode_lock(n, lock));
	TAILQ_FOREACH (txn, &bank->undecided, entry)
		json_object_set_new(open, txn->id, encode_transaction(n, txn));
	return json_pack("{s:o, s:o}", "locks", locks, "open", open);
}

/* A participant that starts again keeps its locks: it may have promised to commit. */
static bool
recover_lock(struct node *n, const char *id, json_t *stored)
{
	struct bank *bank = node_state(n);
	const char *coordinator_id;
	json_int_t began_ms;
	json_t *change;
	struct account_lock *lock;
	int coordinator;

	if (json_unpack(
		stored, "{s:s, s:I, s:o}", "coordinator", &coordinator_id, "began", &began_ms, "change", &change) == -1)
		return false;
	coordinator = node_find(n, coordinator_id);
	if (coordinator == -1)
		return false;
	lock = account_lock_add(&bank->locks, id, coordinator, began_ms, change);
	lock->has_voted = json_object_get(stored, "voted") != NULL;
	return true;
}

/* A coordinator that starts again aborts what it had not decided: it has lost the client. */
static void
recover_transaction(struct node *n, const char *id, json_t *stored)
{
	json_t *changes = json_object_get(stored, "changes");

	for (int i = 0; i < node_count(n); i++)
		if (json_object_get(changes, node_peer(n, i)) != NULL)
			send_abort(n, i, id);
}

static void
recover(struct node *n)
{
	json_t *locks = branch_part(n, "locks");
	json_t *open = branch_part(n, "open");
	json_t *stored;
	const char *id;

	json_object_foreach (locks, id, stored)
		if (!recover_lock(n, id, stored)) {
			node_fail(n, "the stored lock of %s is of no known form", id);
			return;
		}
	json_object_foreach (open, id, stored)
		recover_transaction(n, id, stored);
	if (json_object_size(open) > 0)
		channel_step(n);
}

/* ---- the program ------------------------------------------------------------------- */

static const struct branch_route steps[] = {
    {"prepare", handle_prepare},
    {"vote", handle_vote},
    {"commit", handle_commit},
    {"abort", handle_abort},
    {},
};

static void
start(struct node *n)
{
	struct bank *bank = node_state(n);

	TAILQ_INIT(&bank->locks);
	TAILQ_INIT(&bank->undecided);
	branch_start(n, save(n), steps);
	branch_save_with(n, save);
	recover(n);
	node_every(n, TICK_MS, abort_overdue, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct bank *bank = node_state(n);
	struct transaction *txn, *next_txn;
	struct account_lock *lock, *next_lock;

	TAILQ_FOREACH_SAFE (lock, &bank->locks, entry, next_lock)
		account_lock_remove(&bank->locks, lock);
	TAILQ_FOREACH_SAFE (txn, &bank->undecided, entry, next_txn)
		remove_transaction(bank, txn);
	branch_stop(n);
}

/* A participant that has voted keeps its locks until it hears the decision. */
static const char *
role_of(const struct bank *bank)
{
	const struct account_lock *lock;

	if (!TAILQ_EMPTY(&bank->undecided))
		return "coordinator";
	TAILQ_FOREACH (lock, &bank->locks, entry)
		if (lock->has_voted)
			return "voted";
	return TAILQ_EMPTY(&bank->locks) ? "idle" : "participant";
}

/* No lock and no transaction is left out, because examples/specs/TwoPhaseCommitTrace.tla reads them all. */
static json_t *
describe(struct node *n)
{
	json_t *description = branch_describe(n), *row;
	const char *id;

	json_object_set_new(description, "role", json_string(role_of(node_state(n))));
	json_object_foreach (json_object_get(description, "locks"), id, row)
		json_object_del(row, "began");
	json_object_foreach (json_object_get(description, "open"), id, row) {
		json_object_del(row, "until");
		json_object_del(row, "read");
	}
	return description;
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    BRANCH_ROUTES,
    {},
};

const struct program bank_2pc_program = {
    .name = "bank-2pc",
    .summary = "transfers and reads with locks and two-phase commit",
    .state_size = sizeof(struct bank),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("bank-2pc"),
};
