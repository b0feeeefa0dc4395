/*
 * Parses the flags of the small commands: build, why, serve, cases, lab and glomers. A command has a struct for its
 * arguments, and a table that says which flag sets which member. As with getopt_long(3), users may abbreviate a name.
 * The flags of a test have stricter rules: see options.h.
 */
#ifndef COMMAND_FLAGS_H
#define COMMAND_FLAGS_H

#include <stdbool.h>
#include <stddef.h>

enum command_flag_kind {
	FLAG_VALUE,  /* it needs a value, and its member is a `const char *` that borrows it */
	FLAG_SWITCH, /* it takes none, and its member is a `bool` */
	FLAG_HELP,   /* it prints the usage, and ends the command; so does --help-all */
};

struct command_flag {
	const char *name;  /* without the dashes */
	const char *alias; /* another name, which cannot be abbreviated; NULL: it has none */
	char letter;       /* of its short form; 0: it has none */
	enum command_flag_kind kind;
	size_t offset; /* of its member in the arguments */
	/*
	 * If this is set, it is called in place of setting a member. A switch has the value NULL. It returns false,
	 * after printing why, if it refuses the value.
	 */
	bool (*take)(void *arguments, const char *value);
	int subcommands; /* a set of bits: those that accept the flag. The parser leaves it to the command to check. */
};

enum command_mistake_kind {
	MISTAKE_UNKNOWN_FLAG, /* or an ambiguous one */
	MISTAKE_MISSING_VALUE,
	MISTAKE_UNWANTED_VALUE, /* a switch was given one, as in --help=1 */
};

/* A flag that the parser could not take. */
struct command_mistake {
	enum command_mistake_kind kind;
	const char *word; /* the last word that it has read to its end */
	char letter;      /* of a short flag; 0: it is a long one */
	const char *name; /* of the flag in the table; NULL: it is unknown */
};

struct command_syntax {
	const char *usage;
	const char *more_usage;           /* what --help-all prints after it; NULL: nothing */
	const struct command_flag *flags; /* ends with a NULL name */
	bool flags_come_first;            /* they end at the first other word; otherwise they may follow it, too */
	/* Prints an error. NULL: stderr gets the message of getopt_long(3), and the usage. */
	void (*complain)(const struct command_mistake *);
};

/*
 * Sets the members of `arguments` from left to right. Moves all other words to the end of argv, and returns the first
 * of them, which may be the final NULL. After --help or an error it returns NULL, and sets `status` to the exit status.
 */
char **command_flags_parse(const struct command_syntax *, void *arguments, int argc, char *argv[], int *status);

/* Returns the value in a flag's member, or the name of a switch that is on. NULL: the flag has set no member. */
const char *command_flags_given(const struct command_flag *, const void *arguments);

#endif
