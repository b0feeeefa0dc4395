/* The beginning and the end of a broker, its one timer, and which nodes are the replicas of a partition. */
#include <stdlib.h>
#include <sys/param.h>

#include "isr_internal.h"
#include "memory.h"
#include "shapes.h"

/* In one replica_lag_ms. */
constexpr int TICKS = 4;
constexpr int RETRIES = 2;

/* A client's deadline does not grow with replica_lag_ms, so these periods must not either. */
constexpr int TICK_MS_MAX = 250;
constexpr int RETRY_MS_MAX = 500;

/* ---- replicas ------------------------------------------------------------ */

int
isr_replica_node(const struct isr_partition *p, int replica)
{
	return (p->index + replica) % node_count(p->broker->node);
}

int
isr_replica_of(const struct isr_partition *p, int node)
{
	for (int r = 0; r < p->broker->options.replication_factor; r++)
		if (isr_replica_node(p, r) == node)
			return r;
	return -1;
}

bool
isr_is_in_sync(const struct isr_partition *p)
{
	return p->own_replica != -1 && p->state.isr[p->own_replica] == p->broker->incarnation;
}

/* ---- time ---------------------------------------------------------------- */

int64_t
isr_retry_ms(const struct isr_broker *b)
{
	return MIN(b->options.replica_lag_ms / RETRIES, RETRY_MS_MAX);
}

static void
tick(struct node *, void *arg)
{
	struct isr_broker *b = arg;

	for (struct isr_partition *p = b->partitions; p < b->partitions + b->options.partitions; p++) {
		isr_producer_tick(p);
		if (p->leads)
			isr_leader_tick(p);
		if (isr_follows(p))
			isr_follower_tick(p);
		if (p->own_replica != -1 && p->state.leader_epoch != -1)
			isr_controller_tick(p);
	}
}

/* ---- the beginning and the end ------------------------------------------- */

static struct isr_options
fit_to_cluster(const struct isr_options *given, int nodes)
{
	struct isr_options options = *given;

	if (options.partitions == 0)
		options.partitions = MIN(nodes, ISR_PARTITIONS_MAX);
	options.replication_factor = MIN(options.replication_factor, nodes);
	options.min_insync_replicas = MIN(options.min_insync_replicas, options.replication_factor);
	return options;
}

bool
isr_repairs_short_file(const struct node *n, const struct isr_options *options)
{
	return fit_to_cluster(options, node_count(n)).min_insync_replicas > 1 && !options->unclean_leader_election;
}

static void
partition_init(struct isr_broker *b, int index)
{
	struct isr_partition *p = &b->partitions[index];

	*p = (struct isr_partition){.broker = b, .index = index, .state = {.leader = -1, .leader_epoch = -1}};
	p->own_replica = isr_replica_of(p, node_index(b->node));
	isr_log_init(&p->log);
	kv_cell_init(&p->cell, LIN_KV, json_sprintf("partition-%d", index));
	TAILQ_INIT(&p->parts);
}

struct isr_broker *
isr_new(struct node *n, const struct isr_options *options)
{
	struct isr_broker *b = memory_alloc(sizeof(*b));

	*b = (struct isr_broker){
	    .node = n,
	    .options = fit_to_cluster(options, node_count(n)),
	    .steps = {isr_become_follower, isr_log_end_of_epoch, isr_log_poll},
	    .process = 1 + (int64_t)node_random(n, ISR_RANDOM_MAX),
	};
	b->partitions = memory_resize(NULL, (size_t)b->options.partitions, sizeof(*b->partitions));
	for (int i = 0; i < b->options.partitions; i++)
		partition_init(b, i);
	isr_storage_load(b);
	/* A leader that is alone in its ISR would claim an entry before it is on any disk. */
	b->claims = node_claims(n) && !options->unclean_leader_election && b->options.min_insync_replicas > 1;
	for (int i = 0; i < b->options.partitions; i++)
		isr_doubt(&b->partitions[i]);
	node_every(n, MIN(options->replica_lag_ms / TICKS, TICK_MS_MAX), tick, b, NULL);
	return b;
}

void
isr_free(struct isr_broker *b)
{
	if (b == NULL)
		return;
	for (struct isr_partition *p = b->partitions; p < b->partitions + b->options.partitions; p++) {
		isr_producer_free(p);
		kv_cell_free(&p->cell);
		isr_log_free(&p->log);
	}
	free(b->partitions);
	free(b);
}

/* ---- for people ---------------------------------------------------------- */

/* Only the leader shows the ISR. Nobody tells a follower when it changes, so a follower's copy is often outdated. */
static json_t *
describe_state(const struct isr_partition *p)
{
	const struct node *n = p->broker->node;
	json_t *isr = p->state.leader == node_index(n) ? json_array() : NULL;

	for (int r = 0; isr != NULL && r < ISR_REPLICAS_MAX; r++)
		if (p->state.isr[r] != 0)
			json_array_append_new(isr, shape_node(n, isr_replica_node(p, r)));
	return json_pack("{s:i, s:o, s:I, s:o*}", "partition", p->index, "leader", shape_node(n, p->state.leader),
	    "epoch", (json_int_t)p->state.leader_epoch, "isr", isr);
}

static json_t *
describe_entry(const struct isr_entry *entry)
{
	json_t *described = json_pack("{s:I}", "epoch", (json_int_t)entry->epoch);
	json_auto_t *message =
	    entry->key != NULL ? json_pack("[s, O]", entry->key, entry->msg) : json_string("offsets");

	json_object_set_new(described, "op", shape_brief(message));
	return described;
}

static json_t *
describe_log(const struct isr_log *log)
{
	int64_t first = shape_log_first(0, log->end_offset - 1);
	json_t *entries = json_array(), *described;

	for (int64_t offset = first; offset < log->end_offset; offset++)
		json_array_append_new(entries, describe_entry(&log->slots[offset].entry));
	described = shape_log(entries, first, log->high_watermark - 1);
	json_object_set_new(described, "labels",
	    json_pack("{s:s, s:s, s:s}", "index", "offset", "op", "key, msg", "committed", "high watermark"));
	return described;
}

json_t *
isr_describe(struct isr_broker *b)
{
	json_t *states = json_array(), *logs = json_object(), *description;
	bool leads = false;
	size_t count = 0;

	for (const struct isr_partition *p = b->partitions; p < b->partitions + b->options.partitions; p++) {
		leads = leads || p->leads;
		if (p->own_replica == -1 || ++count > SHAPE_ROWS)
			continue;
		json_array_append_new(states, describe_state(p));
		json_object_set_new(logs, json_string_value(p->cell.key), describe_log(&p->log));
	}
	description = json_pack("{s:s, s:o}", "role", leads ? "leader" : "follower", "logs", logs);
	return shape_add_some(description, "partitions", states, count);
}
