/* A naive store: the first living node leads, and copies its values to the others. README.md shows how it fails. */
#include <stdio.h>
#include <string.h>

#include "node.h"

#define BEAT_MS 500
#define DEAD_MS 1200

static json_t *values; /* by key */
static int64_t *heard; /* when each node's last heartbeat came */

static int
leader(struct node *n)
{
	int i = 0;

	while (i != node_index(n) && node_now_ms(n) - heard[i] >= DEAD_MS)
		i++;
	return i;
}

static void
beat(struct node *n, void *arg)
{
	for (int i = 0; i < node_count(n); i++)
		if (leader(n) == node_index(n) && i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "heartbeat", "values", values));
	node_after(n, BEAT_MS, beat, arg, NULL);
}

static void
handle_heartbeat(struct node *n, const struct message *m)
{
	int sender = node_find(n, m->src);

	heard[sender] = node_now_ms(n);
	if (leader(n) == sender)
		json_object_update(values, json_object_get(m->body, "values"));
}

/* Returns the body of the reply. */
static json_t *
execute(const struct message *m)
{
	json_t *value;
	char key[32];

	snprintf(key, sizeof(key), "%lld", (long long)json_integer_value(json_object_get(m->body, "key")));
	if (strcmp(m->type, "write") == 0) {
		json_object_set(values, key, json_object_get(m->body, "value"));
		return json_pack("{s:s}", "type", "write_ok");
	}
	if ((value = json_object_get(values, key)) == NULL)
		return json_pack("{s:s, s:i}", "type", "error", "code", 20);
	if (strcmp(m->type, "read") == 0)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", value);
	if (!json_equal(value, json_object_get(m->body, "from")))
		return json_pack("{s:s, s:i}", "type", "error", "code", 22);
	json_object_set(values, key, json_object_get(m->body, "to"));
	return json_pack("{s:s}", "type", "cas_ok");
}

static void
pass_back(struct node *, const struct message *reply, void *request)
{
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "the leader did not answer in time");
	else
		request_reply(request, json_copy(reply->body));
}

static void
handle_operation(struct node *n, const struct message *m)
{
	if (leader(n) == node_index(n))
		node_reply(n, m, execute(m));
	else
		node_rpc(n, node_peer(n, leader(n)), json_copy(m->body), 1000, pass_back, node_defer(n, m), NULL);
}

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
	heard = node_array(n, sizeof(*heard));
	for (int i = 0; i < node_count(n); i++)
		heard[i] = node_now_ms(n);
	beat(n, NULL);
}

static const struct route routes[] = {
    {"heartbeat", handle_heartbeat},
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive store", .start = start, .routes = routes};
