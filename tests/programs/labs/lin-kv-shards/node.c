/*
 * The reference of the lab lin-kv-shards. The controller moves each shard in three steps: freeze, install, drop. A
 * group of one writes its whole state anew with each command, and a group of three uses raft.h. A node learns its epoch
 * from the controller after each start, and takes part in its group only from then on.
 */
#include "../planted.h"
#include "raft.h"
#include "task.h"

#define MISTAKE "" /* the name of one to plant, besides that of --bug */

#define SHARDS      12
#define POLL_MS     200
#define CALL_MS     300
#define AGAIN_MS    50
#define PATIENCE_MS 900

enum {
	BUG_ONE_GROUP = 1,
	BUG_ACKNOWLEDGES_AT_ONCE = 2,
	BUG_PERFORMS_STALE = 3,
	BUG_ABANDONS_MOVES = 4,
	BUG_KEEPS_SHARDS = 5,
	BUG_GROUP_STOPS = 6,
	BUG_GROUPS_OF_ONE = 7,
	BUG_FREEZES_ALONE = 8,
	BUG_SESSIONS_STAY = 9,
};

struct server {
	int64_t bug;
	int group_size;
	int group_count;
	int group;               /* -1 at the controller */
	int contacts[PEERS_MAX]; /* which of each group's nodes is asked next */

	/*
	 * {"number", "owners", "moves", "epochs", "leaving", "sessions"}. The controller stores it, and the others have
	 * a recent copy of its owners. A shard's move is [old group, new group], or null.
	 */
	json_t *configuration;

	json_int_t epoch; /* odd while the group is not a member; -1: not known yet */
	json_t *shards;   /* each is {"number"}, with "data" if the group has it, and perhaps "frozen" */
	json_t *stored;   /* in a group of one: [epoch, shards] from the disk, or NULL */
	struct raft_groups *rafts;
	struct raft *raft;
};

struct move {
	struct server *server;
	size_t shard;
};

static bool
mistake(const char *name)
{
	return strcmp(MISTAKE, name) == 0;
}

static bool
has_type(const json_t *body, const char *type)
{
	return strcmp(json_string_value(json_object_get(body, "type")), type) == 0;
}

static json_t *
part(const struct server *s, const char *name)
{
	return json_object_get(s->configuration, name);
}

static int
group_of(const struct server *s, int node)
{
	return node > 0 ? (node - 1) / s->group_size : -1;
}

static int
node_of(const struct server *s, int group, int place)
{
	return 1 + group * s->group_size + place;
}

static int
first_owner(const struct server *s, int shard)
{
	return s->bug == BUG_ONE_GROUP ? 0 : shard % s->group_count;
}

/* ---- the state machine of a group ---------------------------------------------- */

static bool
serves(const struct server *s, const json_t *shard)
{
	for (size_t i = 0; s->bug == BUG_GROUP_STOPS && i < SHARDS; i++)
		if (json_object_get(json_array_get(s->shards, i), "frozen") != NULL)
			return false;
	return json_object_get(shard, "data") != NULL && json_object_get(shard, "frozen") == NULL;
}

/* A result is wrapped, so that errors 20 and 22 differ from a failure to get one. Steals the result. */
static json_t *
wrap(json_t *result)
{
	return json_pack("{s:s, s:o}", "type", "done", "result", result);
}

static json_t *
operate(struct server *s, json_t *shard, const char *client, json_t *request)
{
	json_t *values = json_object_get(json_object_get(shard, "data"), "values");
	json_t *sessions = json_object_get(json_object_get(shard, "data"), "sessions");
	json_t *session = json_object_get(sessions, client);
	json_t *value = json_object_get(values, key_of(request).text);
	json_t *result;

	if (!serves(s, shard))
		return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
	if (session != NULL && member(request, "msg_id") == item(session, 0))
		return wrap(json_deep_copy(json_array_get(session, 1)));
	if (session != NULL && member(request, "msg_id") < item(session, 0) && s->bug != BUG_PERFORMS_STALE)
		return wrap(error_body(ERROR_CRASH));
	result = kv_apply(request, &value);
	if (value != NULL)
		json_object_set_new(values, key_of(request).text, json_deep_copy(value));
	json_object_set_new(sessions, client, json_pack("[I, o]", member(request, "msg_id"), json_deep_copy(result)));
	return wrap(result);
}

