/* Every key works at the survivors. The checker judges the values, which must be linearizable. */
#include "harness/run/workload/effects.h"
#include "lin_kv_effects.h"

static const struct key_kind key = {.noun = "key", .read = effects_register_read, .write = effects_register_write};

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

const struct workload_effects lin_kv_effects = {.describe = describe, .enumerate = enumerate};
