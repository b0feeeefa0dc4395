/*
 * A short collection of plain values is shown whole. Of any other, only the parts are shown that have changed. What
 * has changed in a way that no value tells is just said to have changed.
 */
#include "datum_changes.h"

#include <sys/param.h>

#include <strings.h>

#include "datum_words.h"
#include "fnv.h"
#include "utf8.h"

#define ITEM_CHANGES 3  /* an item with more is shown whole, if it is short or is another object */
#define SHORT        28 /* bytes of a short collection */
#define SHORT_ITEM   56 /* and of a short item */
#define LONG_TEXT    32 /* a longer one may lose its beginning */
#define ROOM         96 /* for a new value */
#define OLD_ROOM     64 /* for the one that it replaces */

struct finder {
	struct arena *arena;
	const struct datum_path *path;
	bool is_restart;
	uint64_t hidden; /* of the last such change, which other pointers may lead to as well */
	struct datum_changes changes;
};

static void compare(struct finder *, const struct datum *before, const struct datum *after);

static size_t
count_changes(const struct finder *f)
{
	return f->changes.count + f->changes.more;
}

/* The text is the name, the verb and the value, and what that `was`. Both data may be NULL. */
static void
note(struct finder *f, enum datum_aspect aspect, const char *verb, const struct datum *value, const struct datum *was,
    size_t focus)
{
	const bool has_value = value != NULL && verb[strlen(verb) - 1] == ' ';
	const char *name, *text;

	if (f->changes.count == DATUM_CHANGES_MAX) {
		f->changes.more++;
		return;
	}
	name = datum_name(f->arena, f->path);
	text = arena_printf(f->arena, "%s%s%s%s%s%s", aspect == ASPECT_HIDDEN ? "memory behind " : "",
	    *name != '\0' ? name : "the state", verb, has_value ? datum_words(f->arena, value, ROOM, focus) : "",
	    was != NULL ? ", was " : "", was != NULL ? datum_words(f->arena, was, OLD_ROOM, focus) : "");
	f->changes.items[f->changes.count++] = (struct datum_change){f->path, aspect, value, name, text};
}

static void
note_value(struct finder *f, const struct datum *value, const struct datum *was)
{
	note(f, ASPECT_VALUE, " = ", value, was, 0);
}

/* Returns whether so many changes of an item say less than all of it. */
static bool
is_better_whole(struct finder *f, const struct datum *before, const struct datum *after, size_t count)
{
	if (count <= ITEM_CHANGES || after->kind != DATUM_RECORD || f->changes.more > 0)
		return false;
	if (after->is_behind_pointer && before->address != after->address && !f->is_restart)
		return true;
	return f->path->key == NULL && strstr(datum_words(f->arena, after, SHORT_ITEM, 0), "...") == NULL;
}

/* The number of a handle says nothing, and least of all across a restart. */
static void
note_handle(struct finder *f)
{
	if (!f->is_restart)
		note(f, ASPECT_VALUE, " changed", NULL, NULL, 0);
}

/* `before` is NULL for a new item, and `after` for one that is gone. */
static void
compare_item(struct finder *f, const struct datum *in, const char *key, size_t index, const struct datum *before,
    const struct datum *after)
{
	const size_t count = f->changes.count;

	if (before != NULL && after != NULL && before->digest == after->digest)
		return;
	if (before != NULL && (before->is_unset || (before->is_handle && after != NULL && after->own != 0)))
		before = NULL;
	if ((before == NULL && (after == NULL || after->is_unset)) || (after != NULL && after->kind == DATUM_UNREAD))
		return;
	f->path = datum_path_to(f->arena, f->path, in, key, index);
	if ((before != NULL && before->is_handle) || (after != NULL && after->is_handle))
		note_handle(f);
	else if (after == NULL || after->is_unset)
		note(f, ASPECT_VALUE, after == NULL ? " is gone" : " changed", after, before, 0);
	else if (before == NULL)
		note_value(f, after, NULL);
	else
		compare(f, before, after);
	if (before != NULL && after != NULL && is_better_whole(f, before, after, f->changes.count - count)) {
		f->changes.count = count;
		note_value(f, after, before);
	}
	f->path = f->path->before;
}

