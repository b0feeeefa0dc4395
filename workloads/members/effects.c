/* All survivors list the same members, which are alive. */
#include "harness/run/workload/effects.h"
#include "members.h"

static void
ask(struct key_request *request)
{
	request->f = "members";
}

static const struct key_kind members = {.noun = "the list of members", .read = ask};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &members, NULL);
	effects_state_unordered(e, op->value);
	for (size_t i = 0; value_is_sequence(op->value) && i < op->value->count; i++)
		effects_alive(e, value_at(op->value, i));
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &members, NULL);
}

const struct workload_effects members_effects = {.describe = describe, .enumerate = enumerate};
