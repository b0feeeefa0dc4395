/*
 * Checks whom nodes take for alive, by what clients were told.
 *
 * No node can tell at once that another one has died, or tell it from one that is out of reach. So answers count only
 * in quiet stretches: from QUIET_NS after the start, and after any fault has begun or ended, until the next one does.
 * No fault but kills may last then. In such a stretch every node that is alive must name exactly those that are.
 *
 * An example that is wrong, if it happens 10 s after the start:
 *
 *	nemesis    kill		{"n1" :killed}
 *	... 10 s later ...
 *	process 0  members	ok, ["n0" "n1" "n2"]
 *
 * The cluster consists of the nodes that clients have asked, at any time, and of those that were killed. A history from
 * elsewhere may not say whom clients asked. Then all that counts is that nobody names a dead node. A scenario may leave
 * some nodes of its run alone. An answer may name those, too.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/network/fault_kinds.h"
#include "harness/network/loop.h"
#include "harness/value/value_table.h"
#include "members.h"

#define QUIET_NS (10 * S_NS)

enum { DEAD_MEMBER, MISSING_MEMBER, UNKNOWN_MEMBER, NO_ANSWER, ERRORS };

struct members {
	struct arena *arena;
	const struct history *history;
	struct value_table nodes;
	bool *dead; /* by number of the node */
	size_t capacity;
	bool asked; /* the history says whom clients asked */
	const struct check_options *options;
	struct fault_free fault_free;
	int64_t judged;
	struct named_error errors[ERRORS];
};

static void
add_node(struct members *members, const struct value *node)
{
	size_t number = value_table_add(&members->nodes, node);

	ARRAY_GROW(members->dead, number, members->capacity);
	members->dead[number] = false;
}

/* Finds all nodes. None is dead yet. */
static void
find_nodes(struct members *members)
{
	const struct history *h = members->history;

	for (size_t at = 0; at < h->count; at++) {
		const struct op *op = &h->ops[at];

		if (op_is_client(op) && op->node != NULL) {
			members->asked = true;
			add_node(members, value_string(members->arena, op->node));
		}
		for (size_t i = 0; strcmp(op->f, "kill") == 0 && op->value->type == VALUE_MAP && i < op->value->count;
		     i += 2)
			add_node(members, op->value->items[i]);
	}
}

/* ---- faults ---------------------------------------------------------------------------------- */

/* Learns who was killed or started: {"n1" :killed, "n2" :started}. */
static void
note_nodes(struct members *members, const struct op *op)
{
	for (size_t i = 0; op->value->type == VALUE_MAP && i < op->value->count; i += 2) {
		size_t number = value_table_find(&members->nodes, op->value->items[i]);

		if (number != VALUE_TABLE_NONE)
			members->dead[number] = value_is_keyword(op->value->items[i + 1], "killed");
	}
}

static void
note_fault(struct members *members, const struct op *op)
{
	fault_free_note(&members->fault_free, op);
	if (strcmp(op->f, "kill") == 0 || strcmp(op->f, "start") == 0 || strcmp(op->f, "restart-one") == 0)
		note_nodes(members, op);
}

/* ---- answers ----------------------------------------------------------------------------------- */

static void
complain(struct members *members, int error, const struct value *member, const struct op *op)
{
	struct value *map = value_collection(members->arena, VALUE_MAP);

	if (member != NULL)
		value_put_keyword(members->arena, map, "member", member);
	value_put_keyword(members->arena, map, "op", op_value(members->arena, op));
	named_error_add(members->arena, &members->errors[error], map);
}

static bool
names(const struct op *op, const struct value *node)
{
	for (size_t i = 0; i < op->value->count; i++)
		if (value_equal(op->value->items[i], node))
			return true;
	return false;
}

static bool
is_known(const struct members *members, const struct value *node)
{
	for (int64_t i = 0; members->options->nodes != NULL && i < members->options->node_count; i++)
		if (value_is_string(node, members->options->nodes[i]))
			return true;
	return value_table_find(&members->nodes, node) != VALUE_TABLE_NONE;
}

static void
judge_names(struct members *members, const struct op *op)
{
	for (size_t i = 0; i < op->value->count; i++)
		if (members->asked && !is_known(members, op->value->items[i]))
			complain(members, UNKNOWN_MEMBER, op->value->items[i], op);
}

static void
judge_answer(struct members *members, const struct op *op)
{
	for (size_t i = 0; i < members->nodes.count; i++) {
		const struct value *node = members->nodes.values[i];

		if (members->dead[i] && names(op, node))
			complain(members, DEAD_MEMBER, node, op);
		else if (members->asked && !members->dead[i] && !names(op, node))
			complain(members, MISSING_MEMBER, node, op);
	}
}

static bool
is_dead(const struct members *members, const char *node)
{
	for (size_t i = 0; i < members->nodes.count; i++)
		if (value_is_string(members->nodes.values[i], node))
			return members->dead[i];
	return false;
}

static bool
is_quiet(const struct members *members, const struct op *request)
{
	return (members->fault_free.lasting & ~(FAULT_BIT(FAULT_KILL) | FOREIGN_FAULT)) == 0 &&
	       request->time - QUIET_NS >= members->fault_free.changed;
}

/* No fault excuses an invented node. But only a run knows the cluster: a short history may not have asked all nodes. */
static bool
are_names_always_judged(const struct members *members)
{
	return members->options->nodes != NULL && !members->options->keeps_result;
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
judge(struct members *members)
{
	const struct history *h = members->history;

	for (size_t at = 0; at < h->count; at++) {
		const struct op *op = &h->ops[at];

		if (op->time < 0)
			return "an operation has no time";
		if (!op_is_client(op)) {
			note_fault(members, op);
			continue;
		}
		if (op->type == OP_INVOKE || op->pair < 0)
			continue;
		if (op->type == OP_OK && !value_is_sequence(op->value))
			return "the value of an answer is not a list of nodes";
		if (op->type == OP_OK && (are_names_always_judged(members) || is_quiet(members, &h->ops[op->pair])))
			judge_names(members, op);
		if (!is_quiet(members, &h->ops[op->pair]))
			continue;
		members->judged++;
		if (op->type == OP_OK)
			judge_answer(members, op);
		else if (op->node != NULL && !is_dead(members, op->node))
			complain(members, NO_ANSWER, NULL, op);
	}
	return NULL;
}

static const struct value *
report(struct members *members)
{
	struct value *result = value_collection(members->arena, VALUE_MAP);

	named_errors_put(members->arena, result, members->errors, ERRORS,
	    members->judged > 0 ? NULL : "no client asked 10 s or more after the start and the last fault");
	value_put_int(members->arena, result, "judged-count", members->judged);
	return result;
}

const struct value *
check_members(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct members members = {
	    .arena = arena,
	    .history = history,
	    .options = options,
	    .errors = {[DEAD_MEMBER] = {.name = "dead-member"},
		[MISSING_MEMBER] = {.name = "missing-member"},
		[UNKNOWN_MEMBER] = {.name = "unknown-member"},
		[NO_ANSWER] = {.name = "no-answer"}},
	};
	const struct value *result;
	const char *fault = history->fault;

	find_nodes(&members);
	if (fault == NULL)
		fault = judge(&members);
	result = fault != NULL ? check_failed(arena, "%s", fault) : report(&members);
	value_table_free(&members.nodes);
	free(members.dead);
	return result;
}
