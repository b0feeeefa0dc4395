/*
 * In a simulation: checks across nodes what the paper proves (HotStuff §B). Clients see a broken invariant only much
 * later, or never, since one node with a false state is outvoted.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "assertions.h"
#include "hotstuff_internal.h"

/* Ends the run if another digest was claimed for this fact before. `voter` is 0 for facts of the whole cluster. */
static void
claim(const struct hotstuff *h, const char *fact, int voter, struct hotstuff_id id)
{
	if (node_claim(h->node, fact, id.height, voter, (uint64_t)id.digest) != (uint64_t)id.digest)
		node_broken("%s (%" PRId64 ") is another at %s than it was before", fact, id.height, node_id(h->node));
}

/* Lemma 6. */
void
hotstuff_check_certified(const struct hotstuff *h, struct hotstuff_id id)
{
	claim(h, "certified block at height", 0, id);
}

/* Without a disk a node cannot keep this promise. */
void
hotstuff_check_voted(const struct hotstuff *h, struct hotstuff_id id)
{
	if (node_is_durable(h->node))
		claim(h, "vote at height", node_index(h->node), id);
}

/* A root above the lock does its work, since every block extends the root. */
void
hotstuff_check_lock(const struct hotstuff *h)
{
	const struct hotstuff_block *voted, *parent;

	if (!node_claims(h->node))
		return;
	node_assert_monotonic(h->node, "height of b_lock", h->b_lock.height);
	if ((voted = hotstuff_find(h, h->voted)) != NULL && (parent = hotstuff_parent(h, voted)) != NULL)
		node_assert(h->node, parent->justify.id.height <= MAX(h->b_lock.height, h->blocks[0].id.height),
		    "the last vote has locked its grandparent");
}

/* Lemma 7. Two branches part at some block, which then has two children. */
void
hotstuff_check_executed(const struct hotstuff *h, const struct hotstuff_block *b)
{
	const struct hotstuff_id child = {.height = h->b_exec.height, .digest = b->id.digest};

	if (node_claims(h->node) && !hotstuff_is_same(b->justify.id, h->b_exec))
		node_broken("committed block at height (%" PRId64 ") does not extend b_exec at %s", b->id.height,
		    node_id(h->node));
	claim(h, "committed block after height", 0, child);
}

void
hotstuff_check_snapshot(const struct hotstuff *h, struct hotstuff_id id)
{
	claim(h, "snapshot at height", 0, id);
}
