/* Sorts the fields of operations that no checker reads: notes, keys, and those that only the user can tell. */
#include <string.h>

#include "audit.h"
#include "harness/check/recognition.h"
#include "harness/value/value_table.h"

#define OPEN_FIELDS_MAX 20 /* more are not listed */

/* What tools note about an operation: where it ran, how long, under which number, and what went wrong. */
static const char *const notes[] = {"addr", "address", "attempt", "client", "client-id", "client_id", "conn",
    "connection", "coordinator", "debug", "duration", "elapsed", "endpoint", "error", "exception", "final?", "host",
    "inspection?", "latency", "leader", "msg-id", "msg_id", "node", "op-id", "op-index", "op_id", "peer", "process",
    "replica", "request-id", "request_id", "retries", "seq", "server", "session", "thread", "time-ms", "time-ns",
    "time_ms", "time_ns", "timestamp", "trace", "ts", "worker", NULL};

/* Names that say that a field is the key, the most usual one first. */
static const char *const key_names[] = {
    "key", "k", "register", "reg", "object", "obj", "variable", "var", "lock", "queue", "counter", "resource", NULL};

const struct value *
audit_field(const struct op *op, const char *name)
{
	const struct value *value = strcmp(name, "value") == 0 ? op->value : value_get(op->extra, name);

	return value != NULL && value->type != VALUE_NIL ? value : NULL;
}

bool
audit_field_is_open(const struct value *key, const struct reading *reading)
{
	if (key->type != VALUE_KEYWORD && key->type != VALUE_STRING)
		return false;
	return !recognition_lists(notes, key->text) && !recognition_lists(reading->keys, key->text) &&
	       !recognition_lists(reading->ignored, key->text) && !recognition_lists(reading->values, key->text);
}

const struct value *
audit_open_fields(struct arena *arena, const struct history *history, const struct reading *reading)
{
	struct value *open = value_collection(arena, VALUE_VECTOR);
	struct value_table seen = {0};

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		for (size_t k = 0; op_is_client(op) && op->extra != NULL && k < op->extra->count; k += 2) {
			const struct value *key = op->extra->items[k];
			size_t known = seen.count;

			if (op->extra->items[k + 1]->type != VALUE_NIL && value_table_add(&seen, key) == known &&
			    open->count < OPEN_FIELDS_MAX && audit_field_is_open(key, reading))
				value_push(arena, open, key);
		}
	}
	value_table_free(&seen);
	return open;
}

const char *const *
audit_add_field(struct arena *arena, const char *const *fields, const char *field)
{
	static const char *const none[] = {NULL};
	size_t count = 0;
	const char **more;

	if (fields == NULL)
		fields = none;
	while (fields[count] != NULL)
		count++;
	more = arena_zero(arena, (count + 2) * sizeof(*more));
	for (size_t i = 0; i < count; i++)
		more[i] = fields[i];
	more[count] = field;
	return more;
}

const char *const *
audit_key_fields(struct arena *arena, const struct history *history, const struct reading *reading)
{
	const struct value *open;

	if (reading->keys != NULL || reading->pairs == PAIRS_KEYED)
		return reading->keys;
	open = audit_open_fields(arena, history, reading);
	for (const char *const *name = key_names; *name != NULL; name++)
		for (size_t i = 0; i < open->count; i++)
			if (strcmp(open->items[i]->text, *name) == 0)
				return audit_add_field(arena, NULL, *name);
	return NULL;
}

/* A field that follows from the function is no key, and neither is a value that only names the process. */
bool
audit_may_be_key(const struct history *history, const char *name, bool may_be_unique)
{
	struct value_table keys = {0}, functions = {0}, both = {0};
	struct arena arena = {0};
	size_t invoked = 0;
	bool may = true, names_process = strcmp(name, "value") == 0;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct value *key = audit_field(op, name), *f;

		if (!op_is_client(op) || op->type != OP_INVOKE)
			continue;
		if (!(may = key != NULL))
			break;
		f = value_keyword(&arena, op->f);
		value_table_add(&keys, key);
		value_table_add(&functions, f);
		value_table_add(&both, value_pair(&arena, f, key));
		names_process &= key->type == VALUE_INT && key->integer == op->process;
		invoked++;
	}
	may &= keys.count > 1 && both.count > functions.count && !names_process;
	may &= keys.count < invoked || may_be_unique;
	value_table_free(&keys);
	value_table_free(&functions);
	value_table_free(&both);
	arena_free(&arena);
	return may;
}