/* ---- collections with keys or addresses ---------------------------------------------- */

static uint64_t
identity_of(const struct datum_item *item)
{
	return item->key != NULL ? fnv_text(FNV_BASIS, item->key) : item->value->address;
}

static struct number_map
index_items(const struct datum *d)
{
	struct number_map places = {0};

	for (size_t i = 0; i < d->count; i++)
		number_map_add(&places, identity_of(&d->items[i]), (int64_t)i);
	return places;
}

/* Returns the items of a collection that the other one is known to lack. */
static const struct datum *
only_in(struct finder *f, const struct datum *d, const struct datum *other)
{
	struct number_map places = index_items(other);
	struct datum *only = datum_new(f->arena, d->kind);

	for (size_t i = 0; i < d->count && !other->is_cut; i++)
		if (!number_map_has(&places, identity_of(&d->items[i])))
			datum_add(f->arena, only, d->items[i].key, d->items[i].value);
	number_map_free(&places);
	return only;
}

/* Compares the items that both have, and new ones with a key. Returns the first that has moved, or SIZE_MAX. */
static size_t
compare_common(struct finder *f, const struct datum *before, const struct datum *after)
{
	struct number_map places = index_items(before);
	size_t moved = SIZE_MAX;
	int64_t last = -1;

	for (size_t i = 0; i < after->count; i++) {
		const struct datum_item *item = &after->items[i];
		const int64_t place = *number_map_add(&places, identity_of(item), -1);

		if (place != -1 || (item->key != NULL && !before->is_cut))
			compare_item(
			    f, after, item->key, i, place != -1 ? before->items[place].value : NULL, item->value);
		if (place != -1 && place < last)
			moved = MIN(moved, i - 1);
		last = place != -1 ? place : last;
	}
	number_map_free(&places);
	return moved;
}

/* A variable that ends with its function is no news. */
static void
compare_keyed(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *gone = only_in(f, before, after);

	compare_common(f, before, after);
	for (size_t i = 0; i < gone->count && f->path->before != NULL; i++)
		compare_item(f, before, gone->items[i].key, 0, gone->items[i].value, NULL);
}

/* Links in no known roles make no collection: a pointer only leads to items, and a new one may turn the others round.
 */
static void
compare_members(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *new = only_in(f, after, before), *gone = only_in(f, before, after);
	size_t moved;

	if (after->kind == DATUM_LINKED && gone->count == before->count && MIN(gone->count, new->count) > 0) {
		note_value(f, after, before);
		return;
	}
	if (new->count > 0)
		note(f, ASPECT_GAINS, after->is_graph ? " now leads to " : " gains ", new, NULL, 0);
	if (gone->count > 0)
		note(f, ASPECT_LOSES, after->is_graph ? " no longer leads to " : " loses ", gone, NULL, 0);
	if (after->kind == DATUM_LINKED && (moved = compare_common(f, before, after)) != SIZE_MAX && !after->is_graph)
		note(f, ASPECT_VALUE, " has a new order: ", after, NULL, moved);
}

/* ---- lists and arrays --------------------------------------------------------------- */

static const struct datum *
part_of(struct finder *f, const struct datum *list, size_t first, size_t end)
{
	struct datum *part = datum_new(f->arena, DATUM_LIST);

	part->items = list->items + first;
	part->count = end - first;
	return part;
}

