/*
 * A right node for all six workloads of the Gossip Glomers. It draws from the seed whatever they leave open, so a rule
 * that demands more than its task does fails it sooner or later.
 *
 * Each change is an event. A node applies its own at once, and sends them in order to every other node.
 */
#include <stdio.h>
#include <string.h>

#include "node.h"

#define ABORTS_TXNS        false /* the challenges demand total availability, but the workload does not */
#define FORWARD_TIMEOUT_MS 3000

static const struct retry until_acknowledged = {.initial_ms = 500, .cap_ms = 500};

struct choices {
	int pace_ms, batch; /* of the gossip */
	int reply_ms;       /* the most that an echo waits */
	int poll_size, gap; /* the most messages of a key in a poll, and unused offsets before a message */
	int abort_percent;
	int no_commit; /* what it lists for a key without a commit; 1: nothing */
	bool lists_empty_logs, reads_backwards, has_text_ids;
};

struct peer {
	int index;
	size_t sent, received; /* events */
	bool waiting;
};

struct state {
	struct choices free;
	struct peer *peers;
	json_t *events;    /* of this node */
	json_t *values;    /* of the broadcast; NULL in the other workloads */
	json_t *logs;      /* from each key to its pairs [offset, message] */
	json_t *committed; /* from each key to an offset */
	json_t *versions;  /* from each key to [timestamp, value] */
	json_int_t sum, ids, clock;
};

static json_int_t
number_in(json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

static json_int_t
first_of(json_t *pair)
{
	return json_integer_value(json_array_get(pair, 0));
}

/* Returns whether it has rejected the request. */
static bool
aborts(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);

	if ((int)node_random(n, 100) >= s->free.abort_percent)
		return false;
	node_error(n, m, ERROR_TXN_CONFLICT, "not this time");
	return true;
}

/* ---- events ------------------------------------------------------------------- */

static void
apply(struct state *s, json_t *event)
{
	const char *key;
	json_t *item;

	s->sum += number_in(event, "delta");
	if ((item = json_object_get(event, "message")) != NULL)
		json_array_insert(s->values, s->free.reads_backwards ? 0 : json_array_size(s->values), item);
	json_object_foreach (json_object_get(event, "appends"), key, item) {
		if (json_object_get(s->logs, key) == NULL)
			json_object_set_new(s->logs, key, json_array());
		json_array_append(json_object_get(s->logs, key), item);
	}
	json_object_foreach (json_object_get(event, "offsets"), key, item)
		if (json_integer_value(item) >= number_in(s->committed, key))
			json_object_set(s->committed, key, item);
	json_object_foreach (json_object_get(event, "writes"), key, item) {
		if (first_of(item) > first_of(json_object_get(s->versions, key)))
			json_object_set(s->versions, key, item);
		if (first_of(item) > s->clock)
			s->clock = first_of(item);
	}
}

/* Steals the value. */
static void
publish(struct node *n, const char *what, json_t *value)
{
	struct state *s = node_state(n);
	json_t *event = json_pack("{s:o}", what, value);

	apply(s, event);
	json_array_append_new(s->events, event);
}

static void send_batch(struct node *, struct peer *);

/* Jepsen's final reads set a deadline, so a backlog goes out at once. Only registers may take their time. */
static void
on_acknowledged(struct node *n, const struct message *reply, void *arg)
{
	const struct state *s = node_state(n);
	struct peer *peer = arg;

	(void)reply;
	peer->waiting = false;
	if (s->clock == 0 && json_array_size(s->events) - peer->sent >= (size_t)s->free.batch)
		send_batch(n, peer);
}

static void
send_batch(struct node *n, struct peer *peer)
{
	const struct state *s = node_state(n);
	const size_t from = peer->sent, most = (size_t)(s->clock == 0 ? s->free.batch : s->free.batch / 10);
	json_t *events = json_array();

	while (peer->sent < json_array_size(s->events) && peer->sent - from < most)
		json_array_append(events, json_array_get(s->events, peer->sent++));
	peer->waiting = true;
	node_rpc_retry(n, node_peer(n, peer->index),
	    json_pack("{s:s, s:I, s:o}", "type", "events", "from", (json_int_t)from, "events", events),
	    &until_acknowledged, on_acknowledged, peer, NULL);
}

