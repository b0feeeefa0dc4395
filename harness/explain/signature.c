/*
 * Names the kinds of errors in a result. Some checkers have names for them. For the others the kind follows from the
 * result and the history.
 */
#include "signature.h"

#include <string.h>

#include "harness/check/check.h"
#include "harness/value/value_table.h"

const struct value *
signature_kinds(struct signature *signature, const struct explainer *explainer)
{
	signature->kinds = value_collection(signature->arena, VALUE_VECTOR);
	if (explainer->signature != NULL)
		explainer->signature(signature);
	signature_add_names(signature, NULL);
	return signature->kinds;
}

static bool
has_name(const struct value *names, const char *name)
{
	for (size_t i = 0; i < names->count; i++)
		if (value_is_keyword(names->items[i], name))
			return true;
	return false;
}

void
signature_add(struct signature *signature, const char *kind)
{
	if (!has_name(signature->kinds, kind))
		value_push(signature->arena, signature->kinds, value_keyword(signature->arena, kind));
}

const struct value *
signature_errors(const struct signature *signature, const char *key)
{
	const struct value *value = value_get(signature->result, key);

	if (value == NULL)
		return NULL;
	switch (value->type) {
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
	case VALUE_MAP:
		return value->count > 0 ? value : NULL;
	default:
		return NULL;
	}
}

/* ---- the checkers' own names ------------------------------------------------------- */

void
signature_add_names(struct signature *signature, const char *const *gravest)
{
	const struct value *names = signature_errors(signature, "anomaly-types");

	if (names == NULL)
		names = signature_errors(signature, "bad-error-types");
	if (names == NULL)
		return;
	for (const char *const *name = gravest; name != NULL && *name != NULL; name++)
		if (has_name(names, *name))
			signature_add(signature, *name);
	for (size_t i = 0; i < names->count; i++)
		if (names->items[i]->type == VALUE_KEYWORD)
			signature_add(signature, names->items[i]->text);
}

void
signature_of_txn(struct signature *signature)
{
	static const char *const gravest[] = {
	    "lost-update", "dirty-update", "incompatible-order", "duplicate-elements", "G1a", "G1b", "internal", NULL};

	signature_add_names(signature, gravest);
}

/* ---- errors at some nodes, or at all ----------------------------------------------- */

/* Whether any final read was right, and whether any was wrong. Each node has one final read. */
struct reads {
	bool right, wrong;
};

/* Adds "lost-at-some", "lost-at-all", or just "lost" if there was no final read. */
static void
add_extent(struct signature *signature, const char *kind, struct reads reads)
{
	const char *extent = "";

	if (reads.right)
		extent = "-at-some";
	else if (reads.wrong)
		extent = "-at-all";
	signature_add(signature, arena_printf(signature->arena, "%s%s", kind, extent));
}

/* ---- sets: acknowledged elements that final reads lack ------------------------------ */

/* Notes for each lost element whether this read has it. */
static void
note_read(struct reads *reads, const struct value *lost, const struct value *read)
{
	struct value_table has = {0};

	for (size_t i = 0; i < read->count; i++)
		value_table_add(&has, value_at(read, i));
	for (size_t i = 0; i < lost->count; i++) {
		if (value_table_find(&has, lost->items[i]) != VALUE_TABLE_NONE)
			reads[i].right = true;
		else
			reads[i].wrong = true;
	}
	value_table_free(&has);
}

static void
add_lost(struct signature *signature, const struct value *lost)
{
	struct reads *reads = arena_zero(signature->arena, lost->count * sizeof(*reads));

	for (size_t i = signature->final_from; i < signature->history->count; i++) {
		const struct op *op = &signature->history->ops[i];

		if (op->type == OP_OK && strcmp(op->f, "read") == 0)
			note_read(reads, lost, op->value);
	}
	for (size_t i = 0; i < lost->count; i++)
		add_extent(signature, "lost", reads[i]);
}

/* Jepsen overlooks a value that is only left behind. That has a word of its own, so a loss does not shrink to it. */
void
signature_of_set(struct signature *signature)
{
	const struct value *lost = signature_errors(signature, "lost");
	const struct value *behind = signature_errors(signature, "eddy/left-behind");

	if (lost != NULL) {
		add_lost(signature, lost);
	} else if (behind != NULL) {
		add_lost(signature, behind);
		signature_add(signature, "left-behind");
	} else if (signature_errors(signature, "eddy/duplicated") != NULL) {
		signature_add(signature, "duplicated");
	}
}

/* ---- counters: impossible sums ------------------------------------------------------- */

