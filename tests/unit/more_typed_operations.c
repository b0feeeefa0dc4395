/*
 * No operation that a user types convicts a correct node. Each node of the playground gets scenarios with random
 * values: the reader refuses an operation, or the run stays valid. SEEDS=n sets their number.
 */
#include "runs.h"
#include "value_help.h"

#include "harness/cli/node_facts.h"
#include "harness/report/report.h"
#include "harness/run/judge/failure.h"

constexpr int REFUSED_PER_RUN = 8; /* one in this many refused operations is run */
#define SEEDS      20
#define OPERATIONS 16 /* that are tried in a scenario */
#define POOL       3  /* a scenario takes so many of the values below, so that its operations meet */
#define FIRST_S    6  /* by then every cluster is ready */
#define GAP_S      2

static const char *const odd_values[] = {"0", "1", "2", "3", "9", "10", "-1", "-5", "1000", "5000", "60000",
    "1000000000", "2147483647", "4294967296", "9007199254740993", "9223372036854775807", "-9223372036854775808",
    "9223372036854775808", "1.0", "0.0", "-0.0", "0.5", "1e300", "##NaN", "##Inf", "1.5M", "1/2", "nil", "true",
    "false", ":x", ":r", ":w", ":append", ":send", "x", "\\a", "\"\"", "\" \"", "\"0\"", "\"1\"", "\"a\"", "\"A\"",
    "\"a b\"", "\"n0\"", "\"/\"", "\"/a\"", "\"/a/b\"", "\"a\\nb\"", "\"\\\"\"", "\"\\u0000\"", "\"\\ud800\"",
    "\"\\u00e4\\u4e16\"", "[]", "[1]", "[1 2]", "[[1] nil]", "(1 2)", "[:x]", "#{1}", "#tag 1", "{}", "{1 2}", "{:a 1}",
    "{\"a\" 1}", "{\"a\" 1, \"b\" 2}", "{\"b\" 2, \"a\" 1}", "{\"type\" \"error\"}"};

struct typist {
	struct arena arena;
	struct random random;
	const struct value *pool[POOL];
	size_t taken, refused;
};

static bool
one_in(struct typist *t, uint64_t count)
{
	return random_below(&t->random, count) == 0;
}

/* Returns a copy with some other parts. Mostly they are single values; now and then an item is missing or doubled. */
static const struct value *
mistyped(struct typist *t, const struct value *value)
{
	const bool has_parts = value_is_sequence(value) || value->type == VALUE_MAP;
	struct value *copy;

	if (one_in(t, has_parts || value->type == VALUE_KEYWORD || value->type == VALUE_NIL ? 16 : 2))
		return t->pool[random_below(&t->random, POOL)];
	if (!has_parts)
		return value;
	copy = value_collection(&t->arena, value->type);
	for (size_t i = 0; i < value->count; i++)
		for (int times = value->type == VALUE_MAP || !one_in(t, 16) ? 1 : ONE_OF(&t->random, 0, 2); times > 0;
		     times--)
			value_push(&t->arena, copy, mistyped(t, value->items[i]));
	return copy;
}

static const struct op_kind *
draw_kind(struct typist *t, const struct op_kind *kinds)
{
	size_t count = 0;

	while (kinds[count].f != NULL)
		count++;
	return &kinds[random_below(&t->random, count)];
}

/* Adds the least and the greatest value of each integer in a schema. */
static void
add_bounds(struct arena *arena, struct value *bounds, const struct op_schema *schema)
{
	if (schema->type == OP_SCHEMA_INTEGER) {
		value_push(arena, bounds, value_int(arena, schema->min));
		value_push(arena, bounds, value_int(arena, schema->max));
	}
	for (const struct op_schema *part = schema->parts; part != NULL && part->type != 0; part++)
		add_bounds(arena, bounds, part);
}

static const struct value *
draw_value(struct typist *t, const struct value *bounds)
{
	if (bounds->count > 0 && one_in(t, 3))
		return bounds->items[random_below(&t->random, bounds->count)];
	if (one_in(t, 16))
		return value_printf(&t->arena, "/%0*d", (int)ONE_OF(&t->random, 30, 100, 300, 5000), 0);
	return edn(&t->arena, odd_values[random_below(&t->random, sizeof(odd_values) / sizeof(odd_values[0]))]);
}

