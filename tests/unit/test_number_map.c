/* A map of numbers answers as a plain list of its keys does. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/value/number_map.h"
#include "harness/value/random.h"

#define KEYS  1000
#define STEPS 20000

/* The keys are 0, small numbers, negative ones, and some that differ only in their high bits. */
static uint64_t
key_of(uint64_t i)
{
	if (i % 3 == 0)
		return i;
	return i % 3 == 1 ? -i : i << 48;
}

static void
test_it_agrees_with_a_list(void **state)
{
	struct number_map map = {0};
	struct random random;
	bool added[KEYS] = {0};
	int64_t values[KEYS] = {0};
	size_t count = 0;

	(void)state;
	random_seed(&random, 1, "number map", 0);
	for (int64_t step = 0; step < STEPS; step++) {
		uint64_t i = random_below(&random, KEYS);
		int64_t *value;

		assert_int_equal(number_map_has(&map, key_of(i)), added[i]);
		value = number_map_add(&map, key_of(i), -step);
		assert_int_equal(*value, added[i] ? values[i] : -step);
		count += !added[i];
		added[i] = true;
		*value = values[i] = step;
		assert_int_equal(map.count, count);
	}
	assert_true(number_map_has(&map, 0));
	number_map_free(&map);
	assert_false(number_map_has(&map, 0));
	assert_false(number_map_has(&map, key_of(1)));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_it_agrees_with_a_list),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
