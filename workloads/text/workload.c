/* Clients edit the same documents at once. No character is typed twice in a document, so each can be followed. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "documents.h"
#include "harness/check/final_reads.h"
#include "harness/network/loop.h"

#define RUN_MAX        3     /* characters of a drawn insert */
#define TEXT_BYTES_MAX 16384 /* of a scenario's insert */
#define NAME_BYTES_MAX 255   /* of a document */

/* When these are used up, the next document begins. */
static const char alphabet[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

static const struct rpc rpcs[] = {
    {"insert", "insert_ok", {{"result", SCHEMA_ANY}}},
    {"delete", "delete_ok", {{"result", SCHEMA_ANY}, {"deleted", SCHEMA_ANY}}},
    {"read", "read_ok", {{"result", SCHEMA_ANY}}},
};

struct state {
	int64_t doc;        /* the one that is being edited */
	size_t typed;       /* characters of it */
	int64_t cursor;     /* where the last edit was, by any worker */
	size_t length;      /* of its last result */
	struct value *docs; /* the names of all that were edited */
	int readers;        /* so many workers read them in the end: one for each node */
	struct reader {
		size_t read, failed;
		int64_t due;
	} * progress;
};

/* ---- operations --------------------------------------------------------------------- */

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;

	state->docs = value_collection(arena, VALUE_VECTOR);
	state->readers = options->cluster.node_count;
	state->progress = arena_zero(arena, (size_t)state->readers * sizeof(*state->progress));
}

static struct value *
in_document(struct arena *arena, const struct value *doc)
{
	struct value *value = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, value, "doc", doc);
	return value;
}

/* Most edits are at or beside the last one, where they meet those of other nodes. Some are at either end. */
static int64_t
move_cursor(struct state *state, struct random *random)
{
	int64_t anywhere = (int64_t)random_below(random, state->length + 1), here = state->cursor;

	state->cursor = ONE_OF(random, here, here, here + 1, here + 1, here > 0 ? here - 1 : 0, anywhere, anywhere, 0,
	    (int64_t)state->length + 1);
	return state->cursor;
}

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	static const char *const kinds[] = {"insert", "insert", "insert", "insert", "delete", "read"};
	struct state *state = arg;
	size_t run = (size_t)ONE_OF(random, 1, 1, 1, 2, RUN_MAX);
	struct value *value;

	if (state->typed + run >= sizeof(alphabet)) {
		state->doc++;
		state->typed = state->length = 0;
		state->cursor = 0;
	}
	next->f = kinds[random_below(random, sizeof(kinds) / sizeof(kinds[0]))];
	next->value = value = in_document(arena, value_printf(arena, "d%" PRId64, state->doc));
	if (strcmp(next->f, "read") != 0)
		value_put_int(arena, value, "index", move_cursor(state, random));
	if (strcmp(next->f, "insert") == 0) {
		value_put_keyword(arena, value, "text", value_string_n(arena, alphabet + state->typed, run));
		state->typed += run;
	}
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct state *state = arg;
	const struct value *doc = value_get(value, "doc");
	int64_t number =
	    doc != NULL && doc->type == VALUE_STRING && doc->length > 0 ? strtoll(doc->text + 1, NULL, 10) : -1;

	if (number >= state->doc && number < INT32_MAX)
		state->doc = number + 1;
}

static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	next->f = "read";
	next->value = documents_has_arguments(op) ? in_document(arena, value_get(op->value, "doc")) : NULL;
	return next->value != NULL;
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;
	const struct value *doc = value_get(op->value, "doc");
	size_t i = state->docs->count;

	if (op->final && worker < state->readers) {
		struct reader *reader = &state->progress[worker];

		reader->due = op->time + MS_NS; /* explanations tell requests apart by their times */
		++*(op->type == OP_OK ? &reader->read : &reader->failed);
	}
	if (!documents_has_arguments(op))
		return;
	while (i > 0 && !value_equal(state->docs->items[i - 1], doc))
		i--;
	if (i == 0)
		value_push(arena, state->docs, doc);
	if (op->type == OP_OK && (i == 0 || i == state->docs->count))
		state->length = value_get(op->value, "result")->length;
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;
	const struct reader *reader = worker < state->readers ? &state->progress[worker] : NULL;

	return reader != NULL && reader->read < state->docs->count && reader->failed < FINAL_READS_FAILURES
		   ? reader->due
		   : INT64_MAX;
}

