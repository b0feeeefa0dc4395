/* The layouts are those of jansson_private.h and hashtable.h, which have been the same since version 2.8. */
#include "c_json.h"

#include <sys/param.h>

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

#include "memory.h"

#define WORD           8
#define HEAD           (2 * WORD) /* the type and the count of references, with which each value begins */
#define REFERENCES_MAX ((uint64_t)1 << 32)
#define BYTES_PER_ITEM 64 /* of text, in the count of work */

const struct datum *
c_json_unreadable(struct state_reading *r, const struct c_memory *m)
{
	return m->is_exhausted ? &datum_unread : datum_opaque(&r->arena, "<unreadable>");
}

uint64_t
c_json_length(struct c_memory *m, uint64_t address)
{
	uint64_t length = 0;
	char c;

	while (length <= C_TEXT_MAX && c_memory_read(m, address + length, &c, 1) && c != '\0')
		length++;
	return length;
}

struct datum *
c_json_text(struct state_reading *r, struct c_memory *m, uint64_t address, uint64_t length)
{
	const size_t taken = MIN(length, C_TEXT_MAX);
	char *bytes = memory_alloc(taken + 1);
	struct datum *d;

	if (c_memory_read(m, address, bytes, taken)) {
		d = datum_text(&r->arena, bytes, taken);
	} else {
		d = datum_new(&r->arena, DATUM_UNREAD);
		*d = *c_json_unreadable(r, m);
	}
	d->is_partial |= taken < length;
	r->work += taken / BYTES_PER_ITEM;
	free(bytes);
	return d;
}

/* From version 2.14 on, its length comes before a key. */
static const struct datum *
read_key(struct state_reading *r, struct c_memory *m, uint64_t address)
{
	if (JANSSON_VERSION_HEX >= 0x020e00)
		return c_json_text(r, m, address + WORD, c_memory_word(m, address));
	return c_json_text(r, m, address, c_json_length(m, address));
}

/* The members are in a ring. Each link has two pointers, and then the hash, the value and the key. */
static const struct datum *
read_object(struct state_reading *r, struct c_memory *m, uint64_t table, int depth)
{
	const uint64_t ring = table + 5 * WORD, count = c_memory_word(m, table);
	struct datum *d = datum_new(&r->arena, DATUM_MAP);

	for (uint64_t link = c_memory_word(m, ring + WORD); link != ring; link = c_memory_word(m, link + WORD)) {
		const struct datum *key = read_key(r, m, link + 4 * WORD);

		if (d->count == count || r->work >= r->limit || key->is_partial) {
			datum_cut(d);
			break;
		}
		datum_add(&r->arena, d, key->text, c_json_read(r, m, c_memory_word(m, link + 3 * WORD), depth + 1));
	}
	return d;
}

/* An array has its capacity, its length and its items. */
static const struct datum *
read_array(struct state_reading *r, struct c_memory *m, uint64_t array, int depth)
{
	const uint64_t count = c_memory_word(m, array + WORD), items = c_memory_word(m, array + 2 * WORD);
	struct datum *d = datum_new(&r->arena, DATUM_LIST);

	if (count > c_memory_word(m, array))
		return c_json_unreadable(r, m);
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
	if (c_memory_block(m, address) == C_MEMORY_FREED)
		return datum_opaque(&r->arena, "<freed>");
	if (type > JSON_NULL || (type >= JSON_TRUE ? references != UINT64_MAX : references - 1 >= REFERENCES_MAX))
		return c_json_unreadable(r, m);
	switch (type) {
	case JSON_OBJECT:
		return read_object(r, m, rest, depth);
	case JSON_ARRAY:
		return read_array(r, m, rest, depth);
	case JSON_STRING:
		return c_json_text(r, m, c_memory_word(m, rest), c_memory_word(m, rest + WORD));
	case JSON_INTEGER:
		return datum_leaf(&r->arena, "%" PRId64, (int64_t)c_memory_word(m, rest));
	case JSON_REAL:
		return read_real(r, m, rest);
	default:
		return datum_leaf(&r->arena, "%s", type == JSON_TRUE ? "true" : type == JSON_FALSE ? "false" : "null");
	}
}
