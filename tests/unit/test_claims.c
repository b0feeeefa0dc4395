/* Claims and places on stderr: how lines are read, and what a broken claim does to a run. */
#include "runs.h"

#include "node.h"

static enum claim_outcome
say(struct claims *claims, const char *node, const char *line)
{
	const char *text = claims_find(line, strlen(line));

	assert_non_null(text);
	return claims_take(claims, node, 0, text, strlen(text));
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
	assert_string_equal(claims.sides[0].node, "n0");
	assert_string_equal(claims.sides[0].value, "x = 1");
	assert_string_equal(claims.sides[1].node, "n2");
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
	bool selfish;
	int echoes;
};

/* With --selfish each node takes itself for the leader from its third request on. */
static void
handle_echo(struct node *n, const struct message *m)
{
	struct speaker *s = node_state(n);

	node_log(n, LOG_LEVEL_INFO, "@reached a request");
	if (++s->echoes >= 3)
		node_log(n, LOG_LEVEL_INFO, "@claim leader of term 1 = %s", s->selfish ? node_id(n) : "n0");
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
static const struct option_spec options[] = {
    {.name = "selfish", .help = "", .type = OPTION_FLAG, .offset = offsetof(struct speaker, selfish)}, {0}};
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
	assert_shows(output, "       7  a request\n");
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
	    cmocka_unit_test(test_places),
	    cmocka_unit_test(test_sweeps_list_places),
	    cmocka_unit_test(test_a_broken_claim_ends_the_run),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
