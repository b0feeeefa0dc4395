/* Every name that a checker can put into a result has an explanation. */
#include "harness/check/meanings.h"

#include "check_help.h"
#include "harness/check/elle/consistency.h"
#include "harness/run/workload/workload.h"
#include "sentence_help.h"
#include "workloads/kafka/kafka_check.h"

#define DONE(time, process, f, asked, answered) OP(time, process, invoke, f, asked) OP(time, process, ok, f, answered)
/* In the end n0 is asked who leads. */
#define LAST(type, value) \
	"{:process 0, :type :" type ", :f :leader, :value " value ", :final? true, :node \"n0\", :client \"c0\"}\n"

/* After 20 s n0 is asked who is alive. */
#define MEMBERS(type, value)                                                                             \
	"{:time 20000000000, :process 0, :type :" type ", :f :members, :value " value ", :node \"n0\", " \
	":client \"c0\"}\n"

static const struct workload *
named(const char *name)
{
	const struct workload *workload = workload_find(name);

	assert_non_null(workload);
	return workload;
}

/* A sentence begins with a capital letter and ends with a full stop. */
static void
assert_explained(const struct meaning *own, const char *name)
{
	const char *meaning = meaning_of(own, name);

	if (meaning == NULL)
		fail_msg("%s has no explanation", name);
	assert_in_range(meaning[0], 'A', 'Z');
	assert_int_equal(meaning[strlen(meaning) - 1], '.');
}

static void
anomalies_and_models_are_explained(void **state)
{
	(void)state;
	for (int i = 0; i < ANOMALY_COUNT; i++)
		assert_explained(NULL, anomaly_name(i));
	for (int i = 0; i < MODEL_COUNT; i++)
		assert_explained(NULL, model_name(i));
	for (int i = 0; i < KAFKA_ERRORS; i++)
		assert_explained(named("kafka")->checker.explain.meanings, kafka_error_name(i));
	assert_null(meaning_of(NULL, "nonsense"));
}

/* A name has one meaning: a workload's table does not hide a shared one. */
static void
own_names_are_not_shared(void **state)
{
	(void)state;
	for (const struct workload *const *workload = workloads; *workload != NULL; workload++) {
		const struct meaning *own = (*workload)->checker.explain.meanings;

		for (const struct meaning *row = own; row != NULL && row->name != NULL; row++) {
			assert_explained(own, row->name);
			assert_null(meaning_of(NULL, row->name));
		}
	}
}

/* Histories in which as much is wrong as possible, so that the results have all their keys. */
static const struct {
	const char *workload;
	const char *history;
} bad[] = {
    {"echo", DONE(1, 0, echo, "\"a\"", "{:echo \"b\"}")},
    {"unique-ids", DONE(1, 0, generate, "nil", "7") DONE(2, 0, generate, "nil", "7")},
    {"g-set", DONE(1, 0, add, "1", "1") DONE(2, 0, add, "2", "2") DONE(3, 0, read, "nil", "[1 2 2]")
		  DONE(4, 0, read, "nil", "[2]")},
    {"pn-counter", DONE(1, 0, add, "1", "1") "{:process 0, :type :invoke, :f :read, :value nil, :final? true}\n"
					     "{:process 0, :type :ok, :f :read, :value 5, :final? true}\n"},
    {"lin-kv", DONE(1, 0, write, "[1 1]", "[1 1]") DONE(2, 0, read, "[1 nil]", "[1 2]")},
    {"bank", DONE(1, 0, read, "nil", "{0 -1}") DONE(2, 0, snapshot, "nil", "{:balances {}, :under-way {}}")},
    {"kafka", DONE(1, 0, send, "[[:send \"a\" 1]]", "[[:send \"a\" [0 1]]]") DONE(2, 0, send, "[[:send \"a\" 2]]",
		  "[[:send \"a\" [1 2]]]") DONE(3, 0, poll, "[[:poll]]", "[[:poll {\"a\" [[1 2]]}]]")},
    {"txn-list-append", DONE(1, 0, txn, "[[:append 1 1]]", "[[:append 1 1]]") DONE(
			    2, 0, txn, "[[:r 1 nil]]", "[[:r 1 []]]") DONE(3, 0, txn, "[[:r 1 nil]]", "[[:r 1 [1]]]")},
    {"or-set", DONE(1, 0, add, "1", "1") "{:process 0, :type :invoke, :f :read, :value nil, :final? true}\n"
					 "{:process 0, :type :ok, :f :read, :value [2], :final? true}\n"
					 "{:process 1, :type :invoke, :f :read, :value nil, :final? true}\n"
					 "{:process 1, :type :ok, :f :read, :value [1], :final? true}\n"},
    {"causal", DONE(1, 0, post, "[1 0]", "[1 0]") DONE(2, 0, read, "nil", "[1 9 9]") DONE(3, 0, post, "[2 3]", "[2 3]")
		   DONE(4, 0, read, "nil", "[2]") "{:process 0, :type :invoke, :f :read, :value nil, :final? true}\n"
						  "{:process 0, :type :ok, :f :read, :value [], :final? true}\n"},
    {"txn-rw-register", DONE(1, 0, txn, "[[:w 1 1] [:r 1 nil]]", "[[:w 1 1] [:r 1 2]]")},
    {"election", DONE(1, 0, leader, "nil", "[\"n0\" 1]") DONE(2, 0, leader, "nil", "[\"n1\" 1]") LAST("invoke", "nil")
		     LAST("ok", "[\"n0\" 1]") LAST("invoke", "nil") LAST("ok", "[\"n1\" 1]") LAST("invoke", "nil")
			 LAST("fail", "nil")},
    {"members",
	MEMBERS("invoke", "nil") MEMBERS("ok", "[\"n1\" \"n7\"]") MEMBERS("invoke", "nil") MEMBERS("fail", "nil")},
    {"members", "{:time 1, :process :nemesis, :type :info, :f :kill, :value {\"n1\" :killed}}\n" MEMBERS(
		    "invoke", "nil") MEMBERS("ok", "[\"n0\" \"n1\"]")},
    {"limit", DONE(1, 0, take, "[0 9 5 5]", "[0 9 5 5]") OP(9000, 0, invoke, take, "[0 1 5 5]")
		  OP(9000, 0, fail, take, "[0 1 5 5]")},
    {"index", DONE(1, 0, put, "[1 7]", "[1 7]") DONE(2, 0, find, "[7 nil]", "[7 [2]]")},
    {"consumer-group", DONE(1, 0, fetch, "[0 0]", "[0 0 [\"R1\"]]")},
    {"mapreduce", DONE(1, 0, job, "[1 [\"a\"]]", "{\"a\" 2}")},
    {"clock", DONE(1, 0, now, "nil", "[0 0]") DONE(2, 0, now, "nil", "[99999 99999]")},
    {"consensus", DONE(1, 0, propose, "[0 0]", "[0 0]") DONE(2, 0, propose, "[0 0]", "[0 1]")},
    {"zookeeper", DONE(1, 0, get, "{:path \"/a\"}", "{:data 1, :version 0, :zxid 1, :session 1}")},
    {"gfs",
	DONE(1, 0, append, "{:file \"f\", :record \"<1>\"}", "{:file \"f\", :record \"<1>\", :chunk 0, :offset 0}")
	    DONE(2, 0, read, "{:file \"f\", :chunk 0, :replica 0}", "{:file \"f\", :chunk 0, :replica 0, :data \"\"}")},
    {"text", DONE(1, 0, read, "{:doc \"d\"}", "{:doc \"d\", :result \"a\"}")},
    {"cache", DONE(1, 0, put, "[0 1]", "[0 1]") DONE(2, 0, put, "[0 2]", "[0 2]") DONE(3000, 0, get, "[0 nil]",
		  "[0 nil]") DONE(4000, 0, get, "[0 nil]", "[0 1]") DONE(4000, 0, get, "[0 nil]", "[0 7]")},
    {"lock", DONE(1, 0, acquire, "9", "2") DONE(2, 1, acquire, "9", "1") DONE(3, 0, write, "nil", "2")
		 DONE(4, 1, write, "nil", "1")},
};

