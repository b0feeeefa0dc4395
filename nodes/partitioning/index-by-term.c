/*
 * A secondary index that is partitioned by term: one node has all keys of an attribute.
 *
 * A hash of the key says which node owns a record. A hash of the attribute, the
 * term, says which node owns that part of the global index. So a find asks one
 * node. But a put concerns up to three: the owners of the record, of the old term
 * and of the new term. To change them all at once would take a distributed
 * transaction. Instead the record's owner answers at once, and leaves updates for
 * the two others in outboxes, which it empties in the background, batch by batch.
 *
 * Why it works: a batch is repeated until it is acknowledged, so it eventually
 * arrives. A copy of it may arrive after a newer batch. So the record's owner
 * numbers its puts, and an entry accepts only an update with a higher version than
 * its own. A removed entry stays as a tombstone with its version, or else a late
 * update would bring it back. So each entry ends up with its newest update, in
 * whatever order the updates arrive.
 *
 * Messages:
 *	put {key, attribute}  client to node, and on to the key's owner; put_ok
 *	get {key}             the same; get_ok {attribute}
 *	find {attribute}      client to node, and on to the term's owner; find_ok {keys}
 *	update {updates}      the key's owner to the term's owner, each as {attribute, key, present, version}; update_ok
 *
 * Promises: puts and gets are linearizable. A find may be stale: for a while a key
 * may be under its old attribute, under both, or under neither. It is exact once the
 * updates have arrived. Each request needs only one owner.
 *
 * Assumes:
 * - No node is killed, because records, entries and updates are only in memory.
 * - The network does not duplicate a forwarded put: the copy might undo a later
 *   put.
 * - All nodes have the same list of nodes, and the keys of a find or a batch fit into a message.
 * - There is enough memory for the tombstones, which are never deleted.
 *
 * The lesson: k1 turns from red to blue while its owner cannot reach the owner of
 * "red". A find of "red" lists k1 until the partition has healed.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/index/stale --transcript | grep -o 'find_ok {.*}'
 *	find_ok {keys: ["k1"]}
 *	find_ok {keys: []}
 *
 * index-by-document.c makes the opposite choice, and workloads/index/README.md
 * compares their messages.
 *
 * Source: Kleppmann, Designing Data-Intensive Applications (2017), chapter 6.
 */
#include <string.h>

#include "fnv.h"
#include "node.h"
#include "shapes.h"

constexpr int OUTBOX_MS = 500;
constexpr int BATCH_MAX = 4096;  /* updates in one message */
constexpr int TIMEOUT_MS = 3000; /* clients give up after 5 s */

static const struct retry until_acknowledged = {.initial_ms = 2000, .cap_ms = 2000};

/* Says whether a key is present under an attribute. */
struct update {
	const char *attribute, *key;
	int present;
	json_int_t version;
};

/* The updates for the terms of another node. */
struct outbox {
	const char *owner; /* that node's id */
	json_t *batches;   /* an array of the batches that it has yet to be sent; each is an array of updates */
	bool waiting;      /* it has not acknowledged the last batch yet */
};

struct partition {
	json_t *records;    /* from each key that this node owns to its attribute */
	json_int_t version; /* the number of the last put that has changed one of them */
	json_t *index;      /* from each attribute that this node owns to its entries: {key: {present, version}, ...} */

	struct outbox *outboxes; /* for each node, by its index */
};

/* Returns the index of the node that owns a key or a term. Every node computes the same one. */
static int
owner_of(const struct node *n, const char *text)
{
	return (int)(fnv_text(FNV_BASIS, text) % (uint64_t)node_count(n));
}

/* ---- the owner of a term ------------------------------------------------------ */

/* All versions of a key come from its owner, so they can be compared. A missing entry reads as version 0. */
static void
apply(struct partition *p, const struct update *u)
{
	json_t *entries = json_object_get(p->index, u->attribute);
	const json_t *entry = json_object_get(entries, u->key);

	if (u->version <= json_integer_value(json_object_get(entry, "version")))
		return;
	if (entries == NULL) {
		entries = json_object();
		json_object_set_new(p->index, u->attribute, entries);
	}
	json_object_set_new(entries, u->key, json_pack("{s:b, s:I}", "present", u->present, "version", u->version));
}

static void
handle_update(struct node *n, const struct message *m)
{
	json_t *update;
	struct update u;
	size_t i;

	if (node_sender(n, m) == -1)
		return; /* the sender has been sent an error */
	json_array_foreach (json_object_get(m->body, "updates"), i, update)
		if (json_unpack(update, "{s:s, s:s, s:b, s:I}", "attribute", &u.attribute, "key", &u.key, "present",
			&u.present, "version", &u.version) == 0)
			apply(node_state(n), &u);
	node_reply_type(n, m, "update_ok");
}

