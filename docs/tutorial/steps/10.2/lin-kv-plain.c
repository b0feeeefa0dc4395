/* Step 10.2: the first server is the leader for ever, and the others forward commands to it. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int ANSWER_TIMEOUT_MS = 900; /* a client gives up after a second */
constexpr int LEADER_ID = 0;

enum operation { READ, WRITE, CAS };

/* What a client asks the store to do. Keys and values are any JSON. */
struct command {
	enum operation operation;
	json_t *key;
	json_t *from;  /* CAS: the value that the key must have */
	json_t *value; /* WRITE and CAS: the new value */
};

struct server {
	/* The state machine: a hash table from the JSON text of each key to its value. */
	json_t *store;
};

/* Returns false if `body` is no command. The command borrows it. */
static bool
decode_command(json_t *body, struct command *c)
{
	const char *type;

	*c = (struct command){};
	if (json_unpack(body, "{s:s, s:o}", "type", &type, "key", &c->key) != 0)
		return false;
	if (strcmp(type, "read") == 0) {
		c->operation = READ;
		return true;
	}
	if (strcmp(type, "write") == 0) {
		c->operation = WRITE;
		return json_unpack(body, "{s:o}", "value", &c->value) == 0;
	}
	if (strcmp(type, "cas") == 0) {
		c->operation = CAS;
		return json_unpack(body, "{s:o, s:o}", "from", &c->from, "to", &c->value) == 0;
	}
	return false;
}

/* Performs a command on the store, and returns the reply. `key` is the text of the command's key. */
static json_t *
perform(json_t *store, const char *key, const struct command *c)
{
	json_t *current = json_object_get(store, key);

	if (c->operation == WRITE) {
		json_object_set(store, key, c->value);
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (current == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
	if (c->operation == READ)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", current);
	if (!json_equal(current, c->from))
		return node_error_body(ERROR_PRECONDITION_FAILED, "the key has another value");
	json_object_set(store, key, c->value);
	return json_pack("{s:s}", "type", "cas_ok");
}

static void
answer_from_store(struct node *n, const struct message *m, const struct command *command)
{
	const struct server *s = node_state(n);
	char *key = json_dumps(command->key, JSON_ENCODE_ANY | JSON_SORT_KEYS);

	node_reply(n, m, perform(s->store, key, command));
	free(key);
}

/* Without an answer nobody knows whether the leader has the command. So it must not be sent again. */
static void
relay_reply(struct node *, const struct message *reply, void *client)
{
	if (reply == NULL)
		request_error(client, ERROR_TIMEOUT, "no answer from the leader");
	else
		request_reply(client, json_incref(reply->body));
}

static void
handle_command(struct node *n, const struct message *m)
{
	struct command command;

	if (!decode_command(m->body, &command))
		node_error(n, m, ERROR_MALFORMED_REQUEST, "a member of the request is missing");
	else if (node_index(n) == LEADER_ID)
		answer_from_store(n, m, &command);
	else
		node_rpc(n, node_peer(n, LEADER_ID), json_copy(m->body), ANSWER_TIMEOUT_MS, relay_reply,
		    node_defer(n, m), NULL);
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->store = json_object();
}

static void
stop(struct node *n)
{
	struct server *s = node_state(n);

	json_decref(s->store);
}

/* The state as `eddy play` and the pictures of the chapter show it. */
static json_t *
describe(struct node *n)
{
	const struct server *s = node_state(n);

	return json_pack(
	    "{s:s, s:o}", "role", node_index(n) == LEADER_ID ? "leader" : "follower", "store", json_copy(s->store));
}

static const struct route routes[] = {
    {"read", handle_command},
    {"write", handle_command},
    {"cas", handle_command},
    {},
};

const struct program lin_kv_plain_program = {
    .name = "lin-kv-plain",
    .state_size = sizeof(struct server),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
};
