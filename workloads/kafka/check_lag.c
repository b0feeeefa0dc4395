/*
 * Finds out how old the data was that clients got. When a poll begins, the client knows the log up to
 * some offset. If there already was a message behind this offset, the lag is the time since that
 * message was there. The result is the longest lag.
 *
 * It is only a lower bound. A message surely exists from the moment when an operation completed that
 * named its offset or a higher one, but it may have existed before.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "harness/check/clojure_order.h"
#include "harness/value/bisect.h"
#include "kafka_check.h"

#define NANOS 1e9

/* All offsets up to `offset` existed at `time`. */
struct growth {
	int64_t offset, time;
};

/* How the log of a key grew. Offsets and times rise. */
struct grown {
	struct growth *items;
	size_t count, capacity;
};

/* The last offset that a client knows of a key; -1: none yet. */
struct position {
	size_t key;
	int64_t offset;
};

struct consumer {
	struct position *items; /* in the order of a Clojure map */
	size_t count, capacity;
};

struct lag {
	struct kafka *kafka;
	struct grown *grown;
	struct consumer *consumers;
	struct value_table processes;
	size_t consumer_capacity;
	struct position *offsets; /* for one operation, the highest offset of each key */
	size_t count, capacity;
	kafka_lag_fn *listener; /* may be NULL */
	void *arg;
	/* The longest lag so far. */
	bool any;
	int64_t worst_time, worst_process, worst;
	size_t worst_key;
};

/* ---- the offsets in an operation ------------------------------------------------------- */

static void
raise_polled(struct lag *lag, size_t op)
{
	struct kafka *kafka = lag->kafka;
	const struct kafka_span *span;
	int64_t highest;
	size_t i, j;

	for (i = 0; i < kafka->reads[op].count; i++) {
		span = &kafka->spans[kafka->reads[op].first + i];
		highest = -1;
		for (j = span->first; j < span->first + span->count; j++)
			if (kafka->pairs[j].offset > highest)
				highest = kafka->pairs[j].offset;
		ARRAY_GROW(lag->offsets, lag->count, lag->capacity);
		lag->offsets[lag->count++] = (struct position){span->key, highest};
	}
}

/* Raises the highest offset of a key. A transaction sends to few keys, so a search is fast enough. */
static void
raise(struct lag *lag, size_t key, int64_t offset)
{
	size_t i;

	for (i = 0; i < lag->count; i++) {
		if (lag->offsets[i].key != key)
			continue;
		if (lag->offsets[i].offset < offset)
			lag->offsets[i].offset = offset;
		return;
	}
	ARRAY_GROW(lag->offsets, lag->count, lag->capacity);
	lag->offsets[lag->count++] = (struct position){key, offset};
}

/*
 * From which micro-operation on the offsets of sends count. In Jepsen, a send without an offset makes
 * it forget the ones before.
 */
static size_t
sends_that_count(const struct value *mops)
{
	const struct value *mop;
	size_t i;

	for (i = mops->count; i > 0; i--) {
		mop = mops->items[i - 1];
		if (!value_is_keyword(mop->items[0], "send"))
			continue;
		if (mop->count < 3 || mop->items[2]->type != VALUE_VECTOR || mop->items[2]->count == 0 ||
		    mop->items[2]->items[0]->type != VALUE_INT)
			break;
	}
	return i;
}

static void
raise_sent(struct lag *lag, size_t position)
{
	const struct value *mops = lag->kafka->history->ops[position].value, *mop;
	int64_t offset;
	size_t i;

	for (i = sends_that_count(mops); i < mops->count; i++) {
		mop = mops->items[i];
		if (!value_is_keyword(mop->items[0], "send"))
			continue;
		offset = mop->items[2]->items[0]->integer;
		raise(lag, value_table_find(&lag->kafka->key_names, mop->items[1]), offset > 0 ? offset : 0);
	}
}

static void
gather_offsets(struct lag *lag, size_t op)
{
	lag->count = 0;
	raise_polled(lag, op);
	if (lag->kafka->sends[op].count > 0)
		raise_sent(lag, op);
}

