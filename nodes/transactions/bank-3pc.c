/*
 * A bank with three-phase commit (three_phase.h). Accounts, locks and votes are those of bank-2pc, but participants
 * finish a transaction without its coordinator.
 *
 * Why it works: between the votes and the commit the coordinator tells everybody that all have voted yes. So nobody
 * commits while a living participant is uncertain, and the survivors can decide from their own states.
 * nodes/transactions/three_phase/three_phase_internal.h has the whole argument, the messages and the state.
 *
 * Promises: strictly serializable transfers and reads, and no negative balance. A transaction gives up its locks at
 * every node that stays alive, however many others die.
 *
 * Assumes: a synchronous network. Every message between living nodes arrives and is handled within --delay-ms, so a
 * silent node is dead. A partition, a lost or late message or a paused node can make one node commit and another abort.
 * All nodes have been told of the same nodes, in the same order, and have the same --delay-ms.
 *
 * Kills: with --data-dir the promises hold, also if all nodes die. Without it a node that is started again takes no
 * part once a peer has recognised it, and its accounts are lost.
 *
 * Differences from the sources:
 * - Aborts are presumed, and commits are passed on, so that every node can forget a transaction.
 * - The Committable state is stored. After a total failure the stored states decide, without another election.
 * - A read changes nothing, so it ends after the votes. A snapshot is a read: no money is ever under way.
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
transfer_ok(json_t *balances)
{
	(void)balances;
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
    {NULL, NULL},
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
    {.name = NULL},
};

static const struct node_about about = {
    .workload = "bank",
    .faults = "kill,duplicate,clock",
    .reach = {.random_ms = 100,
	.path_ms = 2500,
	.because = "all clients compete for the locks of ten accounts, and it considers a node dead if a message takes "
		   "longer than `--delay-ms`"},
    .variants = {{.args = ""}, {.args = "--claims"}},

    .title = "Three-phase commit",
    .topic = "Transactions",
    .order = 1310,
    .algorithm = "[three-phase commit](three_phase/README.md), with elections and recovery from total failure",
    .source = "Skeen 1981; Bernstein, Hadzilacos and Goodman 1987",
    .promise =
	"strict serializable, and no balance is negative, provided that every message arrives in time. The promise "
	"therefore holds [only under `kill`, `duplicate` and `clock`](three_phase/README.md#promises-and-assumptions)",
    .available =
	"while the nodes that hold the accounts answer; the locks of a dead coordinator are released within seconds",
    .without_disk =
	"the node stops taking part as soon as a peer recognises it as a new incarnation, and its accounts are lost",
    .play = "--node-count 3",
    .breaks = {{.assumes = "that a silent node is dead",
	.flags =
	    "--node-count 3 --rate 20 --time-limit 20 --latency 50 --nemesis partition --nemesis-interval 5 --seed 11",
	.finding = "bank/wrong-total"}},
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
    .about = &about,
};
