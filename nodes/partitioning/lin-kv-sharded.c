/*
 * A linearizable key-value store in shards that move between Raft groups (raft.h).
 *
 * A ring maps keys to shards, and a second one with bounded load maps shards to groups (ring.h). One more group keeps
 * the configuration: which group owns which shard. Its leader moves the shards in turn. Move number k consists of four
 * commands:
 *
 *	plan		configuration	step k		the shard goes from this group to that one
 *	freeze		old owner	step 2k		stop serving it; the reply has its values
 *	install		new owner	step 2k		take these values, and serve it
 *	drop		old owner	step 2k + 1	forget the values
 *
 * Why it works. Each command is committed before the next one is proposed. So at most one group serves a shard at any
 * time, and it has every write of the earlier owners. Whether a group serves a shard is part of its own log, so a node
 * with an old configuration is refused, and tries again. A group ignores a step unless its number is higher than the
 * last one for that shard. So a new leader can repeat the last move, and an old leader's late command does no harm.
 *
 * Clients send read, write and cas to any node. All messages between nodes are Raft's.
 *
 * Promises and assumptions are the same as for lin-kv. Each shard has its own size limit. workloads/lin-kv/README.md
 * has the details.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "kv_machine.h"
#include "kv_register.h"
#include "ordinal.h"
#include "raft.h"
#include "ring.h"
#include "task.h"

constexpr int SHARDS = 8;
constexpr int GROUPS = 3;                        /* that serve shards */
constexpr int GROUP_SHARDS_MAX = 4;              /* 1.5 times the mean */
constexpr size_t SHARD_BYTES = (size_t)16 << 20; /* a move takes them through two logs */
constexpr int RETRY_MS = 25;                     /* before a refused request is tried again */
constexpr int PATIENCE_MS = 900;                 /* clients wait for a second or longer */

static const char *const shard_names[SHARDS] = {"0", "1", "2", "3", "4", "5", "6", "7"};
static const char *const group_names[GROUPS] = {"g0", "g1", "g2"};

/* What the configuration says of a shard: its last move. */
struct plan {
	int64_t step; /* the number of that move; 0: the shard has never moved */
	int from, to; /* groups; `to` is the owner */
};

struct configuration {
	struct raft *raft;
	struct plan plans[SHARDS];
};

/* What a group has of a shard. */
struct shard {
	int64_t step; /* the last one that the group has taken; 0: none */
	bool serves;
	struct kv_map map; /* its bytes are -1 after a step, until a client's command counts them */
};

struct group {
	struct raft *raft;
	struct shard shards[SHARDS];
};

/* A command of a move, for the old or the new owner. */
struct step {
	enum { FREEZE, INSTALL, DROP } kind;
	int64_t number;
	json_t *values; /* to install; borrowed */
};

struct store {
	int64_t move_every_ms; /* option */
	struct ring to_shard, to_group;
	struct raft_groups *raft_groups;
	struct configuration configuration;
	struct group groups[GROUPS];
};

/* ---- commands and snapshots as JSON -------------------------------------- */

/*
 * A client's command is that of kv_machine.h with a "shard", and with the canonical text as its "key". A command of a
 * move is {"shard", "move"}. Its reply is {"shard"}, with what the group then has of the shard, as in a snapshot.
 */

/* Returns the shard that a command is for, or -1 if it names none. */
static int
decode_shard_number(const json_t *command)
{
	int64_t shard = ordinal(command, "shard");

	return shard < SHARDS ? (int)shard : -1;
}

/* What has never moved has no "step". */
static int64_t
decode_step_number(const json_t *object)
{
	return MAX(ordinal(object, "step"), 0);
}

static json_t *
encode_plan(const struct plan *plan)
{
	if (plan->step == 0)
		return json_pack("{s:i}", "to", plan->to);
	return json_pack("{s:i, s:i, s:I}", "to", plan->to, "from", plan->from, "step", (json_int_t)plan->step);
}

static bool
decode_plan(const json_t *json, struct plan *plan)
{
	int64_t step = decode_step_number(json);
	int64_t from = step > 0 ? ordinal(json, "from") : 0;
	int64_t to = ordinal(json, "to");

	if (from == -1 || from >= GROUPS || to == -1 || to >= GROUPS)
		return false;
	*plan = (struct plan){.step = step, .from = (int)from, .to = (int)to};
	return true;
}

