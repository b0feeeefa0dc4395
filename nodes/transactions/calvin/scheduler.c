/*
 * The scheduler (Calvin §3.2). It requests locks in the order of the log, and executes a transaction as soon as it has
 * them all, so those that do not conflict pass each other. Execution has the paper's five phases:
 *
 *	1. Read/write set analysis				analyse()
 *	2. Perform local reads					read_locally()
 *	3. Serve remote reads					calvin_serve_reads()
 *	4. Collect remote read results				collect()
 *	5. Transaction logic execution and applying writes	execute()
 *
 * A passive participant writes nothing, and is done after phase 3. The client's node goes through phases 4 and 5 in any
 * case, for the reply. It need not hear that the writes are applied: every later transaction queues behind them.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "calvin_internal.h"
#include "canonical.h"
#include "fnv.h"
#include "memory.h"
#include "txn.h"

static int
by_position(const struct calvin_txn *a, const struct calvin_txn *b)
{
	return (a->position > b->position) - (a->position < b->position);
}

RB_GENERATE(calvin_txns, calvin_txn, entry, by_position)

/* Determinism, checked over all nodes of a simulation: whoever computes this for a transaction gets the same. */
static void
claim(struct calvin *c, const struct calvin_txn *txn, const char *what, int partition, json_t *value)
{
	uint64_t hash;

	if (!node_claims(c->node))
		return;
	hash = canonical_hash(value);
	if (node_claim(c->node, what, txn->input.id, partition, hash) != hash)
		node_broken("%s at position %" PRId64 ": %s differs from an earlier execution", what, txn->position,
		    node_id(c->node));
}

/* ---- the five phases ----------------------------------------------------- */

static int
partition_of_key(const struct calvin *c, const char *key)
{
	return (int)(fnv_mix(fnv_text(FNV_BASIS, key)) % (uint64_t)c->partitions);
}

/* Finds each key once, with the strongest lock that any of its operations needs. */
static void
analyse(struct calvin *c, struct calvin_txn *txn)
{
	json_auto_t *writes = json_object(); /* by key: whether it is written */
	const char *key;
	json_t *is_written;

	for (size_t i = 0; i < json_array_size(txn->input.ops); i++) {
		struct txn_op op = txn_op(txn->input.ops, i);
		char *text = txn_key(op.key);

		if (op.f == TXN_APPEND || json_object_get(writes, text) == NULL)
			json_object_set_new(writes, text, json_boolean(op.f == TXN_APPEND));
		free(text);
	}
	txn->accesses = memory_zero(json_object_size(writes) * sizeof(*txn->accesses));
	json_object_foreach (writes, key, is_written) {
		struct calvin_access *access = &txn->accesses[txn->access_count++];

		access->txn = txn;
		access->key = memory_copy(key, strlen(key));
		access->partition = partition_of_key(c, key);
		access->mode = json_is_true(is_written) ? CALVIN_EXCLUSIVE : CALVIN_SHARED;
		if (access->partition == c->partition) {
			txn->is_participant = true;
			txn->is_active = txn->is_active || access->mode == CALVIN_EXCLUSIVE;
		}
	}
	txn->reads_missing = txn->access_count;
}

/* Returns the local lists of the read set by key (a new reference). Keys that were never written are left out. */
static json_t *
read_locally(struct calvin *c, const struct calvin_txn *txn)
{
	json_t *reads = json_object();

	for (size_t i = 0; i < txn->access_count; i++) {
		json_t *list = json_object_get(c->storage, txn->accesses[i].key);

		if (list != NULL)
			json_object_set(reads, txn->accesses[i].key, list);
	}
	return reads;
}

/* Takes the reads of one partition, unless one of its replicas has sent them before. */
static void
collect(struct calvin_txn *txn, int partition, json_t *reads)
{
	for (size_t i = 0; i < txn->access_count; i++) {
		struct calvin_access *access = &txn->accesses[i];
		json_t *list = json_object_get(reads, access->key);

		if (access->partition != partition || access->is_read)
			continue;
		if (list != NULL)
			json_object_set(txn->reads, access->key, list);
		access->is_read = true;
		txn->reads_missing--;
	}
}

static void
txn_free(struct calvin *c, struct calvin_txn *txn)
{
	calvin_unlock(c, txn);
	RB_REMOVE(calvin_txns, &c->scheduler.txns, txn);
	for (size_t i = 0; i < txn->access_count; i++)
		free(txn->accesses[i].key);
	free(txn->accesses);
	json_decref(txn->input.ops);
	json_decref(txn->reads);
	free(txn);
}

