/*
 * Reads Fressian. Each value begins with a code of one byte. After an error all functions return harmless values, and
 * loops end.
 */
#include "fressian.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "utf8.h"

/* The names are those of org.fressian.impl.Codes. A packed code has a small number added to it. */
enum code {
	INT_PACKED_END = 0x80,
	PRIORITY_CACHE_PACKED = 0x80,
	STRUCT_CACHE_PACKED = 0xa0,
	STRUCT_CACHE_PACKED_END = 0xb0,
	MAP = 0xc0,
	SET = 0xc1,
	BIGINT = 0xc6,
	KEY = 0xca,
	GET_PRIORITY_CACHE = 0xcc,
	PUT_PRIORITY_CACHE = 0xcd,
	BYTES_PACKED = 0xd0,
	BYTES = 0xd9,
	STRING_PACKED = 0xda,
	STRING_CHUNK = 0xe2,
	STRING = 0xe3,
	LIST_PACKED = 0xe4,
	LIST = 0xec,
	BEGIN_CLOSED_LIST = 0xed,
	STRUCTTYPE = 0xef,
	BOOLEAN_TRUE = 0xf5,
	BOOLEAN_FALSE = 0xf6,
	NIL = 0xf7,
	INT = 0xf8,
	DOUBLE = 0xfa,
	DOUBLE_0 = 0xfb,
	DOUBLE_1 = 0xfc,
	END_COLLECTION = 0xfd,
	INT_MINUS_1 = 0xff,
};

#define PACKED_LENGTHS 8

#define IS_CUT     "it ends in the middle of an event"
#define IS_DAMAGED "it has bytes that Maelstrom does not write"
#define IS_LONG    "an event is longer than 64 MiB"
#define IS_DEEP    "an event is nested too deeply"

struct fressian_cached {
	const struct value *value; /* NULL: it is still being read */
	size_t size;
	int height;
};

static const struct value *read_coded(struct fressian *, struct arena *, int code);

/* ---- bytes and limits -------------------------------------------------------------------- */

static const struct value *
fail(struct fressian *f, const char *why)
{
	if (f->error == NULL)
		f->error = why;
	return &value_nil;
}

static bool
grow(struct fressian *f, size_t size)
{
	if ((f->size += size) > FRESSIAN_OBJECT_MAX)
		fail(f, IS_LONG);
	return f->error == NULL;
}

static bool
reach(struct fressian *f, int depth)
{
	f->deepest = MAX(f->deepest, depth);
	if (depth > FRESSIAN_DEPTH_MAX)
		fail(f, IS_DEEP);
	return f->error == NULL;
}

static int
read_byte(struct fressian *f)
{
	const int byte = getc_unlocked(f->file);

	if (byte == EOF)
		fail(f, IS_CUT);
	return grow(f, 1) ? byte : 0;
}

/* ---- numbers ----------------------------------------------------------------------------- */

/* Shifts so many bytes into the number, the highest first. */
static uint64_t
read_bits(struct fressian *f, uint64_t number, int count)
{
	while (count-- > 0)
		number = number << 8 | (uint64_t)read_byte(f);
	return number;
}

/* The code of a packed integer has its highest bits. A row's index is the number of bytes that follow. */
static int64_t
read_integer(struct fressian *f, int code)
{
	static const struct {
		int zero, end;
	} packed[] = {{0, 0x40}, {0x50, 0x60}, {0x68, 0x70}, {0x72, 0x74}, {0x76, 0x78}, {0x7a, 0x7c}, {0x7e, 0x80}};

	for (size_t i = 0; i < sizeof(packed) / sizeof(packed[0]); i++)
		if (code < packed[i].end)
			return (int64_t)read_bits(f, (uint64_t)(code - packed[i].zero), (int)i);
	if (code == INT)
		return (int64_t)read_bits(f, 0, sizeof(int64_t));
	if (code != INT_MINUS_1)
		fail(f, IS_DAMAGED);
	return -1;
}

static size_t
read_count(struct fressian *f)
{
	const int64_t count = read_integer(f, read_byte(f));

	if (count < 0 || count > (int64_t)FRESSIAN_OBJECT_MAX)
		fail(f, count < 0 ? IS_DAMAGED : IS_LONG);
	return f->error == NULL ? (size_t)count : 0;
}

/* A short length is packed into the code, and any other follows the code `unpacked`. */
static size_t
read_length(struct fressian *f, int code, int packed, int unpacked)
{
	if (code >= packed && code < packed + PACKED_LENGTHS)
		return (size_t)(code - packed);
	if (code != unpacked)
		fail(f, IS_DAMAGED);
	return read_count(f);
}

static const struct value *
read_double(struct fressian *f, struct arena *arena)
{
	const uint64_t bits = read_bits(f, 0, sizeof(bits));
	double real;

	memcpy(&real, &bits, sizeof(real));
	return value_real(arena, real);
}

