/*
 * This node's copy: the committed values, and the updates that are not known to be committed. As JSON, for a new member
 * and for the disk, it is {values, committed, pending: [update]}.
 *
 * The first record is {incarnation, copy}. Its copy is null if the node has none, and absent while the incarnation is
 * new. The other records are {update, committed}. An update is on the disk before it is passed on. A commit is only
 * stored with the next update: a node that forgets one hears of it again.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "chain_internal.h"
#include "memory.h"
#include "ordinal.h"

/* The records are rewritten when they have doubled, and grown by this much more. */
constexpr size_t GARBAGE_BYTES = (size_t)256 << 10;

constexpr uint64_t INCARNATIONS = (uint64_t)1 << 53; /* every JSON library keeps such numbers exactly */

/* ---- in memory ----------------------------------------------------------- */

bool
chain_has_copy(const struct chain *c)
{
	return c->registers.values != NULL;
}

int64_t
chain_replica_last(const struct chain *c)
{
	return chain_has_copy(c) ? c->committed + (int64_t)c->pending_count : -1;
}

bool
chain_replica_is_dirty(const struct chain *c, const char *key)
{
	for (size_t i = 0; i < c->pending_count; i++)
		if (strcmp(c->pending[i].key, key) == 0)
			return true;
	return false;
}

/* The updates of a member have no gap. */
static void
add_pending(struct chain *c, const struct chain_update *update)
{
	assert(chain_has_copy(c) && update->number == chain_replica_last(c) + 1);
	ARRAY_GROW(c->pending, c->pending_count, c->pending_capacity);
	json_incref(update->json);
	c->pending[c->pending_count++] = *update;
}

void
chain_replica_apply(struct chain *c)
{
	const struct chain_update *first = c->pending;
	json_t *reply;

	assert(c->pending_count > 0 && first->number == c->committed + 1);
	reply = kv_map_apply(&c->registers, first->key, c->apply, first->command);
	chain_clients_committed(c, &first->origin, reply);
	json_decref(first->json);
	c->pending_count--;
	memmove(&c->pending[0], &c->pending[1], c->pending_count * sizeof(*c->pending));
	c->committed++;
}

/* Leaves the node without a copy. */
static void
forget_copy(struct chain *c)
{
	for (size_t i = 0; i < c->pending_count; i++)
		json_decref(c->pending[i].json);
	c->pending_count = 0;
	json_decref(c->registers.values);
	c->registers = (struct kv_map){};
	c->committed = -1;
}

void
chain_replica_free(struct chain *c)
{
	forget_copy(c);
	free(c->pending);
}

/* ---- the copy as JSON ---------------------------------------------------- */

json_t *
chain_replica_copy(const struct chain *c)
{
	json_t *pending;

	if (!chain_has_copy(c))
		return json_null();
	pending = json_array();
	for (size_t i = 0; i < c->pending_count; i++)
		json_array_append(pending, c->pending[i].json);
	return json_pack("{s:O, s:I, s:o}", "values", c->registers.values, "committed", (json_int_t)c->committed,
	    "pending", pending);
}

/* Adds an update to the pending ones. Returns false if it is malformed, or is not the next one. */
static bool
take_update(struct chain *c, json_t *json)
{
	struct chain_update update;

	if (!wire_decode(c->node, chain_update_members, json, &update) || update.number != chain_replica_last(c) + 1)
		return false;
	add_pending(c, &update);
	return true;
}

/* Gives a copy to a node that has none. Returns false if it is malformed; the node still has none then. */
static bool
take_copy(struct chain *c, json_t *copy)
{
	json_t *values = json_object_get(copy, "values");
	json_t *pending = json_object_get(copy, "pending");
	int64_t committed = ordinal(copy, "committed");

	assert(!chain_has_copy(c));
	if (!json_is_object(values) || !json_is_array(pending) || committed == -1)
		return false;
	c->registers.values = json_object();
	kv_map_restore(&c->registers, values);
	c->committed = committed;
	for (size_t i = 0; i < json_array_size(pending); i++) {
		if (!take_update(c, json_array_get(pending, i))) {
			forget_copy(c);
			return false;
		}
	}
	return true;
}

/* ---- on the disk --------------------------------------------------------- */

/* Replaces all records by one. */
static void
rewrite(struct chain *c)
{
	json_t *record = json_pack("{s:I}", "incarnation", (json_int_t)c->incarnation);

	if (!c->is_new)
		json_object_set_new(record, "copy", chain_replica_copy(c));
	node_rewrite(c->node, json_pack("[o]", record));
}

void
chain_replica_append(struct chain *c, const struct chain_update *update)
{
	add_pending(c, update);
	node_append(c->node, json_pack("{s:O, s:I}", "update", update->json, "committed", (json_int_t)c->committed));
	node_sync(c->node);
	if (node_is_overgrown(c->node, 2, node_limit(c->node, "chain garbage", GARBAGE_BYTES, 256)))
		rewrite(c);
}

void
chain_replica_install(struct chain *c, json_t *copy)
{
	assert(!c->is_new);
	if (take_copy(c, copy))
		rewrite(c);
}

void
chain_replica_begin_empty(struct chain *c)
{
	assert(c->is_new && !chain_has_copy(c));
	c->registers.values = json_object();
	c->committed = 0;
	c->is_new = false;
	rewrite(c);
}

void
chain_replica_drop(struct chain *c)
{
	forget_copy(c);
	c->is_new = false;
	rewrite(c);
}

/* ---- loading ------------------------------------------------------------- */

static bool
load_first_record(struct chain *c, json_t *record)
{
	json_t *copy = json_object_get(record, "copy");

	c->incarnation = ordinal(record, "incarnation");
	if (c->incarnation == -1)
		return false;
	if (copy == NULL)
		return true;
	if (!json_is_null(copy) && !take_copy(c, copy))
		return false;
	c->is_new = false;
	return true;
}

static bool
load_update(struct chain *c, json_t *record)
{
	int64_t committed = ordinal(record, "committed");

	if (!take_update(c, json_object_get(record, "update")) || committed >= chain_replica_last(c))
		return false;
	chain_commit(c, committed);
	return true;
}

/* Returns false if a record is not of a chain. */
static bool
load_records(struct chain *c, json_t *first)
{
	if (!load_first_record(c, first))
		return false;
	for (json_t *record = node_next_record(c->node); record != NULL; record = node_next_record(c->node))
		if (!load_update(c, record))
			return false;
	return true;
}

void
chain_replica_load(struct chain *c)
{
	json_t *first = node_next_record(c->node);

	c->is_new = true;
	c->committed = -1;
	if (first == NULL) {
		c->incarnation = (int64_t)node_random(c->node, INCARNATIONS);
		rewrite(c);
	} else if (!load_records(c, first)) {
		node_fail(c->node, "a stored record is not of a chain: give this program a --data-dir of its own");
	}
}
