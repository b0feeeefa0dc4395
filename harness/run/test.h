/*
 * Everything that defines one test: the nodes that run, the operations that
 * clients send and when, the faults that are injected, and what the checkers
 * judge at the end. Each part is a struct of the module that uses it.
 * harness/options/ fills this in from a command line.
 */
#ifndef TEST_H
#define TEST_H

#include <stdint.h>
#include <stdio.h>

#include "harness/check/check.h"
#include "harness/check/judging.h"
#include "harness/cluster/cluster.h"
#include "harness/network/net.h"
#include "harness/run/faults/fault.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/generator.h"

struct controlled_scheduler;
struct options;
struct spectator;
struct test_options;
struct workload;

/* The neighbours that broadcast's topology message gives to each node. */
enum topology { TOPOLOGY_LINE, TOPOLOGY_GRID, TOPOLOGY_TREE2, TOPOLOGY_TREE3, TOPOLOGY_TREE4, TOPOLOGY_TOTAL };

/* The purposes of a command that repeats a test. */
enum repeat_form {
	REPEAT_SHOWN,     /* people read it, so it may have a short form */
	REPEAT_STORED,    /* eddy reads it later, so it must not depend on what a node promises then */
	REPEAT_SANITIZED, /* it first builds the node for AddressSanitizer */
};

/* The command line that a test comes from, for test_repeat(). It is all zero if there is none. */
struct test_command {
	const struct options *options; /* the parsed line, which must stay in place while a copy of the test is used */
	bool (*write)(const struct options *, const struct test_options *, enum repeat_form, struct buffer *command);
};

/* Strings, and whatever else is pointed to, are borrowed for the length of the run. */
struct test_options {
	const struct workload *workload;
	const char *program_name; /* the node's name in the registry, or the last part of its file's path */
	struct cluster_options cluster;
	struct latency latency;
	int64_t transit_us; /* see net_transit(); a simulation with a scheduler has none */
	uint64_t seed;

	/* The clients. */
	int concurrency; /* the number of workers; each does one operation at a time */
	struct schedule schedule;
	enum topology topology;
	int64_t key_count; /* 0: the workload's default */
	int64_t live_keys; /* of each group of workers in lin-kv; 0: one */
	int64_t max_txn_length, max_writes_per_key;

	bool ordered_links;           /* see net_order_links() */
	struct link_trial link_trial; /* its argument; only an experiment sets it, and no flag does */
	bool maelstrom_queue;         /* see net_keep_for_down_nodes(); --as-maelstrom implies it */
	struct nemesis_plan nemesis;
	struct check_options check;
	const char *const *budgets; /* bounds such as "peers<=3" (budgets.h), ending with NULL; NULL: there are none */
	bool as_maelstrom;          /* --as-maelstrom; a run asks test_conduct() what follows from it */
	bool is_short;              /* it is a scenario, or one of many runs */
	bool needs_every_fault;     /* a listed fault that finds nothing to act on leaves the verdict unknown */
	bool only_decides;          /* nothing happens off the record; test_silence() sets it */
	const char *unchecked;      /* why a check cannot run, so that a pass would prove too little; NULL: all can */
	double work_limit;          /* more work (budget_work()) cuts a simulation short; 0: there is no limit */
	bool is_wary_of_growth;     /* messages that grow cut the run short much sooner, since each byte is costly */

	/* What eddy shows and stores. */
	bool log_net_send, log_net_recv;
	bool quiet;
	bool verbose;           /* print all details of a failure, also on a terminal */
	bool called_maelstrom;  /* also print and store what Maelstrom does (jepsen_log.h, harness/report/pages.h) */
	bool trace;             /* print every event of a simulation */
	bool transcript;        /* show all rows of the run, also of a valid one */
	const char *store;      /* the directory that keeps the results of runs; NULL: store nothing */
	bool store_is_optional; /* if it cannot be written, only this run crashes, and eddy goes on (trouble.h) */
	bool results_only;      /* it gets only the history and the results; otherwise the run counts as not stored */
	FILE *messages;         /* gets the messages of a run that is not stored (message_log.h); NULL: nobody does */
	FILE *journal;          /* the same for its history */
	bool keeps_remarks;     /* it has all its remarks in the end, as a stored one has (remarks.h) */
	struct net_onlooker onlooker;
	struct spectator *spectator; /* NULL: there is none */

	/* Chooses each next event of a simulation in place of the generator and the clock; NULL: they decide. */
	const struct controlled_scheduler *scheduler;
	struct test_command repeat;
};

/* What the caller needs of a silent run. */
enum test_need {
	TEST_NEEDS_VERDICT, /* its events, its verdict and its failure signature */
	TEST_NEEDS_REPORT,  /* also what eddy finds when it inspects the nodes off the record (inspection.h) */
};

/*
 * Makes a test silent, for a run that the user has not asked for. It then prints nothing, stores nothing, and names no
 * command. Its events stay the same, and `messages`, `journal`, the onlooker and the spectator still get them.
 */
void test_silence(struct test_options *, enum test_need);

/* Appends the command line that repeats this test. Returns false if there is no such command. */
bool test_repeat(const struct test_options *, enum repeat_form, struct buffer *command);

/* Returns the way in which the test is judged. */
static inline enum way
test_way(const struct test_options *test)
{
	return test->as_maelstrom ? WAY_MAELSTROM : WAY_EDDY;
}

/* Returns what its run does in that way. */
static inline const struct conduct *
test_conduct(const struct test_options *test)
{
	return judging_conduct(test_way(test));
}

/* Returns what a kind of fact usually weighs in it. */
static inline enum weight
test_weighs(const struct test_options *test, enum fact_kind kind)
{
	return judging_usual(test_way(test), kind);
}

/* Returns why no checker can judge the test's listed operations, or NULL if they are all valid. */
static inline const char *
test_refusal(const struct test_options *test)
{
	const struct op_list *list = test->schedule.operations;

	return list != NULL && list->refusals != NULL ? list->refusals->items[0]->text : NULL;
}

/* Returns whether the test checks progress while faults last (healthy_core.h). */
static inline bool
test_has_core(const struct test_options *test)
{
	return test->nemesis.core.size != CORE_ALL && test->schedule.liveness_s > 0 &&
	       (test->nemesis.faults & CORE_FAULTS) != 0;
}

/* Returns whether it also checks the survivors of these faults (lasting.h). */
static inline bool
test_has_survivors(const struct test_options *test)
{
	return test->nemesis.core.survives != 0 && test_has_core(test);
}

/* Returns whether its faults end a traced program, so that the model of the disk matters. */
static inline bool
test_has_crashes(const struct test_options *test)
{
	return server_is_traced(&test->cluster.node) &&
	       (test->nemesis.faults & (FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_DISK))) != 0;
}

/* Returns whether a kill may take from a traced program's files what it has not synced. */
static inline bool
test_has_power_failures(const struct test_options *test)
{
	const struct node_options *node = &test->cluster.node;

	return server_is_traced(node) && !node->keep_unsynced && (test->nemesis.faults & FAULT_BIT(FAULT_DISK)) != 0;
}

#endif
