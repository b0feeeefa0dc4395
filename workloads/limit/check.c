/*
 * Checks a rate limit, by what clients were told. A take has the value [key tokens rate burst], and takes with the same
 * key, rate and burst share a limit.
 *
 * The granted takes that were asked and answered within any window have at most burst + 1.05 * rate * its length.
 * An example that is wrong, with 10 tokens a second and a burst of 20:
 *
 *	at 0 s	take 20		ok
 *	at 1 s	take 11		ok
 *
 * In fault-free periods (fault_free.h), a take must be granted if demand has been steady for 2 s: see is_steady().
 */
#include <stdlib.h>

#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/network/loop.h"
#include "harness/value/bisect.h"
#include "harness/value/value_table.h"
#include "limit.h"
#include "memory.h"

#define NUMBER_MAX 1000000000
#define TOKEN      ((__int128)100 * S_NS) /* in these units, percent times rate times nanoseconds is exact */

enum { KEY, TOKENS, RATE, BURST, FIELDS };
enum { OVER_LIMIT, NEEDLESS_REFUSAL, ERRORS };

/* An invocation or a completion. */
struct event {
	size_t limit;
	const struct op *op, *take; /* take: the invocation */
	int64_t asked, ended;       /* the tokens of the limit's takes that were asked, and had ended, before it */
	bool is_fault_free;         /* since its take was asked */
};

/*
 * A range of a limit's events, as a node of a segment tree. It counts the takes that were asked in this range and have
 * been granted so far. The worst window begins at the take with the greatest sum of the tokens from there on and of
 * what the rate allowed before.
 */
struct range {
	__int128 tokens, worst;
	const struct op *first; /* that take; NULL: there is none */
};

struct limits {
	struct arena *arena;
	const struct history *history;
	struct event *events; /* by limit, then in the order of the history */
	size_t count;
	size_t *places; /* of each operation among its limit's events */
	struct fault_free fault_free;
	int64_t steady;
	struct named_error errors[ERRORS];
};

static int64_t
field(const struct event *event, int which)
{
	return event->take->value->items[which]->integer;
}

/* ---- too many tokens ----------------------------------------------------------------------- */

static __int128
allowance(const struct event *event, int percent, int64_t ns)
{
	return (__int128)percent * field(event, RATE) * ns;
}

static void
set_leaf(struct range *tree, size_t at, struct range leaf)
{
	for (tree[at] = leaf; (at /= 2) > 0;) {
		const struct range *left = &tree[2 * at], *right = left + 1;

		tree[at] = *right;
		tree[at].tokens += left->tokens;
		if (left->first != NULL && left->worst + right->tokens > right->worst) {
			tree[at].worst = left->worst + right->tokens;
			tree[at].first = left->first;
		}
	}
}

/* Judges the worst window that ends with this answer. */
static void
judge_window(struct limits *l, const struct range *all, const struct event *last)
{
	__int128 before = allowance(last, 105, all->first->time);
	__int128 allowed = field(last, BURST) * TOKEN + allowance(last, 105, last->op->time) - before;
	struct value *map, *ops;

	if (all->worst - before <= allowed)
		return;
	map = value_collection(l->arena, VALUE_MAP);
	ops = value_collection(l->arena, VALUE_VECTOR);
	value_push(l->arena, ops, op_value(l->arena, all->first));
	value_push(l->arena, ops, op_value(l->arena, last->op));
	value_put_int(l->arena, map, "granted", (int64_t)((all->worst - before) / TOKEN));
	value_put_int(l->arena, map, "allowed", (int64_t)(allowed / TOKEN));
	value_put_keyword(l->arena, map, "ops", ops);
	named_error_add(l->arena, &l->errors[OVER_LIMIT], map);
}

/* ---- too few ------------------------------------------------------------------------------- */

/* Returns the tokens of the takes that were open at any time from `since` to the event at `last`. */
static int64_t
demand(const struct event *events, size_t last, int64_t since)
{
	size_t first;

	BISECT(first, 0, last, events[first].op->time >= since);
	return events[last].asked - events[first].ended;
}

/*
 * Demand is steady if it was below 80 % of the rate over the last 1.0, 1.1, ... 2.0 s before the take was asked, and
 * within the burst over the last second. Takes that overlap these spans or this take count, since they may have got
 * their tokens at any time while they were open. The spans must begin after the limit's first take: nodes know nothing
 * of it before, and it may begin empty.
 */
static bool
is_steady(const struct event *events, size_t at)
{
	const struct event *event = &events[at];
	int64_t asked = event->take->time;

	for (int64_t span = S_NS; span <= 2 * S_NS; span += S_NS / 10)
		if (asked - events[0].take->time < span ||
		    demand(events, at, asked - span) * TOKEN >= allowance(event, 80, span))
			return false;
	return demand(events, at, asked - S_NS) <= field(event, BURST);
}

