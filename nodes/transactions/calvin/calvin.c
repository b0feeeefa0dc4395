/*
 * A Calvin node as a whole: its beginning and end, and how Raft and time reach the layers.
 *
 * Read on in sequencer.c; nodes/transactions/calvin/README.md is a tour through all files.
 */
#include <stdlib.h>

#include "calvin_internal.h"
#include "memory.h"
#include "shapes.h"

/* Shorter than NODE_DEADLINE_MS, so that Raft can still answer with a definite error. */
constexpr int PATIENCE_MS = 3500;

/* ---- the state machine that Raft replicates ------------------------------ */

static json_t *
apply(void *c, json_t *batch)
{
	return calvin_log_apply(c, batch);
}

/* Only a faulty peer forwards a query. */
static json_t *
query(void *, json_t *)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "reads go through the log");
}

static json_t *
snapshot(void *c)
{
	return calvin_snapshot(c);
}

static bool
restore(void *c, json_t *state)
{
	return calvin_restore(c, state);
}

static const struct raft_group_machine machine = {apply, query, snapshot, restore};

/* ---- time ---------------------------------------------------------------- */

/* Half of Raft's election time-out is more than a round trip. What takes that long was probably lost. */
static void
tick(struct node *n, void *arg)
{
	struct calvin *c = arg;

	calvin_fetch_reads(c);
	calvin_checkpoint_tick(c);
	calvin_sequencer_tick(c);
	c->tick_timer = node_after(n, raft_timeout_ms(c->raft) / 2, tick, c, NULL);
}

/* ---- beginning and end --------------------------------------------------- */

struct calvin *
calvin_new(struct node *n, int replicas)
{
	struct calvin *c = memory_zero(sizeof(*c));

	assert(replicas > 0);
	c->node = n;
	c->self = c->donor = node_index(n);
	c->count = node_count(n);
	c->partitions = c->count > replicas ? c->count / replicas : 1;
	c->partition = calvin_partition_of_node(c, c->self);
	c->storage = json_object();
	RB_INIT(&c->scheduler.txns);
	RB_INIT(&c->scheduler.locks);
	TAILQ_INIT(&c->scheduler.ready);
	calvin_log_init(c, &c->log);
	calvin_sequencer_init(c);
	calvin_exchange_init(c);
	c->groups = raft_groups_new(n);
	c->raft = raft_groups_add(c->groups, "calvin", &machine, c, &(struct raft_options){.patience_ms = PATIENCE_MS});
	raft_groups_refuse_others(c->groups);
	c->tick_timer = node_after(n, RAFT_TIMEOUT_MIN_MS / 2, tick, c, NULL);
	return c;
}

void
calvin_free(struct calvin *c)
{
	if (c == NULL)
		return;
	node_cancel(c->node, c->tick_timer);
	raft_groups_free(c->groups);
	calvin_sequencer_free(c);
	calvin_scheduler_drop_all(c);
	calvin_exchange_free(c);
	calvin_log_free(&c->log);
	json_decref(c->storage);
	free(c);
}

/* ---- for people ---------------------------------------------------------- */

static json_t *
describe_batch(json_t *batch)
{
	json_t *inputs = json_object_get(batch, "inputs"), *sequencer, *id, *ops = NULL;

	json_unpack(inputs, "[[o, o, o]]", &sequencer, &id, &ops);
	return shape_batch(ops, json_array_size(inputs));
}

static json_t *
describe_wait(const struct calvin_txn *txn)
{
	return json_pack("{s:I, s:o, s:s}", "position", (json_int_t)txn->position, "txn", shape_command(txn->input.ops),
	    "for", txn->phase == CALVIN_LOCKING ? "locks" : "remote reads");
}

json_t *
calvin_describe(struct calvin *c)
{
	json_t *all = raft_describe_consensus(c->raft, describe_batch), *waits = json_array();
	struct calvin_txn *txn;
	size_t count = 0;

	json_object_set_new(all, "partition", json_integer(c->partition));
	json_object_set_new(all, "truncated", json_integer(c->log.base));
	json_object_set_new(all, "sequenced", json_integer(calvin_log_end(&c->log)));
	json_object_set_new(all, "finished", json_integer(calvin_scheduler_finished(c)));
	RB_FOREACH (txn, calvin_txns, &c->scheduler.txns)
		if (count++ < SHAPE_ROWS)
			json_array_append_new(waits, describe_wait(txn));
	shape_add_some(all, "waiting", waits, count);
	return shape_add_values(all, "state", c->storage);
}
