/* Reads Jepsen's history.edn into operations. Errors give the line number. */
#include <errno.h>
#include <string.h>

#include "harness/os/file_read.h"
#include "harness/value/text/edn_reader.h"
#include "history_reader.h"
#include "value_table.h"

#define AHEAD 2048L /* bytes; the processor does not fetch the next page of a file by itself */

static bool
skip(struct history_reader *reader)
{
	const char *error;

	if (reader->end - reader->cursor >= 2 && memcmp(reader->cursor, "\n{", 2) == 0) {
		reader->cursor++;
		return true;
	}
	if (edn_skip(&reader->pool, &reader->cursor, reader->end, &error))
		return true;
	return history_refuse(reader, error, NULL);
}

/* Whether the text goes on with the name of this member. If so, moves behind it. */
static bool
has_name(struct history_reader *reader, enum history_member member)
{
	const char *name = member < HISTORY_OTHER ? history_member_name(member) : "";
	size_t length = strlen(name);

	if (length == 0 || (size_t)(reader->end - reader->cursor) < length + 2 || reader->cursor[0] != ':' ||
	    memcmp(reader->cursor + 1, name, length) != 0 || reader->cursor[length + 1] != ' ')
		return false;
	reader->cursor += length + 2;
	return true;
}

/* Whether the text goes on with exactly this. If so, moves behind it. */
static inline bool
has_text(const char **cursor, const char *end, const char *text)
{
	if ((size_t)(end - *cursor) < strlen(text) || memcmp(*cursor, text, strlen(text)) != 0)
		return false;
	*cursor += strlen(text);
	return true;
}

static inline bool
read_usual_type(const char **cursor, const char *end, struct op *op)
{
	if (has_text(cursor, end, ", :type :invoke"))
		op->type = OP_INVOKE;
	else if (has_text(cursor, end, ", :type :ok"))
		op->type = OP_OK;
	else if (has_text(cursor, end, ", :type :fail"))
		op->type = OP_FAIL;
	else
		return false;
	return true;
}

/* Reads all members up to :value, if they are written as Jepsen writes most of them. Otherwise the cursor stays. */
static bool
read_usual_start(struct history_reader *reader, struct op *op)
{
	const char *p = reader->cursor, *end = reader->end, *error;
	const struct value *f;

	if (!has_text(&p, end, ":index ") || !edn_small_number(&p, end, &op->index) || !has_text(&p, end, ", :time ") ||
	    !edn_small_number(&p, end, &op->time) || !read_usual_type(&p, end, op) ||
	    !has_text(&p, end, ", :process ") || !edn_small_number(&p, end, &op->process) ||
	    !has_text(&p, end, ", :f "))
		return false;
	f = edn_read_shared(&reader->pool, &p, end, &error);
	if (f == NULL || f->type != VALUE_KEYWORD || strlen(f->text) != f->length || !has_text(&p, end, ", :value "))
		return false;
	reader->pool.makes_pieces = reader->shares_reads && op->type == OP_OK;
	op->value = edn_read_shared(&reader->pool, &p, end, &error);
	reader->pool.makes_pieces = false;
	if (op->value == NULL)
		return false;
	op->f = f->text;
	reader->cursor = p;
	return true;
}

/* Reads the rest of an operation that has all members before `member`. Returns false if anything is unusual. */
static bool
read_members(struct history_reader *reader, struct history_pending *pending, enum history_member member)
{
	const struct value *key, *value;
	const char *error;
	unsigned seen = (1U << member) - 1;

	for (; edn_skip(&reader->pool, &reader->cursor, reader->end, &error); member++) {
		if (reader->cursor == reader->end)
			return false;
		if (*reader->cursor == '}') {
			reader->cursor++;
			return !value_dedupe(pending->extra);
		}
		key = NULL;
		if (!has_name(reader, member)) {
			key = edn_read_shared(&reader->pool, &reader->cursor, reader->end, &error);
			if (key == NULL)
				return false;
			member = history_member_of(key);
		}
		value = edn_read_shared(member <= HISTORY_FLEETING ? &reader->fleeting : &reader->pool, &reader->cursor,
		    reader->end, &error);
		if (value == NULL || (member < HISTORY_OTHER && (seen & 1U << member) != 0) ||
		    !history_op_take(reader, pending, member, key, value))
			return false;
		seen |= 1U << member;
	}
	return false;
}

