/* The parser of the small commands takes every spelling of a flag, and names what it cannot take. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/exit.h"
#include "harness/options/command_flags.h"
#include "harness/shell/shell_words.h"
#include "harness/value/random.h"

#define WORDS_MAX 32
#define PARTS     6
#define ROUNDS    500

struct arguments {
	const char *output;
	bool verbose;
};

static struct command_mistake last_mistake;

static bool
refuse(void *arguments, const char *value)
{
	(void)arguments, (void)value;
	return false;
}

static void
complain(const struct command_mistake *mistake)
{
	last_mistake = *mistake;
}

static const struct command_flag flags[] = {
    {.name = "output", .letter = 'o', .offset = offsetof(struct arguments, output)},
    {.name = "verbose", .letter = 'v', .kind = FLAG_SWITCH, .offset = offsetof(struct arguments, verbose)},
    {.name = "odd", .take = refuse},
    {.name = "help", .kind = FLAG_HELP},
    {0},
};

static char **
parse(struct arena *arena, const char *line, bool flags_come_first, struct arguments *a, int *status)
{
	const struct command_syntax syntax = {
	    .usage = "", .flags = flags, .flags_come_first = flags_come_first, .complain = complain};
	char **argv = arena_zero(arena, (WORDS_MAX + 1) * sizeof(*argv));
	int argc = shell_words_split(arena, line, strlen(line), argv, WORDS_MAX);

	*a = (struct arguments){0};
	return command_flags_parse(&syntax, a, argc, argv, status);
}

/* Flags and other words are mixed at random. The last value counts, and the other words keep their order. */
static void
test_any_spelling_in_any_order(void **state)
{
	static const char *const outputs[] = {"-o ", "-o", "--output ", "--output=", "--ou "};
	static const char *const switches[] = {"-v", "--verbose", "--v"};
	struct random random;

	(void)state;
	random_seed(&random, 1, "command flags", 0);
	for (int round = 0; round < ROUNDS; round++) {
		struct arena arena = {0};
		struct arguments a, expected = {0};
		const char *line = "command", *others = "", *left = "";
		char **words;
		int status;

		for (int part = 0; part < PARTS; part++) {
			const char *word = arena_printf(&arena, "%d", part), *flag = "";
			uint64_t kind = random_below(&random, 3);

			if (kind == 0) {
				flag = outputs[random_below(&random, 5)];
				expected.output = word;
			} else if (kind == 1) {
				word = switches[random_below(&random, 3)];
				expected.verbose = true;
			} else {
				others = arena_printf(&arena, "%s %s", others, word);
			}
			line = arena_printf(&arena, "%s %s%s", line, flag, word);
		}
		assert_non_null(words = parse(&arena, line, false, &a, &status));
		for (; *words != NULL; words++)
			left = arena_printf(&arena, "%s %s", left, *words);
		assert_string_equal(left, others);
		assert_string_equal(a.output != NULL ? a.output : "", expected.output != NULL ? expected.output : "");
		assert_int_equal(a.verbose, expected.verbose);
		assert_ptr_equal(command_flags_given(&flags[0], &a), a.output);
		assert_int_equal(command_flags_given(&flags[1], &a) != NULL, a.verbose);
		arena_free(&arena);
	}
}

static void
test_where_parsing_ends(void **state)
{
	struct arena arena = {0};
	struct arguments a;
	int status;

	(void)state;
	assert_string_equal(parse(&arena, "command word -v", true, &a, &status)[1], "-v");
	assert_string_equal(parse(&arena, "command -- -v", false, &a, &status)[0], "-v");
	assert_null(parse(&arena, "command --help --unknown", false, &a, &status));
	assert_int_equal(status, 0);
	assert_null(parse(&arena, "command --odd 1 --help", false, &a, &status));
	assert_int_equal(status, EXIT_ARGUMENTS);
	arena_free(&arena);
}

static void
test_mistakes(void **state)
{
	static const struct command_mistake mistakes[] = {
	    {.word = "--unknown"},
	    {.word = "--o"},
	    {.word = "-x", .letter = 'x'},
	    {.word = "--unknown=1"},
	    {.kind = MISTAKE_UNWANTED_VALUE, .word = "--verbose=1", .name = "verbose"},
	    {.kind = MISTAKE_UNWANTED_VALUE, .word = "--verb=", .name = "verbose"},
	    {.kind = MISTAKE_UNWANTED_VALUE, .word = "--help=1", .name = "help"},
	    {.kind = MISTAKE_MISSING_VALUE, .word = "-o", .letter = 'o', .name = "output"},
	    {.kind = MISTAKE_MISSING_VALUE, .word = "--out", .name = "output"},
	};
	struct arena arena = {0};
	struct arguments a;
	int status;

	(void)state;
	for (size_t i = 0; i < sizeof(mistakes) / sizeof(*mistakes); i++) {
		assert_null(parse(&arena, arena_printf(&arena, "command %s", mistakes[i].word), false, &a, &status));
		assert_int_equal(status, EXIT_ARGUMENTS);
		assert_string_equal(last_mistake.word, mistakes[i].word);
		assert_int_equal(last_mistake.letter, mistakes[i].letter);
		assert_int_equal(last_mistake.kind, mistakes[i].kind);
		if (mistakes[i].name == NULL)
			assert_null(last_mistake.name);
		else
			assert_string_equal(last_mistake.name, mistakes[i].name);
	}
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_any_spelling_in_any_order),
	    cmocka_unit_test(test_where_parsing_ends),
	    cmocka_unit_test(test_mistakes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