/* Runs the whole transaction, and applies the local writes. The other active participants apply the rest. */
static void
execute(struct calvin *c, struct calvin_txn *txn)
{
	json_auto_t *writes = json_object(), *result = txn_try(txn->reads, txn->input.ops, writes);

	claim(c, txn, "result of transaction", 0, result);
	for (size_t i = 0; i < txn->access_count; i++) {
		const struct calvin_access *access = &txn->accesses[i];

		if (access->partition == c->partition && access->mode == CALVIN_EXCLUSIVE)
			json_object_set(c->storage, access->key, json_object_get(writes, access->key));
	}
	if (txn->client != NULL)
		calvin_client_answer(c, txn->client, txn_ok(json_incref(result)));
	txn_free(c, txn);
}

/* A transaction has all its locks. */
static void
run(struct calvin *c, struct calvin_txn *txn)
{
	if (txn->is_participant) {
		json_auto_t *reads = read_locally(c, txn);

		claim(c, txn, "reads of partition", c->partition, reads);
		calvin_serve_reads(c, txn, reads);
		collect(txn, c->partition, reads);
	}
	txn->phase = CALVIN_COLLECTING;
	if (!txn->is_active)
		calvin_unlock(c, txn);
	if (!txn->is_active && txn->client == NULL)
		txn_free(c, txn);
	else if (txn->reads_missing == 0)
		execute(c, txn);
}

static void
run_ready(struct calvin *c)
{
	struct calvin_txn *txn;

	while ((txn = TAILQ_FIRST(&c->scheduler.ready)) != NULL) {
		TAILQ_REMOVE(&c->scheduler.ready, txn, ready_entry);
		run(c, txn);
	}
}

/* ---- what makes transactions go on --------------------------------------- */

void
calvin_schedule(struct calvin *c, int64_t position, const struct calvin_input *input)
{
	json_auto_t *early = calvin_take_early_reads(c, position);
	struct calvin_client *client = calvin_client_find(c, input);
	struct calvin_txn *txn = memory_zero(sizeof(*txn));

	txn->position = position;
	txn->input = *input;
	json_incref(txn->input.ops);
	txn->reads = json_object();
	RB_INSERT(calvin_txns, &c->scheduler.txns, txn);
	if (client != NULL)
		calvin_client_attach(c, client, txn);
	analyse(c, txn);
	for (size_t i = 0; i < json_array_size(early); i++)
		if (json_is_object(json_array_get(early, i)))
			collect(txn, (int)i, json_array_get(early, i));
	calvin_lock(c, txn);
	run_ready(c);
}

void
calvin_scheduler_advance(struct calvin *c)
{
	struct calvin_scheduler *s = &c->scheduler;

	while (s->scheduled >= c->log.base && s->scheduled < calvin_log_end(&c->log)) {
		struct calvin_input input = calvin_log_at(c, ++s->scheduled);

		calvin_schedule(c, s->scheduled, &input);
	}
}

struct calvin_txn *
calvin_scheduler_find(struct calvin *c, int64_t position)
{
	struct calvin_txn wanted = {.position = position};

	return RB_FIND(calvin_txns, &c->scheduler.txns, &wanted);
}

void
calvin_scheduler_collect(struct calvin *c, struct calvin_txn *txn, int partition, json_t *reads)
{
	assert(partition != c->partition);
	collect(txn, partition, reads);
	if (txn->phase == CALVIN_COLLECTING && txn->reads_missing == 0) {
		execute(c, txn);
		run_ready(c);
	}
}

/* ---- for checkpoints ----------------------------------------------------- */

int64_t
calvin_scheduler_finished(struct calvin *c)
{
	const struct calvin_txn *first = RB_MIN(calvin_txns, &c->scheduler.txns);

	return first != NULL ? first->position - 1 : c->scheduler.scheduled;
}

bool
calvin_txn_is_unfinished(const struct calvin_txn *txn)
{
	return txn->phase == CALVIN_LOCKING || txn->is_active;
}

static void
drop(struct calvin *c, struct calvin_txn *txn)
{
	if (txn->client != NULL)
		calvin_client_answer(c, txn->client, node_error_body(ERROR_TIMEOUT, "its reads were lost"));
	txn_free(c, txn);
}

void
calvin_scheduler_drop_truncated(struct calvin *c)
{
	struct calvin_txn *txn;

	while ((txn = RB_MIN(calvin_txns, &c->scheduler.txns)) != NULL && txn->position <= c->log.base &&
	       !calvin_txn_is_unfinished(txn))
		drop(c, txn);
}

/* The last one first, so that no lock is passed on. */
void
calvin_scheduler_drop_all(struct calvin *c)
{
	struct calvin_txn *txn;

	while ((txn = RB_MAX(calvin_txns, &c->scheduler.txns)) != NULL)
		drop(c, txn);
}
