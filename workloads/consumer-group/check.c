/*
 * Checks the output of a consumer group. The fetches of a partition must show one log, which only grows. Each result in
 * it must belong to a record. The consistency model says how many results a record may have. An example that is wrong,
 * unless the model is at-least-once:
 *
 *	produce [0 "r1"]  ok
 *	fetch [0 0]       ok, [0 0 ["R1" "R1"]]
 *
 * Results come later than their records, and a group may have much to catch up with. So a result is missing only if its
 * log has stood still without it for a whole settling time without faults (fault_free.h).
 */
#include <stdlib.h>

#include "array.h"
#include "consumer_group.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/check/named_errors.h"
#include "harness/value/bisect.h"
#include "harness/value/value_table.h"

#define NOWHERE (-1)

struct record {
	const struct op *begin, *end; /* of its produce; `end` may be NULL */
	int64_t offset;               /* the first one with its result, or NOWHERE ... */
	const struct op *fetch;       /* ... and the fetch that has shown it there */
	bool is_repeated;
};

/* One offset of an output log, and the first fetch that has shown it. */
struct entry {
	int64_t offset;
	const struct value *result;
	const struct op *fetch;
};

/* An operation that shows an error. For a fetch, the offset says which part of its answer does. */
struct witness {
	const struct op *op;
	int64_t offset;
};

struct partition {
	struct value_table results, offsets; /* they number the records and the entries */
	struct record *records;
	struct entry *entries;
	struct witness *standstills; /* empty fetches at the end of a log that had stood still, as they began */
	size_t record_capacity, entry_capacity, standstill_count, standstill_capacity;
	int64_t length;           /* what the fetches so far have shown ... */
	const struct op *longest; /* ... and the first one that has; NULL while the length is 0 */
	int64_t known;            /* in the end: the fetches have shown all offsets below this one */
};

/* The gravest comes first. */
enum { INVENTED, CHANGED, SHRUNK, REPEATED, MISSING, REORDERED, LATE, REFUSED, ERRORS };

struct checker {
	struct arena *arena;
	const struct history *history;
	const struct check_options *options;
	struct fault_free fault_free;
	struct partition partitions[GROUP_PARTITIONS];
	int64_t acknowledged, with_result, repeated, lost, pending; /* counts of records */
	bool awaits_result;                                         /* a pending record must have one */
	struct named_error errors[ERRORS];
};

bool
group_forbids_repeats(const struct check_options *options)
{
	return !check_has_model(options, "at-least-once");
}

bool
group_forbids_losses(const struct check_options *options)
{
	return !check_has_model(options, "at-most-once");
}

static const struct op *
begin_of(const struct checker *c, const struct op *end)
{
	return op_partner(c->history, end);
}

static bool
is_acknowledged(const struct record *record)
{
	return record->end != NULL && record->end->type == OP_OK;
}

/* Counts an error about a result. The witnesses end with a NULL operation. */
static void
add_error(struct checker *c, int error, const struct value *result, const struct witness *witnesses)
{
	struct value *example, *ops, *offsets;

	if (c->errors[error].count >= NAMED_ERRORS_SHOWN) {
		c->errors[error].count++;
		return;
	}
	example = value_collection(c->arena, VALUE_MAP);
	ops = value_collection(c->arena, VALUE_VECTOR);
	offsets = value_collection(c->arena, VALUE_VECTOR);
	for (const struct witness *witness = witnesses; witness->op != NULL; witness++) {
		value_push(c->arena, ops, op_value(c->arena, witness->op));
		value_push(c->arena, offsets,
		    strcmp(witness->op->f, "fetch") == 0 ? value_int(c->arena, witness->offset) : &value_nil);
	}
	value_put_keyword(c->arena, example, "result", result);
	value_put_keyword(c->arena, example, "ops", ops);
	value_put_keyword(c->arena, example, "offsets", offsets);
	named_error_add(c->arena, &c->errors[error], example);
}

#define COMPLAIN(c, error, result, ...) add_error(c, error, result, (const struct witness[]){__VA_ARGS__, {NULL, 0}})

/* ---- from the history to records and logs ---------------------------------------------- */

/* Returns false if the partition has such a record already. */
static bool
note_produce(struct checker *c, const struct op *op, const struct group_op *produce)
{
	struct partition *p = &c->partitions[produce->partition];
	const size_t number = p->results.count;

	if (value_table_add(&p->results, group_result_of(c->arena, produce->record)) != number)
		return false;
	ARRAY_GROW(p->records, number, p->record_capacity);
	p->records[number] = (struct record){.begin = op, .end = op_partner(c->history, op), .offset = NOWHERE};
	return true;
}

/* Returns the record of a result, among those so far, or NULL. */
static struct record *
record_of(const struct partition *p, const struct value *result)
{
	const size_t number = value_table_find(&p->results, result);

	return number != VALUE_TABLE_NONE ? &p->records[number] : NULL;
}

