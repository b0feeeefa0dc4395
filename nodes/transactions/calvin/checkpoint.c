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

/* Its JSON is borrowed. */
struct checkpoint {
	int partition, partitions;
	int64_t scheduled;
	json_t *unfinished; /* [[position, input], ...], in the order of the log */
	json_t *lists, *served;
	int64_t finished; /* decode() works this out */
};

static const struct wire_member checkpoint_members[] = {
    {WIRE_NUMBER(struct checkpoint, partition)},
    {WIRE_NUMBER(struct checkpoint, partitions)},
    {WIRE_NUMBER(struct checkpoint, scheduled)},
    {WIRE_ARRAY(struct checkpoint, unfinished)},
    {WIRE_JSON(struct checkpoint, lists), .check = calvin_are_lists},
    {WIRE_OBJECT(struct checkpoint, served)},
    {},
};

/* ---- checkpoints --------------------------------------------------------- */

/* Lists and reads are replaced, never changed, so shallow copies are enough. */
static json_t *
encode(struct calvin *c)
{
	json_auto_t *unfinished = json_array(), *lists = json_copy(c->storage);
	json_auto_t *served = json_copy(c->exchange.served);
	const struct checkpoint checkpoint = {
	    .partition = c->partition,
	    .partitions = c->partitions,
	    .scheduled = c->scheduler.scheduled,
	    .unfinished = unfinished,
	    .lists = lists,
	    .served = served,
	};
	struct calvin_txn *txn;

	RB_FOREACH (txn, calvin_txns, &c->scheduler.txns)
		if (calvin_txn_is_unfinished(txn))
			json_array_append_new(unfinished,
			    json_pack("[I, o]", (json_int_t)txn->position, calvin_input_encode(&txn->input)));
	return wire_encode(c->node, checkpoint_members, &checkpoint);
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

	if (!wire_decode(c->node, checkpoint_members, json, checkpoint))
		return false;
	checkpoint->finished = checkpoint->scheduled;
	for (size_t i = 0; i < json_array_size(checkpoint->unfinished); i++) {
		if (!decode_unfinished(c, json_array_get(checkpoint->unfinished, i), &position, &input) ||
		    position <= last)
			return false;
		if (i == 0)
			checkpoint->finished = position - 1;
		last = position;
	}
	return checkpoint->partition == c->partition && checkpoint->partitions == c->partitions &&
	       last <= checkpoint->scheduled;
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
	calvin_send(c, c->donor, CALVIN_BEHIND, &(struct calvin_message){.finished = calvin_scheduler_finished(c)});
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
calvin_on_behind(struct calvin *c, const struct calvin_message *m)
{
	if (m->finished < calvin_scheduler_finished(c)) {
		json_auto_t *checkpoint = encode(c);

		calvin_send(c, m->peer, CALVIN_CHECKPOINT, &(struct calvin_message){.checkpoint = checkpoint});
	}
}

/* A node never goes back behind what it has finished: it may have told the log of a checkpoint there. */
void
calvin_on_checkpoint(struct calvin *c, const struct calvin_message *m)
{
	struct checkpoint checkpoint;

	if (!decode(c, m->checkpoint, &checkpoint) || !calvin_is_behind(c) ||
	    checkpoint.finished <= calvin_scheduler_finished(c))
		return;
	node_log(c->node, LOG_LEVEL_INFO, "calvin: takes over the checkpoint of %s, finished up to position %" PRId64,
	    node_peer(c->node, m->peer), checkpoint.finished);
	load(c, &checkpoint);
}
