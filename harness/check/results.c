/*
 * Jepsen's map has room for only one failure of the workload. So this file chooses which facts it shows, and how. That
 * has no part in the verdict.
 */
#include "results.h"

#include <sys/param.h>

#include "check.h"
#include "named_errors.h"

struct writer {
	struct arena *arena;
	struct judging judging;
	const struct value *parts;
	const struct value *result; /* of the workload; NULL: its checker has not run */
	enum weight gravest;        /* of the facts that are written so far */
};

static void
put(struct writer *w, const char *key, const struct value *value)
{
	w->result = check_with(w->arena, w->result, key, value);
}

static void
put_all(struct writer *w, const struct value *map)
{
	for (size_t i = 0; map != NULL && i < map->count; i += 2)
		put(w, map->items[i]->text, map->items[i + 1]);
}

static void
put_beside_jepsen(struct writer *w, const char *overlooked)
{
	if (overlooked != NULL)
		w->result = check_beside_jepsen(w->arena, w->result, w->result, overlooked);
}

static void
put_witnesses(struct writer *w, const struct fact *fact)
{
	if (fact->witnesses != NULL)
		w->result = ranks_name_warning(w->arena, w->result, fact->signature, fact->text, fact->witnesses);
}

/* ---- warnings and doubts ----------------------------------------------------------------- */

static void
write_warning(struct writer *w, const struct fact *fact)
{
	if (fact->text != NULL)
		w->result =
		    check_warn_of(w->arena, w->result, fact->witnesses != NULL ? fact->signature : NULL, fact->text);
	put_witnesses(w, fact);
}

static void
write_unchecked(struct writer *w, const struct fact *fact, enum weight weight)
{
	if (verdict_of(w->result) != VERDICT_VALID)
		return;
	put_witnesses(w, fact);
	if (weight == WEIGHT_DOUBT) {
		put_all(w, check_failed(w->arena, "%s", fact->text));
		return;
	}
	put_beside_jepsen(w, fact->text);
	w->result = check_warn_overlooked(w->arena, w->result, fact->signature, fact->text);
}

static void
write_storm(struct writer *w, const struct fact *fact, enum weight weight)
{
	const struct value *part = fact->evidence;

	if (weight == WEIGHT_PROOF || w->result == NULL) {
		if (weight != WEIGHT_PROOF)
			part = check_with(w->arena, part, "valid?", verdict_value(VERDICT_UNKNOWN));
		w->parts = check_with(w->arena, w->parts, "storm", part);
		return;
	}
	put_beside_jepsen(w, fact->text);
	w->result = check_warn_first(w->arena, w->result, fact->signature, fact->text);
	w->result = ranks_record(w->arena, w->result, fact->signature, fact->text, false);
}

/* ---- failures ---------------------------------------------------------------------------- */

static const struct value *
explanation_of(struct arena *arena, const char *kind, const struct value *example)
{
	struct value *lines = value_collection(arena, VALUE_VECTOR);
	const struct value *witnesses = value_get(example, "witnesses");

	check_say(arena, lines, "%s: %s", kind, value_get(example, "title")->text);
	for (size_t i = 0; i < witnesses->count; i++)
		check_say(arena, lines, "  %s (operation %lld).", value_get(witnesses->items[i], "seen")->text,
		    (long long)value_get(witnesses->items[i], "index")->integer);
	return lines;
}

/* The error takes the place of all that the checker has said, except for its warnings and findings. */
static void
fail_with(struct writer *w, const char *kind, const struct value *example, int64_t count)
{
	static const char *const kept[] = {"eddy/warning", RANKS_KINDS_KEY, CHECK_OVERLOOKED, RANKS_KEY, NULL};
	struct value *result = value_collection(w->arena, VALUE_MAP);
	struct named_error named = {.name = kind};

	named_error_add(w->arena, &named, example);
	named.count = (size_t)count;
	named_errors_put(w->arena, result, &named, 1, NULL);
	value_put_keyword(w->arena, result, "eddy/explanation", explanation_of(w->arena, kind, example));
	for (const char *const *key = kept; *key != NULL; key++)
		if (value_get(w->result, *key) != NULL)
			value_put_keyword(w->arena, result, *key, value_get(w->result, *key));
	w->result = result;
}

