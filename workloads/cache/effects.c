/* Every key works at the survivors. The checker judges the values. */
#include "harness/run/workload/effects.h"
#include "cache.h"

static void
get(struct key_request *request)
{
	request->f = "get";
	request->value = value_pair(request->arena, request->key, &value_nil);
}

static void
put(struct key_request *request)
{
	request->f = "put";
	request->value = value_pair(request->arena, request->key, request->fresh);
}

static const struct key_kind key = {.noun = "key", .read = get, .write = put};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &key, op->value->items[0]);
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &key, value_int(effects_arena(e), number));
}

const struct workload_effects cache_effects = {.describe = describe, .enumerate = enumerate};
