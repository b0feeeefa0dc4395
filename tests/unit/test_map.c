/* Maps from numbers and from strings to structs. */
#include "map.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

struct account {
	int64_t number;
	int *drops;
	MAP_LINK(account);
};

struct person {
	char *name;
	int age;
	MAP_LINK(person);
};

MAP_BY_NUMBER(accounts, account, number);
MAP_BY_STRING(people, person, name);

static void
count_drop(struct account *account)
{
	++*account->drops;
}

/* The extreme keys would overflow a comparison by subtraction. */
static void
numbers_are_found_and_visited_in_order(void **state)
{
	static const int64_t added[] = {10, INT64_MAX, -1, 9, INT64_MIN, 0};
	static const int64_t sorted[] = {INT64_MIN, -1, 0, 10, INT64_MAX};
	struct accounts map = {0};
	struct account *first = NULL, *account;
	int drops = 0, seen = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(added) / sizeof(*added); i++) {
		assert_null(accounts_get(&map, added[i]));
		account = accounts_add(&map, added[i]);
		assert_null(account->drops);
		account->drops = &drops;
		first = i == 0 ? account : first;
	}
	accounts_remove(&map, accounts_get(&map, 9));
	assert_null(accounts_get(&map, 9));
	assert_ptr_equal(accounts_get(&map, 10), first);
	MAP_FOREACH (account, accounts, &map)
		assert_int_equal(account->number, sorted[seen++]);
	assert_int_equal(seen, 5);
	accounts_clear(&map, count_drop);
	assert_int_equal(drops, 5);
	assert_null(accounts_get(&map, 10));
}

static void
a_string_key_is_copied(void **state)
{
	struct people map = {0};
	char name[] = "bob";

	(void)state;
	people_add(&map, name)->age = 30;
	name[0] = 'r';
	people_add(&map, name)->age = 40;
	people_add(&map, "")->age = 50;
	assert_int_equal(people_get(&map, "bob")->age, 30);
	assert_int_equal(people_get(&map, "rob")->age, 40);
	assert_int_equal(people_get(&map, "")->age, 50);
	assert_null(people_get(&map, "bo"));
	people_clear(&map, NULL);
}

static json_t *
describe_account(const struct account *account)
{
	return json_integer(account->number);
}

static void
a_description_has_the_greatest_keys(void **state)
{
	struct accounts map = {0};
	json_auto_t *description = NULL;
	const json_t *rows;

	(void)state;
	for (int number = SHAPE_ROWS + 3; number > 0; number--)
		accounts_add(&map, number);
	description = accounts_describe(&map, describe_account);
	rows = json_object_get(description, "accounts");
	assert_int_equal(json_array_size(rows), SHAPE_ROWS);
	for (size_t i = 0; i < SHAPE_ROWS; i++)
		assert_int_equal(json_integer_value(json_array_get(rows, i)), i + 4);
	assert_int_equal(json_integer_value(json_object_get(description, "accounts_omitted")), 3);
	accounts_clear(&map, NULL);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(numbers_are_found_and_visited_in_order),
	    cmocka_unit_test(a_string_key_is_copied),
	    cmocka_unit_test(a_description_has_the_greatest_keys),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
