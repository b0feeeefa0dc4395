/*
 * A bank with three-phase commit (three_phase.h). Accounts, locks and votes are the same as in bank-2pc, but
 * participants can finish a transaction without its coordinator.
 *
 * Why it works: between the votes and the commit the coordinator tells everybody that all have voted yes. So nobody
 * commits while a living participant is uncertain, and the survivors can decide from their own states.
 * nodes/transactions/three_phase/three_phase_internal.h has the whole argument, the messages and the state.
 *
 * Promises: strictly serializable transfers and reads, and no negative balance. A transaction gives up its locks at
 * every node that stays alive, however many others die.
 *
 * Assumes: a synchronous network. Every message between living nodes arrives and is handled within --delay-ms, so a
 * silent node is dead. A partition, a lost or late message or a paused node can make one node commit and another
 * abort. All nodes were given the same list of nodes, in the same order, and have the same --delay-ms.
 *
 * Kills: with --data-dir the promises hold, even if all nodes die. Without it, a restarted node takes no part once
 * a peer has recognised it, and its accounts are lost.
 *
 * Differences from the sources:
 * - Aborts are presumed, and commits are passed on, so that every node can forget a transaction.
 * - The Committable state is stored. After a total failure the stored states decide, without another election.
 * - A read changes nothing, so it ends after the votes. A snapshot is a read: no money is ever in flight.
 *
 * Sources: Skeen, Nonblocking Commit Protocols (SIGMOD 1981); Skeen, Determining the Last Process to Fail (TOCS 1985);
 * Bernstein, Hadzilacos and Goodman, Concurrency Control and Recovery in Database Systems (1987), chapter 7, whose
 * names the code uses.
 */
#include "three_phase.h"

struct bank {
	struct three_phase *site; /* first */
	struct three_phase_options options;
};

static json_t *
transfer_ok(json_t *)
{
	return json_pack("{s:s}", "type", "transfer_ok");
}

static json_t *
read_ok(json_t *balances)
{
	return json_pack("{s:s, s:O}", "type", "read_ok", "value", balances);
}

static json_t *
snapshot_ok(json_t *balances)
{
	return json_pack("{s:s, s:O, s:{}}", "type", "snapshot_ok", "value", balances, "under_way");
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	struct transfer transfer;

	if (branch_transfer(n, m, &transfer))
		three_phase_transfer(n, m, &transfer, transfer_ok);
}

static void
handle_read(struct node *n, const struct message *m)
{
	three_phase_read(n, m, read_ok);
}

static void
handle_snapshot(struct node *n, const struct message *m)
{
	three_phase_read(n, m, snapshot_ok);
}

static void
start(struct node *n)
{
	const struct bank *bank = node_state(n);

	three_phase_start(n, &bank->options);
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"read", handle_read},
    {"snapshot", handle_snapshot},
    THREE_PHASE_ROUTES,
    {},
};

static const struct option_spec options[] = {
    {.name = "delay-ms",
	.help = "the longest that a message takes to arrive and be handled; all time-outs follow from it",
	.type = OPTION_INT,
	.offset = offsetof(struct bank, options.delay_ms),
	.initial = 1000,
	.min = 1,
	.max = 3600000},
    {.name = "claims",
	.help = "claim each decision, so that eddy ends a run as soon as two nodes disagree",
	.type = OPTION_FLAG,
	.offset = offsetof(struct bank, options.claims)},
    {},
};

const struct program bank_3pc_program = {
    .name = "bank-3pc",
    .summary = "transfers with locks and three-phase commit, which goes on without its coordinator",
    .state_size = sizeof(struct bank),
    .start = start,
    .stop = three_phase_stop,
    .routes = routes,
    .options = options,
    .describe = three_phase_describe,
    .about = NODE_CATALOGUE("bank-3pc"),
};
