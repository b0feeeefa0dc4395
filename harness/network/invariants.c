/* Facts are kept in an array, and chained by a hash of their two numbers. */
#include "invariants.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "harness/value/digest.h"
#include "memory.h"

#define CAPACITY_FIRST 16 /* a power of two, as all capacities are */

struct invariant {
	const char *what;
	int64_t a, b;
	uint64_t value;
	uint32_t older; /* the next fact of its chain; 0: none */
	bool asked;     /* in a node's own set: it first asked with value 0, so another value is no contradiction */
};

static int
by_name(const struct invariant *x, const struct invariant *y)
{
	if (x->a != y->a)
		return x->a < y->a ? -1 : 1;
	if (x->b != y->b)
		return x->b < y->b ? -1 : 1;
	return x->what == y->what ? 0 : strcmp(x->what, y->what);
}

static uint32_t *
chain_of(const struct invariants *all, const struct invariant *key)
{
	const uint64_t hash = digest_number(digest_number(0, (uint64_t)key->a), (uint64_t)key->b);

	return &all->chains[hash & (all->capacity - 1)];
}

static struct invariant *
find(const struct invariants *all, const struct invariant *key)
{
	for (uint32_t i = all->count > 0 ? *chain_of(all, key) : 0; i > 0; i = all->facts[i - 1].older)
		if (by_name(&all->facts[i - 1], key) == 0)
			return &all->facts[i - 1];
	return NULL;
}

static void
add_to_chain(struct invariants *all, size_t index)
{
	uint32_t *chain = chain_of(all, &all->facts[index]);

	all->facts[index].older = *chain;
	*chain = (uint32_t)index + 1;
}

static void
grow(struct invariants *all)
{
	all->capacity = all->capacity > 0 ? 2 * all->capacity : CAPACITY_FIRST;
	all->facts = memory_resize(all->facts, all->capacity, sizeof(*all->facts));
	free(all->chains);
	all->chains = memory_zero(all->capacity * sizeof(*all->chains));
	for (size_t i = 0; i < all->count; i++)
		add_to_chain(all, i);
}

static struct invariant *
make(struct invariants *all, const struct invariant *key)
{
	if (all->count >= INVARIANTS_MAX)
		invariants_free(all);
	if (all->count == all->capacity)
		grow(all);
	assert(all->facts != NULL);
	all->facts[all->count] = *key;
	add_to_chain(all, all->count);
	return &all->facts[all->count++];
}

uint64_t
invariants_agree(struct invariants *all, const char *what, int64_t a, int64_t b, uint64_t value)
{
	struct invariant key = {.what = what, .a = a, .b = b, .value = value}, *fact;

	if (all->off)
		return value;
	fact = find(all, &key);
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
	fact = find(own, &key);
	if (fact == NULL)
		fact = make(own, &key);
	else if (fact->value == 0)
		fact->value = value;
	return fact->value;
}

/* Of several contradictions it names the first by name, since failure signatures record that one. */
bool
invariants_commit(struct invariants *all, struct invariants *own, struct buffer *contradiction)
{
	const struct invariant *broken = NULL;
	uint64_t elsewhere = 0;

	for (size_t i = 0; i < own->count; i++) {
		const struct invariant *fact = &own->facts[i];
		uint64_t standing = invariants_agree(all, fact->what, fact->a, fact->b, fact->value);

		if (standing != fact->value && !fact->asked && (broken == NULL || by_name(fact, broken) < 0)) {
			broken = fact;
			elsewhere = standing;
		}
	}
	if (broken == NULL) {
		invariants_free(own);
		return true;
	}
	buffer_printf(contradiction,
	    INVARIANT_BROKEN "%s (%" PRId64 ", %" PRId64 ") is %" PRIu64 " here and %" PRIu64 " elsewhere",
	    broken->what, broken->a, broken->b, broken->value, elsewhere);
	return false;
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
	free(all->facts);
	free(all->chains);
	all->facts = NULL;
	all->chains = NULL;
	all->count = all->capacity = 0;
}
