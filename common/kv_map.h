/* Registers, stored by key. Their total size stays within the limit that each command carries (capacity.h). */
#ifndef KV_MAP_H
#define KV_MAP_H

#include "capacity.h"

struct kv_map {
	json_t *values; /* by the canonical text of their keys; owned. Values are replaced and never changed */
	int64_t bytes;  /* their size, as capacity_used() counts it */
};

/* What a command does to one register, such as register_apply(). */
typedef json_t *kv_map_apply_fn(const json_t *command, json_t *value, json_t **change);

/* Performs a command on the register of a key. Returns the body of the reply (a new reference). */
json_t *kv_map_apply(struct kv_map *, const char *key, kv_map_apply_fn *, const json_t *command);
/* Replaces all registers with the members of an object (borrowed). Returns false if `values` is not an object. */
bool kv_map_restore(struct kv_map *, json_t *values);

#endif
