/* Names the nodes or links that a fault hits, and its parameters. */
#include "fault_words.h"

#include "finding.h"
#include "harness/network/fault_kinds.h"
#include "harness/value/value_table.h"
#include "single_words.h"

/* Returns the kind of fault that an operation starts or stops, or NULL. A timer has only the words of a single fault.
 */
static const struct fault *
fault_of(const struct op *op)
{
	const struct fault *fault = op->process == PROCESS_NEMESIS ? fault_of_function(op->f) : NULL;

	return fault != &faults[FAULT_TIMER] ? fault : NULL;
}

static const char *
or_nothing(const char *words)
{
	return words != NULL ? words : "";
}

static bool
is_by_nemesis(const struct op *op, const char *f)
{
	return op->process == PROCESS_NEMESIS && strcmp(op->f, f) == 0;
}

/* The end of a kill has a keyword or a map as its value. */
static bool
has_bare_faults(const struct history *history)
{
	bool has = false;

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		if (is_by_nemesis(op, faults[FAULT_KILL].start_f))
			return false;
		has |= is_by_nemesis(op, "stop") ||
		       (is_by_nemesis(op, "start") && (op->value->type == VALUE_STRING || value_is_pair(op->value)));
	}
	return has;
}

const struct history *
fault_name_bare(struct arena *arena, const struct history *history)
{
	struct op *ops;

	if (!has_bare_faults(history))
		return history;
	ops = history_copy_ops(arena, history);
	for (struct op *op = ops; op < ops + history->count; op++) {
		if (op->pair > op - ops && strcmp(ops[op->pair].f, op->f) == 0) /* it is only the intent */
			continue;
		if (is_by_nemesis(op, "start"))
			op->f = FAULT_BARE_START;
		else if (is_by_nemesis(op, "stop"))
			op->f = FAULT_BARE_STOP;
	}
	return history_derive(arena, history, ops, history->count);
}

const struct value *
fault_targets(const struct op *op)
{
	return op->value->type == VALUE_VECTOR && op->value->count == 2 ? op->value->items[1] : op->value;
}

const struct op *
fault_intent_of(const struct history *history, const struct op *outcome)
{
	const struct op *intent = outcome->process == PROCESS_NEMESIS ? op_partner(history, outcome) : NULL;

	if (intent == NULL || intent > outcome || intent->time < 0 || intent->time > outcome->time)
		return outcome;
	return strcmp(intent->f, outcome->f) == 0 ? intent : outcome;
}

bool
fault_is_stop(const struct op *op)
{
	return is_by_nemesis(op, FAULT_BARE_STOP) || fault_is_ended_by(op, op);
}

bool
fault_is_start(const struct op *op)
{
	const struct value *targets;

	if (single_form_of(op) != FORM_OTHER)
		return !single_is_stop(op);
	if (is_by_nemesis(op, FAULT_BARE_START))
		return true;
	if (fault_of(op) == NULL || fault_is_stop(op) || (targets = fault_targets(op))->type != VALUE_MAP)
		return false;
	for (size_t i = 0; i < targets->count; i += 2)
		if (targets->items[i]->type != VALUE_STRING)
			return false;
	for (size_t i = 1; i < targets->count; i += 2)
		if (targets->items[i]->type != VALUE_SET || targets->items[i]->count > 0)
			return true;
	return false;
}

bool
fault_is_aftermath(const struct op *op)
{
	return op->process == PROCESS_NEMESIS && strcmp(op->f, "aftermath") == 0 && op->value->type == VALUE_STRING;
}

bool
fault_is_ended_by(const struct op *start, const struct op *op)
{
	const struct fault *fault = fault_of(start);

	if (is_by_nemesis(start, FAULT_BARE_START))
		return is_by_nemesis(op, FAULT_BARE_STOP);
	return fault != NULL && fault->stop_f != NULL && strcmp(fault->stop_f, op->f) == 0;
}

