/*
 * The messages as JSON: how they are sent, and how they are decoded and reach their handlers. Each has a "type", the
 * "home" and the "number" of its transaction, without --data-dir the sender's incarnation as "life", and these members:
 *
 *	vote_req		began, and unless it is a read, transfer: {from, to, amount}
 *	yes			balances, to a read
 *	no			reason: the error for the client
 *	state, recovered	state, coordinator: a rank
 */
#include <string.h>

#include "memory.h"
#include "three_phase_internal.h"

/* ---- parts ------------------------------------------------------------------------------ */

const char *
three_phase_state_name(enum state state)
{
	static const char *const names[] = {
	    [NOT_VOTED] = "not voted",
	    [UNCERTAIN] = "uncertain",
	    [COMMITTABLE] = "committable",
	    [COMMITTED] = "committed",
	};

	return names[state];
}

void
three_phase_encode_id(const struct three_phase *site, json_t *object, struct transaction_id id)
{
	json_object_set_new(object, "home", json_string(node_peer(site->node, id.home)));
	json_object_set_new(object, "number", json_integer(id.number));
}

bool
three_phase_decode_id(const struct three_phase *site, json_t *object, struct transaction_id *id)
{
	const char *home;
	json_int_t number;

	if (json_unpack(object, "{s:s, s:I}", "home", &home, "number", &number) == -1)
		return false;
	*id = (struct transaction_id){.home = node_find(site->node, home), .number = number};
	return id->home != -1 && number > 0 && number <= NUMBER_MAX;
}

void
three_phase_encode_work(json_t *object, const struct work *work)
{
	json_object_set_new(object, "began", json_integer(work->began_ms));
	if (!work->is_read)
		json_object_set_new(object, "transfer", branch_encode_transfer(&work->transfer));
}

bool
three_phase_decode_work(json_t *object, struct work *work)
{
	json_t *transfer = NULL;
	json_int_t began_ms;

	if (json_unpack(object, "{s:I, s?o}", "began", &began_ms, "transfer", &transfer) == -1)
		return false;
	*work = (struct work){.is_read = transfer == NULL, .began_ms = began_ms};
	return work->is_read || branch_decode_transfer(transfer, &work->transfer);
}

void
three_phase_encode_state(json_t *object, const struct transaction *txn)
{
	json_object_set_new(object, "state", json_string(three_phase_state_name(txn->state)));
	json_object_set_new(object, "coordinator", json_integer(txn->coordinator));
}

bool
three_phase_decode_state(json_t *object, enum state *state, int *coordinator)
{
	const char *name;
	json_int_t rank;

	if (json_unpack(object, "{s:s, s:I}", "state", &name, "coordinator", &rank) == -1 || rank < 0 ||
	    rank >= PROCESSES_MAX)
		return false;
	*coordinator = (int)rank;
	for (*state = UNCERTAIN; *state < COMMITTED; (*state)++)
		if (strcmp(name, three_phase_state_name(*state)) == 0)
			return true;
	return strcmp(name, three_phase_state_name(COMMITTED)) == 0;
}

/* ---- sending ---------------------------------------------------------------------------- */

json_t *
three_phase_message(const struct three_phase *site, const char *type, struct transaction_id id)
{
	json_t *message = json_pack("{s:s}", "type", type);

	three_phase_encode_id(site, message, id);
	incarnations_stamp(&site->incarnations, message);
	return message;
}

json_t *
three_phase_vote_req(const struct transaction *txn)
{
	json_t *message = three_phase_message(txn->site, "vote_req", txn->id);

	three_phase_encode_work(message, &txn->work);
	return message;
}

json_t *
three_phase_yes(const struct transaction *txn)
{
	json_t *message = three_phase_message(txn->site, "yes", txn->id);

	if (txn->work.is_read)
		json_object_set_new(message, "balances", json_copy(txn->site->balances));
	return message;
}

json_t *
three_phase_no(const struct three_phase *site, struct transaction_id id, enum error reason)
{
	json_t *message = three_phase_message(site, "no", id);

	json_object_set_new(message, "reason", json_integer(reason));
	return message;
}

json_t *
three_phase_report(const struct transaction *txn, const char *type)
{
	json_t *message = three_phase_message(txn->site, type, txn->id);

	three_phase_encode_state(message, txn);
	return message;
}

