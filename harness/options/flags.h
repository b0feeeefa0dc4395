/*
 * The table of the flags of `eddy test`, `eddy sim` and `eddy check`. All that eddy knows about a flag is in its row.
 * Maelstrom's flags have the same names, values and rules as there (maelstrom.core/opt-spec, jepsen.cli/test-opt-spec).
 */
#ifndef FLAGS_H
#define FLAGS_H

#include "options.h"

#define IN_TEST  (1 << COMMAND_TEST)
#define IN_SIM   (1 << COMMAND_SIM)
#define IN_CHECK (1 << COMMAND_CHECK)
#define IN_RUN   (IN_TEST | IN_SIM)
#define IN_ALL   (IN_RUN | IN_CHECK)

/* The headings of the help, in their order. */
enum flag_group {
	GROUP_SUBJECT,
	GROUP_NODES,
	GROUP_CLIENTS,
	GROUP_NETWORK,
	GROUP_HISTORY,
	GROUP_CHECKS,
	GROUP_SEEDS,
	GROUP_SCENARIOS,
	GROUP_SEARCH,
	GROUP_LIMITS,
	GROUP_OUTPUT,
	GROUP_HIDDEN, /* the help does not show these flags */
};

/* What a flag has to do with a single run. This decides which of the commands that eddy prints have the flag. */
enum flag_role {
	ROLE_RUN,      /* it defines the run or its verdict, so scenarios and commands that repeat the run have it */
	ROLE_SEED,     /* it does so too, but each run has its own value, so `given` in the options lacks it */
	ROLE_HANDLING, /* it says how a run is shown, searched or shrunk; only commands made from `given` have it */
	ROLE_COMMAND,  /* it selects runs, or says where their results go; no command for one run has it */
};

enum flag_maelstrom {
	MAELSTROM_LACKS,
	MAELSTROM_HAS,
	MAELSTROM_DOES_WITHOUT, /* it lacks this flag of a run, but a bug shows there all the same */
};

/* What a flag needs to have an effect. unused.c has the test and the warning for each. */
enum flag_need {
	NEEDS_SWEEP = 1 << 0,
	NEEDS_SEARCH = 1 << 1,
	NEEDS_DRAWN_RUN = 1 << 2,
	NEEDS_PARTITIONS = 1 << 3,
	NEEDS_LIES = 1 << 4,
	NEEDS_TRACER = 1 << 5,
	NEEDS_POWER_FAILURES = 1 << 6,
	NEEDS_PROCESS = 1 << 7,
	NEEDS_RACE_DETECTOR = 1 << 8,
	NEEDS_MAX_DOWN = 1 << 9,
};

struct flag {
	/* Every row of a test begins with these five. */
	const char *name;
	int commands; /* a set of IN_*: the commands that accept it */
	enum flag_group group;
	enum flag_role role;
	const struct flag_type *type; /* see flag_types.h */

	const char *alias;          /* another name for it; NULL: it has none */
	char letter;                /* its short form; 0: it has none */
	const char *metavar;        /* the name of its value in the help; NULL: it is a switch */
	size_t offset;              /* the member of struct options that its type sets */
	size_t given;               /* a bool in struct options that says whether it was given; 0: there is none */
	double min, max;            /* the range of a number */
	const char *const *choices; /* the words of a choice */
	int choice_count;

	const char *initial;   /* its default, as one would type it; NULL: its member starts as zero */
	int initial_in;        /* a set of IN_*: the only commands with that default; 0: all have it */
	const char *otherwise; /* words for the help: what that zero means, or where the default differs */

	enum flag_maelstrom maelstrom;
	unsigned needs;  /* a set of NEEDS_* */
	bool is_for_bin; /* commands for a linked node leave it out */

	const char *help; /* its text in --help-all and in the manual page */
	struct {
		int commands;     /* a set of IN_*: the commands whose --help shows the flag */
		const char *text; /* its text there, which must fit the line */
	} summary;
};

/* The rows, in the order in which commands and scenarios have their flags. The last has a NULL name. */
extern const struct flag flags[];

/* Returns a table's flag with this name of `length` bytes, if one of the `commands` accepts it (0: any), or NULL. */
const struct flag *flag_named_in(const struct flag *table, int commands, const char *name, size_t length);
/* Does the same for a word of a command line: "--rate", "--rate=5", "-w" or "-wecho". */
const struct flag *flag_in_table(const struct flag *table, int commands, const char *word);
/* Does that for the table above, and a set of IN_*. */
const struct flag *flag_of_word(const char *word, int commands);
/* Returns 2 if the value of the flag is in the word after this one, and otherwise 1. The flag may be NULL. */
int flag_word_count(const struct flag *, const char *word);
/* Returns the value of the flag that begins these words: "" for a plain switch, and NULL if it is missing. */
const char *flag_word_value(const struct flag *, const char *const *words);
/* Returns whether the NULL-terminated words of a line have the flag of this name, in any spelling, before a "--". */
bool flag_is_among(const char *name, const char *const *words, int commands);
/* Returns whether a run cannot be repeated without the flag. */
bool flag_defines_run(const struct flag *);

/* ---- help.c ---------------------------------------------------------------------- */

enum help {
	HELP_NONE,
	HELP_SHORT, /* --help: one screen */
	HELP_ALL,   /* --help-all */
};

/* Returns the help that a word of a command line asks for. */
enum help help_of_word(const char *word);
/* Appends the help of a command. */
void flags_help(enum command, enum help, struct buffer *);
/* Appends only the flags of `eddy sim` that define a run, for the help of another command that takes them. */
void flags_help_of_run(enum help, struct buffer *);

#endif
