/* An array that is extended keeps its items, and its new ones are zero. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "harness/os/zeroed_array.h"
#include "harness/value/random.h"

#define STEPS 500

static void
test_it_agrees_with_a_fixed_array(void **state)
{
	uint64_t *items = NULL, fixed[STEPS] = {0};
	size_t length = 0;
	struct random random;

	(void)state;
	random_seed(&random, 1, "zeroed array", 0);
	for (uint64_t step = 1; step <= STEPS; step++) {
		size_t index = random_below(&random, step);

		ZEROED_ARRAY_EXTEND(items, length, index);
		assert_true(index < length);
		for (size_t i = 0; i < length; i++)
			assert_int_equal(items[i], i < STEPS ? fixed[i] : 0);
		items[index] = fixed[index] = step;
	}
	free(items);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_it_agrees_with_a_fixed_array),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
