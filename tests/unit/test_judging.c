/* The function that turns facts into a verdict: a table of cases, and what holds for all facts in all circumstances. */
#include "check_help.h"
#include "harness/check/named_errors.h"
#include "harness/check/results.h"
#include "harness/run/judge/refusals.h"

constexpr enum verdict VALID = VERDICT_VALID;
constexpr enum verdict UNKNOWN = VERDICT_UNKNOWN;
constexpr enum verdict INVALID = VERDICT_INVALID;

#define FAIL_ON(kind) .choice.fail_on = (kind)

static const struct verdict_case {
	enum fact_kind kind;
	const char *signature;
	enum verdict eddy, maelstrom;
	struct judging when; /* but for the way */
} cases[] = {
    {FACT_ANOMALY, NULL, INVALID, INVALID, .when = {}},
    {FACT_ANOMALY, NULL, INVALID, INVALID, .when = {.is_short = true, .is_unfinished = true, .is_stalled = true}},
    {FACT_UNDECIDED, NULL, UNKNOWN, UNKNOWN, .when = {}},
    {FACT_UNDECIDED, NULL, UNKNOWN, UNKNOWN, .when = {.is_short = true}},
    {FACT_TOO_FEW, NULL, UNKNOWN, UNKNOWN, .when = {}},
    {FACT_TOO_FEW, NULL, VALID, VALID, .when = {.is_short = true}},
    {FACT_TOO_SHORT, NULL, UNKNOWN, INVALID, .when = {}},
    {FACT_TOO_SHORT, NULL, VALID, VALID, .when = {.is_short = true}},
    {FACT_TOO_SHORT, NULL, UNKNOWN, UNKNOWN, .when = {.is_unfinished = true}},
    {FACT_UNAVAILABLE, NULL, INVALID, INVALID, .when = {.is_short = true}},
    {FACT_UNAVAILABLE, NULL, UNKNOWN, INVALID, .when = {.is_stalled = true}},
    {FACT_NEVER_SUCCEEDS, NULL, INVALID, VALID, .when = {.is_short = true}},
    {FACT_NO_SUBKIND, NULL, UNKNOWN, VALID, .when = {}},
    {FACT_NO_SUBKIND, NULL, VALID, VALID, .when = {.is_short = true}},

    {FACT_BROKEN_RULE, "missing-value", INVALID, VALID, .when = {}},
    {FACT_BROKEN_RULE, "missing-value", INVALID, VALID, .when = {.is_stalled = true}},
    {FACT_BROKEN_RULE, "missing-value", INVALID, INVALID, .when = {FAIL_ON("missing-value")}},
    {FACT_BROKEN_RULE, "missing-value", VALID, VALID, .when = {FAIL_ON("wrong-sum")}},
    {FACT_BROKEN_RULE, "missing-value", VALID, VALID, .when = {.choice.graver_than = "missing-value"}},
    {FACT_BROKEN_RULE, "missing-value", INVALID, VALID, .when = {.choice.graver_than = "wrong-answer"}},
    {FACT_BROKEN_RULE, "uncommitted-zero", VALID, VALID, .when = {}},
    {FACT_BROKEN_RULE, "uncommitted-zero", INVALID, INVALID, .when = {FAIL_ON("uncommitted-zero")}},
    {FACT_FINAL_ANOMALY, "final-anomaly", INVALID, VALID, .when = {}},
    {FACT_NO_REPLY, RANKS_NO_REPLY, INVALID, VALID, .when = {}},
    {FACT_REFUSALS, RANKS_REFUSED, INVALID, VALID, .when = {}},
    {FACT_REFUSALS, RANKS_REFUSED, INVALID, INVALID, .when = {.maelstrom_lacks = true}},
    {FACT_SOME_REFUSALS, RANKS_REFUSED, VALID, VALID, .when = {.maelstrom_lacks = true}},
    {FACT_SOME_REFUSALS, RANKS_REFUSED, INVALID, INVALID, .when = {FAIL_ON(RANKS_REFUSED)}},
    {FACT_ALWAYS_REFUSED, NULL, INVALID, VALID, .when = {}},
    {FACT_NO_FINAL_READ, NULL, UNKNOWN, VALID, .when = {}},
    {FACT_NO_FINAL_READ, NULL, UNKNOWN, UNKNOWN, .when = {.maelstrom_lacks = true}},
    {FACT_UNINSPECTED, NULL, UNKNOWN, VALID, .when = {.is_short = true}},

    {FACT_VIOLATION, "schema", INVALID, VALID, .when = {}},
    {FACT_VIOLATION, "schema", INVALID, VALID, .when = {FAIL_ON("wrong-sum")}},
    {FACT_VIOLATION, "reply-twice", VALID, VALID, .when = {FAIL_ON("wrong-sum")}},
    {FACT_CLAIM, NULL, INVALID, VALID, .when = {}},
    {FACT_STORM, NULL, INVALID, VALID, .when = {}},
    {FACT_LIVENESS, NULL, INVALID, INVALID, .when = {}},
    {FACT_LIVENESS, NULL, UNKNOWN, INVALID, .when = {.is_stalled = true}},
    {FACT_MEMBERSHIP, NULL, INVALID, INVALID, .when = {.is_short = true}},
    {FACT_BUDGET, NULL, INVALID, INVALID, .when = {}},
    {FACT_STORED_FAILURE, NULL, INVALID, INVALID, .when = {}},
    {FACT_UNTESTED, NULL, UNKNOWN, UNKNOWN, .when = {.is_short = true}},
    {FACT_INCOMPLETE, NULL, UNKNOWN, VALID, .when = {}},
    {FACT_NO_CHECKED, NULL, UNKNOWN, VALID, .when = {}},

    {FACT_WARNING, NULL, VALID, VALID, .when = {}},
    {FACT_SILENCE, RANKS_UNANSWERED, VALID, VALID, .when = {}},
    {FACT_SILENCE, RANKS_UNANSWERED, INVALID, INVALID, .when = {FAIL_ON(RANKS_UNANSWERED)}},
    {FACT_LATE, RANKS_LATE, VALID, VALID, .when = {}},
    {FACT_DIVERGED, NULL, VALID, VALID, .when = {}},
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

/* Returns the name of the error that the results show for two facts, of which the second has that of refusals. */
static const char *
shown_error(struct arena *arena, struct judging judging, enum fact_kind second, bool yields)
{
	struct named_error error = {.name = "second"};
	struct facts facts = {.arena = arena};
	struct fact fact = fact_of(arena, &(struct verdict_case){.kind = second});
	const struct value *names;

	named_error_add(arena, &error, &value_nil);
	fact.evidence = refusals_evidence(arena, &error, "it is so");
	fact.yields = yields;
	facts_put_part(&facts, "workload", facts_entry(&facts, "valid?", &value_true));
	facts_add(&facts, fact_of(arena, &(struct verdict_case){.kind = FACT_SILENCE, .signature = RANKS_UNANSWERED}));
	facts_add(&facts, fact);
	names = value_get(value_get(results_write(&judging, &facts), "workload"), "bad-error-types");
	return names != NULL ? names->items[0]->text : "";
}

static void
the_results_show_a_proof(void **)
{
	const struct judging chooses = {FAIL_ON(RANKS_UNANSWERED)};
	struct arena arena = {};

	assert_string_equal(shown_error(&arena, (struct judging){}, FACT_ALWAYS_REFUSED, false), "second");
	assert_string_equal(shown_error(&arena, (struct judging){}, FACT_REFUSALS, true), "second");
	assert_string_equal(shown_error(&arena, chooses, FACT_ALWAYS_REFUSED, false), RANKS_UNANSWERED);
	assert_string_equal(shown_error(&arena, chooses, FACT_MEMBERSHIP, false), RANKS_UNANSWERED);
	arena_free(&arena);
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
	    cmocka_unit_test(the_results_show_a_proof),
	    cmocka_unit_test(kinds_keep_their_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
