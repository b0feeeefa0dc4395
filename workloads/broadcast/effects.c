/* Every survivor has every value: the broadcast is reliable. */
#include "harness/run/workload/effects.h"
#include "broadcast.h"

static void
broadcast(struct key_request *request)
{
	request->f = "broadcast";
	request->value = request->fresh;
}

static const struct key_kind values = {
    .noun = "the set of values", .item = "value", .read = effects_plain_read, .write = broadcast};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &values, NULL);
	if (strcmp(op->f, "read") == 0)
		effects_shown_all(e, op->value);
	else
		effects_acknowledged(e, op->value);
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &values, NULL);
}

const struct workload_effects broadcast_effects = {.describe = describe, .enumerate = enumerate};
