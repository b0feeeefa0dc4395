/* Record append: many clients append to one file, and the nodes choose the offsets. In the end all chunks are read. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "chunks.h"
#include "harness/check/final_reads.h"
#include "harness/network/loop.h"
#include "harness/value/value_table.h"

#define FILES          2   /* in use at a time */
#define FILE_LIFE      20  /* about so many appends, and a new file replaces the oldest */
#define NAME_BYTES_MAX 255 /* of a file */
#define RECORD_MAX     32  /* bytes */
#define LETTERS_MAX    20  /* of a drawn record */
#define REPLICAS       3   /* so many reads of each chunk in the end */
#define RECENT         4   /* most reads are of the last so many chunks */
#define ASTRAY         8   /* one read in so many asks for a chunk that does not exist */

static const struct rpc append_record = {"append", "append_ok", {{"chunk", SCHEMA_INT}, {"offset", SCHEMA_INT}}};
static const struct rpc read_chunk = {"read", "read_ok", {{"server", SCHEMA_ANY}, {"data", SCHEMA_ANY}}};

struct state {
	int64_t file, records;
	struct value *chunks; /* [file chunk] of each chunk with an acknowledged record */
	struct value *finals; /* those, and the chunks that a refused append may have begun */
	int workers;
	struct reader {
		size_t done; /* so many of its final reads */
		int failures;
		int64_t due;
	} * readers;
};

/* ---- operations --------------------------------------------------------------------- */

static void
begin(void *arg, struct arena *arena, const struct test_options *options)
{
	struct state *state = arg;

	state->chunks = value_collection(arena, VALUE_VECTOR);
	state->finals = value_collection(arena, VALUE_VECTOR);
	state->workers = options->concurrency;
	state->readers = arena_zero(arena, (size_t)state->workers * sizeof(*state->readers));
}

static void
make_read(
    struct arena *arena, const struct value *file, const struct value *chunk, int64_t replica, struct op_template *next)
{
	struct value *value = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, value, "file", file);
	value_put_keyword(arena, value, "chunk", chunk);
	value_put_int(arena, value, "replica", replica);
	next->f = "read";
	next->value = value;
}

/* A record names itself, and shows where it begins and ends. */
static const struct value *
draw_record(struct state *state, struct random *random, struct arena *arena)
{
	char letters[LETTERS_MAX + 1] = {0};

	state->records++;
	memset(letters, 'a' + (int)(state->records % 26), 1 + random_below(random, LETTERS_MAX));
	return value_printf(arena, "<%" PRId64 "%s>", state->records, letters);
}

/* Some reads ask for a file that nobody has appended to yet, or for a chunk far behind the end of a file. */
static void
draw_read(const struct state *state, struct random *random, struct arena *arena, const struct value *file,
    struct op_template *next)
{
	size_t count = state->chunks->count, range = count > RECENT && random_below(random, 4) > 0 ? RECENT : count;
	const struct value *chunk = value_int(arena, 0);

	if (count > 0 && random_below(random, ASTRAY) > 0) {
		const struct value *known = state->chunks->items[count - 1 - random_below(random, range)];

		file = known->items[0];
		chunk = known->items[1];
	} else if (count > 0 && random_below(random, 2) == 0) {
		file = value_printf(arena, "f%" PRId64, state->file + FILES);
	} else if (count > 0) {
		chunk = value_int(arena, FAR_CHUNK);
	}
	make_read(arena, file, chunk, (int64_t)random_below(random, REPLICAS), next);
}

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	const struct value *file = value_printf(arena, "f%" PRId64, state->file + (int64_t)random_below(random, FILES));
	struct value *value;

	if (random_below(random, 3) == 0) {
		draw_read(state, random, arena, file, next);
		return true;
	}
	value = value_collection(arena, VALUE_MAP);
	value_put_keyword(arena, value, "file", file);
	value_put_keyword(arena, value, "record", draw_record(state, random, arena));
	state->file += random_below(random, FILE_LIFE) == 0;
	next->f = "append";
	next->value = value;
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *, const struct value *value)
{
	struct state *state = arg;
	const struct value *record = chunks_text(value, "record");
	int64_t number = record != NULL && record->length > 0 ? strtoll(record->text + 1, NULL, 10) : 0;

	if (number > state->records && number < INT32_MAX)
		state->records = number;
}

