/*
 * Registers in the distributed hash table Kademlia (kademlia.h). A read or a write first finds the k nodes whose
 * identifiers are closest to the key's, by XOR. A write stores its value there, and a read takes the latest version
 * that they have.
 *
 * Promises: eventually all nodes read the same value, and it is not one that a client has read and then overwritten.
 * Reads may be stale until then. Every node answers, even if it is cut off. A write is acknowledged when one node has
 * stored it. A key's value is unavailable while all k nodes with a copy are gone.
 *
 * Kills: with --data-dir the promises hold. Without it, a write may be lost if the nodes closest to its key are all
 * killed before the next read of it. And where wall clocks disagree, a write may then lose to a value that its client
 * read before the kill.
 *
 * Assumes: all nodes have the same list of nodes; no two names have the same hash; clients stay with their node.
 *
 * Differences from the paper: keys have versions, and never expire. The buckets are initially filled from the list of
 * nodes. nodes/partitioning/kademlia/README.md lists the other differences.
 *
 * Source: Maymounkov and Mazières, Kademlia: A Peer-to-peer Information System Based on the XOR Metric (IPTPS 2002).
 */
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "capacity.h"
#include "kademlia.h"
#include "tables.h"

struct registers {
	struct tables tables; /* first */
	int64_t k, alpha;     /* options */
	struct kademlia *dht;
};

static struct kademlia *
dht_of(struct node *n)
{
	const struct registers *r = node_state(n);

	return r->dht;
}

static void
has_read(struct request *client, json_t *value)
{
	request_reply(client, json_pack("{s:s, s:O?}", "type", "read_ok", "value", value));
}

static void
has_written(struct request *client, json_t *)
{
	request_reply_type(client, "write_ok");
}

static void
handle_client(struct node *n, const struct message *m)
{
	bool writes = strcmp(m->type, "write") == 0;
	json_t *name, *value = NULL;
	char *key;

	if (!node_unpack(n, m, writes ? "{s:o, s:o}" : "{s:o, s?o}", "key", &name, "value", &value))
		return;
	if (!capacity_admits(n, m, writes ? node_state_limit(n, KADEMLIA_ENTRY_BYTES) : KADEMLIA_ENTRY_BYTES))
		return;
	key = canonical_text(name);
	if (writes)
		kademlia_put(dht_of(n), key, value, node_defer(n, m), has_written);
	else
		kademlia_get(dht_of(n), key, node_defer(n, m), has_read);
	free(key);
}

static void
handle_peer(struct node *n, const struct message *m)
{
	kademlia_receive(dht_of(n), m);
}

static void
start(struct node *n)
{
	struct registers *r = node_state(n);

	tables_start(n);
	r->dht = kademlia_new(n, &(struct kademlia_config){.k = (int)r->k, .alpha = (int)r->alpha});
}

static void
stop(struct node *n)
{
	kademlia_free(dht_of(n));
	tables_stop(n);
}

static json_t *
describe(struct node *n)
{
	return kademlia_describe(dht_of(n));
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    KADEMLIA_ROUTES(handle_peer),
    {},
};

static const struct option_spec options[] = {
    {.name = "bucket-size",
	.help = "the paper's k: contacts in a bucket, and copies of a key",
	.type = OPTION_INT,
	.offset = offsetof(struct registers, k),
	.initial = 4,
	.min = 2,
	.max = KADEMLIA_K_MAX},
    {.name = "alpha",
	.help = "questions of a lookup at a time",
	.type = OPTION_INT,
	.offset = offsetof(struct registers, alpha),
	.initial = 3,
	.min = 1,
	.max = KADEMLIA_K_MAX},
    {},
};

const struct program register_kademlia_program = {
    .name = "register-kademlia",
    .summary = "registers in a distributed hash table: Kademlia, with k-buckets and parallel lookups by XOR",
    .state_size = sizeof(struct registers),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("register-kademlia"),
};
