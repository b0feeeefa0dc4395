/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef FAILURE_DETECTION_CATALOGUE_H
#define FAILURE_DETECTION_CATALOGUE_H

#include "node_about.h"

static const struct node_about failure_detection_catalogue[] = {
    {
	.row = NODE_ROW("members-heartbeat"),
	.workload = "members",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,clean,survivors",
	.always = true,

	.title = "Gossiped heartbeats",
	.topic = "Failure detection",
	.order = 505,
	.algorithm = "nodes gossip when they last heard of each node",
	.source = "van Renesse, Minsky and Hayden 1998",
	.promise = "from 10 s after the last fault, every node lists exactly the live nodes",
	.breaks = {{.assumes = "that a silent node is dead",
	    .flags = "--time-limit 30 --latency 3000",
	    .finding = "members/missing-member"}},
    },
    {
	.row = NODE_ROW("members-phi"),
	.workload = "members",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,clean,survivors",
	.always = true,
	.reach = {.random_ms = 100,
	    .because = "it considers a peer with regular heartbeats dead after 2.4 s of silence, and one late message "
		       "delays the messages that follow it"},

	.title = "Phi accrual detector",
	.topic = "Failure detection",
	.order = 510,
	.algorithm = "the phi accrual detector, which learns how long each node is usually silent",
	.source = "Hayashibara et al. 2004",
	.promise = "as for `members-heartbeat`",
	.breaks = {{.assumes = "that answers take less than 5 s",
	    .flags = "--time-limit 30 --latency 3000",
	    .finding = "members/missing-member"}},
    },
    {
	.row = NODE_ROW("members-swim"),
	.workload = "members",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,second-death,isolation,cut-link,deaf-node",
	.always = true,

	.title = "SWIM",
	.topic = "Failure detection",
	.order = 515,
	.algorithm = "[SWIM](swim/README.md): indirect pings through other nodes, and suspicions that a live node can "
		     "refute. The cost per node does not grow with the cluster",
	.source = "Das, Gupta and Motivala 2002",
	.promise = "as for `members-heartbeat`",
	.breaks = {{.assumes = "that a suspected node can object in time",
	    .flags = "--time-limit 30 --latency 3000",
	    .finding = "members/missing-member"}},
    },
    {0},
};

#endif
