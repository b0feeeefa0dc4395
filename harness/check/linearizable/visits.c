/*
 * Each event has a binary tree, in which the bits of a visit's hash show its way. The search stays near one event for a
 * long time, so this needs little of the processor's cache, unlike one large table.
 */
#include "visits.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

#define VISITS_FIRST 64

void
visits_init(struct visits *v, size_t first, size_t last, size_t slots, size_t kinds)
{
	*v = (struct visits){.words = slots / 32 + 1, .first_event = first};
	v->size = sizeof(struct visit) + v->words * sizeof(uint32_t);
	v->roots = memory_alloc((last - first + 1) * sizeof(*v->roots));
	for (size_t i = 0; i <= last - first; i++)
		v->roots[i] = VISIT_NONE;
	spendings_init(&v->spendings, kinds);
}

void
visits_free(struct visits *v)
{
	free(v->bytes);
	free(v->roots);
	spendings_free(&v->spendings);
}

size_t
visits_bytes(const struct visits *v)
{
	return v->count * v->size + v->spendings.count * sizeof(*v->spendings.tree);
}

static uint64_t
hash_of(const struct visits *v, const struct visit *visit)
{
	uint64_t hash = visit->state * UINT64_C(0x9e3779b97f4a7c15);

	for (size_t i = 0; i < v->words; i++)
		hash = (hash ^ hash >> 32 ^ visit->done[i]) * UINT64_C(0xff51afd7ed558ccd);
	return hash;
}

static bool
dominates(struct visits *v, const struct visit *a, const struct visit *b)
{
	return a->state == b->state && a->done[0] == b->done[0] && a->covered >= b->covered &&
	       memcmp(a->done, b->done, v->words * sizeof(*a->done)) == 0 &&
	       spendings_within(&v->spendings, a->spent, b->spent);
}

uint32_t
visits_add(struct visits *v, const struct visit *visit)
{
	uint32_t *link = &v->roots[visit->event - v->first_event];
	struct visit *added;

	if (v->count == v->capacity) {
		v->capacity = v->capacity > 0 ? 2 * v->capacity : VISITS_FIRST;
		v->bytes = memory_resize(v->bytes, v->capacity, v->size);
	}
	for (uint64_t hash = hash_of(v, visit); *link != VISIT_NONE; hash <<= 1, v->work++) {
		struct visit *other = visits_get(v, *link);

		if (dominates(v, other, visit))
			return VISIT_NONE;
		link = &other->below[hash >> 63];
	}
	*link = (uint32_t)v->count++;
	added = visits_get(v, *link);
	memcpy(added, visit, v->size);
	added->below[0] = added->below[1] = VISIT_NONE;
	return *link;
}