static void
fail_on_warning(struct writer *w, const struct fact *fact)
{
	const struct value *named = ranks_name_warning(
	    w->arena, value_collection(w->arena, VALUE_MAP), fact->signature, fact->text, fact->witnesses);

	w->result = ranks_record(w->arena, w->result, fact->signature, fact->text, true);
	fail_with(w, fact->signature, ranks_warning(named, fact->signature), 1);
}

/* A lack of transactions is no news beside a failure. */
static void
forget_lack(struct writer *w)
{
	if (result_lacks_transactions(w->result))
		w->result = value_collection(w->arena, VALUE_MAP);
}

static void
fail_with_refusals(struct writer *w, const struct fact *fact)
{
	forget_lack(w);
	put(w, "error", NULL);
	put_all(w, fact->evidence);
}

/* Jepsen has not overlooked refusals that have kept a kind of operation from ever succeeding. */
static void
write_refusals(struct writer *w, const struct fact *fact, enum weight weight)
{
	const bool has_room = !result_is_failure(w->result) && !result_lacks_transactions(w->result);

	if (has_room && !w->judging.maelstrom_lacks && !result_is_failure(value_get(w->parts, "stats")))
		put_beside_jepsen(w, fact->overlooked);
	if (weight == WEIGHT_PROOF && !result_is_failure(w->result))
		fail_with_refusals(w, fact);
	else if (has_room || fact->witnesses != NULL)
		write_warning(w, fact);
}

/* The line with both verdicts names the gravest finding. */
static void
write_broken_rule(struct writer *w, const struct fact *fact, enum weight weight)
{
	const struct value *both = value_get(w->result, CHECK_OVERLOOKED);
	const bool is_note = ranks_severity(fact->signature) == SEVERITY_NOTE;
	const bool is_gravest = ranks_severity(fact->signature) < ranks_gravest(w->result).severity;
	const bool fails = weight == WEIGHT_PROOF && (is_gravest || !result_is_failure(w->result));

	if (is_note && !fails) {
		w->result = check_note(w->arena, w->result, fact->signature, fact->text);
		return;
	}
	if (both != NULL && (is_gravest || fails))
		put(w, CHECK_OVERLOOKED, check_with(w->arena, both, "but", value_string(w->arena, fact->text)));
	else if (!is_note)
		put_beside_jepsen(w, fact->text);
	w->result = ranks_record(w->arena, w->result, fact->signature, fact->text, fails);
	if (fails)
		fail_with(w, fact->signature, fact->evidence, fact->count);
	else
		w->result = check_warn_overlooked(w->arena, w->result, fact->signature, fact->text);
}

/* It is one of the checker's own findings, but in the reads of the inspection. */
static void
write_finding(struct writer *w, const struct fact *fact, enum weight weight)
{
	if (weight == WEIGHT_PROOF)
		forget_lack(w);
	w->result = check_finding(w->arena, w->result, fact->signature, fact->text, weight == WEIGHT_PROOF);
}

static void
write_final_anomaly(struct writer *w, const struct fact *fact, enum weight weight)
{
	const struct value *before = w->result;

	w->result = weight == WEIGHT_PROOF ? fact->evidence
					   : check_warn_overlooked(w->arena, before, fact->signature, fact->text);
	w->result = ranks_record(w->arena, w->result, fact->signature, fact->text, weight == WEIGHT_PROOF);
	w->result = check_beside_jepsen(w->arena, w->result, before, fact->text);
}

/* In Maelstrom's way, the warning of FACT_SILENCE says enough. */
static void
write_no_reply(struct writer *w, const struct fact *fact, enum weight weight)
{
	put_beside_jepsen(w, fact->overlooked);
	if (weight != WEIGHT_PROOF)
		return;
	if (!result_is_failure(w->result))
		fail_on_warning(w, fact);
	put_witnesses(w, fact);
	if (w->judging.choice.fail_on != NULL)
		put(w, CHECK_OVERLOOKED, NULL);
	put_all(w, fact->evidence);
}

