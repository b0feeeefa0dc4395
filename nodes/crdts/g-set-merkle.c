/*
 * A grow-only set, kept by anti-entropy with Merkle trees.
 *
 * g-set-plain.c sends the whole set, even to a peer that lacks nothing. Here two nodes first find out
 * where they differ. All nodes have a tree of the same shape, and an element's hash chooses its leaf.
 * A leaf has a hash of its elements, and every other vertex has a hash of its children's hashes.
 *
 * Now and then a node sends the hash of its root to a peer. If the peer has the same hash, they are
 * done. Otherwise they compare the children, and so on downwards. Where the peer has only a few
 * elements below a vertex that differs, it sends them.
 *
 * Why it works: if the peer has an element that this node lacks, all vertices above it differ, so the
 * descent reaches it. No node remembers anything about a peer. If a message is lost, the next exchange
 * finds the same difference again.
 *
 * Messages:
 *	add {element}     client to node; the reply is add_ok
 *	read              client to node; the reply is read_ok {value}
 *	compare {hashes}  node to node, with pairs [vertex, hash]; the reply is compare_ok {deeper, elements}.
 *	                  Each vertex that differs is in `deeper`, or its elements are in `elements`
 *
 * Promises: every node answers at any time. Once the network works, every node has every element
 * after at most EXCHANGE_MS times the number of nodes, plus a round trip for each level of the tree.
 *
 * Assumes: no node is killed, because the set is only in memory; and different sets have different
 * hashes. These hashes have 48 bits and are not cryptographic, so they only guard against accidental
 * collisions. The tree has a fixed depth. Beyond LEAVES * FEW elements its leaves grow, and so does
 * the cost of a difference. Round trips usually take less than TIMEOUT_MS.
 *
 * The lesson: the bytes sent depend on the size of the difference, not of the set. Here n1 lacks the
 * element 99. It goes one level down, and gets 3 of the 25 elements:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/g-set/one-missing --trace \
 *	    | grep ' 3.2.*n0 -> n1' | grep -o '"deep.*]'
 *	"deeper":[0],"elements":[]
 *	"deeper":[],"elements":[10,99,24]
 *
 * This script replays such a scenario at any size, and counts what both nodes send in a second:
 *
 *	$ tests/scenarios/g-set/difference.sh g-set-merkle 100 0 1
 *	set 100, difference 0: 1192 bytes
 *	set 100, difference 1: 2154 bytes
 *	$ tests/scenarios/g-set/difference.sh g-set-merkle 10000 0 1 10 100
 *	set 10000, difference 0: 1200 bytes
 *	set 10000, difference 1: 4048 bytes
 *	set 10000, difference 10: 15836 bytes
 *	set 10000, difference 100: 70689 bytes
 *	$ tests/scenarios/g-set/difference.sh g-set-plain 10000 1
 *	set 10000, difference 1: 293574 bytes
 *
 * Sources: Merkle, A digital signature based on a conventional encryption function (CRYPTO 1987);
 * DeCandia et al., Dynamo (SOSP 2007), section 4.7.
 */
#include "canonical.h"
#include "fnv.h"
#include "json_set.h"
#include "shapes.h"

constexpr int EXCHANGE_MS = 200;
constexpr int TIMEOUT_MS = 3000;
constexpr int FEW = 16; /* so many elements cost about as much as the hashes of the next level */
constexpr uint64_t HASH_MASK = (UINT64_C(1) << 48) - 1;

/* Vertices are numbered level by level, as in a heap. */
constexpr int FANOUT = 16;
constexpr int ROOT = 0;
constexpr int FIRST_LEAF = 1 + FANOUT + FANOUT * FANOUT;
constexpr int LEAVES = FANOUT * FANOUT * FANOUT;
constexpr int VERTICES = FIRST_LEAF + LEAVES;

struct vertex {
	uint64_t hash;    /* 0 if there is no element below it */
	size_t count;     /* of the elements below it */
	json_t *elements; /* of a leaf that has some: an array */
};

struct merkle {
	struct json_set set;
	struct vertex tree[VERTICES];
	int last_peer; /* the node that was asked last */
};

/* ---- the tree --------------------------------------------------------------- */

static int
parent(int vertex)
{
	return (vertex - 1) / FANOUT;
}

static int
child(int vertex, int i)
{
	return vertex * FANOUT + 1 + i;
}

static bool
is_leaf(int vertex)
{
	return vertex >= FIRST_LEAF;
}

static uint64_t
hash_of_children(const struct merkle *s, int vertex)
{
	uint64_t hash = FNV_BASIS;

	for (int i = 0; i < FANOUT; i++)
		hash = fnv_mix(fnv_add(hash, s->tree[child(vertex, i)].hash));
	return hash & HASH_MASK;
}

/* Adds an element to its leaf, and renews the hashes on the way to the root. */
static void
insert(struct merkle *s, json_t *element)
{
	uint64_t hash = fnv_mix(canonical_hash(element));
	int vertex = FIRST_LEAF + (int)(hash % LEAVES);
	struct vertex *leaf = &s->tree[vertex];

	if (!json_set_add(&s->set, element))
		return;
	if (leaf->elements == NULL)
		leaf->elements = json_array();
	json_array_append(leaf->elements, element);
	leaf->count++;
	leaf->hash = (leaf->hash + hash / LEAVES) & HASH_MASK; /* a sum does not depend on the order of arrival */
	while (vertex != ROOT) {
		vertex = parent(vertex);
		s->tree[vertex].count++;
		s->tree[vertex].hash = hash_of_children(s, vertex);
	}
}

