/* Walks with a stack of its own, so that a list may be long and a tree deep. */
#include "c_links.h"

#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"
#include "harness/value/digest.h"

#define WORD        8
#define MEMBERS_MAX 8 /* of an entry */
#define LINKS_MAX   8 /* in one struct: links of its own, or entries of one kind */
#define NESTING_MAX 4 /* of structs around them */

/* Each list of names ends with NULL. The first member of a head points to an item. */
static const struct container {
	const char *head[3], *entry[MEMBERS_MAX + 1];
	int left, next; /* indices of the entry's members; -1: it is no tree */
	int back;       /* the one that points to the head in the first item; -1: none does */
	bool is_ring;   /* its last item points to the head */
} containers[] = {
    {{NULL}, {"tbl", "prev", "next", "hh_prev", "hh_next", "key", "keylen", "hashv"}, -1, 2, -1, false},
    {{"slh_first"}, {"sle_next"}, -1, 0, -1, false},
    {{"stqh_first", "stqh_last"}, {"stqe_next"}, -1, 0, -1, false},
    {{"sqh_first", "sqh_last"}, {"sqe_next"}, -1, 0, -1, false},
    {{"lh_first"}, {"le_next", "le_prev"}, -1, 0, 1, false},
    {{"tqh_first", "tqh_last"}, {"tqe_next", "tqe_prev"}, -1, 0, 1, false},
    {{"cqh_first", "cqh_last"}, {"cqe_next", "cqe_prev"}, -1, 0, 1, true},
    {{"sph_root"}, {"spe_left", "spe_right"}, 0, 1, -1, false},
    {{"rbh_root"}, {"rbe_left", "rbe_right", "rbe_parent", "rbe_color"}, 0, 1, -1, false},
};
static const struct container *const uthash = &containers[0];

/* Offsets in a struct, in bytes. */
struct offsets {
	uint64_t items[LINKS_MAX];
	size_t count;
};

/* ---- layouts ------------------------------------------------------------------------- */

/* In all heads and entries, each member but the last begins a word. */
static bool
has_members(const struct c_type *type, const char *const *names)
{
	size_t i = 0;

	for (; type->kind == C_STRUCT && i < type->count && names[i] != NULL; i++)
		if (strcmp(type->members[i].name, names[i]) != 0 ||
		    (i + 1 < type->count && type->members[i].offset != 8 * WORD * i))
			return false;
	return i > 0 && i == type->count && names[i] == NULL && type->members[0].type->kind == C_POINTER;
}

bool
c_links_is_entry(const struct c_type *type)
{
	for (size_t i = 0; i < sizeof(containers) / sizeof(containers[0]); i++)
		if (has_members(type, containers[i].entry))
			return true;
	return false;
}

/* The other pointers of uthash lead to its buckets. */
bool
c_links_leads_to_item(const struct c_type *entry, size_t index)
{
	const struct c_type *link = entry->members[index].type;

	return link->kind == C_POINTER && (link->target->kind == C_UNKNOWN || !has_members(entry, uthash->entry));
}

bool
c_links_points_to(const struct c_type *pointer, const struct c_type *own)
{
	const struct c_type *target = pointer->kind == C_POINTER ? pointer->target : NULL;

	return target == own || (target != NULL && target->kind == C_STRUCT && target->size == own->size &&
				    *own->name != '\0' && strcmp(target->name, own->name) == 0);
}

bool
c_links_is_bare(const struct c_type *type)
{
	for (size_t i = 0; i < type->count; i++) {
		const struct c_type *member = type->members[i].type;

		if (type->kind != C_STRUCT || member->kind != C_POINTER ||
		    !(c_links_points_to(member, type) || c_links_points_to(member->target, type)))
			return false;
	}
	return type->count > 0;
}

/* Finds the entries of a container in a part of an item. Without a container it finds the item's own links. */
static void
find_links(struct offsets *found, const struct container *c, const struct c_type *own, const struct c_type *part,
    uint64_t offset, int depth)
{
	for (const struct c_member *m = part->members; part->count > 0 && m < part->members + part->count; m++) {
		const bool is_link = c != NULL ? has_members(m->type, c->entry) : c_links_points_to(m->type, own);

		if (is_link && found->count < LINKS_MAX)
			found->items[found->count] = offset + m->offset / 8;
		found->count += is_link;
		if (m->type->kind == C_STRUCT && depth < NESTING_MAX && !c_links_is_entry(m->type))
			find_links(found, c, own, m->type, offset + m->offset / 8, depth + 1);
	}
}

bool
c_links_has_own(const struct c_type *type)
{
	struct offsets links = {0};

	find_links(&links, NULL, type, type, 0, 0);
	return links.count > 0;
}

/* ---- walking ------------------------------------------------------------------------- */

struct stack {
	struct pending {
		uint64_t address;
		bool is_due; /* its left subtree is done */
	} * items;
	size_t count, capacity;
};

static void
push(struct stack *stack, uint64_t address, bool is_due)
{
	ARRAY_GROW(stack->items, stack->count, stack->capacity);
	stack->items[stack->count++] = (struct pending){address, is_due};
}

