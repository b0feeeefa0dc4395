/* Builds the trees, and writes them for people. */
#include "datum.h"

#include <sys/param.h>

#include <stdlib.h>

#include "fnv.h"
#include "harness/value/digest.h"
#include "harness/value/excerpt.h"
#include "memory.h"

#define ROOM_MIN 12 /* for an item */

const struct datum datum_unread = {.kind = DATUM_UNREAD, .is_partial = true};
const struct datum datum_unset = {.kind = DATUM_LEAF, .text = "<unset>", .digest = DATUM_LEAF};

struct datum *
datum_new(struct arena *arena, enum datum_kind kind)
{
	struct datum *d = arena_alloc(arena, sizeof(*d));

	*d = (struct datum){.kind = kind, .digest = kind};
	return d;
}

struct datum *
datum_leaf(struct arena *arena, const char *format, ...)
{
	struct datum *d = datum_new(arena, DATUM_LEAF);
	va_list arguments;

	va_start(arguments, format);
	d->text = arena_vprintf(arena, format, arguments);
	va_end(arguments);
	d->digest = fnv_text(FNV_BASIS, d->text);
	return d;
}

struct datum *
datum_opaque(struct arena *arena, const char *text)
{
	struct datum *d = datum_leaf(arena, "%s", text);

	d->is_partial = true;
	return d;
}

/* Returns the length of the character of UTF-8 at the beginning, or 0 if there is none that a terminal shows. */
static size_t
character_length(const unsigned char *bytes, size_t left)
{
	const size_t length = *bytes < 0x80 ? 1 : *bytes < 0xe0 ? 2 : *bytes < 0xf0 ? 3 : 4;

	if (*bytes < ' ' || (*bytes >= 0x7f && *bytes < 0xc2) || *bytes > 0xf4 || length > left)
		return 0;
	for (size_t i = 1; i < length; i++)
		if ((bytes[i] & 0xc0) != 0x80)
			return 0;
	if ((*bytes == 0xe0 && bytes[1] < 0xa0) || (*bytes == 0xed && bytes[1] >= 0xa0) ||
	    (*bytes == 0xf0 && bytes[1] < 0x90) || (*bytes == 0xf4 && bytes[1] >= 0x90))
		return 0;
	return length;
}

struct datum *
datum_text(struct arena *arena, const char *bytes, size_t length)
{
	struct buffer text = {0};
	struct datum *d;

	for (size_t i = 0; i < length;) {
		const size_t character = character_length((const unsigned char *)bytes + i, length - i);

		if (bytes[i] == '"' || bytes[i] == '\\')
			buffer_append_char(&text, '\\');
		if (character > 0)
			buffer_append(&text, bytes + i, character);
		else if (bytes[i] == '\n')
			buffer_append_string(&text, "\\n");
		else
			buffer_printf(&text, "\\x%02x", (unsigned char)bytes[i]);
		i += MAX(character, 1);
	}
	d = datum_leaf(arena, "\"%s\"", buffer_string(&text));
	buffer_free(&text);
	return d;
}

/* The order of a map or a set means nothing. */
void
datum_add(struct arena *arena, struct datum *d, const char *key, const struct datum *value)
{
	if (d->count == d->capacity) {
		struct datum_item *items = arena_alloc(arena, (d->capacity = 2 * d->count + 4) * sizeof(*items));

		if (d->count > 0)
			memcpy(items, d->items, d->count * sizeof(*items));
		d->items = items;
	}
	d->items[d->count++] = (struct datum_item){key, value};
	d->is_partial |= value->is_partial;
	d->digest +=
	    fnv_mix(digest_number(key != NULL ? fnv_mix(fnv_text(FNV_BASIS, key)) : fnv_mix(d->count), value->digest));
}

void
datum_cut(struct datum *d)
{
	d->is_cut = d->is_partial = true;
}

/* ---- from a probe ----------------------------------------------------------------- */

static enum datum_kind
kind_named(const struct value *name)
{
	static const char *const names[] = {
	    [DATUM_RECORD] = "record", [DATUM_MAP] = "map", [DATUM_SET] = "set", [DATUM_LIST] = "list"};

	for (enum datum_kind kind = DATUM_RECORD; kind <= DATUM_LIST; kind++)
		if (value_is_string(name, names[kind]))
			return kind;
	return DATUM_UNREAD;
}

