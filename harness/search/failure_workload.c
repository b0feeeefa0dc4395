/*
 * Names the kinds of errors that the workloads' checkers find. Elle's and
 * kafka's checkers have names for them. For the others the kind follows from
 * the results and the history.
 */
#include <string.h>

#include "failure.h"

/* ---- transactions and kafka: the checkers' own names ----------------------------- */

/* These come first, in this order. All others follow in the checker's order. */
static const char *const gravest[] = {"lost-update", "lost-write", "dirty-update", "inconsistent-offsets",
    "incompatible-order", "duplicate", "duplicate-elements", "G1a", "G1b", "internal"};

static const char *const lists[] = {"anomaly-types", "bad-error-types"}; /* the keys of such names in results */

static void
add_names(char failure[FAILURE_MAX], const struct value *names)
{
	for (size_t i = 0; i < sizeof(gravest) / sizeof(gravest[0]); i++)
		for (size_t k = 0; k < names->count; k++)
			if (value_is_keyword(names->items[k], gravest[i]))
				failure_add(failure, "workload", gravest[i]);
	for (size_t k = 0; k < names->count; k++)
		if (names->items[k]->type == VALUE_KEYWORD)
			failure_add(failure, "workload", names->items[k]->text);
}

/* ---- errors at some nodes, or at all ----------------------------------------------- */

/* Whether any final read was right, and whether any was wrong. Each node has one final read. */
struct reads {
	bool right, wrong;
};

/* Adds "lost-at-some", "lost-at-all", or just "lost" if there was no final read. */
static void
add_extent(char failure[FAILURE_MAX], const char *kind, struct reads reads)
{
	char name[FAILURE_MAX];

	strlcpy(name, kind, sizeof(name));
	if (reads.right)
		strlcat(name, "-at-some", sizeof(name));
	else if (reads.wrong)
		strlcat(name, "-at-all", sizeof(name));
	failure_add(failure, "workload", name);
}

/* ---- sets: acknowledged elements that final reads lack ------------------------------ */

static bool
holds(const struct value *collection, const struct value *element)
{
	for (size_t i = 0; i < collection->count; i++)
		if (value_equal(collection->items[i], element))
			return true;
	return false;
}

static void
add_lost(char failure[FAILURE_MAX], const struct run *run, const struct value *lost)
{
	for (size_t i = 0; i < lost->count; i++) {
		struct reads reads = {0};

		for (size_t k = run->final_from; k < run->history.count; k++) {
			const struct op *op = &run->history.ops[k];

			if (op->type != OP_OK || strcmp(op->f, "read") != 0)
				continue;
			if (holds(op->value, lost->items[i]))
				reads.right = true;
			else
				reads.wrong = true;
		}
		add_extent(failure, "lost", reads);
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
add_sums(char failure[FAILURE_MAX], const struct value *sums, const struct value *ranges)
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
			add_extent(failure, kinds[i], reads);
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
is_read_later(const struct run *run, size_t from, const struct value *key, const struct value *configs)
{
	for (size_t i = from; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];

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
misfit(const struct run *run, const struct value *key, const struct value *result)
{
	const struct value *op = value_get(result, "op"), *value = value_get(op, "value");
	size_t end = (size_t)value_get(op, "index")->integer;
	bool refused = false, written = value->type == VALUE_NIL; /* a register begins with nil */

	if (value_is_keyword(value_get(op, "type"), "fail"))
		return "false-error";
	if (!value_is_keyword(value_get(op, "f"), "read"))
		return "cas-of-another-value";
	for (size_t i = 0; i < end; i++) {
		const struct op *other = &run->history.ops[i];

		if (!writes(other, key, value))
			continue;
		if (other->pair >= 0 && run->history.ops[other->pair].type == OP_FAIL)
			refused = true;
		else
			written = true;
	}
	if (!written)
		return refused ? "read-of-refused-write" : "read-of-nothing-written";
	return is_read_later(run, end + 1, key, value_get(result, "configs")) ? "stale-read" : "lost-write";
}

static void
add_misfits(char failure[FAILURE_MAX], const struct run *run, const struct value *results)
{
	static const char *const kinds[] = {"read-of-nothing-written", "read-of-refused-write", "lost-write",
	    "cas-of-another-value", "stale-read", "false-error"};
	bool found[sizeof(kinds) / sizeof(kinds[0])] = {false};

	for (size_t i = 0; i + 1 < results->count; i += 2) {
		const struct value *result = value_get(results->items[i + 1], "linearizable");
		const char *kind;

		if (verdict_of(result) != VERDICT_INVALID)
			continue;
		kind = misfit(run, results->items[i], result);
		for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++)
			found[k] |= strcmp(kinds[k], kind) == 0;
	}
	for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++)
		if (found[k])
			failure_add(failure, "workload", kinds[k]);
}

/* ---- echo: replies with another text ------------------------------------------------------ */

/* Each error is a vector: a text, the request, a text, the reply. */
static void
add_echoes(char failure[FAILURE_MAX], const struct run *run, const struct value *errors)
{
	for (size_t i = 0; i < errors->count; i++) {
		const struct value *answer = errors->items[i]->items[3];
		const struct value *echo = answer->type == VALUE_MAP ? value_get(answer, "echo") : NULL;
		const char *kind = echo == NULL ? "no-echo" : "other-echo";

		for (size_t k = 0; echo != NULL && k < run->history.count; k++)
			if (run->history.ops[k].type == OP_INVOKE && value_equal(run->history.ops[k].value, echo))
				kind = "echo-of-another";
		failure_add(failure, "workload", kind);
	}
}

/* ---- all workloads -------------------------------------------------------------------------- */

/* Returns the value of a key if it is a collection that is not empty, or else NULL. */
static const struct value *
some(const struct value *result, const char *key)
{
	const struct value *value = value_get(result, key);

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

void
failure_of_workload(char failure[FAILURE_MAX], const struct run *run, const struct value *result)
{
	size_t before = strlen(failure);

	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++)
		if (some(result, lists[i]) != NULL)
			add_names(failure, some(result, lists[i]));
	if (some(result, "lost") != NULL)
		add_lost(failure, run, some(result, "lost"));
	if (some(result, "failures") != NULL)
		add_misfits(failure, run, some(result, "results"));
	if (some(result, "errors") != NULL && some(result, "acceptable") != NULL)
		add_sums(failure, some(result, "final-reads"), some(result, "acceptable"));
	else if (some(result, "errors") != NULL)
		add_echoes(failure, run, some(result, "errors"));
	if (some(result, "duplicated") != NULL ||
	    (strlen(failure) == before && some(result, "eddy/duplicated") != NULL))
		failure_add(failure, "workload", "duplicated");
	if (strlen(failure) == before)
		failure_add(failure, "workload", "");
}
