/*
 * What the checkers of linearizability say of histories that are too hard for the search through all configurations,
 * and of what only some objects have. The budget is the smallest one, so these tests count steps, and not time.
 */
#include "check_help.h"
#include "harness/check/linearizable/linearization.h"
#include "true_object.h"

#define INVOKE(process, f, value)       OP(0, process, invoke, f, value)
#define CALL(process, f, value, result) INVOKE(process, f, value) OP(0, process, ok, f, result)
#define DO(process, f, value)           CALL(process, f, value, value)

static const struct check_options frugal = {.search_budget = 1};

static check_fn *const checks[] = {
    [TRUE_REGISTER] = check_register,
    [TRUE_MUTEX] = check_mutex,
    [TRUE_QUEUE] = check_fifo_queue,
    [TRUE_REGISTERS] = check_multi_register,
};

static void
assert_mentions(const struct value *value, const char *part)
{
	struct buffer text = {0};

	edn_write(&text, value);
	if (strstr(buffer_string(&text), part) == NULL)
		fail_msg("no \"%s\" in %s", part, buffer_string(&text));
	buffer_free(&text);
}

/* ---- the proof ------------------------------------------------------------------------------ */

static void
a_wrong_order_proves_nothing(void **state)
{
	struct register_op ops[] = {
	    {.from = REGISTER_ANY, .to = 1, .invoked = 0, .completed = 1},
	    {.from = REGISTER_ANY, .to = 2, .invoked = 2, .completed = REGISTER_NEVER},
	    {.from = 1, .to = 1, .invoked = 3, .completed = 4},
	};
	static const struct {
		const char *order;
		size_t end;
		bool holds;
	} cases[] = {
	    {"02", REGISTER_NEVER, true}, {"021", REGISTER_NEVER, true}, {"01", 4, true},
	    {"01", REGISTER_NEVER, false},   /* the read is missing */
	    {"012", REGISTER_NEVER, false},  /* it would return 2 */
	    {"102", REGISTER_NEVER, false},  /* the first write had completed */
	    {"0211", REGISTER_NEVER, false}, /* twice */
	    {"02", 3, false},                /* the read was not yet invoked */
	};
	const struct register_ops all = {.ops = ops, .count = 3};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct linearization order = {0};

		for (const char *op = cases[i].order; *op != '\0'; op++)
			linearization_add(&order, (size_t)(*op - '0'), 0);
		assert_int_equal(linearization_verify(&order, &all, cases[i].end), cases[i].holds);
		linearization_free(&order);
	}
}

/* ---- hard histories ---------------------------------------------------------------------------- */

static void
hard_histories_are_proved_valid(void **state)
{
	static const struct true_shape shapes[] = {
	    {TRUE_REGISTER, .operations = 2000, .processes = 10, .values = 5, .crashes = 200, .exact = true},
	    {TRUE_REGISTER, .operations = 2000, .processes = 10, .crashes = 200, .late = 500, .exact = true},
	    {TRUE_REGISTER, .operations = 2000, .processes = 20, .values = 30, .crashes = 200, .late = 500},
	    {TRUE_REGISTER, .operations = 2000, .processes = 64, .crashes = 200, .late = 500},
	    {TRUE_QUEUE, .operations = 5000, .processes = 30, .crashes = 50, .late = 500},
	    {TRUE_REGISTERS, .operations = 2000, .processes = 20, .values = 5, .crashes = 50, .single = true},
	    {TRUE_REGISTERS, .operations = 1000, .processes = 5, .values = 5, .crashes = 20},
	    {TRUE_REGISTERS, .operations = 1000, .processes = 5, .crashes = 100},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(shapes) / sizeof(shapes[0]); i++) {
		struct history history;
		const struct value *result;

		true_history(&history, &shapes[i], 1);
		result = checks[shapes[i].type](&history.arena, &history, &frugal);
		assert_prints(value_get(result, "valid?"), "true");
		assert_int_equal(value_get(result, "configs")->count, 1);
		history_free(&history);
	}
}

