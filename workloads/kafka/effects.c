/* Every key takes messages at the survivors. All show every message, and list the same committed offsets. */
#include <inttypes.h>

#include "harness/explain/finding.h"
#include "harness/run/workload/effects.h"
#include "kafka.h"
#include "logs.h"

static void
poll_log(struct key_request *request)
{
	struct value *offsets = value_collection(request->arena, VALUE_MAP);

	value_put(request->arena, offsets, request->key, value_int(request->arena, request->offset));
	request->f = "poll";
	request->value = kafka_operation(request->arena, &(struct key_draw){.writes = false});
	request->extra = messages_poll_extra(request->arena, offsets, false);
	request->needs_new_process = true;
}

static struct value *
vector_of(struct arena *arena, const struct value *first)
{
	struct value *vector = value_collection(arena, VALUE_VECTOR);

	value_push(arena, vector, first);
	return vector;
}

static void
send_message(struct key_request *request)
{
	struct value *send = vector_of(request->arena, value_keyword(request->arena, "send"));

	value_push(request->arena, send, request->key);
	value_push(request->arena, send, request->fresh);
	request->f = "send";
	request->value = vector_of(request->arena, send);
}

static void
list_offset(struct key_request *request)
{
	request->f = "assign";
	request->value = vector_of(request->arena, request->key);
}

static const struct key_kind log_key = {
    .noun = "key", .item = "message", .read = poll_log, .write = send_message, .is_log = true};
static const struct key_kind commit_key = {.noun = "the committed offset of key", .read = list_offset};

static void
describe_polled(struct effects *e, const struct value *key, const struct value *pairs)
{
	effects_key(e, &log_key, key);
	for (size_t i = 0; i < pairs->count; i++) {
		effects_shown(e, pairs->items[i]->items[1]);
		effects_next(e, logs_offset_of(pairs->items[i]) + 1);
	}
}

/* A node may list a key without a commit as 0 or -1, or leave it out. */
static void
describe_listed(struct effects *e, const struct value *key, const struct value *listed)
{
	const struct value *offset = value_find(listed, key);

	effects_key(e, &commit_key, key);
	effects_state(e, offset == NULL || (offset->type == VALUE_INT && offset->integer <= 0) ? &value_nil : offset);
}

static void
describe(struct effects *e, const struct op *op)
{
	const struct value *polled = logs_polled(op), *committed = kafka_notes_of(op).committed;
	const struct value *send = evidence_item(op->value, 0);

	if (strcmp(op->f, "send") == 0 && evidence_item(send, 1)->type == VALUE_STRING) {
		effects_key(e, &log_key, evidence_item(send, 1));
		effects_acknowledged(e, evidence_item(evidence_item(send, 2), 1));
	}
	for (size_t i = 0; polled != NULL && i < polled->count; i += 2)
		describe_polled(e, polled->items[i], polled->items[i + 1]);
	for (size_t i = 0; committed != NULL && i < committed->count; i += 2)
		effects_key(e, &commit_key, committed->items[i]);
	if (effects_is_question(op) && commits_listed(op) > 0)
		describe_listed(e, op->value->items[0], kafka_notes_of(op).listed);
}

static void
enumerate(struct effects *e, int64_t number)
{
	effects_key(e, &log_key, value_printf(effects_arena(e), "%" PRId64, number));
}

const struct workload_effects kafka_effects = {.describe = describe, .enumerate = enumerate};
