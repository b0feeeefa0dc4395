/*
 * Lists of numbers as the states of a model. A list never changes, and has a number itself. Equal lists have the same
 * number, so the searches recognise them. The empty list is REGISTER_INITIAL.
 *
 * A list is a Braun tree (Okasaki, "Three algorithms on Braun trees", 1997): its first item, the list of the items 1,
 * 3, 5, ..., and the list of the items 2, 4, 6, ... The shape depends only on the length, and a change makes O(log n)
 * new cells and shares the others.
 */
#ifndef LISTS_H
#define LISTS_H

#include "operations.h"

/* Zero-initialise before use. Past model.bytes_max, it sets model.full. */
struct lists {
	struct register_model model; /* the first member, so that a model is its lists */
	struct list_cell *cells;
	size_t count, capacity;
	uint32_t *slots; /* a hash table of cells, by number; 0: free */
	size_t slot_count;
};

/* Frees all lists. It serves as a model's forget(). */
void lists_forget(struct register_model *);

uint32_t lists_length(const struct lists *, uint32_t list);
/* The item at an index below the length. */
uint32_t lists_get(const struct lists *, uint32_t list, uint32_t index);
/* The list with another item at an index. If the index is the length, the item is appended. */
uint32_t lists_set(struct lists *, uint32_t list, uint32_t index, uint32_t item);
/* A list that is not empty, without its first item. */
uint32_t lists_rest(struct lists *, uint32_t list);

#endif
