/* A node's part as a whole: its beginning and end, and its clients. */
#include <inttypes.h>
#include <stdlib.h>

#include "memory.h"
#include "shapes.h"
#include "three_phase_internal.h"

static void
fence(void *arg)
{
	struct three_phase *site = arg;

	node_log(site->node, LOG_LEVEL_WARN, "was restarted without --data-dir, and takes no part any more");
}

void
three_phase_start(struct node *n, const struct three_phase_options *options)
{
	struct three_phase *site = memory_zero(sizeof(*site));
	struct three_phase **first_member = node_state(n);

	assert(options->delay_ms > 0);
	*first_member = site;
	site->node = n;
	site->options = *options;
	site->started_ms = node_now_ms(n);
	site->balances = branch_opening_balances(n);
	site->forgotten = memory_zero((size_t)node_count(n) * sizeof(*site->forgotten));
	TAILQ_INIT(&site->locks);
	TAILQ_INIT(&site->transactions);
	three_phase_load(site);
	incarnations_init(
	    &site->incarnations, n, "incarnation", node_is_durable(n) ? 0 : site->durable.incarnation, fence, site);
	incarnations_announce(&site->incarnations);
	three_phase_recover(site);
}

void
three_phase_stop(struct node *n)
{
	struct three_phase *site = three_phase_of(n);
	struct transaction *txn, *next;

	TAILQ_FOREACH_SAFE (txn, &site->transactions, entry, next)
		three_phase_remove(txn);
	incarnations_free(&site->incarnations);
	json_decref(site->balances);
	free(site->forgotten);
	free(site);
}

struct three_phase *
three_phase_of(struct node *n)
{
	struct three_phase **first_member = node_state(n);

	return *first_member;
}

static void
submit(struct node *n, const struct message *m, const struct work *work, three_phase_reply_fn *reply)
{
	struct three_phase *site = three_phase_of(n);

	if (site->incarnations.is_fenced)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "restarted without --data-dir: ask another node");
	else if (!three_phase_has_room(site))
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "too many transactions are open");
	else
		three_phase_begin(site, node_defer(n, m), work, reply);
	three_phase_cast_votes(site);
}

void
three_phase_transfer(
    struct node *n, const struct message *m, const struct transfer *transfer, three_phase_reply_fn *reply)
{
	struct work work = {.transfer = *transfer, .began_ms = node_wall_ms(n)};

	submit(n, m, &work, reply);
}

void
three_phase_read(struct node *n, const struct message *m, three_phase_reply_fn *reply)
{
	struct work work = {.is_read = true, .began_ms = node_wall_ms(n)};

	submit(n, m, &work, reply);
}

static json_t *
describe_transaction(struct node *n, const struct transaction *txn)
{
	static const char *const awaited[] = {
	    [COLLECTING_VOTES] = "votes", [COLLECTING_STATES] = "states", [COLLECTING_ACKS] = "acks"};
	const struct transfer *t = &txn->work.transfer;
	json_t *id = json_sprintf("%s-%" PRId64, node_peer(n, txn->id.home), txn->id.number);
	json_t *work =
	    txn->work.is_read ? json_string("read") : json_sprintf("%d from %d to %d", t->amount, t->from, t->to);

	return json_pack("{s:o, s:o, s:s, s:s, s:s?}", "id", id, "work", work, "state",
	    three_phase_state_names[txn->state], "coordinator", node_peer(n, txn->processes[txn->coordinator].node),
	    "awaits", txn->is_recovering ? "recovery" : awaited[txn->phase]);
}

json_t *
three_phase_describe(struct node *n)
{
	const struct three_phase *site = three_phase_of(n);
	const char *role = site->open > 0 ? "participant" : "idle";
	const struct transaction *txn;
	json_t *oldest = json_array(), *description;

	TAILQ_FOREACH (txn, &site->transactions, entry) {
		if (txn->phase != NOT_COORDINATING)
			role = "coordinator";
		if (json_array_size(oldest) < SHAPE_ROWS)
			json_array_append_new(oldest, describe_transaction(n, txn));
	}
	description = json_pack("{s:s, s:o}", "role", role, "balances", json_copy(site->balances));
	return shape_add_some(description, "transactions", oldest, site->open);
}
