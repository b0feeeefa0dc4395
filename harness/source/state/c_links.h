/*
 * Finds the structs of a linked list, a tree or a hash table in a program in C.
 *
 * It knows the containers of <sys/queue.h>, <sys/tree.h> and uthash by all the members of their heads and entries. Of
 * any other struct it only knows which members point to its own kind, and not what these links mean.
 */
#ifndef C_LINKS_H
#define C_LINKS_H

#include "c_memory.h"
#include "c_type.h"

/* Zero-initialise it, and set `limit`. The caller frees `items`. */
struct c_walk {
	size_t limit; /* of the items */

	const struct c_type *type;
	uint64_t *items; /* their addresses. A link to freed or unreadable memory is listed, but not followed */
	size_t count, capacity;
	bool is_cut;        /* there may be more */
	bool has_own_links; /* it has followed these, and no container's */
	bool is_graph;      /* a struct has several of them. Each struct comes before those that its links lead to */
};

/* If the struct at an address is the head of a container, it lists the items in their order, and returns true. */
bool c_links_walk_head(struct c_walk *, struct c_memory *, const struct c_type *, uint64_t address);
/* The same for the first item of a table of uthash, and for a struct with links of its own. */
bool c_links_walk_from(struct c_walk *, struct c_memory *, const struct c_type *, uint64_t address);

/* Returns whether a type is the entry by which such a container links its items. */
bool c_links_is_entry(const struct c_type *);
/* Returns whether the member of such an entry with this index points to another item, or into one. */
bool c_links_leads_to_item(const struct c_type *entry, size_t index);
/* Returns whether a type is a pointer to this struct. */
bool c_links_points_to(const struct c_type *, const struct c_type *own);
/* Returns whether a struct has such pointers to its own kind, outside of entries. */
bool c_links_has_own(const struct c_type *);
/* Returns whether a struct has nothing but links to its own kind. So its data lie around it, as in Linux's lists. */
bool c_links_is_bare(const struct c_type *);

#endif