static void
keys_are_explained(void **state)
{
	const struct check_options options = {0};
	const struct value *result;
	struct history history;

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		const struct workload *workload = named(bad[i].workload);

		history_from(&history, bad[i].history);
		result = workload->checker.check(&history.arena, &history, &options);
		assert_int_equal(verdict_of(result), VERDICT_INVALID);
		for (size_t k = 0; k < result->count; k += 2)
			assert_explained(workload->checker.explain.meanings, result->items[k]->text);
		history_free(&history);
	}
}

/* Returns the workload's part of the results, with its explanation. */
static const struct value *
result_of(const char *name, struct history *history)
{
	const struct workload *workload = named(name);
	const struct check_options options = {0};

	return value_get(
	    check_all(&history->arena, history, &options, workload->checker.check, workload->checker.explain.meanings),
	    "workload");
}

static void
results_explain_what_is_wrong(void **state)
{
	const struct value *result, *lines;
	struct history history;

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		history_from(&history, bad[i].history);
		result = result_of(bad[i].workload, &history);
		lines = value_get(result, "eddy/explanation");
		assert_non_null(lines);
		assert_true(lines->count > 0);
		history_free(&history);
	}
	history_from(&history, DONE(1, 0, generate, "nil", "7") DONE(2, 0, generate, "nil", "7"));
	result = result_of("unique-ids", &history);
	lines = value_get(result, "eddy/explanation");
	assert_int_equal(lines->count, 1);
	assert_worded(lines->items[0]->text, "duplicated: <<check/duplicated>>.");
	history_free(&history);
	history_from(&history, DONE(1, 0, send, "[[:send \"a\" 1]]", "[[:send \"a\" [0 1]]]")
				   DONE(2, 1, poll, "[[:poll]]", "[[:poll {\"a\" [[0 1]]}]]")
				       DONE(3, 1, poll, "[[:poll]]", "[[:poll {\"a\" [[0 1]]}]]"));
	result = result_of("kafka", &history);
	lines = value_get(result, "eddy/explanation");
	assert_int_equal(lines->count, 2);
	assert_worded(lines->items[0]->text, "nonmonotonic-poll: <<kafka/nonmonotonic-poll>>.");
	assert_worded(
	    lines->items[1]->text, "  for example: key \"a\", values [1 1], delta 0, operation 3 and operation 5");
	history_free(&history);
	history_from(&history, DONE(1, 0, generate, "nil", "7"));
	result = result_of("unique-ids", &history);
	assert_null(value_get(result, "eddy/explanation"));
	history_free(&history);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(anomalies_and_models_are_explained),
	    cmocka_unit_test(own_names_are_not_shared),
	    cmocka_unit_test(keys_are_explained),
	    cmocka_unit_test(results_explain_what_is_wrong),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
