/* Pairs dequeues with enqueues, and then goes through the events. */
#include "queue_order.h"

#include <stdlib.h>

#include "chronology.h"
#include "memory.h"

#define NONE SIZE_MAX

/* What is known of each operation. An item of the queue goes by the number of its enqueue. */
struct entry {
	size_t partner; /* an item's dequeue, and the reverse; NONE: there is none */
	size_t twin;    /* the next enqueue of the same value */
	bool is_in;     /* an item is certainly in the queue by now, or has been */
	bool is_placed; /* it is in the linearization */
};

/* Operations that wait for their turn. */
struct fifo {
	size_t *ops;
	size_t head, tail;
};

struct pass {
	const struct register_ops *all;
	struct linearization *order;
	struct entry *entries;
	size_t *unpaired;  /* by value: the first enqueue without a dequeue */
	bool *is_repeated; /* by value: it is enqueued more than once */
	bool has_repeats;
	bool skips_repeats;

	size_t now;          /* the position up to which all events have happened */
	size_t last_enqueue; /* the earliest moment for the next one */
	struct fifo items;   /* in the order in which they became certain */
	struct fifo spares;  /* crashed dequeues that may have taken any item */
	struct fifo empties; /* open dequeues that have yet to find the queue empty */
	size_t awaited;      /* items in the queue whose dequeue is yet to come, and will succeed */
	size_t orphans;      /* items in the queue that only a spare can take out now */
	bool has_guessed;    /* another choice might have done better */
};

static enum queue_action
action_of(const struct register_op *op)
{
	return (enum queue_action)(op->to % QUEUE_ACTIONS);
}

static uint32_t
value_of(const struct register_op *op)
{
	return op->to / QUEUE_ACTIONS;
}

static bool
is_skipped(const struct pass *p, const struct register_op *op)
{
	return p->skips_repeats && action_of(op) <= QUEUE_DEQUEUE && p->is_repeated[value_of(op)];
}

/* ---- pairs ------------------------------------------------------------------------------ */

static void
list_enqueues(struct pass *p)
{
	size_t values = 0;

	for (size_t i = 0; i < p->all->count; i++)
		if (value_of(&p->all->ops[i]) >= values)
			values = (size_t)value_of(&p->all->ops[i]) + 1;
	p->unpaired = memory_alloc(values * sizeof(*p->unpaired));
	p->is_repeated = memory_zero(values * sizeof(*p->is_repeated));
	for (size_t value = 0; value < values; value++)
		p->unpaired[value] = NONE;
	for (size_t i = p->all->count; i-- > 0;) {
		uint32_t value = value_of(&p->all->ops[i]);

		p->entries[i] = (struct entry){.partner = NONE, .twin = p->unpaired[value]};
		if (action_of(&p->all->ops[i]) != QUEUE_ENQUEUE)
			continue;
		if (p->unpaired[value] != NONE)
			p->has_repeats = p->is_repeated[value] = true;
		p->unpaired[value] = i;
	}
}

/* Pairs those dequeues that crashed, or the others. A dequeue that is left without an item is noticed later. */
static void
pair_dequeues(struct pass *p, bool crashed)
{
	for (size_t i = 0; i < p->all->count; i++) {
		const struct register_op *op = &p->all->ops[i];
		size_t item = p->unpaired[value_of(op)];

		if (action_of(op) != QUEUE_DEQUEUE || operation_is_crashed(op) != crashed || item == NONE)
			continue;
		p->entries[i].partner = item;
		p->entries[item].partner = i;
		p->unpaired[value_of(op)] = p->entries[item].twin;
	}
}

/* ---- items go in and out ------------------------------------------------------------------ */

static size_t
length(const struct fifo *fifo)
{
	return fifo->tail - fifo->head;
}

static void
place(struct pass *p, size_t op, size_t moment)
{
	p->entries[op].is_placed = true;
	linearization_add(p->order, op, moment);
}

static void
place_enqueue(struct pass *p, size_t item)
{
	if (p->all->ops[item].invoked > p->last_enqueue)
		p->last_enqueue = p->all->ops[item].invoked;
	place(p, item, p->last_enqueue);
}

/* Whether the item's own dequeue has been invoked. */
static bool
is_called_for(const struct pass *p, size_t item)
{
	size_t dequeue = p->entries[item].partner;

	return dequeue != NONE && p->all->ops[dequeue].invoked <= p->now;
}

/* The count that has an item while it is in the queue and not called for. */
static size_t *
count_of(struct pass *p, size_t item)
{
	size_t dequeue = p->entries[item].partner;

	return dequeue != NONE && !operation_is_crashed(&p->all->ops[dequeue]) ? &p->awaited : &p->orphans;
}

