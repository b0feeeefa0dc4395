/*
 * Finds the structs of a linked list, a tree or a hash table in a program in C.
 *
 * It knows the containers of <sys/queue.h>, <sys/tree.h> and uthash by the members of their heads and entries. Of
 * any other struct it only knows which members point to its own kind, and not what these links mean.
 */
#ifndef C_LINKS_H
#define C_LINKS_H

#include "c_heap.h"
#include "c_type.h"

/* Zero-initialise it, and set the first group. The caller frees `items`. */
struct c_walk {
	struct c_memory *memory;
	struct c_heap *heap;
	size_t limit; /* of the items */

	const struct c_type *type;
	uint64_t *items; /* their addresses. A link to freed or unknown memory is listed, but not followed */
	size_t count, capacity;
	bool is_cut;        /* there may be more */
	bool has_own_links; /* it has followed these, and no container's */
	bool is_graph;      /* a struct has several of them. Each struct comes before those that its links lead to */
};

/* If the struct at an address is the head of a container, it lists the items in their order, and returns true. */
bool c_links_walk_head(struct c_walk *, const struct c_type *, uint64_t address);
/* The same for the first item of a table of uthash, and for a struct with links of its own. */
bool c_links_walk_from(struct c_walk *, const struct c_type *, uint64_t address);

/* Returns the live block that begins at an address, if it has room for one such struct, and is no array of them. */
struct c_block *c_links_item(struct c_heap *, const struct c_type *, uint64_t address);
/* Returns whether a type is the entry of a container, or a pointer or an array of pointers to `own`. That may be NULL.
 */
bool c_links_is_link(const struct c_type *, const struct c_type *own);
/* Returns the offset in such a type from which on it points only to items. */
uint64_t c_links_offset(const struct c_type *);

#endif
