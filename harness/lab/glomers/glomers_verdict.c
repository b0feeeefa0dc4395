/* What the results of a run mean for a challenge. The playground judges by the same functions. */

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/explain/finding.h"
#include "harness/run/judge/flood_result.h"
#include "harness/run/store/store.h"

bool
glomers_passes(const struct test_case *c, const struct record *run)
{
	return run->results != NULL && run->status == 0 && case_first_missed(c, run->results) == NULL;
}

bool
glomers_has_violations(const struct value *results)
{
	const struct value *warnings = value_get(value_get(results, "protocol"), "warnings");

	return warnings != NULL && warnings->count > 0;
}

bool
glomers_has_too_many_messages(const struct record *run)
{
	return value_get(run->results, "budget") != NULL;
}

const struct value *
glomers_flood(const struct record *run)
{
	return value_get(value_get(run->results, "budget"), "flood");
}

/* A program that ends earlier may just miss something, such as a variable of the environment. */
bool
glomers_has_crashed(const struct record *run)
{
	return record_crash_is(run, "by-itself") && evidence_number(run->crash, "operations") > 0;
}

/*
 * Only a test with a bound on messages has a limit of its own, which says nothing about their size. To reach any other
 * limit of eddy's breaks no rule.
 */
bool
glomers_lacks_verdict(const struct test_case *c, const struct record *run)
{
	return record_crash_is(run, STORE_UNDECIDED) || value_get(glomers_flood(run), "last") != NULL ||
	       (glomers_has_too_many_messages(run) && !case_has_flag(c, "--message-limit"));
}

bool
glomers_is_unknown(const struct record *run)
{
	return run->status == verdict_exit_status(VERDICT_UNKNOWN) && !glomers_has_too_many_messages(run);
}

/* The figure is that of the operations up to the limit. */
static const char *
excess_words(struct arena *arena, const struct test_case *c, const struct value *results)
{
	const struct value *figure = value_get(value_get(results, "budget"), "msgs-per-op");
	const char *words = "had far more messages than the bound allows";

	for (size_t i = 0; figure != NULL && figure->type == VALUE_INT && i < c->figure_count; i++)
		if (strcmp(c->figures[i].name, GLOMERS_MESSAGES) == 0)
			return arena_printf(arena,
			    "%s: about %lld between servers per operation, against a bound of %g", words,
			    (long long)figure->integer, c->figures[i].bound);
	return words;
}

const char *
glomers_verdict_words(struct arena *arena, const struct test_case *c, const struct record *run)
{
	if (run->timed_out)
		return "did not end in time (--stage-limit)";
	if (run->results == NULL)
		return glomers_lacks_verdict(c, run) ? "has no verdict, since eddy had to stop a node" : "crashed";
	if (glomers_lacks_verdict(c, run) && glomers_flood(run) != NULL)
		return arena_printf(
		    arena, "has no verdict, since %s cut it short", flood_subject(arena, glomers_flood(run)));
	if (glomers_lacks_verdict(c, run))
		return "has no verdict, since it reached the limit on messages (--message-limit N raises it)";
	if (glomers_has_too_many_messages(run))
		return excess_words(arena, c, run->results);
	return run->status == 0 ? "is valid" : run->status == 1 ? "is invalid" : "cannot be judged";
}
