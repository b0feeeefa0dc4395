/*
 * The keys that a node has, and how they move to the nodes that should have them (section 2.2).
 *
 * The paper publishes every key again each hour, and whenever a node meets a closer one. Only the second is done here,
 * but with acknowledgements. So a key costs nothing while neither it nor the buckets change.
 */
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "encode.h"
#include "kademlia_internal.h"
#include "memory.h"
#include "tables.h"

constexpr size_t STORE_BYTES = (size_t)1 << 20; /* about so much goes to one node at a tick */

/* ---- versions -------------------------------------------------------------------- */

static int64_t
time_of(const json_t *version)
{
	return json_integer_value(json_array_get(version, 0));
}

bool
kademlia_is_version(json_t *version)
{
	return json_array_size(version) == 2 && time_of(version) > 0 && time_of(version) < HYBRID_MAX;
}

/* Two nodes may choose the same time. Any order of such versions will do, if all nodes have the same. */
bool
kademlia_is_later(json_t *version, json_t *than)
{
	if (time_of(version) != time_of(than))
		return time_of(version) > time_of(than);
	return canonical_hash(version) > canonical_hash(than);
}

json_t *
kademlia_version_of(const struct kademlia *dht, const char *key)
{
	return tables_get(dht->node, "keys", key);
}

static bool
is_among(const struct kademlia *dht, const json_t *names, int node)
{
	json_t *name;
	size_t i;

	json_array_foreach (names, i, name)
		if (json_is_string(name) && strcmp(json_string_value(name), node_peer(dht->node, node)) == 0)
			return true;
	return false;
}

static bool
is_everywhere(const struct kademlia *dht, const char *key)
{
	return json_array_size(tables_get(dht->node, "told", key)) + 1 >= (size_t)node_count(dht->node);
}

void
kademlia_init_keys(struct kademlia *dht)
{
	const struct tables *tables = node_state(dht->node);
	const char *key;
	json_t *version;

	dht->untold = json_object();
	dht->movable = json_object();
	json_object_foreach (json_object_get(tables->all, "keys"), key, version)
		if (!is_everywhere(dht, key))
			json_object_set_new(dht->movable, key, json_true());
}

/* A node has this version of a key, or a later one. */
static void
note_told(struct kademlia *dht, const char *key, json_t *version, int node)
{
	json_t *told = tables_get(dht->node, "told", key);

	if (kademlia_is_later(kademlia_version_of(dht, key), version) || is_among(dht, told, node))
		return;
	told = told != NULL ? json_copy(told) : json_array();
	json_array_append_new(told, json_string(node_peer(dht->node, node)));
	tables_set(dht->node, "told", key, told);
	if (is_everywhere(dht, key))
		json_object_del(dht->movable, key);
}

/* Whoever stores a version need not keep it. So the sender does not count as told. */
void
kademlia_keep(struct kademlia *dht, const char *key, json_t *version)
{
	if (!kademlia_is_later(version, kademlia_version_of(dht, key)))
		return;
	tables_set(dht->node, "told", key, NULL); /* first, since a kill may undo the next record */
	tables_set(dht->node, "keys", key, json_incref(version));
	json_object_set_new(dht->movable, key, json_true());
	json_object_set_new(dht->untold, key, json_true());
}

/* ---- the hand-over ----------------------------------------------------------------- */

/* What one node is told at this tick. */
struct parcel {
	json_t *versions; /* NULL: nothing */
	size_t bytes;
};

static void
drop_versions(void *versions)
{
	json_decref(versions);
}

static void
on_handed_over(struct kademlia *dht, int node, const struct kademlia_message *answer, void *arg)
{
	json_auto_t *versions = arg;
	const char *key;
	json_t *version;

	if (answer == NULL)
		return;
	json_object_foreach (versions, key, version)
		note_told(dht, key, version, node);
}

/* Adds a key to the parcels of its closest nodes that may lack it. Returns whether there are any. */
static bool
pack(struct kademlia *dht, struct parcel *parcels, const char *key)
{
	const struct kademlia_nodes closest = kademlia_closest(dht, kademlia_id(key));
	const json_t *told = tables_get(dht->node, "told", key);
	json_t *version = kademlia_version_of(dht, key);
	bool is_lacking = false;

	for (int i = 0; i < closest.count; i++) {
		int node = closest.nodes[i];
		struct parcel *parcel = &parcels[node];

		if (node == node_index(dht->node) || is_among(dht, told, node))
			continue;
		is_lacking = true;
		if (parcel->bytes >= node_limit(dht->node, "kademlia store bytes", STORE_BYTES, 4096))
			continue;
		if (parcel->versions == NULL)
			parcel->versions = json_object();
		json_object_set(parcel->versions, key, version);
		parcel->bytes += encode_member_length(key, version);
	}
	return is_lacking;
}

void
kademlia_hand_over(struct kademlia *dht)
{
	struct parcel *parcels = memory_zero((size_t)node_count(dht->node) * sizeof(*parcels));
	const char *key;
	json_t *value;
	void *next;

	if (dht->has_changed)
		json_object_update(dht->untold, dht->movable);
	dht->has_changed = false;
	json_object_foreach_safe (dht->untold, next, key, value)
		if (!pack(dht, parcels, key))
			json_object_del(dht->untold, key);
	for (int node = 0; node < node_count(dht->node); node++)
		if (parcels[node].versions != NULL)
			kademlia_ask(dht, node, KADEMLIA_STORE,
			    &(struct kademlia_message){.versions = parcels[node].versions}, on_handed_over,
			    parcels[node].versions, drop_versions);
	free(parcels);
}