/* ---- facts from a file ------------------------------------------------------------------- */

static bool
has(const struct value *map, const char *key, enum value_type type)
{
	return value_get(map, key) != NULL && value_get(map, key)->type == type;
}

static bool
are_witnesses(const struct value *list)
{
	for (size_t i = 0; value_is_sequence(list) && i < list->count; i++)
		if (!has(value_at(list, i), "seen", VALUE_STRING) || !has(value_at(list, i), "index", VALUE_INT))
			return false;
	return value_is_sequence(list);
}

bool
results_can_write(const struct fact *fact)
{
	const struct value *evidence = fact->evidence;
	const bool is_named = fact->signature != NULL && fact->text != NULL;

	for (size_t i = 0; evidence != NULL && i < evidence->count; i += 2)
		if (evidence->items[i]->type != VALUE_KEYWORD)
			return false;
	if (fact->witnesses != NULL && !(is_named && are_witnesses(fact->witnesses)))
		return false;
	switch (fact->kind) {
	case FACT_BROKEN_RULE:
		return is_named && (evidence == NULL || (has(evidence, "title", VALUE_STRING) &&
							    are_witnesses(value_get(evidence, "witnesses"))));
	case FACT_FINAL_ANOMALY:
	case FACT_STORM:
		return is_named && evidence != NULL;
	case FACT_NO_REPLY:
	case FACT_NO_FINAL_READ:
	case FACT_UNINSPECTED:
	case FACT_SILENCE:
	case FACT_LATE:
		return fact->witnesses != NULL;
	default:
		return true;
	}
}

/* ---- all facts --------------------------------------------------------------------------- */

static void
write_in_workload(struct writer *w, const struct fact *fact, enum weight weight)
{
	switch (fact->kind) {
	case FACT_BROKEN_RULE:
		if (!fact->yields)
			(fact->evidence != NULL ? write_broken_rule : write_finding)(w, fact, weight);
		break;
	case FACT_FINAL_ANOMALY:
		write_final_anomaly(w, fact, weight);
		break;
	case FACT_NO_REPLY:
		write_no_reply(w, fact, weight);
		break;
	case FACT_REFUSALS:
	case FACT_SOME_REFUSALS:
	case FACT_ALWAYS_REFUSED:
		write_refusals(w, fact, weight);
		break;
	case FACT_NO_FINAL_READ:
	case FACT_UNINSPECTED:
		write_unchecked(w, fact, weight);
		break;
	case FACT_INCOMPLETE:
		if (weight == WEIGHT_WARNING || fact->witnesses != NULL)
			write_warning(w, fact);
		break;
	case FACT_VIOLATION:
	case FACT_WARNING:
		put_all(w, fact->evidence);
		write_warning(w, fact);
		put_beside_jepsen(w, fact->overlooked);
		break;
	case FACT_SILENCE:
		w->result = check_warn_first(w->arena, w->result, fact->signature, fact->text);
		put_all(w, fact->evidence);
		put_witnesses(w, fact);
		break;
	case FACT_LATE:
		w->result = check_note(w->arena, w->result, fact->signature, fact->text);
		put_witnesses(w, fact);
		break;
	case FACT_DIVERGED:
		put(w, CHECK_OVERLOOKED, NULL);
		break;
	default: /* its part says it, or RESULTS_UNDECIDED does */
		break;
	}
}

/* Whatever has not succeeded yet might have succeeded later. */
static void
withdraw(struct writer *w, const struct value **part)
{
	*part = check_with(
	    w->arena, check_with(w->arena, *part, "eddy/explanation", NULL), "valid?", verdict_value(VERDICT_UNKNOWN));
}

static void
withdraw_premature(struct writer *w)
{
	static const char *const names[] = {"stats", "availability", NULL};

	for (const char *const *name = names; *name != NULL; name++) {
		const struct value *part = value_get(w->parts, *name);

		if (verdict_of(part) != VERDICT_INVALID)
			continue;
		withdraw(w, &part);
		w->parts = check_with(w->arena, w->parts, *name, part);
	}
	if (verdict_of(w->result) == VERDICT_INVALID && result_lacks_transactions(w->result))
		withdraw(w, &w->result);
}

