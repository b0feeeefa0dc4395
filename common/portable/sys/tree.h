/*
 * The RB_ macros of tree(3) that this project uses, for systems without libbsd.
 *
 * Behind them is a treap (Aragon and Seidel, 1989), which needs far less code than a
 * red-black tree: a search tree by key, and a heap by a hash of each item's address.
 * Its expected depth is logarithmic. Addresses decide its shape, but never its order.
 */
#ifndef TREAP_H
#define TREAP_H

#include <stddef.h>
#include <stdint.h>

/* These point to whole items. `at` is the offset of the links in an item. */
struct treap_links {
	void *child[2], *parent;
};

static inline struct treap_links *
treap_links(void *item, size_t at)
{
	return (struct treap_links *)((char *)item + at);
}

static inline uint64_t
treap_rank(const void *item)
{
	uint64_t hash = (uintptr_t)item * UINT64_C(0x9e3779b97f4a7c15);

	return (hash ^ hash >> 32) * UINT64_C(0x9fb21c651e98df25); /* 0 for NULL, and for nothing else */
}

/* Returns the pointer that leads to an item. */
static inline void **
treap_slot(void **root, void *item, size_t at)
{
	void *parent = treap_links(item, at)->parent;

	return parent == NULL ? root : &treap_links(parent, at)->child[treap_links(parent, at)->child[1] == item];
}

/* Rotates an item above its parent. */
static inline void
treap_lift(void **root, void *item, size_t at)
{
	void *parent = treap_links(item, at)->parent;
	struct treap_links *up = treap_links(item, at), *down = treap_links(parent, at);
	int side = down->child[1] == item;

	*treap_slot(root, parent, at) = item;
	if ((down->child[side] = up->child[!side]) != NULL)
		treap_links(down->child[side], at)->parent = parent;
	up->child[!side] = parent;
	up->parent = down->parent;
	down->parent = item;
}

typedef int treap_compare_fn(void *, void *);

static inline void *
treap_find(void *item, void *wanted, size_t at, treap_compare_fn *compare)
{
	for (int order; item != NULL && (order = compare(wanted, item)) != 0;)
		item = treap_links(item, at)->child[order > 0];
	return item;
}

/* Returns NULL, or the equal item that is there already. */
static inline void *
treap_insert(void **root, void *item, size_t at, treap_compare_fn *compare)
{
	struct treap_links *links = treap_links(item, at);
	void **slot = root, *parent = NULL;

	while (*slot != NULL) {
		int order = compare(item, parent = *slot);

		if (order == 0)
			return parent;
		slot = &treap_links(parent, at)->child[order > 0];
	}
	*links = (struct treap_links){.parent = parent};
	*slot = item;
	while (links->parent != NULL && treap_rank(item) > treap_rank(links->parent))
		treap_lift(root, item, at);
	return NULL;
}

static inline void *
treap_remove(void **root, void *item, size_t at)
{
	void **child = treap_links(item, at)->child;

	while (child[0] != NULL || child[1] != NULL)
		treap_lift(root, child[treap_rank(child[1]) > treap_rank(child[0])], at);
	*treap_slot(root, item, at) = NULL;
	return item;
}

/* Returns the first item of a subtree for side 0, and the last one for side 1. */
static inline void *
treap_end(void *item, size_t at, int side)
{
	while (item != NULL && treap_links(item, at)->child[side] != NULL)
		item = treap_links(item, at)->child[side];
	return item;
}

static inline void *
treap_next(void *item, size_t at)
{
	void *parent;

	if (treap_links(item, at)->child[1] != NULL)
		return treap_end(treap_links(item, at)->child[1], at, 0);
	while ((parent = treap_links(item, at)->parent) != NULL && treap_links(parent, at)->child[1] == item)
		item = parent;
	return parent;
}

/* ---- tree(3) --------------------------------------------------------------- */

/* clang-format off */
#define RB_HEAD(name, type)   struct name { void *root; }
#define RB_ENTRY(type)        struct treap_links
#define RB_INIT(head)         ((head)->root = NULL)
#define RB_ROOT(head)         ((head)->root)
#define RB_EMPTY(head)        ((head)->root == NULL)
#define RB_LEFT(item, field)  ((item)->field.child[0])
#define RB_RIGHT(item, field) ((item)->field.child[1])

#define RB_PROTOTYPE(name, type, field, compare) \
	size_t name##_at(void); \
	treap_compare_fn name##_order;
#define RB_GENERATE_INTERNAL(name, type, field, compare, linkage) \
	linkage size_t name##_at(void) { return offsetof(struct type, field); } \
	linkage int name##_order(void *a, void *b) { return compare((struct type *)a, (struct type *)b); }
#define RB_GENERATE(name, type, field, compare) RB_GENERATE_INTERNAL(name, type, field, compare, )

#define RB_FIND(name, head, item)   treap_find((head)->root, item, name##_at(), name##_order)
#define RB_INSERT(name, head, item) treap_insert(&(head)->root, item, name##_at(), name##_order)
#define RB_REMOVE(name, head, item) treap_remove(&(head)->root, item, name##_at())
#define RB_MIN(name, head)          treap_end((head)->root, name##_at(), 0)
#define RB_MAX(name, head)          treap_end((head)->root, name##_at(), 1)
#define RB_NEXT(name, head, item)   treap_next(item, name##_at())

#define RB_FOREACH(item, name, head) \
	for ((item) = RB_MIN(name, head); (item) != NULL; (item) = RB_NEXT(name, head, item))
#define RB_FOREACH_SAFE(item, name, head, next) \
	for ((item) = RB_MIN(name, head); (item) != NULL && ((next) = RB_NEXT(name, head, item), 1); (item) = (next))
/* clang-format on */

#endif
