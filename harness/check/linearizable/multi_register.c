/*
 * Several registers that transactions read and write. The state is a list: item k is the value of register k, or nil if
 * nobody has read or written it. The first values are not known, so the first read of a register may return anything.
 */
#include "lists.h"
#include "object.h"

struct registers {
	struct lists lists; /* the first member, so that a model is its registers */
	struct value_table keys, txns;
	struct value_table read; /* the values that any transaction reads */
	struct object object;
};

static bool
is_txn_of_registers(const struct value *txn)
{
	for (size_t i = 0; value_is_sequence(txn) && i < txn->count; i++) {
		const struct value *mop = txn->items[i];

		if (!value_is_sequence(mop) || mop->count < 2 || mop->count > 3 ||
		    (!value_is_keyword(mop->items[0], "read") && !value_is_keyword(mop->items[0], "write")))
			return false;
	}
	return value_is_sequence(txn);
}

static bool
reads(const struct value *mop)
{
	return value_is_keyword(mop->items[0], "read");
}

static const struct value *
value_in(const struct value *mop)
{
	return mop->count > 2 ? mop->items[2] : &value_nil;
}

/* What an operation does is twice the number of its transaction, plus 1 if a read of nil in it means nil. */
static bool
translate(struct object *object, const struct op *source, const struct value *txn, struct register_op *op)
{
	struct registers *registers = (struct registers *)object->model;

	if (!is_txn_of_registers(txn))
		return false;
	for (size_t i = 0; i < txn->count; i++) {
		const struct value *mop = txn->items[i];

		value_table_add(&registers->keys, mop->items[1]);
		value_table_add(&object->values, value_in(mop));
		if (reads(mop))
			value_table_add(&registers->read, value_in(mop));
		if (source->type == OP_OK && reads(mop) && value_in(mop)->type == VALUE_NIL)
			object->tells_more = true;
		/* This makes a register unknown again, which no single register can express. */
		if (!reads(mop) && value_in(mop)->type == VALUE_NIL)
			object->model->project = NULL;
	}
	op->to = 2 * (uint32_t)value_table_add(&registers->txns, txn) + (object->exact && source->type == OP_OK);
	return true;
}

static uint32_t
get(const struct lists *lists, uint32_t state, uint32_t key)
{
	return key < lists_length(lists, state) ? lists_get(lists, state, key) : OBJECT_NIL;
}

static uint32_t
set(struct lists *lists, uint32_t state, uint32_t key, uint32_t value)
{
	while (lists_length(lists, state) < key)
		state = lists_set(lists, state, lists_length(lists, state), OBJECT_NIL);
	return lists_set(lists, state, key, value);
}

static bool
project(struct register_model *model, uint32_t what, size_t index, struct register_part *part)
{
	const struct registers *registers = (struct registers *)model;
	const struct value *txn = registers->txns.values[what / 2];
	bool exact = what % 2 == 1;
	uint32_t value;

	if (index == txn->count)
		return false;
	value = (uint32_t)value_table_find(&registers->object.values, value_in(txn->items[index]));
	part->key = (uint32_t)value_table_find(&registers->keys, txn->items[index]->items[1]);
	part->from = reads(txn->items[index]) && (value != OBJECT_NIL || exact) ? value : REGISTER_ANY;
	part->to = reads(txn->items[index]) ? REGISTER_ANY : value;
	return true;
}

static uint32_t
step(struct register_model *model, uint32_t what, uint32_t state)
{
	struct lists *lists = (struct lists *)model;
	struct register_part part;

	for (size_t i = 0; project(model, what, i, &part); i++) {
		uint32_t now = get(lists, state, part.key);

		if (part.to != REGISTER_ANY)
			state = set(lists, state, part.key, part.to);
		else if (part.from == REGISTER_ANY || part.from == now)
			continue;
		else if (now == OBJECT_NIL)
			state = set(lists, state, part.key, part.from);
		else
			return REGISTER_ANY;
	}
	return state;
}

/* Even a read changes the state, if it is the first of its register. */
static bool
is_pure(struct register_model *model, uint32_t what)
{
	(void)model, (void)what;
	return false;
}

static bool
is_read(struct register_model *model, uint32_t what)
{
	const struct value *txn = ((struct registers *)model)->txns.values[what / 2];

	for (size_t i = 0; i < txn->count; i++)
		if (!reads(txn->items[i]))
			return false;
	return true;
}

static bool
is_unseen(struct register_model *model, uint32_t what)
{
	const struct registers *registers = (struct registers *)model;
	const struct value *txn = registers->txns.values[what / 2];

	for (size_t i = 0; i < txn->count; i++) {
		const struct value *value = value_in(txn->items[i]);

		if (!reads(txn->items[i]) &&
		    (value->type == VALUE_NIL || value_table_find(&registers->read, value) != VALUE_TABLE_NONE))
			return false;
	}
	return true;
}

static void
release(struct object *object)
{
	struct registers *registers = (struct registers *)object->model;

	value_table_free(&registers->keys);
	value_table_free(&registers->txns);
	value_table_free(&registers->read);
}

struct object *
object_multi_register(struct arena *arena, const struct check_options *)
{
	struct registers *registers = arena_zero(arena, sizeof(*registers));

	registers->lists.model = (struct register_model){.step = step,
	    .is_pure = is_pure,
	    .forget = lists_forget,
	    .project = project,
	    .is_read = is_read,
	    .is_unseen = is_unseen,
	    .begins_unknown = true};
	registers->object = (struct object){.tag = "knossos.model.MultiRegister",
	    .held = "registers held",
	    .translate = translate,
	    .show = object_show_list,
	    .release = release,
	    .model = &registers->lists.model};
	value_table_add(&registers->object.values, &value_nil); /* OBJECT_NIL */
	return &registers->object;
}

const struct value *
check_multi_register(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check(arena, history, options, object_multi_register);
}
