/* Parses the lines of a table of test cases. */
#include "casefile.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/options/flags.h"
#include "harness/os/file_read.h"
#include "harness/run/workload/registry.h"
#include "harness/value/text/text_encoding.h"

#define CASE_WORDS_MAX 128

static const char *const outcome_names[] = {
    [OUTCOME_VALID] = "valid",
    [OUTCOME_INVALID] = "invalid",
    [OUTCOME_UNKNOWN] = "unknown",
    [OUTCOME_CRASH] = "crash",
    [OUTCOME_FAILED] = "failed",
};

const char *
outcome_name(enum outcome outcome)
{
	return outcome_names[outcome];
}

/* ---- reading ------------------------------------------------------------- */

/* Returns whether the next word is the value of this flag. Unknown flags are taken to have one. */
static bool
needs_value(const char *word)
{
	const struct flag *flag = flag_of_word(word, IN_ALL);

	return flag != NULL ? flag_word_count(flag, word) == 2 : strchr(word, '=') == NULL;
}

static bool
parse_outcome(const char *word, enum outcome *outcome)
{
	for (int i = OUTCOME_VALID; i <= OUTCOME_CRASH; i++) {
		if (strcmp(word, outcome_names[i]) == 0) {
			*outcome = (enum outcome)i;
			return true;
		}
	}
	return false;
}

/* The lengths of a case's lists while it is read. */
struct lists {
	size_t flags, node_args, anomalies;
};

/* Takes the next words that belong together: a flag with its value, the node's arguments, or a single word. */
static bool
take_words(struct arena *arena, struct test_case *c, struct lists *lists, char *const **words, struct buffer *error)
{
	char *word = *(*words)++;

	if (strcmp(word, "--") == 0) {
		while (**words != NULL)
			c->node_args[lists->node_args++] = *(*words)++;
	} else if (word[0] == '-') {
		c->flags[lists->flags++] = word;
		if (!needs_value(word))
			return true;
		if (**words == NULL) {
			buffer_printf(error, "%s needs a value", word);
			return false;
		}
		c->flags[lists->flags++] = *(*words)++;
	} else if (strpbrk(word, "<>=") == NULL) {
		c->anomalies[lists->anomalies++] = word;
	} else if (!figure_parse(arena, word, &c->figures[c->figure_count++])) {
		buffer_printf(error, "not a figure: %s", word);
		return false;
	}
	return true;
}

struct test_case *
case_parse_flags(struct arena *arena, const char *workload, char *const *words, struct buffer *error)
{
	struct test_case *c = arena_zero(arena, sizeof(*c));
	struct lists lists = {0};
	size_t room = 1;

	while (words[room - 1] != NULL)
		room++;
	*c = (struct test_case){.workload = workload,
	    .node = workload,
	    .flags = arena_zero(arena, room * sizeof(*c->flags)),
	    .node_args = arena_zero(arena, room * sizeof(*c->node_args)),
	    .anomalies = arena_zero(arena, room * sizeof(*c->anomalies)),
	    .figures = arena_zero(arena, room * sizeof(*c->figures))};
	while (*words != NULL)
		if (!take_words(arena, c, &lists, &words, error))
			return NULL;
	return c;
}

struct test_case *
case_parse(struct arena *arena, const char *workload, char *const *words, struct buffer *error)
{
	struct test_case *c = NULL;
	enum outcome expected;

	if (words[0] == NULL || words[1] == NULL) {
		buffer_append_string(error, "a case needs a node and a verdict");
	} else if (!parse_outcome(words[1], &expected)) {
		buffer_printf(error, "not a verdict (valid, invalid, unknown, crash): %s", words[1]);
	} else if ((c = case_parse_flags(arena, workload, words + 2, error)) != NULL) {
		c->node = words[0];
		c->expected = expected;
	}
	return c;
}

/* Splits a line in place. Returns how many words there are; CASE_WORDS_MAX + 1 stands for too many. */
static size_t
split(char *line, char *words[CASE_WORDS_MAX + 1])
{
	char *save, *word;
	size_t count = 0;

	for (word = strtok_r(line, " \t\r\n", &save); word != NULL; word = strtok_r(NULL, " \t\r\n", &save)) {
		if (*word == '#')
			break;
		if (count == CASE_WORDS_MAX)
			return CASE_WORDS_MAX + 1;
		words[count++] = word;
	}
	words[count] = NULL;
	return count;
}

static bool
read_line(struct arena *arena, const char *text, const char *workload, struct case_list *list, struct buffer *error)
{
	char *words[CASE_WORDS_MAX + 1];
	size_t count = split(arena_copy(arena, text, strlen(text)), words);
	struct test_case *c;

	if (count == 0)
		return true;
	if (count > CASE_WORDS_MAX) {
		buffer_printf(error, "more than %d words", CASE_WORDS_MAX);
		return false;
	}
	if ((c = case_parse(arena, workload, words, error)) == NULL)
		return false;
	STAILQ_INSERT_TAIL(list, c, link);
	return true;
}

bool
casefile_read(struct arena *arena, const char *path, const char *workload, struct case_list *list, struct buffer *error)
{
	struct buffer text = {0}, why = {0};
	bool fine = file_read(&text, path, FILE_READ_ALL);
	char *rest;

	if (!fine)
		buffer_printf(error, "%s: %s", path, strerror(errno));
	text_tidy(&text, "\"'");
	rest = arena_copy(arena, buffer_string(&text), text.length);
	for (int line = 1; fine && rest != NULL; line++)
		if (!(fine = read_line(arena, strsep(&rest, "\n"), workload, list, &why)))
			buffer_printf(error, "%s:%d: %s", path, line, buffer_string(&why));
	buffer_free(&text);
	buffer_free(&why);
	return fine;
}

/* ---- looking up parts of a case -------------------------------------------- */

bool
case_is_broken(const struct test_case *c)
{
	return registry_broken_name(c->node) != NULL;
}

bool
case_has_flag(const struct test_case *c, const char *name)
{
	char *const *word = c->flags;

	while (*word != NULL && strcmp(*word, name) != 0)
		word++;
	return *word != NULL;
}

const char *
case_flag(const struct test_case *c, const char *name)
{
	size_t length = strlen(name);
	const char *found = NULL;

	for (char *const *flag = c->flags; *flag != NULL; flag++) {
		if (strncmp(*flag, name, length) != 0)
			continue;
		if ((*flag)[length] == '=')
			found = *flag + length + 1;
		else if ((*flag)[length] == '\0' && flag[1] != NULL)
			found = flag[1];
	}
	return found;
}

double
case_number(const struct test_case *c, const char *flag, double otherwise)
{
	const char *text = case_flag(c, flag);

	return text == NULL ? otherwise : strtod(text, NULL);
}
