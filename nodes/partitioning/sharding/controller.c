/*
 * The controller's state machine: the configuration, which says where each shard is and which groups take part.
 *
 *	{"shard", "move": {"step", "from", "to"}}	plans a move, whose number is "step"
 *	{"finished"}					all moves up to this one are finished
 *	{"group", "is_member", "tag"}			an administrator wants this group to join or to leave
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

/* Steals the sessions, which may be NULL. */
static json_t *
encode_configuration(const struct configuration *c, json_t *sessions)
{
	json_t *json = json_array();
	json_t *groups = json_array();

	for (int shard = 0; shard < SHARDS; shard++)
		json_array_append_new(json, encode_plan(&c->plans[shard]));
	for (int g = 0; g < c->group_count; g++)
		json_array_append_new(
		    groups, json_pack("{s:i, s:I}", "standing", (int)c->standings[g], "era", (json_int_t)c->eras[g]));
	json_array_append_new(json,
	    json_pack("{s:I, s:o, s:o*}", "finished", (json_int_t)c->finished, "groups", groups, "sessions", sessions));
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

	if (group == -1 || group >= controller->configuration.group_count)
		return malformed();
	result = client_sessions_recall(controller->sessions, tag);
	if (result != NULL)
		return result;
	result = change(&controller->configuration, (int)group, json_is_true(json_object_get(command, "is_member")));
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
	if (ordinal(command, "finished") != -1)
		return apply_finish(&controller->configuration, ordinal(command, "finished"));
	return apply_plan(&controller->configuration, command);
}

static json_t *
query(void *state, json_t *)
{
	const struct controller *controller = state;

	return json_pack("{s:o}", "configuration", encode_configuration(&controller->configuration, NULL));
}

void
controller_learn(struct controller *controller, const json_t *reply)
{
	struct configuration told;

	if (decode_configuration(json_object_get(reply, "configuration"), controller->configuration.group_count, &told))
		controller->configuration = told;
}

static json_t *
snapshot(void *state)
{
	const struct controller *controller = state;

	return encode_configuration(&controller->configuration, client_sessions_snapshot(controller->sessions));
}

static bool
restore(void *state, json_t *json)
{
	struct controller *controller = state;
	struct client_sessions *sessions;
	struct configuration c;

	if (!decode_configuration(json, controller->configuration.group_count, &c))
		return false;
	sessions = client_sessions_restore(controller->node, json_object_get(json_array_get(json, SHARDS), "sessions"));
	if (sessions == NULL)
		return false;
	client_sessions_free(controller->sessions);
	controller->sessions = sessions;
	controller->configuration = c;
	return true;
}

const struct raft_group_machine controller_machine = {
    .apply = apply,
    .query = query,
    .snapshot = snapshot,
    .restore = restore,
};
