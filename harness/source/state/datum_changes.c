/* A short collection of plain values is shown whole. Of any other, only the parts are shown that have changed. */
#include "datum_changes.h"

#include <sys/param.h>

#include <strings.h>

#include "fnv.h"
#include "harness/value/number_map.h"

#define ITEM_CHANGES 3  /* a short item of a list with more is shown whole */
#define SHORT        28 /* bytes of a short collection */
#define ROOM         56 /* for a new value */
#define OLD_ROOM     32 /* for the one that it replaces */

struct finder {
	struct arena *arena;
	struct buffer name;
	struct datum_changes changes;
};

static void compare(struct finder *, const struct datum *before, const struct datum *after);

static const char *
words_of(struct finder *f, const struct datum *d, size_t room, size_t focus)
{
	struct buffer text = {0};
	const char *words;

	datum_write(&text, d, room, focus);
	words = arena_copy(f->arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return words;
}

/* The text is the name, the verb and the value, and what that `was`. Both data may be NULL. */
static void
note(struct finder *f, const char *verb, const struct datum *value, const struct datum *was, size_t focus)
{
	const char *name;

	if (f->changes.count == DATUM_CHANGES_MAX) {
		f->changes.more++;
		return;
	}
	name = arena_copy(f->arena, buffer_string(&f->name), f->name.length);
	f->changes.items[f->changes.count++] = (struct datum_change){
	    name, arena_printf(f->arena, "%s%s%s%s%s", name, verb, value != NULL ? words_of(f, value, ROOM, focus) : "",
		      was != NULL ? ", was " : "", was != NULL ? words_of(f, was, OLD_ROOM, focus) : "")};
}

/* `before` is NULL for a new item, and `after` for one that is gone. */
static void
compare_item(struct finder *f, const struct datum *in, const char *key, size_t index, const struct datum *before,
    const struct datum *after)
{
	const size_t length = f->name.length, count = f->changes.count;

	if (before != NULL && after != NULL && before->digest == after->digest)
		return;
	datum_write_step(&f->name, in, key, index);
	if (before == NULL || before == &datum_unset)
		note(f, " = ", after, NULL, 0);
	else if (after == NULL)
		note(f, " is gone", NULL, before, 0);
	else
		compare(f, before, after);
	if (key == NULL && after != NULL && after->kind == DATUM_RECORD && f->changes.count > count + ITEM_CHANGES &&
	    f->changes.more == 0 && strstr(words_of(f, after, ROOM, 0), "...") == NULL) {
		f->changes.count = count;
		note(f, " = ", after, before, 0);
	}
	f->name.length = length;
}

static bool
is_short(struct finder *f, const struct datum *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (i > SHORT || d->items[i].value->kind != DATUM_LEAF)
			return false;
	return !d->is_cut && strlen(words_of(f, d, 2 * SHORT, 0)) <= SHORT;
}

/* ---- collections with keys ---------------------------------------------------------- */

static struct number_map
index_keys(const struct datum *d)
{
	struct number_map places = {0};

	for (size_t i = 0; i < d->count; i++)
		number_map_add(&places, fnv_text(FNV_BASIS, d->items[i].key), (int64_t)i);
	return places;
}

/* Returns NULL if the collection lacks the key. */
static const struct datum *
find_key(struct number_map *places, const struct datum *d, const char *key)
{
	const uint64_t hash = fnv_text(FNV_BASIS, key);

	return number_map_has(places, hash) ? d->items[*number_map_add(places, hash, 0)].value : NULL;
}

/* Returns the items of a collection whose keys the other one is known to lack. */
static const struct datum *
only_in(struct finder *f, const struct datum *d, const struct datum *other)
{
	struct number_map places = index_keys(other);
	struct datum *only = datum_new(f->arena, d->kind);

	for (size_t i = 0; i < d->count && !other->is_cut; i++)
		if (find_key(&places, other, d->items[i].key) == NULL)
			datum_add(f->arena, only, d->items[i].key, d->items[i].value);
	number_map_free(&places);
	return only;
}

/* Returns whether it is a message of the protocol, as text or parsed. */
static bool
is_message(const struct datum *d)
{
	size_t keys = 0;

	if (d->kind == DATUM_LEAF)
		return strstr(d->text, "\"dest") != NULL && strstr(d->text, "\"body") != NULL;
	for (size_t i = 0; d->kind == DATUM_MAP && i < d->count; i++)
		keys += strlen(d->items[i].key) == strlen("'body'") &&
			(strncmp(d->items[i].key + 1, "dest", 4) == 0 || strncmp(d->items[i].key + 1, "body", 4) == 0);
	return keys == 2;
}

/* A variable that holds the latest input or output only repeats the rows. One that ends with its function is no news.
 */
static void
compare_keyed(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *gone = only_in(f, before, after);
	struct number_map places = index_keys(before);

	for (const struct datum_item *item = after->items; item != NULL && item < after->items + after->count; item++) {
		const struct datum *old = find_key(&places, before, item->key);

		if ((old != NULL || !before->is_cut) && (f->name.length > 0 || !is_message(item->value)))
			compare_item(f, after, item->key, 0, old, item->value);
	}
	for (size_t i = 0; i < gone->count && f->name.length > 0; i++)
		compare_item(f, before, gone->items[i].key, 0, gone->items[i].value, NULL);
	number_map_free(&places);
}

static void
compare_sets(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *new = only_in(f, after, before), *gone = only_in(f, before, after);

	if (new->count > 0)
		note(f, " gains ", new, NULL, 0);
	if (gone->count > 0)
		note(f, " loses ", gone, NULL, 0);
}

/* ---- lists and arrays --------------------------------------------------------------- */

static const struct datum *
part_of(struct finder *f, const struct datum *list, size_t first, size_t end)
{
	struct datum *part = datum_new(f->arena, DATUM_LIST);

	for (size_t i = first; i < end; i++)
		datum_add(f->arena, part, NULL, list->items[i].value);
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
		note(f, " gains ", part_of(f, after, head, after->count - tail), NULL, 0);
	} else if (head + tail == after->count && common > 0) {
		note(f, " loses ", part_of(f, before, head, before->count - tail), NULL, 0);
	} else {
		note(f, " = ", after, before, head);
	}
}

