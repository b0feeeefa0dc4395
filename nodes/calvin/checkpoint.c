/*
 * Checkpoints and recovery. No write of a transaction is logged, only its input: a node that was killed loads its last
 * checkpoint, and replays the log from there. Determinism gives it the same lists again.
 *
 * A checkpoint is the partition as it is: its lists, the last scheduled position, the transactions up to there that are
 * unfinished, and the reads that it has served. An unfinished transaction has written nothing, and its locks have kept
 * out all later ones that conflict with it. So it can simply begin again.
 *
 * A replica that was away for more than a round (input_log.c) cannot replay: the log is truncated. It takes over the
 * checkpoint of another replica. There is one, since the log is only truncated up to a checkpoint of each partition.
 */
#include <inttypes.h>

#include "calvin_internal.h"
#include "ordinal.h"

/* A checkpoint that was checked. Its JSON is borrowed. */
struct checkpoint {
	int64_t scheduled, finished;
	json_t *lists, *served;
	json_t *unfinished; /* [[position, input], ...], in the order of the log */
};

/* ---- checkpoints --------------------------------------------------------- */

/* Lists and reads are replaced, never changed, so shallow copies are enough. */
static json_t *
encode(struct calvin *c)
{
	json_t *unfinished = json_array();
	struct calvin_txn *txn;

	RB_FOREACH (txn, calvin_txns, &c->scheduler.txns)
		if (calvin_txn_is_unfinished(txn))
			json_array_append_new(unfinished,
			    json_pack("[I, o]", (json_int_t)txn->position, calvin_input_encode(&txn->input)));
	return json_pack("{s:i, s:i, s:I, s:o, s:o, s:o}", "partition", c->partition, "partitions", c->partitions,
	    "scheduled", (json_int_t)c->scheduler.scheduled, "unfinished", unfinished, "lists", json_copy(c->storage),
	    "served", json_copy(c->exchange.served));
}

static bool
decode_unfinished(const struct calvin *c, json_t *json, json_int_t *position, struct calvin_input *input)
{
	json_t *encoded;

	return json_unpack(json, "[I, o!]", position, &encoded) == 0 && calvin_input_decode(c, encoded, input);
}

/* Returns false if the JSON is no checkpoint of this node's partition. */
static bool
decode(const struct calvin *c, json_t *json, struct checkpoint *checkpoint)
{
	json_int_t position, last = 0;
	struct calvin_input input;

	checkpoint->scheduled = checkpoint->finished = ordinal(json, "scheduled");
	checkpoint->lists = json_object_get(json, "lists");
	checkpoint->served = json_object_get(json, "served");
	checkpoint->unfinished = json_object_get(json, "unfinished");
	for (size_t i = 0; i < json_array_size(checkpoint->unfinished); i++) {
		if (!decode_unfinished(c, json_array_get(checkpoint->unfinished, i), &position, &input) ||
		    position <= last)
			return false;
		if (i == 0)
			checkpoint->finished = position - 1;
		last = position;
	}
	return ordinal(json, "partition") == c->partition && ordinal(json, "partitions") == c->partitions &&
	       last <= checkpoint->scheduled && json_is_array(checkpoint->unfinished) &&
	       calvin_are_lists(checkpoint->lists) && json_is_object(checkpoint->served);
}

/* Replaces the partition, and replays the log from there. */
static void
load(struct calvin *c, const struct checkpoint *checkpoint)
{
	calvin_scheduler_drop_all(c);
	json_object_clear(c->exchange.early);
	json_decref(c->storage);
	c->storage = json_copy(checkpoint->lists);
	json_decref(c->exchange.served);
	c->exchange.served = json_copy(checkpoint->served);
	c->scheduler.scheduled = checkpoint->scheduled;
	for (size_t i = 0; i < json_array_size(checkpoint->unfinished); i++) {
		struct calvin_input input;
		json_int_t position;

		if (decode_unfinished(c, json_array_get(checkpoint->unfinished, i), &position, &input))
			calvin_schedule(c, position, &input);
	}
	calvin_scheduler_advance(c);
}

/* ---- on the disk --------------------------------------------------------- */

/* Raft stores this, and also sends it to a follower that lags. That follower uses only the log. */
json_t *
calvin_snapshot(struct calvin *c)
{
	return json_pack("{s:o, s:o}", "log", calvin_log_encode(c), "checkpoint", encode(c));
}

bool
calvin_restore(struct calvin *c, json_t *snapshot)
{
	bool is_own = c->raft == NULL;
	struct checkpoint checkpoint;
	struct calvin_log log;

	if ((is_own && !decode(c, json_object_get(snapshot, "checkpoint"), &checkpoint)) ||
	    !calvin_log_decode(c, json_object_get(snapshot, "log"), &log))
		return false;
	calvin_log_free(&c->log);
	c->log = log;
	if (is_own)
		load(c, &checkpoint);
	calvin_truncate_reads(c);
	calvin_scheduler_advance(c);
	return true;
}

/* The sequencer tells the log of it, with a message that leaves after the checkpoint is durable. */
static void
store_if_due(struct calvin *c)
{
	int64_t point = c->log.point;

	if (point <= c->checkpoint || point <= c->log.checkpoint[c->self] || calvin_scheduler_finished(c) < point)
		return;
	raft_store_snapshot(c->raft);
	c->checkpoint = point;
}

/* ---- from another replica ------------------------------------------------ */

bool
calvin_is_behind(struct calvin *c)
{
	calvin_scheduler_drop_truncated(c);
	return calvin_scheduler_finished(c) < c->log.base;
}

/* Checkpoints are large, so the other replicas are asked one at a time. */
static void
ask_next_replica(struct calvin *c)
{
	if (node_now_ms(c->node) < c->transfer_ms || c->partition + c->partitions >= c->count)
		return;
	c->transfer_ms = node_now_ms(c->node) + CALVIN_TRANSFER_MS;
	do
		c->donor = c->donor + c->partitions < c->count ? c->donor + c->partitions : c->partition;
	while (c->donor == c->self);
	node_send(c->node, node_peer(c->node, c->donor),
	    json_pack("{s:s, s:I}", "type", "calvin_behind", "finished", (json_int_t)calvin_scheduler_finished(c)));
}

void
calvin_checkpoint_tick(struct calvin *c)
{
	if (calvin_is_behind(c))
		ask_next_replica(c);
	else
		store_if_due(c);
}

void
calvin_receive_behind(struct calvin *c, int peer, json_t *body)
{
	int64_t finished = ordinal(body, "finished");

	if (finished != -1 && finished < calvin_scheduler_finished(c))
		node_send(c->node, node_peer(c->node, peer),
		    json_pack("{s:s, s:o}", "type", "calvin_checkpoint", "checkpoint", encode(c)));
}

/* A node never goes back behind what it has finished: it may have told the log of a checkpoint there. */
void
calvin_receive_checkpoint(struct calvin *c, int peer, json_t *body)
{
	struct checkpoint checkpoint;

	if (!decode(c, json_object_get(body, "checkpoint"), &checkpoint) || !calvin_is_behind(c) ||
	    checkpoint.finished <= calvin_scheduler_finished(c))
		return;
	node_log(c->node, LOG_LEVEL_INFO, "calvin: takes over the checkpoint of %s, finished up to position %" PRId64,
	    node_peer(c->node, peer), checkpoint.finished);
	load(c, &checkpoint);
}
