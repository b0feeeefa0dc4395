/* Sorts the parts of all operations by register, judges each register, and merges their orders by time. */
#include "projection.h"

#include <stdlib.h>

#include "array.h"

struct share {
	size_t op, index;
	struct register_part part;
};

struct projection {
	const struct register_ops *all;
	struct share *shares; /* by register, and then by operation */
	size_t count, capacity;
	uint32_t *numbers; /* by value: its number in the register at hand; 0: it has none, or is the first value */
	uint32_t value_count;
};

/* The operations on one register. The first `guesses` are none of the history, and positions are so much later. */
struct one_register {
	struct register_ops all;
	const struct share *shares;
	size_t guesses;
};

static int
by_register(const void *a, const void *b)
{
	const struct share *x = a, *y = b;

	if (x->part.key != y->part.key)
		return x->part.key < y->part.key ? -1 : 1;
	if (x->op != y->op)
		return x->op < y->op ? -1 : 1;
	return (x->index > y->index) - (x->index < y->index);
}

/* Of each register, an operation needs what it first reads, unless it has written before, and leaves its last write. */
static void
join_shares(struct projection *p)
{
	size_t count = 0;

	for (size_t i = 0; i < p->count; i++) {
		const struct share *next = &p->shares[i];
		struct share *last = count > 0 ? &p->shares[count - 1] : NULL;

		if (last == NULL || last->op != next->op || last->part.key != next->part.key)
			p->shares[count++] = *next;
		else if (next->part.to != REGISTER_ANY)
			last->part.to = next->part.to;
		else if (last->part.from == REGISTER_ANY && last->part.to == REGISTER_ANY)
			last->part.from = next->part.from;
	}
	p->count = count;
}

static void
list_shares(struct projection *p)
{
	struct register_model *model = p->all->model;
	struct register_part part;
	uint32_t highest = 0;

	for (size_t i = 0; i < p->all->count; i++) {
		for (size_t index = 0; model->project(model, p->all->ops[i].to, index, &part); index++) {
			ARRAY_GROW(p->shares, p->count, p->capacity);
			p->shares[p->count++] = (struct share){.op = i, .index = index, .part = part};
			highest = part.from != REGISTER_ANY && part.from > highest ? part.from : highest;
			highest = part.to != REGISTER_ANY && part.to > highest ? part.to : highest;
		}
	}
	if (p->count > 1)
		qsort(p->shares, p->count, sizeof(*p->shares), by_register);
	join_shares(p);
	p->numbers = memory_zero(((size_t)highest + 1) * sizeof(*p->numbers));
}

/* ---- one register ---------------------------------------------------------------------- */

static bool
is_known(uint32_t value)
{
	return value != REGISTER_ANY && value != REGISTER_INITIAL;
}

/* Each register numbers its values anew, since the searches have tables by value. */
static uint32_t
renumber(struct projection *p, uint32_t value)
{
	if (!is_known(value))
		return value;
	if (p->numbers[value] == 0)
		p->numbers[value] = ++p->value_count;
	return p->numbers[value];
}

/*
 * The first value is unknown. An operation may find it only if no other has shown or set a value before. For each such
 * operation, a crashed compare-and-set at the very beginning offers the value that it needs.
 */
static void
add_guesses(struct projection *p, struct one_register *r, size_t count)
{
	size_t known = REGISTER_NEVER;

	for (size_t i = 0; i < count && p->all->ops[r->shares[i].op].invoked < known; i++) {
		const struct register_part *part = &r->shares[i].part;
		size_t completed = p->all->ops[r->shares[i].op].completed;

		if ((is_known(part->from) || is_known(part->to)) && completed < known)
			known = completed;
		if (!is_known(part->from) || p->numbers[part->from] != 0)
			continue;
		r->all.ops[r->guesses] = (struct register_op){.from = REGISTER_INITIAL,
		    .to = renumber(p, part->from),
		    .invoked = r->guesses,
		    .completed = REGISTER_NEVER};
		r->guesses++;
	}
}

static struct one_register
make_register(struct projection *p, const struct share *shares, size_t count)
{
	struct one_register r = {.all.ops = memory_alloc(2 * count * sizeof(*r.all.ops)), .shares = shares};

	p->value_count = 0;
	add_guesses(p, &r, count);
	r.all.count = r.guesses;
	for (size_t i = 0; i < count; i++) {
		const struct register_op *op = &p->all->ops[shares[i].op];

		r.all.ops[r.all.count++] = (struct register_op){.from = renumber(p, shares[i].part.from),
		    .to = renumber(p, shares[i].part.to),
		    .invoked = op->invoked + r.guesses,
		    .completed = operation_is_crashed(op) ? REGISTER_NEVER : op->completed + r.guesses};
	}
	for (size_t i = 0; i < count; i++) {
		if (is_known(shares[i].part.from))
			p->numbers[shares[i].part.from] = 0;
		if (is_known(shares[i].part.to))
			p->numbers[shares[i].part.to] = 0;
	}
	return r;
}

/* Adds what was found of one register to the decision on all. The earliest error counts. */
static void
merge(const struct projection *p, const struct one_register *r, const struct decision *own, struct decision *whole)
{
	const struct register_op *ops = p->all->ops;
	size_t now = 0;

	whole->verdict = verdict_worse(whole->verdict, own->verdict);
	if (own->verdict == VERDICT_INVALID) {
		size_t at = r->shares[own->at - r->guesses].op;

		if (whole->at == REGISTER_NEVER || ops[at].completed < ops[whole->at].completed)
			whole->at = at;
	}
	for (size_t i = 0; whole->verdict == VERDICT_VALID && i < own->order.count; i++) {
		size_t op = own->order.points[i].op;

		if (op < r->guesses)
			continue;
		op = r->shares[op - r->guesses].op;
		now = ops[op].invoked > now ? ops[op].invoked : now;
		linearization_add(&whole->order, op, now);
	}
}

struct decision
projection_decide(const struct register_ops *all, struct budget *budget,
    struct decision (*judge)(const struct register_ops *, struct budget *))
{
	struct projection p = {.all = all};
	struct decision whole = {.verdict = VERDICT_VALID, .at = REGISTER_NEVER};

	list_shares(&p);
	for (size_t begin = 0, end = 0; begin < p.count; begin = end) {
		struct one_register r;
		struct decision own;

		while (end < p.count && p.shares[end].part.key == p.shares[begin].part.key)
			end++;
		r = make_register(&p, &p.shares[begin], end - begin);
		own = judge(&r.all, budget);
		merge(&p, &r, &own, &whole);
		linearization_free(&own.order);
		free(r.all.ops);
	}
	free(p.shares);
	free(p.numbers);
	/* The merged order has a transaction of two registers twice, and then proves nothing. */
	linearization_sort(&whole.order);
	operations_renew(all, SIZE_MAX);
	whole.has_order = whole.verdict == VERDICT_VALID && linearization_verify(&whole.order, all, REGISTER_NEVER);
	if (whole.verdict == VERDICT_VALID && !whole.has_order)
		whole.verdict = VERDICT_UNKNOWN;
	if (!whole.has_order)
		linearization_free(&whole.order);
	return whole;
}
