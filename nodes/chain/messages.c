/*
 * The messages as JSON: how they are sent, and how they are decoded and reach their handlers. Each has a "type", all
 * but chain_ping an "epoch", and these members:
 *
 *	chain_forward		id, key, command
 *	chain_update		update: {number, key, command, origin: [epoch, node, id]}
 *	chain_ack		committed
 *	chain_sync		last, committed
 *	chain_sync_ok		perhaps copy (replica.c)
 *	chain_version		id
 *	chain_version_ok	id, committed
 *
 * A number that is missing, or is not from 0 to CHAIN_NUMBER_MAX, is decoded as -1.
 */
#include <string.h>

#include "chain_internal.h"
#include "memory.h"
#include "ordinal.h"

/* ---- updates ------------------------------------------------------------- */

struct chain_update
chain_make_update(int64_t number, const struct chain_forward *forward, const struct chain_origin *origin)
{
	json_t *key = memory_made(json_string(forward->key));
	json_t *json = json_pack("{s:I, s:o, s:O, s:[I, I, I]}", "number", (json_int_t)number, "key", key, "command",
	    forward->command, "origin", (json_int_t)origin->epoch, (json_int_t)origin->node, (json_int_t)origin->id);

	return (struct chain_update){
	    .number = number,
	    .key = json_string_value(key),
	    .command = forward->command,
	    .origin = *origin,
	    .json = json,
	};
}

/* An update without an origin still counts. No client waits for it. */
static struct chain_origin
decode_origin(json_t *json)
{
	json_int_t epoch, node, id;

	if (json_unpack(json, "[I, I, I]", &epoch, &node, &id) == -1)
		return (struct chain_origin){.node = -1};
	return (struct chain_origin){.epoch = epoch, .node = node, .id = id};
}

bool
chain_decode_update(json_t *json, struct chain_update *update)
{
	*update = (struct chain_update){
	    .number = ordinal(json, "number"),
	    .key = json_string_value(json_object_get(json, "key")),
	    .command = json_object_get(json, "command"),
	    .origin = decode_origin(json_object_get(json, "origin")),
	    .json = json,
	};
	return update->number > 0 && update->key != NULL && update->command != NULL;
}

/* ---- sending ------------------------------------------------------------- */

/* Sends a message of this epoch with further members (stolen). */
static void
send_message(struct chain *c, int peer, const char *type, json_t *members)
{
	json_t *body = json_pack("{s:s, s:I}", "type", type, "epoch", (json_int_t)c->epoch);

	assert(chain_is_member(c) && peer != -1);
	json_object_update_new(body, members);
	node_send(c->node, node_peer(c->node, peer), body);
}

void
chain_send_forward(struct chain *c, const struct chain_forward *m)
{
	send_message(c, c->head, "chain_forward",
	    json_pack("{s:I, s:s, s:O}", "id", (json_int_t)m->id, "key", m->key, "command", m->command));
}

void
chain_send_update(struct chain *c, const struct chain_update *update)
{
	send_message(c, c->successor.node, "chain_update", json_pack("{s:O}", "update", update->json));
}

void
chain_send_ack(struct chain *c, int peer)
{
	send_message(c, peer, "chain_ack", json_pack("{s:I}", "committed", (json_int_t)c->committed));
}

void
chain_send_sync(struct chain *c)
{
	send_message(c, c->predecessor.node, "chain_sync",
	    json_pack("{s:I, s:I}", "last", (json_int_t)chain_replica_last(c), "committed", (json_int_t)c->committed));
}

void
chain_send_sync_ok(struct chain *c)
{
	send_message(c, c->successor.node, "chain_sync_ok", json_object());
}

void
chain_send_sync_ok_with_copy(struct chain *c)
{
	send_message(c, c->successor.node, "chain_sync_ok", json_pack("{s:o}", "copy", chain_replica_copy(c)));
}

void
chain_send_version(struct chain *c, int64_t id)
{
	send_message(c, c->tail, "chain_version", json_pack("{s:I}", "id", (json_int_t)id));
}

void
chain_send_version_ok(struct chain *c, int peer, int64_t id)
{
	send_message(c, peer, "chain_version_ok",
	    json_pack("{s:I, s:I}", "id", (json_int_t)id, "committed", (json_int_t)c->committed));
}

/* ---- receiving ----------------------------------------------------------- */

static void
receive_forward(struct chain *c, int peer, json_t *body)
{
	const struct chain_forward m = {
	    .id = ordinal(body, "id"),
	    .key = json_string_value(json_object_get(body, "key")),
	    .command = json_object_get(body, "command"),
	};

	if (m.id > 0 && m.key != NULL && m.command != NULL)
		chain_on_forward(c, peer, &m);
}

static void
receive_update(struct chain *c, int peer, json_t *body)
{
	struct chain_update update;

	if (chain_decode_update(json_object_get(body, "update"), &update))
		chain_on_update(c, peer, &update);
}

static void
receive_ack(struct chain *c, int peer, json_t *body)
{
	chain_on_ack(c, peer, ordinal(body, "committed"));
}

static void
receive_sync(struct chain *c, int peer, json_t *body)
{
	const struct chain_progress m = {.last = ordinal(body, "last"), .committed = ordinal(body, "committed")};

	chain_on_sync(c, peer, &m);
}

static void
receive_sync_ok(struct chain *c, int peer, json_t *body)
{
	chain_on_sync_ok(c, peer, json_object_get(body, "copy"));
}

static void
receive_version(struct chain *c, int peer, json_t *body)
{
	chain_on_version(c, peer, ordinal(body, "id"));
}

static void
receive_version_ok(struct chain *c, int peer, json_t *body)
{
	chain_on_version_ok(c, peer, ordinal(body, "id"), ordinal(body, "committed"));
}

static const struct {
	const char *type;
	void (*receive)(struct chain *, int peer, json_t *body);
} receivers[] = {
    {"chain_forward", receive_forward},
    {"chain_update", receive_update},
    {"chain_ack", receive_ack},
    {"chain_sync", receive_sync},
    {"chain_sync_ok", receive_sync_ok},
    {"chain_version", receive_version},
    {"chain_version_ok", receive_version_ok},
};

void
chain_receive(struct chain *c, const struct message *m)
{
	int peer = node_sender(c->node, m);

	if (peer == -1)
		return;
	if (strcmp(m->type, "chain_ping") == 0) {
		chain_on_ping(c, m);
		return;
	}
	if (!chain_is_member(c) || ordinal(m->body, "epoch") != c->epoch)
		return; /* as if it were lost: the node that is behind learns more at its next poll */
	for (size_t i = 0; i < sizeof(receivers) / sizeof(receivers[0]); i++) {
		if (strcmp(m->type, receivers[i].type) == 0) {
			receivers[i].receive(c, peer, m->body);
			break;
		}
	}
}
