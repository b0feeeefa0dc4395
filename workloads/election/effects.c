/* All survivors name the same leader, which is alive. */
#include "harness/run/workload/effects.h"
#include "election.h"

static void
ask(struct key_request *request)
{
	request->f = "leader";
}

static const struct key_kind leader = {.noun = "the leader", .read = ask};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &leader, NULL);
	if (op->type != OP_OK)
		return;
	effects_state(e, election_node(op->value));
	effects_alive(e, election_node(op->value));
}

static void
enumerate(struct effects *e, int64_t)
{
	effects_key(e, &leader, NULL);
}

const struct workload_effects election_effects = {.describe = describe, .enumerate = enumerate};
