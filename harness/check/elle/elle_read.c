/* Reads transactions from a history. Keys and versions get numbers, and all micro-operations go into one array. */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "elle_internal.h"
#include "harness/value/value_table.h"

#define SLOTS_FIRST 1024
#define NEIGHBOURS  64
#define LASTS       256
#define AHEAD       ((size_t)16) /* operations */
#define RECENTS     512

/* What elle_read() needs to number keys and versions, and to let arrays grow. */
struct elle_reader {
	struct value_table keys;
	uint32_t *slots; /* a hash table of versions: number + 1; 0: free */
	size_t slot_count;
	/* By key: the list that was read last, and where its versions are. The next one mostly begins alike. */
	struct last_list {
		const struct value *list;
		uint32_t key, first;
	} lasts[LASTS];
	/* By address: a history shares equal values, so that most micro-operations were read just before. */
	struct recent_mop {
		const struct value *value;
		struct elle_mop mop;
	} recents[RECENTS];
	size_t mop_capacity, element_capacity, version_capacity;
};

/* ---- versions ------------------------------------------------------------------------ */

/* Puts neighbouring integers of a key into neighbouring slots, since that is how lists have them. */
static uint64_t
version_hash(uint32_t key, const struct value *value)
{
	uint64_t number = value->type == VALUE_INT ? (uint64_t)value->integer : value_hash(value);
	uint64_t hash = (number / NEIGHBOURS ^ (uint64_t)key << 32) * UINT64_C(0x9e3779b97f4a7c15);

	return (hash ^ hash >> 29) + number % NEIGHBOURS;
}

static bool
same_value(const struct value *a, const struct value *b)
{
	if (a->type == VALUE_INT && b->type == VALUE_INT)
		return a->integer == b->integer;
	return value_equal(a, b);
}

/* The slot of a version, or the free one where it belongs. */
static uint32_t *
find_slot(const struct elle *elle, uint32_t key, const struct value *value)
{
	const struct elle_reader *reader = elle->reader;
	size_t mask = reader->slot_count - 1, i = version_hash(key, value) & mask;
	uint32_t number;

	while ((number = reader->slots[i]) != 0) {
		if (elle->version_keys[number - 1] == key && same_value(elle->version_values[number - 1], value))
			break;
		i = (i + NEIGHBOURS + 1) & mask; /* the next slots have the neighbours of the version that is here */
	}
	return &reader->slots[i];
}

static void
grow_versions(struct elle *elle)
{
	struct elle_reader *reader = elle->reader;

	/* Most histories have fewer versions than operations, so the table is made only once. */
	do
		reader->slot_count = reader->slot_count > 0 ? reader->slot_count * 2 : SLOTS_FIRST;
	while (reader->slot_count / 2 < elle->history->count);
	reader->version_capacity = reader->slot_count / 2;
	elle->version_keys = memory_resize(elle->version_keys, reader->version_capacity, sizeof(*elle->version_keys));
	elle->version_values =
	    memory_resize(elle->version_values, reader->version_capacity, sizeof(*elle->version_values));
	free(reader->slots);
	reader->slots = memory_zero(reader->slot_count * sizeof(*reader->slots));
	for (uint32_t v = 0; v < elle->version_count; v++)
		*find_slot(elle, elle->version_keys[v], elle->version_values[v]) = v + 1;
}

/* The number of a version. A new one gets the next number. */
static uint32_t
add_version(struct elle *elle, uint32_t key, const struct value *value)
{
	uint32_t *slot;

	if (elle->version_count == elle->reader->version_capacity)
		grow_versions(elle);
	slot = find_slot(elle, key, value);
	if (*slot != 0)
		return *slot - 1;
	elle->version_keys[elle->version_count] = key;
	elle->version_values[elle->version_count] = value;
	*slot = ++elle->version_count;
	return *slot - 1;
}

/* ---- micro-operations ------------------------------------------------------------------ */

static const struct value *
item(const struct value *sequence, size_t i)
{
	return i < sequence->count ? sequence->items[i] : &value_nil;
}

static void
add_element(struct elle *elle, struct elle_mop *mop, const struct value *value)
{
	ARRAY_GROW(elle->elements, elle->element_count, elle->reader->element_capacity);
	elle->elements[elle->element_count++] = add_version(elle, mop->key, value);
	mop->count++;
}

static void
add_list(struct elle *elle, struct elle_mop *mop, const struct value *list)
{
	struct last_list *last = &elle->reader->lasts[mop->key % LASTS];
	size_t known = last->list != NULL && last->key == mop->key ? last->list->count : 0, same = 0;

	while (same < known && same < list->count && list->items[same] == last->list->items[same])
		same++;
	mop->count = (uint32_t)same;
	if (same > 0 && same == list->count) {
		mop->first = last->first;
		return;
	}
	/* These are in the array already, so twice its size has room for them. */
	ARRAY_GROW(elle->elements, elle->element_count + same, elle->reader->element_capacity);
	memcpy(elle->elements + elle->element_count, elle->elements + last->first, same * sizeof(*elle->elements));
	elle->element_count += (uint32_t)same;
	for (size_t i = same; i < list->count; i++)
		add_element(elle, mop, list->items[i]);
	*last = (struct last_list){list, mop->key, mop->first};
}

/* Reads the versions that a micro-operation wrote or read. */
static bool
read_versions(struct elle *elle, struct elle_mop *mop, const struct value *value)
{
	mop->nil = !mop->write && value->type == VALUE_NIL;
	if (mop->nil)
		return true;
	if (mop->write || !elle->workload->lists) {
		add_element(elle, mop, value);
		return true;
	}
	if (value->type != VALUE_VECTOR)
		return elle_fail(elle, "a read returned something that is not a list");
	add_list(elle, mop, value);
	return true;
}

