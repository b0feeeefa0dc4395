/* Matches texts that may refer to the sentences of findings, as <<NAME FACT=VALUE ...>> (tests/README.md). */
#ifndef SENTENCE_HELP_H
#define SENTENCE_HELP_H

#include <regex.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define SENTENCE_REGEX_MAX 4096

/* Appends the regular expression for a text. The current directory must be the project's root. */
static inline void
append_regex_of(char regex[SENTENCE_REGEX_MAX], const char *text)
{
	const size_t length = strlen(regex);
	FILE *answer;

	assert_int_equal(setenv("PATTERN", text, 1), 0);
	answer = popen("tests/tools/sentences/sentences.sh regex -F \"$PATTERN\"", "r"); /* NOLINT(cert-env33-c) */
	assert_non_null(answer);
	assert_non_null(fgets(regex + length, (int)(SENTENCE_REGEX_MAX - length), answer));
	assert_int_equal(pclose(answer), 0);
	assert_int_equal(unsetenv("PATTERN"), 0);
	assert_non_null(strchr(regex, '\n'));
	regex[strcspn(regex, "\n")] = '\0';
}

/* Turns line breaks and runs of spaces into single spaces, since eddy wraps its texts. */
static inline void
unfold(char *text)
{
	char *to = text;

	for (const char *at = text; *at != '\0'; at++) {
		char c = *at == '\n' ? ' ' : *at;

		if (c != ' ' || to == text || to[-1] != ' ')
			*to++ = c;
	}
	*to = '\0';
}

static inline bool
matches_regex(const char *text, const char *regex)
{
	regex_t compiled;
	bool matches;

	assert_int_equal(regcomp(&compiled, regex, REG_EXTENDED | REG_NOSUB), 0);
	matches = regexec(&compiled, text, 0, NULL, 0) == 0;
	regfree(&compiled);
	return matches;
}

/* Fails unless the text contains what is expected. A sentence may be wrapped. */
static inline void
assert_shows(const char *text, const char *expected)
{
	bool shows = strstr(text, expected) != NULL;

	if (!shows && strstr(expected, "<<") != NULL) {
		char regex[SENTENCE_REGEX_MAX] = "", *line = strdup(text);

		assert_non_null(line);
		unfold(line);
		append_regex_of(regex, expected);
		shows = matches_regex(line, regex);
		free(line);
	}
	if (!shows)
		fail_msg("'%s' does not show '%s'", text, expected);
}

/* Fails unless the whole text is what is expected. */
static inline void
assert_worded(const char *text, const char *expected)
{
	char regex[SENTENCE_REGEX_MAX] = "^";

	assert_non_null(text);
	append_regex_of(regex, expected);
	strlcat(regex, "$", sizeof(regex));
	if (!matches_regex(text, regex))
		fail_msg("'%s' is not '%s'", text, expected);
}

#endif
