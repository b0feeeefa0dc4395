/*
 * Random histories of a true object, for the tests and the bench of the searches for a linearization. Each operation
 * takes effect at a random moment between its invocation and its completion. One that crashes may do so later, or
 * never. The objects here share no code with the checker's models.
 */
#ifndef TRUE_OBJECT_H
#define TRUE_OBJECT_H

#include <stdlib.h>
#include <string.h>

#include "harness/value/history.h"
#include "harness/value/random.h"
#include "memory.h"

#define TRUE_KEYS      2 /* of TRUE_REGISTERS */
#define TRUE_PROCESSES 64

enum true_type { TRUE_REGISTER, TRUE_MUTEX, TRUE_QUEUE, TRUE_REGISTERS, TRUE_STRING };

struct true_shape {
	enum true_type type;
	int operations, processes;
	int values;  /* 0: each value that is written is new */
	int crashes; /* of 1000 operations */
	int late;    /* of 1000 crashed ones that have not taken effect: they still will */
	int lies;    /* of 1000 replies */
	bool single; /* a transaction has one part, and not one or two */
	bool exact;  /* as in struct history */
};

/* A copy is a state of its own for as long as the original rests: items are only ever added at the tail. */
struct true_state {
	const struct value *values[TRUE_KEYS]; /* of registers, a lock or a string */
	const struct value **items;            /* of a queue */
	size_t head, tail;
};

struct true_call {
	const char *f; /* NULL: none */
	const struct value *argument, *reply;
	bool is_done, is_lost;
	int64_t process;
};

struct true_run {
	const struct true_shape *shape;
	struct history *history;
	struct arena *arena;
	struct random random;
	struct true_state state;
	struct true_call calls[TRUE_PROCESSES], late;
	int begun, written, open;
};

/* ---- the objects --------------------------------------------------------------------------- */

static inline const struct value *
true_list(struct arena *arena, const struct value *a, const struct value *b, const struct value *c)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	value_push(arena, list, a);
	value_push(arena, list, b);
	if (c != NULL)
		value_push(arena, list, c);
	return list;
}

static inline const struct value *
true_transact(struct arena *arena, struct true_state *state, const struct value *txn)
{
	struct value *reply = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < txn->count; i++) {
		const struct value *const *mop = txn->items[i]->items;

		if (value_is_keyword(mop[0], "write"))
			state->values[mop[1]->integer] = mop[2];
		value_push(arena, reply, true_list(arena, mop[0], mop[1], state->values[mop[1]->integer]));
	}
	return reply;
}

/* Lets an operation take effect. Returns the value that it completes with, or NULL if it fails. */
static inline const struct value *
true_perform(struct arena *arena, struct true_state *state, const char *f, const struct value *argument)
{
	const struct value **value = &state->values[0];

	if (strcmp(f, "read") == 0 || strcmp(f, "get") == 0)
		return *value;
	if (strcmp(f, "txn") == 0)
		return true_transact(arena, state, argument);
	if (strcmp(f, "dequeue") == 0)
		return state->head < state->tail ? state->items[state->head++] : &value_nil;
	if (strcmp(f, "enqueue") == 0) {
		state->items[state->tail++] = argument;
	} else if (strcmp(f, "append") == 0) {
		*value = value_printf(arena, "%s%s", (*value)->text, argument->text);
	} else if (strcmp(f, "cas") == 0) {
		if (!value_equal(*value, argument->items[0]))
			return NULL;
		*value = argument->items[1];
	} else if (strcmp(f, "acquire") == 0 || strcmp(f, "release") == 0) {
		if ((*value == &value_nil) != (strcmp(f, "acquire") == 0))
			return NULL;
		*value = *value == &value_nil ? value_bool(true) : &value_nil;
	} else {
		*value = argument;
	}
	return argument;
}

static inline struct true_state
true_first_state(struct arena *arena, const struct true_shape *shape)
{
	return (struct true_state){
	    .values = {shape->type == TRUE_STRING ? value_string(arena, "") : &value_nil, &value_nil},
	    .items = arena_alloc(arena, (size_t)shape->operations * sizeof(const struct value *)),
	};
}

/* ---- their clients ---------------------------------------------------------------------------- */

static inline int
true_below(struct true_run *run, int bound)
{
	return (int)random_below(&run->random, (uint64_t)bound);
}

static inline const struct value *
true_value(struct true_run *run, int number)
{
	return run->shape->type == TRUE_STRING ? value_printf(run->arena, "%d,", number)
					       : value_int(run->arena, number);
}

static inline const struct value *
true_new_value(struct true_run *run)
{
	return true_value(run, run->shape->values > 0 ? true_below(run, run->shape->values) : run->written++);
}

/* A value that may have been written by now, or soon will be. */
static inline const struct value *
true_any_value(struct true_run *run)
{
	return true_value(run, true_below(run, run->shape->values > 0 ? run->shape->values : run->written + 1));
}

