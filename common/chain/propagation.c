/*
 * Updates go down the chain, and acknowledgements come back.
 *
 * The paper has reliable links. Here each member tells its predecessor at every poll what it has, and gets what it
 * lacks. This one exchange repairs losses, closes the gap that a removed member leaves, gives a new member its copy,
 * and shows both neighbours that the other one is alive.
 */
#include <inttypes.h>
#include <stdio.h>

#include "chain_internal.h"

/* ---- down ---------------------------------------------------------------- */

static void
send_update(struct chain *c, json_t *update)
{
	chain_send(c, c->successor.node, "chain_update", json_pack("{s:O}", "update", update));
}

static bool
pass_on(struct chain *c, json_t *update)
{
	if (!chain_replica_append(c, update))
		return false;
	send_update(c, update);
	return true;
}

/* The head numbers each request once. It need not store which ones it has seen: a restart begins a new epoch. */
void
chain_on_forward(struct chain *c, int peer, json_t *body)
{
	int64_t id = chain_number(body, "id");
	json_auto_t *update = NULL;

	if (c->predecessor.node != -1 || json_array_size(c->pending) >= c->pending_max || id <= 0 ||
	    !dedup_first(&c->forwarded[peer], c->epoch, id))
		return;
	update = json_pack("{s:I, s:O*, s:O*, s:[I, i, I]}", "number", (json_int_t)chain_replica_last(c) + 1, "key",
	    json_object_get(body, "key"), "command", json_object_get(body, "command"), "origin", (json_int_t)c->epoch,
	    peer, (json_int_t)id);
	pass_on(c, update);
	chain_commit_at_tail(c);
}

/* Updates are taken in their order, so one that has overtaken others waits for them. */
void
chain_on_update(struct chain *c, int peer, json_t *body)
{
	json_t *update = json_object_get(body, "update");
	int64_t number = chain_number(update, "number"), last = chain_replica_last(c);
	char name[24];

	if (peer != c->predecessor.node || last == -1 || number <= last || number > last + (int64_t)c->pending_max)
		return;
	snprintf(name, sizeof(name), "%" PRId64, number);
	json_object_set(c->early, name, update);
	while (pass_on(c, json_object_get(c->early, name))) {
		json_object_del(c->early, name);
		snprintf(name, sizeof(name), "%" PRId64, ++number);
	}
	chain_commit_at_tail(c);
}

/* ---- and back ------------------------------------------------------------ */

void
chain_commit(struct chain *c, int64_t number)
{
	while (c->committed < number && number <= chain_replica_last(c))
		chain_replica_apply(c);
}

/* In the papers an acknowledgement goes back link by link. Sent straight to all, it takes no more messages. */
void
chain_commit_at_tail(struct chain *c)
{
	if (!chain_may_commit(c) || c->successor.node != -1 || json_array_size(c->pending) == 0)
		return;
	chain_commit(c, chain_replica_last(c));
	for (int place = 0, node; (node = chain_member(c, place)) != -1; place++)
		if (node != node_index(c->node))
			chain_send(c, node, "chain_ack", json_pack("{s:I}", "committed", (json_int_t)c->committed));
}

void
chain_on_ack(struct chain *c, int peer, json_t *body)
{
	if (peer == c->tail)
		chain_commit(c, chain_number(body, "committed"));
}

/* ---- repair -------------------------------------------------------------- */

void
chain_sync(struct chain *c)
{
	chain_send(c, c->predecessor.node, "chain_sync",
	    json_pack("{s:I, s:I}", "last", (json_int_t)chain_replica_last(c), "committed", (json_int_t)c->committed));
}

/* A successor that never gets its copy holds up the chain, and cannot change it. So it counts as silent. */
void
chain_on_sync(struct chain *c, int peer, json_t *body)
{
	int64_t last = chain_number(body, "last");
	json_t *update;
	size_t i;

	if (peer != c->successor.node || c->values == NULL)
		return;
	chain_send(c, peer, "chain_sync_ok", json_pack("{s:o*}", "copy", last == -1 ? chain_replica_copy(c) : NULL));
	if (last == -1)
		return;
	c->successor.silent = 0;
	chain_commit(c, chain_number(body, "committed"));
	json_array_foreach (c->pending, i, update)
		if (chain_number(update, "number") > last)
			send_update(c, update);
}

void
chain_on_sync_ok(struct chain *c, int peer, json_t *body)
{
	if (peer != c->predecessor.node)
		return;
	c->predecessor.silent = 0;
	if (c->values == NULL)
		chain_replica_replace(c, json_object_get(body, "copy"));
}
