/* The parser of the small commands takes every spelling of a flag, and names what it cannot take. */
#include "runs.h"

#include "harness/exit.h"
#include "harness/options/flag_parser.h"
#include "harness/shell/shell_words.h"
#include "harness/value/random.h"

#define WORDS_MAX 32
#define PARTS     6
#define ROUNDS    500

struct arguments {
	const char *output;
	bool verbose;
};

static bool
refuse(struct parsing *p, const struct flag *flag, const char *value)
{
	return flag_bad(p, "--%s refuses %s", flag->name, value);
}

static const struct flag own_flags[] = {
    {FLAG_TEXT("output", offsetof(struct arguments, output)), .letter = 'o'},
    {FLAG_SWITCH("verbose", offsetof(struct arguments, verbose)), .letter = 'v'},
    {FLAG_PARSED("odd", refuse)},
    {FLAG_HELP},
    {0},
};

static char **
parse_line(struct arena *arena, const char *line, bool has_only_flags, struct arguments *a, int *status)
{
	const struct command_syntax syntax = {.usage = "", .flags = own_flags, .has_only_flags = has_only_flags};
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
		assert_non_null(words = parse_line(&arena, line, false, &a, &status));
		for (; *words != NULL; words++)
			left = arena_printf(&arena, "%s %s", left, *words);
		assert_string_equal(left, others);
		assert_string_equal(a.output != NULL ? a.output : "", expected.output != NULL ? expected.output : "");
		assert_int_equal(a.verbose, expected.verbose);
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
	assert_null(parse_line(&arena, "command word -- -v", true, &a, &status));
	assert_string_equal(parse_line(&arena, "command -v -- word", true, &a, &status)[0], "word");
	assert_string_equal(parse_line(&arena, "command word -o x -- -v", false, &a, &status)[1], "-v");
	assert_false(a.verbose);
	assert_null(parse_line(&arena, "command --help --unknown", false, &a, &status));
	assert_int_equal(status, 0);
	assert_null(parse_line(&arena, "command --odd 1 --help", false, &a, &status));
	assert_int_equal(status, EXIT_ARGUMENTS);
	arena_free(&arena);
}

static void
test_mistakes(void **state)
{
	static const struct {
		const char *word, *error;
	} mistakes[] = {
	    {"--unknown", "eddy command: unknown flag --unknown "},
	    {"--o", "unknown flag --o "},
	    {"-x", "unknown flag -x "},
	    {"--unknown=1", "unknown flag --unknown "},
	    {"--verbose=1", "--verbose takes no value"},
	    {"--verb=", "--verbose takes no value"},
	    {"--help=1", "--help takes no value"},
	    {"-o", "--output: its value is missing"},
	    {"--out", "--output: its value is missing"},
	    {"--odd 1", "--odd refuses 1"},
	    {"-output x", "type --output"},
	    {"\xe2\x80\x94verbose", "type --verbose"},
	};
	char error[256];
	struct arena arena = {0};
	struct arguments a;
	int status;

	(void)state;
	for (size_t i = 0; i < sizeof(mistakes) / sizeof(*mistakes); i++) {
		const int saved = keep(stderr);

		assert_null(
		    parse_line(&arena, arena_printf(&arena, "command %s", mistakes[i].word), false, &a, &status));
		kept(stderr, saved, error, sizeof(error));
		assert_int_equal(status, EXIT_ARGUMENTS);
		assert_shows(error, mistakes[i].error);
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

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
