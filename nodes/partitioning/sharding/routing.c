/*
 * Finding a shard's owner, and bringing it a client's command.
 *
 * A node's way to a shard is only a hint, since a group refuses the shards that it does not serve. The node learns
 * newer ways from its own replicas, from the configuration, and from each refusal: an old owner knows its heir. So
 * requests do not need the controller, and a move holds up only those for the shard that moves.
 */
#include <sys/param.h>

#include "kv_register.h"
#include "sharding_internal.h"
#include "task.h"

/* ---- ways ---------------------------------------------------------------- */

void
routing_learn(struct sharding *s, int shard, struct way way)
{
	if (way.move > s->ways[shard].move && way.owner >= 0 && way.owner < s->controller.configuration.group_count)
		s->ways[shard] = way;
}

/* A plan is no reason to leave the old owner, which serves the shard until the controller gets round to freezing it. */
static struct way
planned_way(const struct configuration *c, int shard)
{
	const struct plan *plan = &c->plans[shard];

	if (plan->move > c->finished)
		return (struct way){.move = plan->move - 1, .owner = plan->from};
	return (struct way){.move = plan->move, .owner = plan->to};
}

struct way
routing_find(struct sharding *s, int shard)
{
	routing_learn(s, shard, planned_way(&s->controller.configuration, shard));
	for (int g = 0; g < GROUPS_MAX; g++) {
		const struct shard *here = &s->replicas[g].shards[shard];

		if (s->replicas[g].raft != NULL)
			routing_learn(
			    s, shard, (struct way){.move = here->step / 2, .owner = here->serves ? g : here->heir});
	}
	return s->ways[shard];
}

/* ---- clients ------------------------------------------------------------- */

/* How long a request is tried again: as long as Raft would wait for a leader, and for a few calls on a slow network. */
static int64_t
patience_ms(const struct sharding *s)
{
	int64_t ms = MAX(PATIENCE_MS, 2 * rtt_bound(&s->round_trips));

	for (int g = 0; g <= CONTROLLER; g++)
		if (sharding_raft(s, g) != NULL)
			ms = MAX(ms, raft_patience_ms(sharding_raft(s, g)));
	return MIN(ms, WAIT_MAX_MS);
}

/* After error 11 the command is tried again: at once if there is a newer way, and otherwise after a pause. */
static json_t *
call_owner(struct sharding *s, int shard, json_t *command, int64_t end_ms)
{
	struct call call = {.era = ANY_ERA, .is_query = register_reads(command), .command = command};
	json_t *reply = NULL;

	do {
		json_decref(reply);
		call.group = routing_find(s, shard).owner;
		reply = task_sharding_call(s, &call);
		if (!sharding_is_refusal(reply))
			return reply;
	} while (node_now_ms(s->node) < end_ms &&
		 (routing_find(s, shard).owner != call.group || task_sleep(s->node, RETRY_MS) == TASK_OK));
	if (call.is_query || !call.has_left)
		return reply;
	json_decref(reply);
	return node_error_body(ERROR_TIMEOUT, "the key's group has refused it, but may yet perform a copy");
}

/* Calls to other nodes make copies. So a write whose client has no session gets this node's. */
json_t *
task_sharding_submit(struct sharding *s, const char *key, json_t *command)
{
	const int64_t end_ms = node_now_ms(s->node) + patience_ms(s);
	const int shard = ring_owner(&s->to_shard, key);
	json_t *reply;

	while (s->layout == LAYOUT_UNKNOWN)
		if (node_now_ms(s->node) >= end_ms || task_sleep(s->node, RETRY_MS) != TASK_OK)
			return node_error_body(
			    ERROR_TEMPORARILY_UNAVAILABLE, "this node has not found the controller yet");
	json_object_set_new(command, "shard", json_integer(shard));
	json_object_set_new(command, "key", json_string(key));
	if (s->layout == LAYOUT_DISJOINT && !register_reads(command) && json_object_get(command, "tag") == NULL)
		json_object_set_new(command, "tag", client_relay_begin(s->relay));
	reply = call_owner(s, shard, command, end_ms);
	client_relay_end(s->relay, json_object_get(command, "tag"), reply);
	return reply;
}