/* After a read comes the next replica. After an append, its offset chooses one. */
static bool
read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	int64_t last = chunks_number(op->value, strcmp(op->f, "read") == 0 ? "replica" : "offset");

	if (op->type != OP_OK)
		return false;
	make_read(arena, value_get(op->value, "file"), value_get(op->value, "chunk"), (last + 1) % REPLICAS, next);
	return true;
}

static void
add_chunk(struct arena *arena, struct value *chunks, const struct value *file, int64_t number)
{
	for (size_t i = chunks->count; i-- > 0;)
		if (value_equal(chunks->items[i]->items[0], file) && chunks->items[i]->items[1]->integer == number)
			return;
	value_push(arena, chunks, value_pair(arena, file, value_int(arena, number)));
}

/* Returns the number after that of the file's newest chunk with an acknowledged record, or 0. */
static int64_t
next_chunk(const struct state *state, const struct value *file)
{
	for (size_t i = state->chunks->count; i-- > 0;)
		if (value_equal(state->chunks->items[i]->items[0], file))
			return state->chunks->items[i]->items[1]->integer + 1;
	return 0;
}

static void
update(void *arg, struct arena *arena, int worker, const struct op *op)
{
	struct state *state = arg;
	const struct value *file = chunks_text(op->value, "file");

	if (op->final) {
		state->readers[worker].due = op->time + MS_NS; /* explanations tell requests apart by their times */
		state->readers[worker].done += op->type == OP_OK;
		state->readers[worker].failures = op->type == OP_OK ? 0 : state->readers[worker].failures + 1;
	}
	if (file == NULL || strcmp(op->f, "append") != 0)
		return;
	if (op->type == OP_OK) {
		add_chunk(arena, state->chunks, file, chunks_number(op->value, "chunk"));
		add_chunk(arena, state->finals, file, chunks_number(op->value, "chunk"));
	} else if (op->type == OP_FAIL && next_chunk(state, file) < FAR_CHUNK) {
		add_chunk(arena, state->finals, file, next_chunk(state, file));
	}
}

/* The workers share the final reads. Returns the number of a worker's next one. */
static size_t
final_read_of(const struct state *state, int worker)
{
	return state->readers[worker].done * (size_t)state->workers + (size_t)worker;
}

static int64_t
final_due(const void *arg, int worker)
{
	const struct state *state = arg;
	bool has_given_up = state->readers[worker].failures >= FINAL_READS_FAILURES;

	return has_given_up || final_read_of(state, worker) >= state->finals->count * REPLICAS
		   ? INT64_MAX
		   : state->readers[worker].due;
}

static void
final_generate(void *arg, struct random *, struct arena *arena, int worker, struct op_template *next)
{
	const struct state *state = arg;
	size_t number = final_read_of(state, worker);
	const struct value *chunk = state->finals->items[number / REPLICAS];

	make_read(arena, chunk->items[0], chunk->items[1], (int64_t)(number % REPLICAS), next);
}

/* ---- the client ----------------------------------------------------------------------- */

/* Ends the operation with its arguments and two members of the reply. */
static void
succeed(
    struct call *call, const char *name, const struct value *value, const char *other_name, const struct value *other)
{
	struct arena *arena = call_arena(call);
	const struct value *asked = call_op(call)->value;
	struct value *map = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i < asked->count; i += 2)
		value_put(arena, map, asked->items[i], asked->items[i + 1]);
	value_put_keyword(arena, map, name, value);
	value_put_keyword(arena, map, other_name, other);
	value_dedupe(map);
	call_ok(call, map);
}

static void
appended(struct call *call, const struct value *reply)
{
	if (chunks_number(reply, "chunk") == -1 || chunks_number(reply, "offset") == -1)
		call_malformed(call, reply, "a chunk and an offset are integers from 0 to 2^62");
	else
		succeed(call, "chunk", value_get(reply, "chunk"), "offset", value_get(reply, "offset"));
}

