/* Builds the trees. */
#include "datum.h"

#include <sys/param.h>

#include <stdlib.h>

#include "common/json/utf8.h"
#include "fnv.h"
#include "harness/value/digest.h"
#include "memory.h"

const struct datum datum_unread = {.kind = DATUM_UNREAD, .is_partial = true};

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
	const char *start = (const char *)bytes, *next = start;
	const int32_t c = utf8_next(&next, start + left);

	return c < ' ' || c == 0x7f || c == UTF8_REPLACEMENT ? 0 : (size_t)(next - start);
}

bool
datum_is_text(const char *bytes, size_t length)
{
	for (size_t i = 0; i < length;) {
		const size_t character = character_length((const unsigned char *)bytes + i, length - i);

		if (character == 0 && bytes[i] != '\t' && bytes[i] != '\n' && bytes[i] != '\r')
			return false;
		i += MAX(character, 1);
	}
	return true;
}

struct datum *
datum_char(struct arena *arena, char c)
{
	return c > ' ' && c <= '~' ? datum_leaf(arena, "%d '%c'", c, c) : datum_leaf(arena, "%d", c);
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

const struct datum *
datum_slot(const struct datum *d, size_t index)
{
	return index < d->count ? d->items[index].value : d->rest;
}

/* Among unset items, a zero was written on purpose. */
bool
datum_is_blank(const struct datum *slots, const struct datum *item)
{
	return item->is_unset || item == slots->rest;
}

struct datum_path *
datum_path_to(
    struct arena *arena, const struct datum_path *before, const struct datum *in, const char *key, size_t index)
{
	struct datum_path *path = arena_alloc(arena, sizeof(*path));

	*path = (struct datum_path){before, in, key, index, before->depth + !in->is_single};
	return path;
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

static const struct datum *of_value(struct state_reading *, const struct value *, int depth);

/* An object comes before the references to it, but may have some in itself. */
static const struct datum *
of_object(struct state_reading *r, const struct value *v, int depth)
{
	const uint64_t id = (uint64_t)v->items[1]->integer;
	int64_t *place = number_map_add(&r->objects, id, 0);
	const struct datum **record;
	struct datum *d = datum_new(&r->arena, DATUM_UNREAD);

	if (*place == 0)
		*place = (int64_t)(intptr_t)arena_zero(&r->arena, sizeof(struct datum *));
	record = (const struct datum **)(intptr_t)*place;
	*d = *of_value(r, v->items[2], depth + 1);
	d->address = id;
	d->is_reference = d->kind == DATUM_LEAF;
	if (d->is_reference) {
		d->digest = digest_number(DATUM_LEAF, id);
		d->target = record;
	} else {
		*record = d;
	}
	return d;
}

static const struct datum *
of_collection(struct state_reading *r, const struct value *v, int depth)
{
	struct datum *d = datum_new(&r->arena, kind_named(v->items[0]));

	for (size_t i = 1; i < v->count && !d->is_cut; i++) {
		const struct value *key = d->kind != DATUM_LIST ? v->items[i] : NULL;

		if (d->kind == DATUM_MAP && key != NULL)
			r->digest = digest_number(r->digest, value_hash(key));
		i += d->kind == DATUM_RECORD || d->kind == DATUM_MAP;
		if (i == v->count || v->items[i]->type == VALUE_BOOL || (key != NULL && key->type != VALUE_STRING))
			datum_cut(d);
		else
			datum_add(&r->arena, d, key != NULL ? arena_printf(&r->arena, "%s", key->text) : NULL,
			    of_value(r, v->items[i], depth + 1));
	}
	r->is_too_large |= d->is_cut;
	return d;
}

static const struct datum *
of_value(struct state_reading *r, const struct value *v, int depth)
{
	if (v->type == VALUE_STRING)
		return datum_leaf(&r->arena, "%s", v->text);
	if (depth > 2 * DATUM_DEPTH_MAX || !value_is_sequence(v) || v->count == 0)
		return &datum_unread;
	if (v->count == 2 && value_is_string(v->items[0], "opaque") && v->items[1]->type == VALUE_STRING)
		return datum_opaque(&r->arena, v->items[1]->text);
	if (v->count == 3 && v->items[1]->type == VALUE_INT &&
	    (value_is_string(v->items[0], "object") || value_is_string(v->items[0], "reference")))
		return of_object(r, v, depth);
	return kind_named(v->items[0]) != DATUM_UNREAD ? of_collection(r, v, depth) : &datum_unread;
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
state_reading_of_value(const struct value *v)
{
	struct state_reading *r = state_reading_new();

	r->variables = of_value(r, v, 0);
	r->digest = digest_number(r->digest, r->variables->digest);
	number_map_free(&r->objects);
	return r;
}

bool
state_reading_is_partial(const struct state_reading *r)
{
	return r->variables->is_partial || r->unbounded != NULL || r->is_too_large;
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
	free(r->unnamed);
	free(r);
}
