/*
 * Append-only logs under keys, and consumers that read them (maelstrom.workload.kafka).
 * A client is producer and consumer: it sends messages one at a time, polls
 * what it is assigned, and tells the node how far it has come. What it is
 * assigned is the client's own business: a fresh one is assigned nothing.
 */
#include <string.h>

#include "harness/value/value_table.h"
#include "kafka.h"

static const struct rpc send_message = {"send", "send_ok", {{"offset", SCHEMA_INT}}};
static const struct rpc poll_logs = {"poll", "poll_ok", {{"msgs", SCHEMA_LOGS}}};
static const struct rpc commit_offsets = {"commit_offsets", "commit_offsets_ok", {{0}}};
static const struct rpc list_offsets = {
    "list_committed_offsets", "list_committed_offsets_ok", {{"offsets", SCHEMA_INTS}}};

struct consumer {
	const struct value *offsets; /* where the next poll begins, by key; NULL: nothing is assigned */
	const struct value *polled;  /* what is going to be committed */
};

static struct consumer *
consumer(struct call *call)
{
	return call_memory(call, sizeof(struct consumer));
}

static const struct value *
fields(struct arena *arena, const char *name, const struct value *value)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, name, value);
	return map;
}

static void
note(struct call *call, struct kafka_notes notes)
{
	notes.time = call_now(call);
	call_note(call, memcpy(arena_alloc(call_arena(call), sizeof(notes)), &notes, sizeof(notes)));
}

/* ---- assign ------------------------------------------------------------------------- */

/* The histories of early releases have numbers, but the keys of a poll are strings, as all keys in JSON are. */
static const struct value *
as_in_request(struct arena *arena, const struct value *key)
{
	return key->type == VALUE_INT ? value_printf(arena, "%lld", (long long)key->integer) : key;
}

/* A key that was assigned before is read on from where its consumer is, if it may; all others from the beginning. */
static void
assign(struct call *call, bool keeps)
{
	struct arena *arena = call_arena(call);
	const struct value *keys = call_op(call)->value, *old = consumer(call)->offsets;
	struct value *offsets = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < keys->count; i++) {
		const struct value *key = as_in_request(arena, keys->items[i]);
		const struct value *offset = keeps && old != NULL ? value_find(old, key) : NULL;

		value_put(arena, offsets, key, offset != NULL ? offset : value_int(arena, 0));
	}
	consumer(call)->offsets = offsets;
	call_ok(call, keys);
}

/*
 * Maelstrom asks for the committed offsets, but looks for them in the wrong place and never finds any. A node may list
 * more keys than it was asked for, since a client only looks up its own.
 */
static void
listed(struct call *call, const struct value *reply)
{
	note(call, (struct kafka_notes){.listed = value_get(reply, "offsets")});
	assign(call, true);
}

static void
begin_assign(struct call *call)
{
	const struct op *op = call_op(call);

	if (op->extra != NULL && value_get(op->extra, "seek-to-beginning?") != NULL)
		assign(call, false);
	else
		call_rpc(call, &list_offsets, fields(call_arena(call), "keys", op->value), 0, listed);
}

/* ---- send ---------------------------------------------------------------------------- */

static void
sent(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *const *asked = call_op(call)->value->items[0]->items;
	struct value *pair = value_collection(arena, VALUE_VECTOR), *operation = value_collection(arena, VALUE_VECTOR);
	struct value *operations = value_collection(arena, VALUE_VECTOR);

	value_push(arena, pair, value_get(reply, "offset"));
	value_push(arena, pair, asked[2]);
	value_push(arena, operation, asked[0]);
	value_push(arena, operation, asked[1]);
	value_push(arena, operation, pair);
	value_push(arena, operations, operation);
	call_ok(call, operations);
}

static void
begin_send(struct call *call)
{
	struct arena *arena = call_arena(call);
	const struct value *const *asked = call_op(call)->value->items[0]->items;
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_string(arena, map, "key", asked[1]);
	value_put_string(arena, map, "msg", asked[2]);
	call_writes(call, asked[1], asked[2]);
	call_rpc(call, &send_message, map, 0, sent);
}

