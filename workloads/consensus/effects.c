/* Every survivor decides every instance. The checker compares the decisions. */
#include "harness/run/workload/effects.h"
#include "consensus.h"

static void
propose(struct key_request *request)
{
	request->f = "propose";
	request->value = value_pair(request->arena, request->key, value_int(request->arena, 1));
}

static const struct key_kind instance = {.noun = "instance", .read = propose};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &instance, op->value->items[CONSENSUS_INSTANCE]);
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &instance, value_int(effects_arena(e), number));
}

const struct workload_effects consensus_effects = {.describe = describe, .enumerate = enumerate};
