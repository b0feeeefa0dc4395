/*
 * Checks a cache. Gets and puts have the value [key value], and no value is put twice under one key.
 *
 * Each key must be linearizable once every get is taken to begin AGE_NS earlier: Golab, Li and Shah call it
 * delta-atomic (Analyzing Consistency Properties for Fun and Profit, PODC 2011). An example that is wrong:
 *
 *	at 0 s	put 1	ok
 *	at 1 s	put 2	ok
 *	at 4 s	get	ok, 1
 *
 * Since values are unique, no search is needed. A value's put and gets come as one block in any valid order. One block
 * precedes another if any of its operations ends before any of the other's begins. There is an order unless two blocks
 * precede each other (Gibbons and Korach, Testing Shared Memories, 1997).
 *
 * Nodes must also leave a silent service alone. The nemesis writes to the history what they send it.
 *
 * And a cache is no store. In the end the history says which numbers were ever written to the service, anywhere in
 * a value. The last value of each key must be among them.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "cache.h"
#include "harness/check/always_refused.h"
#include "harness/check/named_errors.h"
#include "harness/cluster/rpc.h"
#include "harness/network/loop.h"
#include "harness/value/bisect.h"
#include "harness/value/op_error.h"
#include "harness/value/value_table.h"

#define AGE_NS (2 * S_NS)
/* A node must have noticed the silence NOTICE_NS after so many requests. Later ones are probes. */
#define NOTICE_REQUESTS 3
#define NOTICE_NS       (2 * S_NS)
#define PROBE_GAP_NS    S_NS

enum { STALE_VALUE, HIDDEN_KEY, INVENTED_VALUE, WRONG_ERROR, EAGER_PROBE, UNSTORED, REFUSED, ERRORS };

/* The operations on one value of one key. The block of nil has no put, and precedes all others. */
struct block {
	size_t key;
	int64_t first_end, last_begin;
	const struct op *first, *last; /* the operations with these times */
	const struct block *latest;    /* among the key's blocks up to this one, that with the greatest last_begin */
};

/* What a node has sent to the service since it fell silent. */
struct sender {
	int64_t count, noticing; /* noticing: the time of request number NOTICE_REQUESTS */
	const struct op *probe;  /* the last one; NULL: there was none */
};

struct cache {
	struct arena *arena;
	const struct history *history;
	struct value_table keys, values, nodes;
	struct block *blocks;   /* by number of the value, until they are sorted */
	struct sender *senders; /* by number of the node */
	size_t block_capacity, sender_capacity;
	bool disks_fail; /* nodes may start again without a word in the history */
	int64_t probes;
	struct named_error errors[ERRORS];
};

/* `earlier` may be NULL. */
static void
complain(struct cache *c, int error, const struct op *earlier, const struct op *op)
{
	struct value *map = value_collection(c->arena, VALUE_MAP);

	value_put_keyword(c->arena, map, "op", op_value(c->arena, op));
	if (earlier != NULL)
		value_put_keyword(c->arena, map, "after", op_value(c->arena, earlier));
	named_error_add(c->arena, &c->errors[error], map);
}

/* ---- probes ---------------------------------------------------------------------------------- */

static void
note_request(struct cache *c, const struct op *op)
{
	size_t count = c->nodes.count, number = value_table_add(&c->nodes, op->value);
	struct sender *sender;

	ARRAY_GROW(c->senders, number, c->sender_capacity);
	sender = &c->senders[number];
	if (number == count)
		*sender = (struct sender){0};
	if (++sender->count <= NOTICE_REQUESTS)
		sender->noticing = op->time;
	if (op->time - sender->noticing < NOTICE_NS)
		return;
	if (sender->probe != NULL && op->time - sender->probe->time < PROBE_GAP_NS)
		complain(c, EAGER_PROBE, sender->probe, op);
	sender->probe = op;
	c->probes++;
}