static void
gossip(struct node *n, void *unused)
{
	const struct state *s = node_state(n);

	(void)unused;
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && !s->peers[i].waiting && s->peers[i].sent < json_array_size(s->events))
			send_batch(n, &s->peers[i]);
}

static void
handle_events(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	struct peer *peer = &s->peers[node_find(n, m->src)];
	json_t *events = json_object_get(m->body, "events"), *event;
	size_t i;

	if ((size_t)number_in(m->body, "from") == peer->received) {
		json_array_foreach (events, i, event)
			apply(s, event);
		peer->received += json_array_size(events);
	}
	node_reply_type(n, m, "events_ok");
}

/* ---- echo, ids, broadcast and counter ----------------------------------------- */

static void
send_echo(struct node *n, void *reply)
{
	node_send(n, json_string_value(json_array_get(reply, 0)), json_incref(json_array_get(reply, 1)));
}

static void
handle_echo(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	json_t *reply = json_pack("[s, {s:s, s:I, s:O}]", m->src, "type", "echo_ok", "in_reply_to",
	    (json_int_t)m->msg_id, "echo", json_object_get(m->body, "echo"));

	node_after(n, (int64_t)node_random(n, (uint64_t)s->free.reply_ms), send_echo, node_keep(n, reply), NULL);
}

static void
handle_generate(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	const json_int_t id = ++s->ids * (s->free.gap + 1) * node_count(n) + node_index(n);

	node_reply(n, m,
	    json_pack("{s:s, s:o}", "type", "generate_ok", "id",
		s->free.has_text_ids ? json_sprintf("id %lld", (long long)id) : json_integer(-id)));
}

static void
handle_topology(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);

	if (s->values == NULL)
		s->values = node_keep(n, json_array());
	node_reply_type(n, m, "topology_ok");
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	publish(n, "message", json_incref(json_object_get(m->body, "message")));
	node_reply_type(n, m, "broadcast_ok");
}

static void
handle_add(struct node *n, const struct message *m)
{
	if (aborts(n, m))
		return;
	publish(n, "delta", json_incref(json_object_get(m->body, "delta")));
	node_reply_type(n, m, "add_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);

	if (s->values != NULL)
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "messages", s->values));
	else
		node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", s->sum));
}

/* ---- logs, which the first node numbers --------------------------------------- */

static void
relay_reply(struct node *n, const struct message *reply, void *request)
{
	(void)n;
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "the first node did not answer");
	else
		request_reply(request, json_copy(reply->body));
}

static void
handle_send(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	const char *key = json_string_value(json_object_get(m->body, "key"));
	json_t *log = json_object_get(s->logs, key);
	json_int_t offset = log != NULL ? first_of(json_array_get(log, json_array_size(log) - 1)) + 1 : 0;

	if (node_index(n) != 0) {
		node_rpc(
		    n, node_peer(n, 0), json_copy(m->body), FORWARD_TIMEOUT_MS, relay_reply, node_defer(n, m), NULL);
	} else if (!aborts(n, m)) {
		offset += (json_int_t)node_random(n, (uint64_t)s->free.gap + 1);
		publish(n, "appends", json_pack("{s:[I, O]}", key, offset, json_object_get(m->body, "msg")));
		node_reply(n, m, json_pack("{s:s, s:I}", "type", "send_ok", "offset", offset));
	}
}

static void
handle_poll(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	json_t *logs = json_object(), *from, *pair;
	const char *key;
	size_t i;

	json_object_foreach (json_object_get(m->body, "offsets"), key, from) {
		json_t *log = json_object_get(s->logs, key), *pairs = json_array();

		json_array_foreach (log, i, pair)
			if (first_of(pair) >= json_integer_value(from) &&
			    (int)json_array_size(pairs) < s->free.poll_size)
				json_array_append(pairs, pair);
		if (json_array_size(pairs) > 0 || s->free.lists_empty_logs)
			json_object_set(logs, key, pairs);
		json_decref(pairs);
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "poll_ok", "msgs", logs));
}

