/* Looks the changed part up in each reading. So a line is only named if that very part differs after it. */
#include "state_lines.h"

#include <assert.h>
#include <string.h>

/* ---- the changed part in one reading ------------------------------------------------- */

static const struct datum *
item_with(const struct datum *d, const char *key, uint64_t address)
{
	for (size_t i = 0; i < d->count; i++)
		if (key != NULL ? strcmp(d->items[i].key, key) == 0 : d->items[i].value->address == address)
			return d->items[i].value;
	return d->is_cut ? &datum_unread : NULL;
}

/* Returns NULL if the reading has nothing at the path, and something unread if that is not known. */
static const struct datum *
look_up(const struct datum *variables, const struct datum_path *path)
{
	const struct datum *d = path->before != NULL ? look_up(variables, path->before) : variables;

	if (path->before == NULL || d == NULL)
		return d;
	if (d->kind == DATUM_UNREAD || d->is_reference)
		return &datum_unread;
	if (d->kind != path->in->kind)
		return NULL;
	if (d->kind == DATUM_LINKED)
		return item_with(d, NULL, path->in->items[path->index].value->address);
	if (path->key != NULL)
		return item_with(d, path->key, 0);
	if (path->index >= (d->kind == DATUM_SLOTS ? d->known : d->count))
		return d->is_cut ? &datum_unread : NULL;
	return datum_slot(d, path->index);
}

/* Returns whether only the last line counts, since each one replaces all of the value. */
static bool
is_plain(const struct datum_change *change)
{
	return change->aspect == ASPECT_VALUE && (change->value == NULL || change->value->text != NULL);
}

/* The same as look_up(). The line that only makes room for a struct has no part in it. */
static const struct datum *
part_in(const struct datum_change *change, const struct datum *variables)
{
	const struct datum *d = look_up(variables, change->path), *around;

	if (d == NULL || d->kind == DATUM_UNREAD)
		return d;
	if (d->is_reference && (change->value == NULL || !change->value->is_reference))
		return &datum_unread;
	if (is_plain(change) || change->path->before == NULL)
		return d;
	around = look_up(variables, change->path->before);
	return d->is_unset || d == around->zero ? NULL : d;
}

/* ---- two readings -------------------------------------------------------------------- */

/* Returns how many of the items that have come or gone a collection has. It may be NULL. */
static size_t
count_items(const struct datum *items, const struct datum *d)
{
	struct number_map wanted = {0};
	size_t count = 0;

	assert(items != NULL);
	for (size_t i = 0; i < items->count; i++) {
		const struct datum *item = items->items[i].value;

		number_map_add(&wanted, items->kind == DATUM_LINKED ? item->address : item->digest, 0);
	}
	for (size_t i = 0; d != NULL && i < d->count; i++) {
		const struct datum *item = d->items[i].value;

		count += number_map_has(&wanted, items->kind == DATUM_LINKED ? item->address : item->digest);
	}
	number_map_free(&wanted);
	return count;
}

/* Either part may be NULL. */
static bool
is_made_between(
    struct arena *arena, const struct datum_change *change, const struct datum *old, const struct datum *now)
{
	switch (change->aspect) {
	case ASPECT_GAINS:
		return count_items(change->value, now) > count_items(change->value, old);
	case ASPECT_LOSES:
		return count_items(change->value, now) < count_items(change->value, old);
	case ASPECT_HIDDEN:
		return old != NULL && now != NULL && old->hidden != now->hidden;
	default:
		return old == NULL || now == NULL ? old != now : datum_changes_any(arena, old, now);
	}
}

/* ---- all readings -------------------------------------------------------------------- */

struct search {
	struct state_lines lines;
	bool is_uncertain;
};

static void
add_line(struct search *s, const struct code_line *line)
{
	for (size_t i = 0; i < s->lines.count; i++)
		if (s->lines.items[i] == line)
			return;
	if (line == NULL || s->lines.count == STATE_LINES_MAX)
		s->is_uncertain = true;
	else
		s->lines.items[s->lines.count++] = line;
}

/* A part may be out of reach for some lines, as a struct is between two lists. Any of these may have changed it. */
struct state_lines
state_lines_find(
    struct arena *arena, const struct datum_change *change, const struct line_reading *readings, size_t count)
{
	const struct datum *old = part_in(change, readings[0].reading->variables);
	struct search s = {0};
	bool was_hidden = false;

	for (size_t i = 1; i < count; i++) {
		const struct datum *now = part_in(change, readings[i].reading->variables);

		if ((now != NULL && now->kind == DATUM_UNREAD) ||
		    (now == NULL && old != NULL && change->value != NULL && i + 1 < count)) {
			was_hidden = true;
			continue;
		}
		if (old != NULL && old->kind == DATUM_UNREAD) {
			s.is_uncertain = true;
		} else if (is_made_between(arena, change, old, now)) {
			if (is_plain(change))
				s = (struct search){0};
			add_line(&s, was_hidden ? NULL : readings[i].line);
		}
		old = now;
		was_hidden = false;
	}
	if (s.is_uncertain || was_hidden)
		s.lines.count = 0;
	return s.lines;
}
