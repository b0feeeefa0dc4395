/* eddy agrees with the results of all golden runs, and notices a change in each kind of field that they have. */
#include <glob.h>

#include "harness/check/recognition.h"
#include "harness/maelstrom/comparison.h"
#include "value_help.h"

struct changing {
	struct maelstrom_run *run;
	bool has_timed_out;
	struct arena arena;
	struct value_table paths; /* those that were changed, without their numbers */
};

static enum difference_kind
worst_of(struct maelstrom_run *m)
{
	struct comparison comparison = comparison_of(m);
	const enum difference_kind worst = comparison.worst;

	comparison_free(&comparison);
	return worst;
}

/* The manual lists these fields. */
static bool
is_free(const struct changing *c, const char *key, const struct value *value)
{
	return recognition_lists(FUNCTIONS("perf", "timeline", "analyzer", "configs", "final-paths", "last-op",
				     "max-read", "model", "values"),
		   key) ||
	       (value->type == VALUE_VECTOR && value->count > 0 && value_get(value->items[0], "cycle") != NULL) ||
	       (c->has_timed_out && recognition_lists(FUNCTIONS("cycle-search-timeout", "not", "also-not"), key));
}

static void
change_leaf(struct changing *c, const struct value **slot, const char *path)
{
	const struct value *old = *slot;
	const size_t known = c->paths.count;

	if (value_table_add(&c->paths, value_string(&c->arena, path)) < known)
		return;
	if (old->type == VALUE_BOOL)
		*slot = value_bool(!old->boolean);
	else if (old->type == VALUE_REAL)
		*slot = value_real(&c->arena, old->real + 1e-7);
	else
		*slot = value_int(&c->arena, old->type == VALUE_INT ? old->integer + 1 : 0);
	if (worst_of(c->run) != DIFFERENCE_REAL)
		fail_msg("%s: a change of%s is not noticed", c->run->folder, path);
	*slot = old;
}

static void
change_all(struct changing *c, const struct value **slot, const char *path)
{
	const struct value *value = *slot;
	const size_t step = value->type == VALUE_MAP ? 2 : 1;

	if (value->type == VALUE_TAGGED) {
		change_all(c, value->items, path);
	} else if (value->type < VALUE_LIST || value->count == 0) {
		change_leaf(c, slot, path);
	} else {
		for (size_t i = step - 1; i < value->count; i += step) {
			const char *key =
			    step == 2 && value->items[i - 1]->type == VALUE_KEYWORD ? value->items[i - 1]->text : "_";

			if (!is_free(c, key, value->items[i]))
				change_all(c, &value->items[i], arena_printf(&c->arena, "%s %s", path, key));
		}
	}
}

static void
read_run(struct maelstrom_run *m, const char *folder)
{
	struct buffer error = {0};

	assert_true(maelstrom_run_read(m, folder, NULL, &error));
	maelstrom_run_judge(m);
	m->theirs = value_copy(&m->run.history.arena, m->theirs);
}

