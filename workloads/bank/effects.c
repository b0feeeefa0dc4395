/* Every account can pay at the survivors, and all read the same balances. */
#include "harness/run/workload/effects.h"
#include "accounts.h"

static void
pay(struct key_request *request)
{
	struct value *value = value_collection(request->arena, VALUE_MAP);

	value_put_int(request->arena, value, "from", request->key->integer);
	value_put_int(request->arena, value, "to", (request->key->integer + 1) % ACCOUNTS);
	value_put_int(request->arena, value, "amount", 1);
	request->f = "transfer";
	request->value = value;
}

static const struct key_kind account = {.noun = "account", .write = pay};
static const struct key_kind balances = {.noun = "the balances", .read = effects_plain_read};

static void
describe(struct effects *e, const struct op *op)
{
	effects_key(e, &balances, NULL);
	effects_state(e, op->value);
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &account, value_int(effects_arena(e), number % ACCOUNTS));
}

const struct workload_effects bank_effects = {.describe = describe, .enumerate = enumerate};
