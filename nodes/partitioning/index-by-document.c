/*
 * A secondary index that is partitioned by document: each node indexes its own records.
 *
 * A hash of the key says which node owns a record, and other nodes forward a put
 * or a get to it. The owner also keeps a local index, from each attribute to the
 * keys of its own records. So a put touches one node. But records with the same
 * attribute may be on any node, so a find asks all nodes and joins their answers.
 * This is called scatter/gather.
 *
 * Why it works: the owner changes a record and its entry in one step, so a local
 * index is never stale. Each record has exactly one owner, so the answers of all
 * nodes have each matching key once. If one answer is missing, nobody knows which
 * keys it had, and the find must fail.
 *
 * Messages:
 *	put {key, attribute}  client to node, and node to owner; put_ok
 *	get {key}             client to node, and node to owner; get_ok {attribute}
 *	find {attribute}      client to node; find_ok {keys}
 *	search {attribute}    node to all others; search_ok {keys}
 *
 * Promises: each record is linearizable, even as seen through finds. A find is
 * not a snapshot, since the nodes answer at different moments. A put or a get
 * needs the key's owner. A find needs every node, and is as slow as the slowest
 * node.
 *
 * Assumes:
 * - No node is killed, because the records are only in memory.
 * - The network does not duplicate a forwarded put: the copy might undo a later
 *   one.
 * - All nodes have the same list of nodes, and the keys that a find returns fit
 *   into one message.
 *
 * The lesson: n0 cannot reach n2. There is no red record at n2, but n0 cannot know
 * that. So its finds fail until the partition has healed.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/index/one-away --transcript \
 *	      | grep -Eo '(error|find_ok) [{].*[}]'
 *	error {code: 11, text: "not all nodes have answered"}
 *	find_ok {keys: ["k0"]}
 *
 * index-by-term.c makes the opposite choice, and workloads/index/README.md compares
 * their messages.
 *
 * Source: Kleppmann, Designing Data-Intensive Applications (2017), chapter 6.
 */
#include <stdlib.h>
#include <string.h>

#include "fnv.h"
#include "memory.h"
#include "node.h"
#include "shapes.h"

constexpr int TIMEOUT_MS = 3000; /* clients give up after 5 s */

struct partition {
	json_t *records; /* from each key that this node owns to its attribute */
	json_t *index;   /* from each attribute to the set of these keys that have it, as {key: true, ...} */
};

/* A find that waits for the other nodes. */
struct gather {
	struct request *client;
	json_t *keys; /* an array of the keys in all answers so far */
	int answers;  /* the nodes that have sent their keys */
	int waiting;  /* the searches that have not ended yet */
};

/* ---- the local index ---------------------------------------------------------- */

/* Stores a record, and moves its entry from the old attribute to the new one. */
static void
store(struct partition *p, const char *key, const char *attribute)
{
	const char *old = json_string_value(json_object_get(p->records, key));

	if (old != NULL)
		json_object_del(json_object_get(p->index, old), key);
	if (json_object_get(p->index, attribute) == NULL)
		json_object_set_new(p->index, attribute, json_object());
	json_object_set_new(json_object_get(p->index, attribute), key, json_true());
	json_object_set_new(p->records, key, json_string(attribute));
}

/* Returns a new array of this node's keys with the attribute. */
static json_t *
search(const struct partition *p, const char *attribute)
{
	json_t *entries = json_object_get(p->index, attribute), *keys = json_array(), *entry;
	const char *key;

	json_object_foreach (entries, key, entry)
		json_array_append_new(keys, json_string(key));
	return keys;
}

/* ---- put and get: one node ---------------------------------------------------- */

/* Returns the index of the node that owns a key. Every node computes the same one. */
static int
owner_of(const struct node *n, const char *key)
{
	return (int)(fnv_text(FNV_BASIS, key) % (uint64_t)node_count(n));
}

/* Returns a member of the message that is a key or an attribute, or NULL if it has sent the sender an error. */
static const char *
unpack_text(struct node *n, const struct message *m, const char *member)
{
	const json_t *text = json_object_get(m->body, member);

	if (json_is_string(text) && json_string_length(text) == strlen(json_string_value(text)))
		return json_string_value(text);
	node_error(n, m, ERROR_MALFORMED_REQUEST, "%s must be a string without NUL", member);
	return NULL;
}

