/* The checker of members: by examples, and on random histories beside one that looks back from each answer. */
#include "check_help.h"
#include "harness/value/random.h"
#include "workloads/members/members.h"

/* At TIME s, process P asks node nP. */
#define S(time)               time "000000000"
#define BY(p)                 ", :process " #p ", :f :members, :node \"n" #p "\", :client \"c" #p "\""
#define ASK(time, p)          "{:time " S(#time) BY(p) ", :type :invoke, :value nil}\n"
#define OK(time, p, value)    "{:time " S(#time) BY(p) ", :type :ok, :value " value "}\n"
#define FAIL(time, p)         "{:time " S(#time) BY(p) ", :type :fail, :value nil}\n"
#define TOLD(time, p, value)  ASK(time, p) OK(time, p, value)
#define FAULT(time, f, value) "{:time " S(#time) ", :process :nemesis, :type :info, :f :" f ", :value " value "}\n"
#define KILL_N1(time)         FAULT(time, "kill", "{\"n1\" :killed}")

static void
assert_errors(const char *history, const char *errors)
{
	assert_result(check_members, history, "bad-error-types", errors);
	assert_result(check_members, history, "valid?", strcmp(errors, "()") == 0 ? "true" : "false");
}

static void
the_living_are_named(void **state)
{
	(void)state;
	assert_errors(TOLD(10, 0, "[\"n0\" \"n1\"]") TOLD(11, 1, "[\"n1\" \"n0\"]"), "()");
	assert_errors(TOLD(10, 0, "[\"n0\"]") TOLD(11, 1, "[\"n0\" \"n1\"]"), "(:missing-member)");
	assert_errors(TOLD(10, 0, "[\"n0\" \"n7\"]"), "(:unknown-member)");
	assert_errors(KILL_N1(3) TOLD(13, 0, "[\"n0\"]"), "()");
	assert_errors(KILL_N1(3) TOLD(13, 0, "[\"n0\" \"n1\"]"), "(:dead-member)");
	assert_errors(KILL_N1(3) FAULT(30, "start", "{\"n0\" :already-running, \"n1\" :started}")
			  TOLD(40, 0, "[\"n0\"]"),
	    "(:missing-member)");
	assert_errors(TOLD(10, 0, "[\"n0\"]") ASK(11, 0) FAIL(11, 0), "(:no-answer)");
	assert_errors(KILL_N1(3) TOLD(13, 0, "[\"n0\"]") ASK(14, 1) FAIL(19, 1), "()");
	assert_result(check_members, TOLD(9, 0, "[]") TOLD(10, 0, "[\"n0\"]"), "judged-count", "1");
}

static void
no_node_is_ever_invented(void **state)
{
	static const char history[] = TOLD(1, 0, "[\"n0\" \"c0\"]") TOLD(10, 0, "[\"n0\"]");
	struct check_options run = {.nodes = (const char *const[]){"n0"}, .node_count = 1};

	(void)state;
	assert_result_of(check_members, &run, history, "bad-error-types", "(:unknown-member)");
	run.keeps_result = true;
	assert_result_of(check_members, &run, history, "valid?", "true");
}

static void
only_quiet_stretches_count(void **state)
{
	(void)state;
	assert_result(check_members, TOLD(9, 0, "[]"), "valid?", ":unknown");
	assert_result(check_members, KILL_N1(3) TOLD(12, 0, "[]"), "valid?", ":unknown");
	/* A fault begins before the answer. */
	assert_result(check_members, ASK(12, 0) KILL_N1(13) OK(13, 0, "[]"), "valid?", ":unknown");
	/* Faults other than kills last. */
	assert_result(check_members, FAULT(1, "start-partition", "nil") TOLD(30, 0, "[]"), "valid?", ":unknown");
	assert_errors(FAULT(1, "pause", "nil") FAULT(2, "resume", "nil") TOLD(12, 0, "[]"), "(:missing-member)");
}

