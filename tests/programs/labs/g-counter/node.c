/*
 * The reference of the lab g-counter. Each node has a count, which it keeps on its disk and under its own name in
 * seq-kv, and gossips. A request is answered when seq-kv has done its part, or after PATIENCE_MS.
 */
#include "../perform.h"
#include "kv.h"

#define PATIENCE_MS 1000
#define GOSSIP_MS   500

enum { BUG_PLAIN_READ = 2, BUG_SAME_MARK = 3, BUG_NO_GOSSIP = 5, BUG_NO_DISK = 6, BUG_DISK_AFTER_SERVICE = 7 };

struct counter {
	int64_t bug;
	json_int_t counts[PEERS_MAX];
};

static void
merge(struct node *n, int peer, json_int_t count)
{
	struct counter *c = node_state(n);

	c->counts[peer] = MAX(c->counts[peer], count);
}

static void
store(struct node *n)
{
	struct counter *c = node_state(n);

	if (!bug(n, BUG_NO_DISK))
		node_rewrite(n, json_pack("[I]", c->counts[node_index(n)]));
}

static int64_t
time_left(struct node *n, int64_t deadline)
{
	return MAX(deadline - node_now_ms(n), 1);
}

/* Reads a node's count from seq-kv, where none means 0. Returns false if there is no answer. */
static bool
fetch(struct node *n, int peer, int64_t deadline, json_int_t *count)
{
	json_auto_t *key = json_string(node_peer(n, peer)), *value = NULL;
	int result = task_kv_read(n, SEQ_KV, key, time_left(n, deadline), &value);

	*count = json_integer_value(value);
	return result == KV_OK || result == ERROR_KEY_DOES_NOT_EXIST;
}

/* Raises this node's count in seq-kv. A plain write would not do, since an earlier one may arrive after it. */
static bool
publish(struct node *n, json_int_t count, int64_t deadline)
{
	json_int_t found;

	while (node_now_ms(n) < deadline && fetch(n, node_index(n), deadline, &found)) {
		json_auto_t *key = json_string(node_id(n)), *from = json_integer(found), *to = json_integer(count);
		int result =
		    found >= count ? KV_OK : task_kv_cas(n, SEQ_KV, key, from, to, true, time_left(n, deadline));

		if (result != ERROR_PRECONDITION_FAILED)
			return result == KV_OK;
	}
	return false;
}

static void
add(struct node *n, json_int_t delta, int64_t deadline)
{
	struct counter *c = node_state(n);

	c->counts[node_index(n)] += delta;
	if (!bug(n, BUG_DISK_AFTER_SERVICE))
		store(n);
	if (publish(n, c->counts[node_index(n)], deadline) && bug(n, BUG_DISK_AFTER_SERVICE))
		store(n);
}

/* After a change of its own, seq-kv shows a node nothing older. */
static bool
catch_up(struct node *n, int64_t deadline)
{
	json_auto_t *key = json_pack("[s, s]", "mark", node_id(n));
	json_auto_t *mark = json_integer(bug(n, BUG_SAME_MARK) ? 1 : (json_int_t)node_random(n, INT64_MAX));

	return bug(n, BUG_PLAIN_READ) || task_kv_write(n, SEQ_KV, key, mark, time_left(n, deadline)) == KV_OK;
}

static json_int_t
total(struct node *n, int64_t deadline)
{
	const struct counter *c = node_state(n);
	bool answers = catch_up(n, deadline);
	json_int_t sum = 0, count;

	for (int i = 0; answers && i < node_count(n); i++)
		if (i != node_index(n) && (answers = fetch(n, i, deadline, &count)))
			merge(n, i, count);
	for (int i = 0; i < node_count(n); i++)
		sum += c->counts[i];
	return sum;
}

static json_t *
perform(struct node *n, json_t *request)
{
	int64_t deadline = node_now_ms(n) + PATIENCE_MS;

	if (json_object_get(request, "delta") == NULL)
		return json_pack("{s:s, s:I}", "type", "read_ok", "value", total(n, deadline));
	add(n, member(request, "delta"), deadline);
	return json_pack("{s:s}", "type", "add_ok");
}

static void
gossip(struct node *n, void *arg)
{
	const struct counter *c = arg;
	json_t *counts = json_array();

	for (int i = 0; i < node_count(n); i++)
		json_array_append_new(counts, json_integer(c->counts[i]));
	tell_all(n, json_pack("{s:s, s:o}", "type", "gossip", "counts", counts));
}

static void
handle_gossip(struct node *n, const struct message *m)
{
	for (int i = 0; i < node_count(n); i++)
		merge(n, i, item(json_object_get(m->body, "counts"), (size_t)i));
}

static void
start(struct node *n)
{
	merge(n, node_index(n), json_integer_value(node_next_record(n)));
	if (!bug(n, BUG_PLAIN_READ) && !bug(n, BUG_NO_GOSSIP))
		node_every(n, GOSSIP_MS, gossip, node_state(n), NULL);
}

static const struct route routes[] = {
    {"add", handle_in_task}, {"read", handle_in_task}, {"gossip", handle_gossip}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct counter), .start = start};
