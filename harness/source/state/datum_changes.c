/* A short collection of plain values is shown whole. Of any other, only the parts are shown that have changed. */
#include "datum_changes.h"

#include <sys/param.h>

#include <strings.h>

#include "common/json/utf8.h"
#include "datum_words.h"
#include "fnv.h"
#include "harness/value/digest.h"
#include "harness/value/number_map.h"

#define ITEM_CHANGES 3  /* a short item of a list with more is shown whole, and so is an array of char */
#define SHORT        28 /* bytes of a short collection */
#define ROOM         56 /* for a new value */
#define OLD_ROOM     32 /* for the one that it replaces */

struct finder {
	struct arena *arena;
	const struct datum_path *path;
	bool is_restart, is_message;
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

/* Returns the new change, with its name for a text, or NULL if it is only counted. */
static struct datum_change *
add_change(struct finder *f, enum datum_aspect aspect, const struct datum *value)
{
	const char *name;

	if (f->changes.count == DATUM_CHANGES_MAX) {
		f->changes.more++;
		return NULL;
	}
	name = datum_name(f->arena, f->path);
	f->changes.items[f->changes.count] = (struct datum_change){f->path, aspect, value, name, name, f->is_message};
	return &f->changes.items[f->changes.count++];
}

/*
 * The text is the name, the verb and the value, and what that `was`. Both data may be NULL. A program may also write
 * the bytes of unset memory on purpose, so a new value is never just called unset.
 */
static void
note(struct finder *f, enum datum_aspect aspect, const char *verb, const struct datum *value, const struct datum *was,
    size_t focus)
{
	struct datum_change *change = add_change(f, aspect, value);
	const char *words = "";

	if (change == NULL)
		return;
	if (value != NULL && value->is_unset)
		words = arena_printf(f->arena, "%s (as in unset memory)", value->text);
	else if (value != NULL)
		words = words_of(f, value, ROOM, focus);
	change->text = arena_printf(f->arena, "%s%s%s%s%s", change->name, verb, words, was != NULL ? ", was " : "",
	    was != NULL ? words_of(f, was, OLD_ROOM, focus) : "");
}

static void
note_value(struct finder *f, const struct datum *value, const struct datum *was)
{
	note(f, ASPECT_VALUE, " = ", value, was, 0);
}

/* Returns whether so many changes of a struct in a list take more room than all of it. */
static bool
is_better_whole(struct finder *f, const struct datum *in, const struct datum *item, size_t count)
{
	return in->kind != DATUM_RECORD && in->kind != DATUM_MAP && item->kind == DATUM_RECORD &&
	       count > ITEM_CHANGES && f->changes.more == 0 && strstr(words_of(f, item, ROOM, 0), "...") == NULL;
}

static bool
looks_unset(const struct datum *d)
{
	return d->is_unset || d->may_be_unset;
}

/* `before` is NULL for a new item, and `after` for one that is gone. */
static void
compare_item(struct finder *f, const struct datum *in, const char *key, size_t index, const struct datum *before,
    const struct datum *after)
{
	const size_t count = f->changes.count;

	if (before != NULL && after != NULL &&
	    (before->digest == after->digest || (looks_unset(before) && looks_unset(after))))
		return;
	f->path = datum_path_to(f->arena, f->path, in, key, index);
	if (after == NULL)
		note(f, ASPECT_VALUE, " is gone", NULL, before, 0);
	else if (before == NULL || (before->is_unset && after->kind != DATUM_SLOTS))
		note_value(f, after, NULL);
	else
		compare(f, before, after);
	if (after != NULL && is_better_whole(f, in, after, f->changes.count - count)) {
		f->changes.count = count;
		note_value(f, after, before);
	}
	f->path = f->path->before;
}

static bool
is_short(struct finder *f, const struct datum *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (i > SHORT || d->items[i].value->kind != DATUM_LEAF)
			return false;
	return !d->is_cut && strlen(words_of(f, d, 2 * SHORT, 0)) <= SHORT;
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

/* Returns the value that a collection has for the item of another one, or NULL. */
static const struct datum *
find_item(struct number_map *places, const struct datum *d, const struct datum_item *item)
{
	const uint64_t identity = identity_of(item);

	return number_map_has(places, identity) ? d->items[*number_map_add(places, identity, 0)].value : NULL;
}

/* Returns the items of a collection that the other one is known to lack. */
static const struct datum *
only_in(struct finder *f, const struct datum *d, const struct datum *other)
{
	struct number_map places = index_items(other);
	struct datum *only = datum_new(f->arena, d->kind);

	for (size_t i = 0; i < d->count && !other->is_cut; i++)
		if (find_item(&places, other, &d->items[i]) == NULL)
			datum_add(f->arena, only, d->items[i].key, d->items[i].value);
	number_map_free(&places);
	return only;
}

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

/* A variable that ends with its function is no news. */
static void
compare_keyed(struct finder *f, const struct datum *before, const struct datum *after)
{
	const bool is_top = f->path->before == NULL;
	const struct datum *gone = only_in(f, before, after);
	struct number_map places = index_items(before);

	for (size_t i = 0; i < after->count; i++) {
		const struct datum *old = find_item(&places, before, &after->items[i]);

		if (is_top)
			f->is_message = is_message(after->items[i].value);
		if (old != NULL || !before->is_cut)
			compare_item(f, after, after->items[i].key, i, old, after->items[i].value);
	}
	for (size_t i = 0; i < gone->count && !is_top; i++)
		compare_item(f, before, gone->items[i].key, 0, gone->items[i].value, NULL);
	number_map_free(&places);
}

/* Returns whether items have come or gone. Links in no known roles make no collection: a pointer only leads to items.
 */
static bool
compare_members(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum *new = only_in(f, after, before), *gone = only_in(f, before, after);

	if (new->count > 0)
		note(f, ASPECT_GAINS, after->is_graph ? " now leads to " : " gains ", new, NULL, 0);
	if (gone->count > 0)
		note(f, ASPECT_LOSES, after->is_graph ? " no longer leads to " : " loses ", gone, NULL, 0);
	return new->count + gone->count > 0;
}

/* A new node of a tree may turn the others round, which is no news. */
static void
compare_linked(struct finder *f, const struct datum *before, const struct datum *after)
{
	const bool has_others = compare_members(f, before, after);
	struct number_map places = index_items(before);
	size_t moved = SIZE_MAX;
	int64_t last = -1;

	for (size_t i = 0; i < after->count; i++) {
		const struct datum *old = find_item(&places, before, &after->items[i]);
		int64_t place;

		if (old == NULL)
			continue;
		compare_item(f, after, NULL, i, old, after->items[i].value);
		if ((place = *number_map_add(&places, old->address, 0)) < last)
			moved = MIN(moved, i - 1);
		last = place;
	}
	if (moved != SIZE_MAX && !(has_others && after->is_graph))
		note(f, ASPECT_ORDER, " has a new order: ", after, NULL, moved);
	number_map_free(&places);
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
		note(f, ASPECT_GAINS, " gains ", part_of(f, after, head, after->count - tail), NULL, 0);
	} else if (head + tail == after->count && common > 0) {
		note(f, ASPECT_LOSES, " loses ", part_of(f, before, head, before->count - tail), NULL, 0);
	} else {
		note(f, ASPECT_VALUE, " = ", after, before, head);
	}
}

/* Returns whether a slot held nothing, or rubbish, and now holds a struct with several members that say more. */
static bool
is_filled(const struct datum *slots, const struct datum *old, const struct datum *new)
{
	size_t different = 0;

	if (old->kind != DATUM_RECORD || new->kind != DATUM_RECORD || slots->is_single)
		return false;
	for (size_t i = 0; i < MIN(old->count, new->count); i++)
		different += old->items[i].value->digest != new->items[i].value->digest;
	return different > 1 && (old == slots->zero || (old->is_partial && !new->is_partial));
}

/*
 * Returns the slots from an index on, and those before it that differ from the `other` ones, which may be NULL. Returns
 * NULL if there are none. It stops at a pointer that leads nowhere, which is a sign of rubbish.
 */
static const struct datum *
some_slots(struct finder *f, const struct datum *slots, size_t first, const struct datum *other)
{
	struct datum *part = datum_new(f->arena, DATUM_SLOTS);
	const size_t end = other != NULL ? MAX(slots->count, MIN(other->count, first)) : slots->count;
	bool has_any = false;

	part->rest = &datum_unread;
	for (size_t i = 0; i < end; i++) {
		const struct datum *item = datum_slot(slots, i);
		const bool is_taken = i >= first ? !datum_is_blank(slots, item)
						 : other != NULL && item->digest != datum_slot(other, i)->digest;

		if (is_taken && item->is_partial && has_any)
			break;
		datum_add(f->arena, part, NULL, is_taken ? item : part->rest);
		has_any |= is_taken;
	}
	part->known = part->count;
	part->is_rounded = true;
	return has_any ? part : NULL;
}

/* The block has a known filling, so each other item is one that the program has written. Many zeros are no news. */
static void
note_new_slots(struct finder *f, const struct datum *slots, size_t first)
{
	size_t zeros = 0;

	for (size_t i = first; i < slots->count; i++)
		zeros += slots->items[i].value == slots->zero;
	for (size_t i = first; i < slots->count; i++) {
		const struct datum *item = slots->items[i].value;

		if (item != slots->rest && !looks_unset(item) && (item != slots->zero || zeros <= ITEM_CHANGES))
			compare_item(f, slots, NULL, i, NULL, item);
	}
}

/* A new block of glibc may hold anything. So its items are only said to be there, and not to have been written. */
static void
compare_slots(struct finder *f, const struct datum *before, const struct datum *after)
{
	const size_t common = MIN(before->known, after->known);
	const bool is_same_rest =
	    before->rest == NULL || after->rest == NULL || before->rest->digest == after->rest->digest;
	const bool has_moved =
	    after->is_rounded && after->rest != NULL && (before->address != after->address || f->is_restart);
	const size_t end = has_moved ? 0 : is_same_rest ? MIN(common, MAX(before->count, after->count)) : common;
	const struct datum *part;

	for (size_t i = 0; i < end; i++) {
		const struct datum *old = datum_slot(before, i), *new = datum_slot(after, i);

		compare_item(f, after, NULL, i, is_filled(before, old, new) ? NULL : old, new);
	}
	if (!after->is_rounded && !before->is_cut)
		note_new_slots(f, after, common);
	else if (!before->is_cut && (part = some_slots(f, after, common, has_moved ? before : NULL)) != NULL)
		note(
		    f, ASPECT_VALUE, has_moved ? " has moved to a block with " : " has new room, with ", part, NULL, 0);
	if (!after->is_cut && (part = some_slots(f, before, common, NULL)) != NULL)
		note(f, ASPECT_VALUE, " has lost the room that held ", part, NULL, 0);
}

/* A pointer that was NULL gets the items of its new block, if that has any. */
static void
compare_new_block(struct finder *f, const struct datum *before, const struct datum *after)
{
	const size_t count = f->changes.count + f->changes.more;

	if (!after->is_single && !after->is_rounded && !after->is_cut)
		note_new_slots(f, after, 0);
	if (f->changes.count + f->changes.more == count)
		note_value(f, after, before->is_unset ? NULL : before);
}

/* ---- leaves ------------------------------------------------------------------------- */

static bool
is_truth(const struct datum *leaf)
{
	return strcasecmp(leaf->text, "true") == 0 || strcasecmp(leaf->text, "false") == 0;
}

/* Two long texts are shown from just before their first difference. */
static void
note_texts(struct finder *f, enum datum_aspect aspect, const struct datum *before, const struct datum *after)
{
	size_t same = 0;

	while (before->text[same] != '\0' && before->text[same] == after->text[same])
		same++;
	if (same < OLD_ROOM / 2 || MAX(strlen(before->text), strlen(after->text)) <= OLD_ROOM) {
		note(f, aspect, " = ", after, before, 0);
		return;
	}
	same = utf8_start(after->text, same - OLD_ROOM / 4);
	note(f, aspect, " = ", datum_leaf(f->arena, "...%s", after->text + same),
	    datum_leaf(f->arena, "...%s", before->text + same), 0);
}

static char
byte_at(const struct datum_chars *chars, size_t index)
{
	return *(index < chars->length ? &chars->bytes[index] : &chars->filling);
}

const struct datum *
datum_changes_string(struct arena *arena, const struct datum_chars *chars)
{
	return datum_text(arena, chars->bytes, strnlen(chars->bytes, chars->length));
}

const struct datum *
datum_changes_byte(struct arena *arena, const struct datum_chars *chars, size_t index)
{
	struct datum *d = datum_char(arena, byte_at(chars, index));

	d->is_unset = index >= chars->length && chars->filling != '\0';
	return d;
}

static size_t
count_other_bytes(const struct datum_chars *old, const struct datum_chars *new, size_t first)
{
	size_t count = 0;

	for (size_t i = first; i < MIN(MIN(old->size, new->size), MAX(old->length, new->length)); i++)
		count += byte_at(old, i) != byte_at(new, i);
	return count;
}

/*
 * An array of char is shown as a string if it holds one before and after. Any other byte is shown with its index,
 * unless a pointer leads to another block now.
 */
static void
compare_chars(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum_chars *old = before->chars, *new = after->chars;
	const size_t old_length = strnlen(old->bytes, old->length), length = strnlen(new->bytes, new->length);
	const struct datum *was = datum_changes_string(f->arena, old), *is = datum_changes_string(f->arena, new);
	const bool is_moved = before->address != after->address || old->size != new->size;
	const bool is_string = was->digest != is->digest && datum_is_text(old->bytes, old_length) &&
			       datum_is_text(new->bytes, length) &&
			       (count_other_bytes(old, new, 0) > 1 || new->length <= length + 1 || after->is_rounded);
	const size_t first = is_string ? MAX(old_length, length) + 1 : 0;

	if (is_moved || count_other_bytes(old, new, first) > ITEM_CHANGES) {
		if (strcmp(before->text, after->text) != 0) {
			note_texts(f, ASPECT_VALUE, before, after);
			return;
		}
		if (is_moved)
			return;
	}
	if (is_string)
		note_texts(f, ASPECT_TEXT, was, is);
	for (size_t i = first; i < MIN(new->size, MAX(old->length, new->length)); i++)
		if (byte_at(old, i) != byte_at(new, i))
			compare_item(f, after, NULL, i, datum_changes_byte(f->arena, old, i),
			    datum_changes_byte(f->arena, new, i));
}

/* A flag needs no old value. A leaf such as "<function>" does not show what has changed in it. */
static void
compare_leaves(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->chars != NULL && after->chars != NULL && !after->is_unset)
		compare_chars(f, before, after);
	else if (is_truth(before) && is_truth(after))
		note_value(f, after, NULL);
	else if (strcmp(before->text, after->text) != 0)
		note_texts(f, ASPECT_VALUE, before, after);
	else if (*after->text == '<' && !after->is_reference && !f->is_restart)
		note(f, ASPECT_VALUE, " = another ", after, NULL, 0);
}

