/* Warns of flags without an effect, and adds what a stored run knows beyond its history. */
#include "check_review.h"

#include "harness/check/results.h"
#include "harness/explain/finding_run.h"
#include "harness/run/judge/followers.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/store/stored_facts.h"

#define SPARED "too few operations succeeded to judge the history alone, but the run was valid with these results"

/* ---- flags ------------------------------------------------------------------------------------ */

static void
warn_of_idle_flags(struct arena *arena, struct judgement *judgement, const struct options *user)
{
	static const char *const particular[] = {"allow-negative-balances", "anomalies", "consistency-models", "elle",
	    "group-size", "initial", "linearizable-keys", "ordered-ids", "search-budget", "sequential-keys",
	    "total-amount", NULL};
	const char *const *models = user->test.check.consistency_models;

	for (const char *const *name = particular; *name != NULL; name++)
		if (check_has_flag(user, *name) && !recognition_lists(judgement->histories->flags, *name))
			facts_warn(
			    &judgement->facts, arena_printf(arena, "--%s has no effect on %s", *name, judgement->name));
	if (check_has_flag(user, "availability") && !judgement->is_workload)
		facts_warn(&judgement->facts,
		    arena_printf(arena, "--availability has no effect on the model %s", judgement->name));
	if (check_has_flag(user, "independent") && !judgement->histories->is_one_object &&
	    judgement->histories->stand_in == NULL)
		facts_warn(
		    &judgement->facts, arena_printf(arena, "--independent has no effect on %s", judgement->name));
	if (models != NULL && models[0] == NULL && recognition_lists(judgement->histories->flags, "anomalies"))
		facts_warn(&judgement->facts,
		    "eddy looked only for the anomalies in --anomalies, and checked no consistency model (see "
		    "--consistency-models)");
}

/* ---- the run ---------------------------------------------------------------------------------- */

static const char *
verdict_so_far(const struct judgement *judgement)
{
	return verdict_name(judging_verdict(&judgement->judging, &judgement->facts));
}

/* Whether the checkers have found what they found in the run. They have not run if no client did anything. */
static bool
finds_the_same(const struct judgement *judgement, const struct value *stored)
{
	static const char *const parts[] = {"workload", "stats", "availability", NULL};
	const struct value *count = value_get(value_get(stored, "stats"), "count");
	const struct value *results = results_write(&judgement->judging, &judgement->facts);

	if (!history_has_clients(judgement->history))
		return count != NULL && count->type == VALUE_INT && count->integer == 0;
	for (const char *const *name = parts; *name != NULL; name++)
		if (verdict_of(value_get(results, *name)) != verdict_of(value_get(stored, *name)))
			return false;
	return judgement->is_workload;
}

/* Some runs are valid although too little succeeded: the short ones of a sweep, and those without operations. */
static bool
was_spared(const struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	return verdict_of(run->stored) == VERDICT_VALID && !check_run_is_judged_whole(run) &&
	       run->history->unfinished == NULL && run->flags != NULL && !check_has_flags(user) &&
	       !(run->is_of_maelstrom && history_has_clients(run->history)) && finds_the_same(judgement, run->stored);
}

/* A run judges what is no part of a history: other replies, late ones, and a control run for followers. */
static bool
has_seen_more(const struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	const struct value *stored = value_get(run->stored, "workload");

	return check_run_is_as_it_ran(run, user) && facts_find(&judgement->facts, FACT_ANOMALY) == NULL &&
	       (value_get(stored, CHECK_OVERLOOKED) != NULL || value_get(stored, NO_REPLY_KEY) != NULL ||
		   value_get(stored, FOLLOWERS_KEY) != NULL);
}

/* The run's results take the place of those for its history alone. */
static void
adopt_results(struct judgement *judgement, const struct value *stored)
{
	struct facts *facts = &judgement->facts;

	*facts = (struct facts){.arena = facts->arena, .parts = check_with(facts->arena, stored, "valid?", NULL)};
	if (verdict_of(stored) != VERDICT_VALID)
		facts_add(facts,
		    (struct fact){.kind = verdict_of(stored) == VERDICT_INVALID ? FACT_STORED_FAILURE : FACT_UNTESTED});
}

static void
add_what_only_the_run_saw(struct judgement *judgement, const struct check_run *run)
{
	static const char *const parts[] = {
	    "protocol", "liveness", "membership", FINDING_BUDGETS_KEY, "claims", "storm", NULL};
	struct facts *facts = &judgement->facts;

	for (const char *const *name = parts; *name != NULL && verdict_of(run->stored) == VERDICT_INVALID; name++) {
		const struct value *part = value_get(run->stored, *name);

		if (verdict_of(part) != VERDICT_INVALID)
			continue;
		facts_put_part(facts, *name, part);
		facts_add(facts, (struct fact){.kind = FACT_STORED_FAILURE, .signature = *name});
		facts_warn(facts, arena_printf(facts->arena,
				      "the run was invalid for its :%s, which no history shows: see `eddy why %s`",
				      *name, run->folder));
	}
}