/* ---- poll ------------------------------------------------------------------------------ */

const struct value *
kafka_poll_from(const struct op *op)
{
	const struct value *from = value_get(op->extra, "from");

	if (from == NULL || from->type != VALUE_MAP)
		return NULL;
	for (size_t i = 0; i < from->count; i += 2)
		if (from->items[i]->type != VALUE_STRING || from->items[i + 1]->type != VALUE_INT)
			return NULL;
	return from;
}

bool
kafka_poll_commits(const struct op *op)
{
	const struct value *commits = value_get(op->extra, "commit?");

	return commits == NULL || !value_equal(commits, &value_false);
}

static void
committed(struct call *call, const struct value *)
{
	struct arena *arena = call_arena(call);
	struct value *operation = value_collection(arena, VALUE_VECTOR);
	struct value *operations = value_collection(arena, VALUE_VECTOR);

	value_push(arena, operation, value_keyword(arena, "poll"));
	value_push(arena, operation, consumer(call)->polled);
	value_push(arena, operations, operation);
	call_ok(call, operations);
}

/* Raises `last` to the highest offset of a log, which may be nil. False if there is none behind it. */
static bool
find_last(const struct value *log, int64_t *last)
{
	for (size_t i = 0; log->type == VALUE_VECTOR && i < log->count; i++) {
		const struct value *offset = log->items[i]->items[0];

		if (offset->type != VALUE_INT || offset->integer == INT64_MAX)
			return false;
		if (offset->integer > *last)
			*last = offset->integer;
	}
	return true;
}

/* Moves on behind what was polled; never back. NULL if there is nothing behind it. */
static const struct value *
advance(struct arena *arena, const struct value *old, const struct value *logs)
{
	struct value *offsets = value_collection(arena, VALUE_MAP);
	struct value_table places = {0};
	bool ends = false;

	for (size_t i = 0; old != NULL && i + 1 < old->count; i += 2) {
		value_table_add(&places, old->items[i]);
		value_put(arena, offsets, old->items[i], old->items[i + 1]);
	}
	for (size_t i = 0; i + 1 < logs->count && !ends; i += 2) {
		size_t place = 2 * value_table_add(&places, logs->items[i]) + 1;
		int64_t last = -1;

		ends = !find_last(logs->items[i + 1], &last);
		if (place > offsets->count)
			value_put(arena, offsets, logs->items[i], value_int(arena, last + 1));
		else if (offsets->items[place]->integer <= last)
			offsets->items[place] = value_int(arena, last + 1);
	}
	value_table_free(&places);
	return ends ? NULL : offsets;
}

/* What there is to commit: of each key that had messages the highest offset. */
static const struct value *
to_commit(struct arena *arena, const struct value *logs)
{
	struct value *offsets = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i + 1 < logs->count; i += 2) {
		int64_t offset = 0;

		if (logs->items[i + 1]->type == VALUE_NIL || logs->items[i + 1]->count == 0)
			continue;
		find_last(logs->items[i + 1], &offset);
		value_put(arena, offsets, logs->items[i], value_int(arena, offset));
	}
	return offsets;
}

/* Reports the first log that was not asked for. The client would consume its messages. */
static void
compare_keys(struct call *call, const struct value *reply, const struct value *logs)
{
	const struct value *offsets = consumer(call)->offsets;

	for (size_t i = 0; i + 1 < logs->count; i += 2) {
		if (offsets != NULL && value_find(offsets, logs->items[i]) != NULL)
			continue;
		call_breach(call, reply, "answered-for-key", "answered for key %s, which it was not asked for",
		    call_text(call, logs->items[i]));
		return;
	}
}

static void
compare_logs(struct call *call, const struct value *reply, const struct value *logs)
{
	compare_keys(call, reply, logs);
	for (size_t i = 0; i + 1 < logs->count; i += 2) {
		const struct value *log = logs->items[i + 1];

		for (size_t k = 0; log->type == VALUE_VECTOR && k < log->count; k++)
			call_has_read(call, reply, logs->items[i], log->items[k]->items[1]);
	}
}