/* A shallow copy of the values is enough, because they are replaced and never changed. */
static json_t *
encode_shard(const struct shard *shard)
{
	json_t *json = json_pack("{s:b, s:o}", "serves", shard->serves, "values", json_copy(shard->map.values));

	if (shard->step > 0)
		json_object_set_new(json, "step", json_integer(shard->step));
	if (shard->map.bytes >= 0)
		json_object_set_new(json, "bytes", json_integer(shard->map.bytes));
	return json;
}

/* The values are borrowed. */
static bool
decode_shard(const json_t *json, struct shard *shard)
{
	*shard = (struct shard){
	    .step = decode_step_number(json),
	    .serves = json_is_true(json_object_get(json, "serves")),
	    .map = {.values = json_object_get(json, "values"), .bytes = ordinal(json, "bytes")},
	};
	return json_is_object(shard->map.values);
}

/* A step has the members of a shard that it changes. */
static json_t *
encode_step(const struct step *step)
{
	json_int_t number = step->number;

	if (step->kind == FREEZE)
		return json_pack("{s:b, s:I}", "serves", false, "step", number);
	if (step->kind == INSTALL)
		return json_pack("{s:b, s:O, s:I}", "serves", true, "values", step->values, "step", number);
	return json_pack("{s:{}, s:I}", "values", "step", number);
}

static bool
decode_step(const json_t *json, struct step *step)
{
	const json_t *serves = json_object_get(json, "serves");

	*step = (struct step){.number = ordinal(json, "step"), .values = json_object_get(json, "values")};
	if (json_is_false(serves))
		step->kind = FREEZE;
	else if (json_is_true(serves))
		step->kind = INSTALL;
	else
		step->kind = DROP;
	return step->number > 0 && (step->kind == FREEZE || json_is_object(step->values));
}

/* The reply to a command that only a faulty peer can have sent. */
static json_t *
malformed(void)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no command of this group");
}

/* ---- the state machine of the configuration ------------------------------ */

/* The first plan for a move stands. The reply tells which one that is. */
static json_t *
configuration_apply(void *state, json_t *command)
{
	struct configuration *configuration = state;
	int shard = decode_shard_number(command);
	struct plan plan;

	if (shard == -1 || !decode_plan(json_object_get(command, "move"), &plan))
		return malformed();
	if (plan.step > configuration->plans[shard].step)
		configuration->plans[shard] = plan;
	return json_pack("{s:o}", "shard", encode_plan(&configuration->plans[shard]));
}

/* Nobody asks: each node reads its own copy, which may be out of date. */
static json_t *
configuration_query(void *, json_t *)
{
	return malformed();
}

static json_t *
configuration_snapshot(void *state)
{
	const struct configuration *configuration = state;
	json_t *snapshot = json_array();

	for (int i = 0; i < SHARDS; i++)
		json_array_append_new(snapshot, encode_plan(&configuration->plans[i]));
	return snapshot;
}

static bool
configuration_restore(void *state, json_t *snapshot)
{
	struct configuration *configuration = state;
	struct plan plans[SHARDS];

	if (json_array_size(snapshot) != SHARDS)
		return false;
	for (size_t i = 0; i < SHARDS; i++)
		if (!decode_plan(json_array_get(snapshot, i), &plans[i]))
			return false;
	memcpy(configuration->plans, plans, sizeof(plans));
	return true;
}

static const struct raft_group_machine configuration_machine = {
    .apply = configuration_apply,
    .query = configuration_query,
    .snapshot = configuration_snapshot,
    .restore = configuration_restore,
};

/* ---- the state machine of a group ---------------------------------------- */

static void
take_step(struct shard *shard, const struct step *step)
{
	shard->map.bytes = -1;
	if (step->number <= shard->step)
		return; /* it is late, or repeated */
	shard->step = step->number;
	switch (step->kind) {
	case FREEZE:
		shard->serves = false;
		break;
	case INSTALL:
		json_decref(shard->map.values);
		shard->map.values = json_copy(step->values);
		shard->serves = true;
		break;
	case DROP:
		json_object_clear(shard->map.values);
		break;
	}
}

