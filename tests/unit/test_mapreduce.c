/* MapReduce: the checker, what the explanation makes of wrong counts, and the node with failing workers. */
#include "check_help.h"
#include "harness/explain/finding.h"
#include "harness/run/workload/registry.h"
#include "harness/value/value_pool.h"
#include "mapreduce.h"
#include "sentence_help.h"
#include "workloads/mapreduce/word_count.h"
#include "world.h"

/* ---- the checker ------------------------------------------------------------------------ */

#define JOB(splits, type, value) OP(0, 0, invoke, job, "[50 [" splits "]]") OP(1, 0, type, job, value)
#define TWO_SPLITS(counts)       JOB("\"a x x\" \"b x y\"", ok, "{" counts "}")

static void
examples(void **state)
{
	static const char *const histories[][2] = {
	    {"", "()"},
	    {JOB("", ok, "{}"), "()"},
	    {JOB("\"\" \"  a  a \"", ok, "{\"a\" 2, \"b\" 0}"), "()"},
	    {JOB("\"a\" \"a\"", ok, "{\"a\" 2}"), "()"},
	    {JOB("\"a\"", fail, "nil"), "()"},
	    {JOB("\"a\" \"a\"", ok, "{\"a\" 1}"), "(:wrong-count)"},
	    {JOB("\"a b\"", ok, "{\"a\" 1}"), "(:wrong-count)"},
	    {JOB("\"a\"", ok, "{\"a\" 1, \"\" 1}"), "(:wrong-count)"},
	    {JOB("\"a\"", ok, "{\"a\" 1.0}"), "(:wrong-count)"},
	    {JOB("\"a\"", ok, "{\"a\" 18446744073709551617}"), "(:wrong-count)"},
	    {JOB("\"a\" \"b\"", ok, "{\"ab\" 1}"), "(:wrong-count)"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++)
		assert_result(check_mapreduce, histories[i][0], "bad-error-types", histories[i][1]);
	assert_fails(check_mapreduce, JOB("7", ok, "{}"));
	assert_fails(check_mapreduce, JOB("\"a\"", ok, "[1]"));
	assert_fails(check_mapreduce, JOB("\"a\"", ok, "{:a 1}"));
	assert_fails(check_mapreduce, OP(0, 0, ok, job, "{}"));
}

static void
words_are_found_in_any_form(void **state)
{
	struct arena arena = {0};
	const char *text = "{\"cat\":[\"cat:2\",\"a cat\",\"cats\",\"bobcat\",\"cat1\",\"ca\"]}", *error;
	const struct value *body = json_read(&arena, &text, text + strlen(text), &error);
	struct value *numbers = value_collection(&arena, VALUE_VECTOR);
	struct value_pool pool = {.arena = &arena};

	(void)state;
	while (numbers->count < 100) /* a trace keeps such a list in pieces */
		value_push(&arena, numbers, value_int(&arena, 7));
	assert_int_equal(word_mentions(value_pool_share(&pool, numbers), value_string(&arena, "cat")), 0);
	value_pool_free(&pool);
	assert_int_equal(word_mentions(body, value_string(&arena, "cat")), 3);
	assert_int_equal(word_mentions(body, value_string(&arena, "")), 0);
	arena_free(&arena);
}

static void
explanations(void **state)
{
	static const char *const histories[][2] = {
	    {TWO_SPLITS("\"a\" 2, \"b\" 1, \"x\" 5, \"y\" 1"), "<<mapreduce-wrong-words before=<<mapreduce-count "
							       "word=\"a\" actual=2 expected=1>>. words=4 wrong=2>>."},
	    {TWO_SPLITS("\"a\" 1, \"x\" 2"), "<<mapreduce-wrong-words before=<<mapreduce-count word=\"b\" "
					     "actual=missing expected=1>>. words=4 wrong=3>>."},
	    {JOB("\"a\" \"b\" \"a\"", ok, "{\"a\" 1, \"b\" 1}"),
		"<<mapreduce-count word=...\"a\" actual=1 expected=2>>."},
	    {TWO_SPLITS("\"a\" 2, \"b\" 1, \"x\" 6, \"y\" 1"), "<<mapreduce-wrong-words before=<<mapreduce-count "
							       "word=\"a\" actual=2 expected=1>>. words=4 wrong=2>>."},
	    {TWO_SPLITS("\"a\" 1, \"b\" 1"), "<<mapreduce-wrong-words before=<<mapreduce-count word=\"y\" "
					     "actual=missing expected=1>>. words=4 wrong=2>>."},
	    {TWO_SPLITS("\"a\" 1, \"b\" 1, \"x\" 2, \"y\" 1"),
		"<<mapreduce-wrong>>: <<mapreduce-count word=\"x\" actual=2 expected=3>>."},
	    {TWO_SPLITS("\"a\" -9223372036854775808, \"b\" 1, \"x\" 3, \"y\" 1"),
		"<<mapreduce-count word=...\"a\" actual=-9223372036854775808 expected=1>>."},
	    {TWO_SPLITS("\"a\" 1, \"b\" 1, \"x\" 3, \"y\" 1, \"z\" 1"), "<<mapreduce-invented-word>>"},
	};
	const struct check_options options = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++) {
		struct history history;
		struct finding finding = {.arena = &history.arena};
		struct evidence evidence = {.history = &history};

		history_from(&history, histories[i][0]);
		evidence.results = check_one(&history.arena, &history, &options, check_mapreduce, mapreduce_meanings);
		assert_true(mapreduce_finding(&finding, &evidence));
		assert_shows(words_join(finding.arena, finding.title, ": ", finding.seen), histories[i][1]);
		history_free(&history);
	}
}

