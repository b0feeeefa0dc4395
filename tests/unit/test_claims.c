/* Claims and places on stderr: how lines are read, and what a broken claim does to a run. */
#include "runs.h"

#include "assertions.h"

static enum claim_outcome
say_in(struct claims *claims, const char *node, int incarnation, const char *line)
{
	const char *text = claims_find(line, strlen(line));

	assert_non_null(text);
	return claims_take(claims, (struct claimant){.node = node, .incarnation = incarnation}, text, strlen(text));
}

static enum claim_outcome
say(struct claims *claims, const char *node, const char *line)
{
	return say_in(claims, node, 0, line);
}

static void
test_lines(void **state)
{
	static const char *const others[] = {"", "@", "@claim", "claim a = 1", "me@claim a = 1", "@claims a = 1"};
	struct claims claims = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		assert_null(claims_find(others[i], strlen(others[i])));
	assert_int_equal(say(&claims, "n0", "@claim slot 7 = x = 1"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n1", "12:00 a@b INFO\t@claim  slot 7  =  x = 1 \r"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n1", "@claim slot 8 = y"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n1", "@claim slot 8=z"), CLAIM_MALFORMED);
	assert_int_equal(say(&claims, "n2", "@claim slot 7 = x = \0332"), CLAIM_BROKEN);
	assert_string_equal(claims.broken, "slot 7");
	assert_string_equal(claims.sides[0].by.node, "n0");
	assert_string_equal(claims.sides[0].value, "x = 1");
	assert_string_equal(claims.sides[1].by.node, "n2");
	assert_null(strchr(claims.sides[1].value, '\033'));
	claims_free(&claims);
}

/* Only the beginning and the end of a value are shown, but all of it counts. */
static void
test_long_values(void **state)
{
	char line[4 * CLAIM_SHOWN] = "@claim k = ";
	struct claims claims = {0};

	(void)state;
	memset(line + strlen(line), 'a', sizeof(line) - strlen(line) - 1);
	assert_int_equal(say(&claims, "n0", line), CLAIM_TAKEN);
	line[sizeof(line) / 2] = 'b';
	assert_int_equal(say(&claims, "n0", line), CLAIM_BROKEN);
	claims_free(&claims);
}

static void
test_values_that_never_decrease(void **state)
{
	static const struct {
		const char *first, *second;
		bool restarts;
		enum claim_outcome outcome;
	} pairs[] = {
	    {"@monotonic k = 9", "@monotonic k = 10", false, CLAIM_TAKEN},
	    {"@monotonic k = 9", "@monotonic k = 9", false, CLAIM_TAKEN},
	    {"@monotonic k = 10", "@monotonic k = 9", false, CLAIM_BROKEN},
	    {"@monotonic k = 10", "@monotonic k = 9", true, CLAIM_TAKEN},
	    {"@durable k = 10", "@durable k = 9", true, CLAIM_BROKEN},
	    {"@durable k = 10", "@durable k = 9", false, CLAIM_BROKEN},
	    {"@durable k = 10", "@durable other = 9", false, CLAIM_TAKEN},
	    {"@durable k = 10", "@monotonic k = 9", false, CLAIM_TAKEN},
	    {"@claim k = 10", "@durable k = 9", false, CLAIM_TAKEN},
	    {"@durable k = -1", "@durable k = -9223372036854775808", false, CLAIM_BROKEN},
	    {"@durable a = b = 2", "@durable a = b = 1", false, CLAIM_BROKEN},
	    {"@durable k = (2, 7)", "@durable k = [3,1]", false, CLAIM_TAKEN},
	    {"@durable k = (2, 7)", "@durable k = {2 6}", false, CLAIM_BROKEN},
	    {"@durable k = 1", "@durable k = 0.5", false, CLAIM_MALFORMED},
	    {"@durable k = 1", "@durable k = None", false, CLAIM_MALFORMED},
	    {"@durable k = 1", "@durable k = ()", false, CLAIM_MALFORMED},
	    {"@durable k = 1", "@durable k = 0-1", false, CLAIM_MALFORMED},
	    {"@durable k = 1", "@durable k = 0 1 2 3 4", false, CLAIM_MALFORMED},
	    {"@durable k = 1", "@durable k = 9223372036854775808", false, CLAIM_MALFORMED},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		struct claims claims = {0};

		assert_int_equal(say(&claims, "n0", pairs[i].first), CLAIM_TAKEN);
		if (say_in(&claims, "n0", pairs[i].restarts, pairs[i].second) != pairs[i].outcome)
			fail_msg("%s, then %s", pairs[i].first, pairs[i].second);
		claims_free(&claims);
	}
}

/* Each node has values of its own, and the last one counts. */
static void
test_a_decrease_names_the_last_value(void **state)
{
	struct claims claims = {0};

	(void)state;
	assert_int_equal(say(&claims, "n0", "@monotonic ballot = 1 0"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n0", "@monotonic ballot = 5 0"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n1", "@monotonic ballot = 2 1"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n0", "@monotonic ballot = 3 0"), CLAIM_BROKEN);
	assert_string_equal(claims.sides[0].value, "(5, 0)");
	assert_string_equal(claims.sides[1].value, "(3, 0)");
	claims_free(&claims);
}

static void
test_assertions(void **state)
{
	struct claims claims = {0};

	(void)state;
	assert_int_equal(say(&claims, "n0", "@assert a = b = True"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n0", "@assert a = b = 1"), CLAIM_TAKEN);
	assert_int_equal(say(&claims, "n0", "@assert a = b"), CLAIM_MALFORMED);
	assert_int_equal(say(&claims, "n0", "@assert nothing"), CLAIM_MALFORMED);
	assert_int_equal(say(&claims, "n0", "@assert a = b = False"), CLAIM_BROKEN);
	assert_string_equal(claims.broken, "a = b");
	claims_free(&claims);
}

static void
test_places(void **state)
{
	struct claims claims = {0};
	struct places sum = {0};
	char line[64];

	(void)state;
	for (int i = PLACES_MAX + 2; i > 0; i--) {
		snprintf(line, sizeof(line), "@reached place %03d", i);
		say(&claims, "n0", line);
		say(&claims, "n1", line);
	}
	places_add(&sum, &claims.places);
	places_add(&sum, &claims.places);
	assert_int_equal(sum.count, PLACES_MAX);
	assert_string_equal(sum.items[0].name, "place 003");
	assert_int_equal(sum.items[0].times, 4);
	assert_int_equal(sum.items[0].runs, 2);
	assert_int_equal(sum.others, 8);
	claims_free(&claims);
}

/* ---- runs ---------------------------------------------------------------- */

struct speaker {
	bool selfish, durable, modest;
	int echoes;
};

/*
 * With --selfish each node takes itself for the leader from its third request on. With --durable it claims to remember
 * how many requests it has had, and with --modest that they are few.
 */
static void
handle_echo(struct node *n, const struct message *m)
{
	struct speaker *s = node_state(n);

	node_log(n, LOG_LEVEL_INFO, "@reached a request");
	if (++s->echoes >= 3)
		node_log(n, LOG_LEVEL_INFO, "@claim leader of term 1 = %s", s->selfish ? node_id(n) : "n0");
	node_log(n, LOG_LEVEL_INFO, "@place a request");
	node_log(n, LOG_LEVEL_INFO, "@place a miracle");
	(s->durable ? node_assert_durable : node_assert_monotonic)(n, "requests", s->echoes);
	node_assert(n, !s->modest || s->echoes < 3, "few requests come");
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
static const struct option_spec options[] = {
    {.name = "selfish", .help = "", .type = OPTION_FLAG, .offset = offsetof(struct speaker, selfish)},
    {.name = "durable", .help = "", .type = OPTION_FLAG, .offset = offsetof(struct speaker, durable)},
    {.name = "modest", .help = "", .type = OPTION_FLAG, .offset = offsetof(struct speaker, modest)}, {0}};
static const struct program speaker_program = {
    .name = "speaker", .state_size = sizeof(struct speaker), .routes = routes, .options = options};

static void
test_sweeps_list_places(void **state)
{
	char output[4096];

	(void)state;
	assert_int_equal(sweep("-w echo --node echo --node-count 2 --time-limit 5 --seeds 1..7", &speaker_program,
			     output, sizeof(output)),
	    0);
	assert_shows(output, "       7  a request\nNever reached:\n  a miracle\n");
}

static void
test_only_a_durable_value_must_survive_kills(void **state)
{
#define KILLS "-w echo --node echo --node-count 1 --time-limit 20 --nemesis kill --nemesis-interval 2 --seeds 1..3"
	char words[256], output[4096];

	(void)state;
	assert_int_equal(sweep(KILLS, &speaker_program, output, sizeof(output)), 0);
	snprintf(words, sizeof(words), KILLS " --minimise-budget 0 --store %s -- --durable", directory);
	assert_int_equal(sweep(words, &speaker_program, output, sizeof(output)), 1);
	assert_shows(output, "A value has decreased across a restart, which ended the run: requests\n");
	assert_shows(output, " s n0 claimed: 1\n");
	snprintf(words, sizeof(words), "grep -qr 'requests has decreased from' --include report.html %s", directory);
	assert_int_equal(system(words), 0);
}

static void
test_a_failed_assertion_ends_the_run(void **state)
{
	char output[4096];

	(void)state;
	assert_int_equal(
	    sweep("-w echo --node echo --node-count 1 --time-limit 500 --seeds 1..2 --minimise-budget 0 -- --modest",
		&speaker_program, output, sizeof(output)),
	    1);
	assert_shows(output, "An assertion has failed, which ended the run: few requests come\n");
}

static void
test_a_broken_claim_ends_the_run(void **state)
{
	char words[256], output[4096];

	(void)state;
	snprintf(words, sizeof(words),
	    "-w echo --node echo --node-count 2 --time-limit 500 --seeds 1..7 --minimise-budget 0 --store %s -- "
	    "--selfish",
	    directory);
	assert_int_equal(sweep(words, &speaker_program, output, sizeof(output)), 1);
	assert_shows(output, "A claim was broken, which ended the run: leader of term 1\n");
	assert_shows(output, " s n0 claimed: n0\n");
	assert_shows(output, " s n1 claimed: n1\n");
	assert_shows(output, "Invalid");
	assert_true(strtod(strstr(output, "messages  ") + strlen("messages  "), NULL) < 10);
	snprintf(words, sizeof(words), "grep -qr 'Two values were claimed' --include report.html %s", directory);
	assert_int_equal(system(words), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_lines),
	    cmocka_unit_test(test_long_values),
	    cmocka_unit_test(test_values_that_never_decrease),
	    cmocka_unit_test(test_a_decrease_names_the_last_value),
	    cmocka_unit_test(test_assertions),
	    cmocka_unit_test(test_places),
	    cmocka_unit_test(test_only_a_durable_value_must_survive_kills),
	    cmocka_unit_test(test_a_failed_assertion_ends_the_run),
	    cmocka_unit_test(test_sweeps_list_places),
	    cmocka_unit_test(test_a_broken_claim_ends_the_run),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
