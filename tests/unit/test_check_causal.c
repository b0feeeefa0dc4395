/* The checker of posts that answer each other. */
#include "check_help.h"

#include "harness/value/random.h"
#include "workloads/causal/causal.h"

/* Operations of a client. A post is [post count]: it answers the last `count` posts that the client has read. */
#define ASK(client, f, value)       "{:process " #client ", :type :invoke, :f :" #f ", :value " value "}"
#define END(client, type, f, value) "{:process " #client ", :type :" #type ", :f :" #f ", :value " value "}"
#define POST(client, value)         ASK(client, post, value) END(client, ok, post, value)
#define READ(client, posts)         ASK(client, read, "nil") END(client, ok, read, posts)
#define FINAL(client, posts)                                                        \
	"{:process " #client ", :type :invoke, :f :read, :value nil, :final? true}" \
	"{:process " #client ", :type :ok, :f :read, :value " posts ", :final? true}"

static const char *const prefix[] = {"prefix", NULL};
static const struct check_options in_one_order = {.consistency_models = prefix};

static void
what_cannot_be_judged(void **state)
{
	(void)state;
	assert_result(check_causal, POST(0, "[1 0]"), "valid?", ":unknown");
	assert_result(check_causal, POST(0, "[1 0]") READ(1, "[]"), "valid?", "true");
	assert_fails(check_causal, POST(0, "1"));
	assert_fails(check_causal, READ(0, "1"));
	assert_fails(check_causal, ASK(0, read, "nil") ASK(0, read, "nil"));
}

static void
answers_come_later(void **state)
{
	(void)state;
	assert_result(
	    check_causal, POST(0, "[1 0]") READ(0, "[1]") POST(0, "[2 1]") READ(1, "[1 2]"), "valid?", "true");
	assert_result(check_causal, POST(0, "[1 0]") READ(0, "[1]") POST(0, "[2 1]") READ(1, "[2 1]"),
	    "bad-error-types", "(:early-answer)");
	assert_result(check_causal, POST(0, "[1 0]") READ(0, "[1]") POST(0, "[2 1]") READ(1, "[2]"), "early-answer",
	    "{:count 1, :errs ({:post 2, :op #jepsen.history.Op{:index 7, :time -1, :type :ok, :process 1, :f :read, "
	    ":value [2]}, :answers 1})}");
	/* It answers nothing, or only the last post that was read. */
	assert_result(check_causal, POST(0, "[1 0]") READ(0, "[1]") POST(0, "[2 0]") READ(1, "[2]"), "valid?", "true");
	assert_result(check_causal,
	    POST(0, "[1 0]") POST(0, "[2 0]") READ(0, "[1 2]") POST(0, "[3 1]") READ(1, "[2 3]"), "valid?", "true");
	assert_result(check_causal,
	    POST(0, "[1 0]") POST(0, "[2 0]") READ(0, "[1 2]") POST(0, "[3 9]") READ(1, "[2 3]"), "valid?", "false");
	/* What was read only after the post was asked for is no question. */
	assert_result(
	    check_causal, POST(0, "[1 0]") POST(0, "[2 1]") READ(0, "[1 2]") READ(1, "[2]"), "valid?", "true");
}

static void
posts_stay(void **state)
{
	(void)state;
	assert_result(
	    check_causal, POST(0, "[1 0]") READ(1, "[1]") READ(1, "[]"), "bad-error-types", "(:forgotten-post)");
	assert_result(check_causal, POST(0, "[1 0]") READ(0, "[1]") READ(1, "[]"), "valid?", "true");
	assert_result(check_causal, POST(0, "[1 0]") FINAL(1, "[]"), "bad-error-types", "(:lost-post)");
	assert_result(check_causal, ASK(0, post, "[1 0]") END(0, info, post, "[1 0]") FINAL(1, "[]"), "valid?", "true");
}

static void
a_post_that_was_read_spreads(void **state)
{
	static const char history[] = ASK(0, post, "[1 0]") END(0, info, post, "[1 0]") READ(1, "[1]") FINAL(2, "[]");
	static const struct check_options in_a_lab = {.keeps_result = true};

	(void)state;
	assert_result(check_causal, history, "bad-error-types", "(:stranded-post)");
	assert_result_of(check_causal, &in_a_lab, history, "valid?", "true");
	assert_result(check_causal, ASK(0, post, "[1 0]") END(0, info, post, "[1 0]") FINAL(1, "[1]") FINAL(2, "[]"),
	    "valid?", "true");
}