static json_t *
apply(void *state, json_t *command)
{
	struct server *s = state;
	json_t *shard = json_array_get(s->shards, (size_t)member(command, "shard"));
	const json_int_t newer = member(command, "number") - member(shard, "number");

	if (shard == NULL)
		return error_body(ERROR_MALFORMED_REQUEST);
	if (has_type(command, "operate"))
		return operate(s, shard, json_string_value(json_object_get(command, "client")),
		    json_object_get(command, "request"));
	if (newer < 0 && !mistake("obeys-old-commands"))
		return error_body(ERROR_ABORT);
	json_object_set_new(shard, "number", json_integer(member(command, "number")));
	if (has_type(command, "freeze")) {
		if (json_object_get(shard, "data") == NULL)
			return error_body(ERROR_ABORT);
		json_object_set_new(shard, "frozen", json_true());
		return wrap(json_deep_copy(json_object_get(shard, "data")));
	}
	if (has_type(command, "install") && newer != 0) {
		json_object_set_new(shard, "data", json_deep_copy(json_object_get(command, "data")));
		json_object_del(shard, "frozen");
		if (s->bug == BUG_SESSIONS_STAY)
			json_object_clear(json_object_get(json_object_get(shard, "data"), "sessions"));
	} else if (has_type(command, "drop") && s->bug != BUG_KEEPS_SHARDS) {
		json_object_del(shard, "data");
		json_object_del(shard, "frozen");
	}
	return wrap(json_object());
}

static json_t *
snapshot(void *state)
{
	return json_deep_copy(((struct server *)state)->shards);
}

static bool
restore(void *state, json_t *shards)
{
	struct server *s = state;

	json_decref(s->shards);
	s->shards = json_deep_copy(shards);
	return true;
}

static const struct raft_group_machine machine = {.apply = apply, .snapshot = snapshot, .restore = restore};

/* ---- a node of a group --------------------------------------------------------- */

/* The name includes the epoch, so that no message of an earlier one reaches the group. */
static void
begin_raft(struct server *s)
{
	const int nodes[] = {node_of(s, s->group, 0), node_of(s, s->group, 1), node_of(s, s->group, 2)};
	const struct raft_options options = {.patience_ms = CALL_MS};
	char name[48];

	snprintf(name, sizeof(name), "%d.%" JSON_INTEGER_FORMAT, s->group, s->epoch);
	s->raft = raft_groups_add_among(s->rafts, name, nodes, 3, &machine, s, &options);
}

static void
begin_epoch(struct server *s, json_int_t epoch)
{
	if (s->raft != NULL)
		raft_groups_remove(s->raft);
	s->raft = NULL;
	s->epoch = epoch;
	json_array_clear(s->shards);
	for (int shard = 0; shard < SHARDS; shard++)
		json_array_append_new(s->shards, epoch == 0 && first_owner(s, shard) == s->group
						     ? json_pack("{s:{s:{}, s:{}}}", "data", "values", "sessions")
						     : json_object());
	if (s->group_size > 1 && epoch % 2 == 0)
		begin_raft(s);
	else if (s->stored != NULL && item(s->stored, 0) == epoch)
		restore(s, json_array_get(s->stored, 1));
}

static void
on_configuration(struct node *, const struct message *reply, void *arg)
{
	struct server *s = arg;
	json_int_t epoch;

	if (message_error(reply) >= 0)
		return;
	json_object_set(s->configuration, "owners", json_object_get(reply->body, "owners"));
	epoch = item(json_object_get(reply->body, "epochs"), (size_t)s->group);
	if (epoch > s->epoch)
		begin_epoch(s, epoch);
}

