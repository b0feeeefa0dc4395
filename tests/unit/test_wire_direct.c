/* Random messages, valid and malformed: the path without JSON objects agrees with the one through them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "decode.h"
#include "harness/value/random.h"
#include "tests/tools/fuzz/wire_paths.h"

#define LINES 20000

#define COUNT(array)       (sizeof(array) / sizeof((array)[0]))
#define ANY(random, array) (array)[random_below(random, COUNT(array))]

/* Single quotes stand for double ones. */
static const char *const types[] = {"sample", "sample", "sample", "whole", "exact", "bare", "undeclared", "unrouted"};
static const char *const fitting[] = {"'term':3", "'time':-9223372036854775808", "'granted':false", "'x':7", "'hint':0",
    "'leader':'n1'", "'colour':'green'", "'urgent':true", "'key':'a\\n\\u00e9'", "'value':{'a':[1.5,null]}",
    "'items':[[1],2]", "'nested':{'x':1}", "'pair':[1,2]", "'y':12"};
static const char *const keys[] = {"term", "t\\u0065rm", "time", "hint", "leader", "colour", "granted", "key", "value",
    "items", "nested", "pair", "x", "type", "msg_id", "in_reply_to", "", "term\\u0000", "a_key_of_24_bytes_______",
    "a_key_of_23_bytes______"};
static const char *const values[] = {"0", "1", "-1", "2147483648", "999999999999999999", "9223372036854775807",
    "9223372036854775808", "1.0", "true", "null", "'n0'", "'red'", "'red\\u0000'", "'bare'", "[]", "[1]", "[1,2,3]",
    "{}", "{'x':-1}"};

/* Members may be missing, wrong, repeated or too many for the list, and sometimes a byte is damaged. */
static void
draw_line(struct random *random, struct buffer *line)
{
	uint64_t extras = random_below(random, 10) == 0 ? DECODED_MEMBERS_MAX : 3;
	uint64_t percent = random_below(random, 10) == 0 ? 5 : 90;

	line->length = 0;
	buffer_printf(line, "{'src':'%s','dest':'n0','body':{'type':'%s'", random_below(random, 20) == 0 ? "c1" : "n1",
	    ANY(random, types));
	for (size_t i = 0; i < COUNT(fitting); i++)
		if (random_below(random, 100) < percent)
			buffer_printf(line, ",%s", fitting[i]);
	for (uint64_t i = random_below(random, extras); i > 0; i--) {
		if (extras == DECODED_MEMBERS_MAX) {
			buffer_printf(line, ",%s", ANY(random, fitting));
			continue;
		}
		buffer_printf(line, ", '%s'", ANY(random, keys));
		buffer_printf(line, " : %s", ANY(random, values));
	}
	buffer_append_string(line, "}}");
	for (size_t i = 0; i < line->length; i++)
		if (line->bytes[i] == '\'')
			line->bytes[i] = '"';
	if (random_below(random, 10) == 0) {
		size_t at = random_below(random, line->length);

		line->bytes[at] = (char)random_below(random, 256);
	}
}

static void
both_paths_print_the_same(void **unused)
{
	struct node *tree = paths_node(false), *direct = paths_node(true);
	const struct paths_state *with = node_state(tree), *without = node_state(direct);
	struct buffer line = {0};
	struct random random;
	int64_t now_ms = 0;

	(void)unused;
	random_seed(&random, 1, "wire", 0);
	for (int i = 0; i < LINES; i++) {
		draw_line(&random, &line);
		now_ms += random_below(&random, 50) == 0 ? 4000 : 1;
		if (!paths_agree(tree, direct, now_ms, line.bytes, line.length))
			fail_msg("%s gives %s", buffer_string(&line), buffer_string(node_output(direct)));
	}
	assert_in_range(without->fitting, LINES / 4, LINES * 3 / 4);
	assert_true(without->bodiless > LINES / 3);
	assert_int_equal(with->bodiless, 0);
	buffer_free(&line);
	node_free(tree);
	node_free(direct);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(both_paths_print_the_same)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
