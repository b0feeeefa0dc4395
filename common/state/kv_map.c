/* The size is kept up to date with each change, and counted anew from a snapshot. */
#include "kv_map.h"

#include "canonical.h"

json_t *
kv_map_apply(struct kv_map *map, const char *key, kv_map_apply_fn *apply, const json_t *command)
{
	json_auto_t *change = NULL;
	json_t *reply = apply(command, json_object_get(map->values, key), &change), *refusal;

	if (change == NULL)
		return reply; /* cppcheck-suppress returnDanglingLifetime */
	refusal = capacity_take(command, &map->bytes, capacity_growth(map->values, key, change));
	if (refusal != NULL) {
		json_decref(reply);
		return refusal;
	}
	json_object_set(map->values, key, change);
	return reply;
}

bool
kv_map_restore(struct kv_map *map, json_t *values)
{
	if (!json_is_object(values))
		return false;
	json_object_clear(map->values);
	json_object_update_new(map->values, canonical_respell_keys(values));
	map->bytes = capacity_used(map->values);
	return true;
}