static void
handle_commit(struct node *n, const struct message *m)
{
	publish(n, "offsets", json_incref(json_object_get(m->body, "offsets")));
	node_reply_type(n, m, "commit_offsets_ok");
}

static void
handle_list(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	json_t *offsets = json_object(), *key;
	size_t i;

	json_array_foreach (json_object_get(m->body, "keys"), i, key) {
		json_t *offset = json_object_get(s->committed, json_string_value(key));

		if (offset != NULL)
			json_object_set(offsets, json_string_value(key), offset);
		else if (s->free.no_commit <= 0)
			json_object_set_new(offsets, json_string_value(key), json_integer(s->free.no_commit));
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "list_committed_offsets_ok", "offsets", offsets));
}

/* ---- registers, in which the later write wins --------------------------------- */

static void
handle_txn(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	const json_int_t time = (s->clock / node_count(n) + 1) * node_count(n) + node_index(n);
	json_t *txn, *writes, *part;
	size_t i;

	if (ABORTS_TXNS && aborts(n, m))
		return;
	txn = json_deep_copy(json_object_get(m->body, "txn"));
	writes = json_object();
	json_array_foreach (txn, i, part) {
		json_t *version;
		char key[32];

		snprintf(key, sizeof(key), "%lld", (long long)json_integer_value(json_array_get(part, 1)));
		version = json_object_get(json_object_get(writes, key) != NULL ? writes : s->versions, key);
		if (strcmp(json_string_value(json_array_get(part, 0)), "w") == 0)
			json_object_set_new(writes, key, json_pack("[I, O]", time, json_array_get(part, 2)));
		else if (version != NULL)
			json_array_set(part, 2, json_array_get(version, 1));
	}
	publish(n, "writes", writes);
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "txn_ok", "txn", txn));
}

/* ---- the program -------------------------------------------------------------- */

static int
one_of(struct node *n, int first, int second, int third)
{
	const int all[] = {first, second, third};

	return all[node_random(n, 3)];
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->free.pace_ms = one_of(n, 50, 500, 2000);
	s->free.batch = one_of(n, 50, 200, 10000);
	s->free.reply_ms = one_of(n, 1, 50, 1000);
	s->free.poll_size = one_of(n, 1, 3, 1000);
	s->free.gap = one_of(n, 0, 1, 100);
	s->free.abort_percent = one_of(n, 0, 2, 10);
	s->free.no_commit = one_of(n, -1, 0, 1);
	s->free.lists_empty_logs = node_random(n, 2) == 0;
	s->free.reads_backwards = node_random(n, 2) == 0;
	s->free.has_text_ids = node_count(n) % 2 == 0; /* Jepsen sorts the ids, so all are of one type */
	s->events = node_keep(n, json_array());
	s->logs = node_keep(n, json_object());
	s->committed = node_keep(n, json_object());
	s->versions = node_keep(n, json_object());
	s->peers = node_array(n, sizeof(*s->peers));
	for (int i = 0; i < node_count(n); i++)
		s->peers[i].index = i;
	node_every(n, s->free.pace_ms, gossip, NULL, NULL);
}

static const struct route routes[] = {
    {"events", handle_events},
    {"echo", handle_echo},
    {"generate", handle_generate},
    {"topology", handle_topology},
    {"broadcast", handle_broadcast},
    {"add", handle_add},
    {"read", handle_read},
    {"send", handle_send},
    {"poll", handle_poll},
    {"commit_offsets", handle_commit},
    {"list_committed_offsets", handle_list},
    {"txn", handle_txn},
    {NULL, NULL},
};

const struct program free_program = {
    .name = "free",
    .summary = "the six workloads, with all free choices drawn from the seed",
    .state_size = sizeof(struct state),
    .start = start,
    .routes = routes,
};