/*
 * What was polled, but for keys without a message: a node may leave these out or answer with an empty list. With the
 * list in the history Jepsen's checker would break off, and the verdict be unknown.
 */
static const struct value *
without_empty(struct arena *arena, const struct value *logs)
{
	struct value *kept = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i + 1 < logs->count; i += 2)
		if (logs->items[i + 1]->type == VALUE_VECTOR && logs->items[i + 1]->count > 0)
			value_put(arena, kept, logs->items[i], logs->items[i + 1]);
	return kept;
}

/* The consumer moves on at once, even if the commit fails. */
static void
polled(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	struct consumer *c = consumer(call);
	const struct value *logs = value_get(reply, "msgs"), *offsets, *commit;

	compare_logs(call, reply, logs);
	c->polled = without_empty(arena, logs);
	offsets = advance(arena, c->offsets, logs);
	if (offsets == NULL) {
		call_overflows(call, reply, "java.lang.ArithmeticException", "long overflow");
		return;
	}
	commit = c->polled->count > 0 && kafka_poll_commits(call_op(call)) ? to_commit(arena, c->polled) : NULL;
	if (c->polled->count > 0)
		note(call, (struct kafka_notes){.asked = c->offsets, .committed = commit});
	c->offsets = offsets;
	if (commit != NULL)
		call_rpc(call, &commit_offsets, fields(arena, "offsets", commit), 0, committed);
	else
		committed(call, NULL);
}

static void
begin_poll(struct call *call)
{
	struct arena *arena = call_arena(call);
	const struct value *offsets = consumer(call)->offsets, *from = kafka_poll_from(call_op(call));

	if (from != NULL)
		offsets = consumer(call)->offsets = from;
	if (offsets == NULL)
		offsets = value_collection(arena, VALUE_MAP);
	call_rpc(call, &poll_logs, fields(arena, "offsets", offsets), 0, polled);
}

/* ---- the workload ------------------------------------------------------------------------ */

static void
invoke(struct call *call)
{
	static const struct {
		const char *f;
		void (*begin)(struct call *);
	} kinds[] = {{"send", begin_send}, {"poll", begin_poll}, {"assign", begin_assign}, {"crash", call_info}};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (strcmp(kinds[i].f, call_op(call)->f) == 0)
			kinds[i].begin(call);
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct kafka_state *state = arg;

	if (op->type != OP_OK)
		return;
	if (state->finals[worker].reached == NULL)
		kafka_track(state, arena, op);
	else
		kafka_final_update(state, worker, op);
}

static const char *
refuse(struct arena *arena, const struct test_options *options)
{
	if (options->key_count <= KEY_POOL_COUNT_MAX)
		return NULL;
	return arena_printf(arena, "kafka cannot draw one of %lld keys: take at most %d", (long long)options->key_count,
	    KEY_POOL_COUNT_MAX);
}

static const char *const idempotent[] = {"assign", NULL};

static const char *const kinds[] = {"send", "poll", "assign", NULL};

static const char *
repeats_key(const struct value *keys)
{
	struct value_table seen = {0};
	size_t distinct = 0;

	while (distinct < keys->count && value_table_add(&seen, keys->items[distinct]) == distinct)
		distinct++;
	value_table_free(&seen);
	return distinct < keys->count ? "each key may appear only once" : NULL;
}

static const struct op_kind ops[] = {
    {"send", "[[:send \"0\" 7]]",
	{OP_TUPLE({OP_TUPLE({OP_KEYWORD(":send")}, {OP_STRING("a key")}, {OP_ORDERED("a message")})})}},
    {"poll", "[[:poll]]", {OP_TUPLE({OP_TUPLE({OP_KEYWORD(":poll")})})}},
    {"assign", "[\"0\" \"1\"]", {OP_LIST({OP_STRING("a key")}), .broken_rule = repeats_key}},
    {"crash", "nil", {OP_NIL}},
    {0},
};