/* ---- the node ---------------------------------------------------------------------------- */

#define NODES   4
#define TASK_MS 50

static const struct program *
program(void)
{
	return registry_find("mapreduce");
}

static char name[] = "mapreduce", no_backups_flag[] = "--no-backups", straggler_flag[] = "--straggler=n1";
/* Without backups, only re-execution can finish a job. */
static char *const no_backups[] = {name, no_backups_flag, NULL};

static void
begin(struct world *w, uint64_t seed, char *const args[])
{
	world_new(w, program(), NODES, seed, args);
	w->latency_min_ms = w->latency_max_ms = 5;
	world_run(w, NODE_STARTUP_MS);
}

static int64_t
ask_job(struct world *w, json_int_t ms, json_t *splits)
{
	return world_ask(w, 0, json_pack("{s:s, s:I, s:o}", "type", "job", "ms", ms, "splits", splits));
}

static int64_t
ask_usual_job(struct world *w)
{
	return ask_job(w, TASK_MS, json_pack("[s, s, s, s, s]", "a b", " b  c ", "", "a b", "é"));
}

static void
assert_usual_result(const struct world *w, int64_t job)
{
	json_auto_t *right = json_pack("{s:i, s:i, s:i, s:i}", "a", 2, "b", 3, "c", 1, "é", 1);

	assert_true(json_equal(json_object_get(world_reply(w, job), "counts"), right));
}

static void
assert_code(const struct world *w, int64_t job, enum error code)
{
	assert_non_null(json_object_get(world_reply(w, job), "code"));
	assert_int_equal(json_integer_value(json_object_get(world_reply(w, job), "code")), code);
}

static json_int_t
tasks_kept(const struct world *w, int i)
{
	json_auto_t *described = program()->describe(w->nodes[i].node);

	return json_integer_value(json_object_get(described, "tasks_kept"));
}

enum mishap { DIES, RESTARTS, LOSES_WORKERS, HEARS_NOTHING, STAR, MISHAPS };

static void
befall(struct world *w, enum mishap mishap)
{
	if (mishap == DIES)
		world_kill(w, 1);
	else if (mishap == RESTARTS)
		world_restart(w, program(), 1, no_backups);
	for (int i = 0; i < NODES; i++) {
		w->blocked[1][i] = mishap == LOSES_WORKERS && i > 1;
		w->blocked[i][1] = mishap == HEARS_NOTHING;
	}
	for (int i = 1; mishap == STAR && i < NODES; i++)
		for (int k = 1; k < NODES; k++)
			w->blocked[i][k] = i != k;
}

/* Whatever happens to a worker, at whichever moment of a job. */
static void
tasks_are_done_again(void **state)
{
	(void)state;
	for (enum mishap mishap = 0; mishap < MISHAPS; mishap++) {
		for (int ms = 0; ms < 4 * TASK_MS; ms += 5) {
			struct world w;
			int64_t job;

			begin(&w, (uint64_t)ms, no_backups);
			job = ask_usual_job(&w);
			world_run(&w, ms);
			befall(&w, mishap);
			world_run(&w, NODE_DEADLINE_MS);
			assert_usual_result(&w, job);
			world_free(&w);
		}
	}
}