bool
fault_follows_sending(const struct op *op)
{
	const struct fault *fault = fault_of(op);

	return fault_is_aftermath(op) || (fault != NULL && fault->words.follows_sending && !fault_is_stop(op));
}

/* Returns the set of nodes that the map gives this value. */
static const struct value *
nodes_with(struct arena *arena, const struct value *targets, const struct value *value)
{
	struct value *nodes = value_collection(arena, VALUE_SET);

	for (size_t i = 0; i < targets->count; i += 2)
		if (value_equal(targets->items[i + 1], value))
			value_push(arena, nodes, targets->items[i]);
	return nodes;
}

/* "from n1 and n2 to n0", "n0 (permille 300)" or "n0 and n1 are ". */
static const char *
group_words(struct arena *arena, const struct value *nodes, const struct value *value)
{
	const char *parameters = "";

	if (value->type == VALUE_SET)
		return arena_printf(arena, "from %s to %s", words_names(arena, value), words_names(arena, nodes));
	if (value->type != VALUE_MAP)
		return arena_printf(arena, "%s %s ", words_names(arena, nodes), nodes->count > 1 ? "are" : "is");
	if (value->count == 0)
		return words_names(arena, nodes);
	for (size_t i = 0; i < value->count && value->items[i]->type == VALUE_KEYWORD; i += 2)
		parameters = words_join(arena, parameters, ", ",
		    arena_printf(arena, "%s %s", value->items[i]->text, words_value(arena, value->items[i + 1])));
	return arena_printf(arena, "%s (%s)", words_names(arena, nodes), parameters);
}

/* Nodes with the same value are named together. */
static const char *
start_words(struct arena *arena, const struct fault *fault, const struct value *targets)
{
	struct value *values = value_collection(arena, VALUE_SET);
	const char **groups = arena_zero(arena, targets->count * sizeof(*groups));
	size_t first;

	for (size_t i = 1; i < targets->count; i += 2)
		if (targets->items[i]->type != VALUE_SET || targets->items[i]->count > 0)
			value_push(arena, values, targets->items[i]);
	value_dedupe(values);
	if (fault == &faults[FAULT_PARTITION] && values->count == 2 &&
	    value_equal(values->items[0], nodes_with(arena, targets, values->items[1])) &&
	    value_equal(values->items[1], nodes_with(arena, targets, values->items[0])))
		return arena_printf(arena, "a partition separates %s from %s", words_names(arena, values->items[1]),
		    words_names(arena, values->items[0]));
	/* The empty map is sorted first. Its nodes are named last, or they would seem to have the next ones'
	 * parameters. */
	first = values->count > 0 && values->items[0]->type == VALUE_MAP && values->items[0]->count == 0;
	for (size_t i = 0; i < values->count; i++) {
		const struct value *value = values->items[(first + i) % values->count];

		groups[i] = group_words(arena, nodes_with(arena, targets, value), value);
	}
	return arena_printf(arena, "%s%s%s", or_nothing(fault->words.before), words_list(arena, groups, values->count),
	    or_nothing(fault->words.after));
}

const char *
fault_words(struct arena *arena, const struct history *history, const struct op *op)
{
	const struct fault *fault = fault_of(op);

	if (single_form_of(op) != FORM_OTHER)
		return single_words(arena, op);
	if (is_by_nemesis(op, FAULT_BARE_START))
		return words_join(
		    arena, "a fault starts", ": ", op->value->type != VALUE_NIL ? words_value(arena, op->value) : NULL);
	if (is_by_nemesis(op, FAULT_BARE_STOP))
		return "the fault stops";
	if (fault_is_stop(op))
		return fault->words.healing;
	/* Only the intent, which is its partner, says that a partition lets some messages through. */
	return words_join(arena, start_words(arena, fault, fault_targets(op)), ", ",
	    op->pair >= 0 && value_is_keyword(op_partner(history, op)->value, "flaky")
		? "but lets some messages through"
		: NULL);
}
