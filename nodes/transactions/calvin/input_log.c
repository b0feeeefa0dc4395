/*
 * The global order of transactions (Calvin §3.1). It is Raft's state machine: applying a batch gives its inputs their
 * positions, and does not execute them. It holds no lists.
 *
 * The log is truncated in rounds. A round sets a point: the position that is the last one then. Each node stores a
 * checkpoint once it has finished all transactions up to the point, and says so in a batch. When all nodes have, nobody
 * needs the input or the remote reads up to there any more. The next round may begin as soon as one replica of each
 * partition has. It truncates up to the old point in any case, so a node that is down does not make the log grow as
 * long as its partition has another replica. checkpoint.c brings such a node back.
 */
#include <stdlib.h>

#include "calvin_internal.h"
#include "capacity.h"
#include "encode.h"
#include "memory.h"
#include "ordinal.h"
#include "txn.h"

/* A round is at least 1/4 of the data, so checkpoints cost each transaction the same. */
constexpr int DATA_PER_ROUND = 4;

/* ---- inputs -------------------------------------------------------------- */

bool
calvin_input_decode(const struct calvin *c, json_t *json, struct calvin_input *input)
{
	json_int_t sequencer, id;
	json_t *ops;

	if (json_unpack(json, "[I, I, o!]", &sequencer, &id, &ops) == -1 || sequencer < 0 || sequencer >= c->count ||
	    !txn_is_valid(ops, TXN_APPEND))
		return false;
	*input = (struct calvin_input){.sequencer = (int)sequencer, .id = id, .ops = ops};
	return true;
}

json_t *
calvin_input_encode(const struct calvin_input *input)
{
	return json_pack("[i, I, O]", input->sequencer, (json_int_t)input->id, input->ops);
}

static bool
are_inputs(const struct calvin *c, json_t *inputs)
{
	struct calvin_input input;

	for (size_t i = 0; i < json_array_size(inputs); i++)
		if (!calvin_input_decode(c, json_array_get(inputs, i), &input))
			return false;
	return json_is_array(inputs);
}

/* For the JSON of an input that was checked before. */
static struct calvin_input
input_of(json_t *json)
{
	return (struct calvin_input){.sequencer = (int)json_integer_value(json_array_get(json, 0)),
	    .id = json_integer_value(json_array_get(json, 1)),
	    .ops = json_array_get(json, 2)};
}

struct calvin_input
calvin_log_at(const struct calvin *c, int64_t position)
{
	assert(position > c->log.base && position <= calvin_log_end(&c->log));
	return input_of(json_array_get(c->log.inputs, (size_t)(position - c->log.base - 1)));
}

/* ---- rounds of checkpoints ----------------------------------------------- */

static bool
is_full(const struct calvin *c)
{
	return c->log.bytes > node_limit(c->node, "calvin log bytes", CALVIN_LOG_BYTES, 4096);
}

/* Returns how many replicas of a partition have a checkpoint that covers the point. */
static int
count_checkpoints(const struct calvin *c, int partition)
{
	int count = 0;

	for (int node = partition; node < c->count; node += c->partitions)
		count += c->log.checkpoint[node] >= c->log.point;
	return count;
}

static bool
every_partition_has_checkpoint(const struct calvin *c)
{
	for (int partition = 0; partition < c->partitions; partition++)
		if (count_checkpoints(c, partition) == 0)
			return false;
	return true;
}

static bool
every_node_has_checkpoint(const struct calvin *c)
{
	for (int node = 0; node < c->count; node++)
		if (c->log.checkpoint[node] < c->log.point)
			return false;
	return true;
}

bool
calvin_log_wants_round(const struct calvin *c)
{
	bool is_long = c->round_bytes >= node_limit(c->node, "calvin checkpoint bytes", CALVIN_CHECKPOINT_BYTES, 256) &&
		       (int64_t)c->round_bytes >= c->log.data_bytes / DATA_PER_ROUND;

	return (is_long || is_full(c)) && every_partition_has_checkpoint(c);
}

static void
append(struct calvin_log *log, json_t *input)
{
	json_array_append(log->inputs, input);
	log->bytes += encode_length(input);
}

static void
truncate_to_point(struct calvin *c)
{
	struct calvin_log *log = &c->log;
	json_t *old = log->inputs;

	if (log->base == log->point)
		return;
	log->inputs = json_array();
	log->bytes = 0;
	for (size_t i = (size_t)(log->point - log->base); i < json_array_size(old); i++)
		append(log, json_array_get(old, i));
	log->base = log->point;
	json_decref(old);
	calvin_truncate_reads(c);
}

