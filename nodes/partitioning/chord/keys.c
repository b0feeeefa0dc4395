/*
 * Where keys are kept. The paper leaves that to the application, and suggests copies on the next successors.
 *
 * A node's rank for a key is the number of its predecessors that come at or after the key: 0 at the key's successor.
 * The nodes of the ranks 0 to r - 1 hold the key. A node passes a new version to its predecessor unless its rank is 0,
 * and to its successor if that is a holder, too. So a version that has landed anywhere walks back to the key's
 * successor, and spreads to the holders. That is also how a node that has joined gets its keys.
 *
 * A node forgets a key only after a node nearer to the key has stored it. So the nearest node that has a version never
 * forgets it, however wrong the pointers are.
 */
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "chord_internal.h"
#include "encode.h"
#include "tables.h"

constexpr size_t TRANSFER_BYTES = (size_t)64 << 10; /* about so much in one message */

/* ---- versions --------------------------------------------------------------------------- */

int64_t
chord_version_time(json_t *version)
{
	return json_integer_value(json_array_get(version, 0));
}

json_t *
chord_version_value(json_t *version)
{
	return json_array_get(version, 1);
}

/* Versions of the same time are ordered by their texts, so that all nodes keep the same one. */
static bool
is_later(json_t *version, json_t *other)
{
	char *text, *other_text;
	int order;

	if (chord_version_time(version) != chord_version_time(other))
		return chord_version_time(version) > chord_version_time(other);
	text = canonical_text(version);
	other_text = canonical_text(other);
	order = strcmp(text, other_text);
	free(text);
	free(other_text);
	return order > 0;
}

json_t *
chord_versions(const struct chord *c)
{
	const struct tables *tables = node_state(c->node);

	return json_object_get(tables->all, "versions");
}

json_t *
chord_version(const struct chord *c, const char *key)
{
	return tables_get(c->node, "versions", key);
}

/* ---- who should have a key ---------------------------------------------------------------- */

/* Returns at most r, which means that the key does not belong here. */
static int
rank_of(const struct chord *c, const char *key)
{
	uint64_t id = chord_hash(key), own = chord_distance(id, chord_id(c, c->self));
	int rank = 0;

	while (rank < c->predecessors.count && chord_distance(id, chord_id(c, c->predecessors.nodes[rank])) < own)
		rank++;
	return rank;
}

static bool
is_stray(const struct chord *c, const char *key)
{
	return rank_of(c, key) == SUCCESSORS;
}

static bool
should_get(const struct neighbour *neighbour, const char *key)
{
	const struct chord *c = neighbour->chord;

	if (neighbour->node == c->self)
		return false;
	return neighbour == &c->previous ? rank_of(c, key) > 0 : rank_of(c, key) + 1 < SUCCESSORS;
}

static void
offer(struct neighbour *neighbour, const char *key)
{
	if (should_get(neighbour, key))
		json_object_set_new(neighbour->lacks, key, json_true());
}

static void
offer_all(struct neighbour *neighbour)
{
	json_t *versions = chord_versions(neighbour->chord), *version;
	const char *key;

	json_object_clear(neighbour->lacks);
	json_object_foreach (versions, key, version)
		offer(neighbour, key);
}

/* A stray key goes back even to the node that it came from: only an acknowledgement lets this node forget it. */
void
chord_keep(struct chord *c, const char *key, json_t *version, int from)
{
	if (!is_later(version, chord_version(c, key)))
		return;
	tables_set(c->node, "versions", key, json_incref(version));
	if (from != c->next.node)
		offer(&c->next, key);
	if (from != c->previous.node || is_stray(c, key))
		offer(&c->previous, key);
}

/* ---- transfers ---------------------------------------------------------------------------- */

/* Takes keys from those that the neighbour lacks, and returns {key: version, ...}. */
static json_t *
next_transfer(struct neighbour *neighbour)
{
	size_t bytes = 0, bytes_max = node_limit(neighbour->chord->node, "transfer bytes", TRANSFER_BYTES, 256);
	json_t *versions = json_object(), *mark;
	const char *key;
	void *next;

	json_object_foreach_safe (neighbour->lacks, next, key, mark) {
		json_t *version = chord_version(neighbour->chord, key);

		json_object_set(versions, key, version);
		bytes += encode_member_length(key, version);
		json_object_del(neighbour->lacks, key);
		if (bytes >= bytes_max)
			break;
	}
	return versions;
}

