/* The checker of the workload index: examples, its findings, and random histories against a search by brute force. */
#include "check_help.h"
#include "harness/explain/finding.h"
#include "harness/value/random.h"
#include "sentence_help.h"
#include "workloads/index/secondary_index.h"

/* Keys are numbers from 1, and attributes from 7. */
#define BEGIN_PUT(ms, process, pair) OP(ms, process, invoke, put, pair)
#define PUT_ENDS(ms, type, pair)     BEGIN_PUT(ms, 0, pair) OP(ms, 0, type, put, pair)
#define PUT(ms, pair)                PUT_ENDS(ms, ok, pair)
#define GET(ms, attribute)           OP(ms, 1, invoke, get, "[1 nil]") OP(ms, 1, ok, get, "[1 " attribute "]")
#define FIND(ms, keys)               OP(ms, 1, invoke, find, "[7 nil]") OP(ms, 1, ok, find, "[7 [" keys "]]")
#define FINAL_OP(type, keys)         "{:process 1, :type :" #type ", :f :find, :value [7 " keys "], :final? true}\n"
#define FINAL(keys)                  FINAL_OP(invoke, "nil") FINAL_OP(ok, "[" keys "]")

static const char *const weak_model[] = {"eventual", NULL};
static const struct check_options exact = {0}, eventual = {.consistency_models = weak_model};

