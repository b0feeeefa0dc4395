/*
 * The node lookup (section 2.2), and the gets and puts that are made of it. The node that looks keeps a list of all
 * nodes that it has heard of, by their distance from the target. It asks the closest ones, alpha at a time, and they
 * name closer ones. The lookup ends when the k closest that have not failed have all answered.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "kademlia_internal.h"
#include "tables.h"

constexpr int LOOKUP_MS = 3 * KADEMLIA_RPC_MS; /* then it ends with the answers that it has */

struct candidate {
	int node;
	enum { UNASKED, ASKED, ANSWERED, FAILED } state;
	int hops;        /* the length of the chain of answers that has led to it */
	bool has_latest; /* it has answered with the latest version that was found */
};

struct lookup {
	struct kademlia *dht;
	int references; /* its questions, its timer, and whoever has just begun it */
	uint64_t timer;

	int64_t target;
	struct candidate *candidates; /* the closest first */
	size_t count, capacity;
	int asking, width; /* questions under way, and how many may be */
	bool has_ended;

	/* Of a get or a put. */
	char *key;
	bool is_put;
	json_t *version; /* to store, or the latest that was found; NULL: none */
	struct request *client;
	kademlia_done_fn *done;
	int storing; /* a put's stores under way */
};

static void
release(void *arg)
{
	struct lookup *lookup = arg;

	if (--lookup->references > 0)
		return;
	json_decref(lookup->version);
	free(lookup->candidates);
	free(lookup->key);
	free(lookup);
}

static void
ask(struct lookup *lookup, int node, enum kademlia_type type, const struct kademlia_message *m,
    kademlia_answer_fn *then)
{
	lookup->references++;
	kademlia_ask(lookup->dht, node, type, m, then, lookup, release);
}

/* ---- what is done with the k closest nodes ------------------------------------------ */

static void
answer_client(struct lookup *lookup)
{
	if (lookup->client != NULL)
		lookup->done(lookup->client, json_array_get(lookup->version, 1));
	lookup->client = NULL;
}

/* If no node has stored the version, this one keeps it. It will hand it over when they are back. */
static void
on_stored(struct kademlia *dht, int, const struct kademlia_message *answer, void *arg)
{
	struct lookup *lookup = arg;
	bool is_last = --lookup->storing == 0;

	if (answer == NULL && is_last && lookup->client != NULL)
		kademlia_keep(dht, lookup->key, lookup->version);
	if (answer != NULL || is_last)
		answer_client(lookup);
	release(lookup);
}

/* A put stores at all of them, and a get at those that lag. Returns whether this node is one of them. */
static bool
store(struct lookup *lookup)
{
	json_auto_t *versions = json_pack("{s:O}", lookup->key, lookup->version);
	struct kademlia *dht = lookup->dht;
	bool is_kept = false;
	int left = dht->config.k;

	for (const struct candidate *c = lookup->candidates; c < lookup->candidates + lookup->count && left > 0; c++) {
		if (c->state != ANSWERED)
			continue;
		left--;
		if (c->node == node_index(dht->node)) {
			kademlia_keep(dht, lookup->key, lookup->version);
			is_kept = true;
		} else if (!c->has_latest) {
			lookup->storing++;
			ask(lookup, c->node, KADEMLIA_STORE, &(struct kademlia_message){.versions = versions},
			    on_stored);
		}
	}
	return is_kept;
}

/* A later put of this node must win against what it has got, whatever the wall clocks say. */
static void
note_time(struct kademlia *dht, int64_t time)
{
	(void)hybrid_hear(&dht->clock, time);
	if (dht->clock.time > json_integer_value(tables_get(dht->node, "clock", "latest")))
		tables_set(dht->node, "clock", "latest", json_integer(dht->clock.time));
}

static void
log_lookup(const struct lookup *lookup)
{
	const struct candidate *closest = NULL;
	int questions = -1; /* this node has asked itself none */

	for (const struct candidate *c = lookup->candidates; c < lookup->candidates + lookup->count; c++) {
		questions += c->state != UNASKED;
		closest = closest == NULL && c->state == ANSWERED ? c : closest;
	}
	assert(closest != NULL);
	node_log(lookup->dht->node, LOG_LEVEL_DEBUG, "found %s in %d hops with %d questions",
	    node_peer(lookup->dht->node, closest->node), closest->hops, questions);
}

static void
end(struct lookup *lookup)
{
	bool is_kept;

	lookup->has_ended = true;
	lookup->dht->lookups--;
	node_cancel(lookup->dht->node, lookup->timer);
	if (lookup->key == NULL)
		return;
	log_lookup(lookup);
	note_time(lookup->dht, json_integer_value(json_array_get(lookup->version, 0)));
	is_kept = lookup->version != NULL && store(lookup);
	if (is_kept || !lookup->is_put)
		answer_client(lookup);
}

/* ---- the lookup ------------------------------------------------------------------------ */

static struct candidate *
find_candidate(const struct lookup *lookup, int node)
{
	for (size_t i = 0; i < lookup->count; i++)
		if (lookup->candidates[i].node == node)
			return &lookup->candidates[i];
	return NULL;
}

