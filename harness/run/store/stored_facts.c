/* One table for each struct says how its members are written and read. */
#include "stored_facts.h"

#include <stddef.h>

#include "harness/check/results.h"
#include "harness/shell/variables.h"
#include "harness/value/value_file.h"

struct member {
	const char *key;
	enum value_type type; /* a map or a vector is a `struct value *` */
	size_t offset;
};

#define AT(member) offsetof(struct stored_facts, member)

static const struct member run_members[] = {
    {"command", VALUE_STRING, AT(command)},
    {"operations", VALUE_INT, AT(operations)},
    {"final-from", VALUE_INT, AT(terms.final_from)},
    {"drawn?", VALUE_BOOL, AT(terms.is_drawn)},
    {"short?", VALUE_BOOL, AT(terms.judging.is_short)},
    {"stalled?", VALUE_BOOL, AT(terms.judging.is_stalled)},
    {"fail-on", VALUE_STRING, AT(terms.check.choice.fail_on)},
    {"graver-than", VALUE_STRING, AT(terms.check.choice.graver_than)},
    {"max-txn-length", VALUE_INT, AT(terms.check.max_txn_length)},
    {"keeps-result?", VALUE_BOOL, AT(terms.check.keeps_result)},
    {"date", VALUE_INT, AT(terms.check.date_ns)},
    {"latency", VALUE_INT, AT(terms.check.latency_ms)},
    {"recovery", VALUE_REAL, AT(terms.check.recovery_s)},
    {"never-fault-free?", VALUE_BOOL, AT(terms.check.is_never_fault_free)},
    {},
};

static const struct member fact_members[] = {
    {"signature", VALUE_STRING, offsetof(struct fact, signature)},
    {"text", VALUE_STRING, offsetof(struct fact, text)},
    {"overlooked", VALUE_STRING, offsetof(struct fact, overlooked)},
    {"witnesses", VALUE_VECTOR, offsetof(struct fact, witnesses)},
    {"evidence", VALUE_MAP, offsetof(struct fact, evidence)},
    {"count", VALUE_INT, offsetof(struct fact, count)},
    {"slow?", VALUE_BOOL, offsetof(struct fact, is_slow)},
    {"minor?", VALUE_BOOL, offsetof(struct fact, is_minor)},
    {"yields?", VALUE_BOOL, offsetof(struct fact, yields)},
    {},
};

/* ---- writing ----------------------------------------------------------------------------- */

/* Returns NULL for a member that is false or NULL. */
static const struct value *
value_of(struct arena *arena, enum value_type type, const void *at)
{
	switch (type) {
	case VALUE_BOOL:
		return *(const bool *)at ? &value_true : NULL;
	case VALUE_INT:
		return value_int(arena, *(const int64_t *)at);
	case VALUE_REAL:
		return value_real(arena, *(const double *)at);
	case VALUE_STRING:
		return *(const char *const *)at != NULL ? value_string(arena, *(const char *const *)at) : NULL;
	default:
		return *(const struct value *const *)at;
	}
}

static struct value *
put_members(struct arena *arena, struct value *map, const struct member *m, const void *base)
{
	for (; m->key != NULL; m++) {
		const struct value *value = value_of(arena, m->type, (const char *)base + m->offset);

		if (value != NULL)
			value_put_keyword(arena, map, m->key, value);
	}
	return map;
}

const struct value *
stored_facts_of(struct arena *arena, const struct run *run, const struct test_options *test)
{
	struct stored_facts stored = {
	    .terms = judge_terms(run, test), .operations = run->workload != NULL ? (int64_t)run->checked_ops : -1};
	struct value *map = value_collection(arena, VALUE_MAP), *nodes = value_collection(arena, VALUE_VECTOR);
	struct value *facts = value_collection(arena, VALUE_VECTOR);
	struct buffer command = {};

	if (test_repeat(test, REPEAT_STORED, &command))
		stored.command = variables_hide(arena, buffer_string(&command));
	buffer_free(&command);
	stored.terms.judging = run->judging;
	for (int i = 0; i < test->cluster.node_count; i++)
		value_push(arena, nodes, value_string(arena, test->cluster.nodes[i]));
	for (size_t i = run->checked_facts; i < run->facts.count; i++) {
		struct value *fact = value_collection(arena, VALUE_MAP);

		value_put_keyword(arena, fact, "kind", value_keyword(arena, judging_name(run->facts.items[i].kind)));
		value_push(arena, facts, put_members(arena, fact, fact_members, &run->facts.items[i]));
	}
	value_put_keyword(arena, map, "way", value_keyword(arena, run->judging.way == WAY_EDDY ? "eddy" : "maelstrom"));
	put_members(arena, map, run_members, &stored);
	value_put_keyword(arena, map, "nodes", nodes);
	value_put_keyword(arena, map, "facts", facts);
	return map;
}

/* ---- reading ----------------------------------------------------------------------------- */

static bool
take_members(const struct value *map, const struct member *m, void *base)
{
	for (; m->key != NULL; m++) {
		const struct value *value = value_get(map, m->key);
		void *at = (char *)base + m->offset;

		if (value == NULL)
			continue;
		if (value->type != m->type)
			return false;
		if (m->type == VALUE_BOOL)
			*(bool *)at = value->boolean;
		else if (m->type == VALUE_INT)
			*(int64_t *)at = value->integer;
		else if (m->type == VALUE_REAL)
			*(double *)at = value->real;
		else if (m->type == VALUE_STRING)
			*(const char **)at = value->text;
		else
			*(const struct value **)at = value;
	}
	return true;
}

static bool
take_fact(struct facts *facts, const struct value *map)
{
	struct fact fact = {};

	while (fact.kind < FACT_KINDS && !value_is_keyword(value_get(map, "kind"), judging_name(fact.kind)))
		fact.kind++;
	if (fact.kind == FACT_KINDS || !take_members(map, fact_members, &fact) || !results_can_write(&fact))
		return false;
	facts_add(facts, fact);
	return true;
}

static bool
take_nodes(struct check_options *check, struct arena *arena, const struct value *nodes)
{
	const char **names = arena_zero(arena, (nodes->count + 1) * sizeof(*names));

	for (size_t i = 0; i < nodes->count; i++) {
		if (nodes->items[i]->type != VALUE_STRING)
			return false;
		names[i] = nodes->items[i]->text;
	}
	check->nodes = names;
	check->node_count = (int64_t)nodes->count;
	return true;
}

bool
stored_facts_read(struct stored_facts *stored, struct arena *arena, const char *folder)
{
	const struct value *map = value_file_map(arena, folder, STORED_FACTS_FILE);
	const struct value *facts = value_get(map, "facts"), *nodes = value_get(map, "nodes");

	stored->facts = (struct facts){.arena = arena};
	if (!value_is_sequence(facts) || !value_is_sequence(nodes) || !take_members(map, run_members, stored) ||
	    !take_nodes(&stored->terms.check, arena, nodes))
		return false;
	for (size_t i = 0; i < facts->count; i++)
		if (!take_fact(&stored->facts, facts->items[i]))
			return false;
	stored->terms.judging.way = value_is_keyword(value_get(map, "way"), "maelstrom") ? WAY_MAELSTROM : WAY_EDDY;
	stored->terms.check.strict = stored->terms.judging.way == WAY_EDDY;
	stored->terms.judging.choice = stored->terms.check.choice;
	return true;
}
