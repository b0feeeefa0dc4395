/* Recognises the form of a history by how it begins, and makes maps with keywords of its operations. */
#include <ctype.h>

#include "harness/value/text/text_encoding.h"
#include "harness/value/text/text_gzip.h"
#include "history_reader.h"

/* ---- JSON ---------------------------------------------------------------------------- */

static const struct value *
keyword_of(struct arena *arena, const struct value *value)
{
	return value->type == VALUE_STRING ? value_keyword(arena, value->text) : value;
}

/* Whether a value is a transaction: a list of lists that begin with a name. */
static bool
is_txn(const struct value *value)
{
	const struct value *first;

	if (!value_is_sequence(value) || value->count == 0)
		return false;
	first = value->items[0];
	return value_is_sequence(first) && first->count > 0 && first->items[0]->type == VALUE_STRING;
}

/* ["append", 1, 2] becomes [:append 1 2]. */
static const struct value *
mop_from_json(struct arena *arena, const struct value *mop)
{
	struct value *copy;

	if (!value_is_sequence(mop) || mop->count == 0)
		return mop;
	copy = value_collection(arena, VALUE_VECTOR);
	value_push(arena, copy, keyword_of(arena, mop->items[0]));
	for (size_t i = 1; i < mop->count; i++)
		value_push(arena, copy, mop->items[i]);
	return copy;
}

const struct value *
history_value_from_json(struct arena *arena, const struct value *value)
{
	struct value *txn;

	if (!is_txn(value))
		return value;
	txn = value_collection(arena, VALUE_VECTOR);
	for (size_t i = 0; i < value->count; i++)
		value_push(arena, txn, mop_from_json(arena, value->items[i]));
	return txn;
}

/* A client's process is a number, in JSON at times in quotes. */
static const struct value *
process_from_json(struct arena *arena, const struct value *process)
{
	return process->type == VALUE_STRING && !isdigit((unsigned char)process->text[0]) ? keyword_of(arena, process)
											  : process;
}

static const struct value *
op_from_json(struct arena *arena, const struct value *object)
{
	struct value *map;

	if (object->type != VALUE_MAP)
		return object;
	map = value_collection(arena, VALUE_MAP);
	for (size_t i = 0; i < object->count; i += 2) {
		const struct value *key = object->items[i], *value = object->items[i + 1];

		if (value_is_string(key, "type") || value_is_string(key, "f"))
			value = keyword_of(arena, value);
		else if (value_is_string(key, "process"))
			value = process_from_json(arena, value);
		else if (value_is_string(key, "value"))
			value = history_value_from_json(arena, value);
		value_put(arena, map, keyword_of(arena, key), value);
	}
	return map;
}

static char
peek(struct history_reader *reader)
{
	while (reader->cursor < reader->end && isspace((unsigned char)*reader->cursor))
		reader->cursor++;
	return reader->cursor < reader->end ? *reader->cursor : '\0';
}

static bool
is_at_end(struct history_reader *reader)
{
	peek(reader);
	return reader->cursor == reader->end;
}

static bool
take_object(struct history_reader *reader, const struct value *object)
{
	if (value_get(object, "logger_name") != NULL)
		return history_take_log_entry(reader, object);
	return history_take(reader, op_from_json(&reader->scratch, object));
}

/* Reads an array of objects, or one object after the other, with or without commas. */
static bool
read_json(struct history_reader *reader)
{
	bool array = peek(reader) == '[';

	reader->cursor += array;
	while (!is_at_end(reader) && !(array && *reader->cursor == ']')) {
		const char *start = reader->cursor, *error;
		const struct value *object = json_read(&reader->scratch, &reader->cursor, reader->end, &error);

		if (object == NULL)
			return history_refuse_unless_cut(reader, start, error);
		if (!take_object(reader, object))
			return false;
		if (peek(reader) == ',')
			reader->cursor++;
	}
	if (!array)
		return true;
	if (reader->cursor == reader->end)
		return history_refuse_unless_cut(reader, reader->end, "unexpected end");
	reader->cursor++;
	return is_at_end(reader) || history_refuse(reader, "something behind the history", NULL);
}

