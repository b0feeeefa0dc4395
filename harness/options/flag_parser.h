/*
 * The parser of flags, for all of eddy's commands. A table of struct flag says which flag sets which member. It does
 * not use getopt_long(3), which always accepts abbreviations, and whose global state the nodes' own options need.
 */
#ifndef FLAG_PARSER_H
#define FLAG_PARSER_H

#include "flag_types.h"

/* Takes a flag and its value from these words. Returns how many words they are, or 0 after flag_bad(). */
int flag_take(struct parsing *, const struct flag *, char *const words[]);

/*
 * Gets the `count` words of a flag that has been taken, or one other word, whose flag is NULL. Returns false to end the
 * parsing.
 */
typedef bool flag_visit_fn(struct parsing *, const struct flag *, char **words, int count);
/* Parses from left to right. Returns the place of the first "--" or of the final NULL; NULL if it has ended before. */
char **flags_parse(struct parsing *, char **words, flag_visit_fn *);

/* ---- the commands that do not take a test ---------------------------------------- */

/* The rows of their tables. Users may abbreviate the names. */
#define FLAG_TEXT(text, at)   .name = (text), .type = &flag_text, .metavar = "its value", .offset = (at)
#define FLAG_SWITCH(text, at) .name = (text), .type = &flag_switch, .offset = (at)
#define FLAG_HELP             .name = "help", .alias = "help-all", .letter = 'h', .type = &flag_ignored
/* A flag with a value that has its own function, as in struct flag_type. */
#define FLAG_PARSED(text, fn) .name = (text), .type = &(const struct flag_type){.parse = (fn)}, .metavar = "its value"

struct command_syntax {
	const char *usage;
	const char *more_usage;   /* what --help-all prints after it; NULL: nothing */
	const struct flag *flags; /* ends with a NULL name */
	bool has_only_flags;      /* other words are refused, unless they follow "--" */
	const char *hint;         /* follows the error for an unknown flag; NULL: nothing does */
};

/*
 * Sets the members of `arguments`. argv[0] is the command's name. Moves all other words to the end of argv, and returns
 * the first of them, which may be the final NULL. After --help or an error it returns NULL, and sets `status` to the
 * exit status.
 */
char **command_flags_parse(const struct command_syntax *, void *arguments, int argc, char *argv[], int *status);

#endif
