/*
 * An administrator's add_member and remove_member. Where groups have their own nodes, the whole group of the named node
 * joins or leaves: the controller notes that, and moves.c moves the shards. Where every group is on every node, no
 * shard need move: that one node gains or loses its vote in each group.
 */
#include <sys/param.h>

#include "sharding_internal.h"
#include "task.h"

constexpr int AGAIN_MAX_MS = 200; /* between two questions to the controller; the pauses grow from RETRY_MS */

static bool
is_error(const json_t *reply)
{
	return reply == NULL || json_object_get(reply, "code") != NULL;
}

/* Each group has a session for the request, so a repetition skips the groups that are done. */
static json_t *
change_voters(struct sharding *s, const json_t *change)
{
	json_t *reply = task_raft_change_member(s->controller.raft, change);

	for (int g = 0; g < s->controller.configuration.group_count && !is_error(reply); g++) {
		json_decref(reply);
		reply = task_raft_change_member(s->replicas[g].raft, change);
	}
	return reply;
}

/* Returns the controller's reply (borrowed) with the group's "node_ids", as a new reference. */
static json_t *
name_members(const struct sharding *s, int group, json_t *reply)
{
	const struct members members = sharding_members(s, group);
	json_t *named = json_copy(reply);
	json_t *ids = json_array();

	for (int i = 0; i < members.count; i++)
		json_array_append_new(ids, json_string(node_peer(s->node, members.first + i)));
	json_object_set_new(named, "node_ids", ids);
	return named;
}

/* The controller answers with error 11 until the change is complete. */
static json_t *
change_group(struct sharding *s, const json_t *change)
{
	const int64_t end_ms = node_now_ms(s->node) + WAIT_MAX_MS;
	const int group =
	    sharding_group_of(s, node_find(s->node, json_string_value(json_object_get(change, "node_id"))));
	json_auto_t *command = controller_change(
	    group, json_is_true(json_object_get(change, "is_member")), json_object_get(change, "tag"));

	for (int64_t pause_ms = RETRY_MS; node_now_ms(s->node) < end_ms; pause_ms = MIN(2 * pause_ms, AGAIN_MAX_MS)) {
		json_auto_t *reply =
		    task_sharding_call(s, &(struct call){.group = CONTROLLER, .era = ANY_ERA, .command = command});

		if (!sharding_is_refusal(reply))
			return is_error(reply) ? json_incref(reply) : name_members(s, group, reply);
		if (task_sleep(s->node, pause_ms) != TASK_OK)
			return NULL;
	}
	return node_error_body(ERROR_TIMEOUT, "the change is not complete yet");
}

json_t *
task_sharding_change(struct sharding *s, const json_t *change)
{
	return s->options.everywhere ? change_voters(s, change) : change_group(s, change);
}
