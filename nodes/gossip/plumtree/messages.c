/* The messages as JSON, and their handlers. plumtree_internal.h says what they mean. */
#include "plumtree_internal.h"

#define M struct plumtree_message
constexpr int64_t NUMBER_MAX = ((int64_t)1 << 52) - 1; /* no count and no round gets there */

static bool
has_values(json_t *values)
{
	return json_array_size(values) > 0;
}

static bool
has_few_senders(json_t *have)
{
	return json_object_size(have) <= IHAVE_MAX;
}

static const struct wire_member gossip[] = {
    {WIRE_TEXT(M, sender)},
    {WIRE_NUMBER(M, first), .max = NUMBER_MAX},
    {WIRE_ARRAY(M, values), .check = has_values},
    {WIRE_NUMBER(M, round), .min = ROUND_UNKNOWN, .max = NUMBER_MAX},
    {WIRE_FLAG(M, more), .optional = true},
    {},
};
static const struct wire_member prune[] = {{WIRE_TEXT(M, sender)}, {}};
static const struct wire_member graft[] = {
    {WIRE_TEXT(M, sender)},
    {WIRE_NUMBER(M, first), .max = NUMBER_MAX},
    {},
};
static const struct wire_member ihave[] = {
    {WIRE_NUMBER(M, incarnation), .min = 1, .max = INT64_MAX},
    {WIRE_OBJECT(M, have), .check = has_few_senders},
    {},
};

static const struct type {
	struct wire_type wire;
	plumtree_handler_fn *handle;
} types[] = {
    [GOSSIP] = {{"gossip", gossip}, plumtree_on_gossip},
    [PRUNE] = {{"prune", prune}, plumtree_on_prune},
    [GRAFT] = {{"graft", graft}, plumtree_on_graft},
    [IHAVE] = {{"ihave", ihave}, plumtree_on_ihave},
};

const struct wire_type plumtree_ihave_ok = {"ihave_ok", ihave};

json_t *
plumtree_encode(const struct plumtree *p, enum plumtree_type type, const struct plumtree_message *message)
{
	return wire_message(p->node, &types[type].wire, message);
}

/* A peer that has forgotten the topology takes all nodes for neighbours, so any peer is served. */
void
plumtree_receive(struct plumtree *p, const struct message *m)
{
	struct plumtree_message message = {.request = m, .from = node_find(p->node, m->src)};
	const struct type *type = WIRE_READ(p->node, types, m->body, &message);

	if (message.from == -1 || message.from == node_index(p->node) || type == NULL)
		node_error(p->node, m, ERROR_MALFORMED_REQUEST, "a %s must be well-formed and from a peer", m->type);
	else
		type->handle(p, &message);
}

json_t *
plumtree_encode_announcement(const struct tree *tree)
{
	return json_pack("[I, I]", (json_int_t)plumtree_count(tree), (json_int_t)tree->round);
}

bool
plumtree_decode_announcement(json_t *json, struct announcement *announcement)
{
	json_int_t count = 0, round = 0;
	bool fits = json_unpack(json, "[I, I!]", &count, &round) == 0;

	*announcement = (struct announcement){.count = count, .round = round};
	return fits && count >= 0 && count <= NUMBER_MAX && round >= ROUND_UNKNOWN && round <= NUMBER_MAX;
}
