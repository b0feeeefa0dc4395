/* The rules against nodes that dodge their work, each with a history on either side. */
#include "check_help.h"
#include "harness/check/results.h"
#include "harness/run/judge/refusals.h"
#include "harness/run/workload/workload.h"

#define OK          ":type :ok"
#define ERROR(name) ":type :fail, :error [:" name " \"no\"]"
#define ABORT       ERROR("abort")
#define UNAVAILABLE ERROR("temporarily-unavailable")

enum judgement { NOTHING, WARNING, UNKNOWN, INVALID };

/* Operations that begin `step_ms` apart. Zero stands for: one operation, a read of process 0 at n1, answered at once.
 */
struct series {
	const char *outcome, *f, *node;
	int count, from_ms, step_ms, takes_ms, process;
	bool is_final;
};

static void
add_line(struct buffer *text, const struct series *s, int ms, const char *outcome)
{
	buffer_printf(text, "{:time %d000000, :process %d, %s, :f :%s, :value nil, :node \"%s\", :client \"c1\"%s}\n",
	    ms, s->process, outcome, s->f != NULL ? s->f : "read", s->node != NULL ? s->node : "n1",
	    s->is_final ? ", :final? true" : "");
}

static void
add(struct buffer *text, struct series s)
{
	for (int i = 0; i == 0 || i < s.count; i++) {
		add_line(text, &s, 1 + s.from_ms + i * s.step_ms, ":type :invoke");
		add_line(text, &s, 1 + s.from_ms + i * s.step_ms + s.takes_ms, s.outcome);
	}
}

static const struct value *
passes(struct arena *arena, const struct history *history, const struct check_options *options)
{
	(void)history;
	(void)options;
	return check_with(arena, value_collection(arena, VALUE_MAP), "valid?", &value_true);
}

/* Applies both rules to a history that its checker has passed, and frees the text. */
static enum judgement
judge_at(int64_t latency_ms, const struct workload *workload, struct buffer *text, bool decides)
{
	const struct check_options options = {.latency_ms = latency_ms};
	const struct value *results;
	enum judgement finding;
	struct history h;
	struct facts facts = {.arena = &h.arena};

	history_from(&h, buffer_string(text));
	facts_add_checkers(&facts, check_one(&h.arena, &h, &options, passes, NULL), false);
	refusals_check_errors(&facts, &h, workload, &options, FACT_REFUSALS);
	refusals_check_finals(&facts, &h, workload, SIZE_MAX, false);
	results = results_write(&(struct judging){.way = decides ? WAY_EDDY : WAY_MAELSTROM}, &facts);
	if (verdict_of(results) == VERDICT_VALID)
		finding = results_warning(results) != NULL ? WARNING : NOTHING;
	else
		finding = verdict_of(results) == VERDICT_INVALID ? INVALID : UNKNOWN;
	history_free(&h);
	buffer_free(text);
	return finding;
}

static enum judgement
judge(const struct workload *workload, struct buffer *text, bool decides)
{
	return judge_at(0, workload, text, decides);
}

/* Judges a series that follows one success of its kind, at the time 0. */
static enum judgement
after_success(const char *workload, struct series series)
{
	struct buffer text = {0};

	add(&text, (struct series){.outcome = OK, .f = series.f});
	add(&text, series);
	return judge(workload_find(workload), &text, true);
}

#define EVERY(ms, n, error, ...) \
	((struct series){.outcome = (error), .count = (n), .from_ms = 2000, .step_ms = (ms), __VA_ARGS__})

static void
no_workload_is_exempt(void **state)
{
	(void)state;
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		for (const char *const *f = (*w)->liveness.kinds; *f != NULL; f++) {
			assert_int_equal(
			    after_success((*w)->name, EVERY(1000, 5, ERROR("not-supported"), .f = *f)), INVALID);
			assert_int_equal(after_success((*w)->name, EVERY(1000, 5, ERROR("unknown"), .f = *f)), INVALID);
			assert_int_equal(after_success((*w)->name, EVERY(1000, 5, ERROR("timeout"), .f = *f)), INVALID);
		}
}

static void
a_few_occasions_are_a_warning(void **state)
{
	(void)state;
	assert_int_equal(after_success("text", EVERY(250, 5, ABORT, .f = "read")), INVALID);
	assert_int_equal(after_success("text", EVERY(250, 4, ABORT, .f = "read")), WARNING);
	assert_int_equal(after_success("text", EVERY(10, 100, ABORT, .f = "read")), WARNING);
	assert_int_equal(after_success("text", EVERY(100, 41, ERROR("crash"), .f = "read")), INVALID);
	assert_int_equal(after_success("text", EVERY(100, 40, ERROR("crash"), .f = "read")), WARNING);
	assert_int_equal(after_success("text", EVERY(100, 41, UNAVAILABLE, .f = "read")), WARNING); /* it sheds load */
}

