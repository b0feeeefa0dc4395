/*
 * Checks records and their secondary index. Each record must be a linearizable register that holds its attribute. A get
 * reads one record. A find reads every record, each at a moment of its own: those that it lists have the attribute, and
 * the others do not. An example that is wrong:
 *
 *	put ["k1" "red"]   ok
 *	put ["k1" "blue"]  ok
 *	find ["red" nil]   ok, ["red" ["k1"]]
 *
 * Under the model `eventual` a find reads only the records whose puts have had time to reach the index
 * (fault_free.h). It may list any other record or not, provided that some put has given it the attribute.
 */
#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/check/named_errors.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "secondary_index.h"

struct key {
	struct index_record record;
	struct value_table attributes; /* nil, and those of its puts so far */
	size_t puts_end;               /* the place in the history where all these have ended; SIZE_MAX: nowhere */
	const struct op *listed_by;    /* the last find that has listed it */
};

/* The keys that puts have given one attribute so far. A find of it says nothing new by leaving out any other. */
struct candidate {
	struct candidate *next;
	size_t key;
};

enum { INVENTED, WRONG_GET, MISSING, OUTDATED, CONTRADICTION, REPEATED, REFUSED, ERRORS };

struct checker {
	struct arena *arena;
	const struct history *history;
	bool is_eventual;
	struct fault_free fault_free;
	struct value_table key_numbers, attribute_numbers;
	struct key *keys;              /* by number */
	struct candidate **candidates; /* by the attribute's number */
	size_t key_capacity, attribute_capacity;
	int64_t finds;
	bool has_final_find;
	struct named_error errors[ERRORS];
};

static struct key *
key_of(struct checker *c, const struct value *name)
{
	const size_t known = c->key_numbers.count, number = value_table_add(&c->key_numbers, name);

	if (number == known) {
		ARRAY_GROW(c->keys, number, c->key_capacity);
		c->keys[number] = (struct key){0};
		value_table_add(&c->keys[number].attributes, &value_nil); /* as REGISTER_INITIAL */
	}
	return &c->keys[number];
}

static struct candidate **
candidates_of(struct checker *c, const struct value *attribute)
{
	const size_t known = c->attribute_numbers.count, number = value_table_add(&c->attribute_numbers, attribute);

	if (number == known) {
		ARRAY_GROW(c->candidates, number, c->attribute_capacity);
		c->candidates[number] = NULL;
	}
	return &c->candidates[number];
}

static bool
may_have(const struct key *key, const struct value *attribute)
{
	return value_table_find(&key->attributes, attribute) != VALUE_TABLE_NONE;
}

/* ---- from the history to records ------------------------------------------------------- */

static void
note_put(struct checker *c, const struct op *put)
{
	const struct op *end = op_partner(c->history, put);
	const struct value *attribute = put->value->items[1];
	struct key *key = key_of(c, put->value->items[0]);
	struct index_record *record = &key->record;

	if (end != NULL && end->type == OP_FAIL)
		return;
	if (!may_have(key, attribute)) {
		struct candidate **list = candidates_of(c, attribute), *added = arena_alloc(c->arena, sizeof(*added));

		*added = (struct candidate){.next = *list, .key = (size_t)(key - c->keys)};
		*list = added;
	}
	ARRAY_GROW(record->puts, record->put_count, record->put_capacity);
	record->puts[record->put_count++] = (struct register_op){
	    .from = REGISTER_ANY,
	    .to = (uint32_t)value_table_add(&key->attributes, attribute),
	    .invoked = (size_t)(put - c->history->ops),
	    .completed = end != NULL && end->type == OP_OK ? (size_t)put->pair : REGISTER_NEVER,
	};
	key->puts_end = end != NULL ? MAX(key->puts_end, (size_t)put->pair) : SIZE_MAX;
}

/* A get or a find has said whether the key has the attribute. */
static void
note_answer(const struct checker *c, const struct op *answer, struct key *key, const struct value *attribute, bool has)
{
	struct index_record *record = &key->record;
	const uint32_t number = (uint32_t)value_table_find(&key->attributes, attribute);

	ARRAY_GROW(record->answers, record->answer_count, record->answer_capacity);
	record->answers[record->answer_count++] = (struct register_op){
	    .from = number,
	    .to = has ? number : REGISTER_ANY,
	    .differs = !has,
	    .invoked = (size_t)answer->pair,
	    .completed = (size_t)(answer - c->history->ops),
	};
}

