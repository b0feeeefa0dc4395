/* The layouts are those of jansson_private.h and hashtable.h, from version 2.8 on. */
#include "c_json.h"

#include <inttypes.h>
#include <jansson.h>

#include "c_scalar.h"
#include "harness/value/digest.h"

#define WORD           8
#define HEAD           (2 * WORD) /* the type and the count of references, with which each value begins */
#define REFERENCES_MAX ((uint64_t)1 << 32)

/* A member of an object has two links of two pointers each, and then these. */
#define PAIR_LINK  (2 * WORD)
#define PAIR_VALUE (5 * WORD)
#define PAIR_KEY   (6 * WORD)

/* Returns the size of the live block at an address, or 0. */
static uint64_t
take_block(struct c_reach *r, uint64_t address)
{
	const struct c_block *block = c_heap_live(r->heap, address);

	if (block != NULL)
		c_reach_close(r, address);
	return block != NULL ? block->size : 0;
}

static struct datum *
read_part(struct c_reach *r, uint64_t address, int depth)
{
	const struct c_block *block = c_heap_find(r->heap, address);
	struct datum *d = c_json_read(r, address, depth + 1);

	if (d == NULL && block != NULL && block->is_freed)
		return datum_leaf(&r->reading->arena, DATUM_FREED);
	return d != NULL ? d : datum_new(&r->reading->arena, DATUM_UNREAD);
}

/* From version 2.14 on, its length comes before a key. The size of the block tells which version this is. */
static struct datum *
read_key(struct c_reach *r, uint64_t pair)
{
	const uint64_t size = take_block(r, pair), length = c_memory_word(r->memory, pair + PAIR_KEY);

	if (size <= PAIR_KEY)
		return NULL;
	if (size > PAIR_KEY + WORD && length == size - PAIR_KEY - WORD - 1)
		return c_scalar_text(r->reading, r->memory, pair + PAIR_KEY + WORD, length, false);
	return c_scalar_text(r->reading, r->memory, pair + PAIR_KEY, size - PAIR_KEY - 1, false);
}

/* The members are in a ring. */
static struct datum *
read_object(struct c_reach *r, uint64_t table, int depth)
{
	const uint64_t count = c_memory_word(r->memory, table);
	struct datum *d = datum_new(&r->reading->arena, DATUM_MAP);

	for (uint64_t link = table + 5 * WORD; d->count < count && r->reading->work < r->reading->limit;) {
		const uint64_t pair = (link = c_memory_word(r->memory, link + WORD)) - PAIR_LINK;
		const struct datum *key = read_key(r, pair);

		if (key == NULL || key->is_partial)
			break;
		datum_add(
		    &r->reading->arena, d, key->text, read_part(r, c_memory_word(r->memory, pair + PAIR_VALUE), depth));
	}
	d->is_cut = d->count < count;
	return d;
}

/* An array has its capacity, its length and its items. */
static struct datum *
read_array(struct c_reach *r, uint64_t array, int depth)
{
	const uint64_t count = c_memory_word(r->memory, array + WORD),
		       items = c_memory_word(r->memory, array + 2 * WORD);
	struct datum *d = datum_new(&r->reading->arena, DATUM_LIST);

	if (count > take_block(r, items) / WORD)
		return NULL;
	while (d->count < count && r->reading->work < r->reading->limit)
		datum_add(&r->reading->arena, d, NULL,
		    read_part(r, c_memory_word(r->memory, items + d->count * WORD), depth));
	d->is_cut = d->count < count;
	return d;
}

static struct datum *
read_real(struct c_reach *r, uint64_t address)
{
	struct value real = {.type = VALUE_REAL};
	struct buffer text = {0};
	struct datum *d;

	c_memory_read(r->memory, address, &real.real, sizeof(real.real));
	json_write(&text, &real);
	d = datum_leaf(&r->reading->arena, arena_copy(&r->reading->arena, text.bytes, text.length));
	buffer_free(&text);
	return d;
}

/* true, false and null are no blocks, but variables of jansson that have the largest count of references. */
struct datum *
c_json_read(struct c_reach *r, uint64_t address, int depth)
{
	const uint64_t rest = address + HEAD, references = c_memory_word(r->memory, address + WORD);
	const uint64_t first = c_memory_word(r->memory, rest);
	const uint32_t type = (uint32_t)c_memory_word(r->memory, address);
	struct arena *arena = &r->reading->arena;
	uint64_t length;

	if (r->heap->extent == HEAP_UNKNOWN)
		return NULL;
	if (++r->reading->work > r->reading->limit || depth > DATUM_DEPTH_MAX)
		return datum_new(arena, DATUM_UNREAD);
	if (type >= JSON_TRUE && type <= JSON_NULL && references == UINT64_MAX && c_heap_find(r->heap, address) == NULL)
		return datum_leaf(arena, type == JSON_TRUE ? "true" : type == JSON_FALSE ? "false" : "null");
	if (type >= JSON_TRUE || references - 1 >= REFERENCES_MAX || take_block(r, address) < HEAD + WORD)
		return NULL;
	r->reading->digest = digest_number(r->reading->digest, address);
	switch (type) {
	case JSON_OBJECT:
		return read_object(r, rest, depth);
	case JSON_ARRAY:
		return read_array(r, rest, depth);
	case JSON_STRING:
		length = c_memory_word(r->memory, rest + WORD);
		return length < take_block(r, first) ? c_scalar_text(r->reading, r->memory, first, length, false)
						     : NULL;
	case JSON_INTEGER:
		return datum_leaf(arena, arena_printf(arena, "%" PRId64, (int64_t)first));
	default:
		return read_real(r, rest);
	}
}
