/* Reads EDN (github.com/edn-format/edn) as clojure.edn does. The input may be malformed in any way. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "edn_known.h"
#include "harness/value/value_table.h"
#include "memory.h"

static const struct value *read_value(struct edn_reader *);
static const struct value *read_collection(struct edn_reader *, enum value_type, char close);

/* ---- between values -------------------------------------------------------- */

static void
skip_comment(struct edn_reader *reader)
{
	while (reader->cursor < reader->end && *reader->cursor != '\n' && *reader->cursor != '\r')
		reader->cursor++;
}

/* Reads a value where one must follow. */
static const struct value *
read_required(struct edn_reader *reader)
{
	const struct value *value = read_value(reader);

	return value != NULL ? value : edn_fail(reader, "unexpected end");
}

static void
skip_space(struct edn_reader *reader)
{
	const char *p = reader->cursor;

	while (p < reader->end && edn_is(*p, EDN_SPACE))
		p++;
	reader->cursor = p;
}

static bool
skip_more(struct edn_reader *reader)
{
	for (;; skip_space(reader)) {
		if (reader->cursor == reader->end)
			return true;
		if (*reader->cursor == ';') {
			skip_comment(reader);
		} else if (reader->end - reader->cursor >= 2 && memcmp(reader->cursor, "#_", 2) == 0) {
			reader->cursor += 2;
			if (read_required(reader) == NULL)
				return false;
		} else {
			return true;
		}
	}
}

/* Moves to the next value, past white space, comments and whatever #_ discards. Returns false on a fault. */
__attribute__((always_inline)) static inline bool
skip_blank(struct edn_reader *reader)
{
	skip_space(reader);
	if (reader->cursor == reader->end || (*reader->cursor != ';' && *reader->cursor != '#'))
		return true;
	return skip_more(reader);
}

/* ---- collections ------------------------------------------------------------- */

/* Returns NULL if there is none. */
__attribute__((always_inline)) static inline const struct value *
read_small_number(struct edn_reader *reader)
{
	int64_t number;

	return edn_small_number(&reader->cursor, reader->end, &number) ? value_pool_number(reader->pool, number) : NULL;
}

/* Makes a collection of the items since that depth of the pool's stack. */
static const struct value *
collect(struct edn_reader *reader, enum value_type type, size_t depth)
{
	struct value items = {.type = type, .count = reader->pool->depth - depth};

	if (type == VALUE_MAP && items.count % 2 != 0)
		return edn_fail(reader, "a map with a key but no value");
	if ((type == VALUE_MAP || type == VALUE_SET) && items.count > 0) {
		items.items = reader->pool->stack + depth;
		if (value_dedupe(&items))
			return edn_fail(reader, "duplicate key");
	}
	return value_pool_collect(reader->pool, type, depth);
}

static inline const struct value *
read_known_vector(struct edn_reader *reader)
{
	const char *text = reader->cursor;
	uint32_t hash = text[1] != '[' ? edn_known_hash(text) : 0;
	struct edn_known_vector *known = &reader->pool->known->vectors[hash % EDN_KNOWN_VECTORS];
	const struct value *vector;

	if (hash != 0 && known->hash == hash && memcmp(known->text, text, known->length) == 0) {
		reader->cursor += known->length;
		return known->value;
	}
	reader->depth++;
	vector = read_collection(reader, VALUE_VECTOR, ']');
	reader->depth--;
	if (hash != 0 && vector != NULL && reader->cursor - text <= EDN_KNOWN_BYTES) {
		known->value = vector;
		known->hash = hash;
		known->length = (uint32_t)(reader->cursor - text);
		memcpy(known->text, text, EDN_KNOWN_BYTES);
	}
	return vector;
}

/* Like read_value(), but takes a short way to what histories are made of. */
__attribute__((always_inline)) static inline const struct value *
read_item(struct edn_reader *reader)
{
	const struct value *number;

	if (reader->pool->known != NULL && reader->end - reader->cursor >= EDN_KNOWN_BYTES &&
	    reader->depth + EDN_KNOWN_BYTES < EDN_DEPTH_MAX) {
		if (*reader->cursor == '[')
			return read_known_vector(reader);
		if (*reader->cursor == ':' || *reader->cursor == 'n')
			return edn_known_token(reader);
	}
	return (number = read_small_number(reader)) != NULL ? number : read_value(reader);
}

