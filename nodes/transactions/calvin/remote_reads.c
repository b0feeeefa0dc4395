/*
 * Remote reads (Calvin §3.2): the only messages that a transaction causes once it is in the log. They go one way, from
 * each participant to the active participants and to the client's node, and are not acknowledged.
 *
 * A node that has waited too long asks for them. It may have lost them, or it may be replaying the log after a kill.
 * The sender's lists have changed by then. So the sender keeps what it has served, also in its checkpoints, until the
 * log is truncated.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "calvin_internal.h"
#include "encode.h"
#include "memory.h"

constexpr int EAGER_TICKS = 8; /* late reads are asked for at each of so many ticks, and then once in so many */

/* A position as the key of a JSON object. */
struct name {
	char text[24];
};

static struct name
name_of(int64_t position)
{
	struct name name;

	snprintf(name.text, sizeof(name.text), "%" PRId64, position);
	return name;
}

/* ---- serving ------------------------------------------------------------- */

static void
send_outbox(struct calvin *c, int peer)
{
	struct calvin_outbox *outbox = &c->exchange.outbox[peer];

	if (outbox->reads == NULL)
		return;
	calvin_send(c, peer, CALVIN_READS, &(struct calvin_message){.reads = outbox->reads});
	json_decref(outbox->reads);
	*outbox = (struct calvin_outbox){};
}

static void
flush(struct node *, void *arg)
{
	struct calvin *c = arg;

	c->exchange.flush_timer = 0;
	for (int peer = 0; peer < c->count; peer++)
		send_outbox(c, peer);
}

/* All reads of a turn for one node travel together. */
static void
post(struct calvin *c, int peer, int64_t position, json_t *reads, size_t bytes)
{
	struct calvin_outbox *outbox = &c->exchange.outbox[peer];

	if (outbox->bytes + bytes > node_limit(c->node, "calvin reads bytes", CALVIN_MESSAGE_BYTES, 256))
		send_outbox(c, peer);
	if (outbox->reads == NULL)
		outbox->reads = json_array();
	json_array_append_new(outbox->reads, json_pack("[I, O]", (json_int_t)position, reads));
	outbox->bytes += bytes;
	if (c->exchange.flush_timer == 0)
		c->exchange.flush_timer = node_after(c->node, 0, flush, c, NULL);
}

/* Returns whether a node is an active participant of a transaction, or has its client. */
static bool
collects(const struct calvin *c, const struct calvin_txn *txn, int node)
{
	for (size_t i = 0; i < txn->access_count; i++)
		if (txn->accesses[i].mode == CALVIN_EXCLUSIVE &&
		    txn->accesses[i].partition == calvin_partition_of_node(c, node))
			return true;
	return node == txn->input.sequencer;
}

void
calvin_serve_reads(struct calvin *c, const struct calvin_txn *txn, json_t *reads)
{
	size_t bytes = 0;

	for (int peer = 0; peer < c->count; peer++) {
		if (calvin_partition_of_node(c, peer) == c->partition || !collects(c, txn, peer))
			continue;
		if (bytes == 0) {
			bytes = encode_length(reads);
			json_object_set(c->exchange.served, name_of(txn->position).text, reads);
			c->round_bytes += bytes;
		}
		post(c, peer, txn->position, reads, bytes);
	}
}

/* Reads that are not there yet will be sent when they are. */
void
calvin_on_fetch(struct calvin *c, const struct calvin_message *m)
{
	for (size_t i = 0; i < json_array_size(m->positions) && i < CALVIN_FETCH_MAX; i++) {
		int64_t position = json_integer_value(json_array_get(m->positions, i));
		json_t *reads = json_object_get(c->exchange.served, name_of(position).text);

		if (reads != NULL)
			post(c, m->peer, position, reads, encode_length(reads));
	}
}

void
calvin_truncate_reads(struct calvin *c)
{
	const char *name;
	json_t *reads;
	void *next;

	json_object_foreach_safe (c->exchange.served, next, name, reads)
		if (strtoll(name, NULL, 10) <= c->log.base)
			json_object_del(c->exchange.served, name);
}

