/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef GOSSIP_CATALOGUE_H
#define GOSSIP_CATALOGUE_H

#include "node_about.h"

static const struct node_about gossip_catalogue[] = {
    {
	.row = NODE_ROW("broadcast-flood"),
	.workload = "broadcast",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.survives_with = "--topology total",
	.always = true,
	.rounds = 2,
	.swarm = "--rate 5 --message-budget 1000",

	.title = "Flooding",
	.topic = "Gossip",
	.order = 205,
	.algorithm = "the textbook algorithm: flooding over the topology, with acknowledgements and retries",
	.source = "Lynch 1996",
	.promise = "as for `broadcast`, with many more messages",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB for all the values at a node. During a partition, each side can accept that much",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("broadcast-direct"),
	.workload = "broadcast",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,

	.title = "Direct mail",
	.topic = "Gossip",
	.order = 210,
	.algorithm = "direct mail: each value goes straight to every node, and the star of `broadcast` repairs losses",
	.source = "Demers et al. 1987",
	.promise = "as for `broadcast`. It has the shortest latency, but sends a message to every node for each value",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB for all the values at a node. During a partition, each side can accept that much",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("broadcast-plumtree"),
	.workload = "broadcast",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.survives_with = "--topology total",
	.always = true,
	.rounds = 2,

	.title = "Plumtree",
	.topic = "Gossip",
	.order = 215,
	.algorithm =
	    "[Plumtree](plumtree/README.md): a spanning tree of the topology for each sender, which gossip repairs",
	.source = "Leitão, Pereira and Rodrigues 2007",
	.promise = "no acknowledged value is lost; each value takes about n - 1 messages, and no node is a hub",
	.without_disk = "values that no other node had are lost; the node gets the other values back from its peers",
	.state_limit = "32 MiB for all the values at a node. During a partition, each side can accept that much",
	.play = "--node-count 4",
	.breaks = {{.assumes = "a disk",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill,partition --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("broadcast-bfs"),
	.workload = "broadcast",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.always = true,
	.rounds = 2,

	.title = "Breadth-first tree",
	.topic = "Gossip",
	.order = 220,
	.algorithm = "a breadth-first tree of the topology, built layer by layer",
	.source = "Lynch 1996",
	.promise = "no acknowledged value is lost; a tree of depth D takes at most 4E + 2ND messages, and then each "
		   "value takes N - 1",
	.after_kill = "the node must not be restarted, because it would forget its values, the topology and its place "
		      "in the tree",
	.state_limit = "32 MiB in total; each node may accept an equal share",
	.play = "--node-count 6",
	.breaks = {{.assumes = "that no node is killed",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {
	.row = NODE_ROW("broadcast-mst"),
	.workload = "broadcast",
	.faults = NODE_ALL_BUT_KILLS,
	.core = "one",
	.always = true,
	.rounds = 2,

	.title = "Minimum spanning tree (GHS)",
	.topic = "Gossip",
	.order = 225,
	.algorithm = "the minimum spanning tree of the topology",
	.source = "Gallager, Humblet and Spira 1983",
	.promise = "no acknowledged value is lost; the tree takes at most 2E + 5N log2 N messages, and then each value "
		   "takes N - 1",
	.after_kill = "the node must not be restarted, because it would forget its values, the topology and its place "
		      "in the tree",
	.state_limit = "32 MiB in total; each node may accept an equal share",
	.play = "--node-count 6",
	.breaks = {{.assumes = "that no node is killed",
	    .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
	    .finding = "missing-value"}},
    },
    {0},
};

#endif
