/* What `eddy list` and the swarms know about the programs in this folder. Only eddy includes this table. */
#ifndef ONE_DECISION_CATALOGUE_H
#define ONE_DECISION_CATALOGUE_H

#include "node_about.h"

static const struct node_about one_decision_catalogue[] = {
    {
	.row = NODE_ROW("consensus-floodset"),
	.workload = "consensus",
	/* The swarm's kills restart nodes, and may hit all of them. The script named above tries crashes instead. */
	.faults = "duplicate",
	.always = true,
	.reach = {.latency_ms = 250,
	    .random_ms = 10,
	    .because = "every message must arrive within its round of 300 ms"},

	.title = "FloodSet",
	.topic = "One decision",
	.order = 905,
	.algorithm = "FloodSet: nodes flood the values that they have seen for f + 1 synchronous rounds",
	.source = "Lynch 1996",
	.promise = "agreement and validity, if messages are on time and at most f nodes crash",
	.available = "at every live node",
	.after_kill = "the node stores nothing, and must not be restarted, because it would decide old instances again",
	.play = "--node-count 4 --rate 4",
	.breaks = {{.assumes = "that every message arrives within its round",
	    .flags = "--nemesis partition",
	    .finding = "consensus-two-decisions"}},
    },
    {
	.row = NODE_ROW("consensus-paxos"),
	.workload = "consensus",
	.faults = NODE_ALL_FAULTS,
	.core = "majority,clean",
	.survives = "majority,clean,survivors",
	.reach = {.latency_ms = 250,
	    .random_ms = 150,
	    .because = "a ballot takes two round trips, and the next one begins after 1 to 2 s"},

	.title = "Single-decree Paxos",
	.topic = "One decision",
	.order = 910,
	.algorithm = "single-decree Paxos without a leader",
	.source = "Lamport 2001",
	.promise = "agreement and validity; termination once a proposer can work undisturbed",
	.available = "in a majority that no other node disturbs",
	.without_disk = "acceptors forget what they have promised and accepted, so a second value may be chosen",
	.play = "--node-count 3 --rate 4",
	.breaks = {{.assumes = "that a proposer adopts the value that an acceptor reports",
		       .scenario = "tests/scenarios/consensus/two-values",
		       .flags = "-- --ignore-accepted",
		       .finding = "consensus-two-decisions"},
	    {.assumes = "that proposers give way to each other",
		.scenario = "tests/scenarios/consensus/duel",
		.flags = "-- --fixed-retry 250",
		.finding = "consensus-undecided"}},
    },
    {
	.row = NODE_ROW("consensus-ben-or"),
	.workload = "consensus",
	/* A pause that lasts is a crash. The rounds are for a long run of unlucky coins. */
	.faults = NODE_ALL_BUT_KILLS,
	.core = "majority",
	.survives = "majority,survivors",
	.reach = {.nodes = 7,
	    .latency_ms = 100,
	    .random_ms = 100,
	    .because = "the expected number of rounds can grow exponentially with the number of nodes"},
	.rounds = 40,

	.title = "Ben-Or",
	.topic = "One decision",
	.order = 915,
	.algorithm = "randomised binary consensus: coins break the ties",
	.source = "Ben-Or 1983",
	.promise = "agreement and validity; termination with probability 1",
	.after_kill =
	    "the node stores nothing, and must not be restarted, because it could report both values in one round",
	.play = "--node-count 4 --rate 4",
	.breaks = {{.assumes = "that coins break a tie",
	    .flags = "--node-count 4 --latency 100 -- --no-coin",
	    .finding = "consensus-undecided"}},
    },
    {0},
};

#endif