/* ---- any datum ---------------------------------------------------------------------- */

static bool
is_shown_whole(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->kind != after->kind)
		return true;
	if (after->kind == DATUM_MAP)
		return after->count == 0 && !after->is_cut;
	return (after->kind == DATUM_LIST || after->kind == DATUM_SET) && is_short(f, before) && is_short(f, after);
}

/* Returns the record that a pointer or a reference leads to, or NULL. */
static const struct datum *
record_of(const struct datum *d)
{
	if (d->is_reference)
		d = d->target != NULL ? *d->target : NULL;
	else if (d->is_single)
		d = d->items[0].value;
	return d != NULL && d->kind == DATUM_RECORD ? d : NULL;
}

/* Which of two pointers shows their target may change, although neither pointer does. */
static void
compare_targets(struct finder *f, const struct datum *before, const struct datum *after)
{
	const struct datum_path *path = f->path;

	if (before->is_reference == after->is_reference || record_of(before) == NULL || record_of(after) == NULL)
		return;
	if (after->is_single)
		f->path = datum_path_to(f->arena, path, after, NULL, 0);
	compare(f, record_of(before), record_of(after));
	f->path = path;
}

static void
compare(struct finder *f, const struct datum *before, const struct datum *after)
{
	if (before->digest == after->digest || before->kind == DATUM_UNREAD || after->kind == DATUM_UNREAD)
		return;
	if ((before->is_reference || after->is_reference) && before->address == after->address && !f->is_restart)
		compare_targets(f, before, after);
	else if (before->kind == DATUM_LEAF && after->kind == DATUM_SLOTS && !before->is_reference)
		compare_new_block(f, before, after);
	else if (is_shown_whole(f, before, after))
		note_value(f, after, before);
	else if (after->kind == DATUM_LEAF)
		compare_leaves(f, before, after);
	else if (after->kind == DATUM_LIST || (after->kind == DATUM_LINKED && f->is_restart))
		compare_lists(f, before, after);
	else if (after->kind == DATUM_LINKED)
		compare_linked(f, before, after);
	else if (after->kind == DATUM_SLOTS)
		compare_slots(f, before, after);
	else if (after->kind == DATUM_SET)
		compare_members(f, before, after);
	else
		compare_keyed(f, before, after);
}

