/*
 * A bank that works in memory, and survives kills by coordinated checkpoints and rollback recovery.
 *
 * Account a lives at node a mod n, its branch. The payer's branch debits the payer, and sends a
 * credit to the payee's branch until it gets a receipt. A killed branch goes back to its last
 * checkpoint, and so undoes the messages that it has sent since. If the receiver still remembers such
 * a message, the message is an orphan. An orphan credit creates money. An orphan receipt loses money,
 * because nobody repeats the credit.
 *
 * So credits and receipts carry increasing labels, and there are two kinds of round, each in two
 * phases:
 *
 * - A branch takes a tentative checkpoint. Its cohorts are the branches from which it has received
 *   messages since its previous checkpoint, and it tells each cohort the last label that it received
 *   from it. A cohort whose own checkpoint lacks that message joins the round, and does the same. If
 *   all are willing, the checkpoints become permanent. Otherwise they are undone.
 * - A restarted branch tells the others the last labels that it has sent according to its checkpoint.
 *   A branch that has received a later one joins the round, and does the same. If all are willing,
 *   the branches that have joined roll back.
 *
 * Why it works: a member of a round sends no labelled message until the decision. So if a permanent
 * checkpoint records that a message was received, the sender's permanent checkpoint records that it
 * was sent. These checkpoints thus form a state without orphans, and no rollback goes further: there
 * is no domino effect. Clients cannot roll back, so they hear only of what is in a permanent
 * checkpoint (output commit).
 *
 * Messages:
 *	credit, receipt {round, label, account, total}  total: all that the branch has ever paid there
 *	take_checkpoint {round, label}                  the reply is the vote: willing, or an error
 *	prepare_to_roll_back {round, label}             the same
 *	decision {round, commit}                        initiator to all; the reply says which round the
 *	                                                branch needs, and what money its checkpoint has
 *
 * Promises: no acknowledged transfer is lost, no balance is negative, and the total is right in the
 * end and in every snapshot. A read may be old, and miss money in flight (--consistency-models
 * eventual). A transfer that is rolled back gets error 14, unless it has timed out. No round begins
 * while a branch is away.
 *
 * Assumes: the network duplicates no message, and a killed node comes back with its --data-dir. A
 * vote comes within TIMEOUT_MS, even along a chain of cohorts.
 *
 * The lesson: with --uncoordinated a checkpoint has no cohorts. If the payer's branch is killed in a
 * transfer, the bank creates money, and if the payee's is, it loses money. With cohorts both runs
 * pass:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/orphan-credit -- --data-dir disk --uncoordinated
 *	...
 *	A read at n0 returned a total of 103 instead of 100 ...
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/orphan-receipt -- --data-dir disk --uncoordinated
 *	...
 *	A read at n0 returned a total of 97 instead of 100 ...
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/orphan-credit -q
 *	Valid: the checkers found no broken promise.
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/orphan-receipt -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Only branches that depend on a killed one roll back. Here n0 keeps a transfer, and n2 loses one:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/bank/dependent-rollback --transcript \
 *	      | grep -o 'error {.*\|transfer_ok'
 *	transfer_ok
 *	error {code: 14, text: "rolled back"}
 *
 * Differences from the paper: there, any process may start a round, and decisions travel from cohort
 * to cohort. Here the first node runs one round at a time, for all branches that need one, and tells
 * everybody the decision. The paper's channels are reliable and FIFO. Here credits are repeated, and
 * a branch drops all credits and receipts that were sent before the last rollback.
 *
 * Source: Koo and Toueg, Checkpointing and Rollback-Recovery for Distributed Systems (IEEE TSE 1987).
 */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "assertions.h"
#include "branch.h"
#include "task.h"
#include "wire.h"

constexpr int INITIATOR = 0;
constexpr int PAUSE_MS = 100;                 /* between two rounds */
constexpr int TIMEOUT_MS = 2500;              /* a branch that is silent for so long counts as unwilling */
constexpr int HELD_MAX = 1024;                /* replies that wait for a checkpoint; further transfers get error 11 */
constexpr int BRANCHES_MAX = BRANCH_ACCOUNTS; /* further nodes have no account, and only forward requests */
constexpr int64_t NUMBER_MAX = INT64_C(1) << 52; /* of totals and rounds, so that no sum overflows */
constexpr int64_t TOP = NUMBER_MAX;              /* the initiator's label, which is above all others */