/* Performs a client's read, write or cas. */
static json_t *
perform(struct shard *shard, const json_t *command)
{
	const char *key = json_string_value(json_object_get(command, "key"));

	if (!shard->serves)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the key's shard is moving");
	if (key == NULL)
		return malformed();
	if (shard->map.bytes < 0)
		shard->map.bytes = capacity_used(shard->map.values);
	return kv_map_apply(&shard->map, key, register_apply, command);
}

static json_t *
group_apply(void *state, json_t *command)
{
	struct group *group = state;
	const json_t *move = json_object_get(command, "move");
	int shard = decode_shard_number(command);
	struct step step;

	if (shard == -1)
		return malformed();
	if (move == NULL)
		return perform(&group->shards[shard], command);
	if (!decode_step(move, &step))
		return malformed();
	take_step(&group->shards[shard], &step);
	return json_pack("{s:o}", "shard", encode_shard(&group->shards[shard]));
}

static json_t *
group_query(void *state, json_t *query)
{
	struct group *group = state;
	int shard = decode_shard_number(query);

	if (shard == -1 || !register_reads(query))
		return malformed();
	return perform(&group->shards[shard], query);
}

static json_t *
group_snapshot(void *state)
{
	const struct group *group = state;
	json_t *snapshot = json_array();

	for (int i = 0; i < SHARDS; i++)
		json_array_append_new(snapshot, encode_shard(&group->shards[i]));
	return snapshot;
}

static bool
group_restore(void *state, json_t *snapshot)
{
	struct group *group = state;
	struct shard shards[SHARDS];

	if (json_array_size(snapshot) != SHARDS)
		return false;
	for (size_t i = 0; i < SHARDS; i++)
		if (!decode_shard(json_array_get(snapshot, i), &shards[i]))
			return false;
	for (int i = 0; i < SHARDS; i++) {
		json_decref(group->shards[i].map.values);
		group->shards[i] = shards[i];
		group->shards[i].map.values = json_copy(shards[i].map.values);
	}
	return true;
}

static const struct raft_group_machine group_machine = {
    .apply = group_apply,
    .query = group_query,
    .snapshot = group_snapshot,
    .restore = group_restore,
};

/* ---- moving shards ------------------------------------------------------- */

/* Returns a shard's owner in this node's copy of the configuration, which may be out of date. */
static int
owner_of(const struct store *store, int shard)
{
	return store->configuration.plans[shard].to;
}

/* Returns the number of the last move in that copy. */
static int64_t
last_move(const struct store *store)
{
	int64_t last = 0;

	for (int shard = 0; shard < SHARDS; shard++)
		last = MAX(last, store->configuration.plans[shard].step);
	return last;
}

/* Returns the next group on the ring that has room for a shard, and does not own it. */
static int
next_owner(const struct store *store, int shard)
{
	int load[GROUPS] = {};
	int next;

	for (int i = 0; i < SHARDS; i++)
		load[owner_of(store, i)]++;
	load[owner_of(store, shard)] = GROUP_SHARDS_MAX;
	next = ring_place(&store->to_group, shard_names[shard], load, GROUP_SHARDS_MAX);
	assert(next != -1 && next != owner_of(store, shard));
	return next;
}

/* Commits a command of a move (stolen). Returns the group's reply about the shard (a new reference), or NULL. */
static json_t *
commit(struct raft *raft, int shard, json_t *move)
{
	json_auto_t *reply = task_raft_propose(raft, json_pack("{s:i, s:o}", "shard", shard, "move", move));

	return json_incref(json_object_get(reply, "shard"));
}

/* Commits a plan for move k, and reads the one that stands. Returns false after an error, or after a later move. */
static bool
commit_plan(struct store *store, int shard, int64_t k, struct plan *plan)
{
	json_t *move = json_pack(
	    "{s:i, s:i, s:I}", "from", owner_of(store, shard), "to", next_owner(store, shard), "step", (json_int_t)k);
	json_auto_t *reply = commit(store->configuration.raft, shard, move);

	return decode_plan(reply, plan) && plan->step == k;
}

