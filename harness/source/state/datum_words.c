/* An array in C is written with the indices of its items, so that it seems to have no length that it lacks. */
#include "datum_words.h"

#include <sys/param.h>

#include "harness/value/excerpt.h"

#define ROOM_MIN    12 /* for an item */
#define SMALL_SLOTS 8  /* an array with no more numbers is written whole */

/* ---- values ------------------------------------------------------------------------- */

static bool
needs_indices(const struct datum *d)
{
	const bool is_small = d->known <= SMALL_SLOTS;

	if (d->kind != DATUM_SLOTS)
		return false;
	for (size_t i = 0; i < d->known; i++) {
		const struct datum *item = datum_slot(d, i);

		if (datum_is_blank(d, item) && (!is_small || item->kind != DATUM_LEAF || item->is_unset))
			return true;
	}
	return d->is_rounded || d->is_cut;
}

static void
write_items(struct buffer *to, const struct datum *d, size_t room, size_t first)
{
	const bool has_indices = needs_indices(d);
	const size_t start = to->length, count = d->kind == DATUM_SLOTS && !has_indices ? d->known : d->count;
	size_t i = first, written = 0;

	buffer_append_string(to, first > 0 ? "..., " : "");
	for (; i < count; i++) {
		const struct datum *item = datum_slot(d, i);
		const size_t before = to->length;

		if (has_indices && datum_is_blank(d, item))
			continue;
		buffer_append_string(to, written > 0 ? ", " : "");
		if (has_indices) {
			buffer_printf(to, "[%zu]: ", i);
		} else if ((d->kind == DATUM_RECORD || d->kind == DATUM_MAP) && *d->items[i].key != '\0') {
			excerpt_text(to, d->items[i].key, strlen(d->items[i].key), MAX(room / 2, 2 * ROOM_MIN));
			buffer_append_string(to, ": ");
		}
		datum_write(to, item, MAX(room - MIN(to->length - start, room), ROOM_MIN), 0);
		if (written++ > 0 && to->length - start > room) {
			to->length = before;
			break;
		}
	}
	if (i < count || d->is_cut)
		buffer_append_string(to, written > 0 ? ", ..." : "...");
	else if (has_indices && written == 0)
		buffer_append_string(to, d->rest != NULL && d->rest->is_unset ? "<unset>" : "0");
}

void
datum_write(struct buffer *to, const struct datum *d, size_t room, size_t focus)
{
	const bool is_sequence = d->kind == DATUM_LIST || d->kind == DATUM_SLOTS || d->kind == DATUM_LINKED;
	const char *brackets = is_sequence && !needs_indices(d) ? "[]" : "{}";
	const size_t before = to->length + 1;

	if (d->kind == DATUM_UNREAD) {
		buffer_append_string(to, "...");
	} else if (d->is_unset) {
		buffer_append_string(to, "<unset>");
	} else if (d->kind == DATUM_LEAF) {
		excerpt_text(to, d->text, strlen(d->text), MAX(room, 2 * ROOM_MIN));
	} else if (d->is_single) {
		datum_write(to, d->items[0].value, room, 0);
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

/* ---- names -------------------------------------------------------------------------- */

static void
write_path(struct buffer *name, const struct datum_path *path, bool has_keys)
{
	if (path->before == NULL)
		return;
	write_path(name, path->before, has_keys);
	if (path->in->is_single || (path->key != NULL && *path->key == '\0'))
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
	const char *words;

	while (!has_keys && path->before != NULL && path->in->kind != DATUM_RECORD)
		path = path->before;
	write_path(&name, path, has_keys);
	words = arena_copy(arena, buffer_string(&name), name.length);
	buffer_free(&name);
	return words;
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

	if (*name == '\0' && r->unbounded != NULL)
		name = datum_name(arena, r->unbounded);
	return *name != '\0' ? name : "the state";
}
