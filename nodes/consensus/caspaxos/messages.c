/* The messages as JSON, and their handlers. caspaxos_internal.h says what they mean. */
#include "caspaxos_internal.h"

#define M              struct caspaxos_message
#define BALLOT(member) WIRE_NUMBER(M, member), .max = CASPAXOS_BALLOT_MAX - 1

static bool
is_integer(json_t *json)
{
	return json_is_integer(json);
}

static const struct wire_member question[] = {
    {WIRE_JSON(M, key)},
    {WIRE_JSON(M, round), .optional = true},
    {WIRE_JSON(M, sent), .optional = true},
    {WIRE_INTEGER(M, incarnation), .as = "life", .lenient = true},
    {},
};
static const struct wire_member prepare_members[] = {
    {BALLOT(ballot), .min = 1},
    {WIRE_INTEGER(M, known)},
    {WIRE_ALSO(question)},
    {},
};
static const struct wire_member accept_members[] = {
    {BALLOT(ballot), .min = 1},
    {BALLOT(next)},
    {WIRE_OBJECT(M, state)},
    {WIRE_ALSO(question)},
    {},
};
static const struct wire_member read_members[] = {
    {BALLOT(ballot)},
    {WIRE_OBJECT(M, state), .optional = true},
    {WIRE_ALSO(question)},
    {},
};
static const struct wire_member state_members[] = {
    {WIRE_INTEGER(M, incarnation), .as = "life"},
    {WIRE_JSON(M, key)},
    {WIRE_JSON(M, round), .check = is_integer},
    {WIRE_JSON(M, sent), .check = is_integer},
    {BALLOT(promised)},
    {BALLOT(accepted)},
    {WIRE_JSON(M, state), .optional = true},
    {},
};
static const struct wire_member forward_members[] = {
    {WIRE_INTEGER(M, to)},
    {WIRE_JSON(M, key)},
    {WIRE_JSON(M, command)},
    {WIRE_NUMBER(M, id), .min = 1, .max = INT64_MAX / 2},
    {WIRE_INTEGER(M, incarnation), .as = "life"},
    {},
};

static const struct type {
	struct wire_type wire;
	caspaxos_handler_fn *handle;
} types[] = {
    [CASPAXOS_STATE] = {{"caspaxos_state", state_members}, caspaxos_on_state},
    [CASPAXOS_ACCEPT] = {{"caspaxos_accept", accept_members}, caspaxos_on_accept},
    [CASPAXOS_PREPARE] = {{"caspaxos_prepare", prepare_members}, caspaxos_on_prepare},
    [CASPAXOS_READ] = {{"caspaxos_read", read_members}, caspaxos_on_read},
    [CASPAXOS_FORWARD] = {{"caspaxos_forward", forward_members}, forward_receive},
};

json_t *
caspaxos_encode(const struct caspaxos *paxos, enum caspaxos_type type, struct caspaxos_message message)
{
	message.incarnation = paxos->incarnation;
	return wire_message(paxos->node, &types[type].wire, &message);
}

/* No reader can have found a state at ballot 0. */
static bool
is_possible(const struct type *type, const struct caspaxos_message *m)
{
	return type != &types[CASPAXOS_READ] || m->state == NULL || m->ballot > 0;
}

void
caspaxos_receive(struct caspaxos *paxos, const struct message *m)
{
	struct caspaxos_message message = {.request = m, .from = node_find(paxos->node, m->src)};
	const struct type *type = NULL;

	if (message.from != -1 && message.from != paxos->self) {
		if (!incarnations_admits(&paxos->incarnations, message.from, m))
			return;
		forward_heard(paxos, message.from);
		type = WIRE_READ(paxos->node, types, m->body, &message);
	}
	if (type != NULL && is_possible(type, &message))
		type->handle(paxos, &message);
	else
		node_log(paxos->node, LOG_LEVEL_WARN, "caspaxos: dropped a %s from %s", m->type, m->src);
	acceptor_sync(paxos);
}
