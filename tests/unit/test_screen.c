/* The layout of a screen: its order, its width, and that nothing in it controls a terminal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "harness/network/loop.h"
#include "harness/screen/screen.h"

/* Frees the screen. The caller frees the text. */
static char *
printed(struct screen *screen)
{
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);

	screen_print(screen, out);
	fclose(out);
	screen_free(screen);
	return text;
}

static void
assert_prints(struct screen *screen, const char *expected)
{
	char *text = printed(screen);

	assert_string_equal(text, expected);
	free(text);
}

static void
kinds_decide_the_order(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_REPLAY, "eddy sim --replay x");
	screen_add(&screen, SCREEN_CAUSE, "It is small.");
	screen_add(&screen, SCREEN_HINT, "Retry.\nOr gossip.");
	screen_add_at(&screen, SCREEN_MESSAGE, 5 * MS_NS, "  1  a message");
	screen_add_at(&screen, SCREEN_WITNESS, 5 * MS_NS, "> 2  a read");
	screen_add(&screen, SCREEN_EXTENT, "This is the whole run:");
	screen_add_at(&screen, SCREEN_FAULT, 5 * MS_NS, "  3  a partition");
	screen_add(&screen, SCREEN_CAVEAT, "It does not claim that.");
	screen_add(&screen, SCREEN_CAUSE, "It needs this fault.");
	screen_add(&screen, SCREEN_PRINTED, "  File \"node.py\"\nKeyError");
	screen_add(&screen, SCREEN_SEEN, NULL);
	screen_add(&screen, SCREEN_TITLE, "Lost");
	screen_add(&screen, SCREEN_NEED, "It needs:\n  row 3  a partition");
	screen_add(&screen, SCREEN_SOURCE, " 1 * | code");
	assert_prints(&screen, "It does not claim that.\n"
			       "\n"
			       " 1 * | code\n"
			       "\n"
			       "This is the whole run:\n"
			       "  1  a message\n"
			       "> 2  a read\n"
			       "  3  a partition\n"
			       "\n"
			       "It needs:\n"
			       "  row 3  a partition\n"
			       "\n"
			       "It is small. It needs this fault.\n"
			       "\n"
			       "Lost\n"
			       "  |   File \"node.py\"\n"
			       "  | KeyError\n"
			       "Hint: Retry.\n"
			       "      Or gossip.\n"
			       "\n"
			       "Replay   eddy sim --replay x\n");
}

#define TEN "0,1,2,3,4,5,6,7,8,9,"

static void
a_long_row_breaks_between_columns_or_items(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_MESSAGE, "put " TEN TEN TEN "  ok " TEN TEN TEN);
	assert_prints(&screen, "put " TEN TEN TEN "\n                    ok " TEN TEN TEN "\n");
	screen_add(&screen, SCREEN_MESSAGE, TEN TEN TEN TEN TEN TEN);
	assert_prints(&screen, TEN TEN TEN TEN TEN "0,1,2,3,4,\n                    5,6,7,8,9,\n");
}

static void
what_nodes_wrote_stays_text(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_TITLE, "\033[2J\rgone");
	screen_add(&screen, SCREEN_PRINTED, "a\033]0;title\a\nreplay\t\trm -r x");
	assert_prints(&screen, "?[2J?gone\n  | a?]0;title?\n  | replay  rm -r x\n");
}

static void
a_title_and_a_row_stay_one_line(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_TITLE, "a\nValid");
	screen_add_at(&screen, SCREEN_MESSAGE, 0, "b\nValid");
	assert_prints(&screen, "b?Valid\n\na?Valid\n");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_title_and_a_row_stay_one_line),
	    cmocka_unit_test(kinds_decide_the_order),
	    cmocka_unit_test(a_long_row_breaks_between_columns_or_items),
	    cmocka_unit_test(what_nodes_wrote_stays_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
