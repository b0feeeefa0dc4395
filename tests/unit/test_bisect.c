/* A binary search finds what a linear one finds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/value/bisect.h"
#include "harness/value/random.h"

#define ITEMS  40
#define ROUNDS 2000

/* The ranges may be empty, items repeat, and the wanted number may be below or above them all. */
static void
test_it_agrees_with_a_linear_search(void **state)
{
	struct random random;

	(void)state;
	random_seed(&random, 1, "bisect", 0);
	for (int round = 0; round < ROUNDS; round++) {
		size_t to = random_below(&random, ITEMS + 1), from = random_below(&random, to + 1), first = from, i;
		uint64_t items[ITEMS], item = 0, wanted = random_below(&random, ITEMS);

		for (size_t k = 0; k < ITEMS; k++)
			items[k] = item += random_below(&random, 3);
		while (first < to && items[first] < wanted)
			first++;
		BISECT(i, from, to, items[i] >= wanted);
		assert_int_equal(i, first);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_it_agrees_with_a_linear_search),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
