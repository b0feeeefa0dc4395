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
	assert_prints(&screen, "It does not claim that.\n"
			       "\n"
			       "Lost\n"
			       "\n"
			       "This is the whole run:\n"
			       "  1  a message\n"
			       "> 2  a read\n"
			       "  3  a partition\n"
			       "\n"
			       "  |   File \"node.py\"\n"
			       "  | KeyError\n"
			       "\n"
			       "It is small. It needs this fault.\n"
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
	assert_prints(&screen, "?[2J?gone\n\n  | a?]0;title?\n  | replay  rm -r x\n");
}

static void
a_title_and_a_row_stay_one_line(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_TITLE, "a\nValid");
	screen_add_at(&screen, SCREEN_MESSAGE, 0, "b\nValid");
	assert_prints(&screen, "a?Valid\n\nb?Valid\n");
}

#define FIRST                                                                                               \
	"in f:\n 1 * | a\n 2 * | b\n 3 * | c\n 4 * | d\n 5 * | e\n 6 * | f\n 7 * | g\n 8 * | h\n 9 * | i\n" \
	" 10 * | j\n"
#define SECOND "in g:\n 21 * | k\n 22 * | l\n 23 * | m\n"
#define WAITS  "A thread waits.\n"
#define LIST   " that ran (a pipe gets their code):\n"

/* The first function has this role. */
static void
assert_fits(const char *role, int room, const char *expected)
{
	struct screen screen = {0};
	FILE *out = tmpfile();
	char first[80];

	snprintf(first, sizeof(first), "%s\t0\t1\t4\t11\t11\tn0 for row 1\tf (n.c:4)", role);
	screen_add(&screen, SCREEN_WITNESS, "> 1  a read");
	screen_add(&screen, SCREEN_SOURCE, FIRST SECOND "A note.\n" WAITS);
	screen_add(&screen, SCREEN_OUTLINE, first);
	screen_add(&screen, SCREEN_OUTLINE, "function\t11\t12\t13\t15\t15\tn1 for row 2\tg (n.c:22)");
	screen_add(&screen, SCREEN_OUTLINE, "note\t15\t16\t16\t16\t16\t\t");
	screen_add(&screen, SCREEN_OUTLINE, "function\t11\t12\t13\t15\t99\tdamaged\th (n.c:1)");
	screen_fit(&screen, room, false, out);
	fclose(out);
	assert_prints(&screen, expected);
}

static void
code_is_removed_until_it_fits(void **state)
{
	(void)state;
	assert_fits("function", 19, "> 1  a read\n\n" FIRST SECOND "A note.\n" WAITS);
	assert_fits("function", 18,
	    "> 1  a read\n\n" FIRST "A note.\n" WAITS "Other functions" LIST "    n1 for row 2: g (n.c:22)\n");
	assert_fits("function", 15,
	    "> 1  a read\n\nin f:\n 1 * | a\n 2 * | b\n 3 * | c\n 4 * | d\n 5 * | e\n 6 * | f\n 7 * | g\n"
	    "     | (3 more lines)\nA note.\n" WAITS "Other functions" LIST "    n1 for row 2: g (n.c:22)\n");
	assert_fits("function", 14,
	    "> 1  a read\n\n" WAITS "Functions" LIST "    n0 for row 1: f (n.c:4)\n    n1 for row 2: g (n.c:22)\n");
}

static void
the_line_of_a_crash_stays(void **state)
{
	(void)state;
	assert_fits("needed", 0,
	    "> 1  a read\n\nin f:\n 1 * | a\n 2 * | b\n 3 * | c\n 4 * | d\n 5 * | e\n 6 * | f\n"
	    "     | (4 more lines)\nA note.\n" WAITS "Other functions" LIST "    n1 for row 2: g (n.c:22)\n");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_title_and_a_row_stay_one_line),
	    cmocka_unit_test(kinds_decide_the_order),
	    cmocka_unit_test(a_long_row_breaks_between_columns_or_items),
	    cmocka_unit_test(code_is_removed_until_it_fits),
	    cmocka_unit_test(the_line_of_a_crash_stays),
	    cmocka_unit_test(what_nodes_wrote_stays_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