static void
note_entry(struct checker *c, struct partition *p, struct entry entry)
{
	const struct witness witness = {entry.fetch, entry.offset};
	const size_t number =
	    value_table_find(&p->offsets, &(struct value){.type = VALUE_INT, .integer = entry.offset});
	const struct record *record;

	if (number != VALUE_TABLE_NONE) {
		if (!value_equal(p->entries[number].result, entry.result))
			COMPLAIN(c, CHANGED, entry.result, {p->entries[number].fetch, entry.offset}, witness);
		return;
	}
	ARRAY_GROW(p->entries, p->offsets.count, p->entry_capacity);
	p->entries[value_table_add(&p->offsets, value_int(c->arena, entry.offset))] = entry;
	record = record_of(p, entry.result);
	if (record == NULL)
		COMPLAIN(c, INVENTED, entry.result, witness);
	else if (record->end != NULL && record->end->type == OP_FAIL)
		COMPLAIN(c, INVENTED, entry.result, {record->end, 0}, witness);
}

/* An empty answer must not take back what others had shown when the fetch began. */
static void
note_fetch_begins(struct checker *c, const struct op *op, const struct group_op *fetch)
{
	const struct partition *p = &c->partitions[fetch->partition];
	const struct op *end = op_partner(c->history, op);
	struct group_op answer;

	if (end != NULL && end->type == OP_OK && group_op_decode(end, &answer) && !answer.is_produce &&
	    answer.results->count == 0 && fetch->offset < p->length)
		COMPLAIN(c, SHRUNK, &value_nil, {p->longest, p->length - 1}, {end, fetch->offset});
}

/* A scheduler that hides its faults from the history has stopped by the final phase. */
static bool
has_stood_still(const struct checker *c, const struct partition *p, const struct op *begin)
{
	struct fault_free fault_free = c->fault_free;

	if (begin->final && c->options->is_never_fault_free)
		fault_free.lasting = 0;
	return fault_free_has_recovered(&fault_free, begin->time) &&
	       (p->longest == NULL || fault_free_has_spread(&fault_free, p->longest, begin));
}

static void
note_standstill(struct checker *c, struct partition *p, const struct op *end)
{
	const struct op *begin = begin_of(c, end);

	if (!has_stood_still(c, p, begin))
		return;
	if (p->standstill_count > 0 && begin_of(c, p->standstills[p->standstill_count - 1].op)->time > begin->time)
		return;
	ARRAY_GROW(p->standstills, p->standstill_count, p->standstill_capacity);
	p->standstills[p->standstill_count++] = (struct witness){end, p->length};
}