static void
ask_controller(struct node *n, void *arg)
{
	node_rpc(n, node_peer(n, 0), json_pack("{s:s}", "type", "query"), 5 * POLL_MS, on_configuration, arg, NULL);
}

static void
handle_command(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);

	if (s->epoch % 2 != 0 || (!has_type(m->body, "operate") && member(m->body, "epoch") != s->epoch)) {
		node_reply(n, m, error_body(ERROR_TEMPORARILY_UNAVAILABLE));
	} else if (s->raft == NULL) {
		node_reply(n, m, apply(s, m->body));
		node_rewrite(n, json_pack("[[I, O]]", s->epoch, s->shards));
	} else if (s->bug == BUG_FREEZES_ALONE && has_type(m->body, "freeze")) {
		node_reply(n, m, apply(s, m->body));
	} else {
		raft_propose(s->raft, node_defer(n, m), json_deep_copy(m->body));
	}
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);

	if (s->raft != NULL)
		raft_groups_receive(s->rafts, m);
}

/* ---- calls --------------------------------------------------------------------- */

/*
 * Asks a node of a group once, or with the group -1 the controller, and borrows the body. Returns a code as task_call()
 * does, and the result (a new reference). After a failure it pauses, and the next call asks another node.
 */
static int
call(struct node *n, struct server *s, int group, json_t *body, json_t **result)
{
	const int place = group >= 0 ? s->contacts[group] : 0;
	const char *dest = node_peer(n, group >= 0 ? node_of(s, group, place) : 0);
	json_auto_t *reply = NULL;
	const int code = task_call(n, dest, json_copy(body), CALL_MS, &reply);

	*result = json_incref(json_object_get(reply, "result"));
	if (code == TASK_OK || code == TASK_CANCELLED)
		return code;
	if (group >= 0)
		s->contacts[group] = (place + 1) % s->group_size;
	return task_sleep(n, AGAIN_MS) == TASK_CANCELLED ? TASK_CANCELLED : code;
}

/* Passes a client's request on until it has a result. Any copy may still be performed, so this never gives error 11. */
static json_t *
pass_request(struct node *n, json_t *command)
{
	struct server *s = node_state(n);
	const int64_t deadline = node_now_ms(n) + PATIENCE_MS;
	const size_t shard = (size_t)member(command, "shard");
	json_t *result = NULL;

	while (result == NULL && node_now_ms(n) < deadline) {
		const int group = has_type(command, "change") ? -1 : (int)item(part(s, "owners"), shard);

		if (call(n, s, group, command, &result) == TASK_CANCELLED)
			break;
	}
	return result != NULL ? result : error_body(ERROR_CRASH);
}

static void
handle_request(struct node *n, const struct message *m)
{
	const char *type = json_object_get(m->body, "node_id") != NULL ? "change" : "operate";

	node_answer_by_task(n, m, pass_request,
	    json_pack("{s:s, s:s, s:O, s:i}", "type", type, "client", m->src, "request", m->body, "shard",
		(int)((uint64_t)member(m->body, "key") % SHARDS)));
}

/* ---- the controller ------------------------------------------------------------ */

static void
save(struct node *n, const struct server *s)
{
	node_rewrite(n, json_pack("[O]", s->configuration));
}

static void
advance_epoch(struct server *s, size_t group)
{
	json_array_set_new(part(s, "epochs"), group, json_integer(item(part(s, "epochs"), group) + 1));
}

static bool
is_moving(const struct server *s)
{
	for (size_t shard = 0; shard < SHARDS; shard++)
		if (json_is_array(json_array_get(part(s, "moves"), shard)))
			return true;
	return false;
}