/* ---- how logs grew ---------------------------------------------------------------------------- */

static void
grow(struct lag *lag, const struct position *known, int64_t time)
{
	struct grown *grown = &lag->grown[known->key];

	if (known->offset < 0 || (grown->count > 0 && grown->items[grown->count - 1].offset >= known->offset))
		return;
	ARRAY_GROW(grown->items, grown->count, grown->capacity);
	grown->items[grown->count++] = (struct growth){known->offset, time};
}

static void
grow_all(struct lag *lag)
{
	const struct history *history = lag->kafka->history;
	size_t i, j;

	for (i = 0; i < history->count; i++) {
		if (history->ops[i].type != OP_OK && history->ops[i].type != OP_INFO)
			continue;
		gather_offsets(lag, i);
		for (j = 0; j < lag->count; j++)
			grow(lag, &lag->offsets[j], history->ops[i].time);
	}
}

/* For how long, at `time`, there had been a message behind an offset. */
static int64_t
behind(const struct grown *grown, int64_t offset, int64_t time)
{
	size_t i;
	int64_t late;

	BISECT(i, 0, grown->count, grown->items[i].offset > offset);
	if (i == grown->count || grown->items[i].time > time)
		return 0;
	return __builtin_sub_overflow(time, grown->items[i].time, &late) ? INT64_MAX : late;
}

/* ---- clients ------------------------------------------------------------------------------------ */

static struct consumer *
consumer_of(struct lag *lag, const struct op *op)
{
	size_t known = lag->processes.count, number;

	number = value_table_add(&lag->processes, value_int(&lag->kafka->scratch, op->process));
	if (number == known) {
		ARRAY_GROW(lag->consumers, number, lag->consumer_capacity);
		lag->consumers[number] = (struct consumer){0};
	}
	return &lag->consumers[number];
}

/* Marks each key of a consumer with its number among the consumer's keys, or removes the marks. */
static void
mark_keys(struct lag *lag, const struct consumer *consumer, bool marked)
{
	size_t i;

	for (i = 0; i < consumer->count; i++)
		lag->kafka->keys[consumer->items[i].key].mark = marked ? i : KAFKA_NONE;
}

static void
add_position(struct kafka *kafka, struct consumer *consumer, size_t key, int64_t offset)
{
	size_t *mark = &kafka->keys[key].mark;

	if (*mark != KAFKA_NONE) {
		assert(*mark < consumer->count);
		if (consumer->items[*mark].offset < offset)
			consumer->items[*mark].offset = offset;
		return;
	}
	ARRAY_GROW(consumer->items, consumer->count, consumer->capacity);
	*mark = consumer->count;
	consumer->items[consumer->count++] = (struct position){key, offset};
}

/* Sorts a consumer's keys. The order decides which of two equal lags is reported. */
static void
put_in_order(struct lag *lag, struct consumer *consumer)
{
	struct position *sorted;
	struct clojure_ranked *ranked;
	size_t i;

	if (consumer->count <= CLOJURE_SMALL_MAP)
		return;
	ranked = memory_alloc(consumer->count * sizeof(*ranked));
	sorted = memory_alloc(consumer->count * sizeof(*sorted));
	for (i = 0; i < consumer->count; i++)
		ranked[i] = (struct clojure_ranked){clojure_rank(lag->kafka->keys[consumer->items[i].key].name), i};
	clojure_sort(ranked, consumer->count);
	for (i = 0; i < consumer->count; i++)
		sorted[i] = consumer->items[ranked[i].item];
	memcpy(consumer->items, sorted, consumer->count * sizeof(*sorted));
	free(sorted);
	free(ranked);
}

