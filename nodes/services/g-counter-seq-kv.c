/*
 * A grow-only counter on Maelstrom's seq-kv service. Every node keeps the sum
 * of its own adds under a key of its own; the value is the sum over all keys.
 *
 * seq-kv may answer from a past state, but never from before the last change of
 * the node that asks. So a read first writes something new, and only then asks
 * for the counts. After a long silence the service may show a later count first
 * and an earlier one afterwards. Counts only grow, so the node keeps the
 * greatest one.
 *
 *	add	from a client: costs a compare-and-set of this node's key
 *	read	from a client: costs a write, and a read of every node's key
 *
 * Requests that arrive during such a conversation share the next one (work_queue.h).
 *
 * Promises: an add is acknowledged once it is in the service, and survives a
 * kill of its node. A read at any node sees every add that was acknowledged, or
 * seen by another read, before this read began. That is stronger than
 * sequential consistency, but weaker than linearizability: if two adds are in
 * flight, two reads may each see a different one. Nodes never talk to each
 * other, so partitions between them do not matter. No request is answered while
 * the service is silent.
 *
 * Assumes: no two running nodes have the same id. A node may be killed and
 * restarted.
 *
 * Sources: Lamport, How to Make a Multiprocessor Computer That Correctly
 * Executes Multiprocess Programs (1979); Maelstrom, src/maelstrom/service.clj.
 */
#include <assert.h>
#include <stdckdint.h>
#include <stdlib.h>

#include "encode.h"
#include "kv_cell.h"
#include "memory.h"
#include "shapes.h"
#include "task.h"
#include "work_queue.h"

/* What another node, or this one, has added. */
struct count {
	struct kv_cell cell;
	int64_t most; /* the greatest seen */
};

struct counter {
	struct kv_cell own;   /* for adds; reads have one of their own, since they go on at the same time */
	struct count *counts; /* by index */
	struct work_queue adds, reads;
};

static json_t *
key_of(struct node *n, int i)
{
	return json_sprintf("g-counter/%s", node_peer(n, i));
}

/* Learns a count from a cell that was just read or changed. */
static void
see(struct count *count, const struct kv_cell *cell)
{
	int64_t found = json_integer_value(kv_cell_value(cell));

	if (found > count->most)
		count->most = found;
}

static __int128
total(struct node *n)
{
	struct counter *c = node_state(n);
	__int128 sum = 0;

	for (int i = 0; i < node_count(n); i++)
		sum += c->counts[i].most;
	return sum;
}

static json_t *
overflow(void)
{
	return node_error_body(ERROR_PRECONDITION_FAILED, "the counter would overflow");
}

/* ---- adding ---------------------------------------------------------------------- */

/* Returns `sum` plus the deltas of a batch. An add that would overflow is left out, and its result is the refusal. */
static json_int_t
add_batch(json_int_t sum, struct batch *batch)
{
	for (size_t i = 0; i < batch->count; i++) {
		struct work *add = batch->works[i];
		json_int_t delta = json_integer_value(json_object_get(add->body, "delta")), raised;

		assert(delta >= 0);
		json_decref(add->result); /* of an earlier attempt */
		add->result = NULL;
		if (ckd_add(&raised, sum, delta))
			add->result = overflow();
		else
			sum = raised;
	}
	return sum;
}

/*
 * Stores all adds that wait. Nobody else writes this node's key, but after a start the node does not know what it
 * holds. Then the compare-and-set fails, the cell learns the value, and the queue tries the batch again.
 */
static int
perform_adds(struct node *n, void *arg, struct batch *batch)
{
	struct counter *c = arg;
	json_int_t stored = json_integer_value(kv_cell_value(&c->own));
	json_int_t sum = add_batch(stored, batch);
	int outcome;

	batch_try(batch);
	outcome = kv_cell_change(n, &c->own, json_integer(sum));
	if (outcome != TASK_OK)
		return outcome;
	see(&c->counts[node_index(n)], &c->own);
	return batch_done(n, batch);
}

static json_t *
answer_add(struct node *, struct work *add)
{
	return add->result != NULL ? json_incref(add->result) : json_pack("{s:s}", "type", "add_ok");
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct counter *c = node_state(n);
	json_int_t delta;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return;
	if (delta < 0)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this counter only grows: delta is negative");
	else if (total(n) + delta > INT64_MAX)
		node_reply(n, m, overflow());
	else
		work_queue_add(n, &c->adds, work_new(n, m, answer_add));
}

/* ---- reading --------------------------------------------------------------------- */

static void
fetch(struct node *n, void *arg)
{
	struct count *count = arg;

	if (kv_cell_read(n, &count->cell) == TASK_OK)
		see(count, &count->cell);
}

/* Writes a random number. From then on seq-kv shows this node no state from before that write. */
static int
leave_the_past(struct node *n)
{
	json_auto_t *key = json_sprintf("g-counter/%s/read", node_id(n));
	json_auto_t *fresh = json_integer((json_int_t)node_random(n, INT64_MAX));
	struct kv_question write = {.service = SEQ_KV, .key = key, .write = fresh};
	json_t *nothing;

	return task_kv_insist(n, &write, KV_CELL_PATIENCE_MS, &nothing);
}

/* Asks for all counts at once, for all reads that wait. */
static int
perform_reads(struct node *n, void *arg, struct batch *batch)
{
	struct counter *c = arg;

	if (leave_the_past(n) == TASK_CANCELLED)
		return TASK_CANCELLED;
	task_each(n, fetch, c->counts, (size_t)node_count(n), sizeof(*c->counts));
	return batch_done(n, batch);
}

static json_t *
answer_read(struct node *n, struct work *)
{
	return json_pack("{s:s, s:o}", "type", "read_ok", "value", encode_wide_integer(total(n)));
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct counter *c = node_state(n);

	work_queue_add(n, &c->reads, work_new(n, m, answer_read));
}

/* ---- the program ------------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct counter *c = node_state(n);

	kv_cell_init(&c->own, SEQ_KV, key_of(n, node_index(n)));
	c->counts = memory_zero((size_t)node_count(n) * sizeof(*c->counts));
	for (int i = 0; i < node_count(n); i++)
		kv_cell_init(&c->counts[i].cell, SEQ_KV, key_of(n, i));
	work_queue_init(&c->adds, perform_adds, c);
	work_queue_init(&c->reads, perform_reads, c);
}

static void
stop(struct node *n)
{
	struct counter *c = node_state(n);

	work_queue_free(&c->adds);
	work_queue_free(&c->reads);
	for (int i = 0; i < node_count(n); i++)
		kv_cell_free(&c->counts[i].cell);
	free(c->counts);
	kv_cell_free(&c->own);
}

static json_t *
describe(struct node *n)
{
	const struct counter *c = node_state(n);
	json_t *seen = json_object();

	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(seen, node_peer(n, i), json_integer(c->counts[i].most));
	return json_pack("{s:o, s:o, s:b, s:b}", "own_count", shape_brief(kv_cell_value(&c->own)), "counts_seen", seen,
	    "adding", c->adds.busy, "reading", c->reads.busy);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {},
};

const struct program g_counter_seq_kv_program = {
    .name = "g-counter-seq-kv",
    .summary = "grow-only counter on the seq-kv service",
    .state_size = sizeof(struct counter),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("g-counter-seq-kv"),
};