/* What Maelstrom's way has let pass may be a proof in eddy's. */
static void
add_what_the_run_excused(struct judgement *judgement, const struct check_run *run)
{
	struct stored_facts stored = {};

	if (!stored_facts_read(&stored, judgement->facts.arena, run->folder))
		return;
	for (struct fact *fact = stored.facts.items; fact < stored.facts.items + stored.facts.count; fact++) {
		if (fact->kind == FACT_VIOLATION && fact->overlooked != NULL)
			fact->text = fact->overlooked;
		if (fact->kind == FACT_VIOLATION || fact->kind == FACT_STORM || fact->kind == FACT_NO_REPLY)
			facts_add(&judgement->facts, *fact);
	}
}

/* Returns whether the results are those of a run of eddy's, even if the folder has nothing else of it. */
static bool
is_own(const struct check_run *run)
{
	return check_run_is_own(run->folder) || value_get(run->stored, "protocol") != NULL;
}

/*
 * A folder without its facts may lack what has decided the run. Only an anomaly stands against the run's verdict, and
 * only if the checker had the run's flags and a whole history.
 */
static void
withhold_verdict(struct judgement *judgement, const struct check_run *run)
{
	if (run->flags != NULL && facts_find(&judgement->facts, FACT_ANOMALY) != NULL &&
	    value_get(run->stored, "workload") != NULL)
		return;
	*judgement = check_unjudged(judgement->facts.arena, judgement->history,
	    arena_printf(judgement->facts.arena, "the run's verdict depends on %s, which its folder lacks",
		run->flags == NULL ? "its flags" : "facts beyond its history"));
}

static void
warn_of_other_verdict(struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	struct facts *facts = &judgement->facts;

	if (run->is_of_maelstrom)
		facts_warn(
		    facts, arena_printf(facts->arena, "the run itself was %s for Maelstrom: see `eddy compare %s`",
			       run->verdict, run->folder));
	else if (!check_run_is_own(run->folder))
		facts_warn(facts, arena_printf(facts->arena,
				      "the run itself was %s, as the results.edn of its folder says", run->verdict));
	else
		facts_warn(facts, arena_printf(facts->arena, "the run itself was %s%s%s%s", run->verdict,
				      run->failure != NULL ? ": " : "", run->failure != NULL ? run->failure : "",
				      !run->is_whole || check_has_flags(user)
					  ? " (to judge it as the run did, give its folder and no flags)"
					  : ""));
}

static bool
differs(const struct judgement *judgement, const struct check_run *run)
{
	return run->verdict != NULL && strcmp(verdict_so_far(judgement), run->verdict) != 0;
}

/* The history has been judged like any other, but the run's results may say more. */
static void
consult_results(struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	if (differs(judgement, run) && was_spared(judgement, user, run)) {
		adopt_results(judgement, run->stored);
		facts_warn(&judgement->facts, SPARED);
	} else if (differs(judgement, run) && has_seen_more(judgement, user, run)) {
		adopt_results(judgement, run->stored);
	}
	if (!run->is_whole)
		return;
	add_what_only_the_run_saw(judgement, run);
	if (user->strict_given && run->is_as_maelstrom)
		add_what_the_run_excused(judgement, run);
	if (differs(judgement, run) && check_run_is_as_it_ran(run, user) && is_own(run) &&
	    judging_verdict(&judgement->judging, &judgement->facts) != VERDICT_UNKNOWN)
		withhold_verdict(judgement, run);
}

/* The verdict is already the run's. This only says what a reader of the history would miss. */
static void
explain_run_facts(struct judgement *judgement, const struct check_run *run)
{
	struct judging alone = judgement->judging;

	alone.is_short = false;
	if (judging_verdict(&judgement->judging, &judgement->facts) == VERDICT_VALID &&
	    (judging_verdict(&alone, &judgement->facts) != VERDICT_VALID || !history_has_clients(run->history)))
		facts_warn(&judgement->facts, SPARED);
	add_what_only_the_run_saw(judgement, run);
}

void
check_review(struct arena *arena, struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	if (!check_run_is_judged_whole(run))
		facts_add_unfinished(&judgement->facts, &judgement->judging, run->history);
	if (judgement->has_run_facts)
		explain_run_facts(judgement, run);
	else if (run->stored != NULL)
		consult_results(judgement, user, run);
	if (judgement->histories != NULL)
		warn_of_idle_flags(arena, judgement, user);
	facts_warn(&judgement->facts, run->warning);
	if (differs(judgement, run))
		warn_of_other_verdict(judgement, user, run);
	judgement->results = results_write(&judgement->judging, &judgement->facts);
}