/* ---- all forms ------------------------------------------------------------------------------ */

static bool
begins_with(const struct history_reader *reader, const char *text)
{
	size_t length = strlen(text);

	return (size_t)(reader->end - reader->cursor) >= length && memcmp(reader->cursor, text, length) == 0;
}

/* In JSON, the first object has a key in quotes and a colon behind it. */
static bool
is_json(struct history_reader reader)
{
	if (peek(&reader) == '[')
		reader.cursor++;
	if (peek(&reader) != '{')
		return false;
	reader.cursor++;
	if (peek(&reader) != '"')
		return false;
	do
		reader.cursor++;
	while (reader.cursor < reader.end && *reader.cursor != '"' && *reader.cursor != '\n');
	reader.cursor += reader.cursor < reader.end;
	return peek(&reader) == ':';
}

/* EDN begins with a map, a tag or a comment, perhaps behind the history's bracket. A log can begin with anything else.
 */
static bool
is_edn(struct history_reader reader)
{
	if (peek(&reader) == '[' || peek(&reader) == '(')
		reader.cursor++;
	return peek(&reader) == '{' || begins_with(&reader, "#jepsen") || begins_with(&reader, ";");
}

/* Files that people may take for a history, by their first bytes. */
static const struct {
	const char *start, *advice;
} other_files[] = {
    {"JEPSEN", "this is Jepsen's test.jepsen: take history.edn in the same folder"},
    {"PK\3\4", "this is a zip archive: unpack it, and use history.edn"},
    {"\x28\xb5\x2f\xfd", "this is compressed with zstd: use zstdcat FILE | eddy check -"},
    {"\xfd"
     "7zXZ",
	"this is compressed with xz: use xzcat FILE | eddy check -"},
    {"BZh", "this is compressed with bzip2: use bzcat FILE | eddy check -"},
    {"version https://git-lfs", "this is a Git LFS pointer: fetch the file with git lfs pull"},
};

static bool
read_any(struct history_reader *reader)
{
	if (is_at_end(reader))
		return true;
	for (size_t i = 0; i < sizeof(other_files) / sizeof(other_files[0]); i++)
		if (begins_with(reader, other_files[i].start))
			return history_refuse(reader, other_files[i].advice, NULL);
	if (is_json(*reader))
		return read_json(reader);
	if (is_edn(*reader))
		return history_read_edn(reader);
	if (history_is_table(reader))
		return history_read_table(reader);
	return history_is_log(reader) ? history_read_log(reader) : history_read_edn(reader);
}

/* Unpacks the text if it is compressed. */
static bool
unpack(struct history *history, struct buffer *text, struct buffer *error)
{
	switch (text_gunzip(text, HISTORY_SIZE_MAX)) {
	case GUNZIP_TOO_LONG:
		return history_refuse_size(error);
	case GUNZIP_DAMAGED:
		buffer_append_string(error, "its gzip data are damaged: compress or copy it again");
		return false;
	case GUNZIP_CUT:
		history->warnings = value_collection(&history->arena, VALUE_VECTOR);
		value_push(&history->arena, history->warnings,
		    value_string(&history->arena, "the gzip data are cut off, so only their beginning was read"));
		return true;
	default:
		return true;
	}
}

bool
history_import(struct history *history, struct buffer *text, struct buffer *error)
{
	if (!unpack(history, text, error))
		return false;
	text_tidy(text, "\"");
	return history_import_text(history, text->bytes, text->length, error);
}

bool
history_import_text(struct history *history, const char *text, size_t length, struct buffer *error)
{
	struct history_reader reader;

	history_reader_start(&reader, history, text, length, error);
	reader.loose = reader.owned = true;
	return history_reader_end(&reader, read_any(&reader));
}