static void
a_lone_coordinator_does_all_tasks(void **state)
{
	struct world w;
	int64_t job;

	(void)state;
	begin(&w, 1, no_backups);
	world_partition(&w, 0x01);
	job = ask_usual_job(&w);
	world_run(&w, 2000);
	assert_usual_result(&w, job);
	job = ask_usual_job(&w); /* it knows by now that the others have failed */
	world_run(&w, 8 * TASK_MS);
	assert_usual_result(&w, job);
	world_free(&w);
}

static void
backups_overtake_a_straggler(void **state)
{
	char *const with[] = {name, straggler_flag, NULL};
	char *const without[] = {name, straggler_flag, no_backups_flag, NULL};
	struct world w;
	int64_t job;

	(void)state;
	begin(&w, 1, without);
	job = ask_usual_job(&w);
	world_run(&w, 10 * TASK_MS);
	assert_null(world_reply(&w, job));
	world_free(&w);
	begin(&w, 1, with);
	job = ask_usual_job(&w);
	world_run(&w, 10 * TASK_MS);
	assert_usual_result(&w, job);
	world_free(&w);
}

static void
workers_forget_jobs(void **state)
{
	struct world w;

	(void)state;
	begin(&w, 1, NULL);
	ask_usual_job(&w);
	world_run(&w, 1000);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(tasks_kept(&w, i), 0);
	/* The coordinator dies before it can tell them. The next order makes a worker drop old tasks. */
	ask_usual_job(&w);
	world_run(&w, TASK_MS);
	world_restart(&w, program(), 0, NULL);
	world_run(&w, 10000);
	assert_int_equal(tasks_kept(&w, 1), 1);
	ask_usual_job(&w);
	world_run(&w, 1000);
	assert_int_equal(tasks_kept(&w, 1), 0);
	world_free(&w);
}

static json_t *
many_splits(int count, size_t length)
{
	char *text = memory_alloc(length);
	json_t *splits = json_array();

	memset(text, 'a', length);
	for (int i = 0; i < count; i++)
		json_array_append_new(splits, json_stringn(text, length));
	free(text);
	return splits;
}

static void
bad_jobs_are_refused(void **state)
{
	json_t *const bad[] = {json_null(), json_string("a"), json_pack("[i]", 1), json_pack("[s#]", "a\0b", 3),
	    many_splits(MAPREDUCE_SPLITS_MAX + 1, 1), many_splits(2, MAPREDUCE_BYTES_MAX / 2 + 1)};
	struct world w;
	int64_t job;

	(void)state;
	begin(&w, 1, NULL);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		job = ask_job(&w, 1, bad[i]);
		world_run(&w, 10);
		assert_code(&w, job, ERROR_MALFORMED_REQUEST);
	}
	for (json_int_t ms = -1; ms <= MAPREDUCE_TASK_MS_MAX + 1; ms += MAPREDUCE_TASK_MS_MAX + 2) {
		job = ask_job(&w, ms, json_array());
		world_run(&w, 10);
		assert_code(&w, job, ERROR_MALFORMED_REQUEST);
	}
	world_free(&w);
}

static void
jobs_at_the_limits(void **state)
{
	struct world w;
	int64_t none, most, slow, job = 0;

	(void)state;
	begin(&w, 1, NULL);
	none = ask_job(&w, 0, json_array());
	most = ask_job(&w, 0, many_splits(MAPREDUCE_SPLITS_MAX, 1));
	world_run(&w, 2000);
	assert_true(json_is_object(json_object_get(world_reply(&w, none), "counts")));
	assert_int_equal(json_integer_value(json_object_get(json_object_get(world_reply(&w, most), "counts"), "a")),
	    MAPREDUCE_SPLITS_MAX);
	slow = ask_job(&w, MAPREDUCE_TASK_MS_MAX, many_splits(5 * NODES, 1));
	for (int i = 0; i < MAPREDUCE_JOBS_MAX; i++)
		job = ask_usual_job(&w);
	world_run(&w, 2 * NODE_DEADLINE_MS);
	assert_code(&w, job, ERROR_TEMPORARILY_UNAVAILABLE);
	assert_code(&w, slow, ERROR_TIMEOUT);
	job = ask_usual_job(&w);
	world_run(&w, 1000);
	assert_usual_result(&w, job);
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(examples),
	    cmocka_unit_test(words_are_found_in_any_form),
	    cmocka_unit_test(explanations),
	    cmocka_unit_test(tasks_are_done_again),
	    cmocka_unit_test(a_lone_coordinator_does_all_tasks),
	    cmocka_unit_test(backups_overtake_a_straggler),
	    cmocka_unit_test(workers_forget_jobs),
	    cmocka_unit_test(bad_jobs_are_refused),
	    cmocka_unit_test(jobs_at_the_limits),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