/* ---- collecting ---------------------------------------------------------- */

bool
calvin_are_lists(json_t *lists)
{
	const char *key;
	json_t *list;

	json_object_foreach (lists, key, list)
		if (!json_is_array(list))
			return false;
	return json_is_object(lists);
}

/* Another node may see a transaction in the log before this one does. */
static void
keep_early(struct calvin *c, int64_t position, int partition, json_t *reads)
{
	struct name name = name_of(position);
	json_t *early = json_object_get(c->exchange.early, name.text);

	if (early == NULL) {
		early = json_array();
		for (int i = 0; i < c->partitions; i++)
			json_array_append_new(early, json_null());
		json_object_set_new(c->exchange.early, name.text, early);
	}
	json_array_set(early, (size_t)partition, reads);
}

json_t *
calvin_take_early_reads(struct calvin *c, int64_t position)
{
	struct name name = name_of(position);
	json_t *early = json_incref(json_object_get(c->exchange.early, name.text));

	json_object_del(c->exchange.early, name.text);
	return early;
}

void
calvin_on_reads(struct calvin *c, const struct calvin_message *m)
{
	int partition = calvin_partition_of_node(c, m->peer);
	int64_t scheduled = c->scheduler.scheduled;
	json_t *item, *reads;
	size_t i;

	json_array_foreach (m->reads, i, item) {
		struct calvin_txn *txn;
		json_int_t position;

		if (partition == c->partition || json_unpack(item, "[I, o!]", &position, &reads) == -1 ||
		    !calvin_are_lists(reads))
			return;
		if ((txn = calvin_scheduler_find(c, position)) != NULL)
			calvin_scheduler_collect(c, txn, partition, reads);
		else if (position > scheduled && position <= scheduled + CALVIN_EARLY_MAX)
			keep_early(c, position, partition, reads);
	}
}

/* Returns whether this node collects reads for a transaction, and lacks those of a partition. */
static bool
lacks(const struct calvin_txn *txn, int partition)
{
	for (size_t i = 0; i < txn->access_count; i++)
		if (txn->accesses[i].partition == partition && !txn->accesses[i].is_read)
			return txn->is_active || txn->client != NULL;
	return false;
}

/* Reads are late after a whole tick. If asking does not help, their partition is probably down. */
static bool
is_due(const struct calvin_txn *txn)
{
	return txn->ticks > 0 && (txn->ticks < EAGER_TICKS || txn->ticks % EAGER_TICKS == 0);
}

/* Also asks for transactions that still wait for locks, so that a whole queue needs only one round trip. */
static void
fetch_from(struct calvin *c, int partition)
{
	json_auto_t *positions = json_array();
	struct calvin_txn *txn;

	RB_FOREACH (txn, calvin_txns, &c->scheduler.txns)
		if (is_due(txn) && lacks(txn, partition) && json_array_size(positions) < CALVIN_FETCH_MAX)
			json_array_append_new(positions, json_integer(txn->position));
	for (int peer = partition; json_array_size(positions) > 0 && peer < c->count; peer += c->partitions)
		calvin_send(c, peer, CALVIN_FETCH, &(struct calvin_message){.positions = positions});
}

void
calvin_fetch_reads(struct calvin *c)
{
	struct calvin_txn *txn;

	for (int partition = 0; partition < c->partitions; partition++)
		if (partition != c->partition)
			fetch_from(c, partition);
	RB_FOREACH (txn, calvin_txns, &c->scheduler.txns)
		txn->ticks++;
}

/* ---- beginning and end --------------------------------------------------- */

void
calvin_exchange_init(struct calvin *c)
{
	c->exchange.served = json_object();
	c->exchange.early = json_object();
	c->exchange.outbox = memory_zero((size_t)c->count * sizeof(*c->exchange.outbox));
}

void
calvin_exchange_free(struct calvin *c)
{
	node_cancel(c->node, c->exchange.flush_timer);
	for (int peer = 0; peer < c->count; peer++)
		json_decref(c->exchange.outbox[peer].reads);
	free(c->exchange.outbox);
	json_decref(c->exchange.served);
	json_decref(c->exchange.early);
}