static void
has_read(struct call *call, const struct value *reply)
{
	if (value_is_string(value_get(reply, "type"), "error"))
		succeed(call, "server", &value_nil, "data", value_string(call_arena(call), ""));
	else if (!call_is_node(call, value_get(reply, "server")) || chunks_text(reply, "data") == NULL)
		call_malformed(call, reply, "its server must be the id of a node, and its data a string");
	else
		succeed(call, "server", value_get(reply, "server"), "data", value_get(reply, "data"));
}

static bool
expects_error(const struct call *call, int64_t code)
{
	return code == ERROR_KEY_DOES_NOT_EXIST && strcmp(call_op(call)->f, "read") == 0;
}

static void
invoke(struct call *call)
{
	struct arena *arena = call_arena(call);
	const struct op *op = call_op(call);
	struct value *fields = value_collection(arena, VALUE_MAP);

	value_put_string(arena, fields, "file", value_get(op->value, "file"));
	if (strcmp(op->f, "append") == 0) {
		value_put_string(arena, fields, "record", value_get(op->value, "record"));
		call_rpc(call, &append_record, fields, 0, appended);
		return;
	}
	value_put_string(arena, fields, "chunk", value_get(op->value, "chunk"));
	value_put_string(arena, fields, "replica", value_get(op->value, "replica"));
	call_rpc(call, &read_chunk, fields, 0, has_read);
}

/* ---- the workload ------------------------------------------------------------------- */

static const char *const kinds[] = {"append", "read", NULL};
static const char *const idempotent[] = {"read", NULL};

static const struct op_kind ops[] = {
    {"append", "{:file \"f0\", :record \"<7hh>\"}",
	{OP_RECORD({OP_STRING(":file"), .max = NAME_BYTES_MAX}, {OP_STRING(":record"), .min = 1, .max = RECORD_MAX})}},
    {"read", "{:file \"f0\", :chunk 0, :replica 0}",
	{OP_RECORD({OP_STRING(":file"), .max = NAME_BYTES_MAX}, {OP_INTEGER(":chunk", 0, INT32_MAX)},
	    {OP_INTEGER(":replica", 0, INT32_MAX)})}},
    {0},
};

/* The model strings has appends, too. */
static bool
appends_records(const struct history_shape *shape)
{
	for (size_t i = 0; i < shape->history->count; i++)
		if (op_is_client(&shape->history->ops[i]) && value_get(shape->history->ops[i].value, "record") != NULL)
			return true;
	return false;
}

static const struct free_field free_fields[] = {
    {"read_ok", "server", "it may be any node, since no client sees where bytes are kept"},
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 1, .f = "append", .value = "{:file \"f0\", :record \"<1bbbb>\"}"},
    {.worker = 2, .f = "read", .value = "{:file \"f0\", :chunk 0, :replica 0}"},
    {.f = NULL},
};

static const struct phrase unique[] = {{"append", "[:record $record]", NULL, NULL}, {0}};

const struct workload gfs_workload = {
    .name = "gfs",
    .summary = "record append: every acknowledged record is whole, at its offset, in every replica that a client reads",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.begin = begin,
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.each_thread = true,
    .generator.skip = skip,
    .generator.read_back = read_back,
    .generator.update = update,
    .generator.final = {.flagged = true, .due = final_due, .generate = final_generate},

    .client.ops = ops,
    .client.unique = unique,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.expects_error = expects_error,

    .checker.check = check_gfs,
    .checker.explain = {.promises = gfs_promises, .meanings = gfs_meanings},
    .checker.histories.functions = FUNCTIONS("append", "read"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_VALUES + 20,
	.functions = FUNCTIONS("append"),
	.fits = appends_records},

    .rules.answers.otherwise = "records do not overlap, and reads have them at their offsets",
    .rules.free_fields = free_fields,
    .rules.end.otherwise = "the replicas of each chunk are read in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &gfs_effects,
};
