/*
 * A key-value store in the manner of Bigtable. The keys are divided into ranges, the tablets, and a master assigns each
 * tablet to one server. That server keeps nothing that cannot be recovered from the tablet's commit log and SSTables.
 * The service lin-kv stands in for GFS, which stores those files, and for Chubby, which has the servers' locks.
 *
 * nodes/systems/bigtable/README.md has the lessons and the differences from the paper.
 * nodes/systems/bigtable/bigtable_internal.h has the messages, and explains why it works.
 *
 * Promises: linearizability, even if all nodes are killed; they need no disk. A key is available at the nodes that
 * reach its tablet's server, while the service answers.
 *
 * Assumes: no clock runs 25 % faster than another, and the network does not duplicate messages.
 *
 * Source: Chang et al., Bigtable: A Distributed Storage System for Structured Data (OSDI 2006), sections 5 and 6.
 */
#include "bigtable.h"

struct store {
	struct bigtable_config config;
	struct bigtable *table;
};

static struct bigtable *
table_of(struct node *n)
{
	const struct store *store = node_state(n);

	return store->table;
}

static void
handle_client(struct node *n, const struct message *m)
{
	bigtable_request(table_of(n), m);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	bigtable_receive(table_of(n), m);
}

static void
start(struct node *n)
{
	struct store *store = node_state(n);

	store->table = bigtable_new(n, &store->config);
}

static void
stop(struct node *n)
{
	bigtable_free(table_of(n));
}

static json_t *
describe(struct node *n)
{
	return bigtable_describe(table_of(n));
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    {"apply", handle_peer},
    {"load", handle_peer},
    {"move", handle_peer},
    {},
};

static const struct option_spec options[] = {
    {.name = "log-records",
	.help = "the memtable becomes an SSTable when the commit log has so many records",
	.type = OPTION_INT,
	.offset = offsetof(struct store, config.log_records),
	.initial = 4,
	.min = 1,
	.max = BIGTABLE_THRESHOLD_MAX},
    {.name = "split-rows",
	.help = "a tablet splits when a merging compaction finds so many rows",
	.type = OPTION_INT,
	.offset = offsetof(struct store, config.split_rows),
	.initial = 4,
	.min = 2,
	.max = BIGTABLE_THRESHOLD_MAX},
    {.name = "no-lock-check",
	.help = "unsafe: a server goes on serving when its lock has expired",
	.type = OPTION_FLAG,
	.offset = offsetof(struct store, config.no_lock_check)},
    {},
};

const struct program lin_kv_bigtable_program = {
    .name = "lin-kv-bigtable",
    .summary = "registers as in Bigtable: tablets that split and move, with commit logs, memtables and SSTables",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-bigtable"),
};
