/*
 * The messages as JSON, and their handlers. Each has a "type", the "home" and the "number" of its transaction, without
 * --data-dir the sender's incarnation as "life", and the members of its type.
 */
#include <string.h>

#include "memory.h"
#include "three_phase_internal.h"

#define M struct three_phase_message

/* ---- what messages and records share ---------------------------------------------------- */

const char *const three_phase_state_names[] = {
    [NOT_VOTED] = "not voted",
    [UNCERTAIN] = "uncertain",
    [COMMITTABLE] = "committable",
    [COMMITTED] = "committed",
    NULL,
};

static json_t *
encode_transfer(const struct node *, const void *member)
{
	const struct work *work = member;

	return work->is_read ? NULL : branch_encode_transfer(&work->transfer);
}

static bool
decode_transfer(const struct node *, json_t *json, void *member)
{
	struct work *work = member;

	work->is_read = false;
	return branch_decode_transfer(json, &work->transfer);
}

static const struct wire_codec transfer_codec = {encode_transfer, decode_transfer};

const struct wire_member three_phase_id_members[] = {
    {WIRE_NODE(M, id.home), .as = "home"},
    {WIRE_NUMBER(M, id.number), .as = "number", .min = 1, .max = NUMBER_MAX},
    {},
};
const struct wire_member three_phase_work_members[] = {
    {WIRE_INTEGER(M, work.began_ms), .as = "began"},
    {WIRE_CUSTOM(M, work, &transfer_codec), .as = "transfer", .optional = true},
    {},
};

/* ---- messages --------------------------------------------------------------------------- */

/* A process in any other state answers with a decision. */
static bool
is_undecided(json_t *state)
{
	return strcmp(json_string_value(state), three_phase_state_names[UNCERTAIN]) == 0 ||
	       strcmp(json_string_value(state), three_phase_state_names[COMMITTABLE]) == 0;
}

static const struct wire_member yes[] = {{WIRE_OBJECT(M, balances), .optional = true}, {}};
static const struct wire_member no[] = {{WIRE_NUMBER(M, reason), .lenient = true}, {}};
static const struct wire_member state[] = {
    {WIRE_NAME(M, state, three_phase_state_names), .check = is_undecided},
    {WIRE_NUMBER(M, coordinator), .max = PROCESSES_MAX - 1},
    {},
};

static const struct type {
	struct wire_type wire;
	three_phase_handler_fn *handle; /* either handler may be NULL */
	three_phase_unknown_fn *handle_unknown;
	bool serves_reads;  /* the other types are for transfers only */
	bool asks_decision; /* only a process that is Uncertain or Committable needs the handler */
} types[] = {
    [VOTE_REQ] = {{"vote_req", three_phase_work_members}, .handle_unknown = three_phase_on_vote_req},
    [YES] = {{"yes", yes}, three_phase_on_yes, .serves_reads = true},
    [NO] = {{"no", no}, three_phase_on_no, .serves_reads = true},
    [PRE_COMMIT] = {{"pre_commit", NULL}, .handle = three_phase_on_pre_commit},
    [ACK] = {{"ack", NULL}, .handle = three_phase_on_ack},
    [COMMIT] = {{"commit", NULL}, .handle = three_phase_on_commit},
    [ABORT] = {{"abort", NULL}, three_phase_on_abort, three_phase_on_early_abort, .serves_reads = true},
    [UR_ELECTED] = {{"ur_elected", NULL}, three_phase_on_ur_elected, .asks_decision = true},
    [STATE_REQ] = {{"state_req", NULL}, three_phase_on_state_req, .asks_decision = true},
    [STATE] = {{"state", state}, .handle = three_phase_on_state},
    [DECISION_REQ] = {{"decision_req", NULL}, three_phase_on_decision_req, .asks_decision = true},
    [RECOVERED] = {{"recovered", state}, .handle = three_phase_on_recovered},
};

/* ---- sending ---------------------------------------------------------------------------- */

void
three_phase_send(struct three_phase *site, int node, enum three_phase_type type, const struct three_phase_message *m)
{
	json_t *body = wire_message(site->node, &(struct wire_type){types[type].wire.name, three_phase_id_members}, m);

	assert(node != node_index(site->node));
	incarnations_add(&site->incarnations, body);
	node_send(site->node, node_peer(site->node, node), wire_add(site->node, body, types[type].wire.members, m));
}

struct three_phase_message
three_phase_report(const struct transaction *txn)
{
	return (struct three_phase_message){
	    .id = txn->id, .work = txn->work, .state = txn->state, .coordinator = txn->coordinator};
}

void
three_phase_tell(const struct transaction *txn, int rank, enum three_phase_type type)
{
	const struct three_phase_message report = three_phase_report(txn);

	three_phase_send(txn->site, txn->processes[rank].node, type, &report);
}

void
three_phase_tell_others(const struct transaction *txn, enum three_phase_type type)
{
	for (int rank = 0; rank < txn->count; rank++)
		if (rank != txn->self)
			three_phase_tell(txn, rank, type);
}

/* ---- receiving -------------------------------------------------------------------------- */

static void
dispatch(struct three_phase *site, const struct type *type, struct three_phase_message *m)
{
	struct transaction *txn = three_phase_find(site, m->id);

	if (txn != NULL) {
		m->rank = three_phase_rank(txn, m->node);
		if (m->rank == -1 || (txn->work.is_read && !type->serves_reads))
			return;
	}
	if (type->asks_decision && three_phase_tell_decision(site, txn, m))
		return;
	if (txn != NULL && type->handle != NULL)
		type->handle(txn, m);
	else if (txn == NULL && type->handle_unknown != NULL)
		type->handle_unknown(site, m);
}

void
three_phase_receive(struct node *n, const struct message *message)
{
	struct three_phase *site = three_phase_of(n);
	struct three_phase_message m = {.node = node_sender(n, message), .rank = -1, .work.is_read = true};
	const struct type *type;

	if (m.node == -1 || !incarnations_admits(&site->incarnations, m.node, message))
		return;
	type = WIRE_READ(n, types, message->body, &m);
	if (type == NULL || !wire_decode(n, three_phase_id_members, message->body, &m))
		return;
	dispatch(site, type, &m);
	three_phase_cast_votes(site);
}