/* A node that was dead or paused has to notice the silence anew. */
static void
note_fault(struct cache *c, const struct op *op)
{
	bool all = strcmp(op->f, "disturb-service") == 0;

	if (strcmp(op->f, "unanswered") == 0) {
		if (op->value->type == VALUE_STRING && !c->disks_fail)
			note_request(c, op);
		return;
	}
	if (strcmp(op->f, "start-disk") == 0 || strcmp(op->f, "stop-disk") == 0)
		all = c->disks_fail = strcmp(op->f, "start-disk") == 0;
	for (size_t i = 0; i < c->nodes.count; i++) {
		const struct value *did = value_find(op->value, c->nodes.values[i]);

		if (all || value_is_keyword(did, "started") || value_is_keyword(did, "resumed"))
			c->senders[i] = (struct sender){0};
	}
}

/* ---- values ---------------------------------------------------------------------------------- */

/* Adds an operation to the block of a [key value]. */
static void
extend(struct cache *c, const struct value *value, const struct op *op, int64_t begin)
{
	size_t count = c->values.count, number = value_table_add(&c->values, value);
	struct block *block;

	ARRAY_GROW(c->blocks, number, c->block_capacity);
	block = &c->blocks[number];
	if (number == count)
		*block = (struct block){.key = value_table_add(&c->keys, value->items[0]),
		    .first_end = value->items[1]->type == VALUE_NIL ? INT64_MIN : INT64_MAX,
		    .last_begin = INT64_MIN};
	if (op->type == OP_OK && op->time < block->first_end) {
		block->first_end = op->time;
		block->first = op;
	}
	if (begin > block->last_begin) {
		block->last_begin = begin;
		block->last = op;
	}
}

/* Errors 0 and 13 and the program's own, like no answer at all, say nothing about the key. */
static bool
is_wrong(const struct op *op)
{
	return op_error_name(op) != NULL && !op_error_is(op, "temporarily-unavailable") &&
	       !op_error_is(op, ERROR_NAME_NOT_A_MEMBER) && !op_error_is(op, "timeout") && !op_error_is_like_crash(op);
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
note_op(struct cache *c, const struct op *op)
{
	const struct op *other = op->pair >= 0 ? &c->history->ops[op->pair] : op;
	bool is_put = strcmp(op->f, "put") == 0, known;

	if (!is_put && is_wrong(op))
		complain(c, WRONG_ERROR, NULL, op);
	if (is_put ? op->type != OP_INVOKE || other->type == OP_FAIL : op->type != OP_OK)
		return NULL;
	if (!value_is_sequence(op->value) || op->value->count != 2)
		return "the value of an operation is not [key value]";
	known = op->value->items[1]->type == VALUE_NIL || value_table_find(&c->values, op->value) != VALUE_TABLE_NONE;
	if (is_put && known)
		return "a put writes nil, or a value that was put before: each must write a new one";
	if (is_put)
		extend(c, op->value, other, op->time);
	else if (known)
		extend(c, op->value, op, other->time - AGE_NS);
	else
		complain(c, INVENTED_VALUE, NULL, op);
	return NULL;
}

static int
by_key_and_end(const void *a, const void *b)
{
	const struct block *x = a, *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->first_end != y->first_end)
		return x->first_end < y->first_end ? -1 : 1;
	return (x->last > y->last) - (x->last < y->last);
}

/* Looks among the key's blocks before this one for one that both precedes and follows it. */
static void
judge_block(struct cache *c, struct block *first, struct block *block)
{
	const struct block *old;
	size_t i;

	block->latest = block > first && block[-1].latest->last_begin >= block->last_begin ? block[-1].latest : block;
	BISECT(i, 0, (size_t)(block - first), first[i].first_end >= block->last_begin);
	if (i > 0 && (old = first[i - 1].latest)->last_begin > block->first_end)
		complain(c, old->first_end == INT64_MIN ? HIDDEN_KEY : STALE_VALUE, block->first, old->last);
}

