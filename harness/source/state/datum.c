/* Builds the trees. */
#include "datum.h"

#include <stdlib.h>

#include "fnv.h"
#include "harness/value/digest.h"
#include "memory.h"

const struct datum datum_unread = {.kind = DATUM_UNREAD, .is_partial = true};

struct datum *
datum_new(struct arena *arena, enum datum_kind kind)
{
	struct datum *d = arena_alloc(arena, sizeof(*d));

	*d = (struct datum){.kind = kind, .is_partial = kind == DATUM_UNREAD};
	return d;
}

struct datum *
datum_leaf(struct arena *arena, const char *text)
{
	struct datum *d = datum_new(arena, DATUM_LEAF);

	d->text = text;
	return d;
}

void
datum_add(struct arena *arena, struct datum *d, const char *key, struct datum *value)
{
	if (d->count == d->capacity) {
		struct datum_item *items = arena_alloc(arena, (d->capacity = 2 * d->count + 4) * sizeof(*items));

		if (d->count > 0)
			memcpy(items, d->items, d->count * sizeof(*items));
		d->items = items;
	}
	d->items[d->count++] = (struct datum_item){key, value};
}

const struct datum *
datum_slot(const struct datum *d, size_t index)
{
	return index < d->count ? d->items[index].value : d->rest;
}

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

	*path = (struct datum_path){before, in, key, index, before->depth + 1};
	return path;
}

/* The order of a map or a set means nothing. Neither does the name by which a reference calls its target. */
static void
seal(struct datum *d)
{
	bool is_unset = d->count > 0 || d->rest != NULL;

	if (d->digest != 0)
		return;
	d->digest = digest_number(digest_number(d->kind + 1, d->own), d->hidden);
	if (d->text != NULL && !d->is_reference)
		d->digest = fnv_text(d->digest, d->text);
	d->is_partial |= d->is_cut;
	for (size_t i = 0; i < d->count + (d->rest != NULL); i++) {
		struct datum *item = i < d->count ? d->items[i].value : d->rest;
		const char *key = i < d->count ? d->items[i].key : "";

		seal(item);
		d->digest += fnv_mix(digest_number(fnv_mix(key != NULL ? fnv_text(FNV_BASIS, key) : i), item->digest));
		d->is_partial |= item->is_partial;
		is_unset &= item->is_unset;
	}
	d->is_unset |= is_unset && d->address == 0 && (d->kind == DATUM_RECORD || d->kind == DATUM_SLOTS);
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

static struct datum *of_value(struct state_reading *, const struct value *, int depth);

/* An object comes before the references to it, but may have some in itself. */
static struct datum *
of_object(struct state_reading *r, const struct value *v, int depth)
{
	const uint64_t id = (uint64_t)v->items[1]->integer;
	int64_t *place = number_map_add(&r->objects, id, 0);
	const struct datum **record;
	struct datum *d;

	if (*place == 0)
		*place = (int64_t)(intptr_t)arena_zero(&r->arena, sizeof(struct datum *));
	record = (const struct datum **)(intptr_t)*place;
	d = of_value(r, v->items[2], depth + 1);
	d->address = id;
	d->is_reference = d->kind == DATUM_LEAF;
	if (d->is_reference) {
		d->own = id;
		d->target = record;
	} else {
		*record = d;
	}
	return d;
}

static struct datum *
of_collection(struct state_reading *r, const struct value *v, int depth)
{
	struct datum *d = datum_new(&r->arena, kind_named(v->items[0]));

	for (size_t i = 1; i < v->count && !d->is_cut; i++) {
		const struct value *key = d->kind != DATUM_LIST ? v->items[i] : NULL;

		if (d->kind == DATUM_MAP && key != NULL)
			r->digest = digest_number(r->digest, value_hash(key));
		i += d->kind == DATUM_RECORD || d->kind == DATUM_MAP;
		if (i == v->count || v->items[i]->type == VALUE_BOOL || (key != NULL && key->type != VALUE_STRING))
			d->is_cut = true;
		else
			datum_add(&r->arena, d, key != NULL ? arena_printf(&r->arena, "%s", key->text) : NULL,
			    of_value(r, v->items[i], depth + 1));
	}
	r->is_too_large |= d->is_cut;
	return d;
}

static struct datum *
of_value(struct state_reading *r, const struct value *v, int depth)
{
	if (v->type == VALUE_STRING)
		return datum_leaf(&r->arena, arena_printf(&r->arena, "%s", v->text));
	if (depth > 2 * DATUM_DEPTH_MAX || !value_is_sequence(v) || v->count == 0)
		return datum_new(&r->arena, DATUM_UNREAD);
	if (v->count == 2 && value_is_string(v->items[0], "opaque")) {
		struct datum *d = of_value(r, v->items[1], depth + 1);

		d->is_partial = true;
		return d;
	}
	if (v->count == 3 && v->items[1]->type == VALUE_INT &&
	    (value_is_string(v->items[0], "object") || value_is_string(v->items[0], "reference")))
		return of_object(r, v, depth);
	return kind_named(v->items[0]) != DATUM_UNREAD ? of_collection(r, v, depth)
						       : datum_new(&r->arena, DATUM_UNREAD);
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

void
state_reading_finish(struct state_reading *r, struct datum *variables)
{
	seal(variables);
	r->variables = variables;
	r->digest = digest_number(r->digest, variables->digest);
}

struct state_reading *
state_reading_of_value(const struct value *v)
{
	struct state_reading *r = state_reading_new();

	state_reading_finish(r, of_value(r, v, 0));
	number_map_free(&r->objects);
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