static void
judge_answer(struct limits *l, const struct event *events, size_t at)
{
	const struct op *op = events[at].op;
	struct value *map;

	if (!events[at].is_fault_free || !is_steady(events, at))
		return;
	l->steady++;
	if (op->type == OP_OK)
		return;
	map = value_collection(l->arena, VALUE_MAP);
	value_put_int(l->arena, map, "demand", demand(events, at, events[at].take->time - 2 * S_NS));
	value_put_keyword(l->arena, map, "op", op_value(l->arena, op));
	named_error_add(l->arena, &l->errors[NEEDLESS_REFUSAL], map);
}

/* ---- limit by limit ------------------------------------------------------------------------- */

static void
judge_limit(struct limits *l, struct event *events, size_t count)
{
	int64_t asked = 0, ended = 0;
	size_t leaves = 1;
	struct range *tree;

	while (leaves < count)
		leaves *= 2;
	tree = memory_zero(2 * leaves * sizeof(*tree));
	for (size_t i = 0; i < count; i++) {
		struct event *event = &events[i];
		size_t *place = &l->places[event->take - l->history->ops];
		__int128 tokens = field(event, TOKENS) * TOKEN;

		event->asked = asked;
		event->ended = ended;
		if (event->op->type == OP_INVOKE) {
			asked += field(event, TOKENS);
			*place = i;
			continue;
		}
		ended += field(event, TOKENS);
		judge_answer(l, events, i);
		if (event->op->type != OP_OK)
			continue;
		set_leaf(tree, leaves + *place,
		    (struct range){tokens, tokens + allowance(event, 105, event->take->time), event->take});
		judge_window(l, &tree[1], event);
	}
	free(tree);
}

/* Returns [key rate burst], or NULL if this is not the value of a take. */
static const struct value *
name_of(struct arena *arena, const struct value *take)
{
	struct value *name = value_collection(arena, VALUE_VECTOR);

	if (!value_is_sequence(take) || take->count != FIELDS)
		return NULL;
	for (int i = 0; i < FIELDS; i++) {
		const struct value *item = take->items[i];

		if (i != KEY && (item->type != VALUE_INT || item->integer < 1 || item->integer > NUMBER_MAX))
			return NULL;
		if (i != TOKENS)
			value_push(arena, name, item);
	}
	return name;
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
find_events(struct limits *l, struct value_table *names)
{
	const struct history *h = l->history;
	int64_t time = 0;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i],
				*take = op->type == OP_INVOKE || op->pair < 0 ? op : &h->ops[op->pair];
		const struct value *name;

		if (!op_is_client(op)) {
			fault_free_note(&l->fault_free, op);
			continue;
		}
		if (op->time < time)
			return "an operation has no time, or an earlier one than the operation before it";
		if ((name = name_of(l->arena, take->value)) == NULL)
			return "the value of a take is not [key tokens rate burst], with integers from 1 to 10^9";
		time = op->time;
		l->events[l->count++] = (struct event){.limit = value_table_add(names, name),
		    .op = op,
		    .take = take,
		    .is_fault_free = fault_free_has_recovered(&l->fault_free, take->time)};
	}
	return h->fault;
}

static int
by_limit(const void *a, const void *b)
{
	const struct event *x = a, *y = b;

	return x->limit != y->limit ? (x->limit > y->limit) - (x->limit < y->limit) : (x->op > y->op) - (x->op < y->op);
}

static const struct value *
judge(struct limits *l)
{
	struct value *result = value_collection(l->arena, VALUE_MAP);

	qsort(l->events, l->count, sizeof(*l->events), by_limit);
	for (size_t first = 0, end = 0; first < l->count; first = end) {
		while (end < l->count && l->events[end].limit == l->events[first].limit)
			end++;
		judge_limit(l, &l->events[first], end - first);
	}
	named_errors_put(l->arena, result, l->errors, ERRORS, NULL);
	value_put_int(l->arena, result, "steady-count", l->steady);
	return result;
}

const struct value *
check_limit(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct limits l = {
	    .arena = arena,
	    .history = history,
	    .fault_free = fault_free_begin(options),
	    .events = memory_alloc(history->count * sizeof(*l.events)),
	    .places = memory_alloc(history->count * sizeof(*l.places)),
	    .errors = {[OVER_LIMIT] = {.name = "over-limit"}, [NEEDLESS_REFUSAL] = {.name = "needless-refusal"}},
	};
	struct value_table names = {0};
	const char *fault = find_events(&l, &names);
	const struct value *result = fault != NULL ? check_failed(arena, "%s", fault) : judge(&l);

	value_table_free(&names);
	free(l.events);
	free(l.places);
	return result;
}
