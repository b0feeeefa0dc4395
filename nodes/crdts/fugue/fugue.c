/*
 * A document is a tree of characters. Each character is a left or a right child of another one, or a right child of the
 * root. The text is the tree in order: a character's left children with their subtrees, itself, and then its right
 * children with theirs. A character never moves, and stays as a tombstone when it is deleted.
 *
 * The changes are:
 *
 *	{"id": [time, author], "doc": name, "side": "right", "text": "a"}	a child of a document's root
 *	{"id": [time, author], "parent": id, "side": "left", "text": "b"}	a child of a character
 *	{"id": id}								its deletion
 */
#include "fugue.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "buffer.h"
#include "clocks.h"
#include "shapes.h"
#include "utf8.h"
#include "wire.h"

constexpr int CHARACTER_BYTES = 4;

enum side { LEFT, RIGHT, SIDES };

struct id {
	int64_t time; /* Lamport's: one more than the latest time that its author knew. -1: none */
	int64_t author;
};

struct character {
	struct id id; /* none for a root */
	char text[CHARACTER_BYTES + 1];
	bool is_deleted; /* so is a root */
	enum side side;
	struct character *parent;
	struct character *children[SIDES]; /* the first one of each side */
	struct character *sibling;         /* the next one on the same side */
	struct character *contemporary;    /* the next one with the same time in its id */
};

struct fugue {
	const struct node *node;
	bool is_rga;
	struct lamport clock;
	struct character **by_time; /* the first character with each time, or NULL */
	size_t time_count, time_capacity;
	struct character **roots;
	size_t root_count, root_capacity;
	json_t *docs; /* {name of a document: index in `roots`, ...} */
};

/* ---- changes as JSON ------------------------------------------------------------- */

struct change {
	struct id id, parent;
	const char *doc;
	int side;
	const char *text; /* NULL: it is a deletion */
};

static bool
is_character(json_t *text)
{
	return json_string_length(text) > 0 && utf8_prefix(json_string_value(text), 1) == json_string_length(text);
}

static const char *const side_names[] = {[LEFT] = "left", [RIGHT] = "right", NULL};

static const struct wire_member id_members[] = {
    {WIRE_NUMBER(struct id, time)},
    {WIRE_INTEGER(struct id, author)},
    {},
};
static const struct wire_member change_members[] = {
    {WIRE_TUPLE(struct change, id, id_members)},
    {WIRE_TEXT(struct change, doc), .optional = true},
    {WIRE_TUPLE(struct change, parent, id_members), .optional = true},
    {WIRE_NAME(struct change, side, side_names), .optional = true},
    {WIRE_TEXT(struct change, text), .optional = true, .check = is_character},
    {},
};

/* ---- finding characters ------------------------------------------------------------ */

static struct character *
find_root(const struct fugue *f, const char *doc)
{
	const json_t *index = json_object_get(f->docs, doc);

	return index != NULL ? f->roots[json_integer_value(index)] : NULL;
}

static struct character *
find_by_id(const struct fugue *f, struct id id)
{
	struct character *c = (uint64_t)id.time < f->time_count ? f->by_time[id.time] : NULL;

	while (c != NULL && c->id.author != id.author)
		c = c->contemporary;
	return c;
}

/* Returns the first character of a subtree. */
static const struct character *
leftmost(const struct character *c)
{
	while (c->children[LEFT] != NULL)
		c = c->children[LEFT];
	return c;
}

/* Returns the next character of the document, which may be a tombstone, or NULL at its end. */
static const struct character *
successor(const struct character *c)
{
	if (c->children[RIGHT] != NULL)
		return leftmost(c->children[RIGHT]);
	while (c->sibling == NULL && c->side == RIGHT && c->parent != NULL)
		c = c->parent;
	return c->sibling != NULL ? leftmost(c->sibling) : c->parent;
}

/* Returns the last of the first `count` characters of the text, or the root if there is none. That may be NULL. */
static const struct character *
last_of_first(const struct fugue *f, const char *doc, uint64_t count)
{
	const struct character *last = find_root(f, doc);

	for (const struct character *c = last; c != NULL && count > 0; c = successor(c))
		if (!c->is_deleted) {
			last = c;
			count--;
		}
	return last;
}

/* ---- making changes ------------------------------------------------------------------ */

/*
 * This is all of Fugue. A new character becomes the right child of its left neighbour. If that has one already, it
 * becomes the left child of its right neighbour, which then has none. Either way it has no sibling that its author
 * knew, and what one author types in a row, forwards or backwards, is one subtree.
 *
 * RGA has only right children. It relies on the newest sibling coming first.
 */
static void
place(const struct fugue *f, struct change *change, const char *doc, const struct character *left)
{
	const struct character *parent = left;

	change->side = RIGHT;
	if (left != NULL && left->children[RIGHT] != NULL && !f->is_rga) {
		parent = successor(left);
		change->side = LEFT;
	}
	change->parent = parent != NULL ? parent->id : (struct id){.time = -1};
	change->doc = change->parent.time == -1 ? doc : NULL;
}

json_t *
fugue_insert(const struct fugue *f, int64_t author, const char *doc, int64_t index, const char *text)
{
	char character[CHARACTER_BYTES + 1];
	struct change change = {.id = {.time = f->clock.time + 1, .author = author}, .text = character};
	json_t *changes = json_array();

	assert(index >= 0);
	place(f, &change, doc, last_of_first(f, doc, (uint64_t)index));
	for (size_t length; (length = utf8_prefix(text, 1)) > 0; text += length) {
		snprintf(character, sizeof(character), "%.*s", (int)length, text);
		json_array_append_new(changes, wire_encode(f->node, change_members, &change));
		change.parent = change.id;
		change.doc = NULL;
		change.side = RIGHT;
		change.id.time++;
	}
	return changes;
}

