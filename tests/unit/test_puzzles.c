/* The puzzles of the playground: each is complete, needs its solution, and has a cure that helps. */
#include "runs.h"

#include <glob.h>

#include "harness/os/file_read.h"
#include "harness/run/faults/single_fault.h"
#include "harness/run/judge/failure.h"
#include "harness/shell/shell_words.h"

#define SOLUTION "\n# solution\n"
#define PLAY_S   60 /* the time that a player gets */

struct puzzle {
	const char *path, *text;
	const char *set_up; /* the text before the solution */
	struct arena arena;
};

/* Returns the rest of the first line with this key, or NULL. */
static const char *
find_key(struct puzzle *p, const char *key)
{
	const char *prefix = arena_printf(&p->arena, "\n# %s ", key), *line = strstr(p->set_up, prefix);

	if (line == NULL)
		return NULL;
	line += strlen(prefix);
	return arena_copy(&p->arena, line, strcspn(line, "\n"));
}

static const char *
need_key(struct puzzle *p, const char *key)
{
	const char *value = find_key(p, key);

	if (value != NULL && value[0] != '\0')
		return value;
	fail_msg("%s has no line '# %s'", p->path, key);
	return "";
}

/* Returns a list that ends with NULL. */
static char **
words_of(struct puzzle *p, const char *text)
{
	char **words = arena_zero(&p->arena, (SHELL_WORDS_MAX + 1) * sizeof(*words));

	assert_true(shell_words_split(&p->arena, text, strlen(text), words, SHELL_WORDS_MAX) >= 0);
	return words;
}

/* Returns the failure signature of a scenario. All of its events must run, and no fault may miss its object. */
static const char *
judge(struct puzzle *p, const char *text, char *const *flags)
{
	char *failure = arena_zero(&p->arena, FAILURE_MAX);
	struct scenario scenario = {0};
	struct buffer error = {0};
	struct run run;

	if (!scenario_parse(&scenario, text, strlen(text), flags, &error))
		fail_msg("%s: %s", p->path, buffer_string(&error));
	run_test(&run, &scenario.options.test);
	if (run.ops_left + run.faults_left > 0)
		fail_msg("%s: some events never ran", p->path);
	for (size_t i = 0; i < run.history.count; i++)
		if (strcmp(run.history.ops[i].f, SINGLE_NO_EFFECT) == 0)
			fail_msg("%s: a fault has no effect", p->path);
	if (run.crashed || run.verdict == VERDICT_INVALID)
		failure_of_run(failure, &run);
	run_free(&run);
	scenario_free(&scenario);
	buffer_free(&error);
	return failure;
}

static bool
reaches_goal(struct puzzle *p, const char *failure)
{
	for (char **goal = words_of(p, need_key(p, "goal")); *goal != NULL; goal++)
		for (char **word = words_of(p, failure); *word != NULL; word++)
			if (strncmp(*word, *goal, strlen(*goal)) == 0)
				return true;
	return false;
}

static bool
allows(struct puzzle *p, const char *verb)
{
	for (char **allowed = words_of(p, need_key(p, "allow")); *allowed != NULL; allowed++)
		if (strcmp(*allowed, verb) == 0)
			return true;
	return false;
}

/* ---- the checks of one puzzle ------------------------------------------------ */

static void
has_its_keys(struct puzzle *p)
{
	for (char **key = words_of(p, "title task goal allow hint lesson start"); *key != NULL; key++)
		need_key(p, *key);
	for (char **verb = words_of(p, need_key(p, "allow")); *verb != NULL; verb++)
		if (single_verb_find(*verb) == NULL)
			fail_msg("%s allows '%s', which is no fault", p->path, *verb);
	assert_shows(p->set_up, "\nconclude\n");
}

static void
can_be_clicked(struct puzzle *p)
{
	const double start = strtod(need_key(p, "start"), NULL);

	for (const char *line = strchr(p->text, '\n'); line != NULL; line = strchr(line + 1, '\n')) {
		const bool is_set_up = line < p->text + strlen(p->set_up);
		char word[16], time[32], verb[16];

		if (sscanf(line, "%15s %31s %15s", word, time, verb) != 3)
			continue;
		if (strcmp(word, "op") != 0 && strcmp(word, "fault") != 0)
			continue;
		if (is_set_up != (strtod(time, NULL) <= start))
			fail_msg("%s: the event at %s is on the wrong side of the start", p->path, time);
		if (!is_set_up && strcmp(word, "fault") == 0 && !allows(p, verb))
			fail_msg("%s does not allow '%s'", p->path, verb);
	}
}

static void
is_solved(struct puzzle *p)
{
	const char *failure = judge(p, p->text, NULL), *first_line = arena_printf(&p->arena, "# %s\n", failure);

	if (strncmp(p->text, first_line, strlen(first_line)) != 0 || !reaches_goal(p, failure))
		fail_msg("%s ends as '%s', against its first line or its goal", p->path, failure);
}

static void
passes_if_left_alone(struct puzzle *p)
{
	const double start = strtod(need_key(p, "start"), NULL), waits[] = {1e-9, 1, PLAY_S};

	for (size_t i = 0; i < sizeof(waits) / sizeof(waits[0]); i++) {
		const char *text = arena_printf(&p->arena, "%send %.9f\n", p->set_up, start + waits[i]);
		const char *failure = judge(p, text, NULL);

		if (failure[0] != '\0')
			fail_msg("%s ends as '%s' without its solution", p->path, failure);
	}
}

/* A cured run passes, unless the key `remains` has the signature of what the cure cannot help. */
static void
is_cured(struct puzzle *p)
{
	const char *cure = find_key(p, "cure"), *remains = find_key(p, "remains"), *failure;

	if (cure == NULL)
		return;
	failure = judge(p, p->text, words_of(p, cure));
	if (strcmp(failure, remains != NULL ? remains : "") != 0 || reaches_goal(p, failure))
		fail_msg("%s ends as '%s' with its cure", p->path, failure);
}

/* ---- all puzzles ------------------------------------------------------------- */

static void
check_puzzle(const char *path)
{
	struct puzzle p = {.path = path};
	struct buffer text = {0};

	assert_true(file_read(&text, path, FILE_READ_ALL));
	p.text = buffer_string(&text);
	assert_shows(p.text, SOLUTION);
	p.set_up = arena_copy(&p.arena, p.text, (size_t)(strstr(p.text, SOLUTION) + 1 - p.text));
	has_its_keys(&p);
	can_be_clicked(&p);
	is_solved(&p);
	passes_if_left_alone(&p);
	is_cured(&p);
	arena_free(&p.arena);
	buffer_free(&text);
}

static void
test_puzzles(void **state)
{
	glob_t files;

	(void)state;
	assert_int_equal(glob("harness/playground/puzzles/*.scenario", 0, NULL, &files), 0);
	for (size_t i = 0; i < files.gl_pathc; i++)
		check_puzzle(files.gl_pathv[i]);
	globfree(&files);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_puzzles)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
