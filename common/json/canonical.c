/* Stores and hashes are made of this text: no byte of it may ever change. */
#include "canonical.h"

#include <ctype.h>
#include <stdlib.h>

#include "decode.h"
#include "encode.h"
#include "fnv.h"
#include "memory.h"
#include "real.h"

/* Unlike in messages, the digits of \u001F are capitals. */
static void
write_string(struct buffer *text, const char *bytes, size_t length)
{
	size_t at = text->length;

	encode_string(text, bytes, length);
	for (; at < text->length; at++)
		if (text->bytes[at] == '\\' && text->bytes[++at] == 'u')
			text->bytes[at + 4] = (char)toupper((unsigned char)text->bytes[at + 4]);
}

static int
by_bytes(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void write_value(struct buffer *, json_t *, real_text_fn *);

static void
write_object(struct buffer *text, json_t *object, real_text_fn *spell)
{
	const char **keys = memory_resize(NULL, json_object_size(object) + 1, sizeof(*keys)), *key;
	size_t count = 0;
	json_t *value;

	json_object_foreach (object, key, value)
		keys[count++] = key;
	qsort(keys, count, sizeof(*keys), by_bytes);
	buffer_append_char(text, '{');
	for (size_t i = 0; i < count; i++) {
		if (i > 0)
			buffer_append_char(text, ',');
		write_string(text, keys[i], strlen(keys[i]));
		buffer_append_char(text, ':');
		write_value(text, json_object_get(object, keys[i]), spell);
	}
	buffer_append_char(text, '}');
	free(keys);
}

static void
write_value(struct buffer *text, json_t *value, real_text_fn *spell)
{
	char real[REAL_TEXT_MAX];

	if (json_is_object(value)) {
		write_object(text, value, spell);
	} else if (json_is_array(value)) {
		buffer_append_char(text, '[');
		for (size_t i = 0; i < json_array_size(value); i++) {
			if (i > 0)
				buffer_append_char(text, ',');
			write_value(text, json_array_get(value, i), spell);
		}
		buffer_append_char(text, ']');
	} else if (json_is_string(value)) {
		write_string(text, json_string_value(value), json_string_length(value));
	} else if (json_is_real(value)) {
		buffer_append(text, real, spell(real, json_real_value(value)));
	} else {
		encode_value(text, value);
	}
}

/* jansson has no way to walk a constant object. */
static char *
text_of(const json_t *value, real_text_fn *spell)
{
	struct buffer text = {};
	char *exact;

	if (value == NULL)
		return NULL;
	write_value(&text, (json_t *)(uintptr_t)value, spell);
	exact = memory_copy(text.bytes, text.length); /* realloc(3) would split the block, which is slower */
	buffer_free(&text);
	return exact;
}

char *
canonical_text(const json_t *value)
{
	return text_of(value, real_text);
}

uint64_t
canonical_hash(const json_t *value)
{
	struct buffer text = {};
	uint64_t hash;

	if (value == NULL)
		return 1;
	write_value(&text, (json_t *)(uintptr_t)value, real_text);
	hash = fnv_text(FNV_BASIS, buffer_string(&text));
	buffer_free(&text);
	return hash | 1;
}

/* ---- the other spelling ----------------------------------------------------- */

char *
canonical_other_text(const json_t *value)
{
	return text_of(value, real_text_shortest);
}

static char *
respell(const char *stored, real_text_fn *spell)
{
	json_auto_t *value = NULL;
	char *text;

	if (stored[0] == '"' || strpbrk(stored, ".e") == NULL) /* it has no real */
		return NULL;
	value = decode_json(stored, strlen(stored));
	text = text_of(value, spell);
	if (text != NULL && strcmp(text, stored) != 0)
		return text;
	free(text);
	return NULL;
}

static json_t *
respell_keys(json_t *object, real_text_fn *spell)
{
	json_t *copy = json_object(), *value;
	const char *key;

	json_object_foreach (object, key, value) {
		char *respelled = respell(key, spell);

		json_object_set(copy, respelled != NULL ? respelled : key, value);
		free(respelled);
	}
	return copy;
}

char *
canonical_respell(const char *stored)
{
	return respell(stored, real_text);
}

json_t *
canonical_respell_keys(json_t *object)
{
	return respell_keys(object, real_text);
}

json_t *
canonical_other_keys(json_t *object)
{
	return respell_keys(object, real_text_shortest);
}