static void
note_fetch_ends(struct checker *c, const struct op *op, const struct group_op *fetch)
{
	struct partition *p = &c->partitions[fetch->partition];
	const int64_t count = (int64_t)fetch->results->count;

	for (int64_t i = 0; i < count; i++)
		note_entry(c, p,
		    (struct entry){
			.offset = fetch->offset + i, .result = value_at(fetch->results, (size_t)i), .fetch = op});
	if (count == 0 && fetch->offset == p->length)
		note_standstill(c, p, op);
	if (count > 0 && fetch->offset + count > p->length) {
		p->length = fetch->offset + count;
		p->longest = op;
	}
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
note_history(struct checker *c)
{
	if (c->history->fault != NULL)
		return c->history->fault;
	for (size_t i = 0; i < c->history->count; i++) {
		const struct op *op = &c->history->ops[i];
		struct group_op decoded;

		fault_free_note(&c->fault_free, op);
		if (!op_is_client(op) || (op->type != OP_INVOKE && op->type != OP_OK))
			continue;
		if (!group_op_decode(op, &decoded))
			return "an operation is neither a produce of [partition \"record\"], nor a fetch of [partition "
			       "offset] that returns [partition offset [result ...]], with a partition from 0 to 3";
		if (op->type == OP_OK && op->pair < 0)
			return "an operation has no invocation";
		if (decoded.is_produce && op->type == OP_INVOKE && !note_produce(c, op, &decoded))
			return "two records of a partition have the same result, so produce different ones";
		if (!decoded.is_produce && op->type == OP_INVOKE)
			note_fetch_begins(c, op, &decoded);
		if (!decoded.is_produce && op->type == OP_OK)
			note_fetch_ends(c, op, &decoded);
	}
	return NULL;
}

/* ---- the results of each record -------------------------------------------------------- */

static int
compare_entries(const void *left, const void *right)
{
	const struct entry *a = left, *b = right;

	return (a->offset > b->offset) - (a->offset < b->offset);
}

static struct witness
first_result(const struct record *record)
{
	return (struct witness){record->fetch, record->offset};
}

/* `newest` was produced last of the records with earlier results. Under at-most-once a result may come late. */
static void
judge_order(struct checker *c, const struct record *newest, const struct record *record, const struct value *result)
{
	if (group_forbids_losses(c->options) && newest != NULL && is_acknowledged(record) &&
	    record->end < newest->begin)
		COMPLAIN(c, REORDERED, result, {record->end, 0}, {newest->end != NULL ? newest->end : newest->begin, 0},
		    first_result(newest), first_result(record));
}

/* Goes through a log in order. Behind an offset that nobody has fetched, a result may not be the record's first. */
static void
judge_log(struct checker *c, struct partition *p)
{
	const struct record *newest = NULL;

	if (p->offsets.count > 0)
		qsort(p->entries, p->offsets.count, sizeof(*p->entries), compare_entries);
	for (size_t i = 0; i < p->offsets.count; i++) {
		const struct entry *entry = &p->entries[i];
		struct record *record = record_of(p, entry->result);

		p->known += entry->offset == p->known;
		if (record == NULL)
			continue;
		if (record->offset != NOWHERE) {
			c->repeated += !record->is_repeated;
			record->is_repeated = true;
			if (group_forbids_repeats(c->options))
				COMPLAIN(
				    c, REPEATED, entry->result, first_result(record), {entry->fetch, entry->offset});
			continue;
		}
		c->with_result++;
		record->offset = entry->offset;
		record->fetch = entry->fetch;
		if (entry->offset < p->known)
			judge_order(c, newest, record, entry->result);
		if (newest == NULL || record->begin > newest->begin)
			newest = record;
	}
}

/* Returns the first standstill a settling time after an acknowledgement, or NULL. All before it must be known. */
static const struct witness *
standstill_after(const struct checker *c, const struct partition *p, const struct op *acknowledgement)
{
	size_t i;

	if (acknowledgement->time < 0)
		return NULL;
	BISECT(i, 0, p->standstill_count,
	    begin_of(c, p->standstills[i].op)->time - acknowledgement->time >= c->fault_free.settle_ns);
	return i < p->standstill_count && p->standstills[i].offset <= p->known ? &p->standstills[i] : NULL;
}

/* Under at-most-once only a fault may lose a record. So one that comes well after the last fault needs its result. */
static void
judge_record(struct checker *c, const struct partition *p, const struct record *record, const struct value *result)
{
	const bool is_owed =
	    group_forbids_losses(c->options) || fault_free_has_recovered(&c->fault_free, record->begin->time);
	const struct witness *standstill = standstill_after(c, p, record->end);

	c->acknowledged++;
	if (record->offset == NOWHERE) {
		c->lost += standstill != NULL;
		c->pending += standstill == NULL;
		c->awaits_result |= standstill == NULL && is_owed;
	}
	if (!is_owed || standstill == NULL)
		return;
	if (record->offset == NOWHERE)
		COMPLAIN(c, MISSING, result, {record->end, 0}, *standstill);
	else if (record->offset >= standstill->offset)
		COMPLAIN(c, LATE, result, {record->end, 0}, *standstill, first_result(record));
}

/* ---- the result ------------------------------------------------------------------------ */

static const char *
why_unproven(const struct checker *c)
{
	if (!final_reads_answered(c->arena, c->history))
		return "a node did not answer its final requests";
	if (c->awaits_result)
		return "no fetch shows the result of an acknowledged record, and none is late enough to show its loss";
	if (c->acknowledged > 0 && c->with_result == 0)
		return "no fetch shows any result";
	return NULL;
}

static const struct value *
judge(struct checker *c)
{
	struct value *result = value_collection(c->arena, VALUE_MAP);

	for (struct partition *p = c->partitions; p < c->partitions + GROUP_PARTITIONS; p++) {
		judge_log(c, p);
		for (size_t i = 0; i < p->results.count; i++)
			if (is_acknowledged(&p->records[i]))
				judge_record(c, p, &p->records[i], p->results.values[i]);
	}
	always_refused_judge(c->arena, c->history, c->options, NULL, &c->errors[REFUSED]);
	named_errors_put(c->arena, result, c->errors, ERRORS, why_unproven(c));
	value_put_int(c->arena, result, "acknowledged-count", c->acknowledged);
	value_put_int(c->arena, result, "missing-count", c->lost);
	value_put_int(c->arena, result, "pending-count", c->pending);
	value_put_int(c->arena, result, "repeated-count", c->repeated);
	return result;
}

const struct value *
check_consumer_group(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct checker c = {
	    .arena = arena,
	    .history = history,
	    .options = options,
	    .fault_free = fault_free_begin(options),
	    .errors = {[INVENTED] = {.name = "invented-result"},
		[CHANGED] = {.name = "changed-result"},
		[SHRUNK] = {.name = "shrunken-log"},
		[REPEATED] = {.name = "repeated-result"},
		[MISSING] = {.name = "missing-result"},
		[REORDERED] = {.name = "reordered-results"},
		[LATE] = {.name = "late-result"},
		[REFUSED] = {.name = ALWAYS_REFUSED_ERROR}},
	};
	const char *error = note_history(&c);
	const struct value *result = error != NULL ? check_failed(arena, "%s", error) : judge(&c);

	for (struct partition *p = c.partitions; p < c.partitions + GROUP_PARTITIONS; p++) {
		value_table_free(&p->results);
		value_table_free(&p->offsets);
		free(p->records);
		free(p->entries);
		free(p->standstills);
	}
	return result;
}
