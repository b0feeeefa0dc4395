/* The program runs on the same processor as eddy, so its types are as eddy's own. */
#include "c_scalar.h"

#include <sys/param.h>

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "utf8.h"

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
low_bits(uint64_t value, uint64_t count)
{
	return count < 64 ? value & ~(UINT64_MAX << count) : value;
}

uint64_t
c_scalar_bits(struct c_memory *m, uint64_t address, uint64_t offset, unsigned count)
{
	unsigned char bytes[9] = {0};
	uint64_t value;

	c_memory_read(m, address + offset / 8, bytes, (offset % 8 + count + 7) / 8);
	memcpy(&value, bytes, sizeof(value));
	if (offset % 8 != 0)
		value = value >> offset % 8 | (uint64_t)bytes[8] << (64 - offset % 8);
	return low_bits(value, count);
}

/* It takes more digits only if the number needs them. */
static const char *
real_words(struct arena *arena, uint64_t bits, unsigned count)
{
	const char *text;
	double wide;
	float narrow;

	memcpy(&narrow, &bits, sizeof(narrow));
	memcpy(&wide, &bits, sizeof(wide));
	if (count == 8 * sizeof(narrow)) {
		text = arena_printf(arena, "%.7g", (double)narrow);
		return strtof(text, NULL) == narrow ? text : arena_printf(arena, "%.9g", (double)narrow);
	}
	text = arena_printf(arena, "%.15g", wide);
	return strtod(text, NULL) == wide ? text : arena_printf(arena, "%.17g", wide);
}

const char *
c_scalar_words(struct arena *arena, const struct c_type *type, uint64_t bits, unsigned count)
{
	if (type->kind == C_REAL)
		return count >= 8 * sizeof(float) ? real_words(arena, bits, count) : "<number>";
	if (is_signed(type) && count > 0 && count < 64 && bits >> (count - 1) != 0)
		bits |= UINT64_MAX << count;
	for (size_t i = 0; i < type->count; i++)
		if (low_bits(type->members[i].offset ^ bits, 8 * type->size) == 0)
			return type->members[i].name;
	if (type->kind == C_BOOL && bits <= 1)
		return bits != 0 ? "true" : "false";
	if (type->kind == C_CHAR && bits > ' ' && bits <= '~')
		return arena_printf(arena, "%d '%c'", (int)bits, (int)bits);
	return is_signed(type) ? arena_printf(arena, "%" PRId64, (int64_t)bits) : arena_printf(arena, "%" PRIu64, bits);
}

/* ---- text ---------------------------------------------------------------------------- */

uint64_t
c_scalar_length(struct c_memory *m, uint64_t address, uint64_t most)
{
	uint64_t length = 0;
	char c;

	while (length < MIN(most, C_TEXT_MAX + 1) && c_memory_read(m, address + length, &c, 1) && c != '\0')
		length++;
	return length;
}

/* Returns whether they are all characters of UTF-8 that a terminal shows, tabs or ends of lines. */
static bool
append_escaped(struct buffer *text, const char *bytes, size_t length)
{
	bool is_text = true;

	for (const char *at = bytes, *next = at; at < bytes + length; at = next) {
		const int32_t c = utf8_next(&next, bytes + length);

		if (c == '"' || c == '\\')
			buffer_append_char(text, '\\');
		if (c >= ' ' && c != 0x7f && c != UTF8_REPLACEMENT) {
			buffer_append(text, at, (size_t)(next - at));
			continue;
		}
		if (c == '\n')
			buffer_append_string(text, "\\n");
		else
			buffer_printf(text, "\\x%02x", (unsigned char)*at);
		is_text &= c == '\t' || c == '\n' || c == '\r';
		next = at + 1;
	}
	return is_text;
}

struct datum *
c_scalar_text(struct state_reading *r, struct c_memory *m, uint64_t address, uint64_t length, bool needs_text)
{
	const size_t taken = MIN(length, C_TEXT_MAX);
	char *bytes = arena_alloc(&r->arena, taken + 1);
	struct buffer text = {0};
	struct datum *d = NULL;

	r->work += taken / BYTES_PER_ITEM;
	if (!c_memory_read(m, address, bytes, taken))
		return needs_text ? NULL : datum_new(&r->arena, DATUM_UNREAD);
	if (append_escaped(&text, bytes, taken) || !needs_text) {
		d = datum_leaf(
		    &r->arena, arena_printf(&r->arena, "\"%s%s", buffer_string(&text), taken < length ? "..." : "\""));
		d->is_partial = taken < length;
	}
	buffer_free(&text);
	return d;
}
