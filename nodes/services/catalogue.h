/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef SERVICES_CATALOGUE_H
#define SERVICES_CATALOGUE_H

#include "node_about.h"

static const struct node_about services_catalogue[] = {
    {
	.row = NODE_ROW("lin-kv-proxy"),
	.workload = "lin-kv",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",

	.title = "Proxy for lin-kv",
	.topic = "Nodes on a service",
	.order = 605,
	.algorithm = "passes each request on to the service `lin-kv`",
	.promise = "linearizable",
	.available = "while the service answers",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that the service answers in time",
	    .flags = "--concurrency 2n --rate 50 --time-limit 60 --latency 2000",
	    .finding = "never-succeeded kind=cas"}},
    },
    {
	.row = NODE_ROW("g-counter-seq-kv"),
	.workload = "g-counter",
	.faults = NODE_ALL_FAULTS,
	.checks = "--consistency-models monotonic-reads",
	.core = "one",
	.survives = "one,survivors",

	.title = "Counter on seq-kv",
	.topic = "Nodes on a service",
	.order = 610,
	.algorithm = "one key per node in the sequentially consistent service `seq-kv`",
	.source = "Lamport 1979",
	.promise = "a read sees every add that was acknowledged before it, although the service's reads may be stale",
	.available = "while the service answers",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that the service answers",
	    .flags = "--rate 50 --time-limit 10 --nemesis service --nemesis-interval 5 --availability total",
	    .finding = "too-few-succeeded"}},
    },
    {
	.row = NODE_ROW("kafka-lin-kv"),
	.workload = "kafka",
	.faults = NODE_ALL_FAULTS,
	.checks = "--consistency-models monotonic-reads",
	.core = "one",
	.survives = "one,survivors",
	.swarm = "--max-writes-per-key 16 --message-budget 2000",

	.title = "Kafka-style log on lin-kv",
	.topic = "Nodes on a service",
	.order = 615,
	.algorithm = "logs in chunks on the service `lin-kv`",
	.source = "Kreps, Narkhede and Rao 2011",
	.promise = "linearizable logs, whatever happens to nodes",
	.available = "while the service answers",
	.play = "--node-count 3 --key-count 2",
	.breaks = {{.assumes = "that the service answers",
	    .flags = "--seed 7 --rate 50 --time-limit 10 --nemesis service --nemesis-interval 5 --availability 0.95",
	    .finding = "too-few-succeeded"}},
    },
    {0},
};

#endif