static void
tell_invented(struct checker *c, const struct op *answer, const struct value *name, const struct value *attribute)
{
	named_error_tell(c->arena, &c->errors[INVENTED], NULL, answer,
	    SENTENCE("index-not-yet-put kind key attribute",
		"A %s said that %s has the attribute %s. No such put can have happened by then."),
	    answer->f, check_text(c->arena, name), check_text(c->arena, attribute));
}

static void
note_get(struct checker *c, const struct op *get)
{
	const struct value *name = get->value->items[0], *attribute = get->value->items[1];
	struct key *key = key_of(c, name);

	if (may_have(key, attribute))
		note_answer(c, get, key, attribute, true);
	else
		tell_invented(c, get, name, attribute);
}

static bool
must_be_exact(const struct checker *c, const struct op *find, const struct key *key)
{
	const struct op *ops = c->history->ops;

	if (!c->is_eventual)
		return true;
	return key->puts_end < (size_t)find->pair &&
	       (find->final || fault_free_has_spread(&c->fault_free, &ops[key->puts_end], &ops[find->pair]));
}

static void
note_find(struct checker *c, const struct op *find)
{
	const struct value *attribute = find->value->items[0], *listed = find->value->items[1];

	c->finds++;
	c->has_final_find |= find->final;
	for (size_t i = 0; i < listed->count; i++) {
		const struct value *name = value_at(listed, i);
		struct key *key = key_of(c, name);

		if (!may_have(key, attribute))
			tell_invented(c, find, name, attribute);
		else if (key->listed_by == find)
			named_error_tell(c->arena, &c->errors[REPEATED], NULL, find,
			    "A find of %s lists %s more than once.", check_text(c->arena, attribute),
			    check_text(c->arena, name));
		key->listed_by = find;
	}
	for (const struct candidate *one = *candidates_of(c, attribute); one != NULL; one = one->next) {
		struct key *key = &c->keys[one->key];

		if (must_be_exact(c, find, key))
			note_answer(c, find, key, attribute, key->listed_by == find);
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
		const bool is_put = strcmp(op->f, "put") == 0;

		fault_free_note(&c->fault_free, op);
		if (!op_is_client(op) || op->type != (is_put ? OP_INVOKE : OP_OK))
			continue;
		if (!value_is_pair(op->value) || (!is_put && op->pair < 0))
			return "an operation has no invocation, or its value is not a pair";
		if (is_put)
			note_put(c, op);
		else if (strcmp(op->f, "get") == 0)
			note_get(c, op);
		else if (strcmp(op->f, "find") == 0 && value_is_sequence(op->value->items[1]))
			note_find(c, op);
		else
			return "an operation is neither a put, nor a get, nor a find with [attribute [key ...]]";
	}
	return NULL;
}

/* ---- a record that fits no order ------------------------------------------------------- */

static void
add_witness(const struct checker *c, struct value *list, const struct register_op *op)
{
	const struct op *begin = &c->history->ops[op->invoked], *end = op_partner(c->history, begin);

	value_push(c->arena, list, op_value(c->arena, end != NULL ? end : begin));
}

/* For one answer that is wrong by itself: the put that it should show, after the older one that it does show. */
static const struct value *
puts_before_answer(const struct checker *c, const struct index_record *record)
{
	const struct register_op *answer = record->answers;
	const struct register_op *shown = index_record_last_put(record, answer->invoked, answer->from);
	struct value *list = value_collection(c->arena, VALUE_VECTOR);

	if (shown != NULL && !answer->differs)
		add_witness(c, list, shown);
	add_witness(c, list, index_record_last_put(record, answer->invoked, REGISTER_ANY));
	return list;
}

