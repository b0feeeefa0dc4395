/*
 * A branch of a bank: what nodes of the workload bank have in common, however they do
 * a transfer. Each keeps some of the accounts, talks to the others over channels
 * (channel.h), and takes part in snapshots. nodes/transactions/bank-saga.c is an example.
 *
 * `struct branch` is the first member of the node's state, BRANCH_ROUTES is in its table
 * of routes, and branch_stop() and branch_describe() fit its struct program. A transfer
 * goes like this:
 *
 *	branch_transfer(n, m, &transfer)	in the handler of "transfer": reads the request
 *	id = branch_new_id(n);			names the operation
 *	branch_defer(n, m, id);			lets the client wait for it
 *	channel_send(n, branch_of(n, transfer.from), message);
 *	channel_step(n);			stores and sends
 *	...					the branches' routes take messages, and send further ones
 *	branch_reply(n, id, body);		at the node where the client waits
 *
 * Money is a JSON object {account: amount, ...}, such as {"3": -5}; so are the balances.
 * A message on a channel has a "type" and the "id" of its operation. If the receiver is
 * to add money to its balances, the message has it as "money": snapshots count that as
 * under way. The types "marker" and "report" belong to the snapshots.
 */
#ifndef BRANCH_H
#define BRANCH_H

#include <sys/queue.h>

#include "channel.h"

#define BRANCH_ACCOUNTS 10 /* 0 to 9 */
#define BRANCH_BALANCE  10 /* of each at first */

/*
 * Who gets which type of message from the channels. A table ends with {}. take() runs within a step. It gets
 * the sender's index, and borrows the id and the message.
 */
struct branch_route {
	const char *type;
	void (*take)(struct node *, int from, const char *id, json_t *message);
};

LIST_HEAD(branch_clients, waiting);

/* The first member of the node's state. Its members are private. */
struct branch {
	struct channels channels; /* first */
	const struct branch_route *routes;
	struct branch_clients waiting;
	struct branch_snapshots *snapshots;
	channel_save_fn *save;
};

/* The messages that a branch handles by itself: clients' snapshots, and the channels. */
#define BRANCH_ROUTES {"snapshot", branch_snapshot}, CHANNEL_ROUTES

/* ---- the state -------------------------------------------------------------------------- */

/*
 * For start(). Steals `state`, an object with the node's own durable parts, and adds the part "balances". If a state
 * was stored, that takes its place. The names "recordings", "snapshot", "next" and "ids" are the branch's own, too.
 */
void branch_start(struct node *, json_t *state, const struct branch_route *);
/* For stop(). Clients that still wait are left unanswered. */
void branch_stop(struct node *);
/* For describe(): returns a copy of the state, as a step would store it. */
json_t *branch_describe(struct node *);

/* Returns a part of the state, borrowed, or NULL if there is none. The step stores your changes to it. */
json_t *branch_part(struct node *, const char *name);
/*
 * For a node that keeps its parts in structs, as nodes/transactions/bank-2pc.c does. After branch_start() it calls
 * this, and decodes what branch_part() has. From then on each step stores the parts in the object that the function
 * returns.
 */
void branch_save_with(struct node *, channel_save_fn *);

/* ---- accounts and money ----------------------------------------------------------------- */

/* Only branch_fits() needs a struct branch: any bank may use the others. */

/* Returns the index of the node that keeps an account. */
int branch_of(const struct node *, int account);
/* Returns new money: an amount in one account. */
json_t *branch_money(int account, int amount);
/* Adds money (borrowed; NULL counts as none) to a sum, account by account. */
void branch_add(json_t *sum, json_t *money);
/* Returns new money: the balances that this node's accounts have at first. */
json_t *branch_opening_balances(const struct node *);
/* Returns whether the money would leave all its accounts in `balances` from `least` to `most`. Borrows both. */
bool branch_fits_into(json_t *balances, json_t *money, int64_t least, int64_t most);
/* The same for the balances of this branch. */
bool branch_fits(struct node *, json_t *money, int64_t least, int64_t most);

/* ---- clients ---------------------------------------------------------------------------- */

struct transfer {
	int from, to; /* accounts */
	int amount;
};

/* Reads "from", "to" and "amount" of an object. Returns false unless they are two accounts and a positive amount. */
bool branch_decode_transfer(json_t *object, struct transfer *);
/* Returns a new object with these three members. */
json_t *branch_encode_transfer(const struct transfer *);
/* Reads a client's "transfer" in the same way, and answers a malformed one with error 12. Needs no struct branch. */
bool branch_transfer(struct node *, const struct message *, struct transfer *);
/* Returns a new JSON string for an operation, such as "n1 7". Once the step is stored, no node makes it again. */
json_t *branch_new_id(struct node *);
/* Lets a request wait for the operation with this id (borrowed). Requests do not survive a kill; operations do. */
void branch_defer(struct node *, const struct message *, json_t *id);
/* Each answers the requests that still wait for an operation, if there are any. The first one steals the body. */
void branch_reply(struct node *, const char *id, json_t *body);
void branch_error(struct node *, const char *id, enum error, const char *text);

/* ---- snapshots (nodes/transactions/bank/chandy_lamport.c) --------------------------------------------- */

/* The handler of a client's "snapshot". It is in BRANCH_ROUTES. */
handler_fn branch_snapshot;
/* Shows the snapshots a message from the channels. The branch calls it before the routes; a node need not. */
void branch_observe(struct node *, int from, const char *type, const char *id, json_t *message);

#endif
