/*
 * The table of flags. Names, values and rules are Maelstrom's
 * (maelstrom.core/opt-spec, jepsen.cli/test-opt-spec); eddy's own follow.
 */
#ifndef FLAGS_H
#define FLAGS_H

#include "options.h"

#define IN_TEST  (1 << COMMAND_TEST)
#define IN_SIM   (1 << COMMAND_SIM)
#define IN_CHECK (1 << COMMAND_CHECK)
#define IN_RUN   (IN_TEST | IN_SIM)
#define IN_ALL   (IN_RUN | IN_CHECK)

struct names {
	const char **items;
	int count;
};

/* The state of parsing a command line. Some values can only be combined at its end. */
struct parsing {
	struct options *options;
	struct buffer *text;
	const char *workload; /* the folder of -w, which is loaded when all flags are known; NULL: it names none */
	const char *concurrency;
	int64_t node_count;
	struct names hosts, list, file; /* --node, --nodes, --nodes-file */
	struct names env;
	const char **given; /* that of the options; it has room for --date and its value */
	int given_count;
};

struct flag;
/* Takes the value of a flag. Returns false after flag_bad() if it is not allowed. */
typedef bool parse_fn(struct parsing *, const struct flag *, const char *value);

struct flag {
	const char *name;
	char letter;         /* 0: it has none */
	int commands;        /* a set of IN_*: the commands that accept it */
	const char *metavar; /* the name of its value in the help; NULL: it needs none, and parse() may get NULL */
	parse_fn *parse;
	size_t offset;    /* of the member of struct options that parse() sets */
	double min, max;  /* the range of a number */
	const char *help; /* NULL: the help does not show it */
};

/* Ends with a NULL name. */
extern const struct flag flags[];

/* Sets the error message, and returns false. */
bool flag_bad(struct parsing *, const char *, ...) __attribute__((format(printf, 2, 3)));

/* ---- help.c ---------------------------------------------------------------------- */

/* Appends what --help prints. */
void flags_help(enum command, struct buffer *);

/* ---- names.c --------------------------------------------------------------------- */

/* Appends a name, which is borrowed. The list ends with NULL and is in the arena of the options. */
void names_add(struct parsing *, struct names *, const char *name);
/*
 * Appends the names in a flag's value, without the white space around them. As in Maelstrom the text may end with
 * separators.
 */
bool names_split(struct parsing *, const struct flag *, struct names *, const char *text, char separator);

/* For --node, --nodes, --nodes-file and --node-count. */
parse_fn names_parse_host, names_parse_list, names_parse_file, names_parse_count;
/* Names the nodes as these flags say. Returns false after flag_bad() if a name cannot be used. */
bool names_finish(struct parsing *);

#endif
