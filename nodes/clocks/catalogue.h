/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef CLOCKS_CATALOGUE_H
#define CLOCKS_CATALOGUE_H

#include "node_about.h"

static const struct node_about clocks_catalogue[] = {
    {
	.row = NODE_ROW("causal-vector"),
	.workload = "causal",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 1"}},

	.title = "Vector clocks",
	.topic = "Clocks",
	.order = 405,
	.algorithm = "vector clocks",
	.source = "Birman, Schiper and Stephenson 1991",
	.promise = "every post appears after all posts that its author may have seen, and no acknowledged post is lost",
	.without_disk = "the node must not be restarted, because its logical clock would start again from zero",
	.state_limit = "32 MiB in total; each node may accept an equal share",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that concurrent posts may be seen in any order",
	    .flags = "--rate 50 --time-limit 10 --latency 50 --consistency-models prefix",
	    .finding = "causal-other-order"}},
    },
    {
	.row = NODE_ROW("causal-total"),
	.workload = "causal",
	.faults = NODE_ALL_FAULTS,
	.checks = "--consistency-models prefix",
	.core = "one",
	.always = true,
	.variants = {{.args = ""}, {.args = "--gossip-ms 1"}},

	.title = "Lamport clocks",
	.topic = "Clocks",
	.order = 410,
	.algorithm = "Lamport's clock",
	.source = "Lamport 1978",
	.promise = "as for `causal-vector`; in addition, for any two reads, one is a prefix of the other",
	.available = "always, but no new post appears while any node is unreachable; a post waits up to 3 s to appear",
	.without_disk = "the node must not be restarted, because its logical clock would start again from zero",
	.state_limit = "32 MiB in total; each node may accept an equal share",
	.play = "--node-count 3 --opening 1000",
	.breaks = {{.assumes = "that a node never forgets its clock",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "causal-post-vanished"}},
    },
    {
	.row = NODE_ROW("causal-matrix"),
	.workload = "causal",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,

	.title = "Matrix clocks",
	.topic = "Clocks",
	.order = 415,
	.algorithm = "a replicated log with matrix clocks",
	.source = "Wuu and Bernstein 1984",
	.promise = "as for `causal-vector`; a post leaves the log once every node is known to have it",
	.after_kill = "the node must not be restarted, because its peers have discarded the records that it had",
	.state_limit = "32 MiB for the posts that are still in the log, divided equally among the nodes",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that no node is killed",
	    .flags = "--seed 2 --rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "causal-post-vanished"}},
    },
    {
	.row = NODE_ROW("clock-sync"),
	.workload = "clock",
	.faults = NODE_ALL_FAULTS,
	.survives = "majority,second-death,isolation,cut-link,deaf-node",

	.title = "Clock synchronisation",
	.topic = "Clocks",
	.order = 420,
	.algorithm = "nodes read each other's clocks, and intersect the intervals",
	.source = "Cristian 1989; Marzullo 1984",
	.promise = "every answer contains the true time, if fewer than half of the wall clocks are wrong",
	.available =
	    "at any node that has read about half of the clocks at least once; its intervals widen while it is cut off",
	.play = "--node-count 3 --opening 2500",
	.breaks = {{.assumes = "a bound on clock drift",
	    .flags = "--nemesis clock -- --drift-ppm 0",
	    .finding = "clock-disjoint"}},
    },
    {0},
};

#endif
