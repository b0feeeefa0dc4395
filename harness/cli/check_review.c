/* Warns of flags without an effect, and adds what a stored run knows beyond its history. */
#include "check_review.h"

#include "harness/check/unfinished_run.h"
#include "harness/run/judge/followers.h"
#include "harness/run/judge/no_reply.h"

/* ---- flags ------------------------------------------------------------------------------------ */

static void
warn(struct arena *arena, struct judgement *judgement, const char *warning)
{
	const struct value *workload = check_warn(arena, value_get(judgement->results, "workload"), warning);

	judgement->results = check_with(arena, judgement->results, "workload", workload);
}

static void
warn_of_idle_flags(struct arena *arena, struct judgement *judgement, const struct options *user)
{
	static const char *const particular[] = {"allow-negative-balances", "anomalies", "consistency-models", "elle",
	    "group-size", "initial", "linearizable-keys", "ordered-ids", "search-budget", "sequential-keys",
	    "total-amount", NULL};
	const char *const *models = user->test.check.consistency_models;

	for (const char *const *name = particular; *name != NULL; name++)
		if (check_has_flag(user, *name) && !recognition_lists(judgement->histories->flags, *name))
			warn(arena, judgement, arena_printf(arena, "--%s has no effect on %s", *name, judgement->name));
	if (check_has_flag(user, "availability") && !judgement->is_workload)
		warn(arena, judgement,
		    arena_printf(arena, "--availability has no effect on the model %s", judgement->name));
	if (check_has_flag(user, "independent") && !judgement->histories->is_one_object &&
	    judgement->histories->stand_in == NULL)
		warn(arena, judgement, arena_printf(arena, "--independent has no effect on %s", judgement->name));
	if (models != NULL && models[0] == NULL && recognition_lists(judgement->histories->flags, "anomalies"))
		warn(arena, judgement,
		    "eddy looked only for the anomalies in --anomalies, and checked no consistency model (see "
		    "--consistency-models)");
}

/* ---- the run ---------------------------------------------------------------------------------- */

static void
add_part(struct arena *arena, struct judgement *judgement, const char *name, const struct value *part)
{
	const struct value *results = judgement->results;
	enum verdict verdict = verdict_worse(verdict_of(results), verdict_of(part));

	judgement->results =
	    check_with(arena, check_with(arena, results, name, part), "valid?", verdict_value(verdict));
}

/* The run has judged what is no part of a history: other replies, late ones, and a control run for followers. */
static void
take_workload_of_run(struct arena *arena, struct judgement *judgement, const struct check_run *run)
{
	const struct value *stored = value_get(run->stored, "workload"),
			   *own = value_get(judgement->results, "workload");

	if (result_is_failure(own) || verdict_of(own) == verdict_of(stored) ||
	    (value_get(stored, CHECK_OVERLOOKED) == NULL && value_get(stored, NO_REPLY_KEY) == NULL &&
		value_get(stored, FOLLOWERS_KEY) == NULL))
		return;
	judgement->results = check_with(arena, check_with(arena, judgement->results, "workload", stored), "valid?",
	    verdict_value(verdict_of(run->stored)));
}

static void
add_what_only_the_run_saw(struct arena *arena, struct judgement *judgement, const struct check_run *run)
{
	static const char *const parts[] = {"protocol", "liveness", NULL};

	for (const char *const *name = parts; *name != NULL; name++) {
		const struct value *part = value_get(run->stored, *name);

		if (part == NULL || verdict_of(part) != VERDICT_INVALID)
			continue;
		add_part(arena, judgement, *name, part);
		warn(arena, judgement,
		    arena_printf(arena, "the run was invalid for its :%s, which no history shows: see `eddy why %s`",
			*name, run->folder));
	}
}

/* Whether the checkers have found what they found in the run. They have not run if no client did anything. */
static bool
finds_the_same(const struct judgement *judgement, const struct value *stored)
{
	static const char *const parts[] = {"workload", "stats", "availability", NULL};
	const struct value *count = value_get(value_get(stored, "stats"), "count");

	if (!history_has_clients(judgement->history))
		return count != NULL && count->type == VALUE_INT && count->integer == 0;
	for (const char *const *name = parts; *name != NULL; name++)
		if (verdict_of(value_get(judgement->results, *name)) != verdict_of(value_get(stored, *name)))
			return false;
	return judgement->is_workload;
}

/* Some runs are valid although too little succeeded: the short ones of a sweep, and those without operations. */
static void
spare_as_the_run_was(struct arena *arena, struct judgement *judgement, const struct check_run *run)
{
	if (verdict_of(judgement->results) == VERDICT_VALID ||
	    (run->is_of_maelstrom && history_has_clients(run->history)) || !finds_the_same(judgement, run->stored))
		return;
	judgement->results = check_with(arena, judgement->results, "valid?", &value_true);
	warn(arena, judgement,
	    "too few operations succeeded to judge the history alone, but the run was valid with these results");
}

void
check_review(struct arena *arena, struct judgement *judgement, const struct options *user, const struct check_run *run)
{
	bool was_valid = run->verdict != NULL && strcmp(run->verdict, verdict_name(VERDICT_VALID)) == 0;

	if (judgement->histories != NULL)
		warn_of_idle_flags(arena, judgement, user);
	if (run->warning != NULL)
		warn(arena, judgement, run->warning);
	if (!check_run_is_judged_whole(run))
		judgement->results = check_unfinished(arena, judgement->results, run->history);
	if (run->verdict == NULL)
		return;
	if (was_valid && !check_run_is_judged_whole(run) && run->history->unfinished == NULL && run->flags != NULL &&
	    !check_has_flags(user))
		spare_as_the_run_was(arena, judgement, run);
	if (run->is_whole && !run->is_of_maelstrom && !check_has_flags(user))
		take_workload_of_run(arena, judgement, run);
	if (!was_valid && run->is_whole)
		add_what_only_the_run_saw(arena, judgement, run);
	if (strcmp(verdict_name(verdict_of(judgement->results)), run->verdict) == 0)
		return;
	if (run->is_of_maelstrom)
		warn(arena, judgement,
		    arena_printf(arena, "the run itself was %s for Maelstrom: see `eddy compare %s`", run->verdict,
			run->folder));
	else if (!check_run_is_own(run->folder))
		warn(arena, judgement,
		    arena_printf(arena, "the run itself was %s, as the results.edn of its folder says", run->verdict));
	else
		warn(arena, judgement,
		    arena_printf(arena, "the run itself was %s%s%s%s", run->verdict, run->failure != NULL ? ": " : "",
			run->failure != NULL ? run->failure : "",
			!run->is_whole || check_has_flags(user)
			    ? " (to judge it as the run did, give its folder and no flags)"
			    : ""));
}
