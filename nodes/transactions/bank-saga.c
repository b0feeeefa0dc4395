/*
 * A bank without locks. A transfer is a saga: a chain of steps, each of which one
 * node commits by itself. If a step is refused, a compensating step undoes the
 * earlier ones.
 *
 *	debit -> credit -> done
 *	  |        `-> refund -> undone    the receiver would have more than --ceiling
 *	  `-> refused                      the payer has too little
 *
 * The saga travels from node to node as a message. Channels store it together with
 * each step, so every step is done exactly once. Money is therefore always in one
 * place: in an account, or in a credit or a refund that is in flight.
 *
 * Messages on the channels, each with the "id" of its transfer and its "saga":
 *
 *	debit			to the payer's node: take the amount
 *	credit	{"money"}	to the receiver's node: add it
 *	refund	{"money"}	back to the payer's node: add it again
 *	done, undone, refused	to the node where the client waits
 *
 * A read asks every node for its "balances", outside of the channels.
 *
 * Promises: every transfer is eventually done or undone, and then the total is right.
 * A dead node holds up only the transfers that need it. Reads are not isolated: they
 * miss money that is in flight, or count it twice. Snapshots have the right total.
 *
 * Kills: with --data-dir the promises hold. Without it, nodes must not be restarted.
 *
 * Assumes: all nodes were given the same list of nodes, in the same order.
 *
 * Source: Garcia-Molina and Salem, Sagas (SIGMOD 1987).
 */
#include "branch.h"
#include "quorum.h"
#include "shapes.h"

constexpr int SAGAS_MAX = 250; /* open sagas of this node with the same route; beyond, clients get error 11 */

struct bank {
	struct branch branch; /* first */
	int64_t ceiling;      /* option */
};

/* In a message it is "saga": [origin, from, to, amount]. */
struct saga {
	const char *id; /* borrowed */
	int origin;     /* the node where the client waits */
	int from, to;   /* accounts */
	int amount;
};

/* ---- messages ---------------------------------------------------------------------------------- */

static bool
decode_saga(struct node *n, const char *id, json_t *message, struct saga *saga)
{
	saga->id = id;
	if (json_unpack(message, "{s:[i, i, i, i!]}", "saga", &saga->origin, &saga->from, &saga->to, &saga->amount) ==
	    -1)
		return false;
	return saga->origin >= 0 && saga->origin < node_count(n) && saga->amount > 0;
}

static json_t *
encode_saga(const struct saga *saga)
{
	return json_pack("[i, i, i, i]", saga->origin, saga->from, saga->to, saga->amount);
}

static void
send_step(struct node *n, int node, const char *type, const struct saga *saga)
{
	channel_send(n, node, json_pack("{s:s, s:s, s:o}", "type", type, "id", saga->id, "saga", encode_saga(saga)));
}

/* Sends a step that brings the amount to an account. Snapshots count its "money" as under way. */
static void
send_money(struct node *n, int account, const char *type, const struct saga *saga)
{
	json_t *money = branch_money(account, saga->amount);

	channel_send(n, branch_of(n, account),
	    json_pack("{s:s, s:s, s:o, s:o}", "type", type, "id", saga->id, "money", money, "saga", encode_saga(saga)));
}

/* ---- steps ------------------------------------------------------------------------------------- */

/* Changes a balance. Returns false, and leaves it alone, if it would be negative or above `most`. */
static bool
book(struct node *n, int account, int amount, int64_t most)
{
	json_auto_t *money = branch_money(account, amount);

	if (!branch_fits(n, money, 0, most))
		return false;
	branch_add(branch_part(n, "balances"), money);
	return true;
}

static void
handle_debit(struct node *n, int, const char *id, json_t *message)
{
	struct saga saga;

	if (!decode_saga(n, id, message, &saga))
		return;
	if (book(n, saga.from, -saga.amount, INT64_MAX))
		send_money(n, saga.to, "credit", &saga);
	else
		send_step(n, saga.origin, "refused", &saga);
}

static void
handle_credit(struct node *n, int, const char *id, json_t *message)
{
	struct bank *bank = node_state(n);
	struct saga saga;

	if (!decode_saga(n, id, message, &saga))
		return;
	if (book(n, saga.to, saga.amount, bank->ceiling))
		send_step(n, saga.origin, "done", &saga);
	else
		send_money(n, saga.from, "refund", &saga);
}

/* A compensation must not fail, so it ignores the ceiling. */
static void
handle_refund(struct node *n, int, const char *id, json_t *message)
{
	struct saga saga;

	if (!decode_saga(n, id, message, &saga))
		return;
	book(n, saga.from, saga.amount, INT64_MAX);
	send_step(n, saga.origin, "undone", &saga);
}

/* ---- the origin: where a saga begins and ends -------------------------------------------------- */