/*
 * Reads an operation without making a map of it first, which takes half the time. Returns false, and leaves everything
 * as it was, if that does not work, for whatever reason.
 */
static bool
read_quickly(struct history_reader *reader)
{
	static const struct op empty;
	const char *start = reader->cursor;
	struct history_pending pending;
	struct op op = empty;
	bool usual;

	if (!has_text(&reader->cursor, reader->end, "{"))
		return false;
	usual = !reader->anonymous && reader->time_unit == 0 && read_usual_start(reader, &op);
	if (usual && has_text(&reader->cursor, reader->end, "}")) {
		history_append_indexed(reader->history, &op);
		history_reader_advance(reader);
		return true;
	}
	pending = history_op_begin(reader);
	pending.has_type = pending.has_process = usual;
	if (usual)
		pending.op = op;
	if (read_members(reader, &pending, usual ? HISTORY_ERROR : HISTORY_INDEX) && history_op_end(reader, &pending))
		return true;
	reader->cursor = start;
	reader->error->length = 0;
	return false;
}

/* Reads operations up to `close`, or up to the end of the text if `close` is NUL. */
static bool
read_ops(struct history_reader *reader, char close)
{
	const struct value *value;
	const char *error, *start;

	for (;;) {
		if (!skip(reader))
			return false;
		if (reader->cursor == reader->end)
			return close == '\0' || history_refuse_unless_cut(reader, reader->end, "unexpected end");
		if (close != '\0' && *reader->cursor == close) {
			reader->cursor++;
			return true;
		}
		if (reader->end - reader->cursor > 2 * AHEAD) {
			__builtin_prefetch(reader->cursor + AHEAD);
			__builtin_prefetch(reader->cursor + AHEAD + 64);
		}
		if (read_quickly(reader))
			continue;
		start = reader->cursor;
		value = edn_read(&reader->scratch, &reader->cursor, reader->end, &error);
		if (value == NULL)
			return history_refuse_unless_cut(reader, start, error);
		if (!history_take(reader, value))
			return false;
	}
}

bool
history_read_edn(struct history_reader *reader)
{
	char open;

	if (!skip(reader))
		return false;
	open = reader->cursor < reader->end ? *reader->cursor : '\0';
	if (open == '[' || open == '(') {
		reader->cursor++;
		if (!read_ops(reader, open == '[' ? ']' : ')') || !skip(reader))
			return false;
		return reader->cursor == reader->end || history_refuse(reader, "something behind the history", NULL);
	}
	return read_ops(reader, '\0');
}

bool
history_parse(struct history *history, const char *text, size_t length, struct buffer *error)
{
	struct history_reader reader;

	history_reader_start(&reader, history, text, length, error);
	return history_reader_end(&reader, history_read_edn(&reader));
}

bool
history_refuse_size(struct buffer *error)
{
	buffer_printf(error, "longer than %zu bytes, the limit of a history: judge a part of it, such as some keys",
	    HISTORY_SIZE_MAX);
	return false;
}

bool
history_read_text(struct buffer *text, FILE *file, struct buffer *error)
{
	if (!file_read_stream(text, file, HISTORY_SIZE_MAX + 1))
		buffer_printf(error, "cannot read it: %s", strerror(errno));
	else if (text->length > HISTORY_SIZE_MAX)
		history_refuse_size(error);
	return error->length == 0;
}

bool
history_read(struct history *history, FILE *file, struct buffer *error)
{
	struct buffer text = {0};
	bool good = history_read_text(&text, file, error) && history_parse(history, text.bytes, text.length, error);

	buffer_free(&text);
	return good;
}
