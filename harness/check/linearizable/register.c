/* What registers and locks are. They need no model: their states are their values. */
#include <string.h>

#include "object.h"

/* ---- a register ---------------------------------------------------------------------------------- */

static uint32_t
number_of(struct object *object, const struct value *value)
{
	return (uint32_t)value_table_add(&object->values, value);
}

static bool
translate_register(struct object *object, const struct op *source, const struct value *value, struct register_op *op)
{
	if (strcmp(source->f, "read") == 0) {
		object->tells_more = object->tells_more || (source->type == OP_OK && value->type == VALUE_NIL);
		op->from = value->type == VALUE_NIL && !object->exact ? REGISTER_ANY : number_of(object, value);
		op->to = op->from;
	} else if (strcmp(source->f, "write") == 0) {
		op->from = REGISTER_ANY;
		op->to = number_of(object, value);
	} else if (strcmp(source->f, "cas") == 0 && value_is_sequence(value) && value->count == 2) {
		op->from = number_of(object, value->items[0]);
		op->to = number_of(object, value->items[1]);
	} else {
		return false;
	}
	return true;
}

struct object *
object_register(struct arena *arena, const struct check_options *options)
{
	struct object *object = arena_alloc(arena, sizeof(*object));

	*object = (struct object){.tag = "knossos.model.CASRegister",
	    .held = "register held",
	    .operations = "a read, a write or a cas",
	    .translate = translate_register,
	    .learns_from_errors = true};
	number_of(object, options->initial != NULL ? options->initial : &value_nil); /* REGISTER_INITIAL */
	return object;
}

const struct value *
check_register(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check(arena, history, options, object_register);
}

const struct value *
check_linearizable(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check_keys(arena, history, options, object_register);
}

/* ---- a lock ------------------------------------------------------------------------------------------ */

enum lock { LOCK_FREE = REGISTER_INITIAL, LOCK_HELD };

/* Acquiring a lock is a compare-and-set from free to held, and releasing it the reverse. */
static bool
translate_mutex(struct object *object, const struct op *source, const struct value *value, struct register_op *op)
{
	bool acquires = strcmp(source->f, "acquire") == 0;

	(void)object, (void)value;
	op->from = acquires ? LOCK_FREE : LOCK_HELD;
	op->to = acquires ? LOCK_HELD : LOCK_FREE;
	return acquires || strcmp(source->f, "release") == 0;
}

static const struct value *
show_mutex(struct object *, struct arena *arena, uint32_t state)
{
	return value_keyword(arena, state == LOCK_HELD ? "held" : "free");
}

struct object *
object_mutex(struct arena *arena, const struct check_options *)
{
	struct object *object = arena_alloc(arena, sizeof(*object));

	*object = (struct object){
	    .tag = "knossos.model.Mutex", .held = "lock was", .translate = translate_mutex, .show = show_mutex};
	return object;
}

const struct value *
check_mutex(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return object_check(arena, history, options, object_mutex);
}
