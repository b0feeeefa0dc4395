/*
 * Registers that stay available. A key has three homes on a ring, and two answers
 * suffice for a read or a write. If homes are silent, the next nodes on the ring stand
 * in for them: the quorum is sloppy. So two quorums need not share a node, and a read
 * may miss a write. Dynamo pays that price, and repairs the replicas afterwards.
 *
 * Why it converges: a node keeps a set of versions for each key, the siblings. A write
 * replaces only the versions that its client knew of, its context, and a version
 * vector records these. So sets merge to the same result in any order (siblings.h).
 * The writer's node and each stand-in keep a hint, and repeat the write until all
 * homes have it. A read repairs the replicas that it finds out of date, even if they
 * answer after its quorum. In the end all homes have the same siblings, and a read
 * returns the latest one.
 *
 *	read, write	from a client
 *	merge		a key, with its versions for a write or repair; the reply has the receiver's
 *	hand_off	versions of several keys, for one of their homes
 *
 * The paper's clients keep their contexts. Maelstrom's do not, so their node keeps the
 * most recent contexts for them. A write is also later than everything that its node
 * has returned, whatever the wall clock says. So a forgotten context only leaves one
 * more sibling.
 *
 * Promises: any two nodes that reach each other keep working. Eventually all nodes
 * read the same value, and it is not one that a client has read and then overwritten.
 * Reads may be stale until then. While a fault lasts, that holds for the nodes that
 * reach a common home of the key. Homes never change, so a key's value is unavailable
 * while all three of its homes are gone.
 *
 * Kills: with --data-dir the promises hold. Without it, nodes must not be restarted.
 *
 * Assumes: all nodes have the same list of nodes; clients stay with their node.
 *
 * Source: DeCandia et al., Dynamo (SOSP 2007), sections 4.2 to 4.6, and 5. Its vectors
 * have an entry per node, and ours have one per context (siblings.h says why).
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "capacity.h"
#include "encode.h"
#include "lru.h"
#include "memory.h"
#include "quorum.h"
#include "ring.h"
#include "shapes.h"
#include "siblings.h"
#include "tables.h"

constexpr int HOMES = 3; /* the paper's N; its R and W are a majority of them */
constexpr int HAND_OFF_MS = 2000;
constexpr size_t HAND_OFF_BYTES = (size_t)64 << 10; /* about so much in one message */
constexpr size_t CONTEXT_BYTES = (size_t)1 << 20;   /* of all contexts, without their vectors: about 8,000 of them */
constexpr int64_t TIME_MAX = (int64_t)1 << 62;      /* no clock gets there */

/* What a client knows of a key. */
struct context {
	json_t *vector; /* {writer: the time of its latest write that the client knows of, ...} */
	json_t *writer; /* the client's own name in vectors; NULL until it writes */
};

constexpr int CONTEXT_SIZE = 16; /* also where pointers are smaller, so that every machine forgets the same contexts */
static_assert(sizeof(struct context) <= CONTEXT_SIZE, "a context fits");

/* Another node, as a home of keys. */
struct home {
	const char *id;
	json_t *lacks; /* the keys with a hint that it has not acknowledged: {key: true, ...} */
	json_t *sent;  /* the hand-off on its way to it: {key: versions, ...}; NULL: there is none */
	bool silent;   /* it has not answered the last hand-off */
};

/*
 * The tables are on disk:
 *
 *	versions	by key: its siblings
 *	hints		by key: true while this node must bring the versions to some home
 *	clock		under "latest": the latest time that this node has given out or returned
 */
struct dynamo {
	struct tables tables; /* first */
	struct ring ring;
	int *preference_list; /* room for the result of preference_list() */
	struct home *homes;   /* by node */
	struct lru *contexts; /* by client and key */
};

/* ---- partitioning (sections 4.2 and 4.3) -------------------------------------------- */

static int
home_count(const struct node *n)
{
	return node_count(n) < HOMES ? node_count(n) : HOMES;
}

/* Returns the indexes of all nodes, clockwise from the key: first its homes. They are valid until the next call. */
static const int *
preference_list(struct node *n, const char *key)
{
	struct dynamo *d = node_state(n);
	int *listed = memory_zero((size_t)node_count(n) * sizeof(*listed));

	for (int i = 0; i < node_count(n); i++) {
		d->preference_list[i] = ring_place(&d->ring, key, listed, 1);
		assert(d->preference_list[i] != -1);
	}
	free(listed);
	return d->preference_list;
}

