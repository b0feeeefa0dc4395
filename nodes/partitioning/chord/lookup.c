/*
 * Lookups, in the recursive style: each node passes one on, and the last answers the origin. Every hop but the
 * last gets closer to the identifier without passing it, so no lookup goes round in a circle, whatever the pointers.
 *
 * A node whose hop is not acknowledged tries the next best node. The origin begins again if no answer comes. Both may
 * double a lookup, which does no harm: a put carries its version.
 */
#include <sys/param.h>

#include <assert.h>
#include <stdlib.h>

#include "chord_internal.h"
#include "memory.h"

constexpr int AGAIN_TIMEOUTS = 3; /* the origin begins again after so many time-outs of a hop */

/* A lookup at its origin. It owns the key and the version. */
struct pending {
	TAILQ_ENTRY(pending) entry;
	struct chord *chord;
	struct lookup lookup;
	int64_t give_up_ms;
	uint64_t timer;
	found_fn *found;         /* FIND_PREDECESSOR */
	struct request *request; /* GET and PUT */
	chord_done_fn *done;
};

/* A lookup that was passed on and is not acknowledged yet. It owns the key and the version. */
struct hop {
	struct chord *chord;
	struct lookup lookup;
	int to;
	int tries;
	int64_t sent_ms;
};

static struct lookup
copy_lookup(const struct lookup *lookup)
{
	json_incref(lookup->key);
	json_incref(lookup->version);
	return *lookup;
}

static void
release_lookup(struct lookup *lookup)
{
	json_decref(lookup->key);
	json_decref(lookup->version);
}

/* ---- the end of a lookup ---------------------------------------------------------------- */

static bool
ends_here(const struct chord *c, const struct lookup *lookup)
{
	uint64_t self = chord_id(c, c->self);

	if (!c->member)
		return false;
	if (lookup->kind == FIND_PREDECESSOR)
		return chord_up_to(self, lookup->id, chord_id(c, chord_successor(c)));
	if (lookup->last || c->successors.count == 0)
		return true;
	return c->predecessors.count > 0 && chord_up_to(chord_id(c, chord_predecessor(c)), lookup->id, self);
}

static void route(struct chord *, const struct lookup *, int tries);

/*
 * Lets the next living node store this node's version, and answer in its place. Otherwise the origin could tell its
 * client of a version that is then lost with this node.
 */
static void
answer_through_successor(struct chord *c, const struct lookup *lookup, json_t *version)
{
	struct lookup copy = *lookup;

	copy.kind = COPY;
	copy.id = (chord_id(c, c->self) + 1) % ID_SPACE;
	copy.version = version;
	copy.last = false;
	route(c, &copy, 0);
}

static void
serve(struct chord *c, const struct lookup *lookup)
{
	struct chord_message answer = {.from = c->self, .serial = lookup->serial, .successors.count = -1};
	const char *key = json_string_value(lookup->key);

	if (lookup->version != NULL) {
		chord_keep(c, key, lookup->version, c->self);
		chord_transfer(c);
	}
	if (lookup->kind == FIND_PREDECESSOR)
		answer.successors = c->successors;
	else
		answer.version = chord_version(c, key);
	if (lookup->origin == c->self)
		chord_on_found(c, &answer);
	else if (lookup->kind != COPY && answer.version != NULL && chord_awaits_copy(c, key))
		answer_through_successor(c, lookup, answer.version);
	else
		node_send(c->node, node_peer(c->node, lookup->origin), chord_encode(c, FOUND, &answer));
}

/* ---- hops ------------------------------------------------------------------------------- */

/*
 * Returns the receiver of the last hop, or -1 if `id` lies beyond the successor list. For a silent node the next one
 * stands in, which holds copies of its keys.
 */
static int
listed_successor(const struct chord *c, uint64_t id)
{
	int silent = -1;

	for (int i = 0; i < c->successors.count; i++) {
		int node = c->successors.nodes[i];

		if (!chord_up_to(chord_id(c, c->self), id, chord_id(c, node)))
			continue;
		if (!chord_is_silent(c, node))
			return node;
		if (i == 0)
			silent = node; /* no other node precedes the identifier, so there is no way round it */
	}
	return silent;
}

/* A node that joins has no pointers yet, so it asks any node of init's list. */
static int
random_contact(struct chord *c)
{
	int count = node_count(c->node);

	assert(count > 1);
	return (c->self + 1 + (int)node_random(c->node, (uint64_t)count - 1)) % count;
}

static void
free_hop(void *arg)
{
	struct hop *hop = arg;

	release_lookup(&hop->lookup);
	free(hop);
}

static reply_fn hop_ended;

/* One step of find_successor(). This node has passed the lookup on `tries` times before, in vain. */
static void
route(struct chord *c, const struct lookup *lookup, int tries)
{
	int successor = lookup->kind != FIND_PREDECESSOR ? listed_successor(c, lookup->id) : -1;
	struct chord_message next = {.lookup = *lookup};
	struct hop *hop;

	if (ends_here(c, lookup)) {
		serve(c, lookup);
		return;
	}
	hop = memory_alloc(sizeof(*hop));
	*hop = (struct hop){.chord = c, .lookup = copy_lookup(lookup), .tries = tries + 1};
	next.lookup.last = successor != -1;
	if (next.lookup.last)
		hop->to = successor;
	else
		hop->to = c->member ? chord_closest_preceding_node(c, lookup->id) : random_contact(c);
	hop->sent_ms = node_now_ms(c->node);
	node_rpc(c->node, node_peer(c->node, hop->to), chord_encode(c, lookup->kind, &next), chord_timeout_ms(c),
	    hop_ended, hop, free_hop);
}

