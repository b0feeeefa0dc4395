/* A naive store: after a change, nodes send away the keys that they have lost. README.md shows how it fails. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

#define MOVE_MS 500 /* surely enough for the keys to arrive */

static json_t *members; /* their names */
static json_t *values;  /* by key */

static const char *
owner(int key)
{
	return json_string_value(json_array_get(members, (size_t)key % json_array_size(members)));
}

static void
handle_members(struct node *n, const struct message *m)
{
	const char *name;
	json_t *value;
	void *next;

	json_array_clear(members);
	json_array_extend(members, json_object_get(m->body, "members"));
	json_object_foreach_safe (values, next, name, value) {
		int key = (int)strtol(name, NULL, 10);

		if (strcmp(owner(key), node_id(n)) == 0)
			continue;
		node_send(n, owner(key), json_pack("{s:s, s:i, s:O}", "type", "take", "key", key, "value", value));
		json_object_del(values, name);
	}
}

static bool
is_member(const char *id)
{
	for (size_t i = 0; i < json_array_size(members); i++)
		if (strcmp(json_string_value(json_array_get(members, i)), id) == 0)
			return true;
	return false;
}

static void
added(struct node *, void *request)
{
	request_reply_type(request, "add_member_ok");
}

static void
removed(struct node *, void *request)
{
	request_reply_type(request, "remove_member_ok");
}

static void
handle_change(struct node *n, const struct message *m)
{
	bool joins = strcmp(m->type, "add_member") == 0;
	json_auto_t *wanted = json_array();
	const char *id;

	if (!node_unpack(n, m, "{s:s}", "node_id", &id))
		return;
	for (int i = 1; i < node_count(n); i++)
		if (i == node_find(n, id) ? joins : is_member(node_peer(n, i)))
			json_array_append_new(wanted, json_string(node_peer(n, i)));
	if (json_array_size(wanted) == 0 || node_find(n, id) == 0) {
		node_reply(n, m, json_pack("{s:s, s:i}", "type", "error", "code", 22));
		return;
	}
	for (int i = 0; i < node_count(n); i++)
		node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "members", "members", wanted));
	node_after(n, MOVE_MS, joins ? added : removed, node_defer(n, m), NULL);
}

static int
key_of(const struct message *m)
{
	return (int)json_integer_value(json_object_get(m->body, "key"));
}

/* Returns the body of the reply. It treats a take like a write. */
static json_t *
execute(const struct message *m)
{
	json_t *value = json_object_get(m->body, "value");
	char key[32];

	snprintf(key, sizeof(key), "%d", key_of(m));
	if (value != NULL) {
		json_object_set(values, key, value);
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
handle_take(struct node *, const struct message *m)
{
	json_decref(execute(m));
}

static void
pass_back(struct node *, const struct message *reply, void *request)
{
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "the owner did not answer in time");
	else
		request_reply(request, json_copy(reply->body));
}

static void
handle_operation(struct node *n, const struct message *m)
{
	if (strcmp(owner(key_of(m)), node_id(n)) == 0)
		node_reply(n, m, execute(m));
	else
		node_rpc(n, owner(key_of(m)), json_copy(m->body), 1000, pass_back, node_defer(n, m), NULL);
}

static void
start(struct node *n)
{
	values = node_keep(n, json_object());
	members = node_keep(n, json_array());
	for (int i = 1; i < node_count(n); i++)
		json_array_append_new(members, json_string(node_peer(n, i)));
}

static const struct route routes[] = {
    {"members", handle_members},
    {"take", handle_take},
    {"add_member", handle_change},
    {"remove_member", handle_change},
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive store", .start = start, .routes = routes};
