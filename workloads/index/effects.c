/* Every key and attribute works at the survivors, and all give the same answers. */
#include <inttypes.h>

#include "harness/run/workload/effects.h"
#include "secondary_index.h"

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
	request->value = value_pair(request->arena, request->key, value_string(request->arena, "amber"));
}

static void
find(struct key_request *request)
{
	request->f = "find";
	request->value = value_pair(request->arena, request->key, &value_nil);
}

static const struct key_kind key = {.noun = "key", .read = get, .write = put};
static const struct key_kind attribute = {.noun = "attribute", .read = find};

static void
describe(struct effects *e, const struct op *op)
{
	const struct value *asked = op->value->items[0], *other = op->value->items[1];

	if (strcmp(op->f, "find") == 0) {
		effects_key(e, &attribute, asked);
		effects_state_unordered(e, other);
	} else if (strcmp(op->f, "get") == 0) {
		effects_key(e, &key, asked);
		effects_state(e, other);
	} else {
		effects_key(e, &key, asked);
		effects_written(e, other);
		effects_key(e, &attribute, other);
	}
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &key, value_printf(effects_arena(e), "k%" PRId64, number));
}

const struct workload_effects index_effects = {.describe = describe, .enumerate = enumerate};
