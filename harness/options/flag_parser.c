/* Splits a command line into flags and other words. The type of each flag takes its value. */
#include "flag_parser.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/shell/pasted.h"

/* ---- pasted text ----------------------------------------------------------------- */

/*
 * Refuses words that look like a flag to people but would be taken for an argument of the node or for another flag:
 * those with typographic dashes, and long flags with one dash. Says what to type instead.
 */
static bool
is_mistyped(struct parsing *p, const char *word)
{
	struct buffer meant = {0};
	bool mistyped = pasted_flag(word, &meant);

	if (mistyped)
		flag_bad(p, "'%s' has %s in it, as web pages do: type %s", word, pasted_character(word),
		    buffer_string(&meant));
	else if (word[0] == '-' && word[1] != '-' && word[1] != '\0' && word[2] != '\0' &&
		 flag_named_in(p->flags, p->commands, word + 1, strcspn(word + 1, "=")) != NULL)
		mistyped = !flag_bad(p, "'%s' has one dash: type -%s", word, word);
	buffer_free(&meant);
	return mistyped;
}

/* Adds to the error message if the value contains typographic characters. */
static void
explain_value(struct parsing *p, const char *value)
{
	struct buffer plain = {0};

	if (pasted_character(value) == NULL)
		return;
	pasted_plain(value, &plain);
	buffer_printf(
	    p->text, " (it has %s in it, as web pages do: type %s)", pasted_character(value), buffer_string(&plain));
	buffer_free(&plain);
}

/* Refuses a value that begins with a typographic quote, which the shell does not treat as one. */
static bool
is_quoted_in_vain(struct parsing *p, const struct flag *flag, const char *value)
{
	if (!pasted_start(value))
		return false;
	flag_bad(p, "--%s: '%s' is not plain text", flag->name, value);
	explain_value(p, value);
	return true;
}

/* ---- the line -------------------------------------------------------------------- */

int
flag_take(struct parsing *p, const struct flag *flag, char *const words[])
{
	const char *word = words[0], *value = NULL;
	const int count = flag_word_count(flag, word);

	if (count == 2)
		value = words[1];
	else if (word[1] == '-' && strchr(word, '=') != NULL)
		value = strchr(word, '=') + 1;
	else if (word[1] != '-' && word[2] != '\0')
		value = word + 2 + (word[2] == '=');
	if (flag->metavar == NULL && value != NULL && word[1] != '-')
		return flag_bad(p, "-%c takes no value, but got '%s'", flag->letter, word), 0;
	if (flag->metavar != NULL && value == NULL)
		return flag_bad(p, "--%s: %s is missing", flag->name, flag->metavar), 0;
	if (flag->metavar != NULL && is_quoted_in_vain(p, flag, value))
		return 0;
	if (flag->given != 0)
		*(bool *)((char *)p->target + flag->given) = true;
	if (flag->type->parse(p, flag, value))
		return count;
	if (value != NULL)
		explain_value(p, value);
	return 0;
}

/* Returns the only flag whose name begins with a word such as "--ver", or NULL. */
static const struct flag *
find_abbreviated(const struct flag *table, const char *word)
{
	const struct flag *found = NULL;

	for (const struct flag *flag = table; strncmp(word, "--", 2) == 0 && flag->name != NULL; flag++) {
		if (strncmp(flag->name, word + 2, strcspn(word + 2, "=")) != 0)
			continue;
		if (found != NULL)
			return NULL;
		found = flag;
	}
	return found;
}

char **
flags_parse(struct parsing *p, char **words, flag_visit_fn *visit)
{
	for (int count; *words != NULL && strcmp(*words, "--") != 0; words += count) {
		const struct flag *flag = flag_in_table(p->flags, p->commands, *words);

		if (flag == NULL && p->takes_abbreviations)
			flag = find_abbreviated(p->flags, *words);
		if (is_mistyped(p, *words) || (count = flag != NULL ? flag_take(p, flag, words) : 1) == 0 ||
		    !visit(p, flag, words, count))
			return NULL;
	}
	return words;
}

/* ---- the commands that do not take a test ---------------------------------------- */

struct command_parsing {
	struct parsing parsing; /* it comes first */
	const struct command_syntax *syntax;
	char **others; /* the first word that is no flag; all flags so far stand before it */
};

static void
move_before_others(struct command_parsing *c, char **word)
{
	char *moved = *word;

	memmove(c->others + 1, c->others, (size_t)(word - c->others) * sizeof(*word));
	*c->others++ = moved;
}

/* The help ends the parsing without an error. */
static bool
visit_word(struct parsing *p, const struct flag *flag, char **words, int count)
{
	struct command_parsing *c = (struct command_parsing *)p;
	const struct command_syntax *syntax = c->syntax;
	const char *word = *words;

	if (flag == NULL && word[0] == '-' && word[1] != '\0')
		return flag_bad(p, "unknown flag %.*s (see --help%s%s)", (int)strcspn(word, "="), word,
		    syntax->hint != NULL ? "; " : "", syntax->hint != NULL ? syntax->hint : "");
	if (flag == NULL)
		return !syntax->has_only_flags || flag_bad(p, "unknown argument: %s (see --help)", word);
	if (flag->metavar == NULL && strchr(word, '=') != NULL)
		return flag_bad(p, "--%s takes no value", flag->name);
	if (flag->letter == 'h') {
		fputs(syntax->usage, stdout);
		if (syntax->more_usage != NULL && help_of_word(word) == HELP_ALL)
			fputs(syntax->more_usage, stdout);
		return false;
	}
	for (int i = 0; i < count; i++)
		move_before_others(c, words + i);
	return true;
}

char **
command_flags_parse(const struct command_syntax *syntax, void *arguments, int argc, char *argv[], int *status)
{
	struct buffer error = {0};
	struct command_parsing c = {
	    .parsing = {.flags = syntax->flags, .takes_abbreviations = true, .target = arguments, .text = &error},
	    .syntax = syntax,
	    .others = argv + 1,
	};
	char **end;

	assert(argc > 0 && argv[argc] == NULL);
	end = flags_parse(&c.parsing, argv + 1, visit_word);
	*status = end == NULL && error.length == 0 ? 0 : EXIT_ARGUMENTS;
	if (error.length > 0)
		fprintf(stderr, "eddy %s: %s\n", argv[0], buffer_string(&error));
	buffer_free(&error);
	if (end != NULL && *end != NULL)
		move_before_others(&c, end);
	return end != NULL ? c.others : NULL;
}
