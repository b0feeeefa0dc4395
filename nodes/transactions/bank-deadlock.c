/*
 * A bank with strict two-phase locking, which lets deadlocks happen and finds them with probes.
 *
 * Account a lives at node a mod n. A client's request is a transaction, and the client's node is
 * its home. A transaction asks all nodes with its accounts for their locks at once, and releases
 * none before it has them all. A lock waits for the conflicting locks that came to its node
 * earlier, and never times out. Requests reach different nodes in different orders, so transactions
 * can wait for each other in a cycle, and each node sees only a part of that cycle. bank-2pc.c
 * prevents that: it refuses a lock whenever waiting might close a cycle.
 *
 * Here a transaction i that has to wait sends a probe along the edges of the wait-for graph.
 * probe(i, j, k) says that i depends on j, which waits for k. If k waits too, it notes dependent_k(i),
 * and passes the probe on, once. If the probe comes back to i, then i is deadlocked, and aborts.
 *
 * Why it works: a probe follows only edges, so it returns only along a cycle. It misses no edge,
 * either. A lock gets all its edges when it arrives, and a probe follows the request for that lock,
 * on the same channel. Probes do not pass transactions that are younger than their initiator. So
 * only the youngest member of a cycle finds it, and the oldest transaction never aborts.
 *
 * Messages, on the channels of channel.h. A transaction is named by [Lamport time, home]:
 *	lock {txn, accounts, exclusive}  from the home; accounts has a bit for each account
 *	grant {txn, money}               to the home, with the node's balances
 *	release {txn, money}             from the home, with what a commit adds to the balances
 *	probe {i, j, k}                  from the node where j waits for k, to the home of k
 *	chase {i, k}                     passes the probe on to each node where k still waits
 *
 * Promises: strict serializability, and no negative balance. Once the network works, every deadlock
 * ends, and its victim gets error 30. A request that has waited longer than STALE_MS for its turn
 * also gets error 30. A snapshot is a read.
 *
 * Assumes: no node is killed. Balances and locks are only in memory, even with --data-dir.
 *
 * The lesson: three transfers each hold one account and wait for the next. Without probes they wait
 * for ever, and so does every later read. With probes one of them aborts, and the others commit:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/deadlock -- --no-probes | grep -o 'operations.*'
 *	operations 4, ok 0, fail 1, info 3
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/deadlock --transcript -q | grep -o 'transfer .*'
 *	transfer {from: 0, to: 1, amount: 1}  transfer_ok ...
 *	transfer {from: 1, to: 2, amount: 2}  transfer_ok ...
 *	transfer {from: 2, to: 0, amount: 3}  error {code: 30, text: "deadlock"} ...
 *
 * Unlike a time-out, a probe does not mistake a long wait for a deadlock:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/long-wait -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Differences from the paper: it only detects deadlocks, so it has no ages and no victims. An abort
 * can break a second cycle that a probe has partly passed, and the victim of that phantom deadlock
 * aborts needlessly. A node runs one transaction at a time, so `dependent` has an entry for each node.
 *
 * Source: Chandy, Misra and Haas, Distributed Deadlock Detection (TOCS 1983), the resource model.
 */
#include <string.h>
#include <sys/param.h>

#include "assertions.h"
#include "branch.h"
#include "clocks.h"
#include "shapes.h"
#include "wire.h"

constexpr int QUEUE_MAX = 256; /* requests that wait for their turn at one node; further ones get error 11 */
constexpr int STALE_MS = 1000; /* a request whose turn comes later gets error 30, since it would hardly end in time */
constexpr int ALL_ACCOUNTS = (1 << BRANCH_ACCOUNTS) - 1;

/* What a client has asked for. */
struct operation {
	enum { TRANSFER, READ, SNAPSHOT } kind;
	struct transfer transfer;
	struct request *request;
	int64_t arrived_ms;
};

/* A vertex of the wait-for graph: a transaction at its home, or one of its locks. */
struct process {
	struct lamport_stamp txn; /* the time is 0 while there is none */
	int64_t *dependent;       /* for each node: the time of its last transaction whose probe came by */
};

