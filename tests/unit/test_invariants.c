/* The first statement of a fact fixes its value, until there are too many facts or a node has lost its memory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/network/invariants.h"

static void
first_stands(void **state)
{
	struct invariants claims = {0};

	(void)state;
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 0), 0);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 7), 7);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 8), 7);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 0), 7);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 1, 9), 9);
	assert_int_equal(invariants_agree(&claims, "leader", 2, 0, 10), 10);
	assert_int_equal(invariants_agree(&claims, "other", 1, 0, 11), 11);
	assert_int_equal(claims.count, 4);
	invariants_free(&claims);
}

static void
are_bounded(void **state)
{
	struct invariants claims = {0};

	(void)state;
	for (int64_t i = 0; i <= INVARIANTS_MAX; i++)
		assert_int_equal(invariants_agree(&claims, "entry", i, 0, 1), 1);
	assert_int_equal(claims.count, 1);
	assert_int_equal(invariants_agree(&claims, "entry", 0, 0, 2), 2);
	invariants_free(&claims);
}

static void
end_with_a_lost_memory(void **state)
{
	struct invariants claims = {0};

	(void)state;
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 7), 7);
	invariants_off(&claims);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 8), 8);
	assert_int_equal(invariants_agree(&claims, "leader", 1, 0, 0), 0);
	assert_int_equal(claims.count, 0);
}

/* Nobody else sees a proposed fact until it is committed, and nobody ever sees one that was taken back. */
static void
test_proposals(void **state)
{
	struct invariants claims = {0}, mine = {0}, others = {0};
	struct buffer contradiction = {0};

	(void)state;
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 2, 7), 7);
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 2, 8), 7);
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 3, 0), 0);
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 4, 0), 0);
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 4, 5), 5);
	assert_int_equal(invariants_propose(&claims, &others, "thing", 1, 2, 0), 0);
	assert_int_equal(invariants_agree(&claims, "thing", 1, 2, 0), 0);
	assert_true(invariants_commit(&claims, &mine, &contradiction));
	assert_int_equal(mine.count, 0);
	assert_int_equal(invariants_agree(&claims, "thing", 1, 2, 0), 7);
	assert_int_equal(invariants_agree(&claims, "thing", 1, 3, 0), 0);
	assert_int_equal(invariants_agree(&claims, "thing", 1, 4, 0), 5);
	assert_int_equal(invariants_propose(&claims, &others, "thing", 1, 2, 9), 7);

	assert_int_equal(invariants_propose(&claims, &mine, "first", 1, 1, 0), 0);
	assert_int_equal(invariants_propose(&claims, &mine, "first", 1, 1, 5), 5);
	assert_int_equal(invariants_agree(&claims, "first", 1, 1, 6), 6);
	assert_true(
	    invariants_commit(&claims, &mine, &contradiction)); /* it was not the first, which is no contradiction */
	assert_int_equal(invariants_agree(&claims, "first", 1, 1, 0), 6);

	assert_int_equal(invariants_propose(&claims, &others, "thing", 4, 4, 9), 9);
	invariants_free(&others);
	assert_int_equal(invariants_agree(&claims, "thing", 4, 4, 0), 0);

	assert_int_equal(invariants_propose(&claims, &mine, "thing", 5, 5, 1), 1);
	assert_int_equal(invariants_agree(&claims, "thing", 5, 5, 2), 2);
	assert_false(invariants_commit(&claims, &mine, &contradiction));
	assert_string_equal(buffer_string(&contradiction), "invariant broken: thing (5, 5) is 1 here and 2 elsewhere");
	buffer_free(&contradiction);
	invariants_free(&mine);

	invariants_off(&claims);
	assert_int_equal(invariants_propose(&claims, &mine, "thing", 1, 2, 5), 5);
	assert_int_equal(mine.count, 0);
	invariants_free(&claims);
}

static void
test_first_contradiction_by_name(void **state)
{
	struct invariants claims = {0}, mine = {0};
	struct buffer contradiction = {0};

	(void)state;
	for (int i = 0; i < 100; i++)
		assert_int_equal(invariants_propose(&claims, &mine, "entry", (i + 50) % 100, 0, 1), 1);
	for (int i = 7; i < 100; i++)
		assert_int_equal(invariants_agree(&claims, "entry", i, 0, 2), 2);
	assert_false(invariants_commit(&claims, &mine, &contradiction));
	assert_string_equal(buffer_string(&contradiction), "invariant broken: entry (7, 0) is 1 here and 2 elsewhere");
	buffer_free(&contradiction);
	invariants_free(&mine);
	invariants_free(&claims);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_proposals),
	    cmocka_unit_test(test_first_contradiction_by_name),
	    cmocka_unit_test(first_stands),
	    cmocka_unit_test(are_bounded),
	    cmocka_unit_test(end_with_a_lost_memory),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
