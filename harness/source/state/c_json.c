/* The layouts are those of jansson_private.h and hashtable.h, from version 2.8 on. */
#include "c_json.h"

#include <sys/param.h>

#include <inttypes.h>
#include <jansson.h>

#include "c_scalar.h"
#include "harness/value/digest.h"

#define WORD           8
#define HEAD           (2 * WORD) /* the type and the count of references, with which each value begins */
#define REFERENCES_MAX ((uint64_t)1 << 32)

/*
 * From version 2.14 on, its length comes before a key. The program may have any version, so the memory has to tell. The
 * first bytes of a key are a length that no string behind them has, and that their block has no room for.
 */
static const struct datum *
read_key(struct state_reading *r, struct c_memory *m, uint64_t pair, uint64_t address)
{
	const uint64_t length = c_memory_word(m, address), used = address + WORD - pair;
	const struct c_block block = c_memory_block(m, pair);
	const bool has_length =
	    block.size > 0 ? block.size > used && length < block.size - used
			   : length < UINT32_MAX && c_scalar_length(m, address + WORD) == MIN(length, C_TEXT_MAX + 1);

	if (has_length)
		return c_scalar_text(r, m, address + WORD, length);
	return c_scalar_text(r, m, address, c_scalar_length(m, address));
}

/* The members are in a ring. Each link has two pointers, and then the hash, the value and the key. */
static const struct datum *
read_object(struct state_reading *r, struct c_memory *m, uint64_t table, int depth)
{
	const uint64_t ring = table + 5 * WORD, count = c_memory_word(m, table);
	struct datum *d = datum_new(&r->arena, DATUM_MAP);

	for (uint64_t link = c_memory_word(m, ring + WORD); link != ring; link = c_memory_word(m, link + WORD)) {
		const struct datum *key = read_key(r, m, link - 2 * WORD, link + 4 * WORD);

		if (d->count == count || r->work >= r->limit || key->is_partial) {
			datum_cut(d);
			break;
		}
		datum_add(&r->arena, d, key->text, c_json_read(r, m, c_memory_word(m, link + 3 * WORD), depth + 1));
	}
	if (d->count < count)
		datum_cut(d);
	return d;
}

/* An array has its capacity, its length and its items. */
static const struct datum *
read_array(struct state_reading *r, struct c_memory *m, uint64_t array, int depth)
{
	const uint64_t count = c_memory_word(m, array + WORD), items = c_memory_word(m, array + 2 * WORD);
	struct datum *d = datum_new(&r->arena, DATUM_LIST);

	if (count > c_memory_word(m, array))
		return c_scalar_unreadable(r, m);
	while (d->count < count && r->work < r->limit)
		datum_add(&r->arena, d, NULL, c_json_read(r, m, c_memory_word(m, items + d->count * WORD), depth + 1));
	if (d->count < count)
		datum_cut(d);
	return d;
}

static const struct datum *
read_real(struct state_reading *r, struct c_memory *m, uint64_t address)
{
	struct value real = {.type = VALUE_REAL};
	struct buffer text = {0};
	const struct datum *d;

	c_memory_read(m, address, &real.real, sizeof(real.real));
	json_write(&text, &real);
	d = datum_leaf(&r->arena, "%s", buffer_string(&text));
	buffer_free(&text);
	return d;
}

const struct datum *
c_json_read(struct state_reading *r, struct c_memory *m, uint64_t address, int depth)
{
	const uint64_t rest = address + HEAD, references = c_memory_word(m, address + WORD);
	const uint32_t type = (uint32_t)c_memory_word(m, address);

	if (++r->work > r->limit || depth > DATUM_DEPTH_MAX)
		return &datum_unread;
	if (c_memory_block(m, address).kind == BLOCK_FREED)
		return datum_opaque(&r->arena, "<freed>");
	if (type > JSON_NULL || (type >= JSON_TRUE ? references != UINT64_MAX : references - 1 >= REFERENCES_MAX))
		return c_scalar_unreadable(r, m);
	r->digest = digest_number(r->digest, address);
	switch (type) {
	case JSON_OBJECT:
		return read_object(r, m, rest, depth);
	case JSON_ARRAY:
		return read_array(r, m, rest, depth);
	case JSON_STRING:
		return c_scalar_text(r, m, c_memory_word(m, rest), c_memory_word(m, rest + WORD));
	case JSON_INTEGER:
		return datum_leaf(&r->arena, "%" PRId64, (int64_t)c_memory_word(m, rest));
	case JSON_REAL:
		return read_real(r, m, rest);
	default:
		return datum_leaf(&r->arena, "%s", type == JSON_TRUE ? "true" : type == JSON_FALSE ? "false" : "null");
	}
}
