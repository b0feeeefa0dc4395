/*
 * Keeps a run's operations, pairs them as jepsen.history does, and writes them, one a line.
 * history_read.c reads them.
 */
#include "history.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "encode.h"
#include "harness/value/text/edn_pieces.h"
#include "harness/value/text/text_write.h"

#define WRITE_BYTES 65536 /* write the text whenever it reaches this size */

static const char *const type_names[] = {
    [OP_INVOKE] = "invoke",
    [OP_OK] = "ok",
    [OP_FAIL] = "fail",
    [OP_INFO] = "info",
};

/* ---- pairing ------------------------------------------------------------------- */

/* Notes what is wrong with an operation, unless an earlier one was wrong. */
static void
fault(struct history *history, const char **first, const struct op *op, const char *what)
{
	if (*first == NULL)
		*first = arena_printf(&history->arena, "process %lld %s (index %lld)", (long long)op->process, what,
		    (long long)op->index);
}

/*
 * A client's operation is open from its invocation to its completion. The nemesis opens and completes
 * operations by turns, whatever their type says.
 */
static void
pair(struct history *history, struct op *op)
{
	int64_t *open = number_map_add(&history->open, (uint64_t)op->process, -1);
	int64_t position = op - history->ops;
	bool opens = op_is_client(op) ? op->type == OP_INVOKE : *open < 0;

	op->pair = -1;
	if (opens) {
		if (*open >= 0) {
			fault(history, &history->fault, op, "invokes while another operation of it is open");
			fault(history, &history->clash, op, "invokes while another operation of it is open");
		}
		*open = position;
		return;
	}
	if (*open < 0) {
		fault(history, &history->fault, op, "completes what it has not invoked");
		return;
	}
	op->pair = *open;
	history->ops[*open].pair = position;
	*open = -1;
}

/* ---- the history --------------------------------------------------------------- */

void
history_reserve(struct history *history)
{
	ARRAY_GROW(history->ops, history->count, history->capacity);
}

struct op *
history_append_indexed(struct history *history, const struct op *op)
{
	struct op *copy;

	assert(op->f != NULL && op->value != NULL);
	history_reserve(history);
	copy = &history->ops[history->count++];
	*copy = *op;
	pair(history, copy);
	if (history->journal != NULL)
		history_write(&(struct history){.ops = copy, .count = 1}, history->journal);
	return copy;
}

struct op *
history_append(struct history *history, const struct op *op)
{
	struct op numbered = *op;

	numbered.index = (int64_t)history->count;
	return history_append_indexed(history, &numbered);
}

void
history_break_off(struct history *history, const char *why)
{
	history->unfinished = why;
	history->lacks_end = true;
	for (size_t i = 0, count = history->count; i < count && history->fault == NULL; i++) {
		struct op end = history->ops[i];

		if (end.type != OP_INVOKE || !op_is_client(&end) || end.pair >= 0)
			continue;
		end.type = OP_INFO;
		end.time = history->ops[count - 1].time;
		history_append(history, &end);
	}
}

void
history_free(struct history *history)
{
	free(history->ops);
	number_map_free(&history->open);
	arena_free(&history->arena);
	*history = (struct history){0};
}

static const char *
keep_text(struct arena *arena, const char *text)
{
	return text != NULL ? arena_copy(arena, text, strlen(text)) : NULL;
}

const struct history *
history_derive(struct arena *arena, const struct history *like, struct op *ops, size_t count)
{
	struct history *derived = arena_alloc(arena, sizeof(*derived));
	struct history pairing = {.ops = ops};

	for (size_t i = 0; i < count; i++)
		pair(&pairing, &ops[i]);
	*derived = (struct history){
	    .ops = ops,
	    .count = count,
	    .fault = keep_text(arena, pairing.fault),
	    .clash = keep_text(arena, pairing.clash),
	    .exact = like->exact,
	    .lacks_end = like->lacks_end,
	    .lacks_fields = like->lacks_fields,
	    .lacks_finals = like->lacks_finals,
	    .others = like->others,
	};
	number_map_free(&pairing.open);
	arena_free(&pairing.arena);
	return derived;
}