/* Several nodes ask for the same round. Each names the point that it has seen, so only the first one counts. */
static void
take_news(struct calvin *c, int node, int64_t checkpoint, int64_t round_after)
{
	struct calvin_log *log = &c->log;

	if (checkpoint > log->checkpoint[node] && checkpoint <= log->point)
		log->checkpoint[node] = checkpoint;
	if (every_node_has_checkpoint(c))
		truncate_to_point(c);
	if (round_after == log->point && every_partition_has_checkpoint(c)) {
		truncate_to_point(c);
		log->point = calvin_log_end(log);
		c->round_bytes = 0;
	}
}

/* ---- batches ------------------------------------------------------------- */

/* Returns by how much a transaction can make the lists grow. The log does not know which keys are new. */
static int64_t
growth(json_t *ops)
{
	size_t bytes = 0;

	for (size_t i = 0; i < json_array_size(ops); i++) {
		struct txn_op op = txn_op(ops, i);

		if (op.f == TXN_APPEND) {
			char *key = txn_key(op.key);

			bytes += encode_member_length(key, op.value) + sizeof("[]") - 1;
			free(key);
		}
	}
	return (int64_t)bytes;
}

/* Gives an input the next position, unless a limit forbids it. All nodes decide that alike. */
static void
sequence(struct calvin *c, json_t *batch, json_t *json)
{
	struct calvin_input input = input_of(json);
	struct calvin_client *client;
	json_t *refusal = is_full(c) ? node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the log is full")
				     : capacity_take(batch, &c->log.data_bytes, growth(input.ops));

	if (refusal == NULL) {
		size_t before = c->log.bytes;

		append(&c->log, json);
		c->round_bytes += c->log.bytes - before;
	} else if ((client = calvin_client_find(c, &input)) != NULL) {
		calvin_client_answer(c, client, refusal);
	} else {
		json_decref(refusal);
	}
}

json_t *
calvin_log_apply(struct calvin *c, json_t *batch)
{
	json_t *inputs = json_object_get(batch, "inputs");
	int64_t sequencer = ordinal(batch, "sequencer");

	if (sequencer == -1 || sequencer >= c->count || !are_inputs(c, inputs))
		return node_error_body(ERROR_MALFORMED_REQUEST, "that is no batch");
	take_news(c, (int)sequencer, ordinal(batch, "checkpoint"), ordinal(batch, "round_after"));
	for (size_t i = 0; i < json_array_size(inputs); i++)
		sequence(c, batch, json_array_get(inputs, i));
	calvin_scheduler_advance(c);
	return json_pack("{s:s}", "type", "sequenced");
}

/* ---- the log as a whole -------------------------------------------------- */

void
calvin_log_init(const struct calvin *c, struct calvin_log *log)
{
	*log = (struct calvin_log){.inputs = json_array()};
	log->checkpoint = memory_zero((size_t)c->count * sizeof(*log->checkpoint));
}

void
calvin_log_free(struct calvin_log *log)
{
	json_decref(log->inputs);
	free(log->checkpoint);
}

json_t *
calvin_log_encode(const struct calvin *c)
{
	const struct calvin_log *log = &c->log;
	json_t *checkpoints = json_object();

	for (int node = 0; node < c->count; node++)
		json_object_set_new(checkpoints, node_peer(c->node, node), json_integer(log->checkpoint[node]));
	return json_pack("{s:I, s:o, s:I, s:I, s:o}", "base", (json_int_t)log->base, "inputs", json_copy(log->inputs),
	    "data_bytes", (json_int_t)log->data_bytes, "point", (json_int_t)log->point, "checkpoints", checkpoints);
}

bool
calvin_log_decode(const struct calvin *c, json_t *json, struct calvin_log *log)
{
	int64_t base = ordinal(json, "base"), point = ordinal(json, "point"), data_bytes = ordinal(json, "data_bytes");
	json_t *inputs = json_object_get(json, "inputs"), *checkpoints = json_object_get(json, "checkpoints");

	if (base == -1 || point < base || point > base + (int64_t)json_array_size(inputs) || data_bytes == -1 ||
	    !are_inputs(c, inputs))
		return false;
	calvin_log_init(c, log);
	log->base = base;
	log->point = point;
	log->data_bytes = data_bytes;
	for (size_t i = 0; i < json_array_size(inputs); i++)
		append(log, json_array_get(inputs, i));
	for (int node = 0; node < c->count; node++)
		log->checkpoint[node] = ordinal(checkpoints, node_peer(c->node, node));
	return true;
}
