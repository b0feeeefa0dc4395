/* Every key works at the survivors, and all read the same value. A list has the appends that they acknowledged. */
#include "harness/run/workload/effects.h"
#include "harness/explain/finding.h"
#include "txn.h"

static void
read_key(struct key_request *request)
{
	request->f = "txn";
	request->value = txn_of_one(request->arena, "r", request->key, &value_nil);
}

static void
append(struct key_request *request)
{
	request->f = "txn";
	request->value = txn_of_one(request->arena, "append", request->key, request->fresh);
}

static void
write_key(struct key_request *request)
{
	request->f = "txn";
	request->value = txn_of_one(request->arena, "w", request->key, request->fresh);
}

static const struct key_kind list_key = {.noun = "key", .item = "element", .read = read_key, .write = append};
static const struct key_kind register_key = {.noun = "key", .read = read_key, .write = write_key};

/* A node's answer may have any form. An empty list is the same as none. */
static void
describe(struct effects *e, const struct value *txn, const struct key_kind *kind)
{
	for (size_t i = 0; i < evidence_length(txn); i++) {
		const struct value *mop = evidence_item(txn, i), *key = evidence_item(mop, 1),
				   *value = evidence_item(mop, 2);

		if (key->type != VALUE_INT)
			continue;
		effects_key(e, kind, key);
		if (value_is_keyword(evidence_item(mop, 0), "r"))
			effects_state(e, value_is_sequence(value) && value->count == 0 ? &value_nil : value);
		else if (kind == &list_key)
			effects_acknowledged(e, value);
		else if (value->type != VALUE_NIL)
			effects_written(e, value);
	}
}

static void
describe_lists(struct effects *e, const struct op *op)
{
	describe(e, op->value, &list_key);
}

static void
describe_registers(struct effects *e, const struct op *op)
{
	describe(e, op->value, &register_key);
}

static void
enumerate_lists(struct effects *e, int64_t number)
{
	effects_key(e, &list_key, value_int(effects_arena(e), number));
}

static void
enumerate_registers(struct effects *e, int64_t number)
{
	effects_key(e, &register_key, value_int(effects_arena(e), number));
}

const struct workload_effects txn_list_effects = {.describe = describe_lists, .enumerate = enumerate_lists};
const struct workload_effects txn_register_effects = {.describe = describe_registers, .enumerate = enumerate_registers};
