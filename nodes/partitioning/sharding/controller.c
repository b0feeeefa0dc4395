/*
 * The controller's state machine: the configuration, which says where each shard is and which groups take part.
 *
 *	{"shard", "move": {"step", "from", "to"}}	plans a move, whose number is "step"
 *	{"finished"}					all moves up to this one are finished
 *	{"group", "is_member", "tag"}			an administrator wants this group to join or to leave
 *	{"node", "era", "directory", "is_founder"}	this directory wants to run the node's group (admission.c)
 *
 * A group that has left may be wiped, and comes back in a new era: as a new Raft group, which has no shards yet.
 *
 * A snapshot is an array of the shards' plans. Its last item, if there is one more, has the rest of the state.
 */
#include <sys/param.h>

#include "ordinal.h"
#include "sharding_internal.h"

/* ---- commands and snapshots as JSON -------------------------------------- */

static json_t *
encode_plan(const struct plan *plan)
{
	if (plan->move == 0)
		return json_pack("{s:i}", "to", plan->to);
	return json_pack("{s:i, s:i, s:I}", "to", plan->to, "from", plan->from, "step", (json_int_t)plan->move);
}

static bool
decode_plan(const struct configuration *c, const json_t *json, struct plan *plan)
{
	const int64_t move = MAX(ordinal(json, "step"), 0);
	const int64_t from = move > 0 ? ordinal(json, "from") : 0;
	const int64_t to = ordinal(json, "to");

	if (from == -1 || from >= c->group_count || to == -1 || to >= c->group_count)
		return false;
	*plan = (struct plan){.move = move, .from = (int)from, .to = (int)to};
	return true;
}

json_t *
controller_plan(int shard, const struct plan *plan)
{
	return json_pack("{s:i, s:o}", "shard", shard, "move", encode_plan(plan));
}

json_t *
controller_finish(int64_t move)
{
	return json_pack("{s:I}", "finished", (json_int_t)move);
}

json_t *
controller_change(int group, bool is_member, json_t *tag)
{
	return json_pack("{s:i, s:b, s:O}", "group", group, "is_member", is_member, "tag", tag);
}

json_t *
controller_seat(int node, int64_t era, int64_t directory, bool is_founder)
{
	return json_pack("{s:i, s:I, s:I, s:b}", "node", node, "era", (json_int_t)era, "directory",
	    (json_int_t)directory, "is_founder", is_founder);
}

json_t *
controller_query(int node)
{
	return json_pack("{s:i}", "node", node);
}

static json_t *
encode_configuration(const struct configuration *c)
{
	json_t *json = json_array();
	json_t *groups = json_array();

	for (int shard = 0; shard < SHARDS; shard++)
		json_array_append_new(json, encode_plan(&c->plans[shard]));
	for (int g = 0; g < c->group_count; g++)
		json_array_append_new(
		    groups, json_pack("{s:i, s:I}", "standing", (int)c->standings[g], "era", (json_int_t)c->eras[g]));
	json_array_append_new(json, json_pack("{s:I, s:o}", "finished", (json_int_t)c->finished, "groups", groups));
	return json;
}

/* The first group takes shards, whatever a faulty peer says. */
static bool
decode_groups(const json_t *groups, struct configuration *c)
{
	for (int g = 0; g < c->group_count; g++) {
		const json_t *group = json_array_get(groups, (size_t)g);
		const int64_t standing = ordinal(group, "standing");

		c->eras[g] = ordinal(group, "era");
		if (standing == -1 || standing > (g == 0 ? GROUP_MEMBER : GROUP_LEFT) || c->eras[g] == -1)
			return false;
		c->standings[g] = (enum standing)standing;
	}
	return json_array_size(groups) == (size_t)c->group_count;
}

static bool
decode_configuration(const json_t *json, int group_count, struct configuration *c)
{
	const json_t *rest = json_array_get(json, SHARDS);

	*c = (struct configuration){.group_count = group_count, .finished = MAX(ordinal(rest, "finished"), 0)};
	for (size_t shard = 0; shard < SHARDS; shard++)
		if (!decode_plan(c, json_array_get(json, shard), &c->plans[shard]))
			return false;
	return c->finished <= owners_last_move(c) &&
	       (rest == NULL || decode_groups(json_object_get(rest, "groups"), c));
}

/* The reply to a command that only a faulty peer can have sent. */
static json_t *
malformed(void)
{
	return node_error_body(ERROR_MALFORMED_REQUEST, "that is no command of the controller");
}

/* ---- moves --------------------------------------------------------------- */

/* The first plan for a move stands. A plan is also ignored if its new owner has begun to leave since it was made. */
static json_t *
apply_plan(struct configuration *c, const json_t *command)
{
	const int shard = replica_shard_of(command);
	struct plan plan;

	if (shard == -1 || !decode_plan(c, json_object_get(command, "move"), &plan))
		return malformed();
	if (plan.move > owners_last_move(c) && owners_takes_shards(c, plan.to))
		c->plans[shard] = plan;
	return json_object();
}

static json_t *
apply_finish(struct configuration *c, int64_t move)
{
	if (move == owners_last_move(c))
		c->finished = move;
	owners_settle(c);
	return json_object();
}

/* ---- seats --------------------------------------------------------------- */

static void
free_seats(struct controller *controller, struct members members)
{
	for (int i = 0; i < members.count; i++)
		controller->seats[members.first + i] = SEAT_FREE;
}