static bool
is_home(struct node *n, const char *key)
{
	const int *nodes = preference_list(n, key);

	for (int i = 0; i < home_count(n); i++)
		if (nodes[i] == node_index(n))
			return true;
	return false;
}

/* ---- the replica -------------------------------------------------------------------- */

/* Returns this node's siblings of a key (borrowed), or NULL if it has none. */
static json_t *
stored_versions(struct node *n, const char *key)
{
	return tables_get(n, "versions", key);
}

/* Merges versions into those that this node has. */
static void
keep(struct node *n, const char *key, json_t *news)
{
	json_t *stored = stored_versions(n, key);
	json_t *versions = json_is_array(stored) ? json_copy(stored) : json_array();

	siblings_merge(versions, news);
	tables_set(n, "versions", key, versions);
}

/*
 * The same, and from now on this node must bring them to all other homes of the key. The hint is stored first, so that
 * no kill leaves versions without their hint.
 */
static void
keep_with_hint(struct node *n, const char *key, json_t *news)
{
	struct dynamo *d = node_state(n);
	const int *nodes = preference_list(n, key);

	for (int i = 0; i < home_count(n); i++) {
		if (nodes[i] == node_index(n))
			continue;
		json_object_set_new(d->homes[nodes[i]].lacks, key, json_true());
		tables_set(n, "hints", key, json_true());
	}
	keep(n, key, news);
}

/* Takes the versions in a merge, if it has any, and answers with all that this node has. */
static json_t *
answer_merge(struct node *n, json_t *merge)
{
	json_t *news = NULL, *versions;
	const char *key;

	if (json_unpack(merge, "{s:s, s?o}", "key", &key, "versions", &news) == -1)
		return NULL;
	if (news != NULL) {
		if (is_home(n, key))
			keep(n, key, news);
		else /* this node stands in */
			keep_with_hint(n, key, news);
	}
	versions = stored_versions(n, key);
	if (versions == NULL)
		return json_pack("{s:s, s:[]}", "type", "merge_ok", "versions");
	return json_pack("{s:s, s:O}", "type", "merge_ok", "versions", versions);
}

static void
handle_merge(struct node *n, const struct message *m)
{
	quorum_serve(n, m, answer_merge);
}

/* ---- hinted hand-off (section 4.6) -------------------------------------------------- */

static json_t *
answer_hand_off(struct node *n, json_t *hand_off)
{
	json_t *versions_by_key = json_object_get(hand_off, "keys");
	json_t *versions;
	const char *key;

	json_object_foreach (versions_by_key, key, versions)
		keep(n, key, versions);
	return json_pack("{s:s}", "type", "hand_off_ok");
}

static void
handle_hand_off(struct node *n, const struct message *m)
{
	quorum_serve(n, m, answer_hand_off);
}

static bool
some_home_lacks(struct node *n, const char *key)
{
	const struct dynamo *d = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (json_object_get(d->homes[i].lacks, key) != NULL)
			return true;
	return false;
}

/* A home has acknowledged these versions. The hint ends with the last home, and then a stand-in forgets the key. */
static void
delivered(struct node *n, struct home *home, const char *key, json_t *versions)
{
	if (!json_equal(versions, stored_versions(n, key)))
		return; /* newer ones have come since, and the home lacks those */
	json_object_del(home->lacks, key);
	if (some_home_lacks(n, key))
		return;
	if (!is_home(n, key))
		tables_set(n, "versions", key, NULL);
	tables_set(n, "hints", key, NULL);
}

static size_t
hand_off_bytes(const struct node *n)
{
	return node_limit(n, "hand-off bytes", HAND_OFF_BYTES, 64);
}

/*
 * Returns {key: versions, ...} for the next hand-off to a home. A silent home gets one key until it answers. So a
 * partition costs the same each second, however long it lasts.
 */
