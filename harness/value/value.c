/* Creates, copies and reads immutable data. Order and equality are in value_order.c. */
#include "value.h"

#include <assert.h>
#include <stdarg.h>
#include <string.h>

#include "memory.h"

#define ITEMS_FIRST 4    /* room in a collection when it gets its first item */
#define SHARED_INTS 4096 /* the numbers from 0 up to this are shared */

const struct value value_nil = {.type = VALUE_NIL};
const struct value value_true = {.type = VALUE_BOOL, .boolean = true};
const struct value value_false = {.type = VALUE_BOOL, .boolean = false};

/* ---- creating values ----------------------------------------------------- */

static struct value *
value_new(struct arena *arena, enum value_type type)
{
	struct value *value = arena_alloc(arena, sizeof(*value));

	*value = (struct value){.type = type};
	return value;
}

static struct value *
text_new(struct arena *arena, enum value_type type, const char *text, size_t length)
{
	struct value *value = value_new(arena, type);

	value->text = arena_copy(arena, text, length);
	value->length = length;
	return value;
}

const struct value *
value_bool(bool boolean)
{
	return boolean ? &value_true : &value_false;
}

struct value *
value_int(struct arena *arena, int64_t integer)
{
	struct value *value = value_new(arena, VALUE_INT);

	value->integer = integer;
	return value;
}

const struct value *
value_shared_int(struct arena *arena, int64_t integer)
{
	static struct value shared[SHARED_INTS];

	if (integer < 0 || integer >= SHARED_INTS)
		return value_int(arena, integer);
	shared[integer].type = VALUE_INT;
	shared[integer].integer = integer;
	return &shared[integer];
}

struct value *
value_char(struct arena *arena, int32_t code_point)
{
	struct value *value = value_new(arena, VALUE_CHAR);

	value->integer = code_point;
	return value;
}

struct value *
value_real(struct arena *arena, double real)
{
	struct value *value = value_new(arena, VALUE_REAL);

	value->real = real;
	return value;
}

struct value *
value_float(struct arena *arena, double real)
{
	struct value *value = value_new(arena, VALUE_FLOAT);

	value->real = (float)real;
	return value;
}

struct value *
value_string(struct arena *arena, const char *text)
{
	return text_new(arena, VALUE_STRING, text, strlen(text));
}

struct value *
value_string_n(struct arena *arena, const char *text, size_t length)
{
	return text_new(arena, VALUE_STRING, text, length);
}

struct value *
value_printf(struct arena *arena, const char *fmt, ...)
{
	struct value *value = value_new(arena, VALUE_STRING);
	va_list ap;

	va_start(ap, fmt);
	value->text = arena_vprintf(arena, fmt, ap);
	va_end(ap);
	value->length = strlen(value->text);
	return value;
}

struct value *
value_keyword(struct arena *arena, const char *name)
{
	return text_new(arena, VALUE_KEYWORD, name, strlen(name));
}

struct value *
value_symbol(struct arena *arena, const char *name)
{
	return text_new(arena, VALUE_SYMBOL, name, strlen(name));
}

/* Whether digits without leading zeros fit an int64_t. If so, sets *number. */
static bool
digits_fit(const char *digits, size_t length, bool negative, int64_t *number)
{
	uint64_t sum = 0, limit = (uint64_t)INT64_MAX + (negative ? 1 : 0);
	size_t i;

	if (length > 19)
		return false;
	for (i = 0; i < length; i++)
		sum = sum * 10 + (uint64_t)(digits[i] - '0');
	if (sum > limit)
		return false;
	*number = negative ? (int64_t)(0 - sum) : (int64_t)sum;
	return true;
}

struct value *
value_integer_text(struct arena *arena, const char *text, size_t length)
{
	bool negative = length > 0 && text[0] == '-';
	struct value *value;
	int64_t number;
	char *copy;

	if (negative) {
		text++;
		length--;
	}
	assert(length > 0);
	for (; length > 1 && *text == '0'; length--)
		text++;
	if (digits_fit(text, length, negative, &number))
		return value_int(arena, number);
	copy = arena_alloc(arena, length + 2);
	copy[0] = '-';
	memcpy(copy + negative, text, length);
	copy[length + negative] = '\0';
	value = value_new(arena, VALUE_BIGINT);
	value->text = copy;
	value->length = length + negative;
	return value;
}

struct value *
value_decimal_text(struct arena *arena, const char *text)
{
	return text_new(arena, VALUE_DECIMAL, text, strlen(text));
}

struct value *
value_collection(struct arena *arena, enum value_type type)
{
	assert(type == VALUE_LIST || type == VALUE_VECTOR || type == VALUE_SET || type == VALUE_MAP);
	return value_new(arena, type);
}

