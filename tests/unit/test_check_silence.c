/* The warning about time-outs that no fault explains, and its place among other warnings. */
#include "check_help.h"
#include "harness/explain/silence.h"
#include "sentence_help.h"

#define ANSWER(time, process, f)      OP(time, process, invoke, f, "nil") OP(time, process, ok, f, "nil")
#define TIMEOUT(from, to, process, f) OP(from, process, invoke, f, "nil") OP(to, process, info, f, "nil")
#define HANGS                         TIMEOUT(1000, 6000, 0, add) TIMEOUT(6000, 11000, 2, read)
#define CUT                           "{:time 0, :process :nemesis, :type :info, :f :start-partition}"
#define HEAL                          "{:time 11000000000, :process :nemesis, :type :info, :f :stop-partition}"

/* Even processes ask n0 and odd ones n1. Each :info of a client is a time-out. */
static void
assert_warning(const char *text, const char *expected)
{
	static const char *const nodes[] = {"n0", "n1"};
	struct history history;
	const char *warning;

	history_from(&history, text);
	for (struct op *op = history.ops; op < history.ops + history.count; op++) {
		op->node = op_is_client(op) ? nodes[op->process % 2] : NULL;
		op->timed_out = op_is_client(op) && op->type == OP_INFO;
	}
	warning = silence_warning(
	    &history.arena, &history, &(struct check_options){.node_count = 2}, nodes, &(const struct op *){0});
	if (*expected == '\0')
		assert_null(warning);
	else
		assert_worded(warning, expected);
	history_free(&history);
}

static void
names_what_has_stopped(void **state)
{
	(void)state;
	assert_warning(ANSWER(0, 0, add) HANGS ANSWER(12000, 1, add),
	    "n0 stopped answering by 1.000 s, <<no-fault-explains>>. 2 of 4 operations timed out");
	assert_warning(HANGS TIMEOUT(11000, 16000, 4, add) ANSWER(17000, 6, read),
	    "n0 stopped answering add requests by 1.000 s, <<no-fault-explains>>. 3 of 4 operations timed out");
}

static void
few_timeouts_count_only_without_faults(void **state)
{
	(void)state;
	assert_warning(
	    HANGS ANSWER(12000, 4, add) ANSWER(13000, 4, read), "2 of 4 operations timed out, <<there-was-no-fault>>");
	assert_warning(
	    ANSWER(0, 0, add) TIMEOUT(1000, 6000, 0, add), "1 of 2 operations timed out, <<there-was-no-fault>>");
	assert_warning(CUT HEAL ANSWER(21000, 0, add) TIMEOUT(22000, 27000, 0, add), "");
}

static void
faults_excuse_until_the_recovery(void **state)
{
	(void)state;
	assert_warning(CUT HANGS, "");
	assert_warning(CUT HANGS HEAL TIMEOUT(11000, 16000, 4, add), "");
	assert_warning(CUT HANGS HEAL TIMEOUT(21000, 26000, 4, read),
	    "n0 stopped answering by 1.000 s, <<no-fault-explains>>. 3 of 3 operations timed out");
}

static void
counts_scattered_timeouts(void **state)
{
	struct buffer text = {0};

	(void)state;
	buffer_append_string(&text, CUT HEAL);
	for (int i = 0; i < 10; i++)
		buffer_append_string(&text, TIMEOUT(30000, 30000, 0, add) ANSWER(30000, 0, add));
	assert_warning(buffer_string(&text), "10 of 20 operations timed out, <<no-fault-explains>>");
	buffer_free(&text);
}

static void
the_gravest_warning_comes_first(void **state)
{
	struct arena arena = {0};
	const struct value *result = check_warn(&arena, value_collection(&arena, VALUE_MAP), "second");

	(void)state;
	assert_string_equal(
	    value_get(check_warn_first(&arena, result, RANKS_UNANSWERED, "first"), "eddy/warning")->text,
	    "first\nsecond");
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(names_what_has_stopped),
	    cmocka_unit_test(few_timeouts_count_only_without_faults),
	    cmocka_unit_test(faults_excuse_until_the_recovery),
	    cmocka_unit_test(counts_scattered_timeouts),
	    cmocka_unit_test(the_gravest_warning_comes_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
