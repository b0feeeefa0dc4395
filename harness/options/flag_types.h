/* The types of flags: how the value of a flag gets into the options, and back onto a command line. */
#ifndef FLAG_TYPES_H
#define FLAG_TYPES_H

#include "flags.h"

struct names {
	const char **items;
	int count;
};

/* The state of parsing a command line. Some values can only be combined at its end. */
struct parsing {
	const struct flag *flags; /* the table */
	int commands;             /* the rows with one of these bits count; 0: all do */
	bool takes_abbreviations;
	void *target;        /* the struct whose members the rows set */
	struct buffer *text; /* gets an error */

	/* The rest is for the flags of a test, whose target is `options`. */
	struct options *options;
	enum help help;
	char **args, **beside; /* the node's arguments, and the next free place in `beside` of the options */
	const char *workload;  /* the folder of -w, which is loaded when all flags are known; NULL: it names none */
	bool starts_nothing;   /* such a folder is refused */
	const char *concurrency;
	int64_t node_count;
	struct names hosts, list, file; /* --node, --nodes, --nodes-file */
	struct names env;
	const char **given; /* that of the options; it has room for the flags that eddy adds */
	int given_count;

	/* For short_form.h. */
	int bare_count;         /* the number of the node's first arguments that were typed before "--" */
	bool is_short;          /* whether the line has a short form */
	const char *short_node; /* the node that it names, as --node would; NULL: another program */
};

struct flag_type {
	/* Takes the value of a flag, which a switch may lack. Returns false after flag_bad() if it is not allowed. */
	bool (*parse)(struct parsing *, const struct flag *, const char *value);
	/*
	 * Appends the flag as these options need it, with a blank in front, or nothing for the default. NULL: the flag
	 * does not define a simulation, or another flag is written in its place.
	 */
	void (*write)(const struct options *, const struct flag *, struct buffer *line);
	/* Appends the values that the flag takes to its help. NULL: the help names them itself. */
	void (*list)(struct buffer *help);
};

/* Any row may have one of these types. Each sets the member at the row's `offset`. */
extern const struct flag_type flag_switch;  /* a bool */
extern const struct flag_type flag_integer; /* an int64_t from `min` to `max` */
extern const struct flag_type flag_number;  /* a double from `min`, which is not negative, to `max` */
extern const struct flag_type flag_text;    /* a borrowed string */
extern const struct flag_type flag_choice;  /* an enum: the index of the value in `choices` */
extern const struct flag_type flag_fields;  /* a NULL-terminated list of names */
extern const struct flag_type flag_ignored; /* no member at all */

/* The types of flags with rules of their own. */
extern const struct flag_type flag_anomalies, flag_answer, flag_availability, flag_bin, flag_budgets, flag_clients,
    flag_concurrency, flag_core, flag_date, flag_elle, flag_faults, flag_finding, flag_independent, flag_initial,
    flag_strict, flag_machine_model, flag_minimise_budget, flag_model, flag_models, flag_order, flag_partitions,
    flag_processors, flag_program, flag_replay, flag_seed, flag_seeds, flag_topology, flag_variable, flag_workload,
    flag_writeback;

/* Sets the error message, and returns false. */
bool flag_bad(struct parsing *, const char *, ...) __attribute__((format(printf, 2, 3)));
/* Appends the flag with a NULL-terminated list as its value, unless that is empty, NULL or the default. */
void flag_put_list(const struct options *, const struct flag *, const char *const *items, struct buffer *line);

/* ---- options.c ------------------------------------------------------------------- */

/* Takes flags as if they were typed, but for those that the line has already. The words end with NULL. */
bool options_imply(struct parsing *, char *const *words);

/* ---- names.c --------------------------------------------------------------------- */

/* Appends a name, which is borrowed. The list ends with NULL and is in the arena of the options. */
void names_add(struct parsing *, struct names *, const char *name);
/*
 * Appends the names in a flag's value, without the white space around them. As in Maelstrom the text may end with
 * separators.
 */
bool names_split(struct parsing *, const struct flag *, struct names *, const char *text, char separator);

/* For --node, --nodes, --nodes-file, --node-count and --spare. */
extern const struct flag_type flag_host, flag_nodes, flag_nodes_file, flag_node_count, flag_spare;
/* Names the nodes as these flags say. Returns false after flag_bad() if a name cannot be used. */
bool names_finish(struct parsing *);

#endif