/* ---- whole readings ----------------------------------------------------------------- */

/* Bytes that are new or gone need no word: the pointer to them has changed, too. It notes each name once. */
static void
compare_unnamed(struct finder *f, const struct state_reading *before, const struct state_reading *after)
{
	struct number_map digests = {0}, names = {0};

	for (size_t i = 0; i < before->unnamed_count; i++)
		number_map_add(&digests, digest_number(before->unnamed[i].address, before->unnamed[i].size << 48),
		    (int64_t)before->unnamed[i].digest);
	for (size_t i = 0; i < after->unnamed_count; i++) {
		const struct unnamed_bytes *bytes = &after->unnamed[i];
		const uint64_t key = digest_number(bytes->address, bytes->size << 48);
		struct datum_change *change;

		if (*number_map_add(&digests, key, (int64_t)bytes->digest) == (int64_t)bytes->digest ||
		    (*number_map_add(&names, (uintptr_t)bytes->path, 0))++ > 0)
			continue;
		f->path = bytes->path;
		if ((change = add_change(f, ASPECT_UNNAMED, NULL)) != NULL)
			change->text =
			    arena_printf(f->arena, "changed bytes behind %s that eddy cannot name", change->name);
	}
	number_map_free(&digests);
	number_map_free(&names);
}

struct datum_changes
datum_changes_find(
    struct arena *arena, const struct state_reading *before, const struct state_reading *after, bool is_restart)
{
	struct finder f = {.arena = arena, .path = arena_zero(arena, sizeof(*f.path)), .is_restart = is_restart};

	compare(&f, before->variables, after->variables);
	f.is_message = false;
	if (!is_restart)
		compare_unnamed(&f, before, after);
	return f.changes;
}

bool
datum_changes_any(struct arena *arena, const struct datum *before, const struct datum *after)
{
	struct finder f = {.arena = arena, .path = &(struct datum_path){0}, .changes.count = DATUM_CHANGES_MAX};

	compare_item(&f, &(struct datum){.kind = DATUM_RECORD}, "", 0, before, after);
	return f.changes.more > 0;
}

bool
datum_changes_unnamed(
    struct arena *arena, const struct state_reading *before, const struct state_reading *after, const char *name)
{
	struct finder f = {.arena = arena};

	compare_unnamed(&f, before, after);
	for (size_t i = 0; i < f.changes.count; i++)
		if (strcmp(f.changes.items[i].name, name) == 0)
			return true;
	return false;
}