/* For several answers: the puts that began before their end, and were not overwritten before their beginning. */
static const struct value *
puts_around_answers(const struct checker *c, const struct index_record *record)
{
	const size_t end = record->answers[record->answer_count - 1].completed;
	struct value *list = value_collection(c->arena, VALUE_VECTOR);
	const struct register_op *last;
	size_t begin = end;

	for (size_t i = 0; i < record->answer_count; i++)
		begin = MIN(begin, record->answers[i].invoked);
	last = index_record_last_put(record, begin, REGISTER_ANY);
	for (size_t i = 0; i < record->put_count && record->puts[i].invoked < end; i++)
		if (last == NULL || record->puts[i].completed > last->invoked)
			add_witness(c, list, &record->puts[i]);
	return list;
}

static int
error_of(const struct checker *c, const struct index_record *record)
{
	if (record->answer_count > 1)
		return CONTRADICTION;
	if (strcmp(c->history->ops[record->answers->completed].f, "get") == 0)
		return WRONG_GET;
	return record->answers->differs ? MISSING : OUTDATED;
}

static void
complain(struct checker *c, const struct value *name, const struct index_record *record)
{
	struct value *example = value_collection(c->arena, VALUE_MAP);
	struct value *answers = value_collection(c->arena, VALUE_VECTOR);
	const int error = error_of(c, record);

	for (size_t i = 0; i < record->answer_count; i++)
		add_witness(c, answers, &record->answers[i]);
	value_put_keyword(c->arena, example, "key", name);
	value_put_keyword(c->arena, example, "puts",
	    error == CONTRADICTION ? puts_around_answers(c, record) : puts_before_answer(c, record));
	value_put_keyword(c->arena, example, "ops", answers);
	if (c->is_eventual)
		value_put_keyword(c->arena, example, "eventual?", &value_true);
	named_error_add(c->arena, &c->errors[error], example);
}

/* ---- the result ------------------------------------------------------------------------ */

static const struct value *
judge(struct checker *c, const struct check_options *options)
{
	struct value *result = value_collection(c->arena, VALUE_MAP);
	struct budget budget = budget_of(options);
	const char *unproven = NULL;

	if (!final_reads_answered(c->arena, c->history))
		unproven = "a node did not answer its final gets and finds";
	else if (c->is_eventual && history_has_success(c->history, "put") && !c->has_final_find)
		unproven = "no final find shows whether the index has caught up";
	for (size_t i = 0; i < c->key_numbers.count; i++) {
		const enum verdict verdict = index_record_judge(&c->keys[i].record, &budget);

		if (verdict == VERDICT_INVALID)
			complain(c, c->key_numbers.values[i], &c->keys[i].record);
		else if (verdict == VERDICT_UNKNOWN)
			unproven = "the search for an order of a key's puts reached its limit: raise --search-budget";
	}
	always_refused_judge(c->arena, c->history, options, NULL, &c->errors[REFUSED]);
	named_errors_put(c->arena, result, c->errors, ERRORS, unproven);
	value_put_int(c->arena, result, "key-count", (int64_t)c->key_numbers.count);
	value_put_int(c->arena, result, "find-count", c->finds);
	return result;
}

const struct value *
check_index(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct checker c = {
	    .arena = arena,
	    .history = history,
	    .is_eventual = check_is_eventual(options),
	    .fault_free = fault_free_begin(options),
	    .errors = {[INVENTED] = {.name = "invented-read"},
		[WRONG_GET] = {.name = "outdated-record"},
		[MISSING] = {.name = "missing-entry"},
		[OUTDATED] = {.name = "outdated-entry"},
		[CONTRADICTION] = {.name = "contradicting-answers"},
		[REPEATED] = {.name = "repeated-entry"},
		[REFUSED] = {.name = ALWAYS_REFUSED_ERROR}},
	};
	const char *error = note_history(&c);
	const struct value *result = error != NULL ? check_failed(arena, "%s", error) : judge(&c, options);

	for (size_t i = 0; i < c.key_numbers.count; i++) {
		free(c.keys[i].record.puts);
		free(c.keys[i].record.answers);
		value_table_free(&c.keys[i].attributes);
	}
	free(c.keys);
	free(c.candidates);
	value_table_free(&c.key_numbers);
	value_table_free(&c.attribute_numbers);
	return result;
}