static void
changes_are_noticed(void **state)
{
	struct maelstrom_run m;
	struct changing c = {.run = &m};
	glob_t found;

	(void)state;
	assert_int_equal(glob("tests/golden/*/*", 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		read_run(&m, found.gl_pathv[i]);
		if (worst_of(&m) == DIFFERENCE_REAL || verdict_of(m.theirs) != verdict_of(m.ours))
			fail_msg("%s: the checkers disagree", m.folder);
		c.has_timed_out =
		    value_get(value_get(value_get(m.theirs, "workload"), "anomalies"), "cycle-search-timeout") != NULL;
		change_all(&c, &m.theirs, "");
		maelstrom_run_free(&m);
	}
	assert_true(c.paths.count > 200);
	value_table_free(&c.paths);
	arena_free(&c.arena);
	globfree(&found);
}

#define G0     ":G0 [{:cycle [1]}]"
#define G1C    ":G1c [{:cycle [2]}]"
#define ONLY_0 "{:valid? false :anomaly-types (:G0) :anomalies {" G0 "}}"
#define BOTH   "{:valid? false :anomaly-types (:G0 :G1c) :anomalies {" G0 G1C "}}"

/* Elle has timed out, names cycles of one kind, and says that the component has none of the absent kind. */
#define TIMED_OUT(kind, absent, cycles)                                                                           \
	"{:valid? false :anomaly-types (:G0 " kind " :cycle-search-timeout) :anomalies {" G0 kind " [" cycles "]" \
	":cycle-search-timeout [{:does-not-contain (" absent ")}]}}"

static void
kinds_are_told_apart(void **state)
{
	static const struct {
		const char *theirs, *ours;
		enum difference_kind kind;
	} cases[] = {
	    {"{:not #{:a :b} :lost (1 2)}", "{:lost [2 1] :not #{:b :a} :eddy/more 1}", DIFFERENCE_NONE},
	    {"{:lost (1 1 2)}", "{:lost (1 2 2)}", DIFFERENCE_REAL},
	    {"{:value [1 2]}", "{:value [2 1]}", DIFFERENCE_REAL},
	    {"{}", "{:lost ()}", DIFFERENCE_REAL},
	    {"{:valid? :unknown}", "{:valid? true}", DIFFERENCE_REAL},
	    {"{:valid? :unknown :error \"thrown\"}", "{:valid? true}", DIFFERENCE_UNDECIDED},
	    {"{:valid? true :anomaly-types () :anomalies {}}", ONLY_0, DIFFERENCE_UNDECIDED},
	    {"{:valid? true :anomaly-types () :anomalies nil}", ONLY_0, DIFFERENCE_REAL},
	    {ONLY_0, BOTH, DIFFERENCE_UNDECIDED},
	    {BOTH, ONLY_0, DIFFERENCE_REAL},
	    {TIMED_OUT(":G2-item", ":G2-item", "{:cycle [2]}"), ONLY_0, DIFFERENCE_UNDECIDED},
	    {TIMED_OUT(":G2-item", ":G2-item", "{:cycle [2]} {:cycle [3]}"), ONLY_0, DIFFERENCE_REAL},
	    {TIMED_OUT(":G2-item", ":G1c", "{:cycle [2]}"), ONLY_0, DIFFERENCE_REAL},
	    {TIMED_OUT(":G0-realtime", "", "{:cycle [2]}"), ONLY_0, DIFFERENCE_UNDECIDED}, /* G0 implies it */
	    {"{:valid? false :anomaly-types (:G0) :anomalies {" G0 G1C "}}", BOTH, DIFFERENCE_REAL},
	    {"{:G0 [{:cycle [3]}]}", "{" G0 "}", DIFFERENCE_EXAMPLE},
	    {"{:valid? true :anomalies {} :not #{:a} :also-not #{:b}}", "{:valid? true :anomalies nil}",
		DIFFERENCE_UNDECIDED},
	};
	struct maelstrom_run m = {0};
	struct arena *arena = &m.run.history.arena;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		m.theirs = edn(arena, arena_printf(arena, "{:net {} :workload %s}", cases[i].theirs));
		m.ours = edn(arena, arena_printf(arena, "{:net {} :workload %s}", cases[i].ours));
		if (worst_of(&m) != cases[i].kind)
			fail_msg("%s against %s", cases[i].theirs, cases[i].ours);
	}
	maelstrom_run_free(&m);
}

static void
only_verdicts_and_their_anomalies_disagree(void **state)
{
	static const struct {
		const char *theirs, *ours;
		bool disagrees;
	} cases[] = {
	    {"{:valid? true}", "{:valid? false}", true},
	    {"{:valid? true :not #{:a}}", "{:valid? true}", false},
	    {"{:valid? true :lost (1) :stale-count 1}", "{:valid? true :lost () :stale-count 2}", false},
	    {"{:valid? false :lost (1) :stale-count 1}", "{:valid? false :lost (1) :stale-count 2}", false},
	    {"{:valid? false :lost (1)}", "{:valid? false :lost (2)}", true},
	    {BOTH, ONLY_0, true},
	    {"{:valid? false :bad-error-types (:a) :a {:count 1} :b 1}",
		"{:valid? false :bad-error-types (:a) :a {:count 1} :b 2}", false},
	    {"{:valid? false :bad-error-types (:a) :a {:count 1}}",
		"{:valid? false :bad-error-types (:a) :a {:count 2}}", true},
	    {"{:valid? false :results {1 {:valid? true}}}", "{:valid? false :results {1 {:valid? false}}}", true},
	};
	struct maelstrom_run m = {0};
	struct arena *arena = &m.run.history.arena;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct comparison c;

		m.theirs = edn(arena, arena_printf(arena, "{:net {} :workload %s}", cases[i].theirs));
		m.ours = edn(arena, arena_printf(arena, "{:net {} :workload %s}", cases[i].ours));
		c = comparison_of(&m);
		if (c.worst != DIFFERENCE_REAL || c.disagrees != cases[i].disagrees)
			fail_msg("%s against %s", cases[i].theirs, cases[i].ours);
		comparison_free(&c);
	}
	maelstrom_run_free(&m);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(changes_are_noticed),
	    cmocka_unit_test(kinds_are_told_apart),
	    cmocka_unit_test(only_verdicts_and_their_anomalies_disagree),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
