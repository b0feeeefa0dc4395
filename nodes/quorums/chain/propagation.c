/*
 * Updates go down the chain, and acknowledgements come back.
 *
 * The paper has reliable links. Here each member tells its predecessor at every poll what it has, and gets what it
 * lacks. This one exchange repairs losses, closes the gap that a removed member leaves, gives a new member its copy,
 * and shows both neighbours that the other one is alive.
 */
#include "chain_internal.h"

/* ---- down ---------------------------------------------------------------- */

static void
send_update(struct chain *c, const struct chain_update *update)
{
	chain_send(c, c->successor.node, CHAIN_UPDATE, &(struct chain_message){.update = *update});
}

/* A member stores an update before its successor can. That keeps the invariant through a restart. */
static void
pass_on(struct chain *c, const struct chain_update *update)
{
	chain_replica_append(c, update);
	if (!chain_is_tail(c))
		send_update(c, update);
}

static bool
has_room(const struct chain *c)
{
	return chain_has_copy(c) && c->pending_count < c->pending_max && chain_replica_last(c) < CHAIN_NUMBER_MAX;
}

/* The head numbers each request once. It need not store which ones it has seen: a restart begins a new epoch. */
void
chain_on_forward(struct chain *c, const struct chain_message *m)
{
	struct chain_update update = {
	    .number = chain_replica_last(c) + 1,
	    .key = m->key,
	    .command = m->command,
	    .origin = {.epoch = c->epoch, .node = m->peer, .id = m->id},
	};

	if (!chain_is_head(c) || !has_room(c))
		return;
	if (!dedup_first(&c->forwarded[m->peer], c->epoch, m->id))
		return;
	update.json = wire_encode(c->node, chain_update_members, &update);
	update.key = json_string_value(json_object_get(update.json, "key")); /* this one lasts */
	pass_on(c, &update);
	json_decref(update.json);
	chain_commit_at_tail(c);
}

/* Returns the place where the update with that number waits for its turn. */
static struct chain_update *
early_place(struct chain *c, int64_t number)
{
	return &c->early[number % (int64_t)c->pending_max];
}

static void
clear_place(struct chain_update *place)
{
	json_decref(place->json);
	*place = (struct chain_update){};
}

void
chain_forget_early(struct chain *c)
{
	for (size_t i = 0; i < c->pending_max; i++)
		clear_place(&c->early[i]);
}

/* Updates are taken in their order, so one that has overtaken others waits for them. */
void
chain_on_update(struct chain *c, const struct chain_message *m)
{
	const struct chain_update *update = &m->update;
	int64_t next = chain_replica_last(c) + 1;
	struct chain_update *place = early_place(c, update->number);

	if (m->peer != c->predecessor.node || !chain_has_copy(c))
		return;
	if (update->number < next || update->number >= next + (int64_t)c->pending_max)
		return;
	clear_place(place);
	*place = *update;
	json_incref(place->json);
	for (; early_place(c, next)->number == next; next++) {
		pass_on(c, early_place(c, next));
		clear_place(early_place(c, next));
	}
	chain_commit_at_tail(c);
}

/* ---- and back ------------------------------------------------------------ */

void
chain_commit(struct chain *c, int64_t number)
{
	if (!chain_has_copy(c) || number > chain_replica_last(c))
		return;
	while (c->committed < number)
		chain_replica_apply(c);
}

/* In the papers an acknowledgement goes back link by link. Sent straight to all, it takes no more messages. */
void
chain_commit_at_tail(struct chain *c)
{
	if (!chain_may_commit(c) || !chain_is_tail(c) || c->pending_count == 0)
		return;
	chain_commit(c, chain_replica_last(c));
	assert(c->pending_count == 0);
	for (int place = 0; place < c->seen.count; place++)
		if (c->seen.members[place] != node_index(c->node))
			chain_send(
			    c, c->seen.members[place], CHAIN_ACK, &(struct chain_message){.committed = c->committed});
}

void
chain_on_ack(struct chain *c, const struct chain_message *m)
{
	if (m->peer == c->tail)
		chain_commit(c, m->committed);
}

/* ---- repair -------------------------------------------------------------- */

void
chain_sync(struct chain *c)
{
	const struct chain_message progress = {.last = chain_replica_last(c), .committed = c->committed};

	if (!chain_is_head(c))
		chain_send(c, c->predecessor.node, CHAIN_SYNC, &progress);
}

/* A successor that never gets its copy holds up the chain, and cannot change it. So it counts as silent. */
void
chain_on_sync(struct chain *c, const struct chain_message *m)
{
	if (m->peer != c->successor.node || !chain_has_copy(c))
		return;
	if (m->last == -1) {
		json_auto_t *copy = chain_replica_copy(c);

		chain_send(c, m->peer, CHAIN_SYNC_OK, &(struct chain_message){.copy = copy});
		return;
	}
	chain_send(c, m->peer, CHAIN_SYNC_OK, &(struct chain_message){.copy = NULL});
	c->successor.silent = 0;
	chain_commit(c, m->committed);
	for (size_t i = 0; i < c->pending_count; i++)
		if (c->pending[i].number > m->last)
			send_update(c, &c->pending[i]);
}

void
chain_on_sync_ok(struct chain *c, const struct chain_message *m)
{
	if (m->peer != c->predecessor.node)
		return;
	c->predecessor.silent = 0;
	if (!chain_has_copy(c))
		chain_replica_install(c, m->copy);
}