/* Repeats a step of a move until the group has performed it. Returns its result, or NULL if the node is ending. */
static json_t *
step(struct node *n, const struct move *move, const char *type, json_int_t group, json_t *data)
{
	struct server *s = move->server;
	json_auto_t *body = json_pack("{s:s, s:i, s:O, s:I, s:O*}", "type", type, "shard", (int)move->shard, "number",
	    part(s, "number"), "epoch", item(part(s, "epochs"), (size_t)group), "data", data);
	json_t *result = NULL;

	while (result == NULL && call(n, s, (int)group, body, &result) != TASK_CANCELLED)
		;
	return result;
}

/* Like step(), but only returns whether the node is still running. */
static bool
confirm(struct node *n, const struct move *move, const char *type, json_int_t group, json_t *data)
{
	json_auto_t *result = step(n, move, type, group, data);

	return result != NULL;
}

static void
move_shard(struct node *n, void *arg)
{
	const struct move move = *(const struct move *)arg;
	struct server *s = move.server;
	const json_int_t old = item(json_array_get(part(s, "moves"), move.shard), 0);
	const json_int_t new = item(json_array_get(part(s, "moves"), move.shard), 1);

	if (item(part(s, "owners"), move.shard) == old) {
		json_auto_t *data = step(n, &move, "freeze", old, NULL);

		if (data == NULL || !confirm(n, &move, "install", new, data))
			return;
		json_array_set_new(part(s, "owners"), move.shard, json_integer(new));
		save(n, s);
	}
	if (!confirm(n, &move, "drop", old, NULL))
		return;
	json_array_set_new(part(s, "moves"), move.shard, json_null());
	if (!is_moving(s) && json_is_integer(part(s, "leaving")))
		advance_epoch(s, (size_t)json_integer_value(part(s, "leaving")));
	save(n, s);
}

static void
begin_moves(struct node *n, struct server *s)
{
	for (size_t shard = 0; shard < SHARDS; shard++)
		if (json_is_array(json_array_get(part(s, "moves"), shard)))
			node_task(n, move_shard, &(struct move){s, shard});
}

/* A group that leaves gives each shard to the emptiest member. One that joins takes shards from the fullest. */
static void
plan(struct server *s, int group, bool leaves)
{
	int loads[PEERS_MAX] = {};

	for (size_t shard = 0; shard < SHARDS; shard++)
		loads[item(part(s, "owners"), shard)]++;
	for (;;) {
		int from = group;
		int to = leaves ? -1 : group;
		size_t shard = 0;

		for (int other = 0; other < s->group_count; other++) {
			if (leaves && other != group && loads[other] > 0 && (to == -1 || loads[other] < loads[to]))
				to = other;
			if (!leaves && loads[other] > loads[from])
				from = other;
		}
		if (to == -1 || (leaves ? loads[from] == 0 : loads[from] <= loads[to] + 1))
			return;
		while (item(part(s, "owners"), shard) != from || json_is_array(json_array_get(part(s, "moves"), shard)))
			shard++;
		json_array_set_new(part(s, "moves"), shard, json_pack("[i, i]", from, to));
		loads[from]--;
		loads[to]++;
	}
}

static int
count_shards(const struct server *s, int group)
{
	int count = 0;

	for (size_t shard = 0; shard < SHARDS; shard++)
		count += item(part(s, "owners"), shard) == group;
	return count;
}

static json_t *
acknowledge(struct node *n, const struct server *s, int group, bool leaves)
{
	json_t *nodes = json_array();

	for (int place = 0; place < s->group_size; place++)
		json_array_append_new(nodes, json_string(node_peer(n, node_of(s, group, place))));
	return json_pack("{s:s, s:o}", "type", leaves ? "remove_member_ok" : "add_member_ok", "node_ids", nodes);
}