/* Judges a valid history that is followed by operations of which only the last is wrong. */
static void
assert_refuted(const struct true_shape *shape, const char *ending)
{
	struct history history, more;
	const struct value *result, *lines;

	true_history(&history, shape, 1);
	history_from(&more, ending);
	for (size_t i = 0; i < more.count; i++)
		history_append(&history, &more.ops[i]);
	result = checks[shape->type](&history.arena, &history, &frugal);
	assert_prints(value_get(result, "valid?"), "false");
	assert_int_equal(value_get(value_get(result, "op"), "index")->integer, history.count - 1);
	assert_int_equal(value_get(result, "configs")->count, 1);
	assert_mentions(value_get(result, "final-paths"), "Inconsistent");
	lines = value_get(result, "eddy/explanation");
	assert_mentions(lines->items[lines->count - 2], "in one of the orders that explain all earlier operations");
	assert_mentions(lines->items[lines->count - 1], "(does not fit)");
	history_free(&history);
	history_free(&more);
}

static void
errors_behind_hard_histories_are_found(void **state)
{
	const struct true_shape few = {TRUE_REGISTER, .operations = 1000, .processes = 10, .values = 5, .crashes = 200};
	const struct true_shape unique = {TRUE_REGISTER, .operations = 1000, .processes = 40, .crashes = 200};
	const struct true_shape queue = {TRUE_QUEUE, .operations = 1000, .processes = 10};
	const struct true_shape several = {
	    TRUE_REGISTERS, .operations = 500, .processes = 5, .values = 5, .crashes = 200};

	(void)state;
	/* Values that are written twice leave it to a window. */
	assert_refuted(&few, DO(0, write, "-1") DO(0, write, "-1") DO(0, write, "-2") CALL(0, read, "nil", "-1"));
	assert_refuted(&unique, DO(0, write, "-1") DO(0, write, "-2") CALL(0, read, "nil", "-1"));
	assert_refuted(&queue, DO(0, enqueue, "-1") DO(0, enqueue, "-2") CALL(0, dequeue, "nil", "-2"));
	assert_refuted(&queue, DO(0, enqueue, "-1") DO(0, dequeue, "nil"));
	assert_refuted(
	    &several, DO(0, txn, "[[:write 0 -1]]") DO(0, txn, "[[:write 0 -2]]") DO(0, txn, "[[:read 0 -1]]"));
}

/* Transactions of several keys that overlap a lot are hard for every search. */
static void
giving_up_names_the_flag(void **state)
{
	const struct true_shape shape = {TRUE_REGISTERS, .operations = 200, .processes = 24};
	const struct value *result;
	struct history history;

	(void)state;
	true_history(&history, &shape, 1);
	result = check_multi_register(&history.arena, &history, &frugal);
	assert_prints(value_get(result, "valid?"), ":unknown");
	assert_prints(value_get(result, "cause"), ":out-of-work");
	assert_mentions(value_get(result, "error"), "--search-budget");
	result = check_multi_register(&history.arena, &history, &(const struct check_options){.search_budget = 100});
	assert_prints(value_get(result, "valid?"), "true");
	history_free(&history);
}

/* ---- what only some objects have ------------------------------------------------------------------ */

static void
a_dequeue_of_nil_found_nothing(void **state)
{
	(void)state;
	assert_result(check_fifo_queue, DO(0, dequeue, "nil"), "valid?", "true");
	assert_result(check_fifo_queue, DO(0, enqueue, "1") DO(0, dequeue, "nil"), "valid?", "false");
	assert_result(
	    check_fifo_queue, DO(0, enqueue, "1") INVOKE(1, dequeue, "nil") DO(0, dequeue, "nil"), "valid?", "true");
	assert_result(check_fifo_queue,
	    DO(0, enqueue, "nil") DO(0, enqueue, "1") DO(0, dequeue, "nil") CALL(0, dequeue, "nil", "1"), "valid?",
	    "true");
}