/* Returns the sagas that began at this node and have not ended, as {id: route, ...}. Each step stores them. */
static json_t *
open_sagas(struct node *n)
{
	return branch_part(n, "open");
}

/*
 * Returns a number above 0 for the pair of nodes that a transfer needs. Each route has its own limit, because the
 * origin cannot tell which of the two holds a saga up.
 */
static int
route_of(struct node *n, const struct transfer *transfer)
{
	return 1 + branch_of(n, transfer->from) * node_count(n) + branch_of(n, transfer->to);
}

/* A saga from the file of an earlier release has `true` in place of its route, and counts for none. */
static size_t
count_open(struct node *n, int route)
{
	size_t count = 0;
	const char *id;
	json_t *value;

	json_object_foreach (open_sagas(n), id, value)
		count += json_integer_value(value) == route;
	return count;
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	size_t sagas_max = node_limit(n, "sagas", SAGAS_MAX, 4);
	json_auto_t *id = NULL;
	struct transfer transfer;
	struct saga saga;

	if (!branch_transfer(n, m, &transfer))
		return;
	if (count_open(n, route_of(n, &transfer)) >= sagas_max) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "%zu transfers wait for the same nodes", sagas_max);
		return;
	}
	id = branch_new_id(n);
	branch_defer(n, m, id);
	saga = (struct saga){
	    .id = json_string_value(id),
	    .origin = node_index(n),
	    .from = transfer.from,
	    .to = transfer.to,
	    .amount = transfer.amount,
	};
	json_object_set_new(open_sagas(n), saga.id, json_integer(route_of(n, &transfer)));
	send_step(n, branch_of(n, saga.from), "debit", &saga);
	channel_step(n);
}

static void
handle_done(struct node *n, int, const char *id, json_t *)
{
	json_object_del(open_sagas(n), id);
	branch_reply(n, id, json_pack("{s:s}", "type", "transfer_ok"));
}

static void
handle_undone(struct node *n, int, const char *id, json_t *)
{
	json_object_del(open_sagas(n), id);
	branch_error(n, id, ERROR_ABORT, "the receiver would have too much; the money is back");
}

static void
handle_refused(struct node *n, int, const char *id, json_t *)
{
	json_object_del(open_sagas(n), id);
	branch_error(n, id, ERROR_PRECONDITION_FAILED, "too little money");
}

/* ---- reads: each node says what it has when the question comes ------------------------------- */

static json_t *
tell_balances(struct node *n, json_t *)
{
	return json_pack("{s:s, s:o*}", "type", "balances_ok", "value", json_copy(branch_part(n, "balances")));
}

static void
handle_balances(struct node *n, const struct message *m)
{
	quorum_serve(n, m, tell_balances);
}

static void
finish_read(struct node *, struct request *request, json_t *, json_t *answers)
{
	json_t *balances, *answer;
	const char *node;

	if (answers == NULL) {
		request_error(request, ERROR_TEMPORARILY_UNAVAILABLE, "not all nodes answer");
		return;
	}
	balances = json_object();
	json_object_foreach (answers, node, answer)
		branch_add(balances, json_object_get(answer, "value"));
	request_reply(request, json_pack("{s:s, s:o}", "type", "read_ok", "value", balances));
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct quorum everybody = {.needed = node_count(n), .answer = tell_balances, .done = finish_read};

	quorum_ask(n, &everybody, node_defer(n, m), json_pack("{s:s}", "type", "balances"));
}

/* ---- the program ------------------------------------------------------------------------------ */

static const struct branch_route steps[] = {
    {"debit", handle_debit},
    {"credit", handle_credit},
    {"refund", handle_refund},
    {"done", handle_done},
    {"undone", handle_undone},
    {"refused", handle_refused},
    {},
};

static void
start(struct node *n)
{
	branch_start(n, json_pack("{s:{}}", "open"), steps);
}

static json_t *
describe(struct node *n)
{
	json_t *description = branch_describe(n), *value;
	json_auto_t *ids = json_array();
	const char *id;

	json_object_foreach (open_sagas(n), id, value)
		json_array_append_new(ids, json_string(id));
	return shape_add_set(description, "open", ids);
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"balances", handle_balances},
    BRANCH_ROUTES,
    {},
};

static const struct option_spec options[] = {
    {.name = "ceiling",
	.help = "an account refuses a transfer that would leave more than this in it; the payer gets a refund",
	.type = OPTION_INT,
	.offset = offsetof(struct bank, ceiling),
	.initial = 20,
	.min = 0,
	.max = INT32_MAX},
    {},
};

const struct program bank_saga_program = {
    .name = "bank-saga",
    .summary = "transfers as sagas: step by step without locks, and a refund if a step is refused",
    .state_size = sizeof(struct bank),
    .start = start,
    .stop = branch_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("bank-saga"),
};