static json_t *
next_hand_off(struct node *n, const struct home *home)
{
	json_t *versions_by_key = json_object();
	size_t bytes = 0;
	const char *key;
	json_t *hint;

	json_object_foreach (home->lacks, key, hint) {
		json_t *versions = stored_versions(n, key);

		assert(versions != NULL); /* a stand-in keeps them for as long as a home lacks them */
		json_object_set(versions_by_key, key, versions);
		bytes += encode_member_length(key, versions);
		if (home->silent || bytes >= hand_off_bytes(n))
			break;
	}
	return versions_by_key;
}

static reply_fn handed_off;

/* Sends a home what it lacks, unless a hand-off is on its way already. */
static void
hand_off(struct node *n, struct home *home)
{
	json_t *body;

	if (home->sent != NULL || json_object_size(home->lacks) == 0)
		return;
	home->sent = next_hand_off(n, home);
	body = json_pack("{s:s, s:O}", "type", "hand_off", "keys", home->sent);
	node_rpc(n, home->id, body, QUORUM_GIVE_UP_MS, handed_off, home, NULL);
}

static void
handed_off(struct node *n, const struct message *reply, void *arg)
{
	struct home *home = arg;
	json_auto_t *sent = home->sent;
	bool timed_out = reply == NULL;
	bool was_partial = home->silent || encode_length(sent) > hand_off_bytes(n);
	const char *key;
	json_t *versions;

	assert(sent != NULL);
	home->sent = NULL;
	home->silent = message_error(reply) != -1;
	if (!home->silent) {
		json_object_foreach (sent, key, versions)
			delivered(n, home, key, versions);
	}
	/* The rest of a partial hand-off follows at once, and a time-out was pause enough. All else waits for the
	 * timer. */
	if (timed_out || (was_partial && !home->silent))
		hand_off(n, home);
}

static void
hand_off_to_all(struct node *n, void *)
{
	struct dynamo *d = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		hand_off(n, &d->homes[i]);
}

/* ---- the clock ---------------------------------------------------------------------- */

static int64_t
clock_latest(struct node *n)
{
	int64_t latest = json_integer_value(tables_get(n, "clock", "latest"));

	return latest < TIME_MAX ? latest : TIME_MAX;
}

/* Moves the clock forward to that time, never back. A time that no clock can show is ignored. */
static void
clock_advance(struct node *n, int64_t time)
{
	if (time > clock_latest(n) && time < TIME_MAX)
		tables_set(n, "clock", "latest", json_integer(time));
}

/* Returns the time for a write: that of the wall clock, but later than all that this node has written or returned. */
static int64_t
clock_tick(struct node *n)
{
	int64_t next = clock_latest(n) + 1;
	int64_t wall = node_wall_ms(n);

	clock_advance(n, wall > next ? wall : next);
	return clock_latest(n);
}

/* ---- what clients know (section 4.4) ------------------------------------------------ */

/* Returns a client's context of a key, which is empty at first. It is valid until the next call. */
static struct context *
context_of(struct node *n, const char *client, const char *key)
{
	struct dynamo *d = node_state(n);
	json_auto_t *name = json_sprintf("%s\n%s", client, key);
	struct context *context = lru_get(d->contexts, json_string_value(name));

	if (context == NULL) {
		context = lru_put(d->contexts, json_string_value(name), CONTEXT_SIZE);
		context->vector = json_object();
	}
	return context;
}

static void
drop_context(void *value, void *)
{
	struct context *context = value;

	json_decref(context->vector);
	json_decref(context->writer);
}

/* A client has read these versions, so its next write replaces them. */
static void
remember(struct node *n, const char *client, const char *key, json_t *versions)
{
	clock_advance(n, siblings_time(versions));
	siblings_observe(context_of(n, client, key)->vector, versions);
}

/* Returns a new array with the version of a client's write. The time of its first write makes a writer's name unique.
 */
static json_t *
new_version(struct node *n, const char *client, const char *key, json_t *value)
{
	struct context *context = context_of(n, client, key);
	int64_t time = clock_tick(n);

	if (context->writer == NULL)
		context->writer = json_sprintf("%s@%llx", node_id(n), (unsigned long long)time);
	return siblings_write(context->vector, json_string_value(context->writer), time, value);
}

/* ---- reads and writes (section 4.5) ------------------------------------------------- */

