/* The function that turns facts into a verdict: a table of cases, and what holds for all facts in all circumstances. */
#include "check_help.h"
#include "harness/check/results.h"

constexpr enum verdict VALID = VERDICT_VALID, UNKNOWN = VERDICT_UNKNOWN, INVALID = VERDICT_INVALID;

#define FAIL_ON(kind) .choice.fail_on = (kind)

static const struct verdict_case {
	enum fact_kind kind;
	const char *signature;
	struct judging when; /* but for the way */
	enum verdict eddy, maelstrom;
} cases[] = {
    {FACT_ANOMALY, NULL, {}, INVALID, INVALID},
    {FACT_ANOMALY, NULL, {.is_short = true, .is_unfinished = true, .is_stalled = true}, INVALID, INVALID},
    {FACT_UNDECIDED, NULL, {}, UNKNOWN, UNKNOWN},
    {FACT_UNDECIDED, NULL, {.is_short = true}, UNKNOWN, UNKNOWN},
    {FACT_TOO_FEW, NULL, {}, UNKNOWN, UNKNOWN},
    {FACT_TOO_FEW, NULL, {.is_short = true}, VALID, VALID},
    {FACT_TOO_SHORT, NULL, {}, UNKNOWN, INVALID},
    {FACT_TOO_SHORT, NULL, {.is_short = true}, VALID, VALID},
    {FACT_TOO_SHORT, NULL, {.is_unfinished = true}, UNKNOWN, UNKNOWN},
    {FACT_UNAVAILABLE, NULL, {.is_short = true}, INVALID, INVALID},
    {FACT_UNAVAILABLE, NULL, {.is_stalled = true}, UNKNOWN, INVALID},
    {FACT_NEVER_SUCCEEDS, NULL, {.is_short = true}, INVALID, VALID},
    {FACT_NO_SUBKIND, NULL, {}, UNKNOWN, VALID},
    {FACT_NO_SUBKIND, NULL, {.is_short = true}, VALID, VALID},

    {FACT_BROKEN_RULE, "missing-value", {}, INVALID, VALID},
    {FACT_BROKEN_RULE, "missing-value", {.is_stalled = true}, INVALID, VALID},
    {FACT_BROKEN_RULE, "missing-value", {FAIL_ON("missing-value")}, INVALID, INVALID},
    {FACT_BROKEN_RULE, "missing-value", {FAIL_ON("wrong-sum")}, VALID, VALID},
    {FACT_BROKEN_RULE, "missing-value", {.choice.graver_than = "missing-value"}, VALID, VALID},
    {FACT_BROKEN_RULE, "missing-value", {.choice.graver_than = "wrong-answer"}, INVALID, VALID},
    {FACT_BROKEN_RULE, "uncommitted-zero", {}, VALID, VALID},
    {FACT_BROKEN_RULE, "uncommitted-zero", {FAIL_ON("uncommitted-zero")}, INVALID, INVALID},
    {FACT_FINAL_ANOMALY, "final-anomaly", {}, INVALID, VALID},
    {FACT_NO_REPLY, RANKS_NO_REPLY, {}, INVALID, VALID},
    {FACT_REFUSALS, RANKS_REFUSED, {}, INVALID, VALID},
    {FACT_REFUSALS, RANKS_REFUSED, {.maelstrom_lacks = true}, INVALID, INVALID},
    {FACT_SOME_REFUSALS, RANKS_REFUSED, {.maelstrom_lacks = true}, VALID, VALID},
    {FACT_SOME_REFUSALS, RANKS_REFUSED, {FAIL_ON(RANKS_REFUSED)}, INVALID, INVALID},
    {FACT_ALWAYS_REFUSED, NULL, {}, INVALID, VALID},
    {FACT_NO_FINAL_READ, NULL, {}, UNKNOWN, VALID},
    {FACT_NO_FINAL_READ, NULL, {.maelstrom_lacks = true}, UNKNOWN, UNKNOWN},
    {FACT_UNINSPECTED, NULL, {.is_short = true}, UNKNOWN, VALID},

    {FACT_VIOLATION, "schema", {}, INVALID, VALID},
    {FACT_VIOLATION, "schema", {FAIL_ON("wrong-sum")}, INVALID, VALID},
    {FACT_VIOLATION, "reply-twice", {FAIL_ON("wrong-sum")}, VALID, VALID},
    {FACT_CLAIM, NULL, {}, INVALID, VALID},
    {FACT_STORM, NULL, {}, INVALID, VALID},
    {FACT_LIVENESS, NULL, {}, INVALID, INVALID},
    {FACT_LIVENESS, NULL, {.is_stalled = true}, UNKNOWN, INVALID},
    {FACT_MEMBERSHIP, NULL, {.is_short = true}, INVALID, INVALID},
    {FACT_BUDGET, NULL, {}, INVALID, INVALID},
    {FACT_STORED_FAILURE, NULL, {}, INVALID, INVALID},
    {FACT_UNTESTED, NULL, {.is_short = true}, UNKNOWN, UNKNOWN},
    {FACT_INCOMPLETE, NULL, {}, UNKNOWN, VALID},
    {FACT_NO_CHECKED, NULL, {}, UNKNOWN, VALID},

    {FACT_WARNING, NULL, {}, VALID, VALID},
    {FACT_SILENCE, RANKS_UNANSWERED, {}, VALID, VALID},
    {FACT_SILENCE, RANKS_UNANSWERED, {FAIL_ON(RANKS_UNANSWERED)}, INVALID, INVALID},
    {FACT_LATE, RANKS_LATE, {}, VALID, VALID},
    {FACT_DIVERGED, NULL, {}, VALID, VALID},
};