/* The owner may have done a put whose reply is lost, so the error is indefinite. */
static void
on_owner_reply(struct node *, const struct message *reply, void *request)
{
	if (reply != NULL)
		request_reply(request, json_copy(reply->body));
	else
		request_error(request, ERROR_TIMEOUT, "the owner did not answer");
}

/* Passes the request on and returns true, unless this node is the owner. */
static bool
forward(struct node *n, const struct message *m, int owner)
{
	if (owner == node_index(n))
		return false;
	node_rpc(n, node_peer(n, owner), json_copy(m->body), TIMEOUT_MS, on_owner_reply, node_defer(n, m), NULL);
	return true;
}

static void
handle_put(struct node *n, const struct message *m)
{
	const char *key, *attribute;

	if ((key = unpack_text(n, m, "key")) == NULL || (attribute = unpack_text(n, m, "attribute")) == NULL)
		return;
	if (forward(n, m, owner_of(n, key)))
		return;
	store(node_state(n), key, attribute);
	node_reply_type(n, m, "put_ok");
}

static void
handle_get(struct node *n, const struct message *m)
{
	const struct partition *p = node_state(n);
	const char *key = unpack_text(n, m, "key");

	if (key == NULL || forward(n, m, owner_of(n, key)))
		return;
	node_reply(n, m, json_pack("{s:s, s:O?}", "type", "get_ok", "attribute", json_object_get(p->records, key)));
}

/* ---- find: all nodes ---------------------------------------------------------- */

/* The last search to end frees the find. The runtime also calls this for each open search if the node stops. */
static void
end_search(void *arg)
{
	struct gather *g = arg;

	if (--g->waiting == 0) {
		json_decref(g->keys);
		free(g);
	}
}

static void
answer_find(const struct node *n, const struct gather *g)
{
	if (g->answers == node_count(n))
		request_reply(g->client, json_pack("{s:s, s:O}", "type", "find_ok", "keys", g->keys));
	else
		request_error(g->client, ERROR_TEMPORARILY_UNAVAILABLE, "not all nodes have answered");
}

/* Takes the keys of one node, or NULL if it has not answered. */
static void
gather(const struct node *n, struct gather *g, json_t *keys)
{
	if (json_is_array(keys)) {
		json_array_extend(g->keys, keys);
		g->answers++;
	}
	if (g->waiting == 1)
		answer_find(n, g);
	end_search(g);
}

static void
on_searched(struct node *n, const struct message *reply, void *g)
{
	gather(n, g, reply != NULL ? json_object_get(reply->body, "keys") : NULL);
}

static void
scatter(struct node *n, struct request *client, const char *attribute)
{
	json_auto_t *question = json_pack("{s:s, s:s}", "type", "search", "attribute", attribute);
	json_auto_t *own_keys = search(node_state(n), attribute);
	struct gather *g = memory_alloc(sizeof(*g));

	*g = (struct gather){.client = client, .keys = json_array(), .waiting = node_count(n)};
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_rpc(n, node_peer(n, i), json_copy(question), TIMEOUT_MS, on_searched, g, end_search);
	gather(n, g, own_keys);
}

static void
handle_find(struct node *n, const struct message *m)
{
	const char *attribute = unpack_text(n, m, "attribute");

	if (attribute != NULL)
		scatter(n, node_defer(n, m), attribute);
}

static void
handle_search(struct node *n, const struct message *m)
{
	const char *attribute = unpack_text(n, m, "attribute");

	if (attribute != NULL)
		node_reply(
		    n, m, json_pack("{s:s, s:o}", "type", "search_ok", "keys", search(node_state(n), attribute)));
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct partition *p = node_state(n);

	p->records = node_keep(n, json_object());
	p->index = node_keep(n, json_object());
}

static json_t *
describe_entries(void *p, const char *attribute, json_t *)
{
	json_auto_t *keys = search(p, attribute);

	return shape_brief(keys);
}

/* The state as the report of a simulated run shows it. */
static json_t *
describe(struct node *n)
{
	struct partition *p = node_state(n);
	json_t *description = shape_add_values(json_object(), "records", p->records);

	return shape_add_keys(description, "local_index", p->index, SHAPE_CELLS, describe_entries, p);
}

static const struct route routes[] = {
    {"put", handle_put},
    {"get", handle_get},
    {"find", handle_find},
    {"search", handle_search},
    {},
};

const struct program index_by_document_program = {
    .name = "index-by-document",
    .summary = "a secondary index of each node's own records: a find asks all nodes",
    .state_size = sizeof(struct partition),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("index-by-document", .durable_sibling = ""),
};
