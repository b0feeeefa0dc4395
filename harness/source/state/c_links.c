/* Walks with a stack of its own, so that a list may be long and a tree deep. */
#include "c_links.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "array.h"

#define WORD 8

/* Each is known by the first member of its head, which points to an item, and by that of its entry. */
static const struct container {
	const char *head, *entry;
	size_t size;    /* of the entry, in words */
	int next, back; /* the entry's words that point to the next item, and in the first item to the head; or -1 */
	bool is_tree;   /* the first word points to the items before it */
} containers[] = {
    {"", "tbl", 7, 2, -1, false}, /* uthash */
    {"slh_first", "sle_next", 1, 0, -1, false},
    {"stqh_first", "stqe_next", 1, 0, -1, false},
    {"sqh_first", "sqe_next", 1, 0, -1, false},
    {"lh_first", "le_next", 2, 0, 1, false},
    {"tqh_first", "tqe_next", 2, 0, 1, false},
    {"cqh_first", "cqe_next", 2, 0, 1, false},
    {"sph_root", "spe_left", 2, 1, -1, true},
    {"rbh_root", "rbe_left", 4, 1, -1, true},
};
static const struct container *const uthash = &containers[0];

#define CONTAINERS (sizeof(containers) / sizeof(containers[0]))

/* The offsets of links in a struct, in bytes. The caller frees them. */
struct offsets {
	uint64_t *items;
	size_t count, capacity;
};

/* ---- layouts ------------------------------------------------------------------------- */

static bool
begins_with(const struct c_type *type, const char *name)
{
	return type->kind == C_STRUCT && type->count > 0 && type->members[0].type->kind == C_POINTER &&
	       strcmp(type->members[0].name, name) == 0;
}

/* Returns NULL for a type that is no entry. */
static const struct container *
container_of_entry(const struct c_type *type)
{
	for (size_t i = 0; i < CONTAINERS; i++)
		if (begins_with(type, containers[i].entry) && type->size == containers[i].size * WORD &&
		    (i > 0 || strcmp(type->name, "UT_hash_handle") == 0))
			return &containers[i];
	return NULL;
}

static bool
points_to(const struct c_type *type, const struct c_type *own)
{
	return type->kind == C_POINTER && own != NULL && c_type_is(type->target, own);
}

bool
c_links_is_link(const struct c_type *type, const struct c_type *own)
{
	return container_of_entry(type) != NULL || points_to(type->kind == C_ARRAY ? type->target : type, own);
}

/* The first pointer of uthash leads to its buckets. */
uint64_t
c_links_offset(const struct c_type *type)
{
	return container_of_entry(type) == uthash ? WORD : 0;
}

struct c_block *
c_links_item(struct c_heap *heap, const struct c_type *type, uint64_t address)
{
	struct c_block *block = heap->extent == HEAP_ALL ? c_heap_live(heap, address) : NULL;

	if (block == NULL || block->size < type->size || type->size == 0)
		return NULL;
	return block->size == type->size || block->size % type->size != 0 || c_type_ends_open(type) ? block : NULL;
}

/*
 * Finds the entries of a container in a part of an item that has `size` bytes. Without a container it finds the item's
 * own links.
 */