/* Commits a step. Returns the values that the group then has of the shard (a new reference), or NULL after an error. */
static json_t *
commit_step(struct group *group, int shard, struct step step)
{
	json_auto_t *reply = commit(group->raft, shard, encode_step(&step));
	struct shard after;

	return decode_shard(reply, &after) ? json_incref(after.map.values) : NULL;
}

/* Makes move number k, or what is left of it; all earlier ones are finished. Returns whether it is finished, too. */
static bool
move_shard(struct store *store, int64_t k)
{
	json_auto_t *frozen = NULL, *installed = NULL, *dropped = NULL;
	int shard = (int)(k % SHARDS);
	struct group *old_owner, *new_owner;
	struct plan plan;

	assert(k > 0);
	if (!commit_plan(store, shard, k, &plan))
		return false;
	old_owner = &store->groups[plan.from];
	new_owner = &store->groups[plan.to];

	frozen = commit_step(old_owner, shard, (struct step){.kind = FREEZE, .number = 2 * k});
	if (frozen == NULL)
		return false;

	installed = commit_step(new_owner, shard, (struct step){.kind = INSTALL, .number = 2 * k, .values = frozen});
	if (installed == NULL)
		return false;

	dropped = commit_step(old_owner, shard, (struct step){.kind = DROP, .number = 2 * k + 1});
	return dropped != NULL;
}

/* A new leader cannot know whether the last move is finished. So it repeats that one before it begins the next. */
static void
keep_moving(struct node *n, void *arg)
{
	struct store *store = arg;
	int64_t due_ms = node_now_ms(n) + store->move_every_ms;
	int64_t finished = 0; /* the last move that this node has finished */

	while (task_sleep(n, RETRY_MS) == TASK_OK) {
		int64_t k = last_move(store);

		if (k == finished && store->move_every_ms > 0 && node_now_ms(n) >= due_ms) {
			due_ms = node_now_ms(n) + store->move_every_ms;
			k++;
		}
		if (k <= finished || !raft_leads(store->configuration.raft))
			continue;
		if (move_shard(store, k))
			finished = k;
	}
}

/* ---- clients ------------------------------------------------------------- */

static bool
is_error(const json_t *reply, enum error code)
{
	return ordinal(reply, "code") == code;
}

/* Asks the owner of a shard once. Returns its reply, or NULL if the node is ending. */
static json_t *
ask_owner(struct store *store, int shard, json_t *command)
{
	struct raft *raft = store->groups[owner_of(store, shard)].raft;

	if (register_reads(command))
		return task_raft_query(raft, json_incref(command));
	return task_raft_propose(raft, json_incref(command));
}

/*
 * Performs a command on the register with that text as its key. Error 11 promises that nothing has happened, so the
 * command may be tried again, perhaps at another group.
 */
static json_t *
submit(struct node *n, const char *key, json_t *command)
{
	struct store *store = node_state(n);
	int64_t end_ms = node_now_ms(n) + raft_patience_ms(store->configuration.raft);
	int shard = ring_owner(&store->to_shard, key);

	json_object_set_new(command, "shard", json_integer(shard));
	json_object_set_new(command, "key", json_string(key));
	for (;;) {
		json_t *reply = ask_owner(store, shard, command);

		if (!is_error(reply, ERROR_TEMPORARILY_UNAVAILABLE) || node_now_ms(n) >= end_ms)
			return reply;
		if (task_sleep(n, RETRY_MS) != TASK_OK)
			return reply;
		json_decref(reply);
	}
}

/* Returns the reply to a client's command. Runs in a task. */
static json_t *
serve(struct node *n, json_t *command)
{
	return kv_machine_route(n, command, submit);
}

static void
handle_read(struct node *n, const struct message *m)
{
	json_t *command = kv_machine_command(n, m);

	if (command != NULL)
		node_answer_by_task(n, m, serve, command);
}

/* A write or a cas. */
static void
handle_update(struct node *n, const struct message *m)
{
	json_t *command = kv_machine_command(n, m);

	if (command == NULL)
		return;
	capacity_bound(n, command, SHARD_BYTES);
	node_answer_by_task(n, m, serve, command);
}

static void
handle_raft(struct node *n, const struct message *m)
{
	struct store *store = node_state(n);

	raft_groups_receive(store->raft_groups, m);
}