/* Returns a new array with the keys of a term's entries, without the tombstones. */
static json_t *
present_keys(json_t *entries)
{
	json_t *keys = json_array(), *entry;
	const char *key;

	json_object_foreach (entries, key, entry)
		if (json_is_true(json_object_get(entry, "present")))
			json_array_append_new(keys, json_string(key));
	return keys;
}

/* ---- the owner of a record ---------------------------------------------------- */

/* Only an update for a term of this node takes effect at once. */
static void
publish(struct node *n, struct update u)
{
	struct partition *p = node_state(n);
	int owner = owner_of(n, u.attribute);
	json_t *batches = p->outboxes[owner].batches, *last = json_array_get(batches, json_array_size(batches) - 1);

	if (owner == node_index(n)) {
		apply(p, &u);
		return;
	}
	if (last == NULL || json_array_size(last) == BATCH_MAX) {
		last = json_array();
		json_array_append_new(batches, last);
	}
	json_array_append_new(last, json_pack("{s:s, s:s, s:b, s:I}", "attribute", u.attribute, "key", u.key, "present",
					u.present, "version", u.version));
}

static void on_acknowledged(struct node *, const struct message *, void *);

/* A node gets one batch at a time. So a node that is gone takes up one RPC, however many updates wait for it. */
static void
send_batch(struct node *n, struct outbox *outbox)
{
	json_t *batch = json_array_get(outbox->batches, 0);

	if (batch == NULL || outbox->waiting)
		return;
	node_rpc_retry(n, outbox->owner, json_pack("{s:s, s:O}", "type", "update", "updates", batch),
	    &until_acknowledged, on_acknowledged, outbox, NULL);
	json_array_remove(outbox->batches, 0);
	outbox->waiting = true;
}

/* A full batch has no reason to wait for the timer. */
static void
on_acknowledged(struct node *n, const struct message *, void *arg)
{
	struct outbox *outbox = arg;

	outbox->waiting = false;
	if (json_array_size(outbox->batches) > 1)
		send_batch(n, outbox);
}

static void
send_updates(struct node *n, void *)
{
	struct partition *p = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		send_batch(n, &p->outboxes[i]);
}

static void
store(struct node *n, const char *key, const char *attribute)
{
	struct partition *p = node_state(n);
	const char *old = json_string_value(json_object_get(p->records, key));

	if (old != NULL && strcmp(old, attribute) == 0)
		return;
	p->version++;
	if (old != NULL)
		publish(n, (struct update){.attribute = old, .key = key, .present = false, .version = p->version});
	publish(n, (struct update){.attribute = attribute, .key = key, .present = true, .version = p->version});
	json_object_set_new(p->records, key, json_string(attribute));
}

/* ---- clients ------------------------------------------------------------------ */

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
	store(n, key, attribute);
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

static void
handle_find(struct node *n, const struct message *m)
{
	const struct partition *p = node_state(n);
	const char *attribute = unpack_text(n, m, "attribute");
	json_t *keys;

	if (attribute == NULL || forward(n, m, owner_of(n, attribute)))
		return;
	keys = present_keys(json_object_get(p->index, attribute));
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "find_ok", "keys", keys));
}

/* ---- the program -------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct partition *p = node_state(n);

	p->records = node_keep(n, json_object());
	p->index = node_keep(n, json_object());
	p->outboxes = node_array(n, sizeof(*p->outboxes));
	for (int i = 0; i < node_count(n); i++)
		p->outboxes[i] = (struct outbox){.owner = node_peer(n, i), .batches = node_keep(n, json_array())};
	node_every(n, OUTBOX_MS, send_updates, NULL, NULL);
}

static json_t *
describe_entries(void *, const char *, json_t *entries)
{
	json_auto_t *keys = present_keys(entries);

	return shape_brief(keys);
}

/* The state as the report of a simulated run shows it. */
static json_t *
describe(struct node *n)
{
	const struct partition *p = node_state(n);
	json_t *description, *batch;
	size_t unsent = 0, k;

	for (int i = 0; i < node_count(n); i++)
		json_array_foreach (p->outboxes[i].batches, k, batch)
			unsent += json_array_size(batch);
	description = json_pack("{s:I}", "outbox", (json_int_t)unsent);
	shape_add_values(description, "records", p->records);
	return shape_add_keys(description, "global_index", p->index, SHAPE_CELLS, describe_entries, NULL);
}

static const struct route routes[] = {
    {"put", handle_put},
    {"get", handle_get},
    {"find", handle_find},
    {"update", handle_update},
    {},
};

const struct program index_by_term_program = {
    .name = "index-by-term",
    .summary = "a secondary index with one owner for each attribute, which is updated after the put",
    .state_size = sizeof(struct partition),
    .start = start,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("index-by-term", .durable_sibling = ""),
};