/* A group is a member if it has a shard. */
static json_t *
change(struct node *n, struct server *s, const char *client, const json_t *request)
{
	const char *id = json_string_value(json_object_get(request, "node_id"));
	const int group = group_of(s, id != NULL ? node_find(n, id) : -1);
	const bool leaves = has_type(request, "remove_member");

	if (member(request, "msg_id") < member(part(s, "sessions"), client))
		return wrap(error_body(ERROR_CRASH));
	if (is_moving(s))
		return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
	if (group == -1 || (leaves && count_shards(s, group) == SHARDS))
		return wrap(error_body(ERROR_PRECONDITION_FAILED));
	json_object_set_new(part(s, "sessions"), client, json_integer(member(request, "msg_id")));
	if (leaves == (count_shards(s, group) > 0)) {
		json_object_set_new(s->configuration, "number", json_integer(member(s->configuration, "number") + 1));
		json_object_set_new(s->configuration, "leaving", leaves ? json_integer(group) : json_null());
		if (!leaves)
			advance_epoch(s, (size_t)group);
		plan(s, group, leaves);
	}
	save(n, s);
	begin_moves(n, s);
	if (is_moving(s) && s->bug != BUG_ACKNOWLEDGES_AT_ONCE)
		return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
	return wrap(acknowledge(n, s, group, leaves));
}

static void
handle_change(struct node *n, const struct message *m)
{
	const char *client;
	json_t *request;

	if (node_unpack(n, m, "{s:s, s:o}", "client", &client, "request", &request))
		node_reply(n, m, change(n, node_state(n), client, request));
}

static void
handle_query(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);

	node_reply(n, m,
	    json_pack("{s:s, s:O, s:O}", "type", "query_ok", "owners", part(s, "owners"), "epochs", part(s, "epochs")));
}

/* ---- the program --------------------------------------------------------------- */

static json_t *
first_configuration(const struct server *s)
{
	json_t *owners = json_array();
	json_t *moves = json_array();
	json_t *epochs = json_array();

	for (int shard = 0; shard < SHARDS; shard++) {
		json_array_append_new(owners, json_integer(first_owner(s, shard)));
		json_array_append_new(moves, json_null());
	}
	for (int group = 0; group < s->group_count; group++)
		json_array_append_new(epochs, json_integer(0));
	return json_pack(
	    "{s:i, s:o, s:o, s:o, s:{}}", "number", 0, "owners", owners, "moves", moves, "epochs", epochs, "sessions");
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->group_size = node_count(n) >= 7 && s->bug != BUG_GROUPS_OF_ONE ? 3 : 1;
	s->group_count = (node_count(n) - 1) / s->group_size;
	s->group = group_of(s, node_index(n));
	s->epoch = -1;
	s->shards = json_array();
	if (s->group_count == 0 || s->group_count > SHARDS || (node_count(n) - 1) % s->group_size != 0) {
		node_fail(n, "the nodes after the first one must make up 1 to %d groups of %d", SHARDS, s->group_size);
		return;
	}
	if (s->group == -1)
		s->configuration = json_deep_copy(node_next_record(n));
	else if (s->group_size == 1)
		s->stored = json_deep_copy(node_next_record(n));
	else
		s->rafts = raft_groups_new(n);
	if (s->configuration == NULL)
		s->configuration = first_configuration(s);
	if (s->group != -1) {
		ask_controller(n, s);
		node_every(n, POLL_MS, ask_controller, s, NULL);
	} else if (s->bug != BUG_ABANDONS_MOVES) {
		begin_moves(n, s);
	}
}

static void
stop(struct node *n)
{
	struct server *s = node_state(n);

	raft_groups_free(s->rafts);
	json_decref(s->configuration);
	json_decref(s->shards);
	json_decref(s->stored);
}

static const struct route routes[] = {{"read", handle_request}, {"write", handle_request}, {"cas", handle_request},
    {"add_member", handle_request}, {"remove_member", handle_request}, {"change", handle_change},
    {"query", handle_query}, {"operate", handle_command}, {"freeze", handle_command}, {"install", handle_command},
    {"drop", handle_command}, RAFT_ROUTES(handle_raft), {}};

const struct program node_program = {REFERENCE(struct server), .start = start, .stop = stop};
