/*
 * The routing table: a k-bucket for each bit (section 2.1). A node that has been up for long will probably stay up, so
 * a contact keeps its place as long as it answers. One that does not is stale. It is not used, but it stays until there
 * is a replacement. So a node that was cut off finds its way back.
 */
#include <string.h>

#include "kademlia_internal.h"
#include "ring.h"

constexpr int FAILURES_STALE = 2;
constexpr int PING_MS = 1500;     /* between two pings of a contact that does not answer */
constexpr int DOUBT_MS = 10000;   /* a newcomer makes the node ping a contact that has been silent for so long */
constexpr int REFRESH_MS = 15000; /* the paper's hour */

int64_t
kademlia_id(const char *name)
{
	return (int64_t)(ring_hash(name) >> (64 - KADEMLIA_BITS));
}

struct kademlia_bucket *
kademlia_bucket_of(struct kademlia *dht, int64_t id)
{
	uint64_t distance = (uint64_t)(id ^ dht->ids[node_index(dht->node)]);

	return distance != 0 ? &dht->buckets[63 - __builtin_clzll(distance)] : NULL;
}

static struct kademlia_contact *
find_contact(struct kademlia_bucket *bucket, int node)
{
	for (int i = 0; bucket != NULL && i < bucket->count; i++)
		if (bucket->contacts[i].node == node)
			return &bucket->contacts[i];
	return NULL;
}

static bool
is_stale(const struct kademlia_contact *contact)
{
	return contact != NULL && contact->failures >= FAILURES_STALE;
}

bool
kademlia_is_stale(struct kademlia *dht, int node)
{
	return is_stale(find_contact(kademlia_bucket_of(dht, dht->ids[node]), node));
}

/* ---- coming and going ------------------------------------------------------------ */

/* Puts a node at the tail of a bucket. It takes the place of `old`, unless that is NULL. */
static void
put_last(struct kademlia *dht, struct kademlia_bucket *bucket, struct kademlia_contact *old, int node)
{
	dht->has_changed |= old == NULL || is_stale(old);
	if (old != NULL)
		memmove(old, old + 1, (size_t)(&bucket->contacts[--bucket->count] - old) * sizeof(*old));
	bucket->contacts[bucket->count++] = (struct kademlia_contact){.node = node, .heard_ms = node_now_ms(dht->node)};
	if (bucket->replacement == node)
		bucket->replacement = -1;
}

/* Each node begins behind itself in the list, so that not all have the same contacts. */
void
kademlia_init_buckets(struct kademlia *dht)
{
	int count = node_count(dht->node);

	for (int i = 0; i < KADEMLIA_BITS; i++)
		dht->buckets[i] = (struct kademlia_bucket){.replacement = -1, .looked_ms = node_now_ms(dht->node)};
	for (int i = 1; i < count; i++) {
		int node = (node_index(dht->node) + i) % count;
		struct kademlia_bucket *bucket = kademlia_bucket_of(dht, dht->ids[node]);

		if (bucket != NULL && bucket->count < dht->config.k)
			put_last(dht, bucket, NULL, node);
	}
}

static void
ping(struct kademlia *dht, struct kademlia_contact *contact)
{
	if (contact->pinged_ms != 0 && node_now_ms(dht->node) - contact->pinged_ms < PING_MS)
		return;
	contact->pinged_ms = node_now_ms(dht->node);
	kademlia_ask(dht, contact->node, KADEMLIA_PING, &(struct kademlia_message){}, NULL, NULL, NULL);
}

void
kademlia_heard(struct kademlia *dht, int node)
{
	struct kademlia_bucket *bucket = kademlia_bucket_of(dht, dht->ids[node]);
	struct kademlia_contact *place = find_contact(bucket, node);

	if (bucket == NULL)
		return;
	for (int i = 0; place == NULL && i < bucket->count; i++)
		if (is_stale(&bucket->contacts[i]))
			place = &bucket->contacts[i];
	if (place != NULL || bucket->count < dht->config.k) {
		put_last(dht, bucket, place, node);
		return;
	}
	bucket->replacement = node;
	if (node_now_ms(dht->node) - bucket->contacts[0].heard_ms >= DOUBT_MS)
		ping(dht, &bucket->contacts[0]);
}

void
kademlia_missed(struct kademlia *dht, int node)
{
	struct kademlia_bucket *bucket = kademlia_bucket_of(dht, dht->ids[node]);
	struct kademlia_contact *contact = find_contact(bucket, node);

	if (contact == NULL || is_stale(contact) || ++contact->failures < FAILURES_STALE)
		return;
	dht->has_changed = true;
	if (bucket->replacement != -1)
		put_last(dht, bucket, contact, bucket->replacement);
}

/* A bucket that is not full has all nodes of its range. Only a full one can gain from a refresh. */
void
kademlia_tend_buckets(struct kademlia *dht)
{
	int64_t own = dht->ids[node_index(dht->node)];
	int due = -1;

	for (int bit = 0; bit < KADEMLIA_BITS; bit++) {
		struct kademlia_bucket *bucket = &dht->buckets[bit];

		for (int i = 0; i < bucket->count; i++)
			if (bucket->contacts[i].failures > 0)
				ping(dht, &bucket->contacts[i]);
		if (bucket->count == dht->config.k && node_now_ms(dht->node) - bucket->looked_ms >= REFRESH_MS)
			due = bit;
	}
	if (due != -1)
		kademlia_explore(dht, own ^ ((int64_t)1 << due) ^ (int64_t)node_random(dht->node, (uint64_t)1 << due));
}

/* ---- the closest nodes -------------------------------------------------------------- */

/* Keeps the list sorted, and at most k long. */
static void
offer(const struct kademlia *dht, struct kademlia_nodes *closest, int64_t target, int node)
{
	int i = closest->count;

	if (closest->count < dht->config.k)
		closest->count++;
	for (; i > 0 && (dht->ids[closest->nodes[i - 1]] ^ target) > (dht->ids[node] ^ target); i--)
		if (i < closest->count)
			closest->nodes[i] = closest->nodes[i - 1];
	if (i < closest->count)
		closest->nodes[i] = node;
}

struct kademlia_nodes
kademlia_closest(const struct kademlia *dht, int64_t target)
{
	struct kademlia_nodes closest = {};

	offer(dht, &closest, target, node_index(dht->node));
	for (const struct kademlia_bucket *bucket = dht->buckets; bucket < dht->buckets + KADEMLIA_BITS; bucket++)
		for (int i = 0; i < bucket->count; i++)
			if (!is_stale(&bucket->contacts[i]))
				offer(dht, &closest, target, bucket->contacts[i].node);
	return closest;
}