constexpr size_t CASES = sizeof(cases) / sizeof(*cases);

/* Returns a fact that has all that any kind may need. */
static struct fact
fact_of(struct arena *arena, const struct verdict_case *c)
{
	const struct value *witnesses = ranks_witness(arena, 0, "It is marked");
	struct value *evidence = value_collection(arena, VALUE_MAP);
	struct fact fact = {.kind = c->kind,
	    .signature = c->signature != NULL ? c->signature : "other",
	    .text = "it is so",
	    .witnesses = witnesses,
	    .evidence = evidence};

	value_put_keyword(arena, evidence, "title", value_string(arena, fact.text));
	value_put_keyword(arena, evidence, "witnesses", witnesses);
	assert_true(results_can_write(&fact));
	return fact;
}

static enum verdict
verdict_in(struct judging judging, enum way way, struct fact *items, size_t count)
{
	judging.way = way;
	return judging_verdict(&judging, &(struct facts){.items = items, .count = count});
}

static void
each_fact_alone_has_its_verdict(void **)
{
	bool is_covered[FACT_KINDS] = {};
	struct arena arena = {};

	assert_int_equal(verdict_in((struct judging){}, WAY_EDDY, NULL, 0), VALID);
	for (const struct verdict_case *c = cases; c < cases + CASES; c++) {
		struct fact fact = fact_of(&arena, c);

		if (verdict_in(c->when, WAY_EDDY, &fact, 1) != c->eddy ||
		    verdict_in(c->when, WAY_MAELSTROM, &fact, 1) != c->maelstrom)
			fail_msg("case %td, of the kind %s", c - cases, judging_name(c->kind));
		is_covered[c->kind] = true;
	}
	for (enum fact_kind kind = 0; kind < FACT_KINDS; kind++)
		if (!is_covered[kind])
			fail_msg("the kind %s has no case", judging_name(kind));
	arena_free(&arena);
}

