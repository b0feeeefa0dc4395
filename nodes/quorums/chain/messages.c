/*
 * The messages as JSON, and their handlers. Each has a "type", and all but chain_ping an "epoch". chain_internal.h says
 * what they mean.
 */
#include <string.h>

#include "chain_internal.h"

/* ---- updates ------------------------------------------------------------- */

static const struct wire_member origin_members[] = {
    {WIRE_INTEGER(struct chain_origin, epoch)},
    {WIRE_INTEGER(struct chain_origin, node)},
    {WIRE_INTEGER(struct chain_origin, id)},
    {},
};

/* An update without an origin still counts. No client waits for it. */
const struct wire_member chain_update_members[] = {
    {WIRE_WHOLE(struct chain_update, json)},
    {WIRE_NUMBER(struct chain_update, number), .min = 1},
    {WIRE_TEXT(struct chain_update, key)},
    {WIRE_JSON(struct chain_update, command)},
    {WIRE_TUPLE(struct chain_update, origin, origin_members), .lenient = true},
    {},
};

/* ---- messages ------------------------------------------------------------ */

#define M struct chain_message

static const struct wire_member forward[] = {
    {WIRE_NUMBER(M, id), .min = 1},
    {WIRE_TEXT(M, key)},
    {WIRE_JSON(M, command)},
    {},
};
static const struct wire_member update[] = {{WIRE_STRUCT(M, update, chain_update_members)}, {}};
static const struct wire_member ack[] = {{WIRE_NUMBER(M, committed)}, {}};
static const struct wire_member progress[] = {
    {WIRE_NUMBER(M, last), .lenient = true},
    {WIRE_NUMBER(M, committed), .lenient = true},
    {},
};
static const struct wire_member sync_ok[] = {{WIRE_JSON(M, copy), .optional = true}, {}};
static const struct wire_member version[] = {{WIRE_NUMBER(M, id)}, {}};
static const struct wire_member version_ok[] = {
    {WIRE_NUMBER(M, id)},
    {WIRE_NUMBER(M, committed)},
    {},
};

static const struct type {
	struct wire_type wire;
	chain_handler_fn *handle;
} types[] = {
    [CHAIN_FORWARD] = {{"chain_forward", forward}, chain_on_forward},
    [CHAIN_UPDATE] = {{"chain_update", update}, chain_on_update},
    [CHAIN_ACK] = {{"chain_ack", ack}, chain_on_ack},
    [CHAIN_SYNC] = {{"chain_sync", progress}, chain_on_sync},
    [CHAIN_SYNC_OK] = {{"chain_sync_ok", sync_ok}, chain_on_sync_ok},
    [CHAIN_VERSION] = {{"chain_version", version}, chain_on_version},
    [CHAIN_VERSION_OK] = {{"chain_version_ok", version_ok}, chain_on_version_ok},
};

void
chain_send(struct chain *c, int peer, enum chain_type type, const struct chain_message *message)
{
	json_t *body = json_pack("{s:s, s:I}", "type", types[type].wire.name, "epoch", (json_int_t)c->epoch);

	assert(chain_is_member(c) && peer != -1);
	node_send(c->node, node_peer(c->node, peer), wire_add(c->node, body, types[type].wire.members, message));
}

void
chain_receive(struct chain *c, const struct message *m)
{
	struct chain_message message = {.peer = node_sender(c->node, m)};
	const struct type *type;

	if (message.peer == -1)
		return;
	if (strcmp(m->type, "chain_ping") == 0) {
		chain_on_ping(c, m);
		return;
	}
	if (!chain_is_member(c) || ordinal(m->body, "epoch") != c->epoch)
		return; /* as if it were lost: the node that is behind learns more at its next poll */
	if ((type = WIRE_READ(c->node, types, m->body, &message)) != NULL)
		type->handle(c, &message);
}
