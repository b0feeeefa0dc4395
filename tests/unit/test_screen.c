/* The layout of a screen: its order, its length, and that nothing in it controls a terminal. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "harness/network/loop.h"
#include "harness/report/screen.h"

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
kinds_and_times_decide_the_order(void **state)
{
	struct screen screen = {0};

	(void)state;
	screen_add(&screen, SCREEN_REPLAY, "eddy sim --replay x");
	screen_add(&screen, SCREEN_CAUSE, "It is small.");
	screen_add(&screen, SCREEN_HINT, "Retry.\nOr gossip.");
	screen_add(&screen, SCREEN_FACT, "It is never sent again.");
	screen_add_at(&screen, SCREEN_CLIENT, 10 * S_NS, "a read");
	screen_add_at(&screen, SCREEN_FACT, 5 * MS_NS, "first");
	screen_add_at(&screen, SCREEN_FACT, 5 * MS_NS, "second");
	screen_add_at(&screen, SCREEN_FAULT, 5 * MS_NS, "a partition");
	screen_add(&screen, SCREEN_CAUSE, "It needs this fault.");
	screen_add(&screen, SCREEN_PRINTED, "  File \"node.py\"\nKeyError");
	screen_add(&screen, SCREEN_SEEN, NULL);
	screen_add(&screen, SCREEN_TITLE, "Lost");
	assert_prints(&screen, "Lost\n"
			       "\n"
			       "    0.005 s  a partition\n"
			       "    0.005 s  first\n"
			       "    0.005 s  second\n"
			       "   10.000 s  a read\n"
			       "             It is never sent again.\n"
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

static int
count_of(const char *text, const char *word)
{
	int count = 0;

	for (; (text = strstr(text, word)) != NULL; text++)
		count++;
	return count;
}

static void
a_long_timeline_keeps_its_facts_and_last_faults(void **state)
{
	struct screen screen = {0};
	char *text;

	(void)state;
	for (int i = 0; i < 30; i++) {
		screen_add_at(&screen, SCREEN_FAULT, i * S_NS, "a kill");
		screen_add_at(&screen, SCREEN_MESSAGE, i * S_NS, "a message");
	}
	for (int i = 0; i < 7; i++)
		screen_add_at(&screen, SCREEN_FACT, i * S_NS, "a fact");
	text = printed(&screen);
	assert_int_equal(count_of(text, "\n"), SCREEN_ROWS_MAX + 1);
	assert_int_equal(count_of(text, "a fact"), 7);
	assert_non_null(strstr(text, "25.000 s  a kill"));
	assert_non_null(strstr(text, "(-v shows 55 more events, with 25 earlier faults)"));
	free(text);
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

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(kinds_and_times_decide_the_order),
	    cmocka_unit_test(a_long_timeline_keeps_its_facts_and_last_faults),
	    cmocka_unit_test(what_nodes_wrote_stays_text),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
