/* Translates a table of flags for getopt_long(3), and its answers back. */
#include "command_flags.h"

#include <assert.h>
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "harness/exit.h"

#define HELP_ALL   "help-all"
#define FLAGS_MAX  32
#define FIRST_CODE 256 /* getopt_long(3) answers a long flag with this + its index, which is no letter */

/* The flags as getopt_long(3) wants them. Zero-initialise before use. */
struct translation {
	struct option names[2 * FLAGS_MAX + 1];
	char letters[sizeof("+") + 2 * FLAGS_MAX];
};

/* Returns whether one of the words is the flag with this name, in full. */
static bool
is_typed(const char *name, char *const *words)
{
	const size_t length = strlen(name);

	for (; *words != NULL; words++)
		if (strncmp(*words, "--", 2) == 0 && strcspn(*words + 2, "=") == length &&
		    strncmp(*words + 2, name, length) == 0)
			return true;
	return false;
}

/* getopt_long(3) learns of an alias only if it was typed. Otherwise --hel and --min could be ambiguous. */
static void
translate(struct translation *t, const struct command_syntax *syntax, char *const argv[])
{
	struct option *next = t->names;
	char *letter = t->letters;

	if (syntax->flags_come_first)
		*letter++ = '+';
	for (int i = 0; syntax->flags[i].name != NULL; i++) {
		const struct command_flag *flag = &syntax->flags[i];
		const char *alias = flag->kind == FLAG_HELP ? HELP_ALL : flag->alias;
		const int has_arg = flag->kind == FLAG_VALUE ? required_argument : no_argument;

		assert(i < FLAGS_MAX);
		*next++ = (struct option){.name = flag->name, .has_arg = has_arg, .val = FIRST_CODE + i};
		if (alias != NULL && is_typed(alias, argv))
			*next++ = (struct option){.name = alias, .has_arg = has_arg, .val = FIRST_CODE + i};
		if (flag->letter != 0)
			*letter++ = flag->letter;
		if (flag->letter != 0 && flag->kind == FLAG_VALUE)
			*letter++ = ':';
	}
}

/* Returns the flag that getopt_long(3) means by a code, or NULL if the code is that of an error. */
static const struct command_flag *
flag_of(const struct command_syntax *syntax, int code)
{
	for (int i = 0; syntax->flags[i].name != NULL; i++)
		if (code == FIRST_CODE + i || code == syntax->flags[i].letter)
			return &syntax->flags[i];
	return NULL;
}

/* Returns the mistake that getopt_long(3) has just found. It leaves the flag's code in optopt, or 0 if it has none. */
static struct command_mistake
last_mistake(const struct command_syntax *syntax, char *argv[])
{
	const struct command_flag *flag = optopt != 0 ? flag_of(syntax, optopt) : NULL;
	struct command_mistake mistake = {.kind = MISTAKE_UNKNOWN_FLAG, .word = argv[optind - 1]};

	if (optopt < FIRST_CODE)
		mistake.letter = (char)optopt;
	if (flag != NULL) {
		mistake.kind = flag->kind == FLAG_VALUE ? MISTAKE_MISSING_VALUE : MISTAKE_UNWANTED_VALUE;
		mistake.name = flag->name;
	}
	return mistake;
}

static void
complain(const struct command_syntax *syntax, char *argv[])
{
	const struct command_mistake mistake = last_mistake(syntax, argv);

	if (syntax->complain != NULL)
		syntax->complain(&mistake);
	else
		fputs(syntax->usage, stderr);
}

static bool
take(const struct command_flag *flag, void *arguments, const char *value)
{
	void *member = (char *)arguments + flag->offset;

	if (flag->take != NULL)
		return flag->take(arguments, value);
	if (flag->kind == FLAG_SWITCH)
		*(bool *)member = true;
	else
		*(const char **)member = value;
	return true;
}

char **
command_flags_parse(const struct command_syntax *syntax, void *arguments, int argc, char *argv[], int *status)
{
	struct translation t = {0};
	int code;

	translate(&t, syntax, argv);
	optind = 0; /* makes getopt_long(3) begin anew */
	opterr = syntax->complain == NULL;
	*status = EXIT_ARGUMENTS;
	while ((code = getopt_long(argc, argv, t.letters, t.names, NULL)) != -1) {
		const struct command_flag *flag = flag_of(syntax, code);

		if (flag == NULL) {
			complain(syntax, argv);
			return NULL;
		}
		if (flag->kind == FLAG_HELP) {
			fputs(syntax->usage, stdout);
			if (syntax->more_usage != NULL && is_typed(HELP_ALL, argv))
				fputs(syntax->more_usage, stdout);
			*status = 0;
			return NULL;
		}
		if (!take(flag, arguments, flag->kind == FLAG_VALUE ? optarg : NULL))
			return NULL;
	}
	return argv + optind;
}

const char *
command_flags_given(const struct command_flag *flag, const void *arguments)
{
	const void *member = (const char *)arguments + flag->offset;

	if (flag->kind == FLAG_HELP || flag->take != NULL)
		return NULL;
	if (flag->kind == FLAG_SWITCH)
		return *(const bool *)member ? flag->name : NULL;
	return *(const char *const *)member;
}
