/* Two spendings are compared along their ways to the ancestor that they share. */
#include "spending.h"

#include <stdlib.h>

#include "array.h"

void
spendings_init(struct spendings *s, size_t kinds)
{
	*s = (struct spendings){.current = SPENDING_NONE};
	s->used = memory_zero(kinds * sizeof(*s->used));
	s->balance = memory_zero(kinds * sizeof(*s->balance));
	ARRAY_GROW(s->tree, s->count, s->capacity);
	s->tree[s->count++] = (struct spending){0};
}

void
spendings_free(struct spendings *s)
{
	free(s->tree);
	free(s->used);
	free(s->balance);
}

uint32_t
spendings_add(struct spendings *s, uint32_t before, size_t kind)
{
	ARRAY_GROW(s->tree, s->count, s->capacity);
	s->tree[s->count] =
	    (struct spending){.before = before, .kind = (uint32_t)kind, .total = s->tree[before].total + 1};
	return (uint32_t)s->count++;
}

void
spendings_retract(struct spendings *s)
{
	s->count--;
}

/* Adds what `plus` has used to the counts, and subtracts what `minus` has. Returns their common ancestor. */
static uint32_t
add_difference(struct spendings *s, int32_t *counts, uint32_t plus, uint32_t minus)
{
	for (; plus != minus; s->work++) {
		if (s->tree[plus].total >= s->tree[minus].total) {
			counts[s->tree[plus].kind]++;
			plus = s->tree[plus].before;
		} else {
			counts[s->tree[minus].kind]--;
			minus = s->tree[minus].before;
		}
	}
	return plus;
}

void
spendings_select(struct spendings *s, uint32_t spending)
{
	add_difference(s, s->used, spending, s->current);
	s->current = spending;
}

bool
spendings_within(struct spendings *s, uint32_t a, uint32_t b)
{
	uint32_t ancestor;
	bool within = true;

	if (s->tree[a].total > s->tree[b].total)
		return false;
	ancestor = add_difference(s, s->balance, b, a);
	for (uint32_t i = a; i != ancestor && within; i = s->tree[i].before)
		within = s->balance[s->tree[i].kind] >= 0;
	add_difference(s, s->balance, a, b);
	return within;
}