/* Returns whether the node is new, and closer than all others. */
static bool
add_candidate(struct lookup *lookup, struct candidate candidate)
{
	const int64_t *ids = lookup->dht->ids;
	size_t i = lookup->count;

	if (find_candidate(lookup, candidate.node) != NULL || kademlia_is_stale(lookup->dht, candidate.node))
		return false;
	ARRAY_GROW(lookup->candidates, lookup->count, lookup->capacity);
	for (; i > 0 && (ids[lookup->candidates[i - 1].node] ^ lookup->target) > (ids[candidate.node] ^ lookup->target);
	     i--)
		lookup->candidates[i] = lookup->candidates[i - 1];
	lookup->candidates[i] = candidate;
	lookup->count++;
	return i == 0;
}

static kademlia_answer_fn on_answer;

static void
go_on(struct lookup *lookup)
{
	const struct kademlia_message question = {.target = lookup->target, .key = lookup->key};
	enum kademlia_type type = lookup->key != NULL && !lookup->is_put ? KADEMLIA_FIND_VALUE : KADEMLIA_FIND_NODE;
	int left = lookup->dht->config.k;
	bool is_complete = true;

	for (struct candidate *c = lookup->candidates; c < lookup->candidates + lookup->count && left > 0; c++) {
		if (c->state == UNASKED && lookup->asking < lookup->width) {
			c->state = ASKED;
			lookup->asking++;
			ask(lookup, c->node, type, &question, on_answer);
		}
		left -= c->state != FAILED;
		is_complete &= c->state >= ANSWERED;
	}
	if (is_complete)
		end(lookup);
}

/* Once an answer brings no closer node, the lookup has arrived, and asks all that are left at once. */
static void
take_answer(struct lookup *lookup, struct candidate *from, const struct kademlia_message *answer)
{
	const struct kademlia_config *config = &lookup->dht->config;
	int hops = from->hops + 1;
	bool is_closer = false;

	from->state = ANSWERED;
	if (kademlia_is_later(answer->version, lookup->version)) {
		json_decref(lookup->version);
		lookup->version = json_incref(answer->version);
		for (struct candidate *c = lookup->candidates; c < lookup->candidates + lookup->count; c++)
			c->has_latest = false;
	}
	from->has_latest = !kademlia_is_later(lookup->version, answer->version);
	for (int i = 0; i < answer->closest.count; i++)
		is_closer |= add_candidate(lookup, (struct candidate){.node = answer->closest.nodes[i], .hops = hops});
	lookup->width = is_closer ? config->alpha : config->k;
}

static void
on_answer(struct kademlia *, int node, const struct kademlia_message *answer, void *arg)
{
	struct lookup *lookup = arg;

	if (!lookup->has_ended) {
		lookup->asking--;
		if (answer != NULL)
			take_answer(lookup, find_candidate(lookup, node), answer);
		else
			find_candidate(lookup, node)->state = FAILED;
		go_on(lookup);
	}
	release(lookup);
}

static void
on_time(struct node *, void *arg)
{
	end(arg);
	release(arg);
}

/* This node answers its own question first. It names all its contacts, in case the closest ones fail. */
static void
begin(const struct lookup *from)
{
	struct lookup *lookup = memory_alloc(sizeof(*lookup));
	struct kademlia *dht = from->dht;
	struct kademlia_bucket *range = kademlia_bucket_of(dht, from->target);

	*lookup = *from;
	lookup->references = 2;
	lookup->timer = node_after(dht->node, LOOKUP_MS, on_time, lookup, release);
	lookup->width = dht->config.alpha;
	dht->lookups++;
	if (range != NULL)
		range->looked_ms = node_now_ms(dht->node);
	add_candidate(lookup, (struct candidate){.node = node_index(dht->node), .state = ANSWERED});
	for (const struct kademlia_bucket *bucket = dht->buckets; bucket < dht->buckets + KADEMLIA_BITS; bucket++)
		for (int i = 0; i < bucket->count; i++)
			add_candidate(lookup, (struct candidate){.node = bucket->contacts[i].node, .hops = 1});
	go_on(lookup);
	release(lookup);
}

void
kademlia_explore(struct kademlia *dht, int64_t target)
{
	begin(&(struct lookup){.dht = dht, .target = target});
}

static void
begin_for_client(struct kademlia *dht, const char *key, json_t *value, struct request *client, kademlia_done_fn *done)
{
	struct lookup lookup = {
	    .dht = dht, .target = kademlia_id(key), .is_put = value != NULL, .client = client, .done = done};

	if (dht->lookups >= KADEMLIA_LOOKUPS_MAX) {
		request_error(client, ERROR_TEMPORARILY_UNAVAILABLE, "this node has too many lookups under way");
		return;
	}
	lookup.key = memory_copy(key, strlen(key));
	if (value != NULL)
		lookup.version =
		    json_pack("[I, O]", (json_int_t)hybrid_tick(&dht->clock, node_wall_ms(dht->node)), value);
	else
		lookup.version = json_incref(kademlia_version_of(dht, key));
	begin(&lookup);
}

/* The paper's FIND_VALUE ends at the first node that has the key. That may be an old version, so a get goes on. */
void
kademlia_get(struct kademlia *dht, const char *key, struct request *client, kademlia_done_fn *done)
{
	begin_for_client(dht, key, NULL, client, done);
}

void
kademlia_put(struct kademlia *dht, const char *key, json_t *value, struct request *client, kademlia_done_fn *done)
{
	assert(value != NULL);
	begin_for_client(dht, key, value, client, done);
}