struct transaction {
	struct process process;
	struct operation operation;
	bool *awaited;    /* for each node: its grant is missing */
	json_t *balances; /* from the grants */
};

/* A transaction has one lock at a node, for all its accounts there. */
struct lock {
	struct process process;
	int64_t arrival; /* the order of the locks at this node */
	int accounts;    /* a bit for each */
	bool exclusive, granted;
};

struct bank {
	struct channels channels; /* first */
	bool no_probes;

	/* As the keeper of accounts: */
	json_t *balances;   /* money, as in branch.h */
	struct lock *locks; /* for each home */
	int64_t arrivals;

	/* As a home: */
	int64_t clock;
	struct transaction running;
	struct operation queue[QUEUE_MAX];
	size_t queued;
	int64_t deadlocks;
};

/* ---- messages --------------------------------------------------------------- */

/* The members of all messages between nodes. */
struct body {
	struct lamport_stamp txn, i, j, k;
	int accounts;
	bool exclusive;
	json_t *money;
};

static const struct wire_member stamp_members[] = {
    {WIRE_NUMBER(struct lamport_stamp, time), .min = 1},
    {WIRE_NODE(struct lamport_stamp, node)},
    {},
};

static const struct wire_member lock_members[] = {
    {WIRE_TUPLE(struct body, txn, stamp_members)},
    {WIRE_NUMBER(struct body, accounts), .max = ALL_ACCOUNTS},
    {WIRE_FLAG(struct body, exclusive)},
    {},
};

static const struct wire_member money_members[] = {
    {WIRE_TUPLE(struct body, txn, stamp_members)},
    {WIRE_OBJECT(struct body, money)},
    {},
};

static const struct wire_member probe_members[] = {
    {WIRE_TUPLE(struct body, i, stamp_members)},
    {WIRE_TUPLE(struct body, j, stamp_members)},
    {WIRE_TUPLE(struct body, k, stamp_members)},
    {},
};

static const struct wire_member chase_members[] = {
    {WIRE_TUPLE(struct body, i, stamp_members)},
    {WIRE_TUPLE(struct body, k, stamp_members)},
    {},
};

typedef void body_fn(struct node *, int from, const struct body *);
static body_fn on_lock, on_grant, on_release, on_probe, on_chase;

enum body_type { LOCK, GRANT, RELEASE, PROBE, CHASE };

static const struct type {
	struct wire_type wire;
	body_fn *handle;
} types[] = {
    [LOCK] = {{"lock", lock_members}, on_lock},
    [GRANT] = {{"grant", money_members}, on_grant},
    [RELEASE] = {{"release", money_members}, on_release},
    [PROBE] = {{"probe", probe_members}, on_probe},
    [CHASE] = {{"chase", chase_members}, on_chase},
};

/* Sends a message on the channel to a node, which may be this one. */
static void
tell(struct node *n, int to, enum body_type type, struct body body)
{
	channel_send(n, to, wire_message(n, &types[type].wire, &body));
}

/* Hands a message from a channel to its handler, unless it is malformed. */
static void
deliver(struct node *n, int from, json_t *message)
{
	struct body body = {};
	const struct type *type = WIRE_READ(n, types, message, &body);

	if (type != NULL)
		type->handle(n, from, &body);
}

/* ---- the wait-for graph ----------------------------------------------------- */

static bool
is_same(struct lamport_stamp a, struct lamport_stamp b)
{
	return a.time == b.time && a.node == b.node;
}

static bool
exists(const struct process *process)
{
	return process->txn.time != 0;
}

/* Removes a process from the graph. Nothing depends on the next one in its place. */
static void
end_process(struct node *n, struct process *process)
{
	process->txn.time = 0;
	memset(process->dependent, 0, (size_t)node_count(n) * sizeof(*process->dependent));
}