/* Whoever wrote this history did not say who was asked. */
static void
others_histories(void **state)
{
	const char *const asked = "{:time 14000000000, :process 0, :type :invoke, :f :members, :value nil}\n";
	char history[512];

	(void)state;
	snprintf(history, sizeof(history), "%s%s{:time 14000000000, :process 0, :type :ok, :f :members, :value %s}",
	    KILL_N1(3), asked, "[\"n5\"]");
	assert_errors(history, "()");
	snprintf(history, sizeof(history), "%s%s{:time 14000000000, :process 0, :type :ok, :f :members, :value %s}",
	    KILL_N1(3), asked, "[\"n1\"]");
	assert_errors(history, "(:dead-member)");
}

static void
what_cannot_be_judged(void **state)
{
	(void)state;
	assert_fails(check_members, TOLD(1, 0, "\"n0\""));
	assert_fails(check_members, ASK(1, 0) ASK(1, 0));
	assert_fails(check_members, "{:process 0, :type :invoke, :f :members, :value nil}");
	assert_result(check_members, "", "valid?", ":unknown");
}

/* ---- random histories ------------------------------------------------------------------ */

#define NODES  3
#define EVENTS 12

static const char *const names[NODES + 1] = {"n0", "n1", "n2", "n3"};
static const char *const words[] = {"kill", "start", "start-partition", "stop-partition", "pause", "resume"};

static void
append(struct history *history, int64_t time, int process, enum op_type type, const char *f, const struct value *value)
{
	const struct op op = {.time = time, .process = process, .type = type, .f = f, .value = value};

	history_append(history, &op)->node = process >= 0 ? names[process] : NULL;
}

/* Kills some nodes, or starts them all. Sets which are alive. */
static void
draw_fault(struct history *history, struct random *random, int64_t time, bool alive[NODES])
{
	size_t word = random_below(random, 3) != 0 ? random_below(random, 2) : random_below(random, 6);
	struct value *map = value_collection(&history->arena, VALUE_MAP);

	for (int i = 0; i < NODES && word < 2; i++) {
		if (word == 0 && random_below(random, 2) == 0)
			continue;
		alive[i] = word == 1;
		value_put_string(
		    &history->arena, map, names[i], value_keyword(&history->arena, word == 0 ? "killed" : "started"));
	}
	append(history, time, PROCESS_NEMESIS, OP_INFO, words[word], map);
}

/* Most answers are right, so that one that is not is sometimes the only mistake. */
static void
draw(struct history *history, struct random *random)
{
	bool alive[NODES] = {true, true, true}, sound = random_below(random, 3) == 0;
	int64_t time = (int64_t)random_below(random, 12) * S_NS;

	*history = (struct history){0};
	for (int i = 0; i < EVENTS; i++, time += (int64_t)random_below(random, 12) * S_NS) {
		int asked = (int)random_below(random, NODES);
		struct value *answer = value_collection(&history->arena, VALUE_VECTOR);

		if (random_below(random, 6) == 0) {
			draw_fault(history, random, time, alive);
			continue;
		}
		append(history, time, asked, OP_INVOKE, "members", &value_nil);
		if (random_below(random, 12) == 0)
			draw_fault(history, random, time, alive);
		for (int k = 0; k <= NODES; k++)
			if ((k < NODES && alive[k]) != (!sound && random_below(random, 12) == 0))
				value_push(&history->arena, answer, value_string(&history->arena, names[k]));
		if (alive[asked] && random_below(random, 20) != 0)
			append(history, time, asked, OP_OK, "members", answer);
		else
			append(history, time, asked, OP_FAIL, "members", &value_nil);
	}
}

/* Returns the last of the nemesis' operations before `end` whose name is one of the two, or NULL. */
static const struct op *
last_of(const struct history *h, int64_t end, const char *one, const char *other)
{
	while (--end >= 0)
		if (h->ops[end].process == PROCESS_NEMESIS &&
		    (strcmp(h->ops[end].f, one) == 0 || strcmp(h->ops[end].f, other) == 0))
			return &h->ops[end];
	return NULL;
}