/* Sends a merge (stolen) to the key's homes, and to stand-ins for silent ones. quorum.h has the callbacks. */
static void
ask_sloppy_quorum(
    struct node *n, struct request *request, const char *key, json_t *merge, quorum_done_fn *done, quorum_late_fn *late)
{
	const struct quorum sloppy = {
	    .nodes = preference_list(n, key),
	    .count = home_count(n),
	    .stand_ins = node_count(n) - home_count(n),
	    .answer = answer_merge,
	    .done = done,
	};

	quorum_ask_and_linger(n, &sloppy, request, merge, late);
}

/* Returns the siblings of all answers together, as a new array. */
static json_t *
reconcile(json_t *answers)
{
	json_t *siblings = json_array();
	const char *id;
	json_t *answer;

	json_object_foreach (answers, id, answer)
		siblings_merge(siblings, json_object_get(answer, "versions"));
	return siblings;
}

/* Sends the siblings to each node that has answered with other ones. Nobody waits for that. */
static void
read_repair(struct node *n, const char *key, json_t *answers, json_t *siblings)
{
	const char *id;
	json_t *answer;

	json_object_foreach (answers, id, answer) {
		if (json_equal(json_object_get(answer, "versions"), siblings))
			continue;
		node_send(n, id, json_pack("{s:s, s:s, s:O}", "type", "merge", "key", key, "versions", siblings));
	}
}

/* The slowest home needs repairs, too (section 5). If the writer cannot reach it, no hint brings it the versions. */
static void
repair_late(struct node *n, json_t *merge, json_t *answers)
{
	json_auto_t *siblings = reconcile(answers);

	read_repair(n, json_string_value(json_object_get(merge, "key")), answers, siblings);
}

static void
finish_read(struct node *n, struct request *request, json_t *merge, json_t *answers)
{
	const char *key = json_string_value(json_object_get(merge, "key"));
	const char *client = json_string_value(json_object_get(merge, "client"));
	json_auto_t *siblings = NULL;

	if (answers == NULL) {
		request_error(request, ERROR_TIMEOUT, "no other node answers");
		return;
	}
	siblings = reconcile(answers);
	read_repair(n, key, answers, siblings);
	remember(n, client, key, siblings);
	request_reply(request, json_pack("{s:s, s:O?}", "type", "read_ok", "value", siblings_value(siblings)));
}

/* The merge names the client, so that finish_read() finds it there. Replicas ignore it. */
static void
handle_read(struct node *n, const struct message *m)
{
	json_t *name, *merge;
	char *key;

	if (!node_unpack(n, m, "{s:o}", "key", &name))
		return;
	key = canonical_text(name);
	merge = json_pack("{s:s, s:s, s:s}", "type", "merge", "key", key, "client", m->src);
	ask_sloppy_quorum(n, node_defer(n, m), key, merge, finish_read, repair_late);
	free(key);
}

/* Without a quorum the error is indefinite: this node has a hint, so the write will reach the homes all the same. */
static void
finish_write(struct node *, struct request *request, json_t *, json_t *answers)
{
	if (answers != NULL)
		request_reply_type(request, "write_ok");
	else
		request_error(request, ERROR_TIMEOUT, "no other node answers");
}

static void
handle_write(struct node *n, const struct message *m)
{
	/* All siblings of a key must fit into one message. */
	size_t bytes_max = node_state_limit(n, CAPACITY_REQUEST_BYTES) / SIBLINGS_MAX;
	json_auto_t *news = NULL;
	json_t *name, *value, *versions, *merge;
	char *key;

	if (!node_unpack(n, m, "{s:o, s:o}", "key", &name, "value", &value))
		return;
	if (!capacity_admits(n, m, bytes_max))
		return;
	key = canonical_text(name);
	news = new_version(n, m->src, key, value);
	keep_with_hint(n, key, news);
	versions = stored_versions(n, key);
	merge = json_pack("{s:s, s:s, s:O, s:s}", "type", "merge", "key", key, "versions", versions, "client", m->src);
	ask_sloppy_quorum(n, node_defer(n, m), key, merge, finish_write, NULL);
	free(key);
}

/* ---- starting from the disk --------------------------------------------------------- */

/* The disk does not say which homes have acknowledged a hint, so all of them get the versions again. */
static void
load_hint(struct node *n, const char *key)
{
	json_auto_t *no_news = json_array();

	keep_with_hint(n, key, no_news);
}