/* Appends all elements below a vertex to an array. */
static void
collect(const struct merkle *s, int vertex, json_t *elements)
{
	if (s->tree[vertex].count == 0)
		return;
	if (is_leaf(vertex)) {
		json_array_extend(elements, s->tree[vertex].elements);
		return;
	}
	for (int i = 0; i < FANOUT; i++)
		collect(s, child(vertex, i), elements);
}

/* ---- clients ---------------------------------------------------------------- */

static void
handle_add(struct node *n, const struct message *m)
{
	json_t *element;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return;
	insert(node_state(n), element);
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct merkle *s = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", json_copy(s->set.items)));
}

/* ---- anti-entropy ----------------------------------------------------------- */

static reply_fn descend;

static json_t *
encode_hash(const struct merkle *s, int vertex)
{
	return json_pack("[i, I]", vertex, (json_int_t)s->tree[vertex].hash);
}

static void
send_compare(struct node *n, const char *peer, json_t *hashes)
{
	node_rpc(
	    n, peer, json_pack("{s:s, s:o}", "type", "compare", "hashes", hashes), TIMEOUT_MS, descend, NULL, NULL);
}

/* Begins an exchange at the root. The peers take turns, so none is left out. */
static void
begin_exchange(struct node *n, void *)
{
	struct merkle *s = node_state(n);

	do
		s->last_peer = (s->last_peer + 1) % node_count(n);
	while (s->last_peer == node_index(n));
	send_compare(n, node_peer(n, s->last_peer), json_pack("[o]", encode_hash(s, ROOT)));
}

/* For each vertex that differs, answers with its elements if they are few, and otherwise asks to go deeper. */
static void
handle_compare(struct node *n, const struct message *m)
{
	const struct merkle *s = node_state(n);
	json_t *hashes, *pair, *deeper, *elements;
	size_t i;

	if (node_sender(n, m) < 0 || !node_unpack(n, m, "{s:o}", "hashes", &hashes))
		return;
	deeper = json_array();
	elements = json_array();
	json_array_foreach (hashes, i, pair) {
		json_int_t hash;
		int vertex;

		if (json_unpack(pair, "[i, I]", &vertex, &hash) != 0 || vertex < ROOT || vertex >= VERTICES)
			continue;
		if (s->tree[vertex].hash == (uint64_t)hash)
			continue;
		if (s->tree[vertex].count <= FEW || is_leaf(vertex))
			collect(s, vertex, elements);
		else
			json_array_append_new(deeper, json_integer(vertex));
	}
	node_reply(n, m, json_pack("{s:s, s:o, s:o}", "type", "compare_ok", "deeper", deeper, "elements", elements));
}

/* Takes the peer's elements, and goes on with the children of the vertices that it has named. */
static void
descend(struct node *n, const struct message *reply, void *)
{
	struct merkle *s = node_state(n);
	json_auto_t *hashes = json_array();
	json_t *deeper, *elements, *item;
	size_t i;

	if (reply == NULL || json_unpack(reply->body, "{s:o, s:o}", "deeper", &deeper, "elements", &elements) != 0)
		return;
	json_array_foreach (elements, i, item)
		insert(s, item);
	json_array_foreach (deeper, i, item) {
		json_int_t vertex = json_integer_value(item);

		if (vertex < ROOT || vertex >= FIRST_LEAF)
			continue;
		for (int j = 0; j < FANOUT; j++)
			json_array_append_new(hashes, encode_hash(s, child((int)vertex, j)));
	}
	if (json_array_size(hashes) > 0)
		send_compare(n, reply->src, json_incref(hashes));
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct merkle *s = node_state(n);

	json_set_init(&s->set);
	s->last_peer = node_index(n);
	if (node_count(n) > 1)
		node_every(n, EXCHANGE_MS, begin_exchange, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct merkle *s = node_state(n);

	json_set_free(&s->set);
	for (int leaf = FIRST_LEAF; leaf < VERTICES; leaf++)
		json_decref(s->tree[leaf].elements);
}

/* Shows the top two levels of the tree, without the empty branches. */
static json_t *
describe(struct node *n)
{
	const struct merkle *s = node_state(n);
	json_t *children = json_object(), *description;

	for (int i = 0; i < FANOUT; i++) {
		const struct vertex *vertex = &s->tree[child(ROOT, i)];
		json_auto_t *name = json_sprintf("%d", child(ROOT, i));

		if (vertex->count > 0)
			json_object_set_new(children, json_string_value(name), shape_digest(vertex->hash));
	}
	description = json_pack("{s:o, s:o}", "root", shape_digest(s->tree[ROOT].hash), "children", children);
	return shape_add_set(description, "elements", s->set.items);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {"compare", handle_compare},
    {},
};

const struct program g_set_merkle_program = {
    .name = "g-set-merkle",
    .summary = "grow-only set: nodes compare Merkle trees, and send only the parts that differ",
    .state_size = sizeof(struct merkle),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("g-set-merkle", .durable_sibling = "g-set"),
};