/* Returns whether a slot held nothing, or rubbish, and now holds a struct with several members that say more. */
static bool
is_filled(const struct datum *zero, const struct datum *old, const struct datum *new)
{
	size_t different = 0;

	if (old->kind != DATUM_RECORD || new->kind != DATUM_RECORD)
		return false;
	for (size_t i = 0; i < MIN(old->count, new->count); i++)
		different += old->items[i].value->digest != new->items[i].value->digest;
	return different > 1 && (old->digest == zero->digest || (old->is_partial && !new->is_partial));
}

/* A block that has grown may end with rubbish, whose pointers lead nowhere. */
static void
compare_slots(struct finder *f, const struct datum *before, const struct datum *after)
{
	const size_t end = MIN(before->known, after->known);

	for (size_t i = 0; i < MIN(end, MAX(before->count, after->count)); i++) {
		const struct datum *old = i < before->count ? before->items[i].value : before->zero;
		const struct datum *new = i < after->count ? after->items[i].value : after->zero;

		if (old != before->zero || new != after->zero)
			compare_item(f, after, NULL, i, is_filled(before->zero, old, new) ? NULL : old, new);
	}
	for (size_t i = end; !before->is_cut && i < after->count && !after->items[i].value->is_partial; i++)
		if (after->items[i].value != after->zero)
			compare_item(f, after, NULL, i, NULL, after->items[i].value);
}

/* ---- any datum ---------------------------------------------------------------------- */

static bool
is_truth(const struct datum *leaf)
{
	return strcasecmp(leaf->text, "true") == 0 || strcasecmp(leaf->text, "false") == 0;
}

/* A flag needs no old value. Two long texts are shown from just before their first difference. */
static void
compare_leaves(struct finder *f, const struct datum *before, const struct datum *after)
{
	size_t same = 0;

	if (is_truth(before) && is_truth(after)) {
		note(f, " = ", after, NULL, 0);
		return;
	}
	while (before->text[same] != '\0' && before->text[same] == after->text[same])
		same++;
	if (same < OLD_ROOM / 2 || MAX(strlen(before->text), strlen(after->text)) <= OLD_ROOM) {
		note(f, " = ", after, before, 0);
		return;
	}
	for (same -= OLD_ROOM / 4; same > 0 && (after->text[same] & 0xc0) == 0x80;)
		same--;
	note(f, " = ", datum_leaf(f->arena, "...%s", after->text + same),
	    datum_leaf(f->arena, "...%s", before->text + same), 0);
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

static void
compare(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->digest == after->digest || before->kind == DATUM_UNREAD || after->kind == DATUM_UNREAD)
		return;
	if (is_shown_whole(f, before, after))
		note(f, " = ", after, before, 0);
	else if (after->kind == DATUM_LEAF)
		compare_leaves(f, before, after);
	else if (after->kind == DATUM_LIST)
		compare_lists(f, before, after);
	else if (after->kind == DATUM_SLOTS)
		compare_slots(f, before, after);
	else if (after->kind == DATUM_SET)
		compare_sets(f, before, after);
	else
		compare_keyed(f, before, after);
}

struct datum_changes
datum_changes_find(struct arena *arena, const struct datum *before, const struct datum *after)
{
	struct finder f = {.arena = arena};

	compare(&f, before, after);
	buffer_free(&f.name);
	return f.changes;
}

bool
datum_changes_overlap(const char *name, const char *other)
{
	const size_t length = MIN(strlen(name), strlen(other));

	return strncmp(name, other, length) == 0 && strchr(".-[", name[length]) != NULL &&
	       strchr(".-[", other[length]) != NULL;
}
