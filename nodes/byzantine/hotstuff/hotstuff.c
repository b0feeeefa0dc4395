/* A node's part as a whole: its beginning and end, and the loop that drives the others. */
#include <stdlib.h>

#include "hotstuff_internal.h"
#include "memory.h"
#include "shapes.h"

/* ---- going on ------------------------------------------------------------ */

void
hotstuff_advance(struct hotstuff *h)
{
	while (hotstuff_deliver(h) || hotstuff_count_votes(h) || hotstuff_beat(h))
		continue;
	hotstuff_stabilize(h);

	assert(h->blocks[0].id.height <= h->b_exec.height);
	assert(h->pacemaker.term <= h->peers[node_index(h->node)].wanted);
}

static void
tick(struct node *, void *arg)
{
	struct hotstuff *h = arg;

	hotstuff_pacemaker_tick(h);
	hotstuff_status_tick(h);
	hotstuff_advance(h);
}

/* ---- beginning and end --------------------------------------------------- */

/* The tree begins with b0, which has no requests to flush. b_lock and b_exec name it, since they are zero. */
static void
plant_genesis(struct hotstuff *h)
{
	const struct hotstuff_block b0 = {.quiet = HOTSTUFF_FLUSH};

	hotstuff_set_root(h, &b0);
	h->qc_high = hotstuff_genesis_qc(h->node);
}

/* The paper has n = 3f + 1 and quorums of n - f. For other n a quorum is the fewest that share an honest node. */
struct hotstuff *
hotstuff_new(struct node *n, const struct state_machine *machine)
{
	struct hotstuff *h = memory_zero(sizeof(*h));

	h->node = n;
	h->faulty = (node_count(n) - 1) / 3;
	h->quorum = (node_count(n) + h->faulty) / 2 + 1;
	h->term_heights = (int64_t)node_limit(n, "hotstuff term", HOTSTUFF_TERM, 1 + HOTSTUFF_FLUSH);
	h->interval = (int64_t)node_limit(n, "hotstuff checkpoint", HOTSTUFF_CHECKPOINT, 2);
	h->peers = memory_zero((size_t)node_count(n) * sizeof(*h->peers));
	h->pacemaker.timeout_ms = LEADER_TIMEOUT_FIRST_MS;
	h->pacemaker.since_ms = node_now_ms(n);
	h->timer = node_every(n, LEADER_TIMEOUT_TICK_MS, tick, h, NULL);
	sessions_init(&h->sessions, n, machine);
	hotstuff_requests_init(h);
	plant_genesis(h);
	hotstuff_load(h);
	return h;
}

void
hotstuff_free(struct hotstuff *h)
{
	if (h == NULL)
		return;
	node_cancel(h->node, h->timer);
	for (size_t i = 0; i < h->block_count; i++)
		json_decref(h->blocks[i].json);
	free(h->blocks);
	for (int i = 0; i < HOTSTUFF_EARLY; i++)
		json_decref(h->early[i].json);
	json_decref(h->qc_high.json);
	json_decref(h->latest.json);
	json_decref(h->latest_qc.json);
	json_decref(h->stable);
	json_decref(h->stable_qc.json);
	pending_free(&h->pending);
	free(h->peers);
	sessions_free(&h->sessions);
	free(h);
}

/* Returns the block that came last of those that extend b_exec. */
static const struct hotstuff_block *
newest_block(const struct hotstuff *h)
{
	size_t i = h->block_count - 1;

	while (i > 0 && !hotstuff_extends(h, &h->blocks[i], h->b_exec))
		i--;
	return &h->blocks[i];
}

/* Shows the branch of that block by height. The heights that a new leader has skipped are holes. */
static json_t *
describe_log(const struct hotstuff *h)
{
	const struct hotstuff_block *block = newest_block(h);
	int64_t first = shape_log_first(h->blocks[0].id.height + 1, block->id.height);
	json_t *entries = json_array();

	for (int64_t height = block->id.height; height >= first; height--) {
		json_t *entry = json_null();

		if (block != NULL && block->id.height == height) {
			entry = json_pack("{s:I, s:o}", "term", (json_int_t)hotstuff_term_of(h, height), "cmd",
			    shape_requests(block->cmd));
			block = hotstuff_parent(h, block);
		}
		json_array_insert_new(entries, 0, entry);
	}
	return shape_log(entries, first, h->b_exec.height);
}

json_t *
hotstuff_describe(const struct hotstuff *h)
{
	int leader = hotstuff_leader(h, h->pacemaker.term);
	json_t *description = json_object();

	json_object_set_new(description, "role", json_string(leader == node_index(h->node) ? "leader" : "replica"));
	json_object_set_new(description, "term", json_integer(h->pacemaker.term));
	json_object_set_new(description, "leader", shape_node(h->node, leader));
	json_object_set_new(description, "wanted", json_integer(h->peers[node_index(h->node)].wanted));
	json_object_set_new(description, "vheight", json_integer(h->voted.height));
	json_object_set_new(description, "qc_high", json_integer(h->qc_high.id.height));
	json_object_set_new(description, "b_lock", json_integer(h->b_lock.height));
	json_object_set_new(description, "b_exec", json_integer(h->b_exec.height));
	json_object_set_new(description, "stable", json_integer(h->blocks[0].id.height));
	json_object_set_new(description, "log", describe_log(h));
	return sessions_add_state(&h->sessions, description);
}
