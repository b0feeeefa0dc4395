/* The program runs on the same processor as eddy, so its types are as eddy's own. */
#include "c_scalar.h"

#include <sys/param.h>

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "harness/value/digest.h"

#define BYTES_PER_ITEM 64 /* of text, in the count of work */

/* ---- numbers ------------------------------------------------------------------------- */

static bool
is_signed(const struct c_type *type)
{
	if (type->kind == C_ENUM)
		return type->target != NULL && type->target->kind == C_SIGNED;
	return type->kind == C_SIGNED || (type->kind == C_CHAR && CHAR_MIN < 0);
}

static uint64_t
low_bits(uint64_t value, uint64_t bits)
{
	return bits < 64 ? value & ~(UINT64_MAX << bits) : value;
}

/* A signed one is extended. */
static uint64_t
read_bits(struct c_memory *m, const struct c_type *type, uint64_t address, uint64_t offset, unsigned bits)
{
	unsigned char bytes[9] = {0};
	uint64_t value = 0;

	c_memory_read(m, address + offset / 8, bytes, (offset % 8 + bits + 7) / 8);
	for (unsigned i = 0; i < 8; i++)
		value |= (uint64_t)bytes[i] << 8 * i;
	if (offset % 8 != 0)
		value = value >> offset % 8 | (uint64_t)bytes[8] << (64 - offset % 8);
	value = low_bits(value, bits);
	if (is_signed(type) && bits > 0 && bits < 64 && value >> (bits - 1) != 0)
		value |= UINT64_MAX << bits;
	return value;
}

struct datum *
c_scalar_bytes(struct state_reading *r, struct c_memory *m, const char *text, uint64_t address, uint64_t size)
{
	struct datum *d = datum_leaf(&r->arena, "%s", text);

	d->digest = digest_number(d->digest, c_memory_digest(m, address, MIN(size, C_TEXT_MAX)));
	return d;
}

struct datum *
c_scalar_integer(struct state_reading *r, struct c_memory *m, const struct c_type *type, uint64_t address,
    uint64_t offset, unsigned width)
{
	const uint64_t bits = width > 0 ? width : 8 * type->size;
	uint64_t value;

	if (bits > 64)
		return c_scalar_bytes(r, m, "<number>", address + offset / 8, (offset % 8 + bits + 7) / 8);
	value = read_bits(m, type, address, offset, (unsigned)bits);
	for (size_t i = 0; i < type->count; i++)
		if (low_bits(type->members[i].offset ^ value, 8 * type->size) == 0)
			return datum_leaf(&r->arena, "%s", type->members[i].name);
	if (type->kind == C_BOOL && value <= 1)
		return datum_leaf(&r->arena, "%s", value != 0 ? "true" : "false");
	if (type->kind == C_CHAR)
		return datum_char(&r->arena, (char)value);
	if (is_signed(type))
		return datum_leaf(&r->arena, "%" PRId64, (int64_t)value);
	return datum_leaf(&r->arena, "%" PRIu64, value);
}

struct datum *
c_scalar_real(struct state_reading *r, struct c_memory *m, const struct c_type *type, uint64_t address)
{
	struct datum *d;
	double wide;
	float narrow;

	if (type->size == sizeof(narrow) && c_memory_read(m, address, &narrow, sizeof(narrow))) {
		d = datum_leaf(&r->arena, "%.7g", (double)narrow);
		return strtof(d->text, NULL) == narrow ? d : datum_leaf(&r->arena, "%.9g", (double)narrow);
	}
	if (type->size != sizeof(wide) || !c_memory_read(m, address, &wide, sizeof(wide)))
		return c_scalar_bytes(r, m, "<number>", address, type->size);
	d = datum_leaf(&r->arena, "%.15g", wide);
	return strtod(d->text, NULL) == wide ? d : datum_leaf(&r->arena, "%.17g", wide);
}

/* ---- text ---------------------------------------------------------------------------- */

struct datum *
c_scalar_unreadable(struct state_reading *r, const struct c_memory *m)
{
	struct datum *d = datum_opaque(&r->arena, "<unreadable>");

	if (m->is_exhausted)
		*d = datum_unread;
	return d;
}

uint64_t
c_scalar_length(struct c_memory *m, uint64_t address)
{
	uint64_t length = 0;
	char c;

	while (length <= C_TEXT_MAX && c_memory_read(m, address + length, &c, 1) && c != '\0')
		length++;
	return length;
}

/* Returns NULL if they cannot be read. */
static const char *
copy_bytes(struct state_reading *r, struct c_memory *m, uint64_t address, size_t length)
{
	char *bytes = arena_alloc(&r->arena, length + 1);

	r->work += length / BYTES_PER_ITEM;
	bytes[length] = '\0';
	return c_memory_read(m, address, bytes, length) ? bytes : NULL;
}

struct datum *
c_scalar_text(struct state_reading *r, struct c_memory *m, uint64_t address, uint64_t length)
{
	const size_t taken = MIN(length, C_TEXT_MAX);
	const char *bytes = copy_bytes(r, m, address, taken);
	struct datum *d = bytes != NULL ? datum_text(&r->arena, bytes, taken) : c_scalar_unreadable(r, m);

	d->is_partial |= taken < length;
	return d;
}

/* A string is shown without what is left behind it, but with a sign of that. Any other bytes are all shown. */
static struct datum *
chars_leaf(struct arena *arena, const struct datum_chars *chars, bool is_rounded)
{
	const size_t string = strlen(chars->bytes);
	size_t length = chars->length;
	const char *quoted;

	while (length > 0 && chars->bytes[length - 1] == '\0')
		length--;
	if (string == length || !datum_is_text(chars->bytes, string) || (string == 0 && !is_rounded))
		return datum_text(arena, chars->bytes, length);
	quoted = datum_text(arena, chars->bytes, string)->text;
	return datum_leaf(arena, "%.*s%s\"", (int)strlen(quoted) - 1, quoted, is_rounded ? "" : "\\0...");
}

struct datum *
c_scalar_chars(struct state_reading *r, struct c_memory *m, uint64_t address, uint64_t size, bool is_rounded)
{
	struct datum_chars *chars = arena_alloc(&r->arena, sizeof(*chars));
	const uint64_t taken = MIN(size, C_MEMORY_BYTES_MAX), end = c_memory_without(m, 0, address, taken);
	const uint64_t set = c_memory_without(m, C_MEMORY_UNSET, address, end);
	const bool ends_unset = c_memory_is_unset(m, address + set, end - set);
	const uint64_t length = ends_unset ? set : end;
	struct datum *d;

	*chars = (struct datum_chars){copy_bytes(r, m, address, MIN(length, C_TEXT_MAX)), MIN(length, C_TEXT_MAX),
	    length > C_TEXT_MAX ? C_TEXT_MAX : taken, ends_unset ? (char)C_MEMORY_UNSET : '\0'};
	if (chars->bytes == NULL)
		return c_scalar_unreadable(r, m);
	d = chars_leaf(&r->arena, chars, is_rounded);
	d->chars = chars;
	d->digest = digest_bytes(DATUM_LEAF, chars->bytes, chars->length) + ends_unset;
	d->is_unset = ends_unset && length == 0;
	d->is_rounded = is_rounded;
	d->is_partial = chars->size < size;
	r->work += taken / (BYTES_PER_ITEM * BYTES_PER_ITEM);
	return d;
}