/* An item that is inserted or removed moves all later ones, which is no news. */
static void
compare_lists(struct finder *f, const struct datum *before, const struct datum *after)
{
	const size_t common = MIN(before->count, after->count);
	const bool is_cut = before->is_cut || after->is_cut;
	size_t head = 0, tail = 0;

	while (head < common && before->items[head].value->digest == after->items[head].value->digest)
		head++;
	while (head + tail < common && before->items[before->count - 1 - tail].value->digest ==
					   after->items[after->count - 1 - tail].value->digest)
		tail++;
	if (is_cut || before->count == after->count || (head == before->count && after->count == head + 1)) {
		for (size_t i = head; i < (is_cut ? common : after->count); i++)
			compare_item(
			    f, after, NULL, i, i < common ? before->items[i].value : NULL, after->items[i].value);
	} else if (head + tail == before->count && common > 0) {
		note(f, ASPECT_GAINS, " gains ", part_of(f, after, head, after->count - tail), NULL, 0);
	} else if (head + tail == after->count && common > 0) {
		note(f, ASPECT_LOSES, " loses ", part_of(f, before, head, before->count - tail), NULL, 0);
	} else {
		note(f, ASPECT_VALUE, " = ", after, before, head);
	}
}

/* Returns whether a slot had only zeros, and now holds a struct with several members that say more. */
static bool
is_filled(const struct datum *slots, const struct datum *old, const struct datum *new)
{
	size_t different = 0;

	for (size_t i = 0; old == slots->zero && new->kind == DATUM_RECORD &&i < MIN(old->count, new->count); i++)
		different += old->items[i].value->digest != new->items[i].value->digest;
	return different > 1;
}

/* `before` may be a leaf, which has no slots. Many zeros that come or go are no news. */
static void
compare_slots(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *longer = before->known > after->known ? before : after;
	const size_t common = MIN(before->known, after->known);
	const bool is_same_rest =
	    before->rest == NULL || after->rest == NULL || before->rest->digest == after->rest->digest;
	const size_t end = is_same_rest || MAX(before->count, after->count) + ITEM_CHANGES < common
			       ? MIN(common, MAX(before->count, after->count))
			       : common;
	size_t zeros = 0;

	for (size_t i = 0; i < end; i++) {
		const struct datum *old = datum_slot(before, i), *new = datum_slot(after, i);

		compare_item(f, after, NULL, i, is_filled(before, old, new) ? NULL : old, new);
	}
	for (size_t i = common; i < longer->count; i++)
		zeros += longer->items[i].value == longer->zero;
	for (size_t i = common; i < longer->count && !(longer == after ? before : after)->is_cut; i++) {
		const struct datum *item = longer->items[i].value;

		if (item != longer->rest && (item != longer->zero || zeros <= ITEM_CHANGES))
			compare_item(f, after, NULL, i, longer == after ? NULL : item, longer == after ? item : NULL);
	}
}

/* ---- any datum ---------------------------------------------------------------------- */

static bool
is_truth(const struct datum *leaf)
{
	return strcasecmp(leaf->text, "true") == 0 || strcasecmp(leaf->text, "false") == 0;
}

/* A flag needs no old value. Two long texts are shown from just before their first difference. */
static void
note_texts(struct finder *f, const struct datum *before, const struct datum *after)
{
	const size_t count = f->changes.count;
	size_t same = 0;

	while (before->text[same] != '\0' && before->text[same] == after->text[same])
		same++;
	if (same < LONG_TEXT / 2 || MAX(strlen(before->text), strlen(after->text)) <= LONG_TEXT)
		same = 0;
	else
		same = utf8_start(after->text, same - LONG_TEXT / 4);
	note_value(f, datum_leaf(f->arena, arena_printf(f->arena, "%s%s", same > 0 ? "..." : "", after->text + same)),
	    is_truth(before) && is_truth(after)
		? NULL
		: datum_leaf(f->arena, arena_printf(f->arena, "%s%s", same > 0 ? "..." : "", before->text + same)));
	if (f->changes.count > count)
		f->changes.items[count].value = after;
}

