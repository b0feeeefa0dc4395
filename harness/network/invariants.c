/* Facts are kept in a tree, sorted by name. */
#include "invariants.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"

struct invariant {
	RB_ENTRY(invariant) entry;
	const char *what;
	int64_t a, b;
	uint64_t value;
	bool asked; /* in a node's own set: it first asked with value 0, so another value is no contradiction */
};

static int
by_name(const struct invariant *x, const struct invariant *y)
{
	if (x->a != y->a)
		return x->a < y->a ? -1 : 1;
	if (x->b != y->b)
		return x->b < y->b ? -1 : 1;
	return strcmp(x->what, y->what);
}

RB_GENERATE_INTERNAL(invariant_tree, invariant, entry, by_name, static __attribute__((unused)))

static struct invariant *
make(struct invariants *all, const struct invariant *key)
{
	struct invariant *fact;

	if (all->count >= INVARIANTS_MAX)
		invariants_free(all);
	fact = memory_zero(sizeof(*fact));
	*fact = *key;
	RB_INSERT(invariant_tree, &all->tree, fact);
	all->count++;
	return fact;
}

uint64_t
invariants_agree(struct invariants *all, const char *what, int64_t a, int64_t b, uint64_t value)
{
	struct invariant key = {.what = what, .a = a, .b = b, .value = value}, *fact;

	if (all->off)
		return value;
	fact = RB_FIND(invariant_tree, &all->tree, &key);
	if (fact == NULL && value != 0)
		fact = make(all, &key);
	return fact != NULL ? fact->value : 0;
}

uint64_t
invariants_propose(
    struct invariants *all, struct invariants *own, const char *what, int64_t a, int64_t b, uint64_t value)
{
	struct invariant key = {.what = what, .a = a, .b = b, .value = value, .asked = value == 0}, *fact;
	uint64_t standing = invariants_agree(all, what, a, b, 0);

	if (all->off || standing != 0)
		return all->off ? value : standing;
	fact = RB_FIND(invariant_tree, &own->tree, &key);
	if (fact == NULL)
		fact = make(own, &key);
	else if (fact->value == 0)
		fact->value = value;
	return fact->value;
}

bool
invariants_commit(struct invariants *all, struct invariants *own, struct buffer *contradiction)
{
	struct invariant *fact;

	RB_FOREACH (fact, invariant_tree, &own->tree) {
		uint64_t standing = invariants_agree(all, fact->what, fact->a, fact->b, fact->value);

		if (standing == fact->value || fact->asked)
			continue;
		buffer_printf(contradiction,
		    INVARIANT_BROKEN "%s (%" PRId64 ", %" PRId64 ") is %" PRIu64 " here and %" PRIu64 " elsewhere",
		    fact->what, fact->a, fact->b, fact->value, standing);
		return false;
	}
	invariants_free(own);
	return true;
}

void
invariants_off(struct invariants *all)
{
	all->off = true;
	invariants_free(all);
}

void
invariants_free(struct invariants *all)
{
	struct invariant *fact, *next;

	RB_FOREACH_SAFE (fact, invariant_tree, &all->tree, next) {
		RB_REMOVE(invariant_tree, &all->tree, fact);
		free(fact);
	}
	all->count = 0;
}
