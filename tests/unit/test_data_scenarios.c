/*
 * Replays stored scenarios of every format of the file. They must have the same
 * verdict as when they were written. tests/recorded/data/FORMAT/scenarios/expected has a
 * line for each: file, exit status, and what the report must show.
 */
#include "harness/cli/sim/wanted.h"
#include "runs.h"

#include <glob.h>
#include <stdio.h>

#define EXPECTED  "tests/recorded/data/*/scenarios/expected"
#define WORD_SIZE 100

static void
replay(const char *expected, const char *name, int wanted, const char *found)
{
	char path[512], output[65536];
	int saved, status;

	snprintf(path, sizeof(path), "%.*s/%s", (int)(strrchr(expected, '/') - expected), expected, name);
	saved = keep(stdout);
	status = run_scenario(path, NULL, NULL);
	kept(stdout, saved, output, sizeof(output));
	if (status != wanted || strstr(output, found) == NULL)
		fail_msg("%s: exit status %d; wanted are %d and, in this report, '%s':\n%s", path, status, wanted,
		    found, output);
}

static void
replay_all(const char *expected)
{
	char name[WORD_SIZE], found[WORD_SIZE];
	FILE *file = fopen(expected, "r");
	int wanted, count = 0;

	assert_non_null(file);
	for (; fscanf(file, "%99s %d %99[^\n]", name, &wanted, found) == 3; count++)
		replay(expected, name, wanted, found);
	assert_true(feof(file) && count > 0);
	fclose(file);
}

static void
test_verdicts(void **state)
{
	glob_t found;

	(void)state;
	assert_int_equal(glob(EXPECTED, 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++)
		replay_all(found.gl_pathv[i]);
	globfree(&found);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_verdicts)};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
