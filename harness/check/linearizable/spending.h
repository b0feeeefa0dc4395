/*
 * Which crashed operations a path of the depth-first search has used up: so many of each kind. A history can have
 * thousands of kinds, and paths differ in few. So a spending is an earlier spending and one more kind, and goes by its
 * number in a tree.
 */
#ifndef SPENDING_H
#define SPENDING_H

#include <stddef.h>
#include <stdint.h>

#define SPENDING_NONE 0

struct spending {
	uint32_t before, kind;
	uint32_t total; /* operations of all kinds */
};

struct spendings {
	struct spending *tree;
	size_t count, capacity;
	uint32_t current;
	int32_t *used;    /* by kind, in the current spending */
	int32_t *balance; /* by kind; all 0 between calls */
	uint64_t work;    /* steps through the tree so far */
};

void spendings_init(struct spendings *, size_t kinds);
void spendings_free(struct spendings *);
/* A new spending: `before`, and one operation of this kind. */
uint32_t spendings_add(struct spendings *, uint32_t before, size_t kind);
/* Takes back the last spendings_add(). */
void spendings_retract(struct spendings *);
/* Makes `used` show this spending. */
void spendings_select(struct spendings *, uint32_t);
/* Whether `a` has used no more of any kind than `b`. */
bool spendings_within(struct spendings *, uint32_t a, uint32_t b);

#endif
