/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef SYSTEMS_CATALOGUE_H
#define SYSTEMS_CATALOGUE_H

#include "node_about.h"

static const struct node_about systems_catalogue[] = {
    {
	.row = NODE_ROW("cache"),
	.workload = "cache",
	.faults = NODE_ALL_FAULTS ",service",
	.variants = {{.args = ""}, {.args = ""}, {.args = "--bytes 200"}},

	.title = "Cache with a circuit breaker",
	.topic = "Whole systems",
	.order = 1405,
	.algorithm = "LRU, a Bloom filter and a circuit breaker in front of the service `lin-kv`",
	.source = "Bloom 1970; Nygard 2007",
	.promise = "a get returns a value that was current within the last 2 s; a silent service gets at most one "
		   "probe a second",
	.available = "where the key's owner is reachable, if the owner has the answer or can get it from the service",
	.play = "--node-count 3 --rate 4 --opening 2100",
	.breaks = {{.assumes = "that values are dropped within the 2 s that clients allow",
	    .flags = "--rate 50 --time-limit 10 -- --max-age 5000",
	    .finding = "cache/stale-value"}},
    },
    {
	.row = NODE_ROW("limit-bucket"),
	.workload = "limit",
	.faults = NODE_ALL_FAULTS,

	.title = "Token buckets",
	.topic = "Whole systems",
	.order = 1410,
	.algorithm = "token buckets; shares of the rate move to the nodes where clients ask",
	.source = "Turner 1986; Raghavan et al. 2007",
	.promise =
	    "all nodes together stay within a key's rate and burst; without faults, steady demand below 80 % of the "
	    "rate is granted",
	.available = "where the key's home node is reachable",
	.play = "--node-count 3 --opening 1000",
	.breaks = {{.assumes = "that a key's home node answers in time",
	    .flags = "--rate 1 --time-limit 20 --latency 2000",
	    .finding = "limit-starved outcome=<<limit-refused>>"}},
    },
    {
	.row = NODE_ROW("limit-window"),
	.workload = "limit",
	.faults = "partition,kill,pause,loss,clock,slow,disk",

	.title = "Sliding window",
	.topic = "Whole systems",
	.order = 1415,
	.algorithm = "a sliding window: a home node logs the recent grants; optionally fixed windows",
	.source = "Desgats 2017",
	.promise = "all nodes together stay within a key's rate and burst; a take that fits in the window is granted, "
		   "unless the network duplicates messages",
	.available = "where the key's home node is reachable, starting one window after that node has started",
	.play = "--node-count 3 --opening 2100",
	.breaks = {{.assumes = "that no message arrives twice",
	    .flags = "--rate 50 --time-limit 60 --nemesis duplicate",
	    .finding = "limit-starved outcome=<<limit-refused>>"}},
    },
    {
	.row = NODE_ROW("echo-balancer"),
	.workload = "echo",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.always = true,
	.variants = {{.args = ""}, {.args = "--work-ms 1 --hedge-ms 10"}, {.args = "--choices 1 --hedge-ms 0"}},

	.title = "Load balancer",
	.topic = "Whole systems",
	.order = 1420,
	.algorithm = "a proxy with two random choices, hedged requests and a bulkhead for each tenant",
	.source = "Mitzenmacher 2001; Dean and Barroso 2013; Nygard 2007",
	.promise = "as for `echo`; a tenant's flood waits in its own queue",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that the backends can do all the work",
	    .flags = "--rate 50 --concurrency 10n --time-limit 10 --availability total -- --work-ms 500",
	    .finding = "check/refused-request"}},
    },
    {
	.row = NODE_ROW("g-counter-retry"),
	.workload = "g-counter",
	.faults = NODE_ALL_BUT_KILLS,
	.checks = "--consistency-models monotonic-reads",
	.core = "one",
	.survives = "one,survivors,spare-first",
	.always = true,

	.title = "Remote procedure calls",
	.topic = "Whole systems",
	.order = 1425,
	.algorithm = "remote procedure calls to one server: at most, at least or exactly once",
	.source = "Birrell and Nelson 1984",
	.promise = "as for `g-counter-plain`",
	.after_kill = "the node stores nothing, and must not be restarted: the server would forget the counter, and a "
		      "caller's new calls would be mistaken for duplicates",
	.play = "--node-count 3 --opening 1000",
	.breaks = {{.assumes = "that no node is killed",
		       .flags = "--rate 50 --time-limit 10 --nemesis kill --nemesis-interval 2",
		       .finding = "counter-unexplained"},
	    {.assumes = "that the server, which is the first node, does not stop permanently",
		.flags = "--node-count 3 --time-limit 1 --nemesis pause --liveness 10 --core one,death",
		.finding = "survivor-counter"}},
    },
    {
	.row = NODE_ROW("consumer-group"),
	.workload = "consumer-group",
	.faults = NODE_ALL_FAULTS ",service",
	.core = "one",
	.survives = "one,second-death",
	.reach = {.nodes = 10,
	    .path_ms = 2000,
	    .because = "each member sends heartbeats to all others, and producers take turns at the head of a log"},
	.variants = {{.args = ""}, {.args = ""}, {.args = "--semantics at-least-once", .model = "at-least-once"},
	    {.args = "--semantics at-most-once", .model = "at-most-once"}},

	.title = "Kafka's consumer group",
	.topic = "Whole systems",
	.order = 1427,
	.algorithm =
	    "members share the partitions of [logs in `lin-kv`](kv_log/README.md), rebalance in generations, and "
	    "commit results and offsets together",
	.source = "Kreps, Narkhede and Rao 2011; KIP-98; KIP-447",
	.promise = "each acknowledged record gets exactly one result, in order; `--semantics` can change that to at "
		   "most one, or at least one",
	.available =
	    "while the service answers; results appear only while the running members can also hear each other",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that the offset is committed together with the results, and not after them",
		       .flags = "--rate 50 --time-limit 20 --latency 20 --nemesis kill --nemesis-interval 2 -- "
				"--semantics at-least-once",
		       .finding = "consumer-group/repeated-result"},
	    {.assumes = "that the offset is not committed before the results either",
		.flags = "--rate 50 --time-limit 20 --latency 20 --nemesis kill --nemesis-interval 2 -- "
			 "--semantics at-most-once",
		.finding = "consumer-group/missing-result"}},
    },
    {
	.row = NODE_ROW("mapreduce"),
	.workload = "mapreduce",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.reach = {.latency_ms = 100,
	    .random_ms = 100,
	    .because = "a job takes one round trip per wave of map tasks plus two more, and must finish within 4 s"},
	.variants = {{.args = ""}, {.args = "--reducers 1"}, {.args = "--reducers 5"}, {.args = "--straggler n0"},
	    {.args = "--no-backups"}},

	.title = "MapReduce",
	.topic = "Whole systems",
	.order = 1430,
	.algorithm = "[MapReduce](mapreduce/README.md): a coordinator and workers, re-execution, backup tasks, and an "
		     "atomic commit of outputs",
	.source = "Dean and Ghemawat 2004",
	.promise = "a job returns the same word counts as a sequential run",
	.available = "always, for jobs that finish within 4 s",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that only one attempt of a task counts",
	    .flags = "--time-limit 10 --latency 50 --latency-dist exponential -- --no-atomic-commit",
	    .finding = "mapreduce-wrong"}},
    },
    {
	.row = NODE_ROW("mapreduce-spark"),
	.workload = "mapreduce",
	.faults = NODE_ALL_FAULTS,
	.core = "one",
	.survives = "one,survivors",
	.reach = {.latency_ms = 200,
	    .random_ms = 50,
	    .because = "a worker counts as lost if a fetch takes half a second, and a job must finish within 4 s"},

	.title = "Spark",
	.topic = "Whole systems",
	.order = 1432,
	.algorithm =
	    "Spark: a graph of datasets is cut into stages, and lost partitions are recomputed from their lineage",
	.source = "Zaharia et al. 2012",
	.promise = "as for `mapreduce`",
	.available = "at every running node, if the job finishes within 4 s; a job has three other workers, and each "
		     "silent one may cost 1 s",
	.play = "--node-count 4 --concurrency 1 --opening 2100",
	.breaks = {{.assumes = "that all attempts of a task have the same output",
	    .flags = "--time-limit 60 --latency 50 --nemesis kill --nemesis-interval 1 -- --random-salt",
	    .finding = "mapreduce-wrong"}},
    },
    {
	.row = NODE_ROW("gfs"),
	.workload = "gfs",
	.faults = NODE_ALL_FAULTS,
	.survives = "majority,second-death,isolation,spare-first",
	.reach = {.latency_ms = 100,
	    .random_ms = 50,
	    .because = "its time-outs are fixed, and an append that fills a chunk takes up to ten round trips"},
	.variants = {{.args = ""}, {.args = "--replicas 2"}, {.args = "--replicas 4"}, {.args = "--chunk-bytes 128"},
	    {.args = "--chunk-bytes 1024"}},

	.title = "Google File System",
	.topic = "Whole systems",
	.order = 1435,
	.algorithm = "[GFS](gfs/README.md): record append, with a master, leases and chunk versions",
	.source = "Ghemawat, Gobioff and Leung 2003",
	.promise = "an acknowledged record is whole, at its offset, in every replica that a later read uses; a file "
		   "may also have padding and duplicates",
	.available =
	    "while the master, which is the first node, and an up-to-date replica can be reached. For an append, the "
	    "client's node and the primary must also reach every replica that the master hears from",
	.without_disk =
	    "the node must not be restarted, because it would answer without the data that it had acknowledged",
	.state_limit = "32 MiB for all chunks together, counting each as full",
	.play = "--node-count 4",
	.breaks = {{.assumes = "that stale replicas are recognised",
	    .flags = "--rate 20 --time-limit 60 --nemesis kill --nemesis-interval 3 -- --data-dir any --no-versions",
	    .finding = "gfs/missing-record"}},
    },
    {
	.row = NODE_ROW("lin-kv-bigtable"),
	.workload = "lin-kv",
	.faults = "partition,kill,pause,loss,clock,slow,disk,service",
	.survives = "one,second-death",
	.reach = {.latency_ms = 50,
	    .random_ms = 25,
	    .because =
		"operations wait while their tablet is compacted or split, which can take more than ten round trips"},
	.variants = {{.args = ""}, {.args = "--log-records 2"}, {.args = "--log-records 1 --split-rows 2"}},
	.swarm = "--live-keys 20",

	.title = "Bigtable",
	.topic = "Whole systems",
	.order = 1440,
	.algorithm =
	    "[Bigtable](bigtable/README.md): tablets that split and move, with commit logs, memtables and SSTables",
	.source = "Chang et al. 2006",
	.promise = "linearizable, if clocks run at nearly the same rate; under every fault but `duplicate` and `lie`",
	.available = "at the nodes that reach the key's tablet server, while the service answers",
	.state_limit = "[a number of tablets and rows](bigtable/README.md#limits), which no option changes",
	.play = "--node-count 3 --latency 25 --live-keys 8 --rate 6",
	.breaks = {{.assumes = "that a forwarded operation arrives once",
	    .flags =
		"--node-count 3 --concurrency 2n --rate 100 --time-limit 20 --nemesis duplicate --nemesis-interval 2",
	    .finding = "register-read"}},
    },
    {
	.row = NODE_ROW("zookeeper"),
	.workload = "zookeeper",
	.faults = NODE_ALL_FAULTS,
	.core = "majority,clean",
	.survives = "majority,clean,survivors",
	.reach = {.nodes = 9,
	    .latency_ms = 250,
	    .random_ms = 150,
	    .because = "its time-outs are fixed, and nodes without a leader keep writing to all others"},

	.title = "ZooKeeper",
	.topic = "Whole systems",
	.order = 1445,
	.algorithm = "[ZooKeeper](zookeeper/README.md): znodes, sessions and watches, on the atomic broadcast "
		     "[Zab](zab/README.md)",
	.source = "Hunt et al. 2010; Junqueira, Reed and Serafini 2011",
	.promise =
	    "writes are linearizable; a session never goes back; a watch fires before its client sees the change",
	.available =
	    "in a connected majority, if the other nodes are down or cut off completely; an election takes about 2 s",
	.without_disk = "the node must not be restarted, because it would forget its vote and its log",
	.state_limit =
	    "32 MiB for the tree. Once 8 MiB of writes are waiting to be committed, further writes get error 11",
	.play = "--node-count 3",
	.breaks = {{.assumes = "that a read without a sync may be stale",
	    .flags = "--rate 100 --concurrency 4n --time-limit 10 --latency 50 --latency-dist exponential "
		     "--consistency-models linearizable",
	    .finding = "zookeeper/stale-read"}},
    },
    {0},
};

#endif
