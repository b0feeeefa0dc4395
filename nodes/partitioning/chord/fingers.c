/*
 * The finger table. Finger i points 2^i ahead, so some finger covers at least half the way to any identifier. Fingers
 * only make lookups short: a wrong one costs hops, and the successors alone decide where a lookup ends.
 */
#include "chord_internal.h"

bool
chord_is_silent(const struct chord *c, int peer)
{
	return node_now_ms(c->node) < c->peers[peer].silent_until_ms;
}

static int
closer_of(const struct chord *c, int best, int candidate, uint64_t id)
{
	if (chord_between(chord_id(c, best), chord_id(c, candidate), id) && !chord_is_silent(c, candidate))
		return candidate;
	return best;
}

int
chord_closest_preceding_node(const struct chord *c, uint64_t id)
{
	int best = chord_successor(c);

	for (int i = 0; i < c->successors.count; i++)
		best = closer_of(c, best, c->successors.nodes[i], id);
	for (int i = 0; i < ID_BITS; i++)
		best = closer_of(c, best, c->finger[i], id);
	return best;
}

/* The paper's finger[i].start. */
static uint64_t
finger_start(const struct chord *c, int i)
{
	return (chord_id(c, c->self) + ((uint64_t)1 << i)) % ID_SPACE;
}

/*
 * The answer also holds for the next fingers that start before the node that was found; so only about log n of the m
 * fingers need a lookup. The next one follows at once if this one brought news, or cost no message.
 */
static void
fix_finger(struct chord *c, const struct chord_message *answer)
{
	int node;
	bool goes_on;

	c->fixing = false;
	if (answer == NULL)
		return;
	node = answer->successors.count > 0 ? answer->successors.nodes[0] : answer->from;
	goes_on = node != c->finger[c->next_finger] || answer->from == c->self;
	do {
		c->finger[c->next_finger] = node;
		c->next_finger = (c->next_finger + 1) % ID_BITS;
		if (c->next_finger == 0)
			return;
	} while (chord_up_to(chord_id(c, c->self), finger_start(c, c->next_finger), chord_id(c, node)));
	if (goes_on)
		chord_fix_fingers(c);
}

void
chord_fix_fingers(struct chord *c)
{
	if (c->fixing)
		return;
	c->fixing = true;
	chord_find_predecessor(c, finger_start(c, c->next_finger), fix_finger);
}
