/* A node of a chain as a whole: its beginning and end. */
#include <stdlib.h>

#include "chain_internal.h"
#include "memory.h"
#include "shapes.h"

struct chain *
chain_new(struct node *node, chain_apply_fn *apply, int64_t lease_ms)
{
	struct chain *c = memory_alloc(sizeof(*c));

	assert(lease_ms >= CHAIN_POLLS);
	*c = (struct chain){.node = node, .apply = apply, .lease_ms = lease_ms, .epoch = -1};
	c->pending_max = node_limit(node, "chain pending", CHAIN_PENDING_MAX, 4);
	c->early = memory_zero(c->pending_max * sizeof(*c->early));
	c->forwarded = memory_zero((size_t)node_count(node) * sizeof(*c->forwarded));
	TAILQ_INIT(&c->requests);
	chain_replica_load(c);
	chain_configuration_start(c);
	return c;
}

void
chain_free(struct chain *c)
{
	if (c == NULL)
		return;
	chain_clients_free(c);
	chain_configuration_free(c);
	chain_replica_free(c);
	chain_forget_early(c);
	free(c->early);
	free(c->forwarded);
	free(c);
}

static const char *
role_of(const struct chain *c)
{
	if (!chain_is_member(c))
		return "outside";
	if (chain_is_head(c))
		return chain_is_tail(c) ? "head and tail" : "head";
	return chain_is_tail(c) ? "tail" : "middle";
}

/* The paper's Sent: the updates that the tail has not acknowledged. */
static json_t *
describe_sent(const struct chain *c)
{
	int64_t last = (int64_t)c->pending_count - 1, first = shape_log_first(0, last);
	json_t *entries = json_array();

	for (int64_t i = first; i <= last; i++) {
		const struct chain_update *update = &c->pending[i];

		json_array_append_new(entries, json_pack("{s:I, s:o}", "epoch", (json_int_t)update->origin.epoch,
						   "command", shape_command_at(update->key, update->command)));
	}
	return shape_log(entries, c->committed + 1 + first, c->committed);
}

json_t *
chain_describe(const struct chain *c)
{
	json_t *description = json_pack("{s:s, s:I}", "role", role_of(c), "epoch", (json_int_t)c->seen.epoch);
	json_t *members = json_array();

	for (int i = 0; i < c->seen.count; i++)
		json_array_append_new(members, shape_node(c->node, c->seen.members[i]));
	json_object_set_new(description, "chain", members);
	json_object_set_new(description, "may read", json_boolean(chain_may_read(c, node_now_ms(c->node))));
	json_object_set_new(description, "may commit", json_boolean(chain_may_commit(c)));
	json_object_set_new(description, "committed", json_integer(c->committed));
	json_object_set_new(description, "sent", describe_sent(c));
	shape_add_link(description, c->node, c->successor.node);
	return shape_add_values(description, "state", c->registers.values);
}
