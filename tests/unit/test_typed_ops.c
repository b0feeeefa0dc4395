/* Which operations a workload admits: its examples, all that its clients draw, and nothing that a node may reject. */
#include "runs.h"
#include "value_help.h"

#include "harness/run/workload/typed_ops.h"
#include "harness/swarm/swarm.h"

#define SWARM_SEEDS 2

/* Returns why the last of some operations is refused, or NULL. They are a vector of names and values. */
static const char *
refusal_of(struct arena *arena, const char *workload, const char *operations)
{
	const struct value *words = edn(arena, operations);
	struct typed_ops typed = {0};
	const char *refusal = NULL;

	for (size_t i = 0; i < words->count; i += 2) {
		assert_null(refusal);
		refusal =
		    typed_ops_add(&typed, arena, workload_find(workload), words->items[i]->text, words->items[i + 1])
			.refusal;
	}
	typed_ops_free(&typed);
	return refusal;
}

static const struct {
	const char *workload, *operations, *reason; /* NULL: they are valid */
} cases[] = {
    {"txn-rw-register", "[txn [[:w :x 1]]]",
	"a key must be an integer of 64 bits, or a string in double quotes, not :x"},
    {"txn-rw-register", "[txn [[:w 0 :a]]]", "not :a. For example: txn [[:r 1 nil] [:w 1 7]]"},
    {"txn-rw-register", "[txn [[:append 0 1]]]", "[:append 0 1] must be a vector that begins with :r or :w"},
    {"txn-rw-register", "[txn [[:r 0 1]]]", "must be nil, not 1"},
    {"txn-rw-register", "[txn [[:w 0]]]", "[:w 0] must have 3 items"},
    {"txn-rw-register", "[txn [[:w 0 1] [:w 0 1]]]", "the run has [:w 0 1] already"},
    {"txn-rw-register", "[txn [[:w 0 1]] txn [[:r \"x\" nil]]]", "0 and \"x\" are of different types"},
    {"txn-rw-register", "[txn [[:w \"x\" 1]] txn [[:w \"y\" 1] [:r \"x\" nil]]]", NULL},
    {"echo", "[echo {1 2}]", "a key in a map must be a string, not 1"},
    {"echo", "[echo {\"a\" [#{1}]}]", "an echo must be a JSON value, not #{1}"},
    {"echo", "[echo [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]]", "nested more than 32 deep"},
    {"echo", "[echo {\"a\" [1 2.5 nil true]} echo {\"a\" [1 2.5 nil true]}]", NULL},
    {"kafka", "[assign [\"0\" \"0\"]]", "each key may appear only once"},
    {"kafka", "[assign [0]]", "a key must be a string in double quotes, not 0"},
    {"kafka", "[send [[:send 0 1]]]", "a key must be a string in double quotes, not 0"},
    {"kafka", "[send [[:poll \"0\" 1]]]", "must be :send, not :poll"},
    {"kafka", "[send [[:send \"0\" 1]] send [[:send \"1\" 1]]]", NULL},
    {"g-counter", "[add -1]", "a delta must be an integer from 0 to"},
    {"pn-counter", "[add -1 add -1]", NULL},
    {"broadcast", "[broadcast 1 read nil broadcast 1]", "the run has 1 already"},
    {"broadcast", "[shout 1]", "broadcast has no operation 'shout', only broadcast and read"},
    {"causal", "[post [1 0] post [1 2]]", "the run has [1 2] already"},
    {"gfs", "[append {:file \"a\", :record \"r\"} append {:file \"b\", :record \"r\"}]", "[:record \"r\"] already"},
    {"gfs", "[append {:file \"a\"}]", ":record is missing"},
    {"gfs", "[append {:file \"a\", :record \"\"}]", ":record is too short"},
    {"bank", "[transfer {:from 1, :to 1, :amount 1}]", ":from and :to must differ"},
    {"bank", "[transfer {:from 0, :to 1, :amount 1, :fee 1}]", "it has no member :fee"},
    {"zookeeper", "[children nil get {:path \"/a\", :watch true}]", NULL},
    {"zookeeper", "[delete {:path \"/\"}]", "the root cannot be deleted"},
    {"zookeeper", "[create {:path \"/a/b\", :data 1} delete {:path \"/a\"}]", "the znode has children"},
    {"zookeeper", "[create {:path \"/a/b\", :data 1} delete {:path \"/a/b\"} delete {:path \"/a\"}]", NULL},
    {"zookeeper", "[create {:path \"/a\", :data 1, :ephemeral true} create {:path \"/a/b\", :data 1}]",
	"cannot have children"},
    {"zookeeper", "[create {:path \"/a\", :data 1, :ephemeral true} create {:path \"/ab\", :data 1}]", NULL},
    {"zookeeper", "[get {:path \"a\"}]", ":path must begin with a slash"},
};

static void
test_refusals_have_their_reason(void **)
{
	struct arena arena = {0};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const char *refusal = refusal_of(&arena, cases[i].workload, cases[i].operations);

		if (cases[i].reason == NULL ? refusal != NULL
					    : refusal == NULL || strstr(refusal, cases[i].reason) == NULL)
			fail_msg("%s: %s", cases[i].operations, refusal != NULL ? refusal : "it was taken");
	}
	arena_free(&arena);
}

static void
test_examples_are_valid(void **)
{
	struct arena arena = {0};

	for (const struct workload *const *w = workloads; *w != NULL; w++)
		for (const struct op_kind *kind = (*w)->client.ops; kind->f != NULL; kind++)
			assert_null(
			    refusal_of(&arena, (*w)->name, arena_printf(&arena, "[%s %s]", kind->f, kind->example)));
	arena_free(&arena);
}

static void
assert_admits_history(const struct test_options *test)
{
	struct typed_ops typed = {0};
	struct arena arena = {0};
	struct run run;

	run_test(&run, test);
	for (const struct op *op = run.history.ops; op < run.history.ops + run.history.count; op++) {
		const char *refusal = op->type == OP_INVOKE && op_is_client(op)
					  ? typed_ops_add(&typed, &arena, test->workload, op->f, op->value).refusal
					  : NULL;

		if (refusal != NULL)
			fail_msg("%s, seed %d: %s", test->program_name, (int)test->seed, refusal);
	}
	typed_ops_free(&typed);
	arena_free(&arena);
	run_free(&run);
}

/* Otherwise the scenario of a recorded or shrunk run would not open. */
static void
test_drawn_operations_are_valid(void **)
{
	struct arena arena = {0};

	for (const struct workload *const *w = workloads; *w != NULL; w++) {
		struct line line;

		parse(&line, COMMAND_SIM,
		    arena_printf(&arena, "-w %s --node %s --swarm", (*w)->name, promise_nodes(&arena, *w)[0]));
		for (uint64_t seed = 1; seed <= SWARM_SEEDS; seed++) {
			struct swarm swarm;

			assert_true(swarm_draw(&swarm, &line.options, seed));
			assert_admits_history(&swarm.options.test);
			swarm_free(&swarm);
		}
		options_free(&line.options);
	}
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_refusals_have_their_reason),
	    cmocka_unit_test(test_examples_are_valid),
	    cmocka_unit_test(test_drawn_operations_are_valid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
