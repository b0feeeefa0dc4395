/*
 * A bank by event sourcing (event_store.h). No balance is ever overwritten: the truth is a log of events in the service
 * lin-kv, one for each transfer that has happened. Each node folds them into its own projection, the balances.
 *
 * Why it works: a node decides a transfer from the balances at some version of the log, and appends the event as the
 * next version. That fails if another node has appended meanwhile, and the node then decides again. So every event was
 * decided on exactly the events before it, and the log is a serial order. A read waits until the projection has
 * reached the end of the log. nodes/transactions/event_store/event_store_internal.h has the keys and the state.
 *
 * Nodes talk only to the service. The one kind of event is {"type": "transferred", "from", "to", "amount"}.
 *
 * Promises: strictly serializable transfers and reads, and no negative balance, while the service answers. With
 * --stale-reads a read gets the projection as it is: the balances of an earlier moment, which may lack a transfer that
 * was acknowledged.
 *
 * Assumes: lin-kv is linearizable and loses nothing, and nobody else writes these keys.
 *
 * Kills: all promises hold without --data-dir. A node rebuilds its projection from a snapshot and the events after it.
 *
 * Differences from the sources:
 * - The whole bank is one aggregate, so that a transfer is one event. One projection serves commands and queries.
 * - A version counts commits, each with all events that one node has appended at once.
 * - Whoever appends takes the snapshots; there is no separate process for that.
 * - The workload's "snapshot" is a read that is never stale. No money is ever in flight.
 *
 * Sources: Fowler, Event Sourcing (2005); Young, CQRS Documents (2010), "Building an Event Storage".
 */
#include "branch.h"
#include "event_store.h"

struct bank {
	struct event_store_options options;
	bool stale_reads;
	struct event_store *store;
};

/* ---- the projection: money, for all accounts -------------------------------------------- */

static json_t *
opening_balances(void)
{
	json_t *balances = json_object();

	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		json_object_update_new(balances, branch_money(account, BRANCH_BALANCE));
	return balances;
}

/* Returns new money: what a transfer adds to its two accounts. It is empty if the object is no transfer. */
static json_t *
change_of(json_t *object)
{
	json_t *change = json_object();
	struct transfer transfer;

	if (branch_decode_transfer(object, &transfer)) {
		json_object_update_new(change, branch_money(transfer.from, -transfer.amount));
		json_object_update_new(change, branch_money(transfer.to, transfer.amount));
	}
	return change;
}

/* An event has happened, so it is never refused. */
static void
apply(json_t *balances, json_t *event)
{
	json_auto_t *change = change_of(event);

	branch_add(balances, change);
}

/* ---- the command ------------------------------------------------------------------------ */

static json_t *
decide_transfer(json_t *balances, json_t *command, json_t **event)
{
	json_auto_t *change = change_of(command);

	if (!branch_fits_into(balances, change, 0, INT64_MAX))
		return node_error_body(ERROR_PRECONDITION_FAILED, "too little money");
	*event = json_pack("{s:s}", "type", "transferred");
	json_object_update(*event, command);
	return json_pack("{s:s}", "type", "transfer_ok");
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	struct transfer transfer;

	if (branch_transfer(n, m, &transfer))
		event_store_command(bank->store, m, decide_transfer, branch_encode_transfer(&transfer));
}

/* ---- the queries ------------------------------------------------------------------------ */

static json_t *
read_ok(json_t *balances)
{
	return json_pack("{s:s, s:o}", "type", "read_ok", "value", json_copy(balances));
}

static json_t *
snapshot_ok(json_t *balances)
{
	return json_pack("{s:s, s:o, s:{}}", "type", "snapshot_ok", "value", json_copy(balances), "under_way");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);
	json_t *balances = event_store_projection(bank->store);

	if (bank->stale_reads && balances != NULL)
		node_reply(n, m, read_ok(balances));
	else
		event_store_query(bank->store, m, read_ok);
}

static void
handle_snapshot(struct node *n, const struct message *m)
{
	struct bank *bank = node_state(n);

	event_store_query(bank->store, m, snapshot_ok);
}

/* ---- the program ------------------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct bank *bank = node_state(n);

	bank->store = event_store_new(n, opening_balances(), apply, &bank->options);
}

static void
stop(struct node *n)
{
	struct bank *bank = node_state(n);

	event_store_free(bank->store);
}

static json_t *
describe(struct node *n)
{
	const struct bank *bank = node_state(n);

	return event_store_describe(bank->store);
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"snapshot", handle_snapshot},
    {},
};

static const struct option_spec options[] = {
    {.name = "stale-reads",
	.help = "answer reads from the projection as it is, without asking for newer events",
	.type = OPTION_FLAG,
	.offset = offsetof(struct bank, stale_reads)},
    {.name = "poll-ms",
	.help = "how long an idle projection waits before it asks for newer events",
	.type = OPTION_INT,
	.offset = offsetof(struct bank, options.poll_ms),
	.initial = 1000,
	.min = 1,
	.max = 3600000},
    {.name = "snapshot-every",
	.help = "versions from one snapshot to the next; 0: none, and a rebuild replays the whole log",
	.type = OPTION_INT,
	.offset = offsetof(struct bank, options.snapshot_every),
	.initial = 20,
	.min = 0,
	.max = 1000000000},
    {},
};

const struct program bank_events_program = {
    .name = "bank-events",
    .summary = "event sourcing: a log of transfers in lin-kv, and projections that follow it",
    .state_size = sizeof(struct bank),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("bank-events"),
};
