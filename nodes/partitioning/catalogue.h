/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef PARTITIONING_CATALOGUE_H
#define PARTITIONING_CATALOGUE_H

#include "node_about.h"

static const struct node_about partitioning_catalogue[] = {
    {
	.row = NODE_ROW("lin-kv-sharded"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",retry,membership",
	/* Where the groups are disjoint, a majority of all nodes may lack the majority of some group. */
	.survives = "majority,survivors",
	.survives_with = "--node-count 5",
	.variants = {{.args = "--move-every 200"}, {.args = "--move-every 1000"}, {.args = "--move-every 200"},
	    {.args = "--move-every 1000"}, {.args = "--move-every 200 --everywhere", .core = "majority"}},
	.swarm = "--live-keys 20",

	.title = "Sharded Raft",
	.topic = "Partitioning",
	.order = 1205,
	.algorithm = "[shards that move](sharding/README.md) between disjoint Raft groups, by consistent hashing with "
		     "bounded load",
	.source = "Karger et al. 1997; Mirrokni et al. 2018",
	.promise = "linearizable, also while shards move and groups join or leave",
	.available = "where a majority of the key's group can be reached. With fewer than six nodes, or with "
		     "`--everywhere`, that is any connected majority. Disjoint groups start once the first group has "
		     "reached a majority of all nodes",
	.without_disk = "the node no longer takes part in its group. If most nodes of a group have restarted, its keys "
			"get errors",
	.state_limit = "16 MiB for each of the 8 shards",
	.play = "--node-count 3 --latency 25 --live-keys 8",
	.breaks = {{.assumes = "disks, or a majority that survives",
	    .flags =
		"--seed 3 --node-count 3 --concurrency 2n --rate 50 --time-limit 10 --nemesis kill --nemesis-interval "
		"2 --liveness 10",
	    .finding = "not-live"}},
    },
    {
	.row = NODE_ROW("register-chord"),
	.workload = "register",
	.faults = NODE_ALL_FAULTS,
	.model = "eventual",
	.core = "one,clean",
	.survives = "one,second-death,isolation",
	.reach = {.random_ms = 200,
	    .because = "with 25 nodes a write can take six consecutive messages, and must finish within 4 s"},
	.rounds = 2,

	.title = "Chord",
	.topic = "Partitioning",
	.order = 1210,
	.algorithm = "[Chord](chord/README.md): a ring with fingers, and copies on successors",
	.source = "Stoica et al. 2001; Zave 2017",
	.promise = "as for `register-dynamo`",
	.available =
	    "on each side of a complete partition, once that side has repaired its ring; not while a node joins",
	.without_disk = "the node gets its keys back from its neighbours. Writes that only killed nodes had are lost, "
			"and the node's clock forgets what its clients have read",
	.state_limit = "1 MiB for a request. The state has no limit, because nodes hand it over in parts",
	.play = "--latency 50",
	.breaks = {{.assumes = "that something merges rings after a partition",
	    .scenario = "tests/scenarios/register/two-rings",
	    .flags = "-- --no-merge",
	    .finding = "register/diverged"}},
    },
    {
	.row = NODE_ROW("register-kademlia"),
	.workload = "register",
	.faults = NODE_ALL_FAULTS,
	.model = "eventual",
	.core = "one",
	.survives = "one,second-death,isolation,cut-link,deaf-node",
	.always = true,
	.reach = {.latency_ms = 200,
	    .random_ms = 100,
	    .because = "a query times out after 0.8 s, and a lookup takes several queries in a row"},
	.variants = {{.args = ""}, {.args = "--alpha 1"}, {.args = "--bucket-size 3"}, {.args = "--bucket-size 8"}},

	.title = "Kademlia",
	.topic = "Partitioning",
	.order = 1215,
	.algorithm =
	    "[Kademlia](kademlia/README.md): buckets of contacts by XOR distance, parallel lookups, and copies on "
	    "the closest nodes",
	.source = "Maymounkov and Mazières 2002",
	.promise = "as for `register-dynamo`",
	.without_disk =
	    "the node gets each key back the next time the key is read or written. A write is lost if all nodes that "
	    "have it are killed before then, and the node's clock forgets what its clients have read",
	.state_limit = "64 KiB for a request. The state has no limit, because nodes hand it over in parts",
	.breaks = {{.assumes = "that a read may be stale while the closest nodes are out of reach",
	    .flags = "--rate 20 --time-limit 20 --nemesis partition",
	    .finding = "register-should-hold"}},
    },
    {
	.row = NODE_ROW("register-parity"),
	.workload = "register",
	.faults = "partition,pause,loss,clock",
	.survives = "all-but-one,death,isolation,cut-link,deaf-node,spare-first",
	.reach = {.latency_ms = 100,
	    .random_ms = 100,
	    .path_ms = 400,
	    .because = "all clients may want the same stripe, and a write holds it for three round trips"},

	.title = "RAID 5",
	.topic = "Partitioning",
	.order = 1220,
	.algorithm = "one controller stripes keys over disks with rotating parity, as in RAID 5",
	.source = "Patterson, Gibson and Katz 1988",
	.promise =
	    "linearizable reads and writes under `partition`, `pause`, `loss` and `clock`; one lost disk is rebuilt",
	.available = "while the controller and all disks but one answer, and those disks need no rebuild",
	.after_kill = "disks may be killed. If the controller dies during a write, the next disk failure can corrupt "
		      "another key in that stripe",
	.without_disk =
	    "one lost disk at a time can be rebuilt; if two are lost, operations that need them fail permanently. The "
	    "controller must not be restarted, because it would forget its stripes and which disk has failed",
	.play = "--node-count 4",
	.breaks = {{.assumes = "that the controller does not die during a write",
	    .scenario = "tests/scenarios/register/write-hole",
	    .finding = "register-read key=1 value=15"}},
    },
    {
	.row = NODE_ROW("index-by-document"),
	.workload = "index",
	.faults = "partition,pause,loss,clock,slow",

	.title = "Secondary index by document",
	.topic = "Partitioning",
	.order = 1225,
	.algorithm = "a local secondary index: a put touches one node, and a find asks all of them",
	.source = "Kleppmann 2017",
	.promise =
	    "each record is linearizable, and no find is stale or partial, unless the network duplicates messages",
	.available = "puts and gets work wherever the key's owner is reachable; finds need all nodes",
	.after_kill = "the node stores nothing, so its records are lost",
	.state_limit = "none: it assumes that whatever it sends fits in one message",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that no node is killed",
		       .flags = "--rate 20 --time-limit 10 --nemesis kill --nemesis-interval 2",
		       .finding = "index/outdated-record"},
	    {.assumes = "that a forwarded put arrives once",
		.flags = "--rate 100 --time-limit 10 --nemesis duplicate",
		.finding = "index/outdated-entry"}},
    },
    {
	.row = NODE_ROW("index-by-term"),
	.workload = "index",
	.faults = "partition,pause,loss,clock,slow",
	.model = "eventual",

	.title = "Secondary index by term",
	.topic = "Partitioning",
	.order = 1230,
	.algorithm = "a global secondary index: a find asks one node, which gets versioned updates after each put",
	.source = "Kleppmann 2017",
	.promise = "puts and gets are linearizable, unless the network duplicates messages; a find may be stale, but "
		   "is eventually exact",
	.available = "puts and gets work wherever the key's owner is reachable; finds need the attribute's owner",
	.after_kill = "the node stores nothing, so its records and its part of the index are lost",
	.state_limit = "none: it assumes that whatever it sends fits in one message",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that clients accept a stale find",
		       .flags = "--rate 20 --time-limit 10",
		       .finding = "index/missing-entry"},
	    {.assumes = "that no node is killed",
		.flags = "--rate 20 --time-limit 10 --nemesis kill --nemesis-interval 2 --consistency-models eventual",
		.finding = "index/outdated-record"}},
    },
    {0},
};

#endif