static const struct phrase phrases[] = {
    {"send", "[[:send $key $message]]", "message $message to key $key", NULL},
    {"send", "[[:send $key [$offset $message]]]", NULL, "message $message to key $key: offset $offset"},
    {"poll", "[[:poll]]", "the client's keys for new messages", NULL},
    {"poll", "[[:poll $logs]]", NULL, "returns $logs"},
    {"$logs", "[$key $messages]", NULL, "for key $key: $messages"},
    {"$messages", "[$offset $message]", NULL, "message $message at offset $offset"},
    {"assign", "$keys", "the keys $keys to the client", "the keys $keys to the client"},
    {"crash", "nil", "the client, which forgets its keys", NULL},
    {0},
};

static bool
sends_or_polls(const struct history_shape *shape)
{
	return history_shape_has_micro_op(shape, "send") || history_shape_has_micro_op(shape, "poll");
}

static bool
has_other_transactions(const struct history_shape *shape)
{
	return shape->txn != NULL && !sends_or_polls(shape);
}

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* the node does not own the key */
    {.code = ERROR_TXN_CONFLICT},            /* a cas on a service has lost a race */
    {.code = ERROR_PRECONDITION_FAILED},     /* the same */
    ALLOWED_IN_COLLISIONS,
    {0},
};

/* A drawn assign is rare, and until then a poll returns nothing. So the first six workers get their keys here. */
static const struct opening_op opening[] = {
    {.worker = 0, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.worker = 1, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.worker = 2, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.worker = 1, .f = "send", .value = "[[:send \"0\" 1]]", .spread_ms = 400},
    {.worker = 2, .f = "poll", .value = "[[:poll]]"},
    {.worker = 3, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.worker = 4, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.worker = 5, .f = "assign", .value = "[\"0\" \"1\"]"},
    {.f = NULL},
};

static const struct checked_promise checked[] = {
    {.text = "an offset always has the same message", .f = "send"},
    {.text = "no acknowledged message is lost or duplicated", .f = "send"},
    {.text = "no poll skips a message, or goes back", .f = "poll"},
    {.text = "nodes list only offsets that clients have committed", .judge = JUDGE_ANSWERS},
    {.text = "every node has every message in the end", .judge = JUDGE_END},
    {0},
};

static const struct phrase unique[] = {
    {"send", "[:send $key $message]", NULL, NULL}, {"txn", "[:send $key $message]", NULL, NULL}, {0}};

const struct workload kafka_workload = {
    .name = "kafka",
    .summary = "append-only logs: no acknowledged message is lost, and all are read in order",
    .challenge = 5,
    .refuse = refuse,

    .generator.state_size = sizeof(struct kafka_state),
    .generator.begin = kafka_begin,
    .generator.generate = kafka_generate,
    .generator.opening = opening,
    .generator.skip = kafka_skip,
    .generator.update = update,
    .generator.final = {.due = kafka_final_due, .generate = kafka_final_generate, .limit_s = 10},
    .generator.final.progressed = kafka_final_progressed,

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,

    .checker.check = check_kafka,
    .checker.promises = checked,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = kafka_finding, .meanings = kafka_meanings, .signature = signature_of_kafka},
    .checker.explain.pictures = kafka_pictures,
    .checker.histories.functions = FUNCTIONS("assign", "poll", "send", "subscribe", "txn"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 30,
	.functions = FUNCTIONS("assign", "poll", "send", "subscribe")},
    .checker.histories.clues[1] = {.rank = CLUE_TXN + 30, .functions = FUNCTIONS("txn"), .fits = sends_or_polls},
    .checker.histories.has_other_values = has_other_transactions,
    .checker.figures = kafka_figures,

    .rules.answers.apply = kafka_judge_answers,
    .rules.end.apply = kafka_judge_end,
    .rules.evidence.otherwise = "offsets give the order, and the checker compares the final polls with all others",

    .liveness.kinds = kinds,
    .liveness.effects = &kafka_effects,

    .flags.contention = "--key-count 1 --max-writes-per-key 1000",
};
