/*
 * Transactions over lists as in Spanner (spanner.h): the keys are split over three Raft groups, and no log orders the
 * transactions of all groups. Timestamps do.
 *
 * Why it works. A transaction that writes locks its keys in each of its groups, and commits by two-phase commit. The
 * participants and the coordinator are Raft groups, so any majority can finish what a dead node has begun. The commit
 * timestamp s is above all timestamps that these groups gave out before the locks were granted, and below all that
 * they give out after the locks are released. A transaction that only reads takes no locks: it reads old versions at
 * one timestamp, once no write at or below it can still arrive. So the order of timestamps is a serial order,
 * whatever clocks say.
 *
 * Clocks also make that order agree with real time. TrueTime gives an interval that contains the true time. A
 * transaction's timestamp is at least the interval's end when it starts, and nobody sees its writes until an interval
 * begins after s. This is called commit wait. So s lies between request and reply, and whatever starts later gets a
 * higher timestamp.
 *
 * Clients send txn to any node. nodes/transactions/spanner/spanner_internal.h lists the other messages, and the state.
 *
 * Promises: strict serializability, whatever the network loses, delays or repeats. Even if clocks are wrong,
 * transactions are still serializable. They make progress wherever a majority of nodes can talk, but a transaction
 * may be aborted because of others (error 30).
 *
 * Assumes: for strictness, every wall clock is within --clock-error of the true time, and no clock has left
 * timestamps behind that are still in the future. The assumptions about disks and kills are the same as for
 * txn-list-append.
 *
 * Differences from the paper:
 * - Groups run Raft without leases, have all nodes as members, and never split or move.
 * - A transaction names all its keys at once. So one command locks, reads and prepares, even at the coordinator, and
 *   even if there is only one group. The lock table is replicated, instead of being kept by the leader alone.
 * - Timestamps rise because the log assigns them, not because leases are disjoint. The client's node reads TrueTime and
 *   collects the votes, in place of the coordinator's leader. There are no keepalives.
 * - Reads always use TT.now().latest, never LastTS(). Safe time advances on demand, by an entry in the log.
 * - There are no time masters. TrueTime is the wall clock with a modelled drift.
 * - Commit wait is skipped for a timestamp that proves a clock wrong. Waiting might stop the cluster for hours.
 *
 * Sources: Corbett and others, Spanner: Google's Globally-Distributed Database (OSDI 2012); for wound-wait,
 * Rosenkrantz, Stearns and Lewis, System Level Concurrency Control for Distributed Database Systems (ACM TODS 3(2),
 * 1978).
 */
#include "spanner.h"
#include "task.h"
#include "txn.h"

struct database {
	struct spanner_options options;
	struct spanner *spanner;
};

static json_t *
run(struct node *n, json_t *txn)
{
	struct database *database = node_state(n);

	return task_spanner_run(database->spanner, txn);
}

static void
handle_txn(struct node *n, const struct message *m)
{
	json_t *txn = txn_unpack(n, m, TXN_APPEND);

	if (txn != NULL)
		node_answer_by_task(n, m, run, json_incref(txn));
}

static void
handle_peer(struct node *n, const struct message *m)
{
	struct database *database = node_state(n);

	spanner_receive(database->spanner, m);
}

static void
start(struct node *n)
{
	struct database *database = node_state(n);

	database->spanner = spanner_new(n, &database->options);
}

static void
stop(struct node *n)
{
	struct database *database = node_state(n);

	spanner_free(database->spanner);
}

static json_t *
describe(struct node *n)
{
	struct database *database = node_state(n);

	return spanner_describe(database->spanner);
}

static const struct route routes[] = {
    {"txn", handle_txn},
    SPANNER_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "clock-error",
	.help = "milliseconds that a wall clock may be from the true time; the same at all nodes",
	.type = OPTION_INT,
	.offset = offsetof(struct database, options.clock_error_ms),
	.initial = 1,
	.max = SPANNER_CLOCK_MAX_MS},
    {.name = "clock-drift",
	.help = "milliseconds of drift that TrueTime models on top of that; the same at all nodes",
	.type = OPTION_INT,
	.offset = offsetof(struct database, options.clock_drift_ms),
	.initial = 6,
	.max = SPANNER_CLOCK_MAX_MS},
    {},
};

const struct program txn_list_append_spanner_program = {
    .name = "txn-list-append-spanner",
    .summary = "strict serializable transactions over several Raft groups, with TrueTime: Spanner",
    .state_size = sizeof(struct database),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("txn-list-append-spanner"),
};