/* An older store has a table of contexts for each client, and one that counts "writes". They leave the disk. */
static void
load_old_context(struct node *n, const char *client, const char *key, json_t *vector)
{
	if (json_is_object(vector))
		json_object_update(context_of(n, client, key)->vector, vector);
	tables_set(n, client, key, NULL);
}

static void
load_table(struct node *n, const char *table, json_t *values)
{
	const char *key;
	json_t *value;
	void *next;

	json_object_foreach_safe (values, next, key, value) {
		if (strcmp(table, "hints") == 0)
			load_hint(n, key);
		else if (strcmp(table, "versions") == 0)
			clock_advance(n, siblings_time(value)); /* an older store has no clock */
		else if (strcmp(table, "clock") != 0)
			load_old_context(n, table, key, value);
	}
}

static void
load_tables(struct node *n)
{
	struct dynamo *d = node_state(n);
	json_auto_t *tables = json_copy(d->tables.all); /* loading may add tables */
	const char *table;
	json_t *values;

	json_object_foreach (tables, table, values)
		load_table(n, table, values);
}

/* ---- the program -------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct dynamo *d = node_state(n);

	tables_start(n);
	ring_init(&d->ring, node_count(n));
	d->preference_list = memory_zero((size_t)node_count(n) * sizeof(*d->preference_list));
	d->homes = memory_zero((size_t)node_count(n) * sizeof(*d->homes));
	for (int i = 0; i < node_count(n); i++)
		d->homes[i] = (struct home){.id = node_peer(n, i), .lacks = json_object()};
	d->contexts = lru_new(node_limit(n, "context bytes", CONTEXT_BYTES, 512), drop_context, NULL);
	load_tables(n);
	node_every(n, HAND_OFF_MS, hand_off_to_all, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct dynamo *d = node_state(n);

	for (int i = 0; i < node_count(n); i++) {
		json_decref(d->homes[i].lacks);
		json_decref(d->homes[i].sent);
	}
	lru_free(d->contexts);
	free(d->homes);
	free(d->preference_list);
	ring_free(&d->ring);
	tables_stop(n);
}

static json_t *
describe_homes(struct node *n, const char *key)
{
	const int *order = preference_list(n, key);
	json_t *homes = json_array();

	for (int i = 0; i < home_count(n); i++)
		json_array_append_new(homes, shape_node(n, order[i]));
	return homes;
}

static json_t *
describe_key(void *n, const char *key, json_t *versions)
{
	json_t *row =
	    json_pack("{s:o, s:b}", "homes", describe_homes(n, key), "hint", tables_get(n, "hints", key) != NULL);
	json_auto_t *values = json_array();

	for (size_t i = 0; i < json_array_size(versions); i++)
		json_array_append(values, json_array_get(json_array_get(versions, i), 2));
	return shape_add_set(row, "siblings", values);
}

/*
 * The paper's Figure 2: a key, and the nodes in the order in which they follow it. They are spread evenly, because the
 * real ring has too many virtual nodes to draw.
 */
static json_t *
describe_ring(struct node *n, const char *key)
{
	json_t *ring = json_pack("{s+:f}", "key ", key, 0.0);
	const int *order = preference_list(n, key);

	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(ring, node_peer(n, order[i]), json_real((i + 1.0) / (node_count(n) + 1)));
	return json_pack("{s:o, s:o}", "ring", ring, "homes", describe_homes(n, key));
}

static json_t *
describe(struct node *n)
{
	const struct dynamo *d = node_state(n);
	json_t *versions = json_object_get(d->tables.all, "versions"), *row;
	json_t *description = shape_add_keys(json_object(), "versions", versions, SHAPE_ROWS, describe_key, n);
	const char *key, *last = NULL;

	json_object_foreach (json_object_get(description, "versions"), key, row)
		last = key;
	if (last != NULL)
		json_object_set_new(description, "preference_list", describe_ring(n, last));
	return description;
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_write},
    {"merge", handle_merge},
    {"hand_off", handle_hand_off},
    {},
};

const struct program register_dynamo_program = {
    .name = "register-dynamo",
    .summary = "registers that stay available: sloppy quorums, version vectors, hinted hand-off",
    .state_size = sizeof(struct dynamo),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("register-dynamo"),
};
