/* Every bucket gives a token at the survivors. */
#include "harness/run/workload/effects.h"
#include "limit.h"

#define NEW_KEYS_FROM 1000000 /* beyond the keys of clients, which may have other limits */
#define NEW_RATE      100

/* The key is the value of a take of one token: [key 1 rate burst]. */
static void
take(struct key_request *request)
{
	request->f = "take";
	request->value = request->key;
}

static const struct key_kind bucket = {.noun = "bucket", .write = take};

static void
name_bucket(struct effects *e, const struct value *key, const struct value *rate, const struct value *burst)
{
	struct arena *arena = effects_arena(e);
	struct value *value = value_collection(arena, VALUE_VECTOR);

	value_push(arena, value, key);
	value_push(arena, value, value_int(arena, 1));
	value_push(arena, value, rate);
	value_push(arena, value, burst);
	effects_key(e, &bucket, value);
}

static void
describe(struct effects *e, const struct op *op)
{
	if (op->type == OP_OK)
		name_bucket(e, op->value->items[0], op->value->items[2], op->value->items[3]);
}

static void
enumerate(struct effects *e, int64_t number)
{
	const struct value *rate = value_int(effects_arena(e), NEW_RATE);

	name_bucket(e, value_int(effects_arena(e), NEW_KEYS_FROM + number), rate, rate);
}

const struct workload_effects limit_effects = {.describe = describe, .enumerate = enumerate};
