/* Reads what EDN's collections consist of: numbers, symbols, keywords, strings and characters. */
#include <string.h>

#include "edn_reader.h"
#include "text_read.h"
#include "utf8.h"

const unsigned char edn_kinds[UCHAR_MAX + 1] = {
    [' '] = EDN_SPACE | EDN_DELIMITER,
    [','] = EDN_SPACE | EDN_DELIMITER,
    ['\t'] = EDN_SPACE | EDN_DELIMITER,
    ['\n'] = EDN_SPACE | EDN_DELIMITER,
    ['\v'] = EDN_SPACE | EDN_DELIMITER,
    ['\f'] = EDN_SPACE | EDN_DELIMITER,
    ['\r'] = EDN_SPACE | EDN_DELIMITER,
    [0x1c] = EDN_SPACE | EDN_DELIMITER,
    [0x1d] = EDN_SPACE | EDN_DELIMITER,
    [0x1e] = EDN_SPACE | EDN_DELIMITER,
    [0x1f] = EDN_SPACE | EDN_DELIMITER,
    ['"'] = EDN_DELIMITER,
    [';'] = EDN_DELIMITER,
    ['^'] = EDN_DELIMITER,
    ['('] = EDN_DELIMITER,
    [')'] = EDN_DELIMITER,
    ['['] = EDN_DELIMITER,
    [']'] = EDN_DELIMITER,
    ['{'] = EDN_DELIMITER,
    ['}'] = EDN_DELIMITER,
    ['\\'] = EDN_DELIMITER,
    ['@'] = EDN_BANNED,
    ['`'] = EDN_BANNED,
    ['~'] = EDN_BANNED,
};

const struct value *
edn_fail(struct edn_reader *reader, const char *error)
{
	if (reader->error == NULL)
		reader->error = error;
	return NULL;
}

/* The end of a token. Its first character belongs to it, whatever it is. */
static const char *
token_end(const struct edn_reader *reader)
{
	const char *p = reader->cursor;

	if ((unsigned char)*p < 0x80)
		p++;
	else
		utf8_next(&p, reader->end);
	while (p < reader->end && !edn_is(*p, EDN_DELIMITER))
		p++;
	return p;
}

bool
edn_is_token(const char *token, size_t length, const char *word)
{
	return length == strlen(word) && memcmp(token, word, length) == 0;
}

const struct value *
edn_read_token(struct edn_reader *reader)
{
	const char *token = reader->cursor, *end = token_end(reader);
	size_t length = (size_t)(end - token);

	for (const char *p = token; p < end; p++)
		if (edn_is(*p, EDN_BANNED))
			return edn_fail(reader, "invalid character in a symbol");
	if (token[0] == ':' && (length == 1 || token[1] == ':'))
		return edn_fail(reader, "invalid keyword");
	reader->cursor = end;
	if (token[0] == ':')
		return value_pool_text(reader->pool, VALUE_KEYWORD, token + 1, length - 1);
	if (edn_is_token(token, length, "nil"))
		return &value_nil;
	if (edn_is_token(token, length, "true"))
		return &value_true;
	if (edn_is_token(token, length, "false"))
		return &value_false;
	return value_pool_text(reader->pool, VALUE_SYMBOL, token, length);
}

const struct value *
edn_read_string(struct edn_reader *reader)
{
	static const struct string_rules rules = {.escapes = "t\tr\rn\n\\\\\"\"b\bf\f", .octal = true};

	const char *start = reader->cursor + 1, *p = start;

	while (p < reader->end && *p != '"' && *p != '\\' && (unsigned char)*p < 0x80)
		p++;
	if (p == reader->end || *p != '"')
		return string_read(reader->pool->arena, &rules, &reader->cursor, reader->end, &reader->error);
	reader->cursor = p + 1;
	return value_pool_text(reader->pool, VALUE_STRING, start, (size_t)(p - start));
}

const struct value *
edn_read_number(struct edn_reader *reader)
{
	const char *end = reader->cursor;
	const struct value *value;

	while (end < reader->end && !edn_is(*end, EDN_DELIMITER) && *end != '#')
		end++;
	value = edn_number(reader->pool->arena, reader->cursor, (size_t)(end - reader->cursor), &reader->error);
	if (value != NULL)
		reader->cursor = end;
	return value;
}

static int32_t
named_character(const char *name, size_t length)
{
	static const struct {
		const char *name;
		int32_t character;
	} names[] = {
	    {"newline", '\n'},
	    {"space", ' '},
	    {"tab", '\t'},
	    {"backspace", '\b'},
	    {"formfeed", '\f'},
	    {"return", '\r'},
	};
	int32_t c = 0;
	size_t i;

	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (edn_is_token(name, length, names[i].name))
			return names[i].character;
	if (length == 5 && name[0] == 'u') {
		c = hex4(name + 1, name + length);
		return is_surrogate(c) ? -1 : c;
	}
	if (length < 2 || length > 4 || name[0] != 'o')
		return -1;
	for (i = 1; i < length; i++) {
		if (name[i] < '0' || name[i] > '7')
			return -1;
		c = c * 8 + (name[i] - '0');
	}
	return c <= 0377 ? c : -1;
}

const struct value *
edn_read_character(struct edn_reader *reader)
{
	const char *token = ++reader->cursor, *end, *rest;
	int32_t c;

	if (token == reader->end)
		return edn_fail(reader, "unexpected end");
	end = token_end(reader);
	rest = token;
	c = utf8_next(&rest, end);
	if (rest != end)
		c = named_character(token, (size_t)(end - token));
	if (c < 0)
		return edn_fail(reader, "invalid character");
	reader->cursor = end;
	return value_char(reader->pool->arena, c);
}
