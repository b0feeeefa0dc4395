/*
 * Finds the last pass of each loop among the lines that ran.
 *
 * A new pass begins when a function goes from one line to another for the second time. It is not enough that a line
 * runs again, since the head of a loop also does so to end it.
 */
#include "last_pass.h"

#include "harness/value/digest.h"

#define NONE (-1)

/* A place is an index into `visits`. */
struct passes {
	const struct execution *x;
	const size_t *visits;
	const char **values;
	struct number_map entries, lasts; /* by functions: the places of their first and their latest line */
	struct number_map moves; /* by pairs of lines: the place of the first one, when the other last followed */
};

static const struct code_line *
line_at(const struct passes *p, int64_t place)
{
	return p->x->visits[p->visits[place]].line;
}

static int64_t
entry_of(struct passes *p, int64_t place)
{
	return *number_map_add(&p->entries, (uintptr_t)line_at(p, place)->function, place);
}

/* Forgets the values of the function at `from`, and of those that it may have called. Its callers began earlier. */
static void
forget(struct passes *p, int64_t from, int64_t to)
{
	for (int64_t place = from; place < to; place++)
		if (p->values[place] != NULL && entry_of(p, place) >= entry_of(p, from))
			p->values[place] = NULL;
}

static void
begin_line(struct passes *p, int64_t place)
{
	const struct code_line *line = line_at(p, place);
	int64_t *last = number_map_add(&p->lasts, (uintptr_t)line->function, NONE);

	if (*last != NONE) {
		int64_t *earlier = number_map_add(&p->moves,
		    digest_number(digest_number(0, (uintptr_t)line_at(p, *last)), (uint64_t)line->number), NONE);

		if (*earlier != NONE)
			forget(p, *earlier, *last);
		*earlier = *last;
	}
	*last = place;
}

const char **
last_pass_values(struct execution *x, const size_t *visits, size_t count)
{
	struct passes p = {.x = x, .visits = visits, .values = arena_zero(&x->arena, count * sizeof(*p.values))};

	for (size_t i = 0; i < count; i++) {
		p.values[i] = x->visits[visits[i]].values;
		entry_of(&p, (int64_t)i);
	}
	for (size_t i = 0; i < count; i++) {
		const struct code_visit *visit = &x->visits[visits[i]];

		if (visit->values == NULL)
			begin_line(&p, (int64_t)i);
		else if (*visit->values == '\0') /* the probe has given up on this loop, so its last pass is unknown */
			forget(&p, entry_of(&p, (int64_t)i), (int64_t)count);
	}
	number_map_free(&p.entries);
	number_map_free(&p.lasts);
	number_map_free(&p.moves);
	return p.values;
}
