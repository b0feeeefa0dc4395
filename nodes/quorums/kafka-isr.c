/*
 * Kafka's logs as Kafka replicates them (isr.h), so that they outlive their leader. Read kafka-plain.c first.
 *
 * Keys hash to partitions. A partition is one log with a few replicas. One of them leads and appends, and the others
 * fetch from it. The replicas that keep up are the in-sync replicas, the ISR. An entry is committed when the whole
 * ISR has stored it, and the high watermark is the end of the committed entries. Only committed entries are
 * acknowledged, or shown to a poll. The service lin-kv stores each partition's leader, leader epoch and ISR, as
 * ZooKeeper did for Kafka. It is asked only when a node starts, or when a node is silent or slow.
 *
 * Why it works: every member of the ISR has every committed entry, and only a member is elected.
 * - The leader stops waiting for a follower only after the service has removed it from the ISR. It starts waiting for
 *   a follower before it asks the service to add it, and asks only if that follower has all committed entries.
 * - An election begins a new epoch. The old leader can commit nothing that the new one lacks: it needs the fetches of
 *   the whole ISR, and its compare-and-set for a smaller ISR fails.
 * - Each entry has the epoch of the leader that wrote it. From that a leader can tell a follower where their logs
 *   diverge. The follower truncates only there, so it drops no committed entry.
 * - The node that forwards a send numbers it, and the number is in the entry. So it can repeat the send to the next
 *   leader, which appends it only if its log lacks it.
 * - A restarted member's file may have lost its end. So it leads only after it has compared its log with another
 *   member's log.
 *
 * No majorities are needed, because the service orders all changes. The data outlives all but one member of the ISR.
 *
 * Promises: an acknowledged message keeps its offset, no message appears twice, and no poll skips one. A node's
 * committed offsets never decrease. A send succeeds while its node reaches the leader, and the leader's ISR has at
 * least --min-insync-replicas members. If one of three or more nodes dies for good, the others accept all sends again
 * within seconds. But a member that restarts waits for a second member of its ISR. Nothing is lost if one node's file
 * is shortened or removed, unless that node was the whole ISR.
 *
 * Assumes: the service keeps its state. Without --data-dir, one member of each ISR survives. Time-outs matter only
 * for progress. --acks 1 and --unclean-leader-election give up the first promise for speed or availability.
 *
 * The first lesson: the leader dies before it can acknowledge message 2, and no client notices more than a delay.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/kafka/failover -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * The other lessons are planted bugs, each with a comment in its scenario. With --node kafka-isr the same runs are
 * valid. In the first, a follower truncates its log to its high watermark, and is elected (KIP-101):
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/kafka/truncates
 *	...
 *	Messages 1 and 2 both have offset 0 of key "0"
 *	...
 *
 * Two logs diverge after two quick changes of leader (KIP-279):
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/kafka/diverges
 *	...
 *	Message 2 of key "0" was reported at two offsets
 *	...
 *
 * The ISR shrinks to the leader, and another replica is elected (Jepsen, 2013):
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/kafka/shrinks
 *	...
 *	Messages 1 and 2 both have offset 0 of key "0"
 *	...
 *
 * A poll reads beyond the high watermark:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/kafka/reads-ahead
 *	...
 *	Messages 1 and 2 both have offset 0 of key "0"
 *	...
 *
 * Sources: Wang and others, Building a Replicated Logging System with Apache Kafka (VLDB 2015); the Kafka Improvement
 * Proposals 101 and 279; Kingsbury, Call me maybe: Kafka (2013). nodes/quorums/isr/README.md lists the differences.
 */
#include <string.h>

#include "isr.h"

struct kafka {
	struct isr_options options;
	const char *acks; /* option */
	struct isr_broker *broker;
};

static struct isr_broker *
broker_of(struct node *n)
{
	const struct kafka *k = node_state(n);

	return k->broker;
}

static void
handle_send(struct node *n, const struct message *m)
{
	isr_send(broker_of(n), m);
}

static void
handle_poll(struct node *n, const struct message *m)
{
	isr_poll(broker_of(n), m);
}

static void
handle_commit_offsets(struct node *n, const struct message *m)
{
	isr_commit_offsets(broker_of(n), m);
}

static void
handle_list_committed_offsets(struct node *n, const struct message *m)
{
	isr_list_committed_offsets(broker_of(n), m);
}

static void
handle_broker(struct node *n, const struct message *m)
{
	isr_receive(broker_of(n), m);
}

static void
start(struct node *n)
{
	struct kafka *k = node_state(n);

	k->options.acks_all = strcmp(k->acks, "all") == 0;
	if (!k->options.acks_all && strcmp(k->acks, "1") != 0)
		node_fail(n, "--acks is all or 1, not %s", k->acks);
	k->broker = isr_new(n, &k->options);
}

static bool
repairs_short_file(struct node *n)
{
	const struct kafka *k = node_state(n);

	return isr_repairs_short_file(n, &k->options);
}

static void
stop(struct node *n)
{
	isr_free(broker_of(n));
}

static json_t *
describe(struct node *n)
{
	return isr_describe(broker_of(n));
}

static const struct route routes[] = {
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit_offsets},
    {"list_committed_offsets", handle_list_committed_offsets},
    ISR_ROUTES(handle_broker),
    {},
};

static const struct option_spec options[] = {
    {.name = "partitions",
	.help = "how many logs the keys are hashed to; 0: one for each node",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, options.partitions),
	.initial = 0,
	.min = 0,
	.max = ISR_PARTITIONS_MAX},
    {.name = "replication-factor",
	.help = "how many nodes have a copy of a partition; all of them, if there are fewer",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, options.replication_factor),
	.initial = 3,
	.min = 1,
	.max = ISR_REPLICAS_MAX},
    {.name = "min-insync-replicas",
	.help = "how many replicas must have an entry before it is committed; all of them, if there are fewer",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, options.min_insync_replicas),
	.initial = 2,
	.min = 1,
	.max = ISR_REPLICAS_MAX},
    {.name = "acks",
	.help = "who has a message when it is acknowledged: all in-sync replicas, or 1, the leader",
	.type = OPTION_TEXT,
	.offset = offsetof(struct kafka, acks),
	.text = "all"},
    {.name = "unclean-leader-election",
	.help = "let a replica that is not in sync take over from a silent leader, which loses messages",
	.type = OPTION_FLAG,
	.offset = offsetof(struct kafka, options.unclean_leader_election)},
    {.name = "replica-lag-ms",
	.help = "how long a follower may lag and stay in sync (longer in a slow network); a leader is replaced after "
		"twice as long a silence",
	.type = OPTION_INT,
	.offset = offsetof(struct kafka, options.replica_lag_ms),
	.initial = 1000,
	.min = 40,
	.max = 60000},
    {},
};

const struct program kafka_isr_program = {
    .name = "kafka-isr",
    .summary = "partitioned logs as Kafka replicates them: in-sync replicas, leader epochs and failover",
    .state_size = sizeof(struct kafka),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("kafka-isr"),
    .repairs_short_file = repairs_short_file,
};