static bool
is_short(struct finder *f, const struct datum *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (i > SHORT || d->items[i].value->kind != DATUM_LEAF)
			return false;
	return !d->is_cut && strlen(datum_words(f->arena, d, 2 * SHORT, 0)) <= SHORT;
}

static bool
is_shown_whole(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->kind != after->kind)
		return true;
	if (after->kind == DATUM_MAP)
		return after->count == 0 && !after->is_cut;
	return (after->kind == DATUM_LIST || after->kind == DATUM_SET) && is_short(f, before) && is_short(f, after);
}

/* Which of two pointers shows their target may change, although neither pointer does. */
static void
compare_targets(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->is_reference)
		before = before->target != NULL ? *before->target : NULL;
	if (after->is_reference)
		after = after->target != NULL ? *after->target : NULL;
	if (before != NULL && after != NULL && before->kind == after->kind)
		compare(f, before, after);
	else if (before != NULL && after != NULL && after->kind == DATUM_LINKED && after->count > 1)
		note_value(f, after, NULL);
}

static void
compare_items(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (after->kind == DATUM_LIST || (after->kind == DATUM_LINKED && f->is_restart))
		compare_lists(f, before, after);
	else if (after->kind == DATUM_LINKED || after->kind == DATUM_SET)
		compare_members(f, before, after);
	else if (after->kind == DATUM_SLOTS && (after->text == NULL || before->address == after->address))
		compare_slots(f, before, after);
	else if (after->kind == DATUM_RECORD || after->kind == DATUM_MAP)
		compare_keyed(f, before, after);
}

static void
compare(struct finder *f, const struct datum *before, const struct datum *after)
{
	const bool is_same_place = before->address == after->address && after->address != 0 && !f->is_restart;
	const bool are_references = is_same_place && before->is_reference && after->is_reference;
	const size_t count = count_changes(f);

	if (before->digest == after->digest || before->kind == DATUM_UNREAD || after->kind == DATUM_UNREAD)
		return;
	if (is_same_place && before->kind != after->kind && (before->is_reference || after->is_reference)) {
		compare_targets(f, before, after);
		return;
	}
	if (before->text != NULL && after->text != NULL && strcmp(before->text, after->text) != 0 && !are_references) {
		note_texts(f, before, after);
		return;
	}
	if (before->kind == DATUM_LEAF && after->kind == DATUM_SLOTS && after->text == NULL && before->address == 0)
		compare_slots(f, before, after);
	if (count_changes(f) > count)
		return;
	if ((before->text == NULL || after->text == NULL) && is_shown_whole(f, before, after)) {
		note_value(f, after, after->is_reference && before->kind != DATUM_LEAF ? NULL : before);
		return;
	}
	if (before->kind == after->kind)
		compare_items(f, before, after);
	if (count_changes(f) == count && before->own != after->own && !before->is_cut && !after->is_cut &&
	    (!f->is_restart || (after->address == 0 && after->text != NULL))) {
		note(f, ASPECT_VALUE, " changed", after, NULL, 0);
	} else if (before->hidden != after->hidden && !before->is_partial && !after->is_partial &&
		   (after->hidden != f->hidden || after->hidden == 0)) {
		note(f, ASPECT_HIDDEN, " changed", after, NULL, 0);
		f->hidden = after->hidden;
	}
}

struct datum_changes
datum_changes_find(
    struct arena *arena, const struct state_reading *before, const struct state_reading *after, bool is_restart)
{
	struct finder f = {arena, arena_zero(arena, sizeof(*f.path)), .is_restart = is_restart};

	compare(&f, before->variables, after->variables);
	return f.changes;
}

bool
datum_changes_any(struct arena *arena, const struct datum *before, const struct datum *after)
{
	struct finder f = {arena, &(struct datum_path){0}, .changes.count = DATUM_CHANGES_MAX};

	compare_item(&f, &(struct datum){.kind = DATUM_RECORD}, "", 0, before, after);
	return f.changes.more > 0;
}