static const struct datum *
of_value(struct arena *arena, const struct value *v, int depth)
{
	struct datum *d;

	if (v->type == VALUE_STRING)
		return datum_leaf(arena, "%s", v->text);
	if (value_is_pair(v) && value_is_string(v->items[0], "opaque") && v->items[1]->type == VALUE_STRING)
		return datum_opaque(arena, v->items[1]->text);
	if (depth > DATUM_DEPTH_MAX || !value_is_sequence(v) || v->count == 0 ||
	    kind_named(v->items[0]) == DATUM_UNREAD)
		return &datum_unread;
	d = datum_new(arena, kind_named(v->items[0]));
	for (size_t i = 1; i < v->count && !d->is_cut; i++) {
		const struct value *key = d->kind != DATUM_LIST ? v->items[i] : NULL;

		i += d->kind == DATUM_RECORD || d->kind == DATUM_MAP;
		if (i == v->count || v->items[i]->type == VALUE_BOOL || (key != NULL && key->type != VALUE_STRING))
			datum_cut(d);
		else
			datum_add(arena, d, key != NULL ? arena_printf(arena, "%s", key->text) : NULL,
			    of_value(arena, v->items[i], depth + 1));
	}
	return d;
}

const struct datum *
datum_of_value(struct arena *arena, const struct value *v)
{
	return of_value(arena, v, 0);
}

/* ---- words ------------------------------------------------------------------------ */

static void
write_items(struct buffer *to, const struct datum *d, size_t room, size_t first)
{
	const size_t end = to->length + room;
	size_t i = first;

	buffer_append_string(to, first > 0 ? "..., " : "");
	for (; i < d->count; i++) {
		const size_t before = to->length;

		buffer_append_string(to, i > first ? ", " : "");
		if (d->kind == DATUM_RECORD || d->kind == DATUM_MAP) {
			excerpt_text(to, d->items[i].key, strlen(d->items[i].key), MAX(room / 2, 2 * ROOM_MIN));
			buffer_append_string(to, ": ");
		}
		datum_write(to, d->items[i].value, MAX(end - MIN(to->length, end), ROOM_MIN), 0);
		if (i > first && to->length > end) {
			to->length = before;
			break;
		}
	}
	if (i < d->count || d->is_cut)
		buffer_append_string(to, i > first ? ", ..." : "...");
}

void
datum_write(struct buffer *to, const struct datum *d, size_t room, size_t focus)
{
	const char *brackets = d->kind == DATUM_LIST || d->kind == DATUM_SLOTS ? "[]" : "{}";
	const size_t before = to->length + 1;

	if (d->kind == DATUM_UNREAD) {
		buffer_append_string(to, "...");
	} else if (d->kind == DATUM_LEAF) {
		excerpt_text(to, d->text, strlen(d->text), MAX(room, 2 * ROOM_MIN));
	} else {
		buffer_append_char(to, brackets[0]);
		write_items(to, d, room, 0);
		if (focus > 0 && d->count > 0 && to->bytes[to->length - 1] == '.') {
			to->length = before;
			write_items(to, d, room, MIN(focus, d->count - 1));
		}
		buffer_append_char(to, brackets[1]);
	}
}

void
datum_write_step(struct buffer *name, const struct datum *d, const char *key, size_t index)
{
	if (d->kind == DATUM_RECORD) {
		buffer_printf(name, "%s%s", name->length == 0 ? "" : d->is_behind_pointer ? "->" : ".", key);
	} else if (key != NULL) {
		buffer_append_char(name, '[');
		excerpt_text(name, key, strlen(key), 3 * ROOM_MIN);
		buffer_append_char(name, ']');
	} else {
		buffer_printf(name, "[%zu]", index);
	}
}

void
datum_write_unread(struct buffer *name, const struct datum *d)
{
	for (size_t i = 0; i < d->count && !d->is_cut; i++) {
		if (d->items[i].value->is_partial) {
			datum_write_step(name, d, d->items[i].key, i);
			datum_write_unread(name, d->items[i].value);
			return;
		}
	}
}

/* ---- readings --------------------------------------------------------------------- */

struct state_reading *
state_reading_new(void)
{
	struct state_reading *r = memory_zero(sizeof(*r));

	r->variables = &datum_unread;
	r->limit = DATUM_ITEMS_MAX;
	r->users = 1;
	return r;
}

struct state_reading *
state_reading_keep(struct state_reading *r)
{
	if (r != NULL)
		r->users++;
	return r;
}

void
state_reading_drop(struct state_reading *r)
{
	if (r == NULL || --r->users > 0)
		return;
	arena_free(&r->arena);
	free(r);
}
