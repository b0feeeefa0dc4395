/* What clients wrote is known, whatever its type, and only under its key. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/cluster/written.h"

#define MANY 5000

static void
test_many_values(void **state)
{
	struct written written = {0};
	struct arena arena = {0};

	(void)state;
	assert_false(written_has(&written, NULL, value_int(&arena, 0)));
	for (int i = 0; i < MANY; i++)
		written_add(&written, i % 2 == 0 ? NULL : value_int(&arena, 1), value_int(&arena, i));
	for (int i = 0; i < MANY; i++) {
		assert_int_equal(written_has(&written, NULL, value_int(&arena, i)), i % 2 == 0);
		assert_int_equal(written_has(&written, value_int(&arena, 1), value_int(&arena, i)), i % 2 == 1);
		assert_false(written_has(&written, value_int(&arena, 2), value_int(&arena, i)));
	}
	assert_false(written_has(&written, NULL, value_int(&arena, MANY)));
	assert_false(written_has(&written, NULL, value_string(&arena, "2")));
	assert_int_equal(written.hashes.count, MANY);
	written_free(&written);
	arena_free(&arena);
}

static void
test_equal_values_are_one(void **state)
{
	struct written written = {0};
	struct arena arena = {0};

	(void)state;
	written_add(&written, value_string(&arena, "k"), value_string(&arena, "v"));
	written_add(&written, value_string(&arena, "k"), value_string(&arena, "v"));
	assert_int_equal(written.hashes.count, 1);
	assert_true(written_has(&written, value_string(&arena, "k"), value_string(&arena, "v")));
	written_free(&written);
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_many_values),
	    cmocka_unit_test(test_equal_values_are_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