static void
final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	const struct state *state = arg;

	next->f = "read";
	next->value = in_document(arena, state->docs->items[state->progress[worker].read]);
}

/* ---- the client ----------------------------------------------------------------------- */

static void
answered(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *asked = call_op(call)->value, *result = value_get(reply, "result");
	const struct value *deleted = value_get(reply, "deleted");
	struct value *map = in_document(arena, value_get(asked, "doc"));

	if (result->type != VALUE_STRING || (deleted != NULL && deleted->type != VALUE_STRING)) {
		call_malformed(call, reply, "a result is a string, and so is what was deleted");
		return;
	}
	if (value_get(asked, "index") != NULL)
		value_put_keyword(arena, map, "index", value_get(asked, "index"));
	if (value_get(asked, "text") != NULL)
		value_put_keyword(arena, map, "text", value_get(asked, "text"));
	if (deleted != NULL)
		value_put_keyword(arena, map, "deleted", deleted);
	value_put_keyword(arena, map, "result", result);
	call_ok(call, map);
}

static const char *
cannot_be_typed(const struct value *text)
{
	return documents_is_ascii(text) ? NULL : ":text must be printable ASCII";
}

static const struct op_kind ops[] = {
    {"insert", "{:doc \"d0\", :index 0, :text \"ab\"}",
	{OP_RECORD({OP_STRING(":doc"), .max = NAME_BYTES_MAX}, {OP_INTEGER(":index", 0, INT32_MAX)},
	    {OP_STRING(":text"), .min = 1, .max = TEXT_BYTES_MAX, .broken_rule = cannot_be_typed})}},
    {"delete", "{:doc \"d0\", :index 0}",
	{OP_RECORD({OP_STRING(":doc"), .max = NAME_BYTES_MAX}, {OP_INTEGER(":index", 0, INT32_MAX)})}},
    {"read", "{:doc \"d0\"}", {OP_RECORD({OP_STRING(":doc"), .max = NAME_BYTES_MAX})}},
    {0},
};

static void
invoke(struct call *call)
{
	static const char *const names[] = {"doc", "index", "text"};
	struct arena *arena = call_arena(call);
	const struct op *op = call_op(call);
	struct value *fields = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (value_get(op->value, names[i]) != NULL)
			value_put_string(arena, fields, names[i], value_get(op->value, names[i]));
	call_rpc(call, &rpcs[op_kind_find(ops, op->f) - ops], fields, 0, answered);
}

/* ---- the workload ------------------------------------------------------------------- */

static const char *const kinds[] = {"insert", "delete", "read", NULL};
static const char *const idempotent[] = {"read", NULL};

static bool
has_documents(const struct history_shape *shape)
{
	for (const struct op *op = shape->history->ops; op < shape->history->ops + shape->history->count; op++)
		if (op_is_client(op))
			return documents_has_arguments(op);
	return false;
}

const struct workload text_workload = {
    .name = "text",
    .summary = "a text that many clients edit at once: replicas converge, and no two characters change their order",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.begin = begin,
    .generator.generate = generate,
    .generator.each_thread = true,
    .generator.skip = skip,
    .generator.read_back = read_back,
    .generator.update = update,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_text_editing,
    .checker.explain = {.promises = text_promises, .meanings = text_meanings},
    .checker.histories.functions = FUNCTIONS("delete", "insert", "read"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_VALUES + 30,
	.functions = FUNCTIONS("insert"),
	.fits = has_documents},

    .rules.answers.otherwise =
	"each text has the typed characters in a consistent order, and each edit is at its index",
    .rules.end.otherwise = "each node reads each document in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &text_effects,
};
