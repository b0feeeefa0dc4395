/* What a node of the sharded store shows to people who step through a run. */
#include <stdlib.h>

#include "sharding_internal.h"

/* A frozen shard is no longer served, but the group still has values of it. */
static json_t *
describe_shards(const struct replica *replica)
{
	json_t *serves = json_array();
	json_t *frozen = json_array();

	for (int i = 0; i < SHARDS; i++) {
		if (replica->shards[i].serves)
			json_array_append_new(serves, json_integer(i));
		else if (json_object_size(replica->shards[i].map.values) > 0)
			json_array_append_new(frozen, json_integer(i));
	}
	return json_pack("{s:o, s:o}", "serves", serves, "frozen", frozen);
}

/* Returns a table with a column for each shard. */
static json_t *
describe_plans(const struct plan *plans)
{
	json_t *owner = json_object();
	json_t *from = json_object();
	json_t *step = json_object();

	for (int i = 0; i < SHARDS; i++) {
		json_auto_t *number = json_sprintf("%d", i);
		const char *shard = json_string_value(number);

		json_object_set_new(owner, shard, json_sprintf("g%d", plans[i].to));
		json_object_set_new(from, shard, plans[i].move > 0 ? json_sprintf("g%d", plans[i].from) : json_null());
		json_object_set_new(step, shard, json_integer(plans[i].move));
	}
	return json_pack("{s:o, s:o, s:o}", "owner", owner, "from", from, "step", step);
}

/* A replica's name is "g" and the number of its group, perhaps with an era. */
json_t *
sharding_describe(struct sharding *s)
{
	json_t *groups = raft_groups_describe_roles(s->raft_groups);
	const char *name;
	json_t *role;

	json_object_foreach (groups, name, role)
		if (name[0] == 'g')
			json_object_update_new(role, describe_shards(&s->replicas[strtol(name + 1, NULL, 10)]));
	return json_pack("{s:o, s:o}", "groups", groups, "shards", describe_plans(s->controller.configuration.plans));
}