/* The state of a branch, and so the content of a checkpoint. Running totals make a repeated credit harmless. */
struct books {
	int64_t balances[BRANCH_ACCOUNTS];
	int64_t paid[BRANCH_ACCOUNTS];                   /* to each account of another branch */
	int64_t confirmed[BRANCH_ACCOUNTS];              /* so much of that has a receipt */
	int64_t credited[BRANCHES_MAX][BRANCH_ACCOUNTS]; /* from each branch to each account here */
	int64_t last_smsg[BRANCHES_MAX];                 /* the last label sent to each branch */
	int64_t last_rmsg[BRANCHES_MAX];                 /* the highest one received from it */
};

constexpr size_t BOOKS_NUMBERS = sizeof(struct books) / sizeof(int64_t);

enum phase { RUNNING, TENTATIVE, READY_TO_ROLL };

struct decision {
	int64_t round;
	bool commit;
};

/* A message with a label. Only credits and receipts have an account and a total. */
struct labelled {
	int64_t round, label, total;
	int account;
};

/* The reply to a transfer, while it waits for a checkpoint. */
struct held_reply {
	struct request *request;
	bool paid;
};

struct bank {
	bool uncoordinated;

	/* In stable storage: */
	struct books permanent, tentative;
	enum phase phase;
	int64_t round;            /* the first one whose decision this branch has not heard */
	int64_t rollback_round;   /* what was sent up to this round may have been undone */
	struct decision decision; /* at the initiator: of its last round */

	/* A kill loses the rest. */
	struct books books;
	bool has_failed; /* the branch was restarted, and has not yet rolled back */
	struct held_reply held[HELD_MAX];
	size_t held_count, covered; /* the tentative checkpoint covers the first ones */
	json_t *reports;            /* at the initiator: all replies to one decision, by the branches' ids */
};

/* Returns how many nodes have accounts. */
static int
branch_count(const struct node *n)
{
	return MIN(node_count(n), BRANCHES_MAX);
}

/* ---- messages and stable storage -------------------------------------------- */

/* A stored checkpoint is an image of the books: all their numbers in one array. */
static json_t *
encode_books(const struct node *, const void *books)
{
	const int64_t *numbers = books;
	json_t *image = json_array();

	for (size_t i = 0; i < BOOKS_NUMBERS; i++)
		json_array_append_new(image, json_integer(numbers[i]));
	return image;
}

/* Only a forged message can lead to a number that must be cut off. */
static bool
decode_books(const struct node *, json_t *image, void *books)
{
	int64_t *numbers = books;

	for (size_t i = 0; i < BOOKS_NUMBERS; i++)
		numbers[i] = MAX(0, MIN(json_integer_value(json_array_get(image, i)), NUMBER_MAX));
	return json_array_size(image) == BOOKS_NUMBERS;
}

static const struct wire_codec books_codec = {encode_books, decode_books};
static const char *const phases[] = {"running", "tentative", "ready to roll", NULL};

static const struct wire_member label_members[] = {
    {WIRE_NUMBER(struct labelled, round)},
    {WIRE_NUMBER(struct labelled, label), .max = TOP},
    {},
};

static const struct wire_member payment_members[] = {
    {WIRE_ALSO(label_members)},
    {WIRE_NUMBER(struct labelled, account), .max = BRANCH_ACCOUNTS - 1},
    {WIRE_NUMBER(struct labelled, total), .max = NUMBER_MAX},
    {},
};

static const struct wire_member decision_members[] = {
    {WIRE_NUMBER(struct decision, round), .max = NUMBER_MAX},
    {WIRE_FLAG(struct decision, commit)},
    {},
};

static const struct wire_member stable_members[] = {
    {WIRE_CUSTOM(struct bank, permanent, &books_codec)},
    {WIRE_CUSTOM(struct bank, tentative, &books_codec)},
    {WIRE_NAME(struct bank, phase, phases)},
    {WIRE_NUMBER(struct bank, round)},
    {WIRE_NUMBER(struct bank, rollback_round)},
    {WIRE_STRUCT(struct bank, decision, decision_members)},
    {},
};

/* Writes the stable storage. No message of this turn leaves before that is done. */
static void
store(struct node *n)
{
	node_rewrite(n, json_pack("[o]", wire_encode(n, stable_members, node_state(n))));
}

