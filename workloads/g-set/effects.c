/* Every survivor has every element. */
#include "harness/run/workload/effects.h"
#include "set_rules.h"

static void
add(struct key_request *request)
{
	request->f = "add";
	request->value = request->fresh;
}

static const struct key_kind set = {.noun = "the set", .item = "element", .read = effects_plain_read, .write = add};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &set, NULL);
	if (strcmp(op->f, "read") == 0)
		effects_shown_all(e, op->value);
	else
		effects_acknowledged(e, op->value);
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &set, NULL);
}

const struct workload_effects g_set_effects = {.describe = describe, .enumerate = enumerate};
