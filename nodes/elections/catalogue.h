/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef ELECTIONS_CATALOGUE_H
#define ELECTIONS_CATALOGUE_H

#include "node_about.h"

static const struct node_about elections_catalogue[] = {
    {
	.row = NODE_ROW("election-bully"),
	.workload = "election",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.survives = "one,clean,survivors",

	.title = "Bully election",
	.topic = "Elections and locks",
	.order = 805,
	.algorithm = "the bully algorithm: the highest-ranked live node leads",
	.source = "Garcia-Molina 1982",
	.promise = "as for `election-raft`; in addition, the highest-ranked node leads, and each side of a partition "
		   "has a leader",
	.available = "at every node, once it has heard of any leader",
	.after_kill = "the node must not be restarted, because it would reuse terms in which it has already led",
	.play = "--opening 3700",
	.breaks = {{.assumes = "that messages arrive in time",
	    .flags = "--time-limit 10 --latency 30000",
	    .finding = "election/no-leader"}},
    },
    {
	.row = NODE_ROW("election-ring"),
	.workload = "election",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.survives = "one,clean,survivors",
	.rounds = 4,

	.title = "Ring election",
	.topic = "Elections and locks",
	.order = 810,
	.algorithm = "candidates' names travel round a ring, and each node drops the names of lower-ranked nodes",
	.source = "Chang and Roberts 1979",
	.promise = "as for `election-bully`, but agreement takes up to 10 s plus four rounds of the ring",
	.available = "as for `election-bully`",
	.after_kill = "the node must not be restarted, because it would reuse terms in which it has already led",
	.play = "--opening 4400",
	.breaks = {{.assumes = "that a round takes less than 3 s",
	    .flags = "--rate 50 --time-limit 10 --latency 2000",
	    .finding = "election/other-leader"}},
    },
    {
	.row = NODE_ROW("election-floodmax"),
	.workload = "election",
	.faults = "loss,duplicate,clock,slow",
	.rounds = 1,

	.title = "FloodMax",
	.topic = "Elections and locks",
	.order = 815,
	.algorithm = "FloodMax on a grid, in the rounds of a synchronizer",
	.source = "Lynch 1996",
	.promise = "all nodes name the highest-ranked node. It elects only once, so this holds only under `loss`, "
		   "`duplicate`, `slow` and `clock`",
	.available = "at every node, after as many rounds as the grid's diameter",
	.after_kill = "the node must not be restarted, because its neighbours do not repeat their rounds",
	.play = "--node-count 9 --opening 3000",
	.breaks = {{.assumes = "that the diameter is known",
	    .flags = "--node-count 9 --time-limit 10 -- --diam 3",
	    .finding = "election/two-leaders"}},
    },
    {
	.row = NODE_ROW("election-raft"),
	.workload = "election",
	.faults = NODE_ALL_FAULTS,
	.checks = "--consistency-models monotonic-reads",
	.core = "majority,clean",
	.survives = "majority,clean,survivors",

	.title = "Raft's election",
	.topic = "Elections and locks",
	.order = 820,
	.algorithm = "Raft's leader election: the node with the votes of a majority leads",
	.source = "Ongaro and Ousterhout 2014",
	.promise =
	    "each term has one leader, and no node goes back to an earlier term; within 10 s after the faults, all "
	    "nodes name the same leader",
	.available = "at every node that knows of a leader; electing one needs a connected majority, and a node that "
		     "can send but not receive keeps deposing the leader",
	.without_disk = "the node must not be restarted, because it could vote twice in a term",
	.play = "--opening 3700",
	.breaks = {{.assumes = "that votes are never forgotten",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2 --seed 13",
	    .finding = "election/two-leaders"}},
    },
    {
	.row = NODE_ROW("lock-ricart-agrawala"),
	.workload = "lock",
	.faults = NODE_ALL_BUT_KILLS,

	.title = "Ricart-Agrawala",
	.topic = "Elections and locks",
	.order = 825,
	.algorithm = "Lamport clocks: all other nodes must agree, and there is no leader",
	.source = "Ricart and Agrawala 1981",
	.promise = "as for `lock-lease`, provided that clients use a token at the node that issued it",
	.available = "while every node can be reached",
	.after_kill = "the node must not be restarted, because it would forget who it granted the lock to",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that no node is restarted",
	    .flags = "--node-count 3 --concurrency 2n --rate 50 --time-limit 10 --nemesis kill --nemesis-interval 0.3",
	    .finding = "lock/old-token"}},
    },
    {
	.row = NODE_ROW("lock-lease"),
	.workload = "lock",
	.faults = NODE_ALL_FAULTS,
	.core = "majority",
	.survives = "majority,survivors",

	.title = "Leases and fencing tokens",
	.topic = "Elections and locks",
	.order = 830,
	.algorithm = "leases on Raft, with fencing tokens for the resource that the lock guards",
	.source = "Gray and Cheriton 1989",
	.promise =
	    "no two clients hold the lock at the same time; once a later holder has written, the resource refuses "
	    "earlier holders",
	.without_disk = "the node no longer takes part",
	.play = "--node-count 3",
	.breaks = {{.assumes = "disks, or a node that survives",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2 --liveness 10",
	    .finding = "lock/old-token"}},
    },
    {
	.row = NODE_ROW("lock-redlock"),
	.workload = "lock",
	.faults = "partition,loss,duplicate",
	.core = "majority",
	.survives = "majority,survivors",
	.reach = {.nodes = 9,
	    .latency_ms = 50,
	    .random_ms = 10,
	    .because = "its time-outs must be short compared with a time to live of 200 ms. Every attempt asks all "
		       "nodes, and nobody queues, so many clients get in each other's way"},
	.variants = {{.args = ""}, {.args = "--fence"}},

	.title = "Redlock",
	.topic = "Elections and locks",
	.order = 835,
	.algorithm = "Redlock: expiring keys on a majority of independent instances",
	.source = "Sanfilippo; Kleppmann 2016",
	.promise =
	    "no two clients hold the lock at the same time, and no update of the resource is lost, but only under "
	    "`partition`, `loss` and `duplicate`",
	.after_kill = "the node stores nothing, and must not be restarted before its key would have expired",
	.play = "--node-count 3 --latency 20",
	.breaks = {{.assumes = "that wall clocks do not jump",
	    .flags = "--rate 50 --time-limit 10 --nemesis clock --nemesis-interval 2",
	    .finding = "lock/old-token"}},
    },
    {0},
};

#endif