/* Decodes a message of a branch. Returns that branch, or -1 for any other sender or a malformed message. */
static int
unpack(struct node *n, const struct message *m, const struct wire_member *members, void *to)
{
	int from = node_find(n, m->src); /* the initiator also writes to its own branch */

	return from != -1 && from < BRANCHES_MAX && wire_unpack(n, m, members, to) ? from : -1;
}

/* ---- the application -------------------------------------------------------- */

/* Sends a credit or a receipt with the next label. A member of a round must not, so the credit will be repeated. */
static void
send_labelled(struct node *n, int to, const char *type, int account, int64_t total)
{
	struct bank *bank = node_state(n);
	struct labelled message = {.round = bank->round, .account = account, .total = total};

	if (bank->phase != RUNNING || bank->has_failed)
		return;
	message.label = ++bank->books.last_smsg[to];
	node_send(n, node_peer(n, to), wire_add(n, json_pack("{s:s}", "type", type), payment_members, &message));
}

/* Sends a credit for an account, unless all that was paid to it has a receipt. */
static void
send_credit(struct node *n, int account)
{
	const struct bank *bank = node_state(n);

	if (bank->books.paid[account] > bank->books.confirmed[account])
		send_labelled(n, branch_of(n, account), "credit", account, bank->books.paid[account]);
}

/* Notes the label of a credit or a receipt, and books what is new in its total. */
static void
handle_labelled(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	struct books *books = &bank->books;
	struct labelled got;
	int from = unpack(n, m, payment_members, &got);

	if (from == -1 || bank->has_failed || got.round <= bank->rollback_round)
		return;
	books->last_rmsg[from] = MAX(books->last_rmsg[from], got.label);
	if (strcmp(m->type, "credit") == 0) {
		int64_t amount = MAX(0, got.total - books->credited[from][got.account]);

		books->credited[from][got.account] += amount;
		books->balances[got.account] += amount;
		send_labelled(n, from, "receipt", got.account, got.total);
	} else {
		books->confirmed[got.account] = MAX(books->confirmed[got.account], got.total);
	}
}

/* Does the payer's part of a transfer. Returns false if the payer has too little. */
static bool
pay(struct node *n, const struct transfer *t)
{
	struct bank *bank = node_state(n);

	if (bank->books.balances[t->from] < t->amount)
		return false;
	bank->books.balances[t->from] -= t->amount;
	if (branch_of(n, t->to) == node_index(n)) {
		bank->books.balances[t->to] += t->amount;
	} else {
		bank->books.paid[t->to] += t->amount;
		send_credit(n, t->to);
	}
	return true;
}

/* Returns a branch's share of a snapshot. What all have paid, less what all have credited, is under way. */
static json_t *
money_in(struct node *n, const struct books *books)
{
	json_t *value = json_object();
	json_t *under_way = json_object();

	for (int a = 0; a < BRANCH_ACCOUNTS; a++) {
		int64_t amount = books->paid[a];
		char account[16];

		for (int q = 0; q < branch_count(n); q++)
			amount -= books->credited[q][a];
		snprintf(account, sizeof(account), "%d", a);
		if (branch_of(n, a) == node_index(n))
			json_object_set_new(value, account, json_integer(books->balances[a]));
		if (amount != 0)
			json_object_set_new(under_way, account, json_integer(amount));
	}
	return json_pack("{s:o, s:o}", "value", value, "under_way", under_way);
}

/* ---- the first phase: who must join? ---------------------------------------- */

/* An RPC, which does nothing if it has no request. */
struct call {
	const char *to;
	json_t *request, *reply;
};

static void
make_call(struct node *n, void *arg)
{
	struct call *call = arg;

	if (call->request != NULL)
		task_call(n, call->to, json_copy(call->request), TIMEOUT_MS, &call->reply);
}

/* In a task: sends {branch: request, ...} all at once. Returns {branch: reply, ...}, or NULL if any call fails. */
static json_t *
call_all(struct node *n, json_t *requests)
{
	struct call calls[BRANCHES_MAX];
	json_auto_t *replies = json_object();
	int count = branch_count(n);

	for (int q = 0; q < count; q++)
		calls[q] = (struct call){.to = node_peer(n, q), .request = json_object_get(requests, node_peer(n, q))};
	task_each(n, make_call, calls, (size_t)count, sizeof(calls[0]));
	for (int q = 0; q < count; q++)
		if (calls[q].reply != NULL)
			json_object_set_new(replies, calls[q].to, calls[q].reply);
	return json_object_size(replies) == json_object_size(requests) ? json_incref(replies) : NULL;
}