/* Sets dependent_k(i). Returns false if it was set already, or if i has ended. */
static bool
note_dependent(struct process *k, struct lamport_stamp i)
{
	if (k->dependent[i.node] >= i.time)
		return false;
	k->dependent[i.node] = i.time;
	return true;
}

/* An edge: j waits for an earlier lock k on one of its accounts, unless both only read. */
static bool
waits_for(const struct lock *j, const struct lock *k)
{
	if (!exists(&j->process) || !exists(&k->process) || k->arrival >= j->arrival)
		return false;
	return (j->accounts & k->accounts) != 0 && (j->exclusive || k->exclusive);
}

/* Sends the probe of i along the edges of lock j, except to transactions that are younger than i. */
static void
send_probes(struct node *n, struct lamport_stamp i, const struct lock *j)
{
	struct bank *bank = node_state(n);

	for (int home = 0; home < node_count(n); home++) {
		struct lock *k = &bank->locks[home];

		if (!waits_for(j, k) || lamport_before(i, k->process.txn))
			continue;
		if (note_dependent(&k->process, i))
			tell(n, home, PROBE, (struct body){.i = i, .j = j->process.txn, .k = k->process.txn});
	}
}

/* ---- locks ------------------------------------------------------------------ */

/* Grants a lock if it waits for no other one. */
static void
try_grant(struct node *n, struct lock *lock)
{
	struct bank *bank = node_state(n);
	json_auto_t *balances = NULL;

	if (!exists(&lock->process) || lock->granted)
		return;
	for (int home = 0; home < node_count(n); home++)
		if (waits_for(lock, &bank->locks[home]))
			return;
	lock->granted = true;
	balances = json_copy(bank->balances);
	tell(n, lock->process.txn.node, GRANT, (struct body){.txn = lock->process.txn, .money = balances});
}

/* Puts a lock behind all others. If it has to wait, its transaction initiates a probe. */
static void
on_lock(struct node *n, int from, const struct body *m)
{
	struct bank *bank = node_state(n);
	struct lock *lock = &bank->locks[from];

	node_assert(n, !exists(&lock->process), "a home releases its lock before it asks for the next");
	bank->clock = MAX(bank->clock, m->txn.time);
	lock->process.txn = m->txn;
	lock->arrival = ++bank->arrivals;
	lock->accounts = m->accounts;
	lock->exclusive = m->exclusive;
	lock->granted = false;
	try_grant(n, lock);
	if (!bank->no_probes)
		send_probes(n, m->txn, lock);
}

/* Applies what a transaction has written, removes its lock, and lets the next ones in. */
static void
on_release(struct node *n, int from, const struct body *m)
{
	struct bank *bank = node_state(n);
	struct lock *lock = &bank->locks[from];

	if (json_object_size(m->money) > 0)
		node_assert(n, lock->granted && lock->exclusive, "only the holder of an exclusive lock writes");
	branch_add(bank->balances, m->money);
	end_process(n, &lock->process);
	for (int home = 0; home < node_count(n); home++)
		try_grant(n, &bank->locks[home]);
}

/* ---- transactions ----------------------------------------------------------- */

/* Returns the accounts that an operation needs at one node, as bits. */
static int
accounts_at(struct node *n, const struct operation *op, int node)
{
	int accounts = 0;

	for (int a = 0; a < BRANCH_ACCOUNTS; a++) {
		bool is_needed = op->kind != TRANSFER || a == op->transfer.from || a == op->transfer.to;

		if (is_needed && branch_of(n, a) == node)
			accounts |= 1 << a;
	}
	return accounts;
}

/* The growing phase: asks for all locks. */
static void
begin(struct node *n, struct operation op)
{
	struct bank *bank = node_state(n);
	struct transaction *t = &bank->running;
	struct body lock = {.exclusive = op.kind == TRANSFER};

	lock.txn = (struct lamport_stamp){.time = ++bank->clock, .node = node_index(n)};
	t->process.txn = lock.txn;
	t->operation = op;
	json_object_clear(t->balances);
	for (int node = 0; node < node_count(n); node++) {
		lock.accounts = accounts_at(n, &op, node);
		t->awaited[node] = lock.accounts != 0;
		if (t->awaited[node])
			tell(n, node, LOCK, lock);
	}
}

