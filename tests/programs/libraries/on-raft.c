/* Correct registers on raft.h. tests/scripts/more/languages/libraries.sh plants mistakes in a copy. */
#include <stdio.h>
#include <string.h>

#include "raft.h"

struct registers {
	struct raft *raft;
	json_t *values;
};

static json_t *
read_value(json_t *values, const char *key)
{
	json_t *value = json_object_get(values, key);

	if (value == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
	return json_pack("{s:s, s:O}", "type", "read_ok", "value", value);
}

static json_t *
compare_and_set(json_t *values, const char *key, json_t *from, json_t *to)
{
	if (json_object_get(values, key) == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
	if (!json_equal(json_object_get(values, key), from))
		return node_error_body(ERROR_PRECONDITION_FAILED, "another value");
	json_object_set(values, key, to);
	return json_pack("{s:s}", "type", "cas_ok");
}

static json_t *
apply(struct node *n, json_t *command)
{
	struct registers *r = node_state(n);
	const char *type = json_string_value(json_object_get(command, "type"));
	char key[24];

	snprintf(key, sizeof(key), "%lld", json_integer_value(json_object_get(command, "key")));
	if (strcmp(type, "read") == 0)
		return read_value(r->values, key);
	if (strcmp(type, "cas") == 0)
		return compare_and_set(
		    r->values, key, json_object_get(command, "from"), json_object_get(command, "to"));
	json_object_set(r->values, key, json_object_get(command, "value"));
	return json_pack("{s:s}", "type", "write_ok");
}

static json_t *
snapshot(struct node *n)
{
	struct registers *r = node_state(n);

	return json_deep_copy(r->values);
}

static bool
restore(struct node *n, json_t *values)
{
	struct registers *r = node_state(n);

	json_decref(r->values);
	r->values = json_deep_copy(values);
	return true;
}

static void
handle_client(struct node *n, const struct message *m)
{
	struct registers *r = node_state(n);

	raft_propose(r->raft, node_defer(n, m), json_copy(m->body));
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct registers *r = node_state(n);

	raft_receive(r->raft, m);
}

static void
start(struct node *n)
{
	static const struct raft_machine machine = {apply, apply, snapshot, restore};
	struct registers *r = node_state(n);

	r->values = json_object();
	r->raft = raft_new(n, &machine, &(struct raft_options){});
}

static void
stop(struct node *n)
{
	struct registers *r = node_state(n);

	raft_free(r->raft);
	json_decref(r->values);
}

static const struct route routes[] = {
    {"read", handle_client}, {"write", handle_client}, {"cas", handle_client}, RAFT_ROUTES(handle_raft), {}};

const struct program on_raft_program = {.name = "on-raft",
    .summary = "registers",
    .state_size = sizeof(struct registers),
    .start = start,
    .stop = stop,
    .routes = routes};