/* Takes an item out now. Returns false if no dequeue can do that. */
static bool
take_out(struct pass *p, size_t item)
{
	size_t dequeue = p->entries[item].partner;

	if (!is_called_for(p, item)) {
		if (count_of(p, item) == &p->awaited || length(&p->spares) == 0)
			return false;
		dequeue = p->spares.ops[p->spares.head++];
		p->orphans--;
	}
	place_enqueue(p, item);
	place(p, dequeue, p->now);
	return true;
}

/* Takes out all items whose enqueue completed before a position. */
static bool
take_out_before(struct pass *p, size_t position)
{
	for (; length(&p->items) > 0; p->items.head++) {
		size_t item = p->items.ops[p->items.head];

		if (p->all->ops[item].completed >= position)
			break;
		if (!p->entries[item].is_placed && !take_out(p, item))
			return false;
	}
	return true;
}

/*
 * Empties the queue for the dequeues that must find it so, as soon as that is possible. A later moment is better only
 * if an item could then use a crashed dequeue of its own, and save a spare.
 */
static void
try_to_empty(struct pass *p)
{
	if (length(&p->empties) == 0 || p->awaited > 0 || p->orphans > length(&p->spares))
		return;
	for (size_t i = p->items.head; i < p->items.tail; i++) {
		const struct entry *item = &p->entries[p->items.ops[i]];

		if (!item->is_placed && item->partner != NONE && !is_called_for(p, p->items.ops[i]))
			p->has_guessed = true;
	}
	take_out_before(p, REGISTER_NEVER);
	while (length(&p->empties) > 0)
		place(p, p->empties.ops[p->empties.head++], p->now);
	p->last_enqueue = p->now;
}

/* ---- events --------------------------------------------------------------------------------- */

static void
invoke(struct pass *p, size_t i)
{
	enum queue_action action = action_of(&p->all->ops[i]);
	size_t item = p->entries[i].partner;

	p->now = p->all->ops[i].invoked;
	if (action == QUEUE_DEQUEUE_ANY)
		p->spares.ops[p->spares.tail++] = i;
	else if (action == QUEUE_FIND_EMPTY)
		p->empties.ops[p->empties.tail++] = i;
	else if (action == QUEUE_DEQUEUE && item != NONE && p->entries[item].is_in && !p->entries[item].is_placed)
		--*count_of(p, item);
}

/* Returns false if the operation cannot have taken effect by now. */
static bool
complete(struct pass *p, size_t i)
{
	const struct register_op *op = &p->all->ops[i];
	size_t item = p->entries[i].partner;

	if (p->entries[i].is_placed)
		return true;
	if (action_of(op) == QUEUE_ENQUEUE) {
		p->entries[i].is_in = true;
		p->items.ops[p->items.tail++] = i;
		*count_of(p, i) += !is_called_for(p, i);
		return true;
	}
	if (item == NONE || p->all->ops[item].invoked > op->completed)
		return false;
	return take_out_before(p, p->all->ops[item].invoked) && take_out(p, item);
}

static bool
go_through(struct pass *p, const struct chronology *line)
{
	for (size_t i = 0; i < line->event_count; i++) {
		const struct chronology_event *event = &line->events[i];

		if (is_skipped(p, &p->all->ops[event->op]))
			continue;
		if (!event->completes)
			invoke(p, event->op);
		else if (!complete(p, event->op))
			return false;
		try_to_empty(p);
	}
	for (size_t i = p->items.head; i < p->items.tail; i++)
		if (!p->entries[p->items.ops[i]].is_placed)
			place_enqueue(p, p->items.ops[i]);
	return true;
}

/* One pass. Returns whether it found an order. Afterwards, only the flags of `p` are of use. */
static bool
run(struct pass *p, const struct chronology *line)
{
	size_t count = p->all->count;
	bool found;

	p->entries = memory_alloc(count * sizeof(*p->entries));
	p->items.ops = memory_alloc(count * sizeof(*p->items.ops));
	p->spares.ops = memory_alloc(count * sizeof(*p->spares.ops));
	p->empties.ops = memory_alloc(count * sizeof(*p->empties.ops));
	list_enqueues(p);
	pair_dequeues(p, false);
	pair_dequeues(p, true);
	found = go_through(p, line);
	free(p->entries);
	free(p->items.ops);
	free(p->spares.ops);
	free(p->empties.ops);
	free(p->unpaired);
	free(p->is_repeated);
	return found;
}

enum verdict
queue_order(const struct register_ops *all, struct linearization *order)
{
	struct pass p = {.all = all, .order = order};
	struct chronology line;
	enum verdict verdict = VERDICT_VALID;

	chronology_init(&line, all);
	if (run(&p, &line)) {
		linearization_sort(order);
	} else {
		bool fails = true;

		if (p.has_repeats) {
			p = (struct pass){.all = all, .order = order, .skips_repeats = true};
			fails = !run(&p, &line);
		}
		verdict = fails && !p.has_guessed ? VERDICT_INVALID : VERDICT_UNKNOWN;
		linearization_free(order);
	}
	chronology_free(&line);
	return verdict;
}