static reply_fn transferred;

/* Sends a neighbour what it lacks, unless a transfer is on its way already. */
static void
transfer(struct neighbour *neighbour)
{
	struct node *n = neighbour->chord->node;
	int64_t timeout_ms = DEAD_TIMEOUTS * chord_timeout_ms(neighbour->chord);
	json_t *body;

	if (neighbour->sent != NULL || json_object_size(neighbour->lacks) == 0)
		return;
	neighbour->sent = next_transfer(neighbour);
	body = chord_encode(neighbour->chord, TRANSFER, &(struct chord_message){.versions = neighbour->sent});
	neighbour->rpc = node_rpc(n, node_peer(n, neighbour->node), body, timeout_ms, transferred, neighbour, NULL);
}

/* The predecessor has stored this version. If a later one has come since, that must get there first. */
static void
forget_if_stray(struct chord *c, const char *key, json_t *version)
{
	if (!is_stray(c, key) || !json_equal(version, chord_version(c, key)))
		return;
	json_object_del(c->previous.lacks, key);
	tables_set(c->node, "versions", key, NULL);
}

/* After a failure the keys wait for the next period. */
static void
transferred(struct node *, const struct message *reply, void *arg)
{
	struct neighbour *neighbour = arg;
	struct chord *c = neighbour->chord;
	json_auto_t *sent = neighbour->sent;
	bool is_stored = message_error(reply) == -1;
	const char *key;
	json_t *version;

	neighbour->sent = NULL;
	json_object_foreach (sent, key, version) {
		if (is_stored && neighbour == &c->previous)
			forget_if_stray(c, key, version);
		else if (!is_stored && chord_version(c, key) != NULL)
			offer(neighbour, key);
	}
	if (is_stored)
		transfer(neighbour);
}

void
chord_transfer(struct chord *c)
{
	transfer(&c->previous);
	transfer(&c->next);
}

bool
chord_awaits_copy(const struct chord *c, const char *key)
{
	return json_object_get(c->next.lacks, key) != NULL || json_object_get(c->next.sent, key) != NULL;
}

void
chord_on_transfer(struct chord *c, const struct chord_message *m)
{
	const char *key;
	json_t *version;

	json_object_foreach (m->versions, key, version)
		chord_keep(c, key, version, m->from);
	node_reply_type(c->node, m->request, "transfer_ok");
	chord_transfer(c);
}

/* ---- when the ring changes ------------------------------------------------------------------ */

void
chord_set_neighbour(struct neighbour *neighbour, int node, int64_t epoch)
{
	if (node == neighbour->node && epoch == neighbour->epoch)
		return;
	if (node != neighbour->node && neighbour->sent != NULL) {
		node_cancel(neighbour->chord->node, neighbour->rpc);
		json_decref(neighbour->sent);
		neighbour->sent = NULL;
	}
	neighbour->node = node;
	neighbour->epoch = epoch;
	offer_all(neighbour);
	transfer(neighbour);
}

static void
begin_epoch(struct chord *c)
{
	c->epoch = 1 + (int64_t)node_random(c->node, ID_SPACE - 1);
}

/* This node may have forgotten keys that belong here now. Its neighbours send them again when they hear the epoch. */
void
chord_range_changed(struct chord *c)
{
	begin_epoch(c);
	offer_all(&c->previous);
	offer_all(&c->next);
	chord_transfer(c);
}

/* ---- beginning and end ---------------------------------------------------------------------- */

void
chord_start_keys(struct chord *c)
{
	json_t *versions = chord_versions(c), *version;
	const char *key;

	begin_epoch(c);
	c->next = (struct neighbour){.chord = c, .node = c->self, .lacks = json_object()};
	c->previous = (struct neighbour){.chord = c, .node = c->self, .lacks = json_object()};
	json_object_foreach (versions, key, version)
		if (!chord_is_version(version))
			node_fail(c->node, "the stored version of the key %s is malformed", key);
}

void
chord_free_keys(struct chord *c)
{
	json_decref(c->next.lacks);
	json_decref(c->next.sent);
	json_decref(c->previous.lacks);
	json_decref(c->previous.sent);
}