/*
 * Sets `right` if the sum is in one of the acceptable ranges, which are in ascending order. Returns -1 if it is below
 * all of them, 1 if it is above, and otherwise 0.
 */
static int
side_of(const struct value *ranges, int64_t sum, bool *right)
{
	*right = false;
	for (size_t i = 0; i < ranges->count; i++)
		*right |= sum >= ranges->items[i]->items[0]->integer && sum <= ranges->items[i]->items[1]->integer;
	if (sum < ranges->items[0]->items[0]->integer)
		return -1;
	return sum > ranges->items[ranges->count - 1]->items[1]->integer;
}

static void
add_sums(struct signature *signature, const struct value *sums, const struct value *ranges)
{
	static const char *const kinds[] = {"below", "between", "above"};
	bool found[3] = {false}, right;
	struct reads reads = {.wrong = true};

	for (size_t i = 0; i < sums->count; i++) {
		int side = side_of(ranges, sums->items[i]->integer, &right);

		if (right)
			reads.right = true;
		else
			found[side + 1] = true;
	}
	for (int i = 0; i < 3; i++)
		if (found[i])
			add_extent(signature, kinds[i], reads);
}

void
signature_of_counter(struct signature *signature)
{
	const struct value *ranges = signature_errors(signature, "acceptable");

	if (signature_errors(signature, "errors") != NULL && ranges != NULL)
		add_sums(signature, signature_errors(signature, "final-reads"), ranges);
}

/* ---- registers: reads and cas that do not fit any order ------------------------------- */

/* Returns whether the operation would set the key's register to this value. */
static bool
writes(const struct op *op, const struct value *key, const struct value *written)
{
	const struct value *value;

	if (op->type != OP_INVOKE || !op_is_client(op) || !value_equal(op->value->items[0], key))
		return false;
	value = op->value->items[1];
	return (strcmp(op->f, "write") == 0 && value_equal(value, written)) ||
	       (strcmp(op->f, "cas") == 0 && value_equal(value->items[1], written));
}

/*
 * Returns whether a later read, from this index of the history on, returned a value that the register can have had at
 * the time of the error, as the checker's `configs` say.
 */
static bool
is_read_later(const struct history *history, size_t from, const struct value *key, const struct value *configs)
{
	for (size_t i = from; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op->type != OP_OK || !op_is_client(op) || strcmp(op->f, "read") != 0 ||
		    !value_equal(op->value->items[0], key))
			continue;
		for (size_t k = 0; k < configs->count; k++)
			if (value_equal(value_get(value_get(configs->items[k], "model")->items[0], "value"),
				op->value->items[1]))
				return true;
	}
	return false;
}

/* Names the kind of error in the linearizability result of one key. */
static const char *
misfit(const struct history *history, const struct value *key, const struct value *result)
{
	const struct value *op = value_get(result, "op"), *value = value_get(op, "value");
	size_t end = (size_t)value_get(op, "index")->integer;
	bool refused = false, written = value->type == VALUE_NIL; /* a register begins with nil */

	if (value_is_keyword(value_get(op, "type"), "fail"))
		return "false-error";
	if (!value_is_keyword(value_get(op, "f"), "read"))
		return "cas-of-another-value";
	for (size_t i = 0; i < end; i++) {
		const struct op *other = &history->ops[i];

		if (!writes(other, key, value))
			continue;
		if (other->pair >= 0 && history->ops[other->pair].type == OP_FAIL)
			refused = true;
		else
			written = true;
	}
	if (!written)
		return refused ? "read-of-refused-write" : "read-of-nothing-written";
	return is_read_later(history, end + 1, key, value_get(result, "configs")) ? "stale-read" : "lost-write";
}

static void
add_misfits(struct signature *signature, const struct value *results)
{
	static const char *const kinds[] = {"read-of-nothing-written", "read-of-refused-write", "lost-write",
	    "cas-of-another-value", "stale-read", "false-error"};
	bool found[sizeof(kinds) / sizeof(kinds[0])] = {false};

	for (size_t i = 0; i + 1 < results->count; i += 2) {
		const struct value *result = value_get(results->items[i + 1], "linearizable");
		const char *kind;

		if (verdict_of(result) != VERDICT_INVALID)
			continue;
		kind = misfit(signature->history, results->items[i], result);
		for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++)
			found[k] |= strcmp(kinds[k], kind) == 0;
	}
	for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++)
		if (found[k])
			signature_add(signature, kinds[k]);
}

void
signature_of_register(struct signature *signature)
{
	if (signature_errors(signature, "failures") != NULL)
		add_misfits(signature, signature_errors(signature, "results"));
}