static void
the_models_differ_only_in_recent_puts(void **state)
{
	static const struct {
		const char *history, *exact, *eventual;
	} examples[] = {
	    {GET(1, "nil") FIND(2, "") PUT(3, "[1 7]") PUT(4, "[2 7]") FIND(5, "2 1") GET(6, "7"), "()", "()"},
	    {PUT(1, "[1 7]") FIND(10000, ""), "(:missing-entry)", "()"},
	    {PUT(1, "[1 7]") FIND(10001, ""), "(:missing-entry)", "(:missing-entry)"},
	    {PUT(1, "[1 7]") NEMESIS(2, pause, "nil") FIND(20000, ""), "(:missing-entry)", "()"},
	    {PUT(1, "[1 7]") PUT(19000, "[1 7]") FIND(20000, ""), "(:missing-entry)", "()"},
	    {PUT(1, "[1 7]") PUT(19000, "[2 7]") FIND(20000, ""), "(:missing-entry)", "(:missing-entry)"},
	    {PUT(1, "[1 7]") FINAL(""), "(:missing-entry)", "(:missing-entry)"},
	    {PUT(1, "[1 7]") PUT(2, "[1 8]") FIND(3, "1"), "(:outdated-entry)", "()"},
	    {PUT(1, "[1 7]") PUT(2, "[1 8]") FINAL("1"), "(:outdated-entry)", "(:outdated-entry)"},
	    {PUT(1, "[1 7]") GET(2, "nil"), "(:outdated-record)", "(:outdated-record)"},
	    {PUT(1, "[1 7]") FIND(2, "1 1"), "(:repeated-entry)", "(:repeated-entry)"},
	    {FIND(1, "1") PUT(2, "[1 7]"), "(:invented-read)", "(:invented-read)"},
	    {PUT_ENDS(1, fail, "[1 7]") GET(2, "7"), "(:invented-read)", "(:invented-read)"},
	    {PUT_ENDS(1, info, "[1 7]") GET(2, "nil") FINAL("1"), "()", "()"},
	    {PUT_ENDS(1, info, "[1 7]") FINAL(""), "()", "()"},
	    {PUT_ENDS(1, info, "[1 7]") GET(2, "7") FINAL(""), "(:contradicting-answers)", "(:contradicting-answers)"},
	    {BEGIN_PUT(1, 2, "[1 7]") FIND(2, "1") FIND(3, ""), "(:contradicting-answers)", "()"},
	    /* A find is no snapshot: it may see the second put without the first. */
	    {OP(1, 1, invoke, find, "[7 nil]") PUT(2, "[1 7]") PUT(3, "[2 7]") OP(4, 1, ok, find, "[7 [2]]"), "()",
		"()"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		assert_result_of(check_index, &exact, examples[i].history, "bad-error-types", examples[i].exact);
		assert_result_of(check_index, &eventual, examples[i].history, "bad-error-types", examples[i].eventual);
	}
}

static void
some_histories_prove_nothing(void **state)
{
	(void)state;
	assert_result_of(check_index, &eventual, PUT(1, "[1 7]") FIND(2, ""), "valid?", ":unknown");
	assert_result_of(check_index, &eventual, PUT(1, "[1 7]") FIND(2, "") FINAL("1"), "valid?", "true");
	assert_fails(check_index, PUT(1, "[1 7]") FINAL_OP(invoke, "nil") FINAL_OP(fail, "nil"));
	assert_fails(check_index, PUT(1, "7"));
	assert_fails(check_index, FINAL_OP(invoke, "nil") FINAL_OP(ok, "1"));
	assert_fails(check_index, FINAL_OP(ok, "[]"));
}

static void
findings_cite_only_what_is_needed(void **state)
{
	static const char *const examples[][2] = {
	    {PUT(1, "[1 8]") PUT(2, "[1 7]") FIND(3, "1") FIND(4, "") GET(5, "7"),
		"A <<index-put key=1 attribute=7>>. <<index-then>> <<index-find attribute=7 node=a node verb=lacks "
		"key=1>>."},
	    {PUT(1, "[1 7]") PUT(2, "[1 8]") GET(3, "7"),
		"A <<index-put key=1 attribute=7>>. <<index-then>> <<index-put key=1 attribute=8>>. "
		"<<index-then>> <<index-get key=1 node=a node value=7>>."},
	    {BEGIN_PUT(1, 2, "[1 7]") FIND(2, "") GET(3, "7") FIND(4, "1") FINAL(""),
		"A <<index-find attribute=7 node=a node verb=lists key=1>>. <<index-then>> final <<index-find "
		"attribute=7 node=a node verb=lacks key=1>>. "
		"<<index-no-order>>."},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		const struct explainer explainer = {.meanings = index_meanings};
		struct history history;
		struct finding finding = {.arena = &history.arena};
		struct evidence evidence = {.history = &history, .explainer = &explainer};

		history_from(&history, examples[i][0]);
		evidence.results = check_one(&history.arena, &history, &exact, check_index, index_meanings);
		assert_true(index_finding(&finding, &evidence));
		assert_worded(finding.seen, examples[i][1]);
		history_free(&history);
	}
}

/* ---- random histories of one key -------------------------------------------------------- */

#define OPS       7
#define HISTORIES 5000

struct drawn {
	enum { PUTS, GETS, LISTS, LACKS, KINDS } kind;
	enum op_type outcome;
	int attribute, begin, end;
};

/* Tries all orders of the operations that are not in the set `done`. */
static bool
has_order(const struct drawn *ops, unsigned done, int attribute)
{
	int first_end = INT32_MAX;

	for (int i = 0; i < OPS; i++)
		if ((done >> i & 1) == 0 && ops[i].outcome == OP_OK && ops[i].end < first_end)
			first_end = ops[i].end;
	for (int i = 0; i < OPS && first_end < INT32_MAX; i++) {
		const struct drawn *op = &ops[i];
		const bool fits = op->kind == PUTS || (op->attribute == attribute) == (op->kind != LACKS);

		if ((done >> i & 1) == 0 && op->outcome != OP_FAIL && op->begin < first_end && fits &&
		    has_order(ops, done | 1U << i, op->kind == PUTS ? op->attribute : attribute))
			return true;
	}
	return first_end == INT32_MAX;
}

static void
write_op(struct buffer *text, int process, const struct drawn *op, enum op_type type)
{
	buffer_printf(text, "{:process %d, :type :%s, ", process, op_type_name(type));
	if (op->kind == PUTS || op->kind == GETS)
		buffer_printf(text, ":f :%s, :value [1 %d]}\n", op->kind == PUTS ? "put" : "get", op->attribute);
	else
		buffer_printf(text, ":f :find, :value [%d [%s]]}\n", op->attribute, op->kind == LISTS ? "1" : "");
}

static void
draw_history(struct random *random, struct drawn *ops, struct buffer *text)
{
	static const enum op_type outcomes[] = {OP_OK, OP_OK, OP_OK, OP_INFO, OP_FAIL};

	for (int time = 1, begun = 0; time <= 2 * OPS;) {
		const int i = (int)random_below(random, OPS);
		struct drawn *op = &ops[i];

		if (i == begun) {
			*op = (struct drawn){.kind = begun++ < 2 ? PUTS : random_below(random, KINDS), .begin = time++};
			op->outcome = op->kind == PUTS ? outcomes[random_below(random, 5)] : OP_OK;
			op->attribute = 7 + (int)random_below(random, 2);
			write_op(text, i, op, OP_INVOKE);
		} else if (i < begun && op->end == 0) {
			op->end = time++;
			write_op(text, i, op, op->outcome);
		}
	}
}

static void
agrees_with_brute_force(void **state)
{
	struct random random;
	int valid = 0;

	(void)state;
	random_seed(&random, 1, "index", 0);
	for (int i = 0; i < HISTORIES; i++) {
		struct drawn ops[OPS] = {0};
		struct buffer text = {0};
		bool is_valid;

		draw_history(&random, ops, &text);
		is_valid = has_order(ops, 0, 0);
		assert_result(check_index, buffer_string(&text), "valid?", is_valid ? "true" : "false");
		valid += is_valid;
		buffer_free(&text);
	}
	assert_in_range(valid, HISTORIES / 10, HISTORIES * 9 / 10);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_models_differ_only_in_recent_puts),
	    cmocka_unit_test(some_histories_prove_nothing),
	    cmocka_unit_test(findings_cite_only_what_is_needed),
	    cmocka_unit_test(agrees_with_brute_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