static bool
is_quiet(const struct history *h, int64_t answer)
{
	int64_t asked = h->ops[h->ops[answer].pair].time;

	for (int64_t i = 0; i < answer; i++)
		if (h->ops[i].process == PROCESS_NEMESIS && h->ops[i].time > asked - 10 * S_NS)
			return false;
	for (size_t i = 2; i < 6; i += 2) {
		const struct op *last = last_of(h, answer, words[i], words[i + 1]);

		if (last != NULL && strcmp(last->f, words[i]) == 0)
			return false;
	}
	return asked >= 10 * S_NS;
}

static bool
was_killed(const struct history *h, int64_t end, const char *node)
{
	for (; --end >= 0;)
		if (h->ops[end].process == PROCESS_NEMESIS && value_get(h->ops[end].value, node) != NULL)
			return value_is_keyword(value_get(h->ops[end].value, node), "killed");
	return false;
}

static bool
is_known(const struct history *h, const char *node)
{
	for (size_t i = 0; i < h->count; i++)
		if ((h->ops[i].node != NULL && strcmp(h->ops[i].node, node) == 0) ||
		    (strcmp(h->ops[i].f, "kill") == 0 && value_get(h->ops[i].value, node) != NULL))
			return true;
	return false;
}

static void
judge(const struct history *h, int64_t answer, bool *wrong)
{
	const struct op *op = &h->ops[answer];

	if (op->type == OP_FAIL)
		wrong[3] |= !was_killed(h, answer, op->node);
	for (int k = 0; k <= NODES && op->type == OP_OK; k++) {
		bool named = false, dead = was_killed(h, answer, names[k]), known = is_known(h, names[k]);

		for (size_t i = 0; i < op->value->count; i++)
			named |= value_is_string(op->value->items[i], names[k]);
		wrong[0] |= named && known && dead;
		wrong[1] |= !named && known && !dead;
		wrong[2] |= named && !known;
	}
}

static void
as_by_looking_back(void **state)
{
	static const char *const errors[] = {"dead-member", "missing-member", "unknown-member", "no-answer"};
	int seen[2][4] = {{0}}, verdicts[3] = {0};
	struct random random;

	(void)state;
	random_seed(&random, 1, "test", 0);
	for (int i = 0; i < 20000; i++) {
		struct history history;
		const struct value *result;
		bool wrong[4] = {false};
		int64_t judged = 0;
		enum verdict verdict;

		draw(&history, &random);
		for (int64_t k = 0; k < (int64_t)history.count; k++) {
			if (history.ops[k].process < 0 || history.ops[k].type == OP_INVOKE || !is_quiet(&history, k))
				continue;
			judged++;
			judge(&history, k, wrong);
		}
		result = check_members(&history.arena, &history, &(const struct check_options){0});
		verdict = wrong[0] || wrong[1] || wrong[2] || wrong[3] ? VERDICT_INVALID
			  : judged > 0                                 ? VERDICT_VALID
								       : VERDICT_UNKNOWN;
		assert_int_equal(verdict_of(result), verdict);
		assert_int_equal(value_get(result, "judged-count")->integer, judged);
		verdicts[verdict]++;
		for (int k = 0; k < 4; k++) {
			assert_int_equal(value_get(result, errors[k]) != NULL, wrong[k]);
			seen[wrong[k]][k]++;
		}
		history_free(&history);
	}
	for (int k = 0; k < 4; k++)
		assert_true(seen[0][k] > 500 && seen[1][k] > 500);
	for (int k = 0; k < 3; k++)
		assert_true(verdicts[k] > 500);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_living_are_named),
	    cmocka_unit_test(no_node_is_ever_invented),
	    cmocka_unit_test(only_quiet_stretches_count),
	    cmocka_unit_test(others_histories),
	    cmocka_unit_test(what_cannot_be_judged),
	    cmocka_unit_test(as_by_looking_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
