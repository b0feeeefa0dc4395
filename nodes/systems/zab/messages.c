/* The messages as JSON, and their handlers. zab_internal.h says what they mean. */
#include "zab_internal.h"

const struct wire_member zab_tail_members[] = {
    {WIRE_NUMBER(struct zab_tail, epoch), .max = ZAB_EPOCH_MAX},
    {WIRE_NUMBER(struct zab_tail, after)},
    {WIRE_JSON(struct zab_tail, snapshot), .optional = true},
    {WIRE_ARRAY(struct zab_tail, entries)},
    {},
};

#define M struct zab_message

static const struct wire_member in_link[] = {{WIRE_NUMBER(M, link), .min = 1}, {}};
static const struct wire_member recency[] = {
    {WIRE_NUMBER(M, recency.current_epoch), .as = "current_epoch"},
    {WIRE_NUMBER(M, recency.last_zxid), .as = "last_zxid"},
    {},
};
static const struct wire_member looking[] = {
    {WIRE_NUMBER(M, accepted_epoch), .max = ZAB_EPOCH_MAX - 1},
    {WIRE_ALSO(recency)},
    {},
};
static const struct wire_member follower_info[] = {{WIRE_ALSO(in_link)}, {WIRE_ALSO(looking)}, {}};
static const struct wire_member new_epoch[] = {
    {WIRE_ALSO(in_link)},
    {WIRE_NUMBER(M, accepted_epoch), .as = "epoch", .max = ZAB_EPOCH_MAX},
    {},
};
static const struct wire_member ack_epoch[] = {
    {WIRE_ALSO(new_epoch)},
    {WIRE_FLAG(M, is_promise)},
    {WIRE_ALSO(recency)},
    {WIRE_NUMBER(M, delivered)},
    {},
};
static const struct wire_member new_leader[] = {{WIRE_ALSO(in_link)}, {WIRE_INLINE(M, tail, zab_tail_members)}, {}};
static const struct wire_member ack[] = {{WIRE_NUMBER(M, zxid)}, {WIRE_ALSO(in_link)}, {}};
static const struct wire_member propose[] = {
    {WIRE_ARRAY(M, tail.entries), .as = "entries"},
    {WIRE_NUMBER(M, tail.after), .as = "after"},
    {WIRE_ALSO(in_link)},
    {},
};
static const struct wire_member commit[] = {{WIRE_ALSO(ack)}, {WIRE_NUMBER(M, number), .as = "taken"}, {}};
static const struct wire_member request[] = {
    {WIRE_ARRAY(M, requests)},
    {WIRE_NUMBER(M, number)},
    {WIRE_ALSO(in_link)},
    {},
};

static const struct type {
	struct wire_type wire;
	zab_handler_fn *handle;
} types[] = {
    [ZAB_ACK] = {{"ack", ack}, zab_on_ack},
    [ZAB_PROPOSE] = {{"propose", propose}, zab_on_propose},
    [ZAB_COMMIT] = {{"commit", commit}, zab_on_commit},
    [ZAB_PING] = {{"ping", commit}, zab_on_ping},
    [ZAB_REQUEST] = {{"request", request}, zab_on_request},
    [ZAB_LOOKING] = {{"looking", looking}, zab_on_looking},
    [ZAB_LEADING] = {{"leading", NULL}, zab_on_leading},
    [ZAB_FOLLOWER_INFO] = {{"follower_info", follower_info}, zab_on_follower_info},
    [ZAB_NEW_EPOCH] = {{"new_epoch", new_epoch}, zab_on_new_epoch},
    [ZAB_ACK_EPOCH] = {{"ack_epoch", ack_epoch}, zab_on_ack_epoch},
    [ZAB_NEW_LEADER] = {{"new_leader", new_leader}, zab_on_new_leader},
};

void
zab_send(struct zab *z, int to, enum zab_type type, const struct zab_message *m)
{
	node_send(z->node, node_peer(z->node, to), wire_message(z->node, &types[type].wire, m));
}

void
zab_handle(struct zab *z, int from, json_t *body)
{
	struct zab_message message = {.from = from, .body = body};
	const struct type *type = WIRE_READ(z->node, types, body, &message);

	if (type != NULL)
		type->handle(z, &message);
}

void
zab_receive(struct zab *z, const struct message *m)
{
	int from = node_sender(z->node, m);

	if (from != -1 && from != node_index(z->node))
		zab_handle(z, from, m->body);
}