static void
find_links(struct offsets *found, const struct container *c, const struct c_type *own, const struct c_type *part,
    uint64_t offset, uint64_t size)
{
	if (c != NULL ? container_of_entry(part) == c : points_to(part, own)) {
		ARRAY_GROW(found->items, found->count, found->capacity);
		found->items[found->count++] = offset;
	} else if (c == NULL && part->kind == C_ARRAY && points_to(part->target, own)) {
		for (uint64_t end = part->size > 0 ? offset + part->size : size; offset + WORD <= end; offset += WORD)
			find_links(found, c, own, part->target, offset, size);
	} else if (part->kind == C_STRUCT && container_of_entry(part) == NULL) {
		for (size_t i = 0; i < part->count; i++)
			find_links(found, c, own, part->members[i].type, offset + part->members[i].offset / 8, size);
	}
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

/* A container's item may be anywhere in a live block, or in a variable. */
static bool
can_enter(struct c_walk *w, uint64_t address)
{
	const struct c_block *block = c_heap_find(w->heap, address);

	return block != NULL && !block->is_freed && (block->is_variable || w->heap->extent == HEAP_ALL) &&
	       block->start + block->size - address >= w->type->size;
}

/* Pushes what a struct's own links lead to, if that is such a struct by itself, or is freed. */
static void
push_own_links(struct c_walk *w, struct stack *stack, uint64_t address)
{
	struct offsets links = {0};

	find_links(&links, NULL, w->type, w->type, 0, MIN(c_heap_find(w->heap, address)->size, C_MEMORY_PAGE));
	w->has_own_links |= links.count > 0;
	w->is_graph |= links.count > 1;
	while (links.count > 0) {
		const uint64_t next = c_memory_word(w->memory, address + links.items[--links.count]);
		const struct c_block *block = c_heap_find(w->heap, next);

		if (c_links_item(w->heap, w->type, next) != NULL || (block != NULL && block->is_freed))
			push(stack, next, false);
	}
	free(links.items);
}

/* Follows the entry of a container at this offset in each item. A link to the `end` leads to none. */
static void
walk(struct c_walk *w, const struct container *c, uint64_t entry, uint64_t first, uint64_t end)
{
	struct number_map met = {0};
	struct stack stack = {0};

	for (push(&stack, first, false); stack.count > 0 && met.count <= w->limit;) {
		const struct pending at = stack.items[--stack.count];

		if (!at.is_due &&
		    (at.address == 0 || at.address == end || (*number_map_add(&met, at.address, 0))++ > 0))
			continue;
		if (at.is_due || !can_enter(w, at.address)) {
			w->is_cut |= !at.is_due && c_heap_find(w->heap, at.address) == NULL;
			add_item(w, at.address);
			continue;
		}
		if (c == NULL)
			push_own_links(w, &stack, at.address);
		else
			push(&stack, c_memory_word(w->memory, at.address + entry + WORD * (uint64_t)c->next), false);
		push(&stack, at.address, true);
		if (c != NULL && c->is_tree)
			push(&stack, c_memory_word(w->memory, at.address + entry), false);
	}
	w->is_cut |= stack.count > 0;
	number_map_free(&met);
	free(stack.items);
}

/*
 * An item may have entries for several containers. Returns whether only one can be that of this head, and walks along
 * that. The first item of uthash has a table, and no item before it.
 */
static bool
walk_entry(struct c_walk *w, const struct container *c, uint64_t head, uint64_t first)
{
	struct offsets entries = {0};
	uint64_t entry = 0;
	size_t fitting = 0;

	find_links(&entries, c, w->type, w->type, 0, 0);
	for (size_t i = 0; i < entries.count; i++) {
		const uint64_t at = first + entries.items[i];

		if (c == uthash ? c_memory_word(w->memory, at) == 0 || c_memory_word(w->memory, at + WORD) != 0
				: entries.count > 1 && c->back != -1 &&
				      c_memory_word(w->memory, at + WORD * (uint64_t)c->back) != head)
			continue;
		entry = entries.items[i];
		fitting++;
	}
	free(entries.items);
	if (fitting == 1)
		walk(w, c, entry, first, head);
	return fitting == 1;
}

/* Where it cannot tell the entry, only the first item is certain. */
bool
c_links_walk_head(struct c_walk *w, const struct c_type *type, uint64_t address)
{
	for (const struct container *c = uthash + 1; c < containers + CONTAINERS; c++) {
		uint64_t first;

		if (!begins_with(type, c->head) || type->size > 2 * WORD ||
		    type->members[0].type->target->kind != C_STRUCT)
			continue;
		w->type = type->members[0].type->target;
		first = c_memory_word(w->memory, address);
		if (first != 0 && first != address && !walk_entry(w, c, address, first)) {
			add_item(w, first);
			w->is_cut = true;
		}
		return true;
	}
	return false;
}

bool
c_links_walk_from(struct c_walk *w, const struct c_type *type, uint64_t address)
{
	w->type = type;
	if (walk_entry(w, uthash, 0, address))
		return true;
	walk(w, NULL, 0, address, 0);
	return w->has_own_links;
}
