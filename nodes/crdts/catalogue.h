/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef CRDTS_CATALOGUE_H
#define CRDTS_CATALOGUE_H

#include "node_about.h"

static const struct node_about crdts_catalogue[] = {
    {
	.row = NODE_ROW("g-set-plain"),
	.workload = "g-set",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,

	.title = "G-Set, plain",
	.topic = "Replicated data types",
	.order = 305,
	.algorithm = "state-based CRDT that gossips the whole set",
	.source = "Shapiro et al. 2011",
	.promise = "no acknowledged element is lost; nodes that have the same elements give the same answer",
	.after_kill =
	    "the node stores nothing. Elements that no other node had are lost; the node gets the other elements "
	    "back from its peers",
	.state_limit = "none: it assumes that what it must send fits into a message",
	.breaks = {{.assumes = "that no node is killed",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("g-set"),
	.workload = "g-set",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 20"}, {.args = "--gossip-ms 1000"}},

	.title = "G-Set with deltas",
	.topic = "Replicated data types",
	.order = 310,
	.algorithm = "delta-state CRDT",
	.source = "Almeida, Shoker and Baquero 2018",
	.promise = "as for `g-set-plain`",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB of the values that a node knows. During a partition, each side can accept that much",
	.play = "--opening 1000",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("g-set-merkle"),
	.workload = "g-set",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,

	.title = "Merkle trees",
	.topic = "Replicated data types",
	.order = 315,
	.algorithm = "anti-entropy by Merkle trees",
	.source = "Merkle 1987; DeCandia et al. 2007",
	.promise = "as for `g-set-plain`; the bytes of a repair follow the difference between two nodes",
	.after_kill =
	    "the node stores nothing. Elements that no other node had are lost; the node gets the other elements "
	    "back from its peers",
	.state_limit = "none: it assumes that what it must send fits into a message",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that no node is killed",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("pn-counter"),
	.workload = "pn-counter",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 20"}, {.args = "--gossip-ms 1000"}},

	.title = "PN-Counter",
	.topic = "Replicated data types",
	.order = 320,
	.algorithm = "[two grow-only counters](pn_counter/README.md), one for increments and one for decrements",
	.source = "Shapiro et al. 2011",
	.promise =
	    "the sum is exact as soon as the last messages have arrived. An add is refused if its node sees that "
	    "the sum would exceed 64 bits",
	.without_disk = "adds that no other node had heard of may be lost",
	.play = "--opening 1000",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "counter-unexplained"}},
    },
    {
	.row = NODE_ROW("or-set"),
	.workload = "or-set",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 20"}},

	.title = "OR-Set",
	.topic = "Replicated data types",
	.order = 325,
	.algorithm = "observed-remove set, a state-based CRDT without tombstones",
	.source = "Bieniusa et al. 2012",
	.promise = "a remove cancels exactly the adds that its node knows of; all nodes converge to the same set",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB of the values that a node knows. During a partition, each side can accept that much",
	.play = "--node-count 3 --opening 1000",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "or-set-lost"}},
    },
    {
	.row = NODE_ROW("text-fugue"),
	.workload = "text",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 20"}, {.args = "--rga"}},

	.title = "Fugue",
	.topic = "Replicated data types",
	.order = 330,
	.algorithm = "[Fugue](fugue/README.md): a sequence CRDT, in which characters form a tree",
	.source = "Weidner and Kleppmann 2023",
	.promise = "all nodes converge to the same text, and no two characters ever change their order; words that are "
		   "typed at one place are not mixed",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB of the values that a node knows. During a partition, each side can accept that much",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that a node keeps its edits until they have spread",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "text/lost-character"}},
    },
    {0},
};

#endif