static void
each_post_is_there_once(void **state)
{
	(void)state;
	assert_result(check_causal, POST(0, "[1 0]") READ(0, "[1 1]"), "bad-error-types", "(:repeated-post)");
	assert_result(check_causal, READ(0, "[1]"), "bad-error-types", "(:unasked-post)");
	assert_result(check_causal, ASK(0, post, "[1 0]") READ(1, "[1]") END(0, fail, post, "[1 0]"), "valid?", "true");
	assert_result(check_causal, ASK(0, post, "[1 0]") END(0, fail, post, "[1 0]") READ(1, "[1]"), "bad-error-types",
	    "(:unasked-post)");
}

static void
there_may_be_one_order(void **state)
{
	static const char two_orders[] = POST(0, "[1 0]") POST(1, "[2 0]") READ(0, "[1 2]") READ(1, "[2 1]");
	static const char one_order[] = POST(0, "[1 0]") POST(1, "[2 0]") READ(0, "[1 2]") READ(1, "[1]") READ(2, "[]");

	(void)state;
	assert_result(check_causal, two_orders, "valid?", "true");
	assert_result_of(check_causal, &in_one_order, two_orders, "bad-error-types", "(:other-order)");
	assert_result_of(check_causal, &in_one_order, one_order, "valid?", "true");
}

/* ---- beside a version that follows the definition word for word ---------------------------------- */

#define CLIENTS   3
#define POSTS_MAX 6
#define OPS_MAX   12
#define ROUNDS    20000

/* One operation, which ends before the next one begins. */
struct past {
	int client, post; /* -1: it is a read */
	int answers;      /* so many of the last posts that the client had read */
	enum op_type type;
	bool final;
	int posts[POSTS_MAX + 1], count; /* what was read */
};

struct story {
	struct past past[OPS_MAX];
	int count, posts;
};

static int
place_in(const struct past *read, int post)
{
	for (int i = 0; i < read->count; i++)
		if (read->posts[i] == post)
			return i;
	return -1;
}

/* What the client had read last before that operation; NULL: nothing. */
static const struct past *
read_before(const struct story *story, int number)
{
	for (int i = number - 1; i >= 0; i--)
		if (story->past[i].post < 0 && story->past[i].client == story->past[number].client)
			return &story->past[i];
	return NULL;
}

static bool
is_behind_questions(const struct story *story, int post, const struct past *read, int place)
{
	const struct past *known;
	int number = 0;

	while (story->past[number].post != post)
		number++;
	known = read_before(story, number);
	for (int i = 0; known != NULL && i < known->count; i++) {
		int question = place_in(read, known->posts[i]);

		if (i >= known->count - story->past[number].answers && (question < 0 || question >= place))
			return false;
	}
	return true;
}

static bool
is_right_read(const struct story *story, int number, bool one_order)
{
	const struct past *read = &story->past[number];

	for (int i = 0; i < read->count; i++)
		if (place_in(read, read->posts[i]) != i || !is_behind_questions(story, read->posts[i], read, i))
			return false;
	for (int i = 0; i < number; i++) {
		const struct past *earlier = &story->past[i];

		if (earlier->post >= 0 && earlier->type == OP_FAIL && place_in(read, earlier->post) >= 0)
			return false;
		if (earlier->post >= 0 && earlier->type == OP_OK &&
		    (read->final || (earlier->client == read->client && !one_order)) &&
		    place_in(read, earlier->post) < 0)
			return false;
		for (int k = 0; (read->final || earlier->client == read->client) && k < earlier->count; k++)
			if (place_in(read, earlier->posts[k]) < 0)
				return false;
	}
	return true;
}

static bool
is_beginning(const struct past *a, const struct past *b)
{
	return a->count <= b->count && memcmp(a->posts, b->posts, (size_t)a->count * sizeof(a->posts[0])) == 0;
}