struct value *
value_tagged(struct arena *arena, const char *tag, const struct value *item)
{
	struct value *value = value_new(arena, VALUE_TAGGED);

	value->items = arena_alloc(arena, 2 * sizeof(*value->items));
	value->items[0] = item;
	value->items[1] = value_symbol(arena, tag);
	value->count = 1;
	return value;
}

static __attribute__((noinline)) void
grow(struct arena *arena, struct value *collection)
{
	const size_t capacity = collection->capacity > 0 ? (size_t)collection->capacity * 2 : ITEMS_FIRST;
	const struct value **items;

	if (capacity > UINT32_MAX)
		memory_exhausted();
	items = arena_alloc(arena, capacity * sizeof(*items));
	if (collection->count > 0)
		memcpy(items, collection->items, collection->count * sizeof(*items));
	collection->items = items;
	collection->capacity = (uint32_t)capacity;
}

void
value_push(struct arena *arena, struct value *collection, const struct value *item)
{
	assert(item != NULL);
	if (collection->count == collection->capacity)
		grow(arena, collection);
	collection->items[collection->count++] = item;
}

void
value_put(struct arena *arena, struct value *map, const struct value *key, const struct value *value)
{
	assert(map->type == VALUE_MAP);
	value_push(arena, map, key);
	value_push(arena, map, value);
}

void
value_put_keyword(struct arena *arena, struct value *map, const char *key, const struct value *value)
{
	value_put(arena, map, value_keyword(arena, key), value);
}

void
value_put_string(struct arena *arena, struct value *map, const char *key, const struct value *value)
{
	value_put(arena, map, value_string(arena, key), value);
}

void
value_put_int(struct arena *arena, struct value *map, const char *keyword, int64_t integer)
{
	value_put_keyword(arena, map, keyword, value_int(arena, integer));
}

const struct value *
value_pair(struct arena *arena, const struct value *first, const struct value *second)
{
	struct value *pair = value_collection(arena, VALUE_VECTOR);

	value_push(arena, pair, first);
	value_push(arena, pair, second);
	return pair;
}

const struct value *
value_copy(struct arena *arena, const struct value *value)
{
	struct value *copy;
	size_t i;

	if (value->type == VALUE_INT)
		return value_shared_int(arena, value->integer);
	if (value->type == VALUE_TAGGED)
		return value_tagged(arena, value_tag(value), value_copy(arena, value->items[0]));
	copy = arena_alloc(arena, sizeof(*copy));
	*copy = *value;
	switch (value->type) {
	case VALUE_BIGINT:
	case VALUE_DECIMAL:
	case VALUE_STRING:
	case VALUE_KEYWORD:
	case VALUE_SYMBOL:
		copy->text = arena_copy(arena, value->text, value->length);
		break;
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
	case VALUE_MAP:
		copy->items = arena_alloc(arena, value->count * sizeof(*copy->items));
		copy->capacity = (uint32_t)value->count;
		for (i = 0; i < value->count; i++)
			copy->items[i] = value_copy(arena, value_at(value, i));
		break;
	default:
		break;
	}
	return copy;
}

/* ---- reading values ------------------------------------------------------ */

const char *
value_tag(const struct value *tagged)
{
	assert(tagged->type == VALUE_TAGGED);
	return tagged->items[1]->text;
}

const struct value *
value_find(const struct value *map, const struct value *key)
{
	size_t i;

	if (map == NULL || map->type != VALUE_MAP)
		return NULL;
	for (i = 0; i < map->count; i += 2)
		if (value_equal(map->items[i], key))
			return map->items[i + 1];
	return NULL;
}

/* Keys are short, and most differ in their first byte. So a loop is faster than strlen(3) and memcmp(3). */
static inline bool
has_text(const struct value *value, const char *text)
{
	size_t i = 0;

	while (i < value->length && text[i] != '\0' && text[i] == value->text[i])
		i++;
	return i == value->length && text[i] == '\0';
}

const struct value *
value_get(const struct value *map, const char *key)
{
	const struct value *by_string = NULL;

	if (map == NULL || map->type != VALUE_MAP)
		return NULL;
	for (size_t i = 0; i < map->count; i += 2) {
		const struct value *name = map->items[i];

		if (name->type == VALUE_KEYWORD && has_text(name, key))
			return map->items[i + 1];
		if (by_string == NULL && name->type == VALUE_STRING && has_text(name, key))
			by_string = map->items[i + 1];
	}
	return by_string;
}

bool
value_is_integer(const struct value *value)
{
	return value != NULL && (value->type == VALUE_INT || value->type == VALUE_BIGINT);
}