static void
negate(unsigned char *bytes, size_t length)
{
	for (unsigned carry = 1; length-- > 0; carry >>= 8) {
		carry += bytes[length] ^ 0xffu;
		bytes[length] = (unsigned char)carry;
	}
}

/* Returns the remainder. */
static int
divide_by_ten(unsigned char *bytes, size_t length)
{
	int rest = 0;

	for (size_t i = 0; i < length; i++) {
		rest = rest << 8 | bytes[i];
		bytes[i] = (unsigned char)(rest / 10);
		rest %= 10;
	}
	return rest;
}

/* Its bytes are the two's complement, the highest first. */
static const struct value *
read_bigint(struct fressian *f, struct arena *arena)
{
	const size_t length = read_length(f, read_byte(f), BYTES_PACKED, BYTES), digits_max = 3 * length;
	unsigned char *bytes;
	char *end, *at;
	bool is_negative;

	if (length == 0 || length > FRESSIAN_BIGINT_MAX)
		return fail(f, length == 0 ? IS_DAMAGED : "a number is longer than 1024 bytes");
	bytes = arena_zero(arena, length);
	for (size_t i = 0; i < length; i++)
		bytes[i] = (unsigned char)read_byte(f);
	if ((is_negative = bytes[0] >= 0x80))
		negate(bytes, length);

	at = end = (char *)arena_zero(arena, digits_max + 2) + digits_max + 1;
	for (size_t i = 0; i < digits_max; i++)
		*--at = (char)('0' + divide_by_ten(bytes, length));
	while (at < end - 1 && *at == '0')
		at++;
	if (is_negative)
		*--at = '-';
	return value_integer_text(arena, at, (size_t)(end - at));
}

/* ---- text -------------------------------------------------------------------------------- */

static void
read_chunk(struct fressian *f, size_t length)
{
	while (length-- > 0 && f->error == NULL)
		buffer_append_char(&f->bytes, (char)read_byte(f));
}

/* Fressian encodes each half of a surrogate pair by itself. */
static int32_t
next_character(const char **at, const char *end)
{
	const int32_t high = utf8_lone_surrogate(*at, end);
	int32_t low;

	if (high < 0)
		return utf8_next(at, end);
	*at += 3;
	low = utf8_lone_surrogate(*at, end);
	if (!is_high_surrogate(high) || !is_low_surrogate(low))
		return high;
	*at += 3;
	return surrogate_pair(high, low);
}

static const struct value *
read_string(struct fressian *f, struct arena *arena, int code)
{
	char *text, *to;

	f->bytes.length = 0;
	for (; code == STRING_CHUNK; code = read_byte(f))
		read_chunk(f, read_count(f));
	read_chunk(f, read_length(f, code, STRING_PACKED, STRING));

	text = to = buffer_reserve(&f->bytes, 3 * f->bytes.length + 4); /* a bad byte is replaced by three */
	for (const char *at = f->bytes.bytes; at < text;)
		to += utf8_put(to, next_character(&at, text));
	return value_string_n(arena, text, (size_t)(to - text));
}

static const struct value *
read_value(struct fressian *f, struct arena *arena)
{
	return read_coded(f, arena, read_byte(f));
}

/* Clojure splits the key "a/b" into a namespace and a name. */
static const struct value *
read_keyword(struct fressian *f, struct arena *arena)
{
	const struct value *space = read_value(f, arena);
	const struct value *name = read_value(f, arena);

	if (name->type != VALUE_STRING || (space->type != VALUE_STRING && space->type != VALUE_NIL))
		return fail(f, IS_DAMAGED);
	if (space->type == VALUE_NIL)
		return name;
	f->bytes.length = 0;
	buffer_append(&f->bytes, space->text, space->length);
	buffer_append_char(&f->bytes, '/');
	buffer_append(&f->bytes, name->text, name->length);
	return value_string_n(arena, f->bytes.bytes, f->bytes.length);
}

/* ---- collections ------------------------------------------------------------------------- */

static struct value *
read_items(struct fressian *f, struct arena *arena, size_t count)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	while (list->count < count && f->error == NULL)
		value_push(arena, list, read_value(f, arena));
	return list;
}

static struct value *
read_list(struct fressian *f, struct arena *arena, int code)
{
	struct value *list;

	if (code != BEGIN_CLOSED_LIST)
		return read_items(f, arena, read_length(f, code, LIST_PACKED, LIST));
	list = value_collection(arena, VALUE_VECTOR);
	while ((code = read_byte(f)) != END_COLLECTION && f->error == NULL)
		value_push(arena, list, read_coded(f, arena, code));
	return list;
}

