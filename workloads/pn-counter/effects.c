/* All survivors return one sum, which has the adds that they have acknowledged. */
#include "harness/run/workload/effects.h"
#include "counter.h"

#define DELTA 1000 /* so large that the uncertain adds of a lost node hardly make up for it */

static void
add(struct key_request *request)
{
	request->f = "add";
	request->value = value_int(request->arena, DELTA);
}

static const struct key_kind counter = {.noun = "the counter", .read = effects_plain_read, .write = add};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &counter, NULL);
	if (strcmp(op->f, "read") == 0)
		effects_state(e, op->value);
	else if (op->value->type == VALUE_INT)
		effects_add(e, op->value->integer);
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &counter, NULL);
}

const struct workload_effects counter_effects = {.describe = describe, .enumerate = enumerate};
