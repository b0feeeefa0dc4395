/* The list of facts, and those that follow from the maps of Jepsen's checkers. */
#include "facts.h"

#include "check.h"

#define LONGER "Raise --time-limit or --rate"

void
facts_add(struct facts *facts, struct fact fact)
{
	if (facts->count == facts->capacity) {
		const struct fact *before = facts->items;

		facts->capacity = 2 * facts->capacity + 4;
		facts->items = arena_alloc(facts->arena, facts->capacity * sizeof(fact));
		if (before != NULL)
			memcpy(facts->items, before, facts->count * sizeof(fact));
	}
	facts->items[facts->count++] = fact;
}

void
facts_warn(struct facts *facts, const char *text)
{
	if (text != NULL)
		facts_add(facts, (struct fact){.kind = FACT_WARNING, .text = text});
}

const struct value *
facts_entry(struct facts *facts, const char *key, const struct value *value)
{
	return check_with(facts->arena, value_collection(facts->arena, VALUE_MAP), key, value);
}

void
facts_put_part(struct facts *facts, const char *name, const struct value *part)
{
	facts->parts =
	    facts->parts != NULL ? check_with(facts->arena, facts->parts, name, part) : facts_entry(facts, name, part);
}

const struct fact *
facts_find(const struct facts *facts, enum fact_kind kind)
{
	for (size_t i = 0; i < facts->count; i++)
		if (facts->items[i].kind == kind)
			return &facts->items[i];
	return NULL;
}

const struct value *
facts_workload(const struct facts *facts)
{
	return value_get(facts->parts, "workload");
}

/* ---- Jepsen's checkers ------------------------------------------------------------------- */

const char *
facts_too_short(struct facts *facts, const char *kind)
{
	return arena_printf(facts->arena, "no %s succeeded, but the run is too short to prove a bug. " LONGER, kind);
}

static void
add_workload(struct facts *facts, const struct value *result, bool lacks_operations)
{
	const bool is_too_few =
	    result_lacks_transactions(result) || (lacks_operations && value_get(result, "error") == NULL);

	if (result_is_failure(result))
		facts_add(facts, (struct fact){.kind = FACT_ANOMALY});
	else if (verdict_of(result) == VERDICT_INVALID)
		facts_add(
		    facts, (struct fact){.kind = FACT_TOO_SHORT,
			       .text = "the run was too short, so no transaction depends on another one. " LONGER});
	else if (verdict_of(result) == VERDICT_UNKNOWN)
		facts_add(facts, (struct fact){.kind = is_too_few ? FACT_TOO_FEW : FACT_UNDECIDED});
}

void
facts_add_checkers(struct facts *facts, const struct value *results, bool lacks_operations)
{
	const struct value *availability = value_get(results, "availability");
	const struct value *by_f = value_get(value_get(results, "stats"), "by-f");

	facts->parts = check_with(facts->arena, results, "valid?", NULL);
	for (size_t i = 0; by_f != NULL && i < by_f->count; i += 2) {
		const char *f = by_f->items[i]->text;

		if (verdict_of(by_f->items[i + 1]) == VERDICT_INVALID && !stats_may_fail(f))
			facts_add(facts,
			    (struct fact){.kind = FACT_TOO_SHORT, .signature = f, .text = facts_too_short(facts, f)});
	}
	if (availability != NULL && verdict_of(availability) != VERDICT_VALID)
		facts_add(facts, (struct fact){.kind = FACT_UNAVAILABLE});
	add_workload(facts, facts_workload(facts), lacks_operations);
}

void
facts_add_unfinished(struct facts *facts, struct judging *judging, const struct history *history)
{
	if (history->unfinished == NULL)
		return;
	judging->is_unfinished = history->lacks_end;
	facts_put_part(facts, "run", check_failed(facts->arena, "%s", history->unfinished));
	facts_add(facts, (struct fact){.kind = FACT_UNTESTED});
}
