/* Every key works at the survivors, and all read the same value. */
#include "harness/run/workload/effects.h"
#include "harness/explain/finding.h"
#include "registers.h"

static const struct key_kind key = {.noun = "key", .read = effects_register_read, .write = effects_register_write};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &key, op->value->items[0]);
	if (strcmp(op->f, "read") == 0)
		effects_state(e, op->value->items[1]);
	else if (strcmp(op->f, "cas") == 0)
		effects_written(e, evidence_item(op->value->items[1], 1));
	else if (op->value->items[1]->type != VALUE_NIL)
		effects_written(e, op->value->items[1]);
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &key, value_int(effects_arena(e), number));
}

const struct workload_effects register_effects = {.describe = describe, .enumerate = enumerate};