/* Returns the verdict in the map of two facts. */
static enum verdict
written_verdict(const struct judging *judging, const struct fact pair[2])
{
	struct arena arena = {};
	struct facts facts = {.arena = &arena};
	enum verdict verdict;

	facts_put_part(&facts, "workload", facts_entry(&facts, "valid?", &value_true));
	facts_add(&facts, pair[0]);
	facts_add(&facts, pair[1]);
	verdict = verdict_of(results_write(judging, &facts));
	arena_free(&arena);
	return verdict;
}

/* The verdict of two facts is the worse of their own, so no fact hides a proof, and none but a proof hides a doubt. */
static void
check_pair(struct judging judging, struct fact pair[2])
{
	for (judging.way = 0; judging.way < WAYS; judging.way++) {
		const enum verdict worse = verdict_worse(
		    verdict_in(judging, judging.way, &pair[0], 1), verdict_in(judging, judging.way, &pair[1], 1));

		if (verdict_in(judging, judging.way, pair, 2) != worse || written_verdict(&judging, pair) != worse)
			fail_msg("%s, and then %s", judging_name(pair[0].kind), judging_name(pair[1].kind));
	}
}

static void
no_fact_hides_a_proof(void **)
{
	struct arena arena = {};

	for (size_t i = 0; i < CASES * CASES; i++) {
		const struct verdict_case *first = &cases[i / CASES], *second = &cases[i % CASES];
		struct fact pair[2] = {fact_of(&arena, first), fact_of(&arena, second)};

		for (int flags = 0; flags < 4; flags++) {
			pair[1].is_minor = (flags & 1) != 0;
			pair[1].yields = (flags & 2) != 0;
			check_pair(first->when, pair);
			check_pair(second->when, pair);
		}
	}
	arena_free(&arena);
}

/* Whatever fails in Maelstrom's way is at least a doubt in eddy's. */
static void
eddy_passes_nothing_that_maelstrom_fails(void **)
{
	for (const struct verdict_case *c = cases; c < cases + CASES; c++)
		assert_false(c->eddy == VALID && c->maelstrom != VALID);
	for (enum fact_kind kind = 0; kind < FACT_KINDS; kind++)
		if (judging_usual(WAY_MAELSTROM, kind) >= WEIGHT_DOUBT)
			assert_true(judging_usual(WAY_EDDY, kind) >= WEIGHT_DOUBT);
}

static void
the_first_doubt_is_the_reason(void **)
{
	struct fact items[] = {{.kind = FACT_WARNING, .text = "a warning"}, {.kind = FACT_UNTESTED, .text = "first"},
	    {.kind = FACT_INCOMPLETE, .text = "second"}, {.kind = FACT_LIVENESS}};
	struct facts facts = {.items = items, .count = 3};

	assert_string_equal(judging_reason(&(struct judging){}, &facts), "first");
	facts.count = 4;
	assert_null(judging_reason(&(struct judging){}, &facts));
	assert_string_equal(judging_reason(&(struct judging){.is_stalled = true}, &facts), JUDGING_STALLED);
}

/* Stored runs have these names. */
static void
kinds_keep_their_names(void **)
{
	static const char names[] =
	    " anomaly undecided too-few too-short unavailable never-succeeds no-subkind broken-rule final-anomaly"
	    " no-reply refusals some-refusals always-refused no-final-read uninspected violation claim storm liveness"
	    " membership budget stored-failure untested incomplete no-checked-build warning silence late diverged";
	struct buffer all = {};

	for (enum fact_kind kind = 0; kind < FACT_KINDS; kind++)
		buffer_printf(&all, " %s", judging_name(kind));
	assert_string_equal(buffer_string(&all), names);
	buffer_free(&all);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_fact_alone_has_its_verdict),
	    cmocka_unit_test(no_fact_hides_a_proof),
	    cmocka_unit_test(eddy_passes_nothing_that_maelstrom_fails),
	    cmocka_unit_test(the_first_doubt_is_the_reason),
	    cmocka_unit_test(kinds_keep_their_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