/* Clients and services may have numbers as keys. Nodes get them as strings. */
static const struct value *
read_map(struct fressian *f, struct arena *arena)
{
	struct value *map = read_list(f, arena, read_byte(f));

	if (map->count % 2 != 0)
		return fail(f, IS_DAMAGED);
	map->type = VALUE_MAP;
	for (size_t i = 0; i < map->count; i += 2) {
		if (map->items[i]->type == VALUE_STRING)
			continue;
		if (map->items[i]->type > VALUE_STRING)
			return fail(f, IS_DAMAGED);
		f->bytes.length = 0;
		json_write(&f->bytes, map->items[i]);
		map->items[i] = value_string_n(arena, f->bytes.bytes, f->bytes.length);
	}
	return map;
}

/* ---- the caches -------------------------------------------------------------------------- */

static const struct value *
read_struct(struct fressian *f, struct arena *arena, size_t kind)
{
	if (kind >= f->struct_count || !grow(f, strlen(f->structs[kind].tag)))
		return fail(f, IS_DAMAGED);
	return value_tagged(arena, f->structs[kind].tag, read_items(f, arena, f->structs[kind].field_count));
}

static const struct value *
read_new_struct(struct fressian *f, struct arena *arena)
{
	const char *tag = read_string(f, &f->kept, read_byte(f))->text;

	if (f->struct_count == FRESSIAN_STRUCTS)
		return fail(f, IS_DAMAGED);
	f->structs[f->struct_count] = (struct fressian_struct){.tag = tag, .field_count = read_count(f)};
	return read_struct(f, arena, f->struct_count++);
}

/* A value gets its number before its parts get theirs. */
static const struct value *
put_cached(struct fressian *f)
{
	const size_t number = f->cache_count, size_before = f->size;
	const int deepest_before = f->deepest;
	const struct value *value;

	ARRAY_GROW(f->cache, f->cache_count, f->cache_capacity);
	f->cache[f->cache_count++] = (struct fressian_cached){0};
	f->deepest = f->depth;
	value = read_value(f, &f->kept);
	f->cache[number] =
	    (struct fressian_cached){.value = value, .size = f->size - size_before, .height = f->deepest - f->depth};
	reach(f, deepest_before);
	return value;
}

/* It counts as if it were written out. Otherwise a few bytes could stand for a value of any size. */
static const struct value *
get_cached(struct fressian *f, size_t number)
{
	if (number >= f->cache_count || f->cache[number].value == NULL)
		return fail(f, IS_DAMAGED);
	if (!grow(f, f->cache[number].size) || !reach(f, f->depth + f->cache[number].height))
		return &value_nil;
	return f->cache[number].value;
}

/* ---- any value --------------------------------------------------------------------------- */

static const struct value *
read_by_code(struct fressian *f, struct arena *arena, int code)
{
	if (code < INT_PACKED_END || code == INT || code == INT_MINUS_1)
		return value_shared_int(arena, read_integer(f, code));
	if (code < STRUCT_CACHE_PACKED)
		return get_cached(f, (size_t)(code - PRIORITY_CACHE_PACKED));
	if (code < STRUCT_CACHE_PACKED_END)
		return read_struct(f, arena, (size_t)(code - STRUCT_CACHE_PACKED));
	if (code >= STRING_PACKED && code <= STRING)
		return read_string(f, arena, code);
	if (code >= LIST_PACKED && code <= BEGIN_CLOSED_LIST)
		return read_list(f, arena, code);
	switch (code) {
	case MAP:
		return read_map(f, arena);
	case SET:
		return read_list(f, arena, read_byte(f));
	case BIGINT:
		return read_bigint(f, arena);
	case KEY:
		return read_keyword(f, arena);
	case GET_PRIORITY_CACHE:
		return get_cached(f, read_count(f));
	case PUT_PRIORITY_CACHE:
		return put_cached(f);
	case STRUCTTYPE:
		return read_new_struct(f, arena);
	case BOOLEAN_TRUE:
	case BOOLEAN_FALSE:
		return value_bool(code == BOOLEAN_TRUE);
	case NIL:
		return &value_nil;
	case DOUBLE:
		return read_double(f, arena);
	case DOUBLE_0:
	case DOUBLE_1:
		return value_real(arena, code == DOUBLE_1);
	default:
		return fail(f, IS_DAMAGED);
	}
}

static const struct value *
read_coded(struct fressian *f, struct arena *arena, int code)
{
	const struct value *value = reach(f, ++f->depth) ? read_by_code(f, arena, code) : &value_nil;

	f->depth--;
	return value;
}

const struct value *
fressian_read(struct fressian *f, struct arena *arena)
{
	const int code = f->error == NULL ? getc_unlocked(f->file) : EOF;
	const struct value *value;

	f->size = 0;
	value = code != EOF ? read_coded(f, arena, code) : NULL;
	if (ferror(f->file))
		f->error = "it cannot be read";
	return f->error == NULL ? value : NULL;
}

void
fressian_free(struct fressian *f)
{
	free(f->cache);
	arena_free(&f->kept);
	buffer_free(&f->bytes);
	*f = (struct fressian){0};
}
