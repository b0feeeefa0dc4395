/*
 * A grow-only set, kept by gossip: the simplest state-based CRDT.
 *
 * Every node has a copy of the set and answers clients from it, without asking
 * anybody. Now and then it sends its whole copy to another node, which adds
 * these elements to its own.
 *
 * Why it works: a node merges two copies by taking their union. A union does
 * not depend on the order of its sets, and merging a set twice changes nothing.
 * So messages may be late, duplicated or out of order. They may be lost, too,
 * because the next one says everything again. That is why there are no
 * acknowledgements and no retries here.
 *
 * Messages:
 *	add {element}      client to node; the reply is add_ok
 *	read               client to node; the reply is read_ok {value}
 *	gossip {elements}  node to node; no reply
 *
 * Promises: every node answers at any time. A read may lack recent elements.
 * Once the network works, every node has every element after at most GOSSIP_MS
 * times the number of nodes, plus the latency.
 *
 * Assumes: no node is killed, because the set is only in memory; and the set
 * fits into a message. g-set.c uses a disk, and sends only what a peer lacks.
 *
 * Source: Shapiro, Preguiça, Baquero and Zawirski, A comprehensive study of
 * Convergent and Commutative Replicated Data Types (INRIA RR-7506, 2011): the
 * state-based G-Set.
 */
#include <stdlib.h>

#include "node.h"

constexpr int GOSSIP_MS = 300;

struct g_set {
	json_t *elements; /* a hash table from the JSON text of each element to the element */
	int last_peer;    /* the node that got the last gossip */
};

/* ---- the set ---------------------------------------------------------------- */

/* An element is any JSON value. Equal values have the same text, so the table has each of them once. */
static void
insert(struct g_set *set, json_t *element)
{
	char *text = json_dumps(element, JSON_ENCODE_ANY | JSON_SORT_KEYS);

	json_object_set(set->elements, text, element);
	free(text);
}

/* Returns a new array of all elements. */
static json_t *
list_elements(const struct g_set *set)
{
	json_t *list = json_array();
	json_t *element;
	const char *text;

	json_object_foreach (set->elements, text, element)
		json_array_append(list, element);
	return list;
}

/* ---- clients ---------------------------------------------------------------- */

static void
handle_add(struct node *n, const struct message *m)
{
	struct g_set *set = node_state(n);
	json_t *element;

	if (!node_unpack(n, m, "{s:o}", "element", &element))
		return; /* the client has been sent an error */
	insert(set, element);
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct g_set *set = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", list_elements(set)));
}

/* ---- gossip ----------------------------------------------------------------- */

/* Sends the whole set to one other node. The nodes take turns, so none is left out. */
static void
send_gossip(struct node *n, void *)
{
	struct g_set *set = node_state(n);
	int peer = (set->last_peer + 1) % node_count(n);

	if (peer == node_index(n))
		peer = (peer + 1) % node_count(n);
	node_send(n, node_peer(n, peer), json_pack("{s:s, s:o}", "type", "gossip", "elements", list_elements(set)));
	set->last_peer = peer;
}

/* The merge: this node's set becomes the union of both. */
static void
handle_gossip(struct node *n, const struct message *m)
{
	struct g_set *set = node_state(n);
	json_t *elements, *element;
	size_t i;

	if (!node_unpack(n, m, "{s:o}", "elements", &elements))
		return;
	json_array_foreach (elements, i, element)
		insert(set, element);
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct g_set *set = node_state(n);

	set->elements = node_keep(n, json_object());
	set->last_peer = node_index(n);
	if (node_count(n) > 1)
		node_every(n, GOSSIP_MS, send_gossip, NULL, NULL);
}

/* Describes the state for the report of a simulated run. */
static json_t *
describe(struct node *n)
{
	json_auto_t *all = list_elements(node_state(n));
	const size_t shown = 20, count = json_array_size(all), omitted = count > shown ? count - shown : 0;
	json_t *newest = json_array();

	for (size_t i = omitted; i < count; i++)
		json_array_append(newest, json_array_get(all, i));
	return json_pack("{s:o, s:I}", "elements", newest, "elements_omitted", (json_int_t)omitted);
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {"gossip", handle_gossip},
    {},
};

const struct program g_set_plain_program = {
    .name = "g-set-plain",
    .summary = "grow-only set: nodes gossip their whole state and take the union",
    .state_size = sizeof(struct g_set),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("g-set-plain", .durable_sibling = "g-set"),
};