static inline const struct value *
true_choose_txn(struct true_run *run)
{
	struct value *txn = value_collection(run->arena, VALUE_VECTOR);

	for (int count = run->shape->single ? 1 : 1 + true_below(run, 2); count > 0; count--) {
		bool writes = true_below(run, 2) == 0;
		const struct value *key = value_int(run->arena, true_below(run, TRUE_KEYS));

		value_push(run->arena, txn,
		    true_list(run->arena, value_keyword(run->arena, writes ? "write" : "read"), key,
			writes ? true_new_value(run) : &value_nil));
	}
	return txn;
}

static inline void
true_choose(struct true_run *run, struct true_call *call)
{
	static const char *const functions[][6] = {
	    [TRUE_REGISTER] = {"read", "read", "write", "write", "cas", "cas"},
	    [TRUE_MUTEX] = {"acquire", "acquire", "acquire", "release", "release", "release"},
	    [TRUE_QUEUE] = {"enqueue", "enqueue", "enqueue", "dequeue", "dequeue", "dequeue"},
	    [TRUE_REGISTERS] = {"txn", "txn", "txn", "txn", "txn", "txn"},
	    [TRUE_STRING] = {"get", "get", "put", "append", "append", "append"},
	};
	const char *f = call->f = functions[run->shape->type][true_below(run, 6)];

	call->argument = &value_nil;
	if (strcmp(f, "cas") == 0) {
		const struct value *from = run->shape->values > 0 ? true_any_value(run) : run->state.values[0];

		call->argument = true_list(run->arena, from, true_new_value(run), NULL);
	} else if (strcmp(f, "txn") == 0) {
		call->argument = true_choose_txn(run);
	} else if (strstr("write enqueue put append", f) != NULL) {
		call->argument = true_new_value(run);
	}
}

/* What the object would have answered in some other state. The operation has had its true effect all the same. */
static inline const struct value *
true_lie(struct true_run *run, const struct true_call *call)
{
	struct true_state other = {0};

	if (strcmp(call->f, "txn") == 0) {
		for (int key = 0; key < TRUE_KEYS; key++)
			other.values[key] = true_any_value(run);
		return true_transact(run->arena, &other, call->argument);
	}
	if (strstr("read get dequeue", call->f) == NULL)
		return call->reply == NULL ? call->argument : NULL;
	if (true_below(run, 4) > 0)
		return true_any_value(run);
	return run->shape->type == TRUE_STRING ? value_string(run->arena, "") : &value_nil;
}

static inline void
true_record(struct true_run *run, const struct true_call *call, enum op_type type)
{
	history_append(run->history, &(struct op){.time = (int64_t)run->history->count,
					 .type = type,
					 .process = call->process,
					 .f = call->f,
					 .value = type == OP_OK ? call->reply : call->argument});
}

static inline void
true_take_effect(struct true_run *run, struct true_call *call)
{
	call->is_done = true;
	call->reply = true_perform(run->arena, &run->state, call->f, call->argument);
	if (true_below(run, 1000) < run->shape->lies)
		call->reply = true_lie(run, call);
}

/* One step of a process: it invokes an operation, or that takes effect, or it completes. */
static inline void
true_step(struct true_run *run, struct true_call *call)
{
	if (call->f == NULL) {
		if (run->begun == run->shape->operations)
			return;
		run->begun++;
		run->open++;
		true_choose(run, call);
		call->is_done = false;
		call->is_lost = true_below(run, 1000) < run->shape->crashes;
		true_record(run, call, OP_INVOKE);
		return;
	}
	if (!call->is_done && (!call->is_lost || true_below(run, 2) == 0)) {
		true_take_effect(run, call);
		return;
	}
	true_record(run, call, call->is_lost ? OP_INFO : call->reply != NULL ? OP_OK : OP_FAIL);
	if (!call->is_done && true_below(run, 1000) < run->shape->late)
		run->late = *call;
	if (call->is_lost)
		call->process += run->shape->processes;
	call->f = NULL;
	run->open--;
}

/* Makes a history, which is valid unless the shape has lies. Free it with history_free(). */
static inline void
true_history(struct history *history, const struct true_shape *shape, uint64_t seed)
{
	struct true_run run = {.shape = shape, .history = history, .arena = &history->arena};

	*history = (struct history){.exact = shape->exact};
	random_seed(&run.random, seed, "true object", shape->type);
	run.state = true_first_state(run.arena, shape);
	for (int i = 0; i < shape->processes; i++)
		run.calls[i].process = i;
	while (run.begun < shape->operations || run.open > 0) {
		true_step(&run, &run.calls[true_below(&run, shape->processes)]);
		if (run.late.f != NULL && true_below(&run, 4 * shape->processes) == 0) {
			true_take_effect(&run, &run.late);
			run.late.f = NULL;
		}
	}
}

#endif
