/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef CONSENSUS_CATALOGUE_H
#define CONSENSUS_CATALOGUE_H

#include "node_about.h"

static const struct node_about consensus_catalogue[] = {
    {
	.row = NODE_ROW("lin-kv-plain"),
	.workload = "lin-kv",
	.faults = "partition,kill,pause,loss,clock,slow,disk",
	.core = "majority,clean",
	.survives = "majority,clean,survivors",
	.reach = {.latency_ms = 200,
	    .random_ms = 150,
	    .because = "its time-outs are fixed, and a forwarded command must make two round trips within 900 ms"},

	.title = "Raft, plain",
	.topic = "Consensus",
	.order = 1005,
	.algorithm = "Raft's Figure 2 and nothing else",
	.source = "Ongaro and Ousterhout 2014",
	.promise = "linearizable, unless the network duplicates messages",
	.available = "in a connected majority, if the other nodes are down or [cut off "
		     "completely](raft/README.md#when-a-link-fails); an election takes 1 to 2 s",
	.without_disk = "the node must not be restarted, because it would forget its vote and its log",
	.state_limit = "none: it assumes that whatever it sends fits in one message",
	.play = "--opening 3000",
	.breaks = {{.assumes = "that a forwarded command arrives once",
		       .flags =
			   "--seed 7 --node-count 3 --concurrency 2n --rate 30 --time-limit 10 --nemesis duplicate",
		       .finding = "register-read"},
	    {.assumes = "that a leader counts copies only for entries of its own term (Figure 8)",
		.scenario = "tests/scenarios/lin-kv/figure-8",
		.finding = "crash-exited status=1"},
	    {.assumes = "that no client repeats a request, since it would perform that write twice",
		.flags = "--node-count 3 --concurrency 2n --rate 30 --time-limit 10 --nemesis retry",
		.finding = "register-read"}},
    },
    {
	.row = NODE_ROW("lin-kv"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",retry,membership",
	.core = "majority",
	.survives = "majority,survivors",
	/* The voters move in one run of three. */
	.variants = {{.args = ""}, {.args = ""},
	    {.args = "--reconfigure-every 300", .unless = "membership", .core = "all"},
	    {.args = "--lease", .unless = "clock"}, {.args = "--lease", .unless = "clock"},
	    {.args = "--lease --reconfigure-every 100", .unless = "clock,membership", .core = "all"}},

	.title = "Raft",
	.topic = "Consensus",
	.order = 1010,
	.algorithm = "[Raft](raft/README.md), with snapshots, pre-votes and reads that need no log entry",
	.source = "Ongaro and Ousterhout 2014",
	.promise = "linearizable",
	.available =
	    "in a connected majority. After a partition it recovers within two election time-outs in the median, "
	    "and within five in 99 of 100 cases",
	.without_disk = "the node no longer takes part",
	.state_limit = "256 MiB. Near this limit, a snapshot stalls the leader for a while",
	.breaks = {{.assumes = "that no node lies",
	    .flags = "--seed 94 --node-count 4 --concurrency 2n --rate 20 --time-limit 3 --nemesis lie",
	    .finding = "register-read"}},
    },
    {
	.row = NODE_ROW("lin-kv-paxos"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS,
	.core = "majority",
	.survives = "majority,survivors",
	/* Majorities come twice as often. The other quorums are those that fit every size of cluster. */
	.variants = {{.args = ""}, {.args = ""}, {.args = "--quorums n,1", .core = "all"}, {.args = "--keep 2"},
	    {.args = "--keep 2"}, {.args = "--quorums 1,n --keep 2", .core = "all"}},

	.title = "Multi-Paxos",
	.topic = "Consensus",
	.order = 1015,
	.algorithm = "[Multi-Paxos](paxos/README.md), optionally with flexible quorums",
	.source = "Lamport 2001; van Renesse and Altinbuken 2015; Howard, Malkhi and Spiegelman 2016",
	.promise = "linearizable",
	.without_disk = "the node no longer takes part",
	.state_limit = "32 MiB. A snapshot also holds up to 256 recent answers for each node, of up to 32 KiB each",
	.breaks = {{.assumes = "that no node lies",
		       .flags = "--node-count 4 --concurrency 2n --rate 20 --time-limit 3 --nemesis lie --seed 50",
		       .finding = "unwritten-value-of-key"},
	    {.assumes = "that the quorums of Flexible Paxos intersect",
		.flags =
		    "--node-count 5 --concurrency 2n --rate 20 --time-limit 10 --nemesis partition --nemesis-interval "
		    "2 -- --quorums 3,2",
		.finding = "register-read"}},
    },
    {
	.row = NODE_ROW("lin-kv-caspaxos"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS,
	.core = "majority",
	.survives = "majority,survivors",

	.title = "CASPaxos",
	.topic = "Consensus",
	.order = 1020,
	.algorithm = "[CASPaxos](caspaxos/README.md): no leader, no log",
	.source = "Rystsov 2018",
	.promise = "linearizable",
	.available = "in a connected majority, without waiting for an election",
	.without_disk = "the node no longer takes part",
	.state_limit = "none: it never sends its whole state",
	.play = "--node-count 3",
	.breaks = {{.assumes = "disks, or a majority that survives",
	    .flags =
		"--seed 3 --node-count 3 --concurrency 2n --rate 50 --time-limit 10 --nemesis kill --nemesis-interval "
		"2 --liveness 10",
	    .finding = "not-live"}},
    },
    {
	.row = NODE_ROW("lin-kv-epaxos"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS,
	.core = "majority",
	.survives = "majority,survivors",
	.variants = {{.args = ""}, {.args = "--keep 2"}},

	.title = "EPaxos",
	.topic = "Consensus",
	.order = 1025,
	.algorithm = "[Egalitarian Paxos](epaxos/README.md): no leader, and only conflicts are ordered",
	.source = "Moraru, Andersen and Kaminsky 2013; Sutra 2020",
	.promise = "linearizable",
	.without_disk = "the node no longer takes part",
	.state_limit = "16 MiB of executed state at a node. Concurrent writes can exceed the limit together",
	.play = "--node-count 3",
	.breaks = {{.assumes = "disks, or a majority that survives",
	    .flags =
		"--seed 8 --node-count 3 --concurrency 2n --rate 20 --time-limit 5 --nemesis kill --nemesis-interval "
		"2 --liveness 10",
	    .finding = "not-live"}},
    },
    {0},
};

#endif
