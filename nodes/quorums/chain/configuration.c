/*
 * The members of the chain, and their leases. The service lin-kv takes the place of the paper's master: it keeps the
 * configuration, {epoch, members: [id]}.
 *
 * While the service has no configuration, it is epoch 0 with all nodes in the order of init. Each change is a
 * compare-and-set that begins the next epoch. There are three kinds:
 * - A member with a copy removes silent neighbours. It stays itself, so the chain always has a copy.
 * - A node outside forgets its copy, and appends itself if the tail answers it.
 * - A member that was started again changes only the epoch, so that messages for its earlier process are dropped. If it
 *   has no copy, it stays silent instead until it is removed.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "chain_internal.h"
#include "memory.h"
#include "ordinal.h"
#include "task.h"

constexpr int ROUNDING_MS = 2; /* clocks count whole milliseconds, at both ends of a lease */

/* ---- this node's place, and its lease ------------------------------------ */

bool
chain_is_member(const struct chain *c)
{
	return c->epoch != -1;
}

bool
chain_is_head(const struct chain *c)
{
	assert(chain_is_member(c));
	return c->predecessor.node == -1;
}

bool
chain_is_tail(const struct chain *c)
{
	assert(chain_is_member(c));
	return c->successor.node == -1;
}

/*
 * A read must see what was committed when it came, and need not see more. So a lease that is over before its answer is
 * back, as in a slow network, still serves the reads that have waited for it.
 */
bool
chain_may_read(const struct chain *c, int64_t came_ms)
{
	return chain_is_member(c) && chain_has_copy(c) && (came_ms < c->lease_until || c->has_no_lease);
}

void
chain_read_without_lease(struct chain *c)
{
	c->has_no_lease = true;
}

bool
chain_may_commit(const struct chain *c)
{
	return chain_is_member(c) && chain_has_copy(c) && node_now_ms(c->node) >= c->wait_until;
}

/* ---- the configuration as last seen -------------------------------------- */

static void
append_member(struct chain_configuration *configuration, int node)
{
	configuration->members = memory_resize(configuration->members, (size_t)configuration->count + 1, sizeof(int));
	configuration->members[configuration->count++] = node;
}

/* Decodes what the cell has. The members end before one that is no node of this cluster. */
static void
see_cell(struct chain *c)
{
	const json_t *value = kv_cell_value(&c->cell);
	const json_t *members = json_object_get(value, "members");

	c->seen.count = 0;
	if (c->cell.state == NULL) {
		c->seen.epoch = 0;
		for (int node = 0; node < node_count(c->node); node++)
			append_member(&c->seen, node);
		return;
	}
	c->seen.epoch = ordinal(value, "epoch");
	for (size_t place = 0; place < json_array_size(members); place++) {
		const char *id = json_string_value(json_array_get(members, place));
		int node = id != NULL ? node_find(c->node, id) : -1;

		if (node == -1)
			break;
		append_member(&c->seen, node);
	}
}

/* Returns the node at that place, or -1 beyond the ends of the chain. */
static int
member_at(const struct chain *c, int place)
{
	return place >= 0 && place < c->seen.count ? c->seen.members[place] : -1;
}

/* Returns this node's place, or -1 if it has none. */
static int
own_place(const struct chain *c)
{
	for (int place = 0; place < c->seen.count; place++)
		if (c->seen.members[place] == node_index(c->node))
			return place;
	return -1;
}

/*
 * Takes this node's place in that configuration. All leases of earlier ones were asked for before the change, and so
 * before now. The margin is for a holder with a slow clock while this one is fast.
 */
static void
adopt(struct chain *c)
{
	int64_t margin_ms = c->lease_ms / CHAIN_CLOCK_DRIFT + ROUNDING_MS;
	int place = own_place(c);

	c->epoch = place != -1 ? c->seen.epoch : -1;
	if (!chain_is_member(c))
		return;
	c->head = member_at(c, 0);
	c->tail = member_at(c, c->seen.count - 1);
	c->predecessor = (struct chain_neighbour){.node = member_at(c, place - 1)};
	c->successor = (struct chain_neighbour){.node = member_at(c, place + 1)};
	chain_forget_early(c);
	if (c->epoch > 0)
		c->wait_until = node_now_ms(c->node) + c->lease_ms + margin_ms;
	node_log(c->node, LOG_LEVEL_DEBUG, "chain: member %d in epoch %" PRId64, place, c->epoch);
}

/* ---- changes ------------------------------------------------------------- */

static json_t *
id_of(const struct chain *c, int node)
{
	return json_string(node_peer(c->node, node));
}

/* Returns the ids of the members as last seen (a new reference). */
static json_t *
member_ids(const struct chain *c)
{
	json_t *ids = json_array();

	for (int place = 0; place < c->seen.count; place++)
		json_array_append_new(ids, id_of(c, c->seen.members[place]));
	return ids;
}

/* Tries to begin the next epoch with these members (stolen). Another node may be faster. */
static void
begin_epoch(struct chain *c, json_t *ids)
{
	json_t *next = json_pack("{s:I, s:o}", "epoch", (json_int_t)c->seen.epoch + 1, "members", ids);
	int outcome = kv_cell_change(c->node, &c->cell, next);

	see_cell(c);
	if (outcome == TASK_OK)
		adopt(c);
}