static void
hop_ended(struct node *n, const struct message *reply, void *arg)
{
	struct hop *hop = arg;
	struct chord *c = hop->chord;

	if (message_error(reply) == -1) {
		chord_replied(c, hop->to, hop->sent_ms);
	} else {
		c->peers[hop->to].silent_until_ms = node_now_ms(n) + SILENT_MS;
		if (hop->tries < HOP_TRIES)
			route(c, &hop->lookup, hop->tries);
	}
	free_hop(hop);
}

/* A node passes each attempt on only once. Otherwise its copies could double at every hop. */
void
chord_on_lookup(struct chord *c, const struct chord_message *m)
{
	struct lookup lookup = m->lookup;
	int64_t attempt = lookup.serial + lookup.attempt;
	int64_t *remembered = &c->forwarded[attempt % FORWARDED_MAX];

	assert(c->member);
	node_reply_type(c->node, m->request, "hop_ok");
	if (lookup.kind != FIND_PREDECESSOR)
		lookup.id = chord_hash(json_string_value(lookup.key));
	if (*remembered == attempt && !ends_here(c, &lookup))
		return;
	*remembered = attempt;
	route(c, &lookup, 0);
}

/* ---- the origin ------------------------------------------------------------------------- */

static void
free_pending(struct pending *pending)
{
	TAILQ_REMOVE(&pending->chord->pending, pending, entry);
	pending->chord->pending_count--;
	release_lookup(&pending->lookup);
	free(pending);
}

/* `answer` is NULL if none came in time. */
static void
finish(struct pending *pending, const struct chord_message *answer)
{
	const struct pending ended = *pending;
	struct chord *c = pending->chord;

	node_cancel(c->node, pending->timer);
	free_pending(pending);
	if (ended.found != NULL)
		ended.found(c, answer);
	else if (answer != NULL)
		ended.done(c->node, ended.request, ended.lookup.kind == GET ? answer->version : NULL);
	else
		request_error(ended.request, ERROR_TIMEOUT, "the key's successor does not answer");
}

static timer_fn attempt_failed;

/* The lookup may end within route(), so that gets a copy. */
static void
attempt(struct pending *pending)
{
	struct chord *c = pending->chord;
	struct lookup lookup = copy_lookup(&pending->lookup);
	int64_t wait_ms = MIN(AGAIN_TIMEOUTS * chord_timeout_ms(c), pending->give_up_ms - node_now_ms(c->node));

	pending->timer = node_after(c->node, wait_ms, attempt_failed, pending, NULL);
	route(c, &lookup, 0);
	release_lookup(&lookup);
}

static void
attempt_failed(struct node *n, void *arg)
{
	struct pending *pending = arg;

	if (node_now_ms(n) >= pending->give_up_ms) {
		finish(pending, NULL);
		return;
	}
	pending->lookup.attempt++;
	attempt(pending);
}

/* Starts a lookup, of which the caller has filled in what is looked up and who waits for it. */
static void
begin(struct chord *c, const struct pending *wanted)
{
	struct pending *pending = memory_alloc(sizeof(*pending));

	*pending = *wanted;
	pending->chord = c;
	pending->lookup = copy_lookup(&wanted->lookup);
	pending->lookup.origin = c->self;
	pending->lookup.serial = 1 + (int64_t)node_random(c->node, ID_SPACE - 1);
	pending->give_up_ms = node_now_ms(c->node) + NODE_DEADLINE_MS;
	TAILQ_INSERT_TAIL(&c->pending, pending, entry);
	c->pending_count++;
	attempt(pending);
}

void
chord_find_predecessor(struct chord *c, uint64_t id, found_fn *found)
{
	begin(c, &(struct pending){.lookup = {.kind = FIND_PREDECESSOR, .id = id}, .found = found});
}

/* A get is a put without a version. */
static void
look_up_key(struct chord *c, const char *key, json_t *version, struct request *request, chord_done_fn *done)
{
	json_auto_t *text = json_string(key);
	const struct lookup lookup = {
	    .kind = version != NULL ? PUT : GET, .id = chord_hash(key), .key = text, .version = version};

	if (!c->member)
		request_error(request, ERROR_TEMPORARILY_UNAVAILABLE, "this node is still joining the ring");
	else if (c->pending_count >= node_limit(c->node, "lookups", LOOKUPS_MAX, 4))
		request_error(request, ERROR_TEMPORARILY_UNAVAILABLE, "too many lookups are under way");
	else
		begin(c, &(struct pending){.lookup = lookup, .request = request, .done = done});
}

void
chord_get(struct chord *c, const char *key, struct request *request, chord_done_fn *done)
{
	look_up_key(c, key, NULL, request, done);
}

void
chord_put(struct chord *c, const char *key, json_t *version, struct request *request, chord_done_fn *done)
{
	assert(chord_is_version(version));
	look_up_key(c, key, version, request, done);
}

void
chord_on_found(struct chord *c, const struct chord_message *answer)
{
	struct pending *pending;

	TAILQ_FOREACH (pending, &c->pending, entry) {
		if (pending->lookup.serial == answer->serial) {
			finish(pending, answer);
			return;
		}
	}
}

void
chord_free_lookups(struct chord *c)
{
	struct pending *pending, *next;

	TAILQ_FOREACH_SAFE (pending, &c->pending, entry, next)
		free_pending(pending);
}
