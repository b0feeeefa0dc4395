/* The checker of the workload consumer-group: examples under each of the three promises, and its findings. */
#include "check_help.h"
#include "harness/explain/finding.h"
#include "sentence_help.h"
#include "workloads/consumer-group/consumer_group.h"

/* All is about partition 0. The settling time is 10 s. */
#define A " \"A\""
#define B " \"B\""

#define SENDS(ms, process, record)      OP(ms, process, invoke, produce, "[0 \"" record "\"]")
#define ENDS(ms, process, type, record) OP(ms, process, type, produce, "[0 \"" record "\"]")
#define TRIES(ms, type, record)         SENDS(ms, 0, record) ENDS(ms, 0, type, record)
#define PRODUCE(ms, record)             TRIES(ms, ok, record)
#define ASKS(ms, process, offset)       OP(ms, process, invoke, fetch, "[0 " #offset "]")
#define GETS(ms, process, offset, list) OP(ms, process, ok, fetch, "[0 " #offset " [" list "]]")
#define FETCH(ms, offset, list)         ASKS(ms, 1, offset) GETS(ms, 1, offset, list)
#define BOTH                            PRODUCE(1, "a") PRODUCE(2, "b")
#define KILL(ms)                        NEMESIS(ms, kill, "nil") NEMESIS(ms, start, "nil")

#define ALL(verdict)                      \
	{                                 \
		verdict, verdict, verdict \
	}
#define VALID   "true"
#define UNKNOWN ":unknown"

static const char *const models[][2] = {{"at-most-once"}, {"at-least-once"}, {"exactly-once"}};

/* A verdict is VALID, UNKNOWN, or the list of errors. */
static const struct {
	const char *history, *verdicts[3];
} examples[] = {
    {BOTH FETCH(3, 0, "") FETCH(4, 1, B) FETCH(5, 0, A) FETCH(6, 2, "") FETCH(7, 9, ""), ALL(VALID)},

    /* Results and their records. */
    {PRODUCE(1, "a") FETCH(2, 0, A B), ALL("(:invented-result)")},
    {FETCH(1, 0, A) PRODUCE(2, "a"), ALL("(:invented-result)")},
    {TRIES(1, fail, "a") FETCH(2, 0, A), ALL("(:invented-result)")},
    {ASKS(1, 1, 0) SENDS(2, 0, "a") GETS(3, 1, 0, A), ALL(VALID)},
    {TRIES(1, info, "a") FETCH(2, 0, A), ALL(VALID)},
    {TRIES(1, info, "a") FETCH(20000, 0, ""), ALL(VALID)},
    {PRODUCE(1, "a") FETCH(2, 0, A A), {"(:repeated-result)", VALID, "(:repeated-result)"}},
    {TRIES(1, info, "a") FETCH(2, 7, A) FETCH(3, 0, A), {"(:repeated-result)", VALID, "(:repeated-result)"}},

    /* One log. */
    {BOTH FETCH(3, 0, A B) FETCH(4, 0, B), ALL("(:changed-result)")},
    {BOTH FETCH(3, 0, A B) FETCH(4, 1, ""), ALL("(:shrunken-log)")},
    {BOTH ASKS(3, 2, 1) FETCH(4, 0, A B) GETS(5, 2, 1, ""), ALL(VALID)},

    /* Order. */
    {BOTH FETCH(3, 0, B A), {VALID, "(:reordered-results)", "(:reordered-results)"}},
    {SENDS(1, 2, "a") PRODUCE(2, "b") ENDS(3, 2, ok, "a") FETCH(4, 0, B A), ALL(VALID)},
    {TRIES(1, info, "a") SENDS(2, 2, "b") FETCH(3, 0, B A), ALL(VALID)},
    {BOTH FETCH(3, 0, A B A), {"(:repeated-result)", VALID, "(:repeated-result)"}},
    {BOTH FETCH(3, 1, B A), ALL(VALID)}, /* offset 0 may have A, too */

    /* A result is missing once its log has stood still. */
    {PRODUCE(1, "a") FETCH(10000, 0, ""), ALL(UNKNOWN)},
    {PRODUCE(1, "a") FETCH(10001, 0, ""), ALL("(:missing-result)")},
    {BOTH FETCH(9000, 0, A) FETCH(18999, 1, ""), ALL(UNKNOWN)},
    {BOTH FETCH(9000, 0, A) FETCH(19000, 1, ""), ALL("(:missing-result)")},
    {BOTH FETCH(3, 1, B) FETCH(20000, 2, ""), ALL(UNKNOWN)},
    {PRODUCE(1, "a") FETCH(20000, 0, "") FETCH(20001, 0, A), ALL("(:late-result)")},
    {PRODUCE(1, "a") KILL(15000) FETCH(20000, 0, "") FETCH(20001, 0, A), ALL(VALID)},
    {PRODUCE(1, "a") ASKS(20000, 1, 0) KILL(20001) GETS(20002, 1, 0, "") FETCH(20003, 0, A), ALL(VALID)},

    /* Only a fault excuses a loss. */
    {BOTH KILL(3) FETCH(4, 0, B) FETCH(20000, 1, ""), {VALID, "(:missing-result)", "(:missing-result)"}},
    {BOTH KILL(3) FETCH(20000, 0, ""), {UNKNOWN, "(:missing-result)", "(:missing-result)"}},
    {KILL(1) PRODUCE(10001, "a") FETCH(30000, 0, ""), ALL("(:missing-result)")},
};

