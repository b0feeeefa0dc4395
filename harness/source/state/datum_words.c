/* An array in C is written with the indices of its items, so that it seems to have no length that it lacks. */
#include "datum_words.h"

#include <sys/param.h>

#include <string.h>

#include "harness/explain/words.h"
#include "harness/value/excerpt.h"

#define ROOM_MIN    12 /* for an item */
#define SMALL_SLOTS 8  /* an array with no more numbers is written whole */
#define ITEMS_MAX   64 /* among which it chooses */

/* ---- values ------------------------------------------------------------------------- */

static bool
needs_indices(const struct datum *d)
{
	for (size_t i = 0; d->kind == DATUM_SLOTS && i < d->known; i++) {
		const struct datum *item = datum_slot(d, i);

		if (datum_is_blank(d, item) && (d->known > SMALL_SLOTS || item->kind != DATUM_LEAF || item->is_unset))
			return true;
	}
	return d->kind == DATUM_SLOTS && d->is_cut;
}

static const char *
excerpt_of(struct arena *arena, const char *text, size_t room)
{
	struct buffer words = {0};

	excerpt_text(&words, text, strlen(text), MAX(room, 2 * ROOM_MIN));
	return words_take(arena, &words);
}

/* The items of a collection that may be written. */
struct choice {
	struct chosen {
		const char *key, *label, *words; /* `words` is NULL as long as it is left out */
		const struct datum *value;
	} items[ITEMS_MAX];
	size_t count;
	bool has_more;
};

static void
list_items(struct arena *arena, struct choice *c, const struct datum *d, size_t first, size_t room)
{
	const bool has_indices = needs_indices(d);

	for (size_t i = first; i < (d->kind == DATUM_SLOTS && !has_indices ? d->known : d->count); i++) {
		const struct datum *value = datum_slot(d, i);
		const char *key = i < d->count ? d->items[i].key : NULL, *label = "";

		if (has_indices && datum_is_blank(d, value))
			continue;
		if (has_indices)
			label = arena_printf(arena, "[%zu]: ", i);
		else if (d->kind != DATUM_SET && key != NULL && *key != '\0')
			label = arena_printf(arena, "%s: ", excerpt_of(arena, key, room / 2));
		if (c->count == ITEMS_MAX || (key != NULL && (value->is_unset || value->is_handle)))
			c->has_more = true;
		else
			c->items[c->count++] = (struct chosen){key, label, .value = value};
	}
}

/* In a list, no item may follow one that is left out. A collection shortens itself, so it stays if it has some room. */
static void
choose_items(struct arena *arena, struct choice *c, size_t room)
{
	size_t used = 0;

	for (struct chosen *item = c->items; item < c->items + c->count; item++) {
		const size_t taken = used + strlen(item->label);
		const char *words = datum_words(arena, item->value, MAX(room - MIN(taken, room), ROOM_MIN), 0);

		if (used == 0 || taken + strlen(words) <= room + ROOM_MIN / 2 ||
		    (item->value->text == NULL && taken + 2 * ROOM_MIN <= room)) {
			item->words = words;
			used = taken + strlen(words) + strlen(", ");
		} else if (item->key == NULL) {
			return;
		}
	}
}

/* Returns whether all items have found room. */
static bool
write_items(struct arena *arena, struct buffer *to, const struct datum *d, size_t room, size_t first)
{
	struct choice c = {.has_more = d->is_cut};
	bool is_whole;

	list_items(arena, &c, d, first, room);
	is_whole = !c.has_more;
	choose_items(arena, &c, room);
	buffer_append_string(to, first > 0 ? "..." : "");
	for (size_t i = 0; i < c.count; i++) {
		is_whole &= c.items[i].words != NULL;
		if (c.items[i].words != NULL)
			buffer_printf(to, "%s%s%s", to->length > 0 ? ", " : "", c.items[i].label, c.items[i].words);
	}
	if (!is_whole)
		buffer_append_string(to, to->length > 0 ? ", ..." : "...");
	else if (to->length == 0 && d->rest != NULL)
		buffer_append_string(to, d->rest->is_unset ? "..." : "0");
	return is_whole;
}

/* An array of char that only begins with a zero holds no string, but small numbers. */
const char *
datum_words(struct arena *arena, const struct datum *d, size_t room, size_t focus)
{
	const bool is_sequence = d->kind == DATUM_LIST || d->kind == DATUM_SLOTS || d->kind == DATUM_LINKED;
	struct buffer items = {0};

	if (d->kind == DATUM_UNREAD || d->is_unset || d->is_handle)
		return "...";
	if (d->text != NULL &&
	    (d->kind == DATUM_LEAF || strcmp(d->text, "\"\"") != 0 || (d->count <= 1 && !datum_slot(d, 0)->is_unset)))
		return excerpt_of(arena, d->text, room);
	if (!write_items(arena, &items, d, room, 0) && focus > 0 && d->count > 0) {
		items.length = 0;
		write_items(arena, &items, d, room, MIN(focus, d->count - 1));
	}
	return arena_printf(arena, is_sequence && !needs_indices(d) ? "[%s]" : "{%s}", words_take(arena, &items));
}

/* ---- names -------------------------------------------------------------------------- */

static void
write_path(struct buffer *name, const struct datum_path *path, bool has_keys)
{
	if (path->before == NULL)
		return;
	write_path(name, path->before, has_keys);
	if (path->key != NULL && *path->key == '\0')
		return;
	if (path->in->kind == DATUM_RECORD) {
		buffer_printf(name, "%s%s",
		    name->length == 0             ? ""
		    : path->in->is_behind_pointer ? "->"
						  : ".",
		    path->key);
		return;
	}
	buffer_append_char(name, '[');
	if (has_keys && path->key != NULL)
		excerpt_text(name, path->key, strlen(path->key), 3 * ROOM_MIN);
	else if (has_keys)
		buffer_printf(name, "%zu", path->index);
	buffer_append_char(name, ']');
}

static const char *
words_of_path(struct arena *arena, const struct datum_path *path, bool has_keys)
{
	struct buffer name = {0};

	while (!has_keys && path->before != NULL && path->in->kind != DATUM_RECORD)
		path = path->before;
	write_path(&name, path, has_keys);
	return words_take(arena, &name);
}

const char *
datum_name(struct arena *arena, const struct datum_path *path)
{
	return words_of_path(arena, path, true);
}

const char *
datum_variable(struct arena *arena, const struct datum_path *path)
{
	return words_of_path(arena, path, false);
}

static const struct datum_path *
find_unread(struct arena *arena, const struct datum *d, const struct datum_path *path)
{
	for (size_t i = 0; i < d->count && !d->is_cut; i++)
		if (d->items[i].value->is_partial)
			return find_unread(arena, d->items[i].value, datum_path_to(arena, path, d, d->items[i].key, i));
	return path;
}

const char *
datum_unread_name(struct arena *arena, const struct state_reading *r)
{
	const char *name = datum_name(arena, find_unread(arena, r->variables, &(struct datum_path){0}));

	return *name != '\0' ? name : "the state";
}
