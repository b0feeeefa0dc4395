/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef BYZANTINE_CATALOGUE_H
#define BYZANTINE_CATALOGUE_H

#include "node_about.h"

static const struct node_about byzantine_catalogue[] = {
    {
	.row = NODE_ROW("lin-kv-pbft"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",lie",
	.core = "two-thirds",
	.survives = "two-thirds,survivors",

	.title = "PBFT",
	.topic = "Byzantine consensus",
	.order = 1105,
	.algorithm = "[PBFT](pbft/README.md)",
	.source = "Castro and Liskov 1999",
	.promise = "linearizable, even while f of 3f + 1 nodes lie",
	.available = "where more than (n + f) / 2 honest nodes are connected: 3 of 4 nodes, but 4 of 5",
	.without_disk = "the node counts as one of the f liars",
	.state_limit = "32 MiB. A snapshot also holds up to 256 recent answers for each node, of up to 32 KiB each",
	.play = "--node-count 4 --latency 20 --rate 2 --opening 2100",
	.breaks = {{.assumes = "that fewer than a third of the nodes lie",
	    .flags = "--seed 2 --node-count 3 --liars 1 --concurrency 2n --rate 20 --time-limit 3 --nemesis lie",
	    .finding = "unwritten-value-of-key"}},
    },
    {
	.row = NODE_ROW("lin-kv-tendermint"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",lie",
	.core = "two-thirds",
	.survives = "two-thirds,survivors",
	.reach = {.latency_ms = 90,
	    .random_ms = 50,
	    .because = "its time-outs restart at each height, and a proposal must arrive within 0.3 s"},

	.title = "Tendermint",
	.topic = "Byzantine consensus",
	.order = 1110,
	.algorithm =
	    "[Tendermint](tendermint/README.md): a new proposer for each round, and a lock instead of a view change",
	.source = "Buchman, Kwon and Milosevic 2018",
	.promise = "linearizable, even while f of 3f + 1 nodes lie",
	.available = "as for `lin-kv-pbft`; each dead node's turn to propose costs about 0.4 s",
	.without_disk = "the node counts as one of the f liars",
	.state_limit = "32 MiB. A snapshot also holds up to 256 recent answers for each node, of up to 32 KiB each",
	.play = "--node-count 4 --latency 20 --rate 2 --opening 2100",
	.breaks = {{.assumes = "that more than two thirds of the nodes are connected",
	    .flags =
		"--node-count 4 --concurrency 2n --rate 20 --time-limit 10 --nemesis partition --nemesis-interval 2 "
		"--availability total",
	    .finding = "too-few-succeeded"}},
    },
    {
	.row = NODE_ROW("lin-kv-hotstuff"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS ",lie",
	.core = "two-thirds",
	.survives = "two-thirds,survivors",
	.reach = {.latency_ms = 90,
	    .random_ms = 75,
	    .because = "an operation can take ten latencies, and a client waits only ten latencies or 1 s. With 100 to "
		       "400 ms, a few operations in a hundred time out"},

	.title = "HotStuff",
	.topic = "Byzantine consensus",
	.order = 1115,
	.algorithm = "[chained HotStuff](hotstuff/README.md): a leader collects the votes",
	.source = "Yin et al. 2019",
	.promise = "linearizable, even while f of 3f + 1 nodes lie",
	.available = "where more than (n + f) / 2 honest nodes are connected: 3 of 4 nodes, but 4 of 5",
	.without_disk = "the node counts as one of the f liars",
	.state_limit = "32 MiB. A snapshot also holds up to 256 recent answers for each node, of up to 32 KiB each",
	.play = "--node-count 4 --latency 20 --rate 2",
	.breaks = {{.assumes = "disks, or that fewer than a third of the nodes forget",
	    .flags =
		"--node-count 4 --concurrency 2n --rate 20 --time-limit 5 --nemesis kill --nemesis-interval 1 --strict",
	    .finding = "register-no-order before=<<register-error code=20>>"}},
    },
    {0},
};

#endif