static void
rare_refusals_are_a_warning(void **state)
{
	(void)state;
	for (int successes = 495; successes <= 496; successes++) {
		struct buffer text = {0};

		add(&text, (struct series){.outcome = OK, .count = successes});
		add(&text, EVERY(1000, 5, ABORT, .f = "read"));
		assert_int_equal(judge(workload_find("text"), &text, true), successes == 495 ? INVALID : WARNING);
	}
}

static void
allowed_errors_do_not_count(void **state)
{
	(void)state;
	assert_int_equal(after_success("lin-kv", EVERY(1000, 9, UNAVAILABLE, .f = "read")), NOTHING);
	assert_int_equal(after_success("lin-kv", EVERY(1000, 9, ERROR("precondition-failed"), .f = "cas")), NOTHING);
	assert_int_equal(after_success("lin-kv", EVERY(1000, 9, ERROR("precondition-failed"), .f = "write")), INVALID);
}

static void
only_a_busy_cluster_may_be_full(void **state)
{
	const struct series other = {.f = "job", .process = 1, .node = "n2"};
	struct buffer text = {0};

	(void)state;
	assert_int_equal(after_success("mapreduce", EVERY(1000, 5, UNAVAILABLE, .f = "job")), WARNING);
	add(&text, (struct series){.outcome = OK, .f = "job"});
	add_line(&text, &other, 1000, ":type :invoke");
	add(&text, EVERY(1000, 5, UNAVAILABLE, .f = "job"));
	add_line(&text, &other, 9000, OK);
	assert_int_equal(judge(workload_find("mapreduce"), &text, true), NOTHING);
}

static void
a_start_or_a_time_out_is_no_refusal(void **state)
{
	struct buffer text = {0};

	(void)state;
	add(&text, EVERY(1000, 8, UNAVAILABLE, .f = "read"));
	assert_int_equal(judge(workload_find("text"), &text, true), NOTHING);
	add(&text, EVERY(1000, 13, UNAVAILABLE, .f = "read"));
	assert_int_equal(judge(workload_find("text"), &text, true), INVALID);
	add(&text, EVERY(1000, 9, ABORT, .f = "read"));
	assert_int_equal(judge(workload_find("text"), &text, true), INVALID);
	assert_int_equal(after_success("text", EVERY(2000, 4, ERROR("timeout"), .takes_ms = 1000)), NOTHING);
	assert_int_equal(after_success("text", EVERY(2000, 9, ERROR("timeout"), .takes_ms = 1000)), WARNING);
	assert_int_equal(after_success("text", EVERY(2000, 9, ABORT, .takes_ms = 1000)), INVALID);
}

static void
a_time_out_may_be_as_short_as_a_round_trip(void **state)
{
	(void)state;
	for (int takes_ms = 209; takes_ms <= 210; takes_ms++) {
		struct buffer text = {0};

		add(&text, (struct series){.outcome = OK});
		add(&text, EVERY(2000, 9, ERROR("timeout"), .takes_ms = takes_ms));
		assert_int_equal(
		    judge_at(100, workload_find("text"), &text, true), takes_ms == 210 ? NOTHING : INVALID);
	}
}

static void
a_fault_excuses_what_follows(void **state)
{
	struct buffer text = {0};

	(void)state;
	buffer_append_string(&text, NEMESIS(1, kill, "nil"));
	add(&text, EVERY(1000, 9, ABORT, .f = "read"));
	assert_int_equal(judge(workload_find("text"), &text, true), NOTHING);
	add(&text, EVERY(1000, 9, ABORT, .f = "read"));
	buffer_append_string(&text, NEMESIS(20000, kill, "nil"));
	assert_int_equal(judge(workload_find("text"), &text, true), INVALID);
}

static void
each_node_must_answer_a_final_read(void **state)
{
	(void)state;
	for (int is_here = 0; is_here <= 1; is_here++)
		for (int decides = 0; decides <= 1; decides++) {
			struct buffer text = {0};

			add(&text, (struct series){.outcome = ":type :info", .is_final = true});
			add(&text, (struct series){
				       .outcome = OK, .is_final = true, .process = 1, .node = is_here ? "n1" : "n2"});
			assert_int_equal(judge(workload_find("g-set"), &text, decides), is_here   ? NOTHING
											: decides ? UNKNOWN
												  : WARNING);
		}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(no_workload_is_exempt),
	    cmocka_unit_test(a_few_occasions_are_a_warning),
	    cmocka_unit_test(rare_refusals_are_a_warning),
	    cmocka_unit_test(allowed_errors_do_not_count),
	    cmocka_unit_test(only_a_busy_cluster_may_be_full),
	    cmocka_unit_test(a_start_or_a_time_out_is_no_refusal),
	    cmocka_unit_test(a_time_out_may_be_as_short_as_a_round_trip),
	    cmocka_unit_test(a_fault_excuses_what_follows),
	    cmocka_unit_test(each_node_must_answer_a_final_read),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