static void
add_item(struct c_walk *w, uint64_t address)
{
	ARRAY_GROW(w->items, w->count, w->capacity);
	w->items[w->count++] = address;
}

/* With `has_left`, the first link leads to the items before a struct. A link to the `end` leads to none. */
static void
walk(struct c_walk *w, struct c_memory *m, uint64_t first, uint64_t end, const struct offsets *links, bool has_left)
{
	struct number_map met = {0};
	struct stack stack = {0};

	for (push(&stack, first, false); stack.count > 0 && !w->is_cut;) {
		const struct pending at = stack.items[--stack.count];

		if (!at.is_due &&
		    (at.address == 0 || at.address == end || (*number_map_add(&met, at.address, 0))++ > 0))
			continue;
		if (met.count > w->limit) {
			w->is_cut = true;
		} else if (at.is_due || c_memory_block(m, at.address).kind >= BLOCK_FREED ||
			   !c_memory_read(m, at.address, &(char){0}, 1)) {
			add_item(w, at.address);
		} else {
			for (size_t i = links->count; i-- > has_left;)
				push(&stack, c_memory_word(m, at.address + links->items[i]), false);
			push(&stack, at.address, true);
			if (has_left)
				push(&stack, c_memory_word(m, at.address + links->items[0]), false);
		}
	}
	number_map_free(&met);
	free(stack.items);
}

/* Returns whether the first item may be linked to this head by the entry at an address. uthash has no head. */
static bool
fits_head(struct c_memory *m, const struct container *c, uint64_t head, uint64_t entry)
{
	if (c == uthash)
		return c_memory_word(m, entry) != 0 && c_memory_word(m, entry + WORD) == 0;
	return c->back == -1 || c_memory_word(m, entry + WORD * (uint64_t)c->back) == head;
}

/* Of a list with a pointer to its last link, only one entry ends there. */
static bool
fits_tail(struct c_memory *m, const struct c_walk *w, const struct container *c, uint64_t head, uint64_t offset)
{
	return c->head[1] == NULL || c->back != -1 || w->is_cut || w->count == 0 ||
	       c_memory_word(m, head + WORD) == w->items[w->count - 1] + offset;
}

static uint64_t
digest_of_set(const struct c_walk *w)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < w->count; i++)
		digest += digest_number(1, w->items[i]);
	return digest;
}

/*
 * An item may have several entries, for several containers. Returns how many of these fit this one, where all that lead
 * to the same items count as one. It keeps the items of the first.
 */
static size_t
walk_entries(struct c_walk *w, struct c_memory *m, const struct container *c, uint64_t head, uint64_t first)
{
	struct offsets entries = {0};
	size_t fitting = 0;

	find_links(&entries, c, w->type, w->type, 0, 0);
	for (size_t i = 0; i < entries.count && entries.count <= LINKS_MAX; i++) {
		const uint64_t entry = entries.items[i], next = entry + WORD * (uint64_t)c->next;
		const struct offsets links =
		    c->left == -1 ? (struct offsets){{next}, 1} : (struct offsets){{entry, next}, 2};
		const bool is_sure = entries.count == 1 && c != uthash;
		struct c_walk other = {.limit = w->limit, .type = w->type};

		if (!is_sure && !fits_head(m, c, head, first + entry))
			continue;
		walk(&other, m, first, c->is_ring ? head : 0, &links, c->left != -1);
		if (!is_sure && !fits_tail(m, &other, c, head, entry)) {
			free(other.items);
		} else if (fitting == 0) {
			*w = other;
			fitting = 1;
		} else {
			fitting += digest_of_set(&other) != digest_of_set(w);
			free(other.items);
		}
	}
	return fitting;
}

/* Where it cannot tell the entry, only the first item is certain. */
static void
keep_first(struct c_walk *w, uint64_t first)
{
	w->count = 0;
	add_item(w, first);
	w->is_cut = true;
}

bool
c_links_walk_head(struct c_walk *w, struct c_memory *m, const struct c_type *type, uint64_t address)
{
	for (const struct container *c = containers; c < containers + sizeof(containers) / sizeof(containers[0]); c++) {
		uint64_t first;

		if (!has_members(type, c->head) || type->members[0].type->target->kind != C_STRUCT)
			continue;
		w->type = type->members[0].type->target;
		first = c_memory_word(m, address);
		if (first != 0 && (first != address || !c->is_ring) && walk_entries(w, m, c, address, first) != 1)
			keep_first(w, first);
		return true;
	}
	return false;
}

bool
c_links_walk_from(struct c_walk *w, struct c_memory *m, const struct c_type *type, uint64_t address)
{
	struct offsets links = {0};
	size_t tables;

	w->type = type;
	if ((tables = walk_entries(w, m, uthash, 0, address)) > 1)
		keep_first(w, address);
	if (tables > 0)
		return true;
	find_links(&links, NULL, type, type, 0, 0);
	if (links.count == 0 || links.count > LINKS_MAX)
		return false;
	w->has_own_links = true;
	w->is_graph = links.count > 1;
	walk(w, m, address, 0, &links, false);
	return true;
}