/* Unless a transaction is running, begins the oldest operation that is not stale. */
static void
begin_next(struct node *n)
{
	struct bank *bank = node_state(n);

	while (!exists(&bank->running.process) && bank->queued > 0) {
		struct operation op = bank->queue[0];

		bank->queued--;
		memmove(bank->queue, bank->queue + 1, bank->queued * sizeof(op));
		if (node_now_ms(n) - op.arrived_ms > STALE_MS)
			request_error(op.request, ERROR_TXN_CONFLICT, "earlier transactions took too long");
		else
			begin(n, op);
	}
}

/* The shrinking phase: releases all locks, and commits `transfer` with them unless it is NULL. Steals the reply. */
static void
finish(struct node *n, const struct transfer *transfer, json_t *reply)
{
	struct bank *bank = node_state(n);
	struct transaction *t = &bank->running;

	for (int node = 0; node < node_count(n); node++) {
		json_auto_t *money = json_object();

		if (transfer != NULL && branch_of(n, transfer->from) == node)
			json_object_update_new(money, branch_money(transfer->from, -transfer->amount));
		if (transfer != NULL && branch_of(n, transfer->to) == node)
			json_object_update_new(money, branch_money(transfer->to, transfer->amount));
		if (accounts_at(n, &t->operation, node) != 0)
			tell(n, node, RELEASE, (struct body){.txn = t->process.txn, .money = money});
		t->awaited[node] = false;
	}
	request_reply(t->operation.request, reply);
	end_process(n, &t->process);
	begin_next(n);
}

/* Carries out a transaction that has all its locks. */
static void
execute(struct node *n, const struct transaction *t)
{
	const struct transfer *transfer = &t->operation.transfer;
	json_auto_t *balances = json_copy(t->balances);
	json_auto_t *debit = branch_money(transfer->from, -transfer->amount);

	if (t->operation.kind == READ)
		finish(n, NULL, json_pack("{s:s, s:O}", "type", "read_ok", "value", balances));
	else if (t->operation.kind == SNAPSHOT)
		finish(n, NULL, json_pack("{s:s, s:O, s:{}}", "type", "snapshot_ok", "value", balances, "under_way"));
	else if (branch_fits_into(balances, debit, 0, INT64_MAX))
		finish(n, transfer, json_pack("{s:s}", "type", "transfer_ok"));
	else
		finish(n, NULL, node_error_body(ERROR_PRECONDITION_FAILED, "the payer has too little"));
}

/* Counts a grant, unless its transaction has aborted meanwhile. */
static void
on_grant(struct node *n, int from, const struct body *m)
{
	struct bank *bank = node_state(n);
	struct transaction *t = &bank->running;

	if (!is_same(m->txn, t->process.txn))
		return;
	json_object_update(t->balances, m->money);
	t->awaited[from] = false;
	for (int node = 0; node < node_count(n); node++)
		if (t->awaited[node])
			return;
	execute(n, t);
}

/* ---- probes ----------------------------------------------------------------- */

/* At the home of k: drops the probe if k has ended, declares a deadlock if k is i, and else passes it on. */
static void
on_probe(struct node *n, int, const struct body *m)
{
	struct bank *bank = node_state(n);
	struct transaction *k = &bank->running;

	if (!is_same(m->k, k->process.txn) || !note_dependent(&k->process, m->i))
		return;
	if (is_same(m->k, m->i)) {
		node_assert(n, lamport_before(m->j, k->process.txn), "an older transaction waits for the victim");
		bank->deadlocks++;
		finish(n, NULL, node_error_body(ERROR_TXN_CONFLICT, "deadlock"));
		return;
	}
	for (int node = 0; node < node_count(n); node++)
		if (k->awaited[node])
			tell(n, node, CHASE, (struct body){.i = m->i, .k = m->k});
}