static bool
read_mop(struct elle *elle, const struct op *op, const struct value *value, struct elle_mop *mop)
{
	bool write;

	if (!value_is_sequence(value))
		return elle_fail(elle, "operation %lld has no transaction as its value", (long long)op->index);
	write = !value_is_keyword(item(value, 0), "r");
	if (write && !value_is_keyword(item(value, 0), elle->workload->write))
		return elle_fail(elle, "operation %lld contains something other than :r and :%s", (long long)op->index,
		    elle->workload->write);
	*mop = (struct elle_mop){
	    .key = (uint32_t)value_table_add(&elle->reader->keys, item(value, 1)),
	    .first = elle->element_count,
	    .write = write,
	};
	return read_versions(elle, mop, item(value, 2));
}

static bool
read_mops(struct elle *elle, const struct op *op, struct elle_mops *mops)
{
	*mops = (struct elle_mops){elle->mop_count, 0};
	if (!value_is_sequence(op->value))
		return elle_fail(elle, "operation %lld has no transaction as its value", (long long)op->index);
	for (size_t i = 0; i < op->value->count; i++) {
		const struct value *value = op->value->items[i];
		struct recent_mop *recent = &elle->reader->recents[(uintptr_t)value / 32 % RECENTS];

		if (recent->value != value && !read_mop(elle, op, value, &recent->mop))
			return false;
		recent->value = value;
		ARRAY_GROW(elle->mops, elle->mop_count, elle->reader->mop_capacity);
		elle->mops[elle->mop_count++] = recent->mop;
	}
	mops->count = elle->mop_count - mops->first;
	return true;
}

/* ---- transactions ------------------------------------------------------------------------ */

/* Before the call, txn_at[invoke] is where the micro-operations of the invocation begin. */
static void
add_txn(struct elle *elle, const struct op *op, uint32_t invoke, uint32_t complete, struct elle_mops done)
{
	struct elle_txn *txn = &elle->txns[elle->txn_count];

	*txn = (struct elle_txn){
	    .type = op->type, .process = op->process, .invoke = invoke, .complete = complete, .done = done};
	if (invoke != ELLE_NONE) {
		txn->asked =
		    (struct elle_mops){elle->txn_at[invoke], (uint32_t)elle->history->ops[invoke].value->count};
		elle->txn_at[invoke] = elle->txn_count;
	}
	if (complete != ELLE_NONE)
		elle->txn_at[complete] = elle->txn_count;
	elle->txn_count++;
}

/* A long history fits into no cache. The items of a value mostly lie just before it. */
__attribute__((always_inline)) static inline void
fetch_ahead(const struct elle *elle, size_t at)
{
	uintptr_t value = (uintptr_t)elle->history->ops[at + AHEAD].value;

	__builtin_prefetch(&elle->history->ops[at + 2 * AHEAD].value);
	__builtin_prefetch(&elle->history->ops[at + 2 * AHEAD].pair);
	for (uintptr_t before = 0; before <= 128; before += 64)
		__builtin_prefetch((const void *)(value - before));
}

/* Numbers the transactions that completed, in the order of their completions, and then the others. */
static bool
read_txns(struct elle *elle)
{
	const struct op *ops = elle->history->ops;
	uint32_t count = (uint32_t)elle->history->count, first_open = count;
	struct elle_mops mops;

	elle->txns = memory_alloc(count * sizeof(*elle->txns));
	elle->txn_at = elle_array(count, sizeof(*elle->txn_at));
	for (uint32_t i = 0; i < count; i++) {
		if (i + 2 * AHEAD < count)
			fetch_ahead(elle, i);
		if (!op_is_client(&ops[i]))
			continue;
		if (!read_mops(elle, &ops[i], &mops))
			return false;
		if (ops[i].type == OP_INVOKE)
			elle->txn_at[i] = mops.first;
		else
			add_txn(elle, &ops[i], ops[i].pair >= 0 ? (uint32_t)ops[i].pair : ELLE_NONE, i, mops);
		if (first_open == count && ops[i].pair < 0)
			first_open = i;
	}
	elle->completed = elle->txn_count;
	for (uint32_t i = first_open; i < count; i++)
		if (ops[i].pair < 0 && op_is_client(&ops[i]) && ops[i].type == OP_INVOKE)
			add_txn(elle, &ops[i], i, ELLE_NONE, (struct elle_mops){0});
	return true;
}

bool
elle_read(struct elle *elle)
{
	const struct history *history = elle->history;

	if (history->clash != NULL)
		elle_fail(elle, "%s", history->clash);
	/* An operation, a micro-operation, a key or an element needs the memory of a pointer, or more. */
	if (history->arena.used / sizeof(void *) >= ELLE_NONE)
		elle_fail(elle, "the history is too long");
	if (elle->error != NULL)
		return false;
	elle->reader = memory_zero(sizeof(*elle->reader));
	/* Makes room in any case, so that the elements of an empty list have an address. */
	ARRAY_GROW(elle->elements, elle->element_count, elle->reader->element_capacity);
	if (!read_txns(elle))
		return false;
	free(elle->reader->slots);
	elle->reader->slots = NULL;
	elle->keys = elle->reader->keys.values;
	elle->key_count = (uint32_t)elle->reader->keys.count;
	return true;
}

void *
elle_array(size_t count, size_t size)
{
	return memset(memory_alloc(count * size), 0xff, count * size);
}

void
elle_read_free(struct elle *elle)
{
	if (elle->reader != NULL) {
		value_table_free(&elle->reader->keys);
		free(elle->reader->slots);
		free(elle->reader);
	}
	free(elle->txns);
	free(elle->txn_at);
	free(elle->mops);
	free(elle->elements);
	free(elle->version_keys);
	free(elle->version_values);
}
