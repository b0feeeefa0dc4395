/* The table of flags, and how to find a row in it. */
#include "flags.h"

#include <string.h>

#include "flag_types.h"
#include "start_date.h"

#define AT(member)     offsetof(struct options, member)
#define CHOICES(words) .choices = (words), .choice_count = sizeof(words) / sizeof(*(words))
#define QUOTED(text)   #text
#define TEXT_OF(macro) QUOTED(macro)
#define NUMBERS        9e15 /* integers that a double holds exactly */

static const char *const topologies[] = {"line", "grid", "tree2", "tree3", "tree4", "total"};
static const char *const latency_dists[] = {"constant", "uniform", "exponential"};
static const char *const race_points[] = {"none", "calls", "locks"};
static const char *const machine_models[] = {"standard", "legacy"};

const struct flag flags[] = {
    /* What is tested. */
    {"workload", IN_RUN, GROUP_SUBJECT, ROLE_RUN, &flag_workload, .letter = 'w', .metavar = "NAME",
	.otherwise = "lin-kv", .maelstrom = MAELSTROM_HAS,
	.help =
	    "what the clients do and how it is checked: a name from `eddy list`, or ./FOLDER for your own workload"},
    {"workload", IN_CHECK, GROUP_SUBJECT, ROLE_RUN, &flag_model, .letter = 'w', .metavar = "NAME",
	.otherwise = "guessed from the operations", .summary = {IN_CHECK, "a workload or model, if eddy guesses wrong"},
	.help = "the workload or model to check against: a name from `eddy list`, or ./FOLDER"},
    {"model", IN_CHECK, GROUP_SUBJECT, ROLE_RUN, &flag_model, .letter = 'm', .metavar = "NAME",
	.help = "elle-cli's name for --workload"},
    {"workload-limit", IN_ALL, GROUP_LIMITS, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(workload_limit_s), .min = 0.001, .max = SECONDS_MAX, .initial = "30",
	.help = "how long your own workload (-w ./FOLDER) may take to answer one question"},
    {"node", IN_SIM, GROUP_SUBJECT, ROLE_RUN, &flag_program, .letter = 'n', .metavar = "PROGRAM",
	.help = "instead of --bin: a built-in node (see `eddy list`), or C files separated by commas"},
    {"bin", IN_RUN, GROUP_SUBJECT, ROLE_RUN, &flag_bin, .metavar = "FILE", .offset = AT(test.cluster.node.bin),
	.maelstrom = MAELSTROM_HAS, .is_for_bin = true,
	.help = "your program, in any language, or its source in Go, Rust, C or C++; each node runs it as a separate "
		"process"},
    {"race-detector", IN_RUN, GROUP_SUBJECT, ROLE_RUN, &flag_switch, .offset = AT(race_detector),
	.needs = NEEDS_RACE_DETECTOR, .is_for_bin = true,
	.help = "build your source with a race detector (for Go, or C with threads)"},
    {"cooperative", IN_SIM, GROUP_SUBJECT, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.node.cooperative),
	.needs = NEEDS_PROCESS, .is_for_bin = true,
	.help = "simulate your program without tracing it; it must get the time from eddy, and print \"done\" after "
		"each message"},
    {"checked", IN_SIM, GROUP_SUBJECT, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.node.checked),
	.needs = NEEDS_PROCESS, .is_for_bin = true,
	.help = "run only the checked build of a C program, so that every run is checked for memory errors from start "
		"to end"},
    {"as-linked", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.node.as_linked),
	.needs = NEEDS_PROCESS, .is_for_bin = true,
	.help = "with --checked and --cooperative: reproduce the run that you get when the node is linked into eddy"},
    {"node-files", IN_RUN, GROUP_NODES, ROLE_RUN, &flag_text, .metavar = "FOLDER",
	.offset = AT(test.cluster.node.node_files), .otherwise = "empty", .is_for_bin = true,
	.help = "give each node that `eddy sim` traces a copy of this folder as its working directory"},
    {"no-files", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.node.no_files),
	.otherwise = "on in labs", .needs = NEEDS_PROCESS, .is_for_bin = true,
	.help = "stop a cooperative program from writing files, so that nodes cannot share any"},
    {"env", IN_RUN, GROUP_SUBJECT, ROLE_RUN, &flag_variable, .metavar = "NAME[=VALUE]", .is_for_bin = true,
	.help =
	    "set an environment variable for your program, or pass one on from eddy's environment; may be repeated"},
    {"races", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_choice, .metavar = "WHERE", .offset = AT(test.cluster.node.races),
	CHOICES(race_points), .initial = "none", .is_for_bin = true,
	.help = "look for races in your program by switching between its threads at random: none, calls (at system "
		"calls) or locks (also at locks)"},
    {"processors", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_processors, .metavar = "N",
	.offset = AT(test.cluster.node.processors), .min = 1, .max = PROCESSORS_MAX,
	.initial = TEXT_OF(PROCESSORS_DEFAULT), .needs = NEEDS_TRACER, .is_for_bin = true,
	.help = "the number of processors that your program sees, or legacy to reproduce runs from earlier releases"},
    {"machine-model", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_machine_model, .metavar = "MODEL",
	.offset = AT(test.cluster.node.machine_model), CHOICES(machine_models), .initial = "standard",
	.needs = NEEDS_TRACER, .is_for_bin = true,
	.help = "the machine that your program sees: standard (each node has its own TMPDIR), or legacy to reproduce "
		"runs from earlier releases"},
    {"keep-unsynced", IN_SIM, GROUP_NETWORK, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.node.keep_unsynced),
	.needs = NEEDS_TRACER, .is_for_bin = true,
	.help = "make the `disk` fault keep unsynced writes, to see whether a failure depends on losing them"},
    {"writeback", IN_SIM, GROUP_NETWORK, ROLE_RUN, &flag_writeback, .metavar = "SECONDS",
	.offset = AT(test.cluster.node.writeback_s), .min = 1, .max = 86400, .initial = TEXT_OF(WRITEBACK_S),
	.needs = NEEDS_TRACER | NEEDS_POWER_FAILURES, .is_for_bin = true,
	.help = "writes older than this survive the `disk` fault; with `never`, only synced writes are safe"},
    {"turn-limit", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.cluster.node.turn_limit_s), .min = 0.001, .max = SECONDS_MAX, .initial = "10",
	.is_for_bin = true, .help = "how long your program may spend on one message or timer"},

    /* The cluster, its clients and its faults. */
    {"seed", IN_RUN, GROUP_SEEDS, ROLE_SEED, &flag_seed, .metavar = "N", .given = AT(seed_given), .initial = "1",
	.otherwise = "random in test", .summary = {IN_RUN, "the seed of the run"},
	.help = "the seed for all random choices"},
    {"date", IN_SIM, GROUP_NODES, ROLE_RUN, &flag_date, .metavar = "DATE", .offset = AT(test.cluster.node.date_s),
	.otherwise = "the next midnight; " START_DATE_FIXED " for built-in nodes",
	.help = "the date (UTC) at which the nodes' clocks start, such as 2031-05-17"},
    {"node-count", IN_ALL, GROUP_NODES, ROLE_RUN, &flag_node_count, .metavar = "NUM", .maelstrom = MAELSTROM_HAS,
	.summary = {IN_RUN, "the number of nodes"},
	.help = "number of nodes, named n0, n1, ...; overrides --nodes; with --swarm it may be a range, such as 3..5"},
    {"nodes", IN_ALL, GROUP_NODES, ROLE_RUN, &flag_nodes, .metavar = "LIST", .otherwise = "n1,n2,n3,n4,n5",
	.maelstrom = MAELSTROM_HAS, .help = "names of the nodes, separated by commas"},
    {"node", IN_TEST, GROUP_NODES, ROLE_RUN, &flag_host, .letter = 'n', .metavar = "HOSTNAME",
	.maelstrom = MAELSTROM_HAS, .help = "name of one node; may be repeated"},
    {"nodes-file", IN_RUN, GROUP_NODES, ROLE_RUN, &flag_nodes_file, .metavar = "FILE", .maelstrom = MAELSTROM_HAS,
	.help = "a file of node names, one per line"},
    {"concurrency", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_concurrency, .metavar = "NUMBER", .initial = "1n",
	.maelstrom = MAELSTROM_HAS, .summary = {IN_RUN, "the number of clients; 2n: two per node"},
	.help = "number of concurrent clients; 4n means four per node"},
    {"rate", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_number, .metavar = "RATE", .offset = AT(test.schedule.rate),
	.max = 1e9, .initial = "5", .maelstrom = MAELSTROM_HAS, .needs = NEEDS_DRAWN_RUN,
	.summary = {IN_RUN, "operations per second"}, .help = "operations per second, on average"},
    {"time-limit", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "SECONDS",
	.offset = AT(test.schedule.time_limit_s), .min = 1, .max = SECONDS_MAX, .initial = "60",
	.maelstrom = MAELSTROM_HAS, .summary = {IN_RUN, "how long clients send requests"},
	.help = "how long clients send requests"},
    {"init-timeout", IN_RUN, GROUP_NODES, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.cluster.init_timeout_s), .min = 0.001, .max = SECONDS_MAX, .otherwise = "10",
	.maelstrom = MAELSTROM_DOES_WITHOUT, .help = "how long a node may take to start and answer init"},
    {"recovery", IN_ALL, GROUP_CLIENTS, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.schedule.recovery_s), .max = SECONDS_MAX, .initial = "10",
	.maelstrom = MAELSTROM_DOES_WITHOUT, .help = "length of the fault-free period before the final reads"},
    {"liveness", IN_RUN, GROUP_CHECKS, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.schedule.liveness_s), .max = SECONDS_MAX, .initial = "0",
	.help = "after the faults end, every node must complete every kind of operation within this time; 0 turns "
		"the check off"},
    {"core", IN_RUN, GROUP_CHECKS, ROLE_RUN, &flag_core, .metavar = "SIZE[,WORDS]", .initial = "all",
	.help = "also check --liveness during faults, in any group of nodes that can all talk to each other and has at "
		"least this size: one, majority, two-thirds or all-but-one. Add clean to check the group only while it "
		"is cut off from all other nodes. Add survivors to require that every key works at these nodes, and "
		"that each of them shows whatever one of them has acknowledged or shown. To require that only under "
		"certain faults, name them: death, second-death, isolation, cut-link, deaf-node. spare-first keeps the "
		"first node healthy, and read-only lets keys refuse writes"},
    {"latency", IN_ALL, GROUP_NETWORK, ROLE_RUN, &flag_integer, .metavar = "MILLIS", .offset = AT(test.latency.mean_ms),
	.max = LATENCY_MS_MAX, .initial = "0", .maelstrom = MAELSTROM_HAS,
	.summary = {IN_RUN, "the mean latency between nodes"}, .help = "mean latency of messages between nodes"},
    {"latency-dist", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_choice, .metavar = "TYPE", .offset = AT(test.latency.dist),
	CHOICES(latency_dists), .initial = "constant", .maelstrom = MAELSTROM_HAS,
	.help = "distribution of the latency: constant, uniform or exponential"},
    {"transit", IN_SIM, GROUP_NETWORK, ROLE_RUN, &flag_integer, .metavar = "MICROS", .offset = AT(test.transit_us),
	.max = 1e6, .initial = TEXT_OF(NET_TRANSIT_US),
	.help = "mean delay added to --latency for every message, to mimic real processes"},
    {"ordered-links", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_switch, .offset = AT(test.ordered_links),
	.help = "messages from one node to another arrive in order and only once, as over TCP; losing a message resets "
		"the link, which also drops the later messages in flight"},
    {"clients", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_clients, .metavar = "PATTERNS",
	.offset = AT(test.schedule.patterns), .initial = "plain",
	.help = "client patterns that Maelstrom lacks, separated by commas: unique, chain, recall, chase, crowd, "
		"bursts, audit, scramble"},
    {"opening", IN_SIM, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "MILLIS",
	.offset = AT(test.schedule.opening_ms), .min = 1, .max = 1e6, .otherwise = "no opening",
	.help = "clients start at this time, and begin with the workload's example, such as a write and a read"},
    {"nemesis", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_faults, .metavar = "FAULTS", .offset = AT(test.nemesis.faults),
	.maelstrom = MAELSTROM_HAS, .summary = {IN_RUN, "partition, loss, duplicate, pause, kill, ..."},
	.help = "faults to inject, separated by commas"},
    {"partitions", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_partitions, .metavar = "KINDS",
	.offset = AT(test.nemesis.partitions), .initial = "one,minority-third,majority,majorities-ring",
	.needs = NEEDS_DRAWN_RUN | NEEDS_PARTITIONS,
	.help = "the kinds of partition to inject; one-way and flaky are also available"},
    {"liars", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_integer, .metavar = "N", .offset = AT(test.nemesis.liars),
	.min = 1, .max = 999, .otherwise = "the largest number below a third of the nodes",
	.needs = NEEDS_DRAWN_RUN | NEEDS_LIES, .help = "number of Byzantine nodes under the `lie` fault"},
    {"spare", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_spare, .metavar = "NODES",
	.help = "nodes that are never killed, paused or removed, and whose disks and clocks work, separated by commas"},
    {"max-down", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_integer, .metavar = "N",
	.offset = AT(test.nemesis.limits.max_down), .min = 1, .max = 999, .otherwise = "all",
	.help = "the most nodes that are killed, paused or have a faulty disk at the same time"},
    {"down-gap", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.nemesis.limits.gap_s), .max = SECONDS_MAX, .initial = "5", .needs = NEEDS_MAX_DOWN,
	.help = "with --max-down, the fault-free time in which the cluster can recover before nodes go down"},
    {"adversary", IN_SIM, GROUP_NETWORK, ROLE_RUN, &flag_choice, .metavar = "TACTIC",
	.offset = AT(test.nemesis.adversary), CHOICES(tactic_names), .initial = "none",
	.help = "inject the --nemesis faults when a node takes a rare step, instead of at random times: isolate, "
		"restart, echo, stall, crash, mixed, depose, comeback"},
    {"nemesis-interval", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_number, .metavar = "SECONDS",
	.offset = AT(test.nemesis.interval_s), .min = 0.001, .max = SECONDS_MAX, .initial = "10",
	.maelstrom = MAELSTROM_HAS, .needs = NEEDS_DRAWN_RUN,
	.help = "mean duration of a fault, and of the pause before the next one"},
    {"topology", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_topology, .metavar = "SPEC", .offset = AT(test.topology),
	CHOICES(topologies), .initial = "grid", .maelstrom = MAELSTROM_HAS,
	.help = "for broadcast: line, grid, tree, tree2, tree3, tree4 or total"},
    {"as-maelstrom", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_switch, .offset = AT(test.as_maelstrom),
	.maelstrom = MAELSTROM_DOES_WITHOUT,
	.help = "judge as Maelstrom does: only its checkers fail a run, a node that prints a bad line is ignored from "
		"then on, and messages wait for nodes that are down"},
    {"maelstrom-queue", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_switch, .offset = AT(test.maelstrom_queue),
	.maelstrom = MAELSTROM_DOES_WITHOUT,
	.help = "as in Maelstrom, queue ten messages for a killed or paused node, and drop the rest"},
    {"strict-start", IN_RUN, GROUP_NODES, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.strict_start),
	.help = "start the last node late; a message to a node that has not started is a protocol error"},
    {"fresh-reads", IN_RUN, GROUP_NETWORK, ROLE_RUN, &flag_switch, .offset = AT(test.cluster.fresh_reads),
	.help = "make seq-kv and lww-kv always return fresh values, to see whether a failure depends on stale reads"},

    /* The checks, the keys and the length of a run. */
    {"availability", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_availability, .metavar = "EXPECTED",
	.maelstrom = MAELSTROM_HAS, .summary = {IN_TEST | IN_CHECK, "the fraction that must succeed, or total"},
	.help = "the fraction of operations that must succeed, or total for all"},
    {"budgets", IN_SIM, GROUP_CHECKS, ROLE_RUN, &flag_budgets, .metavar = "BOUNDS",
	.help = "fail a run if its figures miss these bounds, as labs do: 'peers<=3,servers.msgs-per-op<30'"},
    {"consistency-models", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_models, .letter = 'c', .metavar = "MODELS",
	.initial = "strict-serializable", .maelstrom = MAELSTROM_HAS, .summary = {IN_ALL, "for transactions"},
	.help = "consistency models for transactions, or a workload's own, such as eventual, at-least-once or "
		"monotonic-reads"},
    {"strict", IN_ALL, GROUP_CHECKS, ROLE_HANDLING, &flag_strict, .offset = AT(strict_given),
	.summary = {IN_CHECK, "fail on wrong answers that Jepsen overlooks"},
	.help = "judge by eddy's rules; this is the default, except for histories that eddy did not record"},
    {"fail-on", IN_RUN, GROUP_CHECKS, ROLE_RUN, &flag_finding, .metavar = "KIND",
	.offset = AT(test.check.choice.fail_on),
	.help = "among the findings that Jepsen does not look for, fail only on this kind, so that eddy explains it"},
    {"graver-than", IN_RUN, GROUP_CHECKS, ROLE_RUN, &flag_finding, .metavar = "KIND",
	.offset = AT(test.check.choice.graver_than),
	.help = "ignore the findings that Jepsen does not look for, unless they are more severe than this kind"},
    {"sequential-keys", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_switch, .offset = AT(test.check.sequential_keys),
	.help = "assume that each individual register is sequentially consistent, to find more anomalies"},
    {"linearizable-keys", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_switch, .offset = AT(test.check.linearizable_keys),
	.help = "assume that each individual register is linearizable, to find more anomalies"},
    {"ordered-ids", IN_ALL, GROUP_CHECKS, ROLE_RUN, &flag_integer, .metavar = "MS",
	.offset = AT(test.check.ordered_ids_ms), .min = 1, .max = LATENCY_MS_MAX,
	.help = "for unique-ids: each id must be greater than every id returned more than MS milliseconds before it "
		"was requested"},
    {"search-budget", IN_ALL, GROUP_LIMITS, ROLE_RUN, &flag_integer, .metavar = "MILLIONS",
	.offset = AT(test.check.search_budget), .min = 1, .max = SEARCH_BUDGET_MAX,
	.otherwise = TEXT_OF(SEARCH_BUDGET_DEFAULT),
	.help = "the limit on steps in each search for a linearization, in millions"},
    {"key-count", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "INT", .offset = AT(test.key_count),
	.min = 1, .max = NUMBERS, .maelstrom = MAELSTROM_HAS,
	.help = "number of keys in use at a time, for transactions and kafka [10], limit [2] and cache [4]"},
    {"live-keys", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "INT", .offset = AT(test.live_keys),
	.min = 1, .max = 1e6, .otherwise = "1",
	.help = "number of keys that each group of clients uses at a time, for lin-kv"},
    {"max-txn-length", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "INT",
	.offset = AT(test.max_txn_length), .min = 1, .max = NUMBERS, .initial = "4", .maelstrom = MAELSTROM_HAS,
	.help = "maximum number of operations in a transaction"},
    {"max-writes-per-key", IN_RUN, GROUP_CLIENTS, ROLE_RUN, &flag_integer, .metavar = "INT",
	.offset = AT(test.max_writes_per_key), .min = 1, .max = NUMBERS, .initial = "16", .maelstrom = MAELSTROM_HAS,
	.help = "maximum number of writes to one key"},
    {"message-budget", IN_SIM, GROUP_LIMITS, ROLE_RUN, &flag_integer, .metavar = "N",
	.offset = AT(test.schedule.message_budget), .min = 1, .max = NUMBERS, .maelstrom = MAELSTROM_DOES_WITHOUT,
	.help = "end the main phase after N delivered messages"},
    {"message-limit", IN_SIM, GROUP_LIMITS, ROLE_RUN, &flag_integer, .metavar = "N",
	.offset = AT(test.schedule.message_limit), .min = 1, .max = NUMBERS, .maelstrom = MAELSTROM_DOES_WITHOUT,
	.help = "cut a run short after N delivered messages, without a verdict (by default, the limit grows with the "
		"run's operations, nodes and time)"},

    /* Only for `eddy check`. */
    {"anomalies", IN_CHECK, GROUP_CHECKS, ROLE_RUN, &flag_anomalies, .letter = 'a', .metavar = "NAMES",
	.help = "transaction anomalies that must not occur; without --consistency-models, eddy looks only for these"},
    {"elle", IN_CHECK, GROUP_CHECKS, ROLE_RUN, &flag_elle, .metavar = "VERSION", .initial = "maelstrom",
	.help = "which version of Elle to follow when judging transactions: maelstrom, latest"},
    {"allow-negative-balances", IN_CHECK, GROUP_CHECKS, ROLE_RUN, &flag_switch,
	.offset = AT(test.check.negative_balances), .help = "allow bank accounts to be overdrawn"},
    {"total-amount", IN_CHECK, GROUP_CHECKS, ROLE_RUN, &flag_integer, .metavar = "INT",
	.offset = AT(test.check.total_amount), .max = NUMBERS, .otherwise = "what the first read shows",
	.help = "the total balance of all bank accounts"},
    {"group-size", IN_CHECK, GROUP_CHECKS, ROLE_RUN, &flag_integer, .metavar = "INT",
	.offset = AT(test.check.group_size), .max = NUMBERS, .otherwise = "any",
	.help = "the number of keys in each read of long-fork"},
    {"key", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_fields, .metavar = "FIELDS", .offset = AT(test.check.reading.keys),
	.otherwise = "key, if there is one", .summary = {IN_CHECK, "the fields that name an operation's object"},
	.help = "the fields that name an operation's object; each object is checked separately"},
    {"independent", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_independent, .otherwise = "guessed from the operations",
	.help = "treat each value as a [key value] pair; with =false, treat a pair as a single value"},
    {"value", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_fields, .metavar = "FIELDS",
	.offset = AT(test.check.reading.values),
	.help = "the fields that hold an operation's value if it has no :value"},
    {"ignore", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_fields, .metavar = "NAMES",
	.offset = AT(test.check.reading.ignored), .help = "fields and functions of the history to ignore"},
    {"order", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_order, .metavar = "ORDER",
	.help = "how to order the operations if their lines and times disagree: file, time, index"},
    {"initial", IN_CHECK, GROUP_HISTORY, ROLE_RUN, &flag_initial, .metavar = "VALUE", .otherwise = "nothing",
	.summary = {IN_CHECK, "the initial value of each register"},
	.help = "the initial value of each register, key or counter, in EDN"},
    {"memory-limit", IN_CHECK, GROUP_LIMITS, ROLE_RUN, &flag_integer, .metavar = "MIB", .offset = AT(memory_mib),
	.min = 1, .max = NUMBERS, .initial = "4096", .help = "how much memory eddy may use to check one history"},

    /* Many runs. */
    {"seeds", IN_SIM, GROUP_SEEDS, ROLE_COMMAND, &flag_seeds, .metavar = "N|A..B", .given = AT(seed_given),
	.summary = {IN_SIM, "run seeds 1 to N, or A to B, until one fails"},
	.help = "a sweep: run the seeds from 1 to N, or from A to B, and stop at the first failure"},
    {"swarm", IN_SIM, GROUP_SEEDS, ROLE_COMMAND, &flag_switch, .offset = AT(swarm), .needs = NEEDS_DRAWN_RUN,
	.summary = {IN_SIM, "each seed picks its own cluster and faults"},
	.help = "each seed picks the flags that you leave out: cluster size, latency, rate, and faults that the node "
		"must tolerate"},
    {"jobs", IN_SIM, GROUP_SEEDS, ROLE_COMMAND, &flag_integer, .metavar = "N", .offset = AT(jobs), .min = 1,
	.max = JOBS_MAX, .otherwise = "one per processor",
	.help = "number of runs at a time, in a sweep and while shrinking"},
    {"failures", IN_SIM, GROUP_SEEDS, ROLE_COMMAND, &flag_integer, .metavar = "N", .offset = AT(failures), .min = 1,
	.max = NUMBERS, .initial = "1", .needs = NEEDS_SWEEP, .help = "stop a sweep after N failing seeds"},
    {"test-count", IN_TEST, GROUP_SEEDS, ROLE_HANDLING, &flag_integer, .metavar = "NUMBER", .offset = AT(test_count),
	.min = 1, .max = TEST_COUNT_MAX, .initial = "1", .maelstrom = MAELSTROM_HAS,
	.help = "run the test this many times, but stop at the first run that is not valid"},
    {"time-budget", IN_SIM, GROUP_LIMITS, ROLE_COMMAND, &flag_number, .metavar = "SECONDS", .offset = AT(time_budget_s),
	.max = SECONDS_MAX,
	.help = "stop after this much real time; this includes shrinking, unless you give --minimise-work or "
		"--minimise-budget"},
    {"minimise", IN_SIM, GROUP_SCENARIOS, ROLE_HANDLING, &flag_switch, .offset = AT(minimise),
	.given = AT(minimise_given), .alias = "minimize",
	.help = "shrink a failing run as far as possible, and write it to a scenario file; =false turns shrinking off"},
    {"minimise-work", IN_SIM, GROUP_SCENARIOS, ROLE_HANDLING, &flag_minimise_budget, .metavar = "SECONDS",
	.offset = AT(minimise_s), .given = AT(minimise_s_given), .max = SECONDS_MAX, .initial = "30",
	.otherwise = "8 when eddy shrinks a single run by itself", .alias = "minimize-work",
	.help = "limit shrinking to about as many runs as two processors finish in this time; the result is the same "
		"on any machine"},
    {"minimise-budget", IN_SIM, GROUP_SCENARIOS, ROLE_HANDLING, &flag_minimise_budget, .metavar = "SECONDS",
	.offset = AT(minimise_s), .given = AT(minimise_s_given), .max = SECONDS_MAX, .alias = "minimize-budget",
	.help = "limit shrinking by real time instead; with 0, eddy shrinks only if you give --minimise"},
    {"scenario", IN_SIM, GROUP_SCENARIOS, ROLE_HANDLING, &flag_text, .metavar = "FILE", .offset = AT(scenario),
	.otherwise = "scenario-WORKLOAD-SEED, in the directory of --store if given",
	.help = "the scenario file to write"},
    {"record", IN_SIM, GROUP_SCENARIOS, ROLE_COMMAND, &flag_text, .metavar = "FILE", .offset = AT(record),
	.help = "write the whole run to this file as a scenario, whatever its verdict"},
    {"replay", IN_SIM, GROUP_SCENARIOS, ROLE_HANDLING, &flag_replay, .metavar = "FILE",
	.help = "run the scenario in this file; other flags override those in it"},
    {"explore", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_switch, .offset = AT(explore.wanted),
	.help = "search systematically through the orders of messages, operations and timers"},
    {"ops", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.ops), .min = 1,
	.max = EXPLORE_OPS_MAX, .initial = "6", .needs = NEEDS_SEARCH, .help = "number of operations in a search"},
    {"depth", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.depth), .min = 1,
	.max = EXPLORE_DEPTH_MAX, .initial = "40", .needs = NEEDS_SEARCH,
	.help = "maximum number of choices on one search path"},
    {"states", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.states),
	.min = 1, .max = EXPLORE_STATES_MAX, .initial = "100000", .needs = NEEDS_SEARCH,
	.help = "end a search after N states"},
    {"timers", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.timers),
	.max = EXPLORE_DEPTH_MAX, .initial = "6", .needs = NEEDS_SEARCH,
	.help = "how many times the clock may advance on one search path"},
    {"drops", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.drops),
	.max = EXPLORE_DEPTH_MAX, .initial = "0", .needs = NEEDS_SEARCH,
	.help = "maximum number of lost messages on one search path"},
    {"duplicates", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.duplicates),
	.max = EXPLORE_DEPTH_MAX, .initial = "0", .needs = NEEDS_SEARCH,
	.help = "maximum number of duplicated messages on one search path"},
    {"crashes", IN_SIM, GROUP_SEARCH, ROLE_HANDLING, &flag_integer, .metavar = "N", .offset = AT(explore.crashes),
	.max = EXPLORE_DEPTH_MAX, .initial = "0", .needs = NEEDS_SEARCH,
	.help = "maximum number of node restarts on one search path"},

    /* Output. */
    {"verbose", IN_RUN, GROUP_OUTPUT, ROLE_COMMAND, &flag_switch, .letter = 'v', .offset = AT(test.verbose),
	.summary = {IN_RUN, "print all details of a run"}, .help = "print all details of a run, even on a terminal"},
    {"quiet", IN_CHECK, GROUP_OUTPUT, ROLE_COMMAND, &flag_switch, .letter = 'q', .offset = AT(test.quiet),
	.otherwise = "if there are several", .summary = {IN_CHECK, "print one line for each history"},
	.help = "print one line for each history: its name, and true, false or unknown"},
    {"quiet", IN_RUN, GROUP_OUTPUT, ROLE_COMMAND, &flag_switch, .letter = 'q', .offset = AT(test.quiet),
	.help = "print no progress, and only the verdict at the end"},
    {"edn", IN_CHECK, GROUP_OUTPUT, ROLE_HANDLING, &flag_answer, .otherwise = "if not on a terminal",
	.help = "print everything that was found, as EDN"},
    {"json", IN_CHECK, GROUP_OUTPUT, ROLE_HANDLING, &flag_answer,
	.summary = {IN_CHECK, "print everything that was found, as JSON"}, .help = "like --edn, but as JSON"},
    {"store", IN_RUN, GROUP_OUTPUT, ROLE_COMMAND, &flag_text, .metavar = "DIR", .offset = AT(test.store),
	.initial = "store", .initial_in = IN_TEST, .otherwise = "in sim only for a failure",
	.help = "store results in DIR/<workload>/<time>"},
    {"results-only", IN_SIM, GROUP_OUTPUT, ROLE_COMMAND, &flag_switch, .offset = AT(test.results_only),
	.help = "with --store: keep only the history and the results, which is faster"},
    {"trace", IN_SIM, GROUP_OUTPUT, ROLE_HANDLING, &flag_switch, .offset = AT(test.trace),
	.summary = {IN_SIM, "print every event"},
	.help = "print every delivery, timer, fault, operation and line of stderr with its time"},
    {"transcript", IN_RUN, GROUP_OUTPUT, ROLE_HANDLING, &flag_switch, .offset = AT(test.transcript),
	.help = "print all rows of the run, even if it is valid, and do not shrink it"},
    {"log-stderr", IN_RUN, GROUP_OUTPUT, ROLE_HANDLING, &flag_switch, .offset = AT(test.cluster.node.log_stderr),
	.maelstrom = MAELSTROM_HAS, .summary = {IN_RUN, "show what nodes write to stderr"},
	.help = "show what nodes write to stderr"},
    {"log-net-send", IN_RUN, GROUP_OUTPUT, ROLE_HANDLING, &flag_switch, .offset = AT(test.log_net_send),
	.maelstrom = MAELSTROM_HAS, .summary = {IN_TEST, "show messages as they are sent"},
	.help = "show messages as they are sent"},
    {"log-net-recv", IN_RUN, GROUP_OUTPUT, ROLE_HANDLING, &flag_switch, .offset = AT(test.log_net_recv),
	.maelstrom = MAELSTROM_HAS, .help = "show messages as they are received"},
    {"directory", IN_CHECK, GROUP_OUTPUT, ROLE_HANDLING, &flag_text, .letter = 'd', .metavar = "DIR",
	.offset = AT(test.check.directory), .summary = {IN_CHECK, "write a page with a picture of the failure"},
	.help = "write Elle's cycles and report.html, which pictures an invalid history, to this folder"},
    {"junit", IN_RUN, GROUP_OUTPUT, ROLE_COMMAND, &flag_text, .metavar = "FILE", .offset = AT(junit),
	.help = "write the outcome as JUnit XML, for CI"},
    {"summary", IN_SIM, GROUP_OUTPUT, ROLE_COMMAND, &flag_text, .metavar = "FILE", .offset = AT(summary),
	.needs = NEEDS_SWEEP,
	.help = "write the result of a sweep as JSON: seeds, runs, messages, failures, first failing seed"},
    {"part", IN_SIM, GROUP_SEEDS, ROLE_COMMAND, &flag_text, .metavar = "FILE", .offset = AT(part), .needs = NEEDS_SWEEP,
	.help = "keep the result of each seed in this file, for `eddy merge`; seeds that passed do not run again"},
    {"help", IN_ALL, GROUP_OUTPUT, ROLE_HANDLING, &flag_ignored, .letter = 'h', .maelstrom = MAELSTROM_HAS,
	.help = "print the flags that most people need"},
    {"help-all", IN_ALL, GROUP_OUTPUT, ROLE_HANDLING, &flag_ignored, .help = "print all flags"},

    /* elle-cli's flags for forms that eddy recognises by itself, and for plots and time-outs that it does not have. */
    {"format", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .letter = 'f', .metavar = "FORMAT"},
    {"verbose", IN_CHECK, GROUP_HIDDEN, ROLE_COMMAND, &flag_answer, .letter = 'v'},
    {"max-transfer", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .metavar = "INT"},
    {"cycle-search-timeout", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .letter = 's', .metavar = "MILLIS"},
    {"plot-format", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .letter = 'p', .metavar = "FORMAT"},
    {"plot-timeout", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .letter = 't', .metavar = "MILLIS"},
    {"max-plot-bytes", IN_CHECK, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .letter = 'b', .metavar = "BYTES"},

    /* Jepsen's flags for databases on machines behind ssh. */
    {"username", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .metavar = "USER", .maelstrom = MAELSTROM_HAS},
    {"password", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .metavar = "PASS", .maelstrom = MAELSTROM_HAS},
    {"ssh-private-key", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .metavar = "FILE",
	.maelstrom = MAELSTROM_HAS},
    {"strict-host-key-checking", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .maelstrom = MAELSTROM_HAS},
    {"no-ssh", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .maelstrom = MAELSTROM_HAS},
    {"logging-json", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .maelstrom = MAELSTROM_HAS},
    {"leave-db-running", IN_TEST, GROUP_HIDDEN, ROLE_HANDLING, &flag_ignored, .maelstrom = MAELSTROM_HAS},
    {0},
};

