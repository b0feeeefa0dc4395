/* A node's part as a whole: its beginning and end, its timer, and its description. */
#include <stdio.h>
#include <stdlib.h>

#include "kademlia_internal.h"
#include "memory.h"
#include "shapes.h"
#include "tables.h"

static void
tick(struct node *, void *dht)
{
	kademlia_tend_buckets(dht);
	kademlia_hand_over(dht);
}

/* A node joins by looking up its own identifier, so that its neighbours hear of it. */
static void
join(struct node *n, void *arg)
{
	struct kademlia *dht = arg;

	kademlia_explore(dht, dht->ids[node_index(n)]);
}

struct kademlia *
kademlia_new(struct node *n, const struct kademlia_config *config)
{
	struct kademlia *dht = memory_zero(sizeof(*dht));

	assert(config->k >= 1 && config->k <= KADEMLIA_K_MAX && config->alpha >= 1);
	dht->node = n;
	dht->config = *config;
	dht->ids = memory_resize(NULL, (size_t)node_count(n), sizeof(*dht->ids));
	for (int i = 0; i < node_count(n); i++)
		dht->ids[i] = kademlia_id(node_peer(n, i));
	kademlia_init_keys(dht);
	(void)hybrid_hear(&dht->clock, json_integer_value(tables_get(n, "clock", "latest")));
	kademlia_init_buckets(dht);
	node_after(n, NODE_STARTUP_MS, join, dht, NULL); /* earlier questions might time out in the startup queue */
	node_every(n, KADEMLIA_TICK_MS, tick, dht, NULL);
	return dht;
}

void
kademlia_free(struct kademlia *dht)
{
	if (dht == NULL)
		return;
	json_decref(dht->untold);
	json_decref(dht->movable);
	free(dht->ids);
	free(dht);
}

static json_t *
describe_bucket(const struct node *n, const struct kademlia_bucket *bucket)
{
	json_t *contacts = json_array();

	for (const struct kademlia_contact *c = bucket->contacts; c < bucket->contacts + bucket->count; c++)
		json_array_append_new(
		    contacts, json_sprintf("%s%s", node_peer(n, c->node), c->failures > 0 ? " (silent)" : ""));
	return contacts;
}

static json_t *
describe_version(void *, const char *, json_t *version)
{
	return shape_brief(json_array_get(version, 1));
}

/* Returns the first bits of an identifier, which decide the buckets in a small cluster. */
static json_t *
describe_id(int64_t id)
{
	char bits[9] = "";

	for (size_t i = 0; i + 1 < sizeof(bits); i++)
		bits[i] = (id >> (KADEMLIA_BITS - 1 - i) & 1) != 0 ? '1' : '0';
	return json_sprintf("%s…", bits);
}

json_t *
kademlia_describe(const struct kademlia *dht)
{
	const struct tables *tables = node_state(dht->node);
	json_t *buckets = json_object(), *description;

	for (int bit = KADEMLIA_BITS; bit-- > 0;) {
		char name[16];

		snprintf(name, sizeof(name), "bit %d", bit);
		if (dht->buckets[bit].count > 0)
			json_object_set_new(buckets, name, describe_bucket(dht->node, &dht->buckets[bit]));
	}
	description = json_pack("{s:o, s:o}", "id", describe_id(dht->ids[node_index(dht->node)]), "buckets", buckets);
	return shape_add_keys(
	    description, "keys", json_object_get(tables->all, "keys"), SHAPE_CELLS, describe_version, NULL);
}
