/* The entry: a node's beginning and end, and its periodic work. */
#include <sys/param.h>

#include <stdio.h>
#include <stdlib.h>

#include "chord_internal.h"
#include "memory.h"
#include "shapes.h"
#include "tables.h"

/* ---- time-outs -------------------------------------------------------------------------- */

int64_t
chord_timeout_ms(const struct chord *c)
{
	if (!c->round_trips.known)
		return TIMEOUT_MAX_MS;
	return MIN(MAX(2 * rtt_bound(&c->round_trips), TIMEOUT_MIN_MS), TIMEOUT_MAX_MS);
}

void
chord_replied(struct chord *c, int peer, int64_t sent_ms)
{
	rtt_sample(&c->round_trips, node_now_ms(c->node) - sent_ms);
	c->peers[peer].silent_until_ms = 0;
}

/* ---- beginning and end -------------------------------------------------------------------- */

static void
maintain(struct node *n, void *arg)
{
	struct chord *c = arg;

	chord_stabilize(c);
	chord_fix_fingers(c);
	if (c->merges)
		chord_merge(c);
	chord_transfer(c);
	node_after(n, PERIOD_MS, maintain, c, NULL);
}

void
chord_become_member(struct chord *c, int64_t delay_ms)
{
	c->member = true;
	chord_set_neighbour(&c->next, chord_successor(c), 0);
	chord_set_neighbour(&c->previous, chord_predecessor(c), 0);
	node_after(c->node, delay_ms, maintain, c, NULL);
}

struct chord *
chord_new(struct node *n, bool merges)
{
	const struct tables *tables = node_state(n);
	struct chord *c = memory_alloc(sizeof(*c));

	*c = (struct chord){.node = n, .self = node_index(n), .merges = merges};
	c->peers = memory_resize(NULL, (size_t)node_count(n), sizeof(*c->peers));
	for (int i = 0; i < node_count(n); i++)
		c->peers[i] = (struct peer_record){.id = chord_hash(node_peer(n, i))};
	for (int i = 0; i < ID_BITS; i++)
		c->finger[i] = c->self;
	TAILQ_INIT(&c->pending);
	chord_start_keys(c);
	if (tables->durable.remembers && node_count(n) > 1) {
		chord_join(c);
	} else {
		chord_initialize(c);
		chord_become_member(c, NODE_STARTUP_MS); /* until then its queries might wait in the startup queue */
	}
	return c;
}

void
chord_free(struct chord *c)
{
	if (c == NULL)
		return;
	chord_free_lookups(c);
	chord_free_keys(c);
	free(c->peers);
	free(c);
}

/* ---- for people --------------------------------------------------------------------------- */

/* Returns whether a finger is known, and differs from the one before it. */
static bool
is_new_finger(const struct chord *c, int i)
{
	return c->finger[i] != c->self && (i == 0 || c->finger[i] != c->finger[i - 1]);
}

/* Returns {i: node, ...} with each finger that differs from the one before it. */
static json_t *
describe_fingers(const struct chord *c)
{
	json_t *fingers = json_object();

	for (int i = 0; i < ID_BITS; i++) {
		char name[16];

		if (!is_new_finger(c, i))
			continue;
		snprintf(name, sizeof(name), "%d", i);
		json_object_set_new(fingers, name, json_string(node_peer(c->node, c->finger[i])));
	}
	return fingers;
}

/* Puts a node on the ring, to a thousandth of a turn, and returns its id. */
static json_t *
put_on_ring(const struct chord *c, json_t *ring, int node)
{
	uint64_t thousandths = (chord_id(c, node) * 1000) >> ID_BITS;

	json_object_set_new(ring, node_peer(c->node, node), json_real((double)thousandths / 1000));
	return shape_node(c->node, node);
}

/* The ring has only the nodes that this node points to. */
static json_t *
describe_ring(const struct chord *c)
{
	json_t *ring = json_object(), *fingers = json_array(), *view = json_pack("{s:o}", "ring", ring);

	json_decref(put_on_ring(c, ring, c->self));
	/* The nearest node of each list comes last, and so keeps the arrow. */
	for (int i = c->successors.count; i-- > 0;)
		json_object_set_new(view, "successor", put_on_ring(c, ring, c->successors.nodes[i]));
	for (int i = c->predecessors.count; i-- > 0;)
		json_object_set_new(view, "predecessor", put_on_ring(c, ring, c->predecessors.nodes[i]));
	for (int i = 0; i < ID_BITS; i++)
		if (is_new_finger(c, i))
			json_array_append_new(fingers, put_on_ring(c, ring, c->finger[i]));
	json_object_set_new(view, "fingers", fingers);
	return view;
}

static json_t *
describe_version(void *, const char *, json_t *version)
{
	return shape_brief(chord_version_value(version));
}

json_t *
chord_describe(const struct chord *c)
{
	json_t *description = json_pack("{s:s}", "role", c->member ? "member" : "joining");

	json_object_set_new(description, "circle", describe_ring(c));
	json_object_set_new(description, "successors", chord_encode_list(c->node, &c->successors));
	json_object_set_new(description, "predecessors", chord_encode_list(c->node, &c->predecessors));
	json_object_set_new(description, "fingers", describe_fingers(c));
	shape_add_link(description, c->node, c->successors.count > 0 ? c->successors.nodes[0] : -1);
	return shape_add_keys(description, "keys", chord_versions(c), SHAPE_CELLS, describe_version, NULL);
}