static bool
is_right(const struct story *story, bool one_order)
{
	for (int i = 0; i < story->count; i++) {
		if (story->past[i].post >= 0)
			continue;
		if (!is_right_read(story, i, one_order))
			return false;
		for (int k = 0; one_order && k < i; k++)
			if (story->past[k].post < 0 && !is_beginning(&story->past[i], &story->past[k]) &&
			    !is_beginning(&story->past[k], &story->past[i]))
				return false;
	}
	return true;
}

/* Mostly what the client had read last and what is new, in the order of the posts. */
static void
draw_read(struct random *random, struct story *story, struct past *read)
{
	const struct past *last = read_before(story, (int)(read - story->past));

	if (last != NULL) {
		memcpy(read->posts, last->posts, sizeof(read->posts));
		read->count = last->count;
	}
	for (int post = 0; post < story->posts; post++)
		if (read->count < POSTS_MAX && place_in(read, post) < 0 && (read->final || random_below(random, 3) > 0))
			read->posts[read->count++] = post;
	if (read->count > 0 && random_below(random, 8) == 0)
		read->posts[random_below(random, (uint64_t)read->count)] =
		    (int)random_below(random, (uint64_t)story->posts);
	if (read->count > 0 && random_below(random, 16) == 0)
		read->count--;
}

static void
draw(struct random *random, struct story *story)
{
	*story = (struct story){.count = 3 + (int)random_below(random, OPS_MAX - 2)};
	for (int i = 0; i < story->count; i++) {
		struct past *past = &story->past[i];

		past->client = (int)random_below(random, CLIENTS);
		past->final = i == story->count - 1;
		past->post = -1;
		if (past->final || story->posts == POSTS_MAX || random_below(random, 2) == 0) {
			draw_read(random, story, past);
			continue;
		}
		past->post = story->posts++;
		past->answers = (int)random_below(random, 3);
		past->type = (enum op_type[]){OP_OK, OP_OK, OP_OK, OP_OK, OP_INFO, OP_FAIL}[random_below(random, 6)];
	}
}

static void
tell(struct history *history, const struct past *past)
{
	struct value *value = value_collection(&history->arena, VALUE_VECTOR);
	struct op op = {.process = past->client, .f = "read", .value = &value_nil, .final = past->final};

	if (past->post >= 0) {
		value_push(&history->arena, value, value_int(&history->arena, past->post));
		value_push(&history->arena, value, value_int(&history->arena, past->answers));
		op.f = "post";
		op.value = value;
	}
	history_append(history, &op);
	for (int i = 0; past->post < 0 && i < past->count; i++)
		value_push(&history->arena, value, value_int(&history->arena, past->posts[i]));
	op.value = value;
	op.type = past->post >= 0 ? past->type : OP_OK;
	history_append(history, &op);
}

static int
compare(bool one_order)
{
	struct random random;
	int right = 0;

	random_seed(&random, 1, "causal", one_order);
	for (int round = 0; round < ROUNDS; round++) {
		struct history history = {0};
		struct story story;
		const struct value *result;

		draw(&random, &story);
		for (int i = 0; i < story.count; i++)
			tell(&history, &story.past[i]);
		result = check_causal(
		    &history.arena, &history, one_order ? &in_one_order : &(const struct check_options){0});
		if (verdict_of(result) != (is_right(&story, one_order) ? VERDICT_VALID : VERDICT_INVALID)) {
			history_write(&history, stderr);
			fail_msg("round %d: %s", round, verdict_name(verdict_of(result)));
		}
		right += verdict_of(result) == VERDICT_VALID;
		history_free(&history);
	}
	return right;
}

static void
agrees_with_the_definition(void **state)
{
	int any, one;

	(void)state;
	any = compare(false);
	one = compare(true);
	assert_in_range(any, ROUNDS / 10, ROUNDS * 9 / 10);
	assert_in_range(one, ROUNDS / 10, ROUNDS * 9 / 10);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(what_cannot_be_judged),
	    cmocka_unit_test(answers_come_later),
	    cmocka_unit_test(posts_stay),
	    cmocka_unit_test(a_post_that_was_read_spreads),
	    cmocka_unit_test(each_post_is_there_once),
	    cmocka_unit_test(there_may_be_one_order),
	    cmocka_unit_test(agrees_with_the_definition),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