/* A proof that yields, and a warning that the user has chosen, are first written as what they would be otherwise. */
static void
write_fact(struct writer *w, const struct fact *fact)
{
	const enum weight hides_minor = w->judging.choice.fail_on != NULL ? WEIGHT_PROOF : WEIGHT_DOUBT;
	struct fact unchosen = *fact;
	enum weight weight;

	unchosen.witnesses = NULL;
	weight = MIN(judging_weigh(&w->judging, &unchosen), fact->yields ? WEIGHT_WARNING : WEIGHT_PROOF);
	if (weight == WEIGHT_NONE || (fact->is_minor && weight != WEIGHT_PROOF && w->gravest >= hides_minor))
		return;
	if (fact->kind == FACT_STORM)
		write_storm(w, fact, weight);
	else if (w->result != NULL)
		write_in_workload(w, fact, weight);
	w->gravest = MAX(w->gravest, weight);
}

/* Makes a chosen warning the failure, unless there is one already. */
static void
write_chosen(struct writer *w, const struct facts *facts)
{
	for (size_t i = 0; i < facts->count && w->gravest != WEIGHT_PROOF && w->result != NULL; i++)
		if (judging_chooses(&w->judging, &facts->items[i])) {
			put(w, CHECK_OVERLOOKED, NULL);
			fail_on_warning(w, &facts->items[i]);
			w->gravest = WEIGHT_PROOF;
		}
}

/* The same for the first proof that yields. */
static void
write_yielded(struct writer *w, const struct facts *facts)
{
	for (size_t i = 0; i < facts->count && w->gravest != WEIGHT_PROOF && w->result != NULL; i++) {
		const struct fact *fact = &facts->items[i];

		if (judging_weigh(&w->judging, fact) != WEIGHT_PROOF)
			continue;
		if (fact->kind == FACT_REFUSALS)
			fail_with_refusals(w, fact);
		else if (fact->kind == FACT_BROKEN_RULE && fact->evidence != NULL)
			write_broken_rule(w, fact, WEIGHT_PROOF);
		w->gravest = WEIGHT_PROOF;
	}
}

/* The reason comes first, so that it is the one that people read. */
static const struct value *
assemble(struct writer *w, enum verdict verdict, const char *reason)
{
	struct value *all = value_collection(w->arena, VALUE_MAP);
	const struct value *unfinished = value_get(w->parts, "run");

	if (unfinished != NULL)
		value_put_keyword(w->arena, all, "run", unfinished);
	else if (reason != NULL && !value_is_string(value_get(w->result, "error"), reason))
		value_put_keyword(w->arena, all, RESULTS_UNDECIDED, check_failed(w->arena, "%s", reason));
	for (size_t i = 0; i < w->parts->count; i += 2) {
		const struct value *name = w->parts->items[i];

		if (value_find(all, name) == NULL)
			value_put(w->arena, all, name,
			    value_is_keyword(name, "workload") ? w->result : w->parts->items[i + 1]);
	}
	value_put_keyword(w->arena, all, "valid?", verdict_value(verdict));
	return all;
}

const struct value *
results_write(const struct judging *judging, const struct facts *facts)
{
	struct writer w = {
	    .arena = facts->arena, .judging = *judging, .parts = facts->parts, .result = facts_workload(facts)};

	if (facts->parts == NULL)
		return NULL;
	w.judging.is_stalled = false; /* the results still show what was too slow */
	for (size_t i = 0; i < facts->count; i++) {
		const struct fact *fact = &facts->items[i];

		if (fact->kind == FACT_ALWAYS_REFUSED ||
		    fact->kind == FACT_MEMBERSHIP) /* the user's choice comes first */
			write_chosen(&w, facts);
		write_fact(&w, fact);
	}
	write_chosen(&w, facts);
	write_yielded(&w, facts);
	if (judging->is_unfinished)
		withdraw_premature(&w);
	return assemble(&w, judging_verdict(judging, facts), judging_reason(judging, facts));
}
