/* The portable <sys/tree.h> agrees with an array of flags, and stays shallow. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>

#include "common/portable/sys/tree.h"

#include <cmocka.h>

#define KEYS 2000

static struct item {
	int key;
	bool present;
	RB_ENTRY(item) entry;
} items[KEYS];

static int
by_key(const struct item *a, const struct item *b)
{
	return a->key - b->key;
}

RB_HEAD(tree, item);
RB_GENERATE_INTERNAL(tree, item, entry, by_key, static)

static void
assert_shallow(const struct item *item, int depth)
{
	if (item == NULL)
		return;
	assert_true(depth < 100);
	assert_shallow(RB_LEFT(item, entry), depth + 1);
	assert_shallow(RB_RIGHT(item, entry), depth + 1);
}

static void
agrees_with_an_array(void **state)
{
	struct tree tree = {0};
	struct item *item, *next;
	int last = -1;

	(void)state;
	for (int i = 0; i < 20 * KEYS; i++) { /* first all keys in order, which is the worst for a plain tree */
		struct item same = {.key = i < KEYS ? i : rand() % KEYS};

		item = &items[same.key];
		item->key = same.key;
		assert_ptr_equal(RB_FIND(tree, &tree, &same), item->present ? item : NULL);
		assert_ptr_equal(RB_INSERT(tree, &tree, item->present ? &same : item), item->present ? item : NULL);
		if (item->present)
			RB_REMOVE(tree, &tree, item);
		item->present = !item->present;
		if (i % KEYS == 0)
			assert_shallow(RB_ROOT(&tree), 0);
	}
	item = RB_MAX(tree, &tree);
	assert_true(item->present);
	for (int i = item->key + 1; i < KEYS; i++)
		assert_false(items[i].present);
	RB_FOREACH_SAFE (item, tree, &tree, next) {
		assert_true(item->present && item->key > last);
		last = item->key;
		RB_REMOVE(tree, &tree, item);
		*item = (struct item){0};
	}
	assert_true(RB_EMPTY(&tree));
	for (int i = 0; i < KEYS; i++)
		assert_false(items[i].present);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(agrees_with_an_array)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
