/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef QUORUMS_CATALOGUE_H
#define QUORUMS_CATALOGUE_H

#include "node_about.h"

static const struct node_about quorums_catalogue[] = {
    {
	.row = NODE_ROW("register-abd"),
	.workload = "register",
	.faults = NODE_ALL_FAULTS,
	.core = "majority",
	.survives = "majority,survivors",

	.title = "ABD",
	.topic = "Quorums and chains",
	.order = 705,
	.algorithm = "quorums without consensus: a read writes back what it has found",
	.source = "Attiya, Bar-Noy and Dolev 1995; Lynch and Shvartsman 1997",
	.promise = "linearizable reads and writes",
	.without_disk =
	    "the node must not be restarted, because it would answer without the data that it had acknowledged",
	.state_limit = "none: it never sends its whole state",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that a read writes back what it returns",
		       .scenario = "tests/scenarios/register/new-then-old",
		       .flags = "-- --no-write-back",
		       .finding = "register-read key=0 value=1"},
	    {.assumes = "a disk",
		.flags = "--node-count 3 --rate 50 --time-limit 10 --nemesis kill,partition --nemesis-interval 0.5",
		.finding = "register-read"}},
    },
    {
	.row = NODE_ROW("register-dynamo"),
	.workload = "register",
	.faults = NODE_ALL_FAULTS,
	.model = "eventual",
	.core = "majority",
	.survives = "majority,second-death,isolation,cut-link,deaf-node",

	.title = "Dynamo",
	.topic = "Quorums and chains",
	.order = 710,
	.algorithm = "sloppy quorums, version vectors, read repair, hinted hand-off",
	.source = "DeCandia et al. 2007",
	.promise = "all nodes converge to one value for each key, and never to a value that a client had read and then "
		   "overwritten",
	.available = "wherever two nodes are connected",
	.without_disk =
	    "the node must not be restarted, because it would answer without the data that it had acknowledged",
	.state_limit =
	    "63 MiB for all versions of a key. A key has up to 32 versions, so one write may use 1/32 of that",
	.play = "--node-count 4",
	.breaks = {{.assumes = "that clients can tolerate a stale value, since sloppy quorums need not intersect",
	    .scenario = "tests/scenarios/register/sloppy-quorum",
	    .finding = "register-read key=0 value=1"}},
    },
    {
	.row = NODE_ROW("lin-kv-primary-backup"),
	.workload = "lin-kv",
	.faults = NODE_ALL_BUT_KILLS ",kill,retry",
	.survives = "all-but-one,death,isolation,spare-first",
	.swarm = "--spare n0 --max-down 1",
	.reach = {.latency_ms = 100,
	    .random_ms = 50,
	    .because = "a new backup must have the state before the next server fails, and the time-outs are fixed"},

	.title = "Primary-backup",
	.topic = "Quorums and chains",
	.order = 712,
	.algorithm = "a primary and a backup, which the first node chooses as the view service",
	.source = "Alsberg and Day 1976; Lamport, Malkhi and Zhou 2009",
	.promise = "linearizable, and a request that a session repeats is performed at most once",
	.available = "at the nodes that know and reach the primary, while that reaches its backup. Replacing a server "
		     "takes the first node",
	.after_kill = "the server comes back empty, and may become the next backup. The first node must not be killed, "
		      "and the others only one at a time",
	.state_limit = "32 MiB",
	.play = "--node-count 4 --opening 2400",
	.breaks = {{.assumes = "that servers fail one at a time",
	    .flags = "--node-count 3 --concurrency 2n --rate 50 --time-limit 20 --nemesis kill --nemesis-interval 2 "
		     "--spare n0 --liveness 10",
	    .finding = "not-live"}},
    },
    {
	.row = NODE_ROW("lin-kv-chain"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",service",
	.survives = "one,second-death",
	.reach = {.nodes = 8,
	    .random_nodes = 6,
	    .path_ms = 3000,
	    .because = "a write passes through all members, and its client waits only ten latencies"},
	.variants = {{.args = ""}, {.args = "--lease-ms 600"}},

	.title = "Chain replication",
	.topic = "Quorums and chains",
	.order = 715,
	.algorithm = "[chain replication](chain/README.md) and CRAQ: reads at any member",
	.source = "van Renesse and Schneider 2004; Terrace and Freedman 2009",
	.promise = "linearizable, if clocks run at nearly the same rate",
	.available = "at the members of the chain, while the service answers. One live member is enough. Writes pause "
		     "after each change of the chain, and the member that receives a write must reach the head. "
		     "Members keep renewing leases in `lin-kv`, so Maelstrom may crash with \"Invalid dest\" as a run "
		     "ends, especially at high latencies. If it does, run the test again",
	.without_disk =
	    "the node joins again; if it was the last member, the data is lost and all requests get error 11",
	.state_limit = "32 MiB",
	.play = "--node-count 4 --opening 2100",
	.breaks = {{.assumes = "that a removed tail stops answering reads",
		       .scenario = "tests/scenarios/lin-kv/old-tail",
		       .flags = "-- --no-lease",
		       .finding = "register-read key=0 value=1"},
	    {.assumes = "a disk, or a member that survives",
		.flags =
		    "--node-count 3 --concurrency 2n --rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2 "
		    "--liveness 20",
		.finding = "not-live"}},
    },
    {
	.row = NODE_ROW("kafka-isr"),
	.workload = "kafka",
	.faults = NODE_ALL_FAULTS ",service,lag",
	.survives = "all-but-one,death",
	.checks = "--consistency-models monotonic-reads",
	.variants = {{.args = ""}, {.args = "--partitions 1"}, {.args = "--min-insync-replicas 1"},
	    {.args = "--replication-factor 2", .core = "all"},
	    {.args = "--replication-factor 5 --min-insync-replicas 3", .core = "all"}},

	.title = "Kafka's in-sync replicas",
	.topic = "Quorums and chains",
	.order = 720,
	.algorithm = "[Kafka's replication](isr/README.md): in-sync replicas, a high watermark and leader epochs",
	.source = "Wang and others 2015; KIP-101 and KIP-279",
	.promise = "no acknowledged message is lost, moved or repeated, and no poll skips one",
	.available = "where the leader of the key's partition is reachable, as long as the partition has enough "
		     "in-sync replicas. Replacing a leader or a follower requires the service, and a restarted leader "
		     "needs a second in-sync replica",
	.without_disk = "the node copies its partitions again. A partition is lost if all its in-sync replicas were "
			"killed, and requests for it get errors",
	.state_limit = "none: followers fetch a log in pieces",
	.play = "--node-count 3 --key-count 2",
	.breaks = {{.assumes = "that only an in-sync replica is elected",
		       .flags =
			   "--seed 3 --node-count 3 --concurrency 4n --rate 20 --time-limit 40 --nemesis partition "
			   "-- --unclean-leader-election",
		       .finding = "kafka-same-offset"},
	    {.assumes = "that a send waits for all in-sync replicas",
		.flags = "--node-count 3 --concurrency 4n --rate 20 --time-limit 20 --nemesis partition -- --acks 1",
		.finding = "kafka-same-offset"}},
    },
    {0},
};

#endif