static void
fill_pool(struct typist *t, const struct op_kind *kinds)
{
	struct value *bounds = value_collection(&t->arena, VALUE_VECTOR);

	for (; kinds->f != NULL; kinds++)
		add_bounds(&t->arena, bounds, &kinds->value);
	for (int i = 0; i < POOL; i++)
		t->pool[i] = draw_value(t, bounds);
}

/* An operation that is not valid must convict no node, and must not upset the workload's client. */
static void
assert_no_verdict(const struct scenario *scenario, struct buffer *text)
{
	struct run run;

	run_test(&run, &scenario->options.test);
	if (run.crashed || run.verdict != VERDICT_UNKNOWN)
		fail_msg("%s", buffer_string(text));
	run_free(&run);
}

/* Adds an operation to a scenario's text if it is valid. */
static void
type_operation(struct typist *t, struct buffer *text, const struct test_options *test, int time_s)
{
	const struct op_kind *kind = draw_kind(t, test->workload->client.ops);
	const size_t length = text->length;
	struct scenario scenario = {0};
	struct buffer error = {0};
	bool is_read;

	buffer_printf(
	    text, "op %d %d %s ", time_s, (int)random_below(&t->random, (uint64_t)test->concurrency), kind->f);
	edn_write(text, mistyped(t, edn(&t->arena, kind->example)));
	buffer_append_string(text, "\n");
	is_read = scenario_parse(&scenario, text->bytes, text->length, NULL, &error);
	if (is_read && test_refusal(&scenario.options.test) == NULL) {
		t->taken++;
	} else {
		if (is_read && t->refused % REFUSED_PER_RUN == 0)
			assert_no_verdict(&scenario, text);
		t->refused++;
		text->length = length;
	}
	scenario_free(&scenario);
	buffer_free(&error);
}

/* A run with few operations may be too short for a verdict. */
static bool
stays_valid(struct buffer *text)
{
	struct scenario scenario = {0};
	struct buffer error = {0};
	char failure[FAILURE_MAX] = "";
	struct run run;
	bool is_valid;

	assert_true(scenario_parse(&scenario, text->bytes, text->length, NULL, &error));
	run_test(&run, &scenario.options.test);
	is_valid = !run.crashed && run.cut == CUT_NONE &&
		   value_get(value_get(run.results, "workload"), "error") == NULL &&
		   (run.verdict != VERDICT_INVALID || report_is_too_short(&run));
	if (!is_valid) {
		failure_of_run(failure, &run);
		printf("# %s\n%s\n", failure, buffer_string(text));
	}
	run_free(&run);
	scenario_free(&scenario);
	return is_valid;
}

static bool
survives(struct typist *t, const char *node, uint64_t seed)
{
	struct shell_words play = {.arena = &t->arena};
	struct buffer text = {0}, error = {0};
	struct scenario empty = {0};
	bool is_valid;

	random_seed(&t->random, seed, node, 0);
	node_facts_add_play(&play, node);
	buffer_append_string(&text, "format 3\nrun");
	for (int i = 0; i < play.count; i++)
		buffer_printf(&text, " %s", play.items[i]);
	buffer_append_string(&text, "\nconclude\n");
	assert_true(scenario_parse(&empty, text.bytes, text.length, NULL, &error));
	fill_pool(t, empty.options.test.workload->client.ops);
	for (int i = 0; i < OPERATIONS; i++)
		type_operation(t, &text, &empty.options.test, FIRST_S + i * GAP_S);
	buffer_printf(&text, "end %d\n", FIRST_S + OPERATIONS * GAP_S);
	is_valid = stays_valid(&text);
	scenario_free(&empty);
	buffer_free(&text);
	arena_clear(&t->arena);
	return is_valid;
}

static void
test_typed_operations_convict_no_node(void **)
{
	const char *given = getenv("SEEDS");
	const uint64_t seeds = given != NULL && *given != '\0' ? strtoull(given, NULL, 10) : SEEDS;
	struct arena arena = {0};
	int convictions = 0;

	for (const char **node = promise_nodes(&arena, NULL); *node != NULL; node++) {
		struct typist typist = {0};

		for (uint64_t seed = 1; seed <= seeds; seed++)
			convictions += !survives(&typist, *node, seed);
		assert_true(typist.taken > 0 && typist.refused > 0);
		arena_free(&typist.arena);
	}
	assert_int_equal(convictions, 0);
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_typed_operations_convict_no_node)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
