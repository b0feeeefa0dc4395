/* The messages as JSON, and their handlers. calvin_internal.h says what they mean. */
#include <string.h>

#include "calvin_internal.h"

#define M struct calvin_message

static const struct wire_member reads[] = {{WIRE_ARRAY(M, reads)}, {}};
static const struct wire_member fetch[] = {{WIRE_ARRAY(M, positions)}, {}};
static const struct wire_member behind[] = {{WIRE_NUMBER(M, finished)}, {}};
static const struct wire_member checkpoint[] = {{WIRE_OBJECT(M, checkpoint)}, {}};

static const struct type {
	struct wire_type wire;
	calvin_handler_fn *handle;
} types[] = {
    [CALVIN_READS] = {{"calvin_reads", reads}, calvin_on_reads},
    [CALVIN_FETCH] = {{"calvin_fetch", fetch}, calvin_on_fetch},
    [CALVIN_BEHIND] = {{"calvin_behind", behind}, calvin_on_behind},
    [CALVIN_CHECKPOINT] = {{"calvin_checkpoint", checkpoint}, calvin_on_checkpoint},
};

void
calvin_send(struct calvin *c, int peer, enum calvin_type type, const struct calvin_message *message)
{
	node_send(c->node, node_peer(c->node, peer), wire_message(c->node, &types[type].wire, message));
}

/* Raft gets all other messages, and refuses those that are not from a peer. */
void
calvin_receive(struct calvin *c, const struct message *m)
{
	struct calvin_message message = {.peer = node_find(c->node, m->src)};
	const struct type *type;

	if (message.peer == -1 || message.peer == c->self || strncmp(m->type, "calvin_", strlen("calvin_")) != 0)
		raft_groups_receive(c->groups, m);
	else if ((type = WIRE_READ(c->node, types, m->body, &message)) != NULL)
		type->handle(c, &message);
}
