/* Which messages a reorder buffer keeps, and in which order it returns them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "reorder.h"

#define LIMIT 3

/* The body of a message is the position where it ends. */
static void
keep(struct reorder *r, int64_t from, int64_t to)
{
	json_auto_t *body = json_integer(to);

	reorder_keep(r, LIMIT, from, to, body);
}

/* Returns where the next message ends, or 0. */
static int64_t
take(struct reorder *r, int64_t reached)
{
	json_auto_t *body = reorder_take(r, reached);

	return json_integer_value(body);
}

static void
keeps_what_is_needed_first(void **state)
{
	static const int64_t order[] = {9, 3, 8, 1, 7, 2, 6};
	struct reorder r = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]); i++)
		keep(&r, order[i], order[i] + 1);
	assert_int_equal(take(&r, 0), 0);
	for (int64_t reached = 1; reached <= LIMIT; reached++)
		assert_int_equal(take(&r, reached), reached + 1);
	assert_int_equal(take(&r, 100), 0);
	assert_null(r.messages);
}

static void
keeps_the_longest_of_those_that_begin_alike(void **state)
{
	struct reorder r = {0};

	(void)state;
	keep(&r, 5, 6);
	keep(&r, 1, 2);
	keep(&r, 1, 4);
	keep(&r, 1, 4);
	keep(&r, 1, 3);
	assert_int_equal(r.count, 2);
	assert_int_equal(take(&r, 100), 4);
	reorder_clear(&r);
	assert_int_equal(take(&r, 100), 0);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(keeps_what_is_needed_first),
	    cmocka_unit_test(keeps_the_longest_of_those_that_begin_alike),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