/* Adds a request that branch q join the present round if it must. */
static void
invite(struct node *n, json_t *requests, int q, const char *type, int64_t label)
{
	const struct bank *bank = node_state(n);
	struct labelled request = {.round = bank->round, .label = label};
	json_t *body = json_pack("{s:s}", "type", type);

	json_object_set_new(requests, node_peer(n, q), wire_add(n, body, label_members, &request));
}

/* In a task: a branch that has joined is willing if all its cohorts are. */
static json_t *
vote(struct node *n, json_t *cohorts)
{
	json_auto_t *votes = call_all(n, cohorts);

	if (votes == NULL)
		return node_error_body(ERROR_ABORT, "a cohort is unwilling");
	return json_pack("{s:s}", "type", "willing");
}

/* Takes a tentative checkpoint, and asks the ckpt_cohorts: all that it has heard from since the permanent one. */
static void
join_checkpoint(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	json_t *cohorts = json_object();

	bank->phase = TENTATIVE;
	bank->tentative = bank->books;
	bank->covered = bank->held_count;
	store(n);
	for (int q = 0; q < branch_count(n); q++)
		if (bank->tentative.last_rmsg[q] > bank->permanent.last_rmsg[q] && !bank->uncoordinated)
			invite(n, cohorts, q, "take_checkpoint", bank->tentative.last_rmsg[q]);
	node_answer_by_task(n, m, vote, cohorts);
}

/* Joins if the sender has received a message that this branch has sent after its permanent checkpoint. */
static void
handle_take_checkpoint(struct node *n, const struct message *m)
{
	const struct bank *bank = node_state(n);
	struct labelled got;
	int from = unpack(n, m, label_members, &got);
	int64_t first_smsg;

	if (from == -1 || got.round != bank->round)
		return;
	if (bank->phase == TENTATIVE && got.label != TOP)
		node_assert(n, got.label <= bank->tentative.last_smsg[from], "tentative checkpoints have no orphan");
	first_smsg = bank->permanent.last_smsg[from] + 1;
	if (bank->phase == TENTATIVE || got.label < first_smsg)
		node_reply_type(n, m, "willing");
	else if (bank->has_failed)
		node_error(n, m, ERROR_ABORT, "this branch has lost its books");
	else
		join_checkpoint(n, m);
}

/* Gets ready to roll back, and asks the roll_cohorts: all that it may have sent to. */
static void
join_rollback(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	json_t *cohorts = json_object();

	bank->phase = READY_TO_ROLL;
	store(n);
	for (int q = 0; q < branch_count(n); q++)
		if (q != node_index(n))
			invite(n, cohorts, q, "prepare_to_roll_back", bank->permanent.last_smsg[q]);
	node_answer_by_task(n, m, vote, cohorts);
}

/* Joins if this branch has failed, or has received a message that the sender is about to undo. */
static void
handle_prepare_to_roll_back(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	struct labelled got;
	int from = unpack(n, m, label_members, &got);

	if (from == -1 || got.round != bank->round)
		return;
	if (!bank->uncoordinated)
		node_assert(n, bank->permanent.last_rmsg[from] <= got.label, "permanent checkpoints have no orphan");
	bank->rollback_round = got.round;
	if (bank->phase == RUNNING && (bank->has_failed || bank->books.last_rmsg[from] > got.label))
		join_rollback(n, m);
	else
		node_reply_type(n, m, "willing");
}

/* ---- the second phase: the decision ----------------------------------------- */

/* Makes the tentative checkpoint permanent, and answers the transfers in it. */
static void
make_permanent(struct bank *bank)
{
	bank->permanent = bank->tentative;
	for (size_t i = 0; i < bank->covered; i++)
		if (bank->held[i].paid)
			request_reply_type(bank->held[i].request, "transfer_ok");
		else
			request_error(bank->held[i].request, ERROR_PRECONDITION_FAILED, "the payer has too little");
	bank->held_count -= bank->covered;
	memmove(bank->held, bank->held + bank->covered, bank->held_count * sizeof(bank->held[0]));
}