/* ---- the program --------------------------------------------------------- */

/* Gives each shard its first owner. All nodes come to the same result. */
static void
place_shards(struct store *store)
{
	int load[GROUPS] = {};

	for (int shard = 0; shard < SHARDS; shard++) {
		int owner = ring_place(&store->to_group, shard_names[shard], load, GROUP_SHARDS_MAX);

		assert(owner != -1);
		store->configuration.plans[shard] = (struct plan){.to = owner};
		for (int g = 0; g < GROUPS; g++) {
			store->groups[g].shards[shard] = (struct shard){
			    .serves = g == owner,
			    .map = {.values = json_object(), .bytes = -1},
			};
		}
	}
}

static void
start(struct node *n)
{
	const struct raft_options options = {.patience_ms = PATIENCE_MS};
	struct store *store = node_state(n);

	ring_init(&store->to_shard, SHARDS);
	ring_init(&store->to_group, GROUPS);
	place_shards(store);
	store->raft_groups = raft_groups_new(n);
	for (int g = 0; g < GROUPS; g++) {
		struct group *group = &store->groups[g];

		group->raft = raft_groups_add(store->raft_groups, group_names[g], &group_machine, group, &options);
	}
	store->configuration.raft =
	    raft_groups_add(store->raft_groups, "config", &configuration_machine, &store->configuration, &options);
	raft_groups_refuse_others(store->raft_groups);
	node_task(n, keep_moving, store);
}

static void
stop(struct node *n)
{
	struct store *store = node_state(n);

	raft_groups_free(store->raft_groups);
	for (int g = 0; g < GROUPS; g++)
		for (int shard = 0; shard < SHARDS; shard++)
			json_decref(store->groups[g].shards[shard].map.values);
	ring_free(&store->to_shard);
	ring_free(&store->to_group);
}

/* A frozen shard is no longer served, but the group still has values of it. */
static json_t *
describe_shards(const struct group *group)
{
	json_t *serves = json_array(), *frozen = json_array();

	for (int i = 0; i < SHARDS; i++) {
		if (group->shards[i].serves)
			json_array_append_new(serves, json_integer(i));
		else if (json_object_size(group->shards[i].map.values) > 0)
			json_array_append_new(frozen, json_integer(i));
	}
	return json_pack("{s:o, s:o}", "serves", serves, "frozen", frozen);
}

/* Returns a table with a column for each shard. */
static json_t *
describe_plans(const struct plan *plans)
{
	json_t *owner = json_object(), *from = json_object(), *step = json_object();

	for (int i = 0; i < SHARDS; i++) {
		json_auto_t *number = json_sprintf("%d", i);
		const char *shard = json_string_value(number);

		json_object_set_new(owner, shard, json_sprintf("g%d", plans[i].to));
		json_object_set_new(from, shard, plans[i].step > 0 ? json_sprintf("g%d", plans[i].from) : json_null());
		json_object_set_new(step, shard, json_integer(plans[i].step));
	}
	return json_pack("{s:o, s:o, s:o}", "owner", owner, "from", from, "step", step);
}

static json_t *
describe(struct node *n)
{
	struct store *store = node_state(n);
	json_t *groups = raft_groups_describe_roles(store->raft_groups);

	for (int g = 0; g < GROUPS; g++) {
		json_auto_t *name = json_sprintf("g%d", g);

		json_object_update_new(
		    json_object_get(groups, json_string_value(name)), describe_shards(&store->groups[g]));
	}
	return json_pack("{s:o, s:o}", "groups", groups, "shards", describe_plans(store->configuration.plans));
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_update},
    {"cas", handle_update},
    RAFT_ROUTES(handle_raft),
    {},
};

static const struct option_spec options[] = {
    {.name = "move-every",
	.help = "milliseconds from one move of a shard to the next; 0: none",
	.type = OPTION_INT,
	.offset = offsetof(struct store, move_every_ms),
	.initial = 1000,
	.max = 86400000},
    {},
};

const struct program lin_kv_sharded_program = {
    .name = "lin-kv-sharded",
    .summary = "linearizable key-value store in shards that move between Raft groups",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-sharded"),
};
