/*
 * Judges registers under keys. They must be linearizable, and a read of nil means that nothing was written yet.
 *
 * With the model `eventual` any read may be stale. But it returns no value that nobody wrote, and not nil once a write
 * has had time to spread (fault_free.h). The final reads of a key must be equal, and return a value that may
 * have been written; nil only if no write was acknowledged. And nobody may have overwritten that value knowingly:
 *
 *	process 0  write 1  ok
 *	process 1  read     ok, 1
 *	process 1  write 2  ok
 *	process 0  read     ok, 1, final
 *
 * What it cannot see: whether a value was overwritten that was written more than once.
 */
#include <string.h>

#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/check/named_errors.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "registers.h"

enum { UNWRITTEN, OVERWRITTEN, DIVERGED, INVENTED, UNSEEN, REFUSED, ERRORS };

struct key {
	const struct op *final;                /* the first final read; NULL: there is none */
	size_t writes;                         /* of its value, other than refused ones */
	const struct op *first, *acknowledged; /* the first and the last acknowledged write of any value */
	const struct op *overwrite;            /* the last one of a process that had read the final value */
	struct value_table readers;            /* those processes */
};

struct registers {
	struct arena *arena;
	struct value_table names;
	struct key *keys; /* by number in `names` */
	struct named_error errors[ERRORS];
	struct value_table written; /* each [key value] that may have been written so far */
	struct fault_free fault_free;
	bool proven;
};

static void
add_error(struct registers *r, int kind, const struct op *other, const struct op *final)
{
	struct value *error = value_collection(r->arena, VALUE_MAP), *ops = value_collection(r->arena, VALUE_VECTOR);

	if (other != NULL)
		value_push(r->arena, ops, op_value(r->arena, other));
	value_push(r->arena, ops, op_value(r->arena, final));
	value_put_keyword(r->arena, error, "key", final->value->items[0]);
	value_put_keyword(r->arena, error, "ops", ops);
	named_error_add(r->arena, &r->errors[kind], error);
}

static struct key *
key_of(const struct registers *r, const struct op *op)
{
	return &r->keys[value_table_find(&r->names, op->value->items[0])];
}

static void
take_final(struct registers *r, const struct op *op)
{
	struct key *key = key_of(r, op);

	if (key->final == NULL)
		key->final = op;
	else if (!value_equal(key->final->value, op->value))
		add_error(r, DIVERGED, key->final, op);
}

static void
judge_read(struct registers *r, const struct op *asked, const struct op *read)
{
	const struct value *name = read->value->items[0], *value = read->value->items[1];
	const struct op *first = key_of(r, read)->first;

	if (value_table_find(&r->written, read->value) != VALUE_TABLE_NONE)
		return;
	if (value->type != VALUE_NIL)
		named_error_tell(r->arena, &r->errors[INVENTED], NULL, read,
		    SENTENCE("register-not-yet-written key value",
			"A read of key %s returned %s. No write of that value can have happened by then."),
		    check_text(r->arena, name), check_text(r->arena, value));
	else if (first != NULL && fault_free_has_spread(&r->fault_free, first, asked))
		named_error_tell(r->arena, &r->errors[UNSEEN], first, read,
		    "Key %s was written at %.3f s, and a read found nothing at %.3f s.", check_text(r->arena, name),
		    named_error_seconds(first), named_error_seconds(read));
}

static void
take(struct registers *r, const struct history *history, const struct op *op)
{
	struct key *key = key_of(r, op);
	bool is_final_value = key->final != NULL && value_equal(op->value, key->final->value);

	if (strcmp(op->f, "read") == 0) {
		if (op->type == OP_OK && !op->final && op->pair >= 0)
			judge_read(r, &history->ops[op->pair], op);
		if (op->type == OP_OK && is_final_value)
			value_table_add(&key->readers, value_int(r->arena, op->process));
	} else if (op->type == OP_INVOKE) {
		if (op->pair >= 0 && history->ops[op->pair].type == OP_FAIL)
			return;
		key->writes += is_final_value;
		value_table_add(&r->written, op->value);
	} else if (op->type == OP_OK) {
		const struct value process = {.type = VALUE_INT, .integer = op->process};

		key->first = key->first != NULL ? key->first : op;
		key->acknowledged = op;
		if (!is_final_value && value_table_find(&key->readers, &process) != VALUE_TABLE_NONE)
			key->overwrite = op;
	}
}

static void
judge_key(struct registers *r, const struct key *key)
{
	if (key->final == NULL) {
		r->proven &= key->acknowledged == NULL;
	} else if (key->final->value->items[1]->type == VALUE_NIL) {
		if (key->writes == 0 && key->acknowledged != NULL)
			add_error(r, OVERWRITTEN, key->acknowledged, key->final);
	} else if (key->writes == 0) {
		add_error(r, UNWRITTEN, NULL, key->final);
	} else if (key->writes == 1 && key->overwrite != NULL) {
		add_error(r, OVERWRITTEN, key->overwrite, key->final);
	}
}

static const struct value *
judge(struct registers *r, const struct history *history)
{
	struct value *result = value_collection(r->arena, VALUE_MAP);
	const struct op *ops = history->ops;

	for (size_t i = 0; i < history->count; i++) {
		if (!op_is_client(&ops[i]))
			continue;
		if (!value_is_sequence(ops[i].value) || ops[i].value->count != 2 ||
		    (strcmp(ops[i].f, "read") != 0 && strcmp(ops[i].f, "write") != 0))
			return check_failed(
			    r->arena, "operation %lld is no read or write of [key value]", (long long)ops[i].index);
		value_table_add(&r->names, ops[i].value->items[0]);
	}
	r->keys = arena_zero(r->arena, r->names.count * sizeof(*r->keys));
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&ops[i]) && ops[i].final && ops[i].type == OP_OK && strcmp(ops[i].f, "read") == 0)
			take_final(r, &ops[i]);
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&ops[i]))
			take(r, history, &ops[i]);
		else
			fault_free_note(&r->fault_free, &ops[i]);
	for (size_t i = 0; i < r->names.count; i++) {
		judge_key(r, &r->keys[i]);
		value_table_free(&r->keys[i].readers);
	}
	named_errors_put(r->arena, result, r->errors, ERRORS,
	    r->proven ? NULL : "a final read failed, or a written key has no final read");
	value_put_int(r->arena, result, "key-count", (int64_t)r->names.count);
	return result;
}

const struct value *
check_registers(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct registers r = {
	    .arena = arena,
	    .errors = {{.name = "unwritten-value"}, {.name = "overwritten-value"}, {.name = "diverged"},
		{.name = "invented-read"}, {.name = "unseen-write"}, {.name = ALWAYS_REFUSED_ERROR}},
	    .fault_free = fault_free_begin(options),
	    .proven = final_reads_answered(arena, history),
	};
	struct history exact = *history;
	const struct value *result;

	exact.exact = true;
	if (!check_is_eventual(options))
		return check_linearizable(arena, &exact, options);
	always_refused_judge(arena, history, options, NULL, &r.errors[REFUSED]);
	result = judge(&r, history);
	value_table_free(&r.names);
	value_table_free(&r.written);
	return result;
}