/* A group that began to join before there were seats must be able to finish that. */
static int64_t
seat_of(const struct controller *controller, int node)
{
	const enum standing standing =
	    controller->configuration.standings[sharding_group_of(controller->sharding, node)];

	return controller->seats[node] == SEAT_CLOSED && standing == GROUP_JOINING ? SEAT_FREE
										   : controller->seats[node];
}

static json_t *
query(void *state, json_t *command)
{
	const struct controller *controller = state;
	const int64_t node = ordinal(command, "node");

	if (controller->sharding->layout == LAYOUT_EVERYWHERE)
		return json_pack("{s:b}", "everywhere", true);
	if (node == -1 || node >= node_count(controller->sharding->node))
		return malformed();
	return json_pack("{s:o, s:I}", "configuration", encode_configuration(&controller->configuration), "seat",
	    (json_int_t)seat_of(controller, (int)node));
}

/* The first directory to ask keeps the seat for the whole era. The first group's seats are closed only before a
 * founder's command. */
static json_t *
apply_seat(struct controller *controller, json_t *command)
{
	const int count = node_count(controller->sharding->node);
	const int64_t node = ordinal(command, "node");
	const int64_t directory = ordinal(command, "directory");

	if (node >= count || directory <= 0)
		return malformed();
	if (json_is_true(json_object_get(command, "is_founder")) && controller->seats[0] == SEAT_CLOSED)
		free_seats(controller, (struct members){.count = count});
	if (seat_of(controller, (int)node) == SEAT_FREE &&
	    ordinal(command, "era") ==
		controller->configuration.eras[sharding_group_of(controller->sharding, (int)node)])
		controller->seats[node] = directory;
	return query(controller, command);
}

/* ---- groups that join and leave ------------------------------------------ */

static void
begin_change(struct configuration *c, int group, bool is_member)
{
	enum standing *standing = &c->standings[group];

	if (is_member && *standing == GROUP_LEFT)
		c->eras[group]++;
	if (is_member && *standing != GROUP_MEMBER)
		*standing = GROUP_JOINING;
	if (!is_member && *standing != GROUP_LEFT)
		*standing = GROUP_LEAVING;
	owners_settle(c);
}

/* The result is error 11 until the change is complete. So the command is repeated, and a session keeps only the last.
 */
static json_t *
change(struct configuration *c, int group, bool is_member)
{
	if (group == 0 && !is_member)
		return node_error_body(ERROR_PRECONDITION_FAILED, "the nodes of this group run the controller");
	begin_change(c, group, is_member);
	if (c->standings[group] != (is_member ? GROUP_MEMBER : GROUP_LEFT))
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "shards are moving");
	return json_pack("{s:s}", "type", is_member ? "add_member_ok" : "remove_member_ok");
}

static json_t *
apply_change(struct controller *controller, const json_t *command)
{
	const json_t *tag = json_object_get(command, "tag");
	const int64_t group = ordinal(command, "group");
	json_t *result;
	int64_t era;

	if (group == -1 || group >= controller->configuration.group_count)
		return malformed();
	result = client_sessions_recall(controller->sessions, tag);
	if (result != NULL)
		return result;
	era = controller->configuration.eras[group];
	result = change(&controller->configuration, (int)group, json_is_true(json_object_get(command, "is_member")));
	if (controller->configuration.eras[group] > era && !client_sessions_is_named(tag))
		free_seats(controller, sharding_members(controller->sharding, (int)group));
	client_sessions_record(controller->sessions, tag, result);
	return result;
}

/* ---- the machine --------------------------------------------------------- */

static json_t *
apply(void *state, json_t *command)
{
	struct controller *controller = state;

	if (json_object_get(command, "group") != NULL)
		return apply_change(controller, command);
	if (ordinal(command, "node") != -1)
		return apply_seat(controller, command);
	if (ordinal(command, "finished") != -1)
		return apply_finish(&controller->configuration, ordinal(command, "finished"));
	return apply_plan(&controller->configuration, command);
}

bool
controller_learn(struct controller *controller, const json_t *reply)
{
	struct configuration told;

	if (!decode_configuration(
		json_object_get(reply, "configuration"), controller->configuration.group_count, &told))
		return false;
	if (controller->raft == NULL)
		controller->configuration = told;
	return true;
}

static json_t *
snapshot(void *state)
{
	const struct controller *controller = state;
	json_t *json = encode_configuration(&controller->configuration);
	json_t *sessions = client_sessions_snapshot(controller->sessions);
	json_t *seats = json_array();

	for (int i = 0; i < node_count(controller->sharding->node); i++)
		json_array_append_new(seats, json_integer(controller->seats[i]));
	json_object_update_new(
	    json_array_get(json, SHARDS), json_pack("{s:o, s:o*}", "seats", seats, "sessions", sessions));
	return json;
}

static bool
restore(void *state, json_t *json)
{
	struct controller *controller = state;
	const struct node *n = controller->sharding->node;
	const json_t *rest = json_array_get(json, SHARDS);
	struct client_sessions *sessions;
	struct configuration c;

	if (!decode_configuration(json, controller->configuration.group_count, &c))
		return false;
	sessions = client_sessions_restore(n, json_object_get(rest, "sessions"));
	if (sessions == NULL)
		return false;
	client_sessions_free(controller->sessions);
	controller->sessions = sessions;
	controller->configuration = c;
	for (int i = 0; i < node_count(n); i++) /* a missing one is closed */
		controller->seats[i] = json_integer_value(json_array_get(json_object_get(rest, "seats"), (size_t)i));
	return true;
}

const struct raft_group_machine controller_machine = {
    .apply = apply,
    .query = query,
    .snapshot = snapshot,
    .restore = restore,
};
