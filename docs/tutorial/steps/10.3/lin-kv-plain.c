/* Step 10.3: a follower that hears no heartbeat makes itself the leader. */
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int HEARTBEAT_MS = 200;
constexpr int ELECTION_TIMEOUT_MS = 1000;
constexpr int ANSWER_TIMEOUT_MS = 900; /* a client gives up after a second */

constexpr int NOBODY = -1; /* in place of a server's index */

enum operation { READ, WRITE, CAS };

/* What a client asks the store to do. Keys and values are any JSON. */
struct command {
	enum operation operation;
	json_t *key;
	json_t *from;  /* CAS: the value that the key must have */
	json_t *value; /* WRITE and CAS: the new value */
};

enum role { FOLLOWER, LEADER };

struct server {
	enum role role;
	int leader_id; /* or NOBODY */
	uint64_t election_timer;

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

static void start_election(struct node *, void *);

static void
reset_election_timer(struct node *n)
{
	struct server *s = node_state(n);

	node_cancel(n, s->election_timer);
	s->election_timer = node_after(n, ELECTION_TIMEOUT_MS, start_election, NULL, NULL);
}

/* Returns the index of the server that has sent a message, or NOBODY if it is not from another server. */
static int
sender_of(const struct node *n, const struct message *m)
{
	int sender = node_find(n, m->src);

	return sender == node_index(n) ? NOBODY : sender;
}

static void
send_heartbeats(struct node *n)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s}", "type", "heartbeat"));
}

/* Heartbeats keep followers from starting elections (5.2). */
static void
heartbeat(struct node *n, void *)
{
	const struct server *s = node_state(n);

	if (s->role == LEADER)
		send_heartbeats(n);
}

static void
become_leader(struct node *n)
{
	struct server *s = node_state(n);

	s->role = LEADER;
	s->leader_id = node_index(n);
	node_cancel(n, s->election_timer);
	send_heartbeats(n);
}

/* The election timer has run out. So far the server asks nobody. */
static void
start_election(struct node *n, void *)
{
	become_leader(n);
}

static void
handle_heartbeat(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int leader = sender_of(n, m);

	if (leader == NOBODY || s->role == LEADER)
		return;
	s->leader_id = leader;
	reset_election_timer(n);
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

/*
 * In the paper a follower sends the client to the leader. Maelstrom's clients stay
 * with their node, so the follower forwards the command. The next server does not
 * forward it again, or it could go round in a circle.
 */
static void
handle_command(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	struct command command;

	if (!decode_command(m->body, &command))
		node_error(n, m, ERROR_MALFORMED_REQUEST, "a member of the request is missing");
	else if (s->role == LEADER)
		answer_from_store(n, m, &command);
	else if (s->leader_id != NOBODY && is_client(m->src))
		node_rpc(n, node_peer(n, s->leader_id), json_copy(m->body), ANSWER_TIMEOUT_MS, relay_reply,
		    node_defer(n, m), NULL);
	else
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "this server is not the leader");
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->role = FOLLOWER;
	s->leader_id = NOBODY;
	s->store = json_object();
	reset_election_timer(n);
	node_every(n, HEARTBEAT_MS, heartbeat, NULL, NULL);
	if (node_index(n) == 0)
		become_leader(n);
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

	return json_pack("{s:s, s:o}", "role", s->role == LEADER ? "leader" : "follower", "store", json_copy(s->store));
}

static const struct route routes[] = {
    {"read", handle_command},
    {"write", handle_command},
    {"cas", handle_command},
    {"heartbeat", handle_heartbeat},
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