/* At a lock of k: only this node knows which transactions it waits for. */
static void
on_chase(struct node *n, int from, const struct body *m)
{
	struct bank *bank = node_state(n);

	node_assert(n, is_same(m->k, bank->locks[from].process.txn), "a probe arrives between a lock and its release");
	send_probes(n, m->i, &bank->locks[from]);
}

/* ---- clients ---------------------------------------------------------------- */

/* Lets a client's operation wait for its turn. */
static void
submit(struct node *n, const struct message *m, struct operation op)
{
	struct bank *bank = node_state(n);

	if (bank->queued == QUEUE_MAX) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "too many requests wait");
		return;
	}
	op.request = node_defer(n, m);
	op.arrived_ms = node_now_ms(n);
	bank->queue[bank->queued++] = op;
	begin_next(n);
	channel_step(n);
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	struct operation op = {.kind = TRANSFER};

	if (branch_transfer(n, m, &op.transfer))
		submit(n, m, op);
}

static void
handle_read(struct node *n, const struct message *m)
{
	submit(n, m, (struct operation){.kind = READ});
}

static void
handle_snapshot(struct node *n, const struct message *m)
{
	submit(n, m, (struct operation){.kind = SNAPSHOT});
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct bank *bank = node_state(n);

	bank->balances = node_keep(n, branch_opening_balances(n));
	bank->locks = node_array(n, sizeof(*bank->locks));
	for (int home = 0; home < node_count(n); home++)
		bank->locks[home].process.dependent = node_array(n, sizeof(int64_t));
	bank->running.process.dependent = node_array(n, sizeof(int64_t));
	bank->running.awaited = node_array(n, sizeof(bool));
	bank->running.balances = node_keep(n, json_object());
	channel_start(n, json_object(), deliver);
}

/* Returns a row for a lock, with its edges. Transactions are shown by their homes. */
static json_t *
describe_lock(struct node *n, const struct lock *lock)
{
	const struct bank *bank = node_state(n);
	json_t *accounts = json_array();
	json_t *edges = json_array();

	for (int a = 0; a < BRANCH_ACCOUNTS; a++)
		if (lock->accounts & 1 << a)
			json_array_append_new(accounts, json_integer(a));
	for (int home = 0; home < node_count(n); home++)
		if (waits_for(lock, &bank->locks[home]))
			json_array_append_new(edges, shape_node(n, home));
	return json_pack("{s:o, s:s, s:o, s:o}", "of", shape_node(n, lock->process.txn.node), "mode",
	    lock->exclusive ? "write" : "read", "accounts", accounts, "waits_for", edges);
}

static json_t *
describe(struct node *n)
{
	const struct bank *bank = node_state(n);
	const struct transaction *t = &bank->running;
	json_t *locks = json_array();

	for (int home = 0; home < node_count(n); home++)
		if (exists(&bank->locks[home].process))
			json_array_append_new(locks, describe_lock(n, &bank->locks[home]));
	return json_pack("{s:s, s:o, s:o, s:o, s:o, s:I}", "role", exists(&t->process) ? "waiting" : "idle", "balances",
	    json_copy(bank->balances), "locks", locks, "waits_at", shape_nodes(n, t->awaited), "dependent",
	    shape_vector(n, t->process.dependent), "deadlocks", (json_int_t)bank->deadlocks);
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"snapshot", handle_snapshot},
    CHANNEL_ROUTES,
    {},
};

static const struct option_spec options[] = {
    {.name = "no-probes",
	.help = "do not look for deadlocks, so that the first one lasts for ever",
	.type = OPTION_FLAG,
	.offset = offsetof(struct bank, no_probes)},
    {},
};

const struct program bank_deadlock_program = {
    .name = "bank-deadlock",
    .summary = "bank with two-phase locking: probes along the wait-for graph find deadlocks",
    .state_size = sizeof(struct bank),
    .start = start,
    .stop = channel_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("bank-deadlock", .durable_sibling = "bank-2pc"),
};