static void
each_promise_has_its_own_verdicts(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		for (size_t k = 0; k <= 3; k++) {
			const struct check_options options = {.consistency_models = k < 3 ? models[k] : NULL};
			const char *verdict = examples[i].verdicts[k < 3 ? k : 2]; /* the default is exactly-once */

			assert_result_of(check_consumer_group, &options, examples[i].history,
			    verdict[0] == '(' ? "bad-error-types" : "valid?", verdict);
		}
	}
}

static void
some_histories_cannot_be_judged(void **state)
{
	(void)state;
	assert_fails(check_consumer_group, PRODUCE(1, "a") PRODUCE(2, "A") FETCH(3, 0, A A));
	assert_fails(check_consumer_group, OP(1, 0, invoke, produce, "[4 \"a\"]"));
	assert_fails(check_consumer_group, OP(1, 0, invoke, produce, "[0 7]"));
	assert_fails(check_consumer_group, OP(1, 0, invoke, read, "[0 0]"));
	assert_fails(check_consumer_group, ASKS(1, 0, -1));
	assert_fails(check_consumer_group, ASKS(1, 0, 0) OP(2, 0, ok, fetch, "[0 0 7]"));
	assert_fails(check_consumer_group, GETS(1, 0, 0, ""));
	assert_fails(check_consumer_group, "{:process 1, :type :invoke, :f :fetch, :value [0 0], :final? true}\n"
					   "{:process 1, :type :fail, :f :fetch, :value [0 0], :final? true}\n");
}

static void
a_pass_says_which_promise_was_kept(void **state)
{
	static const char *const passes[][2] = {
	    {BOTH KILL(3) FETCH(4, 0, B), "<<group-at-most-once records=2 records count=1>>."},
	    {BOTH FETCH(3, 0, A A A B), "<<group-at-least-once records=2 records count=1>>."},
	    {BOTH FETCH(3, 0, A B), "<<group-exactly-once records=2 records>>."},
	};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		const struct check_options options = {.consistency_models = models[i]};
		struct history history;
		const struct value *result;

		history_from(&history, passes[i][0]);
		result = check_consumer_group(&history.arena, &history, &options);
		assert_int_equal(verdict_of(result), VERDICT_VALID);
		assert_worded(group_measures(&history.arena, result), passes[i][1]);
		history_free(&history);
	}
}

static void
findings_cite_their_witnesses(void **state)
{
	static const char *const findings[][2] = {
	    {TRIES(1, fail, "a") FETCH(2, 0, A),
		"<<group-record record=\"a\" outcome=refused>>. <<group-fetch-has node=a node "
		"result=\"A\" place=<<group-of-partition place=offset 0 partition=0>>>>."},
	    {BOTH FETCH(3, 0, A B B), "<<group-fetch-has node=a node result=\"B\" place=<<group-of-partition "
				      "place=<<group-offsets one=1 other=2>> partition=0>>>>."},
	    {BOTH FETCH(3, 0, A B) FETCH(4, 2, B),
		"<<group-fetch-has node=a node result=\"B\" place=<<group-of-partition place=offset 1 partition=0>>>>. "
		"<<group-fetch-has node=a node result=\"B\" place=offset 2>>."},
	    {PRODUCE(1, "a") FETCH(20000, 0, ""), "<<group-record record=\"a\" outcome=acknowledged>>. "
						  "<<group-no-result time=20.000 s node=a node "
						  "place=<<group-of-partition place=offset 0 partition=0>>>>."},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(findings) / sizeof(findings[0]); i++) {
		const struct explainer explainer = {.meanings = group_meanings, .promises = group_promises};
		const struct check_options options = {0};
		struct history history;
		struct finding finding = {.arena = &history.arena};
		struct evidence evidence = {.history = &history, .explainer = &explainer};

		history_from(&history, findings[i][0]);
		evidence.results = check_one(&history.arena, &history, &options, check_consumer_group, group_meanings);
		assert_true(group_finding(&finding, &evidence));
		assert_worded(finding.seen, findings[i][1]);
		history_free(&history);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_promise_has_its_own_verdicts),
	    cmocka_unit_test(some_histories_cannot_be_judged),
	    cmocka_unit_test(a_pass_says_which_promise_was_kept),
	    cmocka_unit_test(findings_cite_their_witnesses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
