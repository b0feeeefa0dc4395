/* A node of a chain as a whole: its beginning and end. */
#include <stdlib.h>

#include "chain_internal.h"
#include "memory.h"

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

json_t *
chain_describe(const struct chain *c)
{
	json_auto_t *copy = chain_replica_copy(c);
	bool may_read = chain_may_read(c, node_now_ms(c->node));

	return memory_made(json_pack("{s:O?, s:b, s:b, s:o}", "configuration", kv_cell_value(&c->cell), "may read",
	    may_read, "may commit", chain_may_commit(c), "copy", json_deep_copy(copy)));
}