/* Assigns new keys. A consumer keeps its offset in those that it already had. */
static void
assign(struct lag *lag, struct consumer *consumer, const struct value *names)
{
	struct consumer old = *consumer, assigned = {0};
	struct kafka *kafka = lag->kafka;
	size_t i;

	for (i = 0; i < names->count; i++)
		add_position(kafka, &assigned, value_table_find(&kafka->key_names, names->items[i]), -1);
	for (i = 0; i < old.count; i++)
		if (kafka->keys[old.items[i].key].mark != KAFKA_NONE)
			add_position(kafka, &assigned, old.items[i].key, old.items[i].offset);
	mark_keys(lag, &assigned, false);
	put_in_order(lag, &assigned);
	free(old.items);
	*consumer = assigned;
}

/* Moves a consumer forward by what it polled, and measures how late it was when it asked. */
static void
poll(struct lag *lag, struct consumer *consumer, size_t op)
{
	const struct op *completion = &lag->kafka->history->ops[op];
	int64_t time = lag->kafka->history->ops[completion->pair].time, late, longest = 0;
	size_t i, before = consumer->count;

	gather_offsets(lag, op);
	mark_keys(lag, consumer, true);
	for (i = 0; i < lag->count; i++)
		add_position(lag->kafka, consumer, lag->offsets[i].key, lag->offsets[i].offset);
	mark_keys(lag, consumer, false);
	if (consumer->count > before)
		put_in_order(lag, consumer);
	for (i = 0; i < consumer->count; i++) {
		late = behind(&lag->grown[consumer->items[i].key], consumer->items[i].offset, time);
		longest = late > longest ? late : longest;
		if (lag->any && late <= lag->worst)
			continue;
		lag->any = true;
		lag->worst = late;
		lag->worst_time = time;
		lag->worst_process = completion->process;
		lag->worst_key = consumer->items[i].key;
	}
	if (lag->listener != NULL && consumer->count > 0)
		lag->listener(lag->arg, completion, time, longest);
}

static void
follow(struct lag *lag, size_t position)
{
	const struct op *op = &lag->kafka->history->ops[position];

	if (op->type != OP_OK || !op_is_client(op))
		return;
	if (strcmp(op->f, "assign") == 0) {
		if (value_is_sequence(op->value) || op->value->type == VALUE_SET)
			assign(lag, consumer_of(lag, op), op->value);
	} else if (strcmp(op->f, "subscribe") == 0) {
		consumer_of(lag, op)->count = 0;
	} else if (strcmp(op->f, "poll") == 0 || strcmp(op->f, "txn") == 0) {
		poll(lag, consumer_of(lag, op), position);
	}
}

/* ---- the report ------------------------------------------------------------------------------------ */

static const struct value *
report(struct lag *lag)
{
	struct arena *arena = lag->kafka->arena;
	struct value *map = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, map, "time", value_real(arena, (double)lag->worst_time / NANOS));
	if (lag->any) {
		value_put_keyword(arena, map, "process", value_int(arena, lag->worst_process));
		value_put_keyword(arena, map, "key", lag->kafka->key_names.values[lag->worst_key]);
	}
	value_put_keyword(arena, map, "lag", value_real(arena, (double)lag->worst / NANOS));
	return map;
}

/* Goes through the history, and keeps only the longest lag. */
static void
measure(struct lag *lag)
{
	const struct kafka *kafka = lag->kafka;
	size_t i;

	lag->grown = memory_zero(kafka->key_names.count * sizeof(*lag->grown));
	grow_all(lag);
	for (i = 0; i < kafka->history->count; i++)
		follow(lag, i);
	for (i = 0; i < kafka->key_names.count; i++)
		free(lag->grown[i].items);
	for (i = 0; i < lag->processes.count; i++)
		free(lag->consumers[i].items);
	value_table_free(&lag->processes);
	free(lag->grown);
	free(lag->consumers);
	free(lag->offsets);
}

const struct value *
kafka_worst_lag(struct kafka *kafka)
{
	struct lag lag = {.kafka = kafka};

	measure(&lag);
	return report(&lag);
}

void
kafka_each_lag(struct kafka *kafka, kafka_lag_fn *listener, void *arg)
{
	measure(&(struct lag){.kafka = kafka, .listener = listener, .arg = arg});
}
