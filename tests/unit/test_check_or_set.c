/* The checker of sets from which elements can be removed. */
#include "check_help.h"

#include "harness/value/random.h"
#include "workloads/or-set/or_set.h"

/* An operation of a client, who always asks the node of the same number. */
#define ASK(client, f, value) \
	"{:process " #client ", :type :invoke, :f :" #f ", :value " value ", :node \"n" #client "\", :client \"c0\"}"
#define END(client, type, f, value) \
	"{:process " #client ", :type :" #type ", :f :" #f ", :value " value ", :client \"c0\", :node \"n" #client "\"}"
#define DO(client, f, value) ASK(client, f, value) END(client, ok, f, value)
#define FINAL(client, items)                                                        \
	"{:process " #client ", :type :invoke, :f :read, :value nil, :final? true}" \
	"{:process " #client ", :type :ok, :f :read, :value " items ", :final? true}"

static void
nothing_read_is_unknown(void **state)
{
	(void)state;
	assert_result(check_or_set, DO(0, add, "1"), "valid?", ":unknown");
	assert_result(check_or_set, DO(0, add, "1") DO(1, read, "[]"), "valid?", ":unknown");
	assert_result(check_or_set, FINAL(0, "[]"), "valid?", "true");
	assert_fails(check_or_set, FINAL(0, "1"));
	assert_fails(check_or_set, ASK(0, add, "1") ASK(0, add, "1"));
}

static void
what_must_be_there(void **state)
{
	(void)state;
	assert_result(check_or_set, DO(0, add, "1") FINAL(0, "[1]"), "valid?", "true");
	assert_result(check_or_set, DO(0, add, "1") FINAL(0, "[]"), "bad-error-types", "(:missing-element)");
	assert_result(check_or_set, DO(0, remove, "1") DO(1, add, "1") FINAL(0, "[]"), "valid?", "false");
	/* The remove may not have known of the add, or may come later. */
	assert_result(check_or_set, DO(1, add, "1") DO(0, remove, "1") FINAL(0, "[]"), "valid?", "true");
	assert_result(check_or_set, DO(1, add, "1") DO(0, remove, "1") FINAL(0, "[1]"), "valid?", "true");
	assert_result(check_or_set, ASK(0, remove, "1") DO(1, add, "1") FINAL(2, "[]"), "valid?", "true");
	assert_result(check_or_set, ASK(0, remove, "1") END(0, info, remove, "1") DO(1, add, "1") FINAL(2, "[]"),
	    "valid?", "true");
	assert_result(check_or_set, ASK(0, remove, "1") END(0, fail, remove, "1") DO(1, add, "1") FINAL(2, "[]"),
	    "valid?", "false");
	assert_result(check_or_set, ASK(0, add, "1") END(0, info, add, "1") FINAL(0, "[]"), "valid?", "true");
}

static void
what_must_be_gone(void **state)
{
	(void)state;
	assert_result(
	    check_or_set, DO(0, add, "1") DO(0, remove, "1") FINAL(0, "[1]"), "bad-error-types", "(:removed-element)");
	assert_result(check_or_set, DO(0, add, "1") DO(0, remove, "1") FINAL(0, "[]"), "valid?", "true");
	/* Each add counts, and n1 may not have known of its own one. */
	assert_result(check_or_set,
	    DO(0, add, "1") ASK(1, add, "1") DO(0, remove, "1") END(1, ok, add, "1") FINAL(0, "[1]"), "valid?", "true");
	assert_result(check_or_set,
	    DO(0, add, "1") DO(1, add, "1") DO(0, remove, "1") DO(1, remove, "1") FINAL(0, "[1]"), "valid?", "false");
	assert_result(
	    check_or_set, ASK(0, add, "1") END(0, info, add, "1") DO(0, remove, "1") FINAL(0, "[1]"), "valid?", "true");
	assert_result(check_or_set, ASK(0, add, "1") END(0, fail, add, "1") FINAL(0, "[1]"), "bad-error-types",
	    "(:removed-element)");
	assert_result(check_or_set, FINAL(0, "[1]"), "valid?", "false");
}

static void
each_element_is_there_once(void **state)
{
	static const char history[] = DO(0, add, "1") DO(1, add, "1") FINAL(0, "[1 1]");
	static const struct check_options in_a_lab = {.keeps_result = true};

	(void)state;
	assert_result(check_or_set, history, "bad-error-types", "(:repeated-element)");
	assert_result_of(check_or_set, &in_a_lab, history, "valid?", "true");
}

static void
final_reads_are_equal(void **state)
{
	(void)state;
	assert_result(check_or_set, DO(1, add, "1") DO(0, remove, "1") FINAL(0, "[1]") FINAL(1, "[]"),
	    "bad-error-types", "(:unequal-reads)");
	assert_result(check_or_set, DO(1, add, "1") DO(0, remove, "1") FINAL(0, "[]") FINAL(1, "[1]"),
	    "bad-error-types", "(:unequal-reads)");
	assert_result(
	    check_or_set, DO(0, add, "1") DO(0, add, "2") FINAL(0, "[1 2]") FINAL(1, "[2 1]"), "valid?", "true");
}