/* Goes back to the permanent checkpoint, which undoes all transfers that have no answer yet. */
static void
roll_back(struct bank *bank)
{
	bank->books = bank->permanent;
	bank->has_failed = false;
	for (size_t i = 0; i < bank->held_count; i++)
		request_error(bank->held[i].request, ERROR_ABORT, "rolled back");
	bank->held_count = 0;
}

/* Returns the reply to a decision. A branch needs a checkpoint if a client waits, or money has arrived. */
static json_t *
report(struct node *n)
{
	const struct bank *bank = node_state(n);
	bool has_income = memcmp(bank->books.credited, bank->permanent.credited, sizeof(bank->books.credited)) != 0;

	return json_pack("{s:s, s:b, s:b, s:o}", "type", "decision_ok", "needs_rollback", bank->has_failed,
	    "needs_checkpoint", bank->held_count > 0 || has_income, "money", money_in(n, &bank->permanent));
}

/* Ends the round, unless the decision is a repeated one. Then repeats the credits that have no receipt. */
static void
handle_decision(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	struct decision decision;

	if (unpack(n, m, decision_members, &decision) != INITIATOR)
		return;
	if (decision.round >= bank->round) {
		if (decision.commit && bank->phase == TENTATIVE)
			make_permanent(bank);
		if (decision.commit && bank->phase == READY_TO_ROLL)
			roll_back(bank);
		bank->phase = RUNNING;
		bank->round = decision.round + 1;
		store(n);
	}
	for (int a = 0; a < BRANCH_ACCOUNTS; a++)
		send_credit(n, a);
	node_reply(n, m, report(n));
}

/* ---- the initiator, which is one task --------------------------------------- */

/* Tells all branches the last decision. Returns whether all have replied, and keeps their reports if so. */
static bool
announce(struct node *n)
{
	struct bank *bank = node_state(n);
	json_auto_t *body = wire_add(n, json_pack("{s:s}", "type", "decision"), decision_members, &bank->decision);
	json_auto_t *requests = json_object();
	json_t *reports;

	for (int q = 0; q < branch_count(n); q++)
		json_object_set(requests, node_peer(n, q), body);
	reports = call_all(n, requests);
	if (reports == NULL)
		return false;
	json_object_update_new(bank->reports, reports);
	return true;
}

/* Runs a first phase for the branches that have reported this need, and decides. Returns false if none has. */
static bool
run_round(struct node *n, const char *need, const char *type)
{
	struct bank *bank = node_state(n);
	json_auto_t *requests = json_object();
	json_auto_t *votes = NULL;

	for (int q = 0; q < branch_count(n); q++)
		if (json_is_true(json_object_get(json_object_get(bank->reports, node_peer(n, q)), need)))
			invite(n, requests, q, type, TOP);
	if (json_object_size(requests) == 0)
		return false;
	bank->decision.round++;
	bank->decision.commit = false; /* this stands if the initiator is killed before all have voted */
	store(n);
	votes = call_all(n, requests);
	bank->decision.commit = votes != NULL;
	store(n);
	return true;
}

/* A round begins only when all have heard the last decision, so rounds never overlap. Rollbacks come first. */
static void
initiate(struct node *n, void *)
{
	for (;;) {
		bool all_have_heard = announce(n);

		if (task_sleep(n, PAUSE_MS) == TASK_CANCELLED)
			return;
		if (all_have_heard && !run_round(n, "needs_rollback", "prepare_to_roll_back"))
			run_round(n, "needs_checkpoint", "take_checkpoint");
	}
}

/* ---- clients ---------------------------------------------------------------- */

/* Passes the reply to a forwarded request on to the client. */
static void
relay(struct node *, const struct message *reply, void *request)
{
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "the branch does not answer");
	else
		request_reply(request, json_copy(reply->body));
}

/* Lets another node answer a request. */
static void
forward(struct node *n, const struct message *m, int to)
{
	struct request *request = node_defer(n, m);

	node_rpc(n, node_peer(n, to), json_copy(m->body), NODE_DEADLINE_MS, relay, request, NULL);
}

/* The payer's branch pays at once, but holds the reply back. */
static void
handle_transfer(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	struct transfer transfer;

	if (!branch_transfer(n, m, &transfer))
		return;
	if (branch_of(n, transfer.from) != node_index(n)) {
		forward(n, m, branch_of(n, transfer.from));
	} else if (bank->has_failed || bank->held_count == HELD_MAX) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "the payer's branch waits for a round");
	} else {
		struct held_reply *held = &bank->held[bank->held_count++];

		held->request = node_defer(n, m);
		held->paid = pay(n, &transfer);
	}
}

