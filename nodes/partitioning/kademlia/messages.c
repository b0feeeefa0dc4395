/* The four RPCs: their form in JSON, how a node answers them, and how it asks. */
#include <stdlib.h>

#include "kademlia_internal.h"
#include "memory.h"

static json_t *
encode_nodes(const struct node *n, const void *member)
{
	const struct kademlia_nodes *closest = member;
	json_t *names = json_array();

	for (const int *node = closest->nodes; node < closest->nodes + closest->count; node++)
		json_array_append_new(names, json_string(node_peer(n, *node)));
	return names;
}

static bool
decode_nodes(const struct node *n, json_t *names, void *member)
{
	struct kademlia_nodes *closest = member;

	if (!json_is_array(names) || json_array_size(names) > KADEMLIA_K_MAX)
		return false;
	for (closest->count = 0; (size_t)closest->count < json_array_size(names); closest->count++) {
		const char *name = json_string_value(json_array_get(names, (size_t)closest->count));

		if (name == NULL || (closest->nodes[closest->count] = node_find(n, name)) == -1)
			return false;
	}
	return true;
}

static const struct wire_codec nodes_codec = {encode_nodes, decode_nodes};

static bool
are_versions(json_t *versions)
{
	const char *key;
	json_t *version;

	json_object_foreach (versions, key, version)
		if (!kademlia_is_version(version))
			return false;
	return true;
}

#define M struct kademlia_message

static const struct wire_member find_node[] = {{WIRE_NUMBER(M, target), .max = ((int64_t)1 << KADEMLIA_BITS) - 1}, {}};
static const struct wire_member find_node_ok[] = {{WIRE_CUSTOM(M, closest, &nodes_codec)}, {}};
static const struct wire_member find_value[] = {{WIRE_TEXT(M, key)}, {}};
static const struct wire_member find_value_ok[] = {
    {WIRE_ARRAY(M, version), .optional = true, .check = kademlia_is_version},
    {WIRE_ALSO(find_node_ok)},
    {},
};
static const struct wire_member store[] = {{WIRE_OBJECT(M, versions), .check = are_versions}, {}};
static const struct wire_member nothing[] = {{}};

/* ---- answering: each handler adds the answer to the request ----------------------------- */

static void
on_find_node(struct kademlia *dht, struct kademlia_message *m)
{
	m->closest = kademlia_closest(dht, m->target);
}

static void
on_find_value(struct kademlia *dht, struct kademlia_message *m)
{
	m->closest = kademlia_closest(dht, kademlia_id(m->key));
	m->version = kademlia_version_of(dht, m->key);
}

static void
on_store(struct kademlia *dht, struct kademlia_message *m)
{
	const char *key;
	json_t *version;

	json_object_foreach (m->versions, key, version)
		kademlia_keep(dht, key, version);
}

static const struct type {
	struct wire_type request, answer;
	void (*handle)(struct kademlia *, struct kademlia_message *); /* NULL: there is nothing to do */
} types[] = {
    [KADEMLIA_FIND_VALUE] = {{"find_value", find_value}, {"find_value_ok", find_value_ok}, on_find_value},
    [KADEMLIA_FIND_NODE] = {{"find_node", find_node}, {"find_node_ok", find_node_ok}, on_find_node},
    [KADEMLIA_STORE] = {{"store", store}, {"store_ok", nothing}, on_store},
    [KADEMLIA_PING] = {{"ping", nothing}, {"ping_ok", nothing}, NULL},
};

void
kademlia_receive(struct kademlia *dht, const struct message *m)
{
	struct kademlia_message message = {};
	int from = node_sender(dht->node, m);
	const struct type *type;

	if (from == -1)
		return;
	if ((type = WIRE_READ(dht->node, types, m->body, &message)) == NULL) {
		node_error(dht->node, m, ERROR_MALFORMED_REQUEST, "this is no %s of Kademlia", m->type);
		return;
	}
	kademlia_heard(dht, from);
	if (type->handle != NULL)
		type->handle(dht, &message);
	node_reply(dht->node, m, wire_message(dht->node, &type->answer, &message));
}

/* ---- asking -------------------------------------------------------------------------------- */

struct question {
	struct kademlia *dht;
	int node;
	enum kademlia_type type;
	kademlia_answer_fn *then;
	void *arg;
	drop_fn *drop;
};

static void
drop_question(void *arg)
{
	struct question *question = arg;

	if (question->drop != NULL)
		question->drop(question->arg);
	free(question);
}

static void
on_reply(struct node *n, const struct message *reply, void *arg)
{
	struct question *question = arg;
	struct kademlia_message answer = {};
	bool is_answered =
	    message_error(reply) == -1 && wire_decode(n, types[question->type].answer.members, reply->body, &answer);

	if (is_answered)
		kademlia_heard(question->dht, question->node);
	else
		kademlia_missed(question->dht, question->node);
	if (question->then != NULL)
		question->then(question->dht, question->node, is_answered ? &answer : NULL, question->arg);
	free(question);
}

void
kademlia_ask(struct kademlia *dht, int node, enum kademlia_type type, const struct kademlia_message *m,
    kademlia_answer_fn *then, void *arg, drop_fn *drop)
{
	struct question *question = memory_alloc(sizeof(*question));

	*question = (struct question){.dht = dht, .node = node, .type = type, .then = then, .arg = arg, .drop = drop};
	node_rpc(dht->node, node_peer(dht->node, node), wire_message(dht->node, &types[type].request, m),
	    KADEMLIA_RPC_MS, on_reply, question, drop_question);
}