void
three_phase_send(struct three_phase *site, int node, json_t *message)
{
	assert(node != node_index(site->node));
	node_send(site->node, node_peer(site->node, node), message);
}

void
three_phase_send_to_others(const struct transaction *txn, json_t *message)
{
	for (int rank = 0; rank < txn->count; rank++)
		if (rank != txn->self)
			three_phase_send(txn->site, txn->processes[rank].node, json_incref(message));
	json_decref(message);
}

void
three_phase_send_type(const struct transaction *txn, int rank, const char *type)
{
	three_phase_send(txn->site, txn->processes[rank].node, three_phase_message(txn->site, type, txn->id));
}

/* ---- receiving -------------------------------------------------------------------------- */

static bool
decode_vote_req(json_t *body, struct received *m)
{
	return three_phase_decode_work(body, &m->work);
}

static bool
decode_yes(json_t *body, struct received *m)
{
	m->balances = json_object_get(body, "balances");
	return m->balances == NULL || json_is_object(m->balances);
}

static bool
decode_no(json_t *body, struct received *m)
{
	json_int_t reason = json_integer_value(json_object_get(body, "reason"));

	m->reason = ERROR_TEMPORARILY_UNAVAILABLE;
	if (reason == ERROR_PRECONDITION_FAILED || reason == ERROR_TXN_CONFLICT)
		m->reason = (enum error)reason;
	return true;
}

static bool
decode_report(json_t *body, struct received *m)
{
	return three_phase_decode_state(body, &m->state, &m->coordinator) && m->state != COMMITTED;
}

/* Any function may be NULL. */
static const struct kind {
	const char *type;
	bool (*decode)(json_t *body, struct received *);
	void (*handle)(struct transaction *, const struct received *);
	void (*handle_unknown)(struct three_phase *, const struct received *); /* if there is no such transaction */
	bool serves_reads;  /* the other types are for transfers only */
	bool asks_decision; /* only a process that is Uncertain or Committable needs the handler */
} kinds[] = {
    {.type = "vote_req", .decode = decode_vote_req, .handle_unknown = three_phase_handle_vote_req},
    {.type = "yes", .decode = decode_yes, .handle = three_phase_handle_yes, .serves_reads = true},
    {.type = "no", .decode = decode_no, .handle = three_phase_handle_no, .serves_reads = true},
    {.type = "pre_commit", .handle = three_phase_handle_pre_commit},
    {.type = "ack", .handle = three_phase_handle_ack},
    {.type = "commit", .handle = three_phase_handle_commit},
    {.type = "abort",
	.handle = three_phase_handle_abort,
	.handle_unknown = three_phase_handle_early_abort,
	.serves_reads = true},
    {.type = "ur_elected", .handle = three_phase_handle_ur_elected, .asks_decision = true},
    {.type = "state_req", .handle = three_phase_handle_state_req, .asks_decision = true},
    {.type = "state", .decode = decode_report, .handle = three_phase_handle_state},
    {.type = "decision_req", .handle = three_phase_handle_decision_req, .asks_decision = true},
    {.type = "recovered", .decode = decode_report, .handle = three_phase_handle_recovered},
    {.type = NULL},
};

static void
dispatch(struct three_phase *site, const struct kind *kind, struct received *m)
{
	struct transaction *txn = three_phase_find(site, m->id);

	if (txn != NULL) {
		m->rank = three_phase_rank(txn, m->node);
		if (m->rank == -1 || (txn->work.is_read && !kind->serves_reads))
			return;
	}
	if (kind->asks_decision && three_phase_tell_decision(site, txn, m))
		return;
	if (txn != NULL && kind->handle != NULL)
		kind->handle(txn, m);
	else if (txn == NULL && kind->handle_unknown != NULL)
		kind->handle_unknown(site, m);
}

void
three_phase_receive(struct node *n, const struct message *message)
{
	struct three_phase *site = three_phase_of(n);
	struct received m = {.node = node_sender(n, message), .rank = -1};
	const struct kind *kind = kinds;

	if (m.node == -1)
		return;
	if (!incarnations_admits(&site->incarnations, m.node, message))
		return;
	while (kind->type != NULL && strcmp(kind->type, message->type) != 0)
		kind++;
	if (kind->type == NULL || !three_phase_decode_id(site, message->body, &m.id))
		return;
	if (kind->decode != NULL && !kind->decode(message->body, &m))
		return;
	dispatch(site, kind, &m);
	three_phase_cast_votes(site);
}