/* Counts one more poll. Returns the neighbour if it was silent for too long before, and otherwise -1. */
static int
count_silence(struct chain_neighbour *neighbour)
{
	if (neighbour->node == -1)
		return -1;
	neighbour->silent++;
	return neighbour->silent > CHAIN_SILENT_POLLS ? neighbour->node : -1;
}

/* Silence is counted in polls. So a slow network gets more time, and a node that stood still blames nobody. */
static void
remove_silent(struct chain *c)
{
	int silent_predecessor = count_silence(&c->predecessor);
	int silent_successor = count_silence(&c->successor);
	json_t *ids;

	assert(chain_is_member(c) && chain_has_copy(c)); /* so the chain keeps a copy, whomever it loses */
	if (silent_predecessor == -1 && silent_successor == -1)
		return;
	ids = json_array();
	for (int place = 0; place < c->seen.count; place++) {
		int node = c->seen.members[place];

		if (node != silent_predecessor && node != silent_successor)
			json_array_append_new(ids, id_of(c, node));
	}
	begin_epoch(c, ids);
}

/* A node wants to join. If its copy could never reach it, it would only hold up the chain. */
void
chain_on_ping(struct chain *c, const struct message *m)
{
	if (c->registers.bytes <= (int64_t)CAPACITY_REQUEST_BYTES)
		node_reply_type(c->node, m, "chain_ping_ok");
	else
		node_error(c->node, m, ERROR_ABORT, "the values do not fit into a message: make them smaller");
}

static bool
answers_ping(struct chain *c, int node)
{
	json_t *ping = json_pack("{s:s}", "type", "chain_ping");
	int64_t timeout_ms = c->lease_ms + rtt_mean(&c->polls);
	json_auto_t *reply = NULL;

	return task_call(c->node, node_peer(c->node, node), ping, timeout_ms, &reply) == TASK_OK;
}

/* An old copy may have updates that the chain has never committed, so it must go. */
static void
join(struct chain *c)
{
	int tail = member_at(c, c->seen.count - 1);
	json_t *ids;

	assert(own_place(c) == -1);
	if (chain_has_copy(c))
		chain_replica_drop(c);
	if (tail == -1 || !answers_ping(c, tail))
		return;
	ids = member_ids(c);
	json_array_append_new(ids, id_of(c, node_index(c->node)));
	begin_epoch(c, ids);
}

/* Tries to register this incarnation until the service answers. Returns that answer, unless the node ends first. */
static int
ask_to_register(struct chain *c)
{
	json_auto_t *key = json_sprintf("chain/%s", node_id(c->node));
	json_auto_t *own = json_integer(c->incarnation);

	for (;;) {
		int outcome = task_kv_cas(c->node, LIN_KV, key, own, own, true, NODE_STARTUP_MS + c->lease_ms);

		if (outcome == KV_OK || outcome == ERROR_PRECONDITION_FAILED)
			return outcome;
		if (task_sleep(c->node, KV_RETRY_MS) != TASK_OK)
			return TASK_CANCELLED;
	}
}

/*
 * A member of epoch 0 begins with an empty copy. But a node without records may also have lost its memory. The service
 * tells the two apart: it keeps the first incarnation that registers for a node.
 */
static void
register_incarnation(struct chain *c)
{
	int outcome = ask_to_register(c);

	if (outcome == KV_OK) {
		chain_replica_begin_empty(c);
		adopt(c);
	} else if (outcome == ERROR_PRECONDITION_FAILED) {
		chain_replica_drop(c);
	}
}

/* ---- polling ------------------------------------------------------------- */

/* Reads the configuration, and renews the lease. Returns false if the node is ending. */
static bool
poll_service(struct chain *c)
{
	int64_t asked_ms = node_now_ms(c->node);

	if (kv_cell_read(c->node, &c->cell) != TASK_OK)
		return false;
	see_cell(c);
	rtt_sample(&c->polls, node_now_ms(c->node) - asked_ms);
	if (chain_is_member(c) && c->epoch != c->seen.epoch)
		adopt(c);
	/* A lease counts from the question. The answer may have been on its way for long. */
	c->lease_until = asked_ms + c->lease_ms;
	return true;
}

static void
keep_polling(struct node *n, void *arg)
{
	struct chain *c = arg;
	int64_t all_started_ms = node_now_ms(n) + NODE_STARTUP_MS;

	if (c->is_new)
		register_incarnation(c);
	do {
		bool all_have_started = node_now_ms(n) >= all_started_ms;

		if (!poll_service(c))
			return;
		if (own_place(c) == -1)
			join(c);
		else if (chain_has_copy(c) && !chain_is_member(c))
			begin_epoch(c, member_ids(c)); /* it was started again */
		else if (chain_has_copy(c) && all_have_started)
			remove_silent(c);
		if (chain_is_member(c))
			chain_sync(c);
		chain_clients_retry(c);
	} while (task_sleep(n, c->lease_ms / CHAIN_POLLS) == TASK_OK);
}

void
chain_configuration_start(struct chain *c)
{
	kv_cell_init(&c->cell, LIN_KV, json_string("chain"));
	see_cell(c);
	node_task(c->node, keep_polling, c);
}

void
chain_configuration_free(struct chain *c)
{
	kv_cell_free(&c->cell);
	free(c->seen.members);
}
