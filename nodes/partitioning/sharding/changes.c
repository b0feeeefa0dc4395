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

/* One group's part in a change of voters. */
struct part {
	struct raft *raft;
	const json_t *change;
	json_t *reply;
};

static void
change_part(struct node *, void *arg)
{
	struct part *part = arg;

	part->reply = task_raft_change_member(part->raft, part->change);
}

/* All groups change at once. On a slow network they could not even confirm it in turn before the request's deadline. */
static json_t *
change_voters(struct sharding *s, const json_t *change)
{
	struct part parts[GROUPS_MAX + 1] = {};
	size_t count = 0;
	size_t chosen = 0; /* the first error, if there is one */

	for (int g = 0; g <= CONTROLLER; g++)
		if (sharding_raft(s, g) != NULL)
			parts[count++] = (struct part){.raft = sharding_raft(s, g), .change = change};
	task_each(s->node, change_part, parts, count, sizeof(parts[0]));
	while (chosen + 1 < count && !is_error(parts[chosen].reply))
		chosen++;
	for (size_t i = 0; i < count; i++)
		if (i != chosen)
			json_decref(parts[i].reply);
	return parts[chosen].reply;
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
change_group(struct sharding *s, const json_t *change, json_t *tag)
{
	const int64_t end_ms = node_now_ms(s->node) + WAIT_MAX_MS;
	const int group =
	    sharding_group_of(s, node_find(s->node, json_string_value(json_object_get(change, "node_id"))));
	json_auto_t *command = controller_change(group, json_is_true(json_object_get(change, "is_member")), tag);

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

/* Calls make copies, and a late one must not undo a later change. So a change without a session gets this node's. */
json_t *
task_sharding_change(struct sharding *s, const json_t *change)
{
	json_auto_t *tag = json_incref(json_object_get(change, "tag"));
	json_t *reply;

	if (s->layout == LAYOUT_UNKNOWN)
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "this node has not found the controller yet");
	if (s->layout == LAYOUT_EVERYWHERE)
		return change_voters(s, change);
	if (tag == NULL)
		tag = client_relay_begin(s->relay);
	reply = change_group(s, change, tag);
	client_relay_end(s->relay, tag, reply);
	return reply;
}