/* Returns the sum of one kind of money in all reports. */
static json_t *
add_up(struct node *n, const char *kind)
{
	const struct bank *bank = node_state(n);
	json_t *sum = json_object();
	const char *branch;
	json_t *reply;

	json_object_foreach (bank->reports, branch, reply)
		branch_add(sum, json_object_get(json_object_get(reply, "money"), kind));
	return sum;
}

/* The initiator answers reads and snapshots: the permanent checkpoints after one decision are a consistent cut. */
static void
handle_read(struct node *n, const struct message *m)
{
	const struct bank *bank = node_state(n);
	json_auto_t *value = add_up(n, "value");
	json_auto_t *under_way = add_up(n, "under_way");
	const char *account;
	json_t *amount;
	void *next;

	json_object_foreach_safe (under_way, next, account, amount)
		if (json_integer_value(amount) == 0)
			json_object_del(under_way, account);
	if (node_index(n) != INITIATOR)
		forward(n, m, INITIATOR);
	else if (json_object_size(bank->reports) == 0)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "not all branches have reported yet");
	else if (strcmp(m->type, "read") == 0)
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "value", value));
	else
		node_reply(
		    n, m, json_pack("{s:s, s:O, s:O}", "type", "snapshot_ok", "value", value, "under_way", under_way));
}

/* ---- the program ------------------------------------------------------------ */

/* The opening balances are the first checkpoint. A branch that finds a stored one was killed. */
static void
start(struct node *n)
{
	struct bank *bank = node_state(n);
	json_t *stored = node_next_record(n);

	for (int a = node_index(n); a < BRANCH_ACCOUNTS; a += node_count(n))
		bank->permanent.balances[a] = BRANCH_BALANCE;
	bank->round = 1;
	if (stored != NULL && !wire_decode(n, stable_members, stored, bank)) {
		node_fail(n, "the stored checkpoints are malformed");
		return;
	}
	bank->has_failed = stored != NULL;
	bank->books = bank->permanent;
	bank->reports = node_keep(n, json_object());
	if (node_index(n) < BRANCHES_MAX)
		store(n);
	if (node_index(n) == INITIATOR)
		node_task(n, initiate, NULL);
}

/* Returns a row with the balances and labels of some books. */
static json_t *
describe_books(struct node *n, const struct books *books)
{
	json_auto_t *money = money_in(n, books);
	json_t *sent = json_object();
	json_t *received = json_object();

	for (int q = 0; q < branch_count(n); q++)
		if (q != node_index(n)) {
			json_object_set_new(sent, node_peer(n, q), json_integer(books->last_smsg[q]));
			json_object_set_new(received, node_peer(n, q), json_integer(books->last_rmsg[q]));
		}
	return json_pack(
	    "{s:O, s:o, s:o}", "balances", json_object_get(money, "value"), "sent", sent, "received", received);
}

static json_t *
describe(struct node *n)
{
	const struct bank *bank = node_state(n);
	json_t *books = json_pack("{s:o}", "memory", describe_books(n, &bank->books));

	if (bank->phase == TENTATIVE)
		json_object_set_new(books, "tentative", describe_books(n, &bank->tentative));
	json_object_set_new(books, "permanent", describe_books(n, &bank->permanent));
	return json_pack("{s:s, s:o, s:i}", "role", bank->has_failed ? "failed" : phases[bank->phase], "books", books,
	    "held_replies", (int)bank->held_count);
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"snapshot", handle_read},
    {"credit", handle_labelled},
    {"receipt", handle_labelled},
    {"take_checkpoint", handle_take_checkpoint},
    {"prepare_to_roll_back", handle_prepare_to_roll_back},
    {"decision", handle_decision},
    {},
};

static const struct option_spec options[] = {
    {.name = "uncoordinated",
	.help = "take checkpoints without cohorts, so that a kill can make or lose money",
	.type = OPTION_FLAG,
	.offset = offsetof(struct bank, uncoordinated)},
    {},
};

const struct program bank_checkpoint_program = {
    .name = "bank-checkpoint",
    .summary = "bank in memory, with Koo and Toueg's coordinated checkpoints and rollback recovery",
    .state_size = sizeof(struct bank),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("bank-checkpoint"),
};
