/* A hash table with chains, and a binary heap. */
#include "visits.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/toolkit/array.h"

#define VISITS_FIRST 64

void
visits_init(struct visits *v, size_t slots, size_t kinds)
{
	*v = (struct visits){.words = slots / 32 + 1};
	v->size = sizeof(struct visit) + v->words * sizeof(uint32_t);
	spendings_init(&v->spendings, kinds);
}

void
visits_free(struct visits *v)
{
	free(v->bytes);
	free(v->buckets);
	free(v->agenda);
	spendings_free(&v->spendings);
}

size_t
visits_bytes(const struct visits *v)
{
	return v->count * v->size + v->capacity * sizeof(*v->buckets) + v->task_count * sizeof(*v->agenda) +
	       v->spendings.count * sizeof(*v->spendings.tree);
}

/* ---- the table ---------------------------------------------------------------- */

static uint32_t *
find_bucket(const struct visits *v, const struct visit *visit)
{
	uint64_t hash = visit->state;

	for (size_t i = 0; i < v->words; i++) {
		hash = (hash << 32 ^ hash >> 32 ^ visit->done[i]) * UINT64_C(0xff51afd7ed558ccd);
		hash ^= hash >> 29;
	}
	/* The same configuration at the next event is in the next bucket, which the processor may have at hand. */
	return &v->buckets[((hash * UINT64_C(0x9e3779b97f4a7c15) >> 32) + visit->event) & (v->capacity - 1)];
}

static void
grow(struct visits *v)
{
	v->capacity = v->capacity > 0 ? 2 * v->capacity : VISITS_FIRST;
	v->bytes = memory_resize(v->bytes, v->capacity, v->size);
	v->buckets = memory_resize(v->buckets, v->capacity, sizeof(*v->buckets));
	memset(v->buckets, 0xff, v->capacity * sizeof(*v->buckets)); /* VISIT_NONE */
	for (uint32_t i = 0; i < v->count; i++) {
		uint32_t *bucket = find_bucket(v, visits_get(v, i));

		visits_get(v, i)->next = *bucket;
		*bucket = i;
	}
}

static bool
dominates(struct visits *v, const struct visit *a, const struct visit *b)
{
	return a->event == b->event && a->state == b->state && a->covered >= b->covered &&
	       memcmp(a->done, b->done, v->words * sizeof(*a->done)) == 0 &&
	       spendings_within(&v->spendings, a->spent, b->spent);
}

uint32_t
visits_add(struct visits *v, const struct visit *visit)
{
	uint32_t *bucket, number = (uint32_t)v->count;

	if (v->count == v->capacity)
		grow(v);
	bucket = find_bucket(v, visit);
	for (uint32_t i = *bucket; i != VISIT_NONE; i = visits_get(v, i)->next) {
		v->work++;
		if (dominates(v, visits_get(v, i), visit))
			return VISIT_NONE;
	}
	memcpy(visits_get(v, number), visit, v->size);
	visits_get(v, number)->next = *bucket;
	*bucket = number;
	v->count++;
	return number;
}

/* ---- the agenda ----------------------------------------------------------------- */

static bool
comes_first(const struct visit_task *a, const struct visit_task *b)
{
	return a->priority != b->priority ? a->priority > b->priority : a->visit > b->visit;
}

void
visits_plan(struct visits *v, struct visit_task task)
{
	size_t at = v->task_count;

	ARRAY_GROW(v->agenda, v->task_count, v->task_capacity);
	v->task_count++;
	for (; at > 0 && comes_first(&task, &v->agenda[(at - 1) / 2]); at = (at - 1) / 2)
		v->agenda[at] = v->agenda[(at - 1) / 2];
	v->agenda[at] = task;
}

struct visit_task
visits_next_task(struct visits *v)
{
	struct visit_task first, last;
	size_t at = 0;

	assert(v->task_count > 0);
	first = v->agenda[0];
	last = v->agenda[--v->task_count];
	for (size_t child = 1; child < v->task_count; at = child, child = 2 * at + 1) {
		if (child + 1 < v->task_count && comes_first(&v->agenda[child + 1], &v->agenda[child]))
			child++;
		if (!comes_first(&v->agenda[child], &last))
			break;
		v->agenda[at] = v->agenda[child];
	}
	v->agenda[at] = last;
	return first;
}