/* ---- beside a version that follows the definition word for word ---------------------------------- */

#define CLIENTS  3
#define ELEMENTS 2
#define ROUNDS   20000

/* One operation on an element, with the places of its invocation and its completion. */
struct past {
	int element, client, asked, ended;
	bool adds;
	enum op_type type;
};

struct story {
	struct past past[12];
	int count;
	bool read[2][ELEMENTS];
};

static bool
is_right(const struct story *story, int element)
{
	bool there = false, gone = true;

	for (int a = 0; a < story->count; a++) {
		const struct past *add = &story->past[a];
		bool last = true, undone = false;

		if (!add->adds || add->element != element || add->type == OP_FAIL)
			continue;
		for (int r = 0; r < story->count; r++) {
			const struct past *remove = &story->past[r];

			if (remove->adds || remove->element != element || remove->type == OP_FAIL)
				continue;
			if (remove->type != OP_OK || remove->ended > add->asked)
				last = false;
			if (remove->type == OP_OK && remove->client == add->client && remove->asked > add->ended)
				undone = true;
		}
		there |= add->type == OP_OK && last;
		gone &= add->type == OP_OK && undone;
	}
	for (int i = 0; i < 2; i++)
		if ((there && !story->read[i][element]) || (gone && story->read[i][element]))
			return false;
	return story->read[0][element] == story->read[1][element];
}

static void
append(struct history *history, int client, enum op_type type, const char *f, const struct value *value, bool final)
{
	static const char *const nodes[CLIENTS] = {"n0", "n1", "n2"};

	history_append(history,
	    &(const struct op){
		.type = type, .process = client, .f = f, .value = value, .node = nodes[client], .final = final});
}

/* Clients begin and end operations in any order. An operation that never ends counts as one with an open outcome. */
static void
tell(struct history *history, struct random *random, struct story *story)
{
	struct past *open[CLIENTS] = {NULL};

	*story = (struct story){0};
	for (int steps = 2 + (int)random_below(random, 10); steps > 0; steps--) {
		int client = (int)random_below(random, CLIENTS);
		struct past *past = open[client];

		if (past == NULL) {
			past = open[client] = &story->past[story->count++];
			*past = (struct past){.element = (int)random_below(random, ELEMENTS),
			    .client = client,
			    .asked = (int)history->count,
			    .adds = random_below(random, 2) == 0,
			    .type = OP_INFO};
			append(history, client, OP_INVOKE, past->adds ? "add" : "remove",
			    value_int(&history->arena, past->element), false);
			continue;
		}
		past->type = (enum op_type[]){OP_OK, OP_OK, OP_OK, OP_FAIL, OP_INFO}[random_below(random, 5)];
		past->ended = (int)history->count;
		append(history, client, past->type, past->adds ? "add" : "remove",
		    value_int(&history->arena, past->element), false);
		open[client] = NULL;
	}
	for (int client = 0; client < CLIENTS; client++)
		if (open[client] != NULL)
			append(history, client, OP_INFO, open[client]->adds ? "add" : "remove",
			    value_int(&history->arena, open[client]->element), false);
}

static void
read_both(struct history *history, struct random *random, struct story *story)
{
	uint64_t same = random_below(random, 4);

	for (int i = 0; i < 2; i++) {
		struct value *list = value_collection(&history->arena, VALUE_VECTOR);

		for (int element = 0; element < ELEMENTS; element++) {
			story->read[i][element] =
			    i > 0 && same > 0 ? story->read[0][element] : random_below(random, 2) == 0;
			if (story->read[i][element])
				value_push(&history->arena, list, value_int(&history->arena, element));
		}
		append(history, i, OP_INVOKE, "read", &value_nil, true);
		append(history, i, OP_OK, "read", list, true);
	}
}

static void
agrees_with_the_definition(void **state)
{
	struct random random;
	int right = 0;

	(void)state;
	random_seed(&random, 1, "or-set", 0);
	for (int round = 0; round < ROUNDS; round++) {
		struct history history = {0};
		struct story story;
		bool expected;

		tell(&history, &random, &story);
		read_both(&history, &random, &story);
		expected = is_right(&story, 0) && is_right(&story, 1);
		if (verdict_of(check_or_set(&history.arena, &history, &(const struct check_options){0})) !=
		    (expected ? VERDICT_VALID : VERDICT_INVALID)) {
			history_write(&history, stderr);
			fail_msg("round %d: not %s", round, expected ? "valid" : "invalid");
		}
		right += expected;
		history_free(&history);
	}
	assert_true(right > ROUNDS / 10 && right < ROUNDS * 9 / 10);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nothing_read_is_unknown),
	    cmocka_unit_test(what_must_be_there),
	    cmocka_unit_test(what_must_be_gone),
	    cmocka_unit_test(each_element_is_there_once),
	    cmocka_unit_test(final_reads_are_equal),
	    cmocka_unit_test(agrees_with_the_definition),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