/* Adds small numbers to the collection that is being made, as long as each has just a space behind it. */
static inline void
read_numbers(struct edn_reader *reader)
{
	struct value_pool *pool = reader->pool;
	const char *p = reader->cursor, *end = reader->end;

	while (end - p >= 8 && *p >= '1' && *p <= '9') {
		uint64_t number;
		int digits = edn_word_digits(edn_word(p), &number);

		if (p[digits] != ' ')
			break;
		value_pool_push(pool, value_pool_number(pool, (int64_t)number));
		p += digits + 1;
	}
	reader->cursor = p;
}

/* Reads items up to the closing bracket. The cursor is at the opening one. */
static const struct value *
read_collection(struct edn_reader *reader, enum value_type type, char close)
{
	size_t depth = reader->pool->depth;
	const struct value *item;

	reader->cursor++;
	for (;;) {
		if (reader->cursor < reader->end)
			reader->cursor += *reader->cursor == ' ';
		read_numbers(reader);
		if (!skip_blank(reader))
			return NULL;
		if (reader->cursor < reader->end && *reader->cursor == close)
			break;
		if ((item = read_item(reader)) == NULL)
			return edn_fail(reader, "unexpected end");
		value_pool_push(reader->pool, item);
	}
	if ((item = collect(reader, type, depth)) != NULL)
		reader->cursor++;
	return item;
}

/* Whether a text would be read as a name again, not as a number, a keyword, nil or a boolean. */
static bool
is_plain_name(const char *text, size_t length)
{
	static const char *const words[] = {"nil", "true", "false"};
	size_t i;

	for (i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (edn_is_token(text, length, words[i]))
			return false;
	return length > 0 && (isalpha((unsigned char)text[0]) || text[0] == '_' || (unsigned char)text[0] >= 0x80);
}

/* A key in #:space{...}. Keywords and symbols without a namespace get this one; the namespace _ means none. */
static const struct value *
qualify(struct edn_reader *reader, const struct value *key, const struct value *space)
{
	struct buffer text = {0};
	const struct value *qualified;

	if (key->type != VALUE_KEYWORD && key->type != VALUE_SYMBOL)
		return key;
	if (key->length > 2 && memcmp(key->text, "_/", 2) == 0) {
		if (!is_plain_name(key->text + 2, key->length - 2))
			return edn_fail(reader, "invalid key in a map with a namespace");
		return value_pool_text(reader->pool, key->type, key->text + 2, key->length - 2);
	}
	if (memchr(key->text, '/', key->length) != NULL)
		return key;
	buffer_append(&text, space->text, space->length);
	buffer_append_char(&text, '/');
	buffer_append(&text, key->text, key->length);
	qualified = value_pool_text(reader->pool, key->type, text.bytes, text.length);
	buffer_free(&text);
	return qualified;
}

/* Reads #:space{...}. The cursor is at the colon. */
static const struct value *
read_namespaced(struct edn_reader *reader)
{
	const struct value *space = edn_read_token(reader);
	size_t depth = reader->pool->depth;
	const struct value *map, *key;

	if (space == NULL || !skip_blank(reader))
		return NULL;
	if (reader->cursor == reader->end || *reader->cursor != '{')
		return edn_fail(reader, "a namespace without its map");
	if (!is_plain_name(space->text, space->length) || memchr(space->text, '/', space->length) != NULL)
		return edn_fail(reader, "invalid namespace");
	if ((map = read_collection(reader, VALUE_MAP, '}')) == NULL)
		return NULL;
	for (size_t i = 0; i < map->count; i += 2) {
		if ((key = qualify(reader, map->items[i], space)) == NULL)
			return NULL;
		value_pool_push(reader->pool, key);
		value_pool_push(reader->pool, map->items[i + 1]);
	}
	return collect(reader, VALUE_MAP, depth);
}

/* Reads ##Inf, ##-Inf and ##NaN. The cursor is behind the second #. */
static const struct value *
read_symbolic(struct edn_reader *reader)
{
	static const struct {
		const char *name, *number;
	} names[] = {{"Inf", "inf"}, {"-Inf", "-inf"}, {"NaN", "nan"}};
	const struct value *name = read_required(reader);
	size_t i;

	for (i = 0; name != NULL && i < sizeof(names) / sizeof(names[0]); i++)
		if (name->type == VALUE_SYMBOL && edn_is_token(name->text, name->length, names[i].name))
			return value_real(reader->pool->arena, strtod(names[i].number, NULL));
	return edn_fail(reader, "unknown symbolic value");
}

static const struct value *
read_tagged(struct edn_reader *reader)
{
	const struct value *tag = edn_read_token(reader), *item;

	if (tag == NULL)
		return NULL;
	if (tag->type != VALUE_SYMBOL || memchr(tag->text, '\0', tag->length) != NULL)
		return edn_fail(reader, "invalid tag");
	if ((item = read_required(reader)) == NULL)
		return NULL;
	return value_tagged(reader->pool->arena, tag->text, item);
}

static const struct value *
read_dispatch(struct edn_reader *reader)
{
	char c = reader->end - reader->cursor > 1 ? reader->cursor[1] : '\0';

	if (c == '^') {
		reader->cursor++;
		return read_value(reader);
	}
	if (c == '{') {
		reader->cursor++;
		return read_collection(reader, VALUE_SET, '}');
	}
	if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (unsigned char)c >= 0x80) {
		reader->cursor++;
		return read_tagged(reader);
	}
	if (c == ':') {
		reader->cursor++;
		return read_namespaced(reader);
	}
	if (c == '#') {
		reader->cursor += 2;
		return read_symbolic(reader);
	}
	return edn_fail(reader, c == '<' ? "unreadable form" : "invalid dispatch after #");
}

