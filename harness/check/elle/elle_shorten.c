/* Walks once around a cycle, and takes the longest shortcut from each transaction that it reaches. */
#include "elle_shorten.h"

#include "elle_internal.h"
#include "harness/value/bisect.h"

/* Places may exceed the count, and then wrap around. */
struct ring {
	struct arena *arena;
	const struct history *history;
	const struct value *txns, *steps;
	size_t count;
};

static const struct value *
step_at(const struct ring *r, size_t place)
{
	return r->steps->items[place % r->count];
}

static bool
has_type(const struct ring *r, size_t place, const char *type)
{
	return value_is_keyword(value_get(step_at(r, place), "type"), type);
}

/* Returns the place of the first step of a type, or the count. */
static size_t
find_type(const struct ring *r, const char *type)
{
	size_t place = 0;

	while (place < r->count && !has_type(r, place, type))
		place++;
	return place;
}

/* Returns the completion of a transaction, or NULL. */
static const struct op *
completion_at(const struct ring *r, size_t place)
{
	const struct value *index = value_get(elle_op_map(r->txns->items[place % r->count]), "index");
	const struct history *h = r->history;
	size_t i;

	if (index == NULL || index->type != VALUE_INT)
		return NULL;
	BISECT(i, 0, h->count, h->ops[i].index >= index->integer);
	return i < h->count && h->ops[i].index == index->integer && h->ops[i].type != OP_INVOKE ? &h->ops[i] : NULL;
}

/* Returns the invocation of the second transaction if the first one had succeeded before it, and otherwise NULL. */
static const struct op *
later_invocation(const struct ring *r, size_t from, size_t to)
{
	const struct op *first = completion_at(r, from), *second = completion_at(r, to);
	const struct op *invocation = second != NULL ? op_partner(r->history, second) : NULL;

	return first != NULL && first->type == OP_OK && invocation != NULL && first < invocation ? invocation : NULL;
}

static bool
have_same(const struct value *one, const char *key, const struct value *other, const char *other_key)
{
	return value_get(one, key) != NULL && value_get(other, other_key) != NULL &&
	       value_equal(value_get(one, key), value_get(other, other_key));
}

/* Returns whether the next step goes on in the same process, or replaces the version that this one leads to. */
static bool
is_continued(const struct ring *r, size_t place)
{
	const struct value *step = step_at(r, place), *next = step_at(r, place + 1);

	if (has_type(r, place, "process"))
		return has_type(r, place + 1, "process");
	return has_type(r, place + 1, "ww") && have_same(step, "key", next, "key") &&
	       have_same(step, "value'", next, "value");
}

/*
 * Returns one step from a transaction to the farthest one up to `last`, and sets `to` to the place of that. A step in
 * real time skips none of the `decisive` type, which decides the kind of the cycle. NULL: that kind has no such steps.
 */
static const struct value *
longest_step(const struct ring *r, size_t from, size_t last, const char *decisive, size_t *to)
{
	const struct value *step = step_at(r, from);
	struct value *in_time = value_collection(r->arena, VALUE_MAP);
	const struct op *invocation = NULL;

	for (*to = from + 1; *to < last && is_continued(r, *to - 1); ++*to)
		step = check_with(r->arena, step, "value'", value_get(step_at(r, *to), "value'"));
	for (size_t end = from + 1; decisive != NULL && end <= last && !has_type(r, end - 1, decisive); end++) {
		if (end > *to && later_invocation(r, from, end) != NULL) {
			invocation = later_invocation(r, from, end);
			*to = end;
		}
	}
	if (invocation == NULL)
		return step;
	value_put_keyword(r->arena, in_time, "type", value_keyword(r->arena, "realtime"));
	value_put_keyword(r->arena, in_time, "a'", r->txns->items[from % r->count]);
	value_put_keyword(r->arena, in_time, "b", op_value(r->arena, invocation));
	return in_time;
}

const struct value *
elle_shorten(struct arena *arena, const struct history *history, const struct value *anomaly)
{
	struct ring r = {arena, history, value_get(anomaly, "cycle"), value_get(anomaly, "steps"), 0};
	struct value *txns = value_collection(arena, VALUE_VECTOR), *steps = value_collection(arena, VALUE_LIST);
	const char *decisive;
	size_t start;

	if (!value_is_sequence(r.txns) || !value_is_sequence(r.steps) || r.steps->count <= 2 ||
	    r.txns->count <= r.steps->count)
		return anomaly;
	r.count = r.steps->count;
	decisive = find_type(&r, "rw") < r.count ? "rw" : "wr";
	if ((start = find_type(&r, decisive)) == r.count)
		start = find_type(&r, "ww");
	if (find_type(&r, "realtime") == r.count)
		decisive = NULL;
	for (size_t place = start, end = start + r.count; place < end;) {
		value_push(arena, txns, r.txns->items[place % r.count]);
		value_push(arena, steps, longest_step(&r, place, end - (place == start), decisive, &place));
	}
	value_push(arena, txns, txns->items[0]);
	return steps->count == r.count ? anomaly
				       : check_with(arena, check_with(arena, anomaly, "cycle", txns), "steps", steps);
}