/* A put that another one may have replaced at once need not reach the store. */
static void
judge_store(struct cache *c, const struct op *stored)
{
	struct last_put {
		const struct op *asked;
		int64_t others_end; /* the place in the history where all earlier puts had ended */
		int64_t end;
	} *last = arena_zero(c->arena, (c->keys.count + 1) * sizeof(*last));
	const struct op *ops = c->history->ops;
	struct value_table numbers = {0};

	if (!value_is_sequence(stored->value))
		return;
	for (const struct op *op = ops; op < stored; op++) {
		enum op_type outcome = op->pair >= 0 ? ops[op->pair].type : OP_INFO;
		struct last_put *put;

		if (!op_is_client(op) || op->type != OP_INVOKE || outcome == OP_FAIL || strcmp(op->f, "put") != 0)
			continue;
		put = &last[value_table_find(&c->keys, op->value->items[0])];
		put->others_end = put->end > put->others_end ? put->end : put->others_end;
		put->end = outcome == OP_OK ? op->pair : INT64_MAX;
		put->asked = op;
	}
	for (size_t i = 0; i < stored->value->count; i++)
		value_table_add(&numbers, stored->value->items[i]);
	for (const struct last_put *put = last; put < last + c->keys.count; put++) {
		const struct value *value;

		if (put->asked == NULL)
			continue;
		value = put->asked->value->items[1];
		if (value->type == VALUE_INT && value->integer >= 0 && put->end != INT64_MAX &&
		    put->others_end <= put->asked - ops && value_table_find(&numbers, value) == VALUE_TABLE_NONE)
			named_error_tell(c->arena, &c->errors[UNSTORED], NULL, &ops[put->end],
			    "The put of %lld was the last one of key %s. No value that lin-kv accepted contains these "
			    "digits.",
			    (long long)value->integer, check_text(c->arena, put->asked->value->items[0]));
	}
	value_table_free(&numbers);
}

static const struct value *
judge(struct cache *c)
{
	struct value *result = value_collection(c->arena, VALUE_MAP);
	const char *fault = c->history->fault;

	for (size_t i = 0; i < c->history->count && fault == NULL; i++) {
		const struct op *op = &c->history->ops[i];

		if (op->time < 0)
			fault = "an operation has no time";
		else if (op_is_client(op))
			fault = note_op(c, op);
		else if (strcmp(op->f, "stored") == 0)
			judge_store(c, op);
		else
			note_fault(c, op);
	}
	if (fault != NULL)
		return check_failed(c->arena, "%s", fault);
	if (c->values.count > 0)
		qsort(c->blocks, c->values.count, sizeof(*c->blocks), by_key_and_end);
	for (size_t i = 0, first = 0; i < c->values.count; i++) {
		if (c->blocks[i].key != c->blocks[first].key)
			first = i;
		judge_block(c, &c->blocks[first], &c->blocks[i]);
	}
	named_errors_put(c->arena, result, c->errors, ERRORS, NULL);
	value_put_int(c->arena, result, "probe-count", c->probes);
	return result;
}

const struct value *
check_cache(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct cache c = {
	    .arena = arena,
	    .history = history,
	    .errors = {[STALE_VALUE] = {.name = "stale-value"},
		[HIDDEN_KEY] = {.name = "hidden-key"},
		[INVENTED_VALUE] = {.name = "invented-value"},
		[WRONG_ERROR] = {.name = "wrong-error"},
		[EAGER_PROBE] = {.name = "eager-probe"},
		[UNSTORED] = {.name = "unstored-value"},
		[REFUSED] = {.name = ALWAYS_REFUSED_ERROR}},
	};
	const struct value *result;

	always_refused_judge(arena, history, options, NULL, &c.errors[REFUSED]);
	result = judge(&c);
	value_table_free(&c.keys);
	value_table_free(&c.values);
	value_table_free(&c.nodes);
	free(c.blocks);
	free(c.senders);
	return result;
}