#define MISSING(value) \
	INVOKE(0, read, value) "{:process 0, :type :fail, :f :read, :value " value ", :error [:key-does-not-exist]}\n"

static void
a_register_may_begin_with_a_value(void **state)
{
	const struct value zero = {.type = VALUE_INT};
	const struct check_options options = {.initial = &zero, .strict = true};

	(void)state;
	assert_result(check_register, CALL(0, read, "nil", "0"), "valid?", "false");
	assert_result_of(check_register, &options, CALL(0, read, "nil", "0"), "valid?", "true");
	assert_result_of(check_register, &options, DO(0, read, "nil"), "valid?", "false");
	assert_result_of(check_linearizable, &options, DO(0, cas, "[7 [0 1]]"), "valid?", "true");
	assert_result_of(check_linearizable, &options, MISSING("[7 nil]"), "valid?", "false");
}

static void
a_read_of_nil_warns_or_decides(void **state)
{
	static const char one[] = DO(0, write, "1") DO(0, read, "nil");
	static const char several[] = DO(0, txn, "[[:write :x 1]]") DO(0, txn, "[[:read :x nil]]");
	static const char warning[] =
	    "\"nothing explains what operation 3 returned, if reads of null and errors 20 and "
	    "22 are true. Jepsen ignores these\"";
	const struct check_options strict = {.strict = true};

	(void)state;
	assert_result(check_register, one, "valid?", "true");
	assert_result(check_register, one, "eddy/warning", warning);
	assert_result_of(check_register, &strict, one, "valid?", "false");
	assert_result(check_multi_register, several, "eddy/warning", warning);
	assert_result_of(check_multi_register, &strict, several, "valid?", "false");
	assert_result_of(check_multi_register, &strict, DO(0, txn, "[[:read :x nil]]"), "valid?", "true");
}

static void
texts_are_put_and_appended_to(void **state)
{
	const struct value first = {.type = VALUE_STRING, .text = "a", .length = 1};

	(void)state;
	assert_result(
	    check_strings, DO(0, get, "[1 nil]") DO(0, append, "[1 \"x\"]") DO(0, get, "[1 \"x\"]"), "valid?", "true");
	assert_result_of(check_strings, &(const struct check_options){.initial = &first},
	    DO(0, append, "[1 \"b\"]") DO(0, get, "[1 \"ab\"]") DO(0, get, "[2 \"a\"]"), "valid?", "true");
	assert_result(check_strings, DO(0, put, "[1 \"a\"]") DO(0, append, "[1 \"b\"]") DO(0, get, "[1 \"a\"]"),
	    "eddy/explanation",
	    "[\"key 1: nothing explains what operation 5 returned\" \"       1  process 0 put \\\"a\\\"\" "
	    "\"       3  process 0 append \\\"b\\\"\" \"  by then the key held \\\"ab\\\"\" "
	    "\"       5  process 0 get \\\"a\\\"  (does not fit)\"]");
	assert_result(check_strings, DO(0, put, "[1 5]") DO(0, get, "[1 5]"), "valid?", "true");
	assert_result(check_strings, DO(0, put, "[1 5]") DO(0, put, "[1 6]") DO(0, get, "[1 5]"), "valid?", "false");
	assert_result(check_strings, DO(0, put, "[1 5]") DO(0, append, "[1 \"a\"]"), "valid?", ":unknown");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_wrong_order_proves_nothing),
	    cmocka_unit_test(hard_histories_are_proved_valid),
	    cmocka_unit_test(errors_behind_hard_histories_are_found),
	    cmocka_unit_test(giving_up_names_the_flag),
	    cmocka_unit_test(a_dequeue_of_nil_found_nothing),
	    cmocka_unit_test(a_register_may_begin_with_a_value),
	    cmocka_unit_test(a_read_of_nil_warns_or_decides),
	    cmocka_unit_test(texts_are_put_and_appended_to),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