static bool
is_spelled(const char *known, const char *name, size_t length)
{
	return known != NULL && strncmp(known, name, length) == 0 && known[length] == '\0';
}

static bool
is_for(const struct flag *flag, int commands)
{
	return commands == 0 || (flag->commands & commands) != 0;
}

const struct flag *
flag_named_in(const struct flag *table, int commands, const char *name, size_t length)
{
	for (const struct flag *flag = table; flag->name != NULL; flag++)
		if (is_for(flag, commands) &&
		    (is_spelled(flag->name, name, length) || is_spelled(flag->alias, name, length)))
			return flag;
	return NULL;
}

const struct flag *
flag_in_table(const struct flag *table, int commands, const char *word)
{
	if (word[0] != '-' || word[1] == '\0')
		return NULL;
	if (word[1] == '-')
		return flag_named_in(table, commands, word + 2, strcspn(word + 2, "="));
	for (const struct flag *flag = table; flag->name != NULL; flag++)
		if (is_for(flag, commands) && flag->letter == word[1])
			return flag;
	return NULL;
}

const struct flag *
flag_of_word(const char *word, int commands)
{
	return flag_in_table(flags, commands, word);
}

int
flag_word_count(const struct flag *flag, const char *word)
{
	if (flag == NULL || flag->metavar == NULL)
		return 1;
	if (word[1] == '-')
		return strchr(word, '=') != NULL ? 1 : 2;
	return word[2] != '\0' ? 1 : 2;
}

const char *
flag_word_value(const struct flag *flag, const char *const *words)
{
	const char *word = words[0];

	if (flag_word_count(flag, word) == 2)
		return words[1];
	return word[1] != '-' ? word + 2 : word + strcspn(word, "=") + (strchr(word, '=') != NULL);
}

bool
flag_is_among(const char *name, const char *const *words, int commands)
{
	for (; *words != NULL && strcmp(*words, "--") != 0; words++) {
		const struct flag *flag = flag_of_word(*words, commands);

		if (flag != NULL && strcmp(flag->name, name) == 0)
			return true;
		if (flag_word_count(flag, *words) == 2 && words[1] != NULL)
			words++;
	}
	return false;
}

bool
flag_defines_run(const struct flag *flag)
{
	return flag->role == ROLE_RUN || flag->role == ROLE_SEED;
}
