/* Step 10.7: random time-outs. The election is complete, but a new leader starts without the old one's store. */
#include <assert.h>
#include <err.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int HEARTBEAT_MS = 200;
constexpr int ELECTION_TIMEOUT_MS = 1000; /* each time-out is drawn from this to twice as much */
constexpr int ANSWER_TIMEOUT_MS = 900;    /* a client gives up after a second */

constexpr int NOBODY = -1; /* in place of a server's index */

enum operation { READ, WRITE, CAS };

/* What a client asks the store to do. Keys and values are any JSON. */
struct command {
	enum operation operation;
	json_t *key;
	json_t *from;  /* CAS: the value that the key must have */
	json_t *value; /* WRITE and CAS: the new value */
};

enum role { FOLLOWER, CANDIDATE, LEADER };

/* What a candidate or leader knows of a server. */
struct peer {
	bool vote_granted; /* in the current election */
};

struct server {
	json_int_t current_term;
	int voted_for; /* in current_term, or NOBODY */
	enum role role;
	int leader_id;      /* in current_term, or NOBODY */
	struct peer *peers; /* by the index of the node, this one included */
	uint64_t election_timer;

	/* The state machine: a hash table from the JSON text of each key to its value. */
	json_t *store;
};

static bool
is_majority(const struct node *n, int servers)
{
	return servers > node_count(n) / 2;
}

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

/* Random time-outs make it likely that one server asks for votes well before the others (5.2). */
static void
reset_election_timer(struct node *n)
{
	struct server *s = node_state(n);
	int64_t timeout_ms = ELECTION_TIMEOUT_MS + (int64_t)node_random(n, ELECTION_TIMEOUT_MS);

	node_cancel(n, s->election_timer);
	s->election_timer = node_after(n, timeout_ms, start_election, NULL, NULL);
}

/* A server that sees a later term in any message takes it up and becomes a follower (5.1). */
static void
update_term(struct node *n, json_int_t term)
{
	struct server *s = node_state(n);

	if (term <= s->current_term)
		return;
	if (s->role == LEADER)
		reset_election_timer(n); /* a leader has none running */
	s->current_term = term;
	s->voted_for = NOBODY;
	s->role = FOLLOWER;
	s->leader_id = NOBODY;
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
	const struct server *s = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(
			    n, node_peer(n, i), json_pack("{s:s, s:I}", "type", "heartbeat", "term", s->current_term));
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

	assert(s->role == CANDIDATE && s->voted_for == node_index(n));
	s->role = LEADER;
	s->leader_id = node_index(n);
	node_log(n, LOG_LEVEL_INFO, "@claim leader of term %lld = %s", s->current_term, node_id(n));
	node_cancel(n, s->election_timer);
	send_heartbeats(n);
}

static void
count_vote(struct node *n, int voter)
{
	struct server *s = node_state(n);
	int votes = 0;

	assert(s->role == CANDIDATE);
	s->peers[voter].vote_granted = true;
	for (int i = 0; i < node_count(n); i++)
		if (s->peers[i].vote_granted)
			votes++;
	if (is_majority(n, votes))
		become_leader(n);
}

static void
send_request_vote(struct node *n, int voter)
{
	const struct server *s = node_state(n);

	node_send(n, node_peer(n, voter), json_pack("{s:s, s:I}", "type", "request_vote", "term", s->current_term));
}

/* The election timer has run out: a follower has heard of no leader, or an election had no winner (5.2). */
static void
start_election(struct node *n, void *)
{
	struct server *s = node_state(n);
	int me = node_index(n);

	assert(s->role != LEADER);
	s->current_term++;
	s->voted_for = me;
	s->role = CANDIDATE;
	s->leader_id = NOBODY;
	reset_election_timer(n);
	for (int i = 0; i < node_count(n); i++) {
		s->peers[i].vote_granted = false;
		if (i != me)
			send_request_vote(n, i);
	}
	count_vote(n, me);
}

static void
handle_request_vote_result(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	int voter = sender_of(n, m);
	json_int_t term;
	int vote_granted;

	if (voter == NOBODY)
		return;
	if (!node_unpack(n, m, "{s:I, s:b}", "term", &term, "vote_granted", &vote_granted))
		return;
	update_term(n, term);
	if (s->role == CANDIDATE && term == s->current_term && vote_granted)
		count_vote(n, voter);
}

static void
handle_request_vote(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int candidate = sender_of(n, m);
	json_int_t term;
	bool may_vote, vote_granted;

	if (candidate == NOBODY)
		return;
	if (!node_unpack(n, m, "{s:I}", "term", &term))
		return;
	update_term(n, term);

	may_vote = s->voted_for == NOBODY || s->voted_for == candidate;
	vote_granted = term == s->current_term && may_vote;
	if (vote_granted) {
		s->voted_for = candidate;
		reset_election_timer(n);
	}
	node_send(n, m->src,
	    json_pack("{s:s, s:I, s:b}", "type", "request_vote_result", "term", s->current_term, "vote_granted",
		vote_granted));
}

static void
handle_heartbeat(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int leader = sender_of(n, m);
	json_int_t term;

	if (leader == NOBODY || !node_unpack(n, m, "{s:I}", "term", &term))
		return;
	update_term(n, term);
	if (term < s->current_term)
		return;

	/* The sender leads this term, so a candidate gives up (5.2). */
	s->role = FOLLOWER;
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

/* A server starts as a follower with an empty store. */
static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->voted_for = NOBODY;
	s->role = FOLLOWER;
	s->leader_id = NOBODY;
	s->store = json_object();
	s->peers = calloc((size_t)node_count(n), sizeof(*s->peers));
	if (s->peers == NULL)
		errx(1, "out of memory");

	reset_election_timer(n);
	node_every(n, HEARTBEAT_MS, heartbeat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct server *s = node_state(n);

	free(s->peers);
	json_decref(s->store);
}

/* The state as `eddy play` and the pictures of the chapter show it. */
static json_t *
describe(struct node *n)
{
	static const char *const roles[] = {[FOLLOWER] = "follower", [CANDIDATE] = "candidate", [LEADER] = "leader"};
	const struct server *s = node_state(n);
	const char *voted_for = s->voted_for == NOBODY ? "nobody" : node_peer(n, s->voted_for);

	return json_pack("{s:s, s:I, s:s, s:o}", "role", roles[s->role], "current_term", s->current_term, "voted_for",
	    voted_for, "store", json_copy(s->store));
}

static const struct route routes[] = {
    {"read", handle_command},
    {"write", handle_command},
    {"cas", handle_command},
    {"request_vote", handle_request_vote},
    {"request_vote_result", handle_request_vote_result},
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