json_t *
fugue_delete(const struct fugue *f, const char *doc, int64_t index, const char **deleted)
{
	const struct character *c = last_of_first(f, doc, (uint64_t)index + 1);

	assert(index >= 0);
	*deleted = c != NULL ? c->text : "";
	if (c == NULL || c->parent == NULL)
		return json_array();
	return json_pack(
	    "[o]", wire_encode(f->node, change_members, &(struct change){.id = c->id, .parent.time = -1, .side = -1}));
}

/* ---- applying changes ------------------------------------------------------------------ */

static struct character *
add_root(struct fugue *f, const char *doc)
{
	struct character *root = memory_alloc(sizeof(*root));

	*root = (struct character){.id.time = -1, .is_deleted = true, .side = RIGHT};
	json_object_set_new(f->docs, doc, json_integer((json_int_t)f->root_count));
	ARRAY_GROW(f->roots, f->root_count, f->root_capacity);
	return f->roots[f->root_count++] = root;
}

static struct character *
add_character(struct fugue *f, const struct change *change, struct character *parent)
{
	struct character *c = memory_alloc(sizeof(*c));

	while (f->time_count <= (size_t)change->id.time) {
		ARRAY_GROW(f->by_time, f->time_count, f->time_capacity);
		f->by_time[f->time_count++] = NULL;
	}
	*c = (struct character){.id = change->id,
	    .side = (enum side)change->side,
	    .parent = parent,
	    .contemporary = f->by_time[change->id.time]};
	strlcpy(c->text, change->text, sizeof(c->text));
	return f->by_time[c->id.time] = c;
}

/* Fugue needs only some order of siblings that all nodes agree on. This one suits RGA, too. */
static bool
comes_before(struct id a, struct id b)
{
	return a.time != b.time ? a.time > b.time : a.author > b.author;
}

static struct character *
find_parent(struct fugue *f, const struct change *change)
{
	struct character *found;

	if (change->doc == NULL)
		return find_by_id(f, change->parent);
	if (change->side != RIGHT)
		return NULL;
	found = find_root(f, change->doc);
	return found != NULL ? found : add_root(f, change->doc);
}

static enum fugue_outcome
apply_insert(struct fugue *f, const struct change *change)
{
	struct character *parent, *c, **link;

	/* In causal order no time is skipped. So a malformed change cannot use up the clock. */
	if (change->id.time > f->clock.time + 1 || change->side == -1)
		return FUGUE_INVALID;
	parent = find_parent(f, change);
	if (parent == NULL)
		return FUGUE_INVALID;
	c = add_character(f, change, parent);
	for (link = &parent->children[c->side]; *link != NULL && comes_before((*link)->id, c->id);)
		link = &(*link)->sibling;
	c->sibling = *link;
	*link = c;
	(void)lamport_hear(&f->clock, c->id.time);
	return FUGUE_NEW;
}

enum fugue_outcome
fugue_apply(struct fugue *f, json_t *json)
{
	struct change change = {};
	struct character *c;

	if (!wire_decode(f->node, change_members, json, &change))
		return FUGUE_INVALID;
	c = find_by_id(f, change.id);
	if (change.text != NULL)
		return c != NULL ? FUGUE_KNOWN : apply_insert(f, &change);
	if (c == NULL || c->is_deleted)
		return c == NULL ? FUGUE_INVALID : FUGUE_KNOWN;
	c->is_deleted = true;
	return FUGUE_NEW;
}

/* ---- reading ----------------------------------------------------------------------------- */

json_t *
fugue_text(const struct fugue *f, const char *doc)
{
	struct buffer text = {};
	json_t *string;

	for (const struct character *c = find_root(f, doc); c != NULL; c = successor(c))
		if (!c->is_deleted)
			buffer_append_string(&text, c->text);
	string = json_string(buffer_string(&text));
	buffer_free(&text);
	return string;
}

/* A text is shown whole, because replicas may differ anywhere in it. */
json_t *
fugue_describe(const struct fugue *f)
{
	struct shape_keys docs = {.most = SHAPE_ROWS};
	json_t *rows = json_object(), *index;
	const char *name;

	json_object_foreach (f->docs, name, index)
		shape_keys_offer(&docs, name, NULL);
	for (const struct shape_key *doc = docs.chosen; doc < docs.chosen + docs.count; doc++)
		json_object_set_new(rows, doc->text, json_pack("{s:o}", "text", fugue_text(f, doc->text)));
	return shape_add_some(json_object(), "documents", rows, docs.offered);
}

struct fugue *
fugue_new(const struct node *n, bool is_rga)
{
	struct fugue *f = memory_alloc(sizeof(*f));

	*f = (struct fugue){.node = n, .is_rga = is_rga, .docs = json_object()};
	return f;
}

void
fugue_free(struct fugue *f)
{
	if (f == NULL)
		return;
	for (size_t time = 0; time < f->time_count; time++)
		for (struct character *c = f->by_time[time], *next; c != NULL; c = next) {
			next = c->contemporary;
			free(c);
		}
	for (size_t i = 0; i < f->root_count; i++)
		free(f->roots[i]);
	free(f->by_time);
	free(f->roots);
	json_decref(f->docs);
	free(f);
}