struct op *
history_copy_ops(struct arena *arena, const struct history *history)
{
	struct op *ops = arena_alloc(arena, history->count * sizeof(*ops));

	for (size_t i = 0; i < history->count; i++)
		ops[i] = history->ops[i];
	return ops;
}

/* ---- operations ------------------------------------------------------------------ */

const char *
op_type_name(enum op_type type)
{
	return type_names[type];
}

static const struct value *
process_value(struct arena *arena, const struct op *op)
{
	if (op->process >= 0)
		return value_int(arena, op->process);
	if (op->process < PROCESS_OTHER && op->extra != NULL && value_get(op->extra, "process") != NULL)
		return value_get(op->extra, "process");
	return value_keyword(arena, "nemesis");
}

/* Adds the members that only some operations have. */
static void
put_optional(struct arena *arena, struct value *map, const struct op *op)
{
	if (op->final)
		value_put_keyword(arena, map, "final?", &value_true);
	if (op->exception != NULL)
		value_put_keyword(arena, map, "exception", op->exception);
	if (op->error != NULL)
		value_put_keyword(arena, map, "error", op->error);
	for (size_t i = 0; op->extra != NULL && i < op->extra->count; i += 2)
		if (!value_is_keyword(op->extra->items[i], "process"))
			value_put(arena, map, op->extra->items[i], op->extra->items[i + 1]);
}

const struct value *
op_value(struct arena *arena, const struct op *op)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_int(arena, map, "index", op->index);
	value_put_int(arena, map, "time", op->time);
	value_put_keyword(arena, map, "type", value_keyword(arena, type_names[op->type]));
	value_put_keyword(arena, map, "process", process_value(arena, op));
	value_put_keyword(arena, map, "f", value_keyword(arena, op->f));
	value_put_keyword(arena, map, "value", op->value);
	put_optional(arena, map, op);
	return value_tagged(arena, "jepsen.history.Op", map);
}

/* A line has the members of op_value(), and then the node and the client. */
static void
write_op(struct buffer *out, struct arena *arena, struct edn_pieces *pieces, const struct op *op)
{
	struct value *optional = value_collection(arena, VALUE_MAP);

	buffer_append_string(out, "{:index ");
	encode_integer(out, op->index);
	buffer_append_string(out, ", :time ");
	encode_integer(out, op->time);
	buffer_append_string(out, ", :type :");
	buffer_append_string(out, type_names[op->type]);
	buffer_append_string(out, ", :process ");
	edn_write(out, process_value(arena, op));
	buffer_append_string(out, ", :f :");
	buffer_append_string(out, op->f);
	buffer_append_string(out, ", :value ");
	edn_pieces_write(pieces, out, op->value);
	put_optional(arena, optional, op);
	for (size_t i = 0; i < optional->count; i++) {
		buffer_append_string(out, i % 2 == 0 ? ", " : " ");
		edn_write(out, optional->items[i]);
	}
	if (op->node != NULL) {
		buffer_append_string(out, ", :node ");
		text_write(out, op->node, strlen(op->node), TEXT_EDN);
		buffer_append_string(out, ", :client \"c");
		encode_integer(out, op->client);
		buffer_append_char(out, '"');
	}
	buffer_append_string(out, "}\n");
}

void
history_write(const struct history *history, FILE *file)
{
	struct buffer lines = {0};
	struct edn_pieces pieces = {};
	struct arena arena = {0};

	for (size_t i = 0; i < history->count; i++) {
		write_op(&lines, &arena, &pieces, &history->ops[i]);
		arena_clear(&arena);
		if (lines.length >= WRITE_BYTES) {
			fwrite(lines.bytes, 1, lines.length, file);
			lines.length = 0;
		}
	}
	if (lines.length > 0)
		fwrite(lines.bytes, 1, lines.length, file);
	arena_free(&arena);
	edn_pieces_free(&pieces);
	buffer_free(&lines);
}

bool
history_has_success(const struct history *history, const char *f)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].type == OP_OK && strcmp(history->ops[i].f, f) == 0)
			return true;
	return false;
}

bool
history_has_clients(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]))
			return true;
	return false;
}