static const struct value *
read_form(struct edn_reader *reader)
{
	const struct value *number = read_small_number(reader);
	const char *p = reader->cursor;

	if (number != NULL)
		return number;
	switch (*p) {
	case '(':
		return read_collection(reader, VALUE_LIST, ')');
	case '[':
		return read_collection(reader, VALUE_VECTOR, ']');
	case ':':
		return edn_read_token(reader);
	case '{':
		return read_collection(reader, VALUE_MAP, '}');
	case ')':
	case ']':
	case '}':
		return edn_fail(reader, "unmatched closing bracket");
	case '"':
		return edn_read_string(reader);
	case '\\':
		return edn_read_character(reader);
	case '#':
		return read_dispatch(reader);
	case '^': /* metadata, followed by the value that it belongs to */
		reader->cursor++;
		return read_required(reader) != NULL ? read_required(reader) : NULL;
	default:
		break;
	}
	if (reader->end - p > 1 && (*p == '+' || *p == '-'))
		p++;
	if (*p >= '0' && *p <= '9')
		return edn_read_number(reader);
	return edn_read_token(reader);
}

/* Returns NULL without an error if no value begins here. */
static const struct value *
read_value(struct edn_reader *reader)
{
	const struct value *value = NULL;

	if (reader->depth == EDN_DEPTH_MAX)
		return edn_fail(reader, "nested too deeply");
	reader->depth++;
	if (skip_blank(reader) && reader->cursor < reader->end)
		value = read_form(reader);
	reader->depth--;
	return value;
}

const struct value *
edn_read_shared(struct value_pool *pool, const char **cursor, const char *end, const char **error)
{
	struct edn_reader reader = {.pool = pool, .cursor = *cursor, .end = end};
	size_t depth = pool->depth;
	const struct value *value;

	if (pool->known == NULL && !pool->forgets)
		pool->known = memory_zero(sizeof(*pool->known));
	value = read_item(&reader);
	pool->depth = depth; /* a fault can leave items behind */
	*cursor = reader.cursor;
	*error = reader.error;
	return value;
}

const struct value *
edn_read(struct arena *arena, const char **cursor, const char *end, const char **error)
{
	struct value_pool pool = {.arena = arena, .forgets = true};
	const struct value *value = edn_read_shared(&pool, cursor, end, error);

	value_pool_free(&pool);
	return value;
}

bool
edn_skip(struct value_pool *pool, const char **cursor, const char *end, const char **error)
{
	struct edn_reader reader = {.pool = pool, .cursor = *cursor, .end = end};
	size_t depth = pool->depth;
	bool good = skip_blank(&reader);

	pool->depth = depth;
	*cursor = reader.cursor;
	*error = reader.error;
	return good;
}
