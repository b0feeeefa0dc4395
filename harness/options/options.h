/*
 * Parses the command lines of `eddy test`, `eddy sim` and `eddy check`.
 * Maelstrom's flags have the same defaults and meaning as there
 * (maelstrom.core, jepsen.cli); eddy adds its own. A bad flag or value gives
 * one clear line, and exit status 254.
 */
#ifndef OPTIONS_H
#define OPTIONS_H

#include "harness/check/models.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/run/test.h"

/* Larger values are refused. */
#define NODES_MAX       1000
#define CONCURRENCY_MAX 10000
#define SECONDS_MAX     1000000000
#define LATENCY_MS_MAX  1000000000
#define TEST_COUNT_MAX  1000000
#define JOBS_MAX        1024 /* seeds that a sweep runs at a time */

/* Limits of a search. */
#define EXPLORE_OPS_MAX    1000
#define EXPLORE_DEPTH_MAX  1000     /* choices in one path */
#define EXPLORE_STATES_MAX 50000000 /* each takes 32 bytes */

enum command { COMMAND_TEST, COMMAND_SIM, COMMAND_CHECK };

/* The limits of `eddy sim --explore`. */
struct explore_limits {
	bool wanted;                        /* --explore was given */
	int64_t ops, depth, states;         /* operations; choices in one path; states in all */
	int64_t timers;                     /* how often time may pass in one path */
	int64_t drops, duplicates, crashes; /* faults in one path */
};

/* How `eddy check` answers. */
enum check_answer {
	ANSWER_USUAL, /* in words on a terminal, as EDN elsewhere, and a line each for several histories */
	ANSWER_WORDS,
	ANSWER_LINE, /* the file's name, a tab, and true, false or unknown */
	ANSWER_EDN,
	ANSWER_JSON,
};

struct options {
	enum command command;
	struct test_options test;
	char **typed;              /* all words of the command line; NULL-terminated */
	const char *const *given;  /* the flags that define a run, as they were typed; NULL-terminated */
	const char *node;          /* the value of --node, even if its nodes need processes; or NULL */
	const char *in_c;          /* the word for c_program.h, if the program may be the user's own in C; or NULL */
	const char *source;        /* the C file of --node, if it has yet to be compiled (node_source.h) */
	const char *bin_source;    /* --bin as it was typed, if test.cluster.node.bin was built from it; or NULL */
	bool race_detector;        /* it is built with one */
	const char *junit;         /* the file for a report in JUnit's XML; NULL: none */
	double workload_limit_s;   /* for each answer of a workload outside the tree */
	const char **default_date; /* the date among `given`, if eddy has chosen it; otherwise NULL */
	bool seed_given, strict_given;
	int64_t test_count; /* run the test this many times, or until it is not valid */

	/* Runs over many seeds. */
	bool sweep; /* --seeds was given: run all seeds from the test's ... */
	uint64_t last_seed;
	bool swarm;                      /* each seed also draws the options that were not given (swarm.h) */
	int64_t least_nodes, most_nodes; /* the range of its --node-count; 0: there is none */
	int time_scale;       /* a swarm stretches its times by this factor (time_scale.h); 0: it was not measured */
	double time_budget_s; /* for all runs of the command, in real time (budget.h); 0: no limit */
	const char *summary;  /* a sweep's figures go into this file, as JSON; NULL: nowhere */
	const char *part;     /* the result of each seed goes into this file (sweep_journal.h); NULL: nowhere */
	bool part_is_cached;  /* eddy has chosen that file */
	int64_t jobs;         /* seeds that run at a time; 0: one for each processor */
	int64_t failures;     /* a sweep stops after this many failing seeds */
	struct explore_limits explore;

	/* Minimising runs that are not valid. */
	bool minimise, minimise_given; /* --minimise; if it was given as false, nothing is minimised */
	double minimise_s;             /* the budget (struct shrink_limits); 0: no cause is looked for unasked */
	bool minimise_s_given, minimise_by_clock;
	const char *scenario; /* the file for the minimised run; NULL: one named after the run */

	const char *record; /* the file that gets the whole run as a scenario; NULL: none */
	const char *replay; /* the file of a scenario to run, which has all other options */
	char **beside;      /* all words of the command line but those that name a scenario, NULL-terminated */

	/* For `eddy check`. */
	const char *const *histories;    /* the files to judge, NULL-terminated; "-" is standard input */
	const struct check_model *model; /* what to judge them as; NULL: test.workload, or what their operations say */
	enum check_answer answer;
	int64_t memory_mib; /* that each of them may take */

	struct arena arena; /* for all that parsing allocates */
};

enum parse { PARSE_OK, PARSE_HELP, PARSE_BAD };

/*
 * Parses the words after "eddy test|sim|check". `text` gets one line on PARSE_BAD, and the help on PARSE_HELP. Strings
 * are borrowed from argv. Words that are no flags name what is tested (short_form.h), or else are arguments of the
 * node, as is everything after "--". Call options_free() in any case.
 */
enum parse options_parse(struct options *, enum command, int argc, char *argv[], struct buffer *text);
/* The same for words from a run's folder. It refuses a workload outside the tree, since loading one starts a program.
 */
enum parse options_parse_stored(struct options *, enum command, int argc, char *argv[], struct buffer *text);
void options_free(struct options *);

/*
 * Makes the program runnable, however it was named, and makes its checked build. For --node, another eddy may take over
 * the command (node_source_simulate()). Returns an exit status, as bin_source_build() does. One call is enough for a
 * command: all options that this process or its children parse later get the same program. It also checks the folder
 * of --node-files.
 */
int options_build(struct options *);
/* Returns --bin as the user has typed it, which is how commands and scenarios name the program. */
const char *options_bin(const struct options *);

/* Reads the value of --seeds. Returns false if it is neither N nor FIRST..LAST, or if it has no seed. */
bool options_read_seeds(const char *text, uint64_t *first, uint64_t *last);

/* Prints a warning on stderr for each flag among these words that has no effect. They end with NULL, or are NULL. */
void options_warn_of_unused(const struct options *, char *const *words);

/* Returns whether --minimise=false, or a budget of 0 without --minimise, has turned minimising off. */
bool options_forbid_minimising(const struct options *);
/* Returns whether the nodes are the user's own program, from --bin or a C file, and not one that comes with eddy. */
bool options_has_own_program(const struct options *);

/*
 * Appends the command that repeats the same simulation with this seed, quoted for a shell. options_replay() leaves out
 * the name of this program, and always writes the long form.
 */
void options_command(const struct options *, uint64_t seed, struct buffer *);
void options_replay(const struct options *, uint64_t seed, struct buffer *);
/* Appends a text that is the same for all command lines that give the same runs for the same seeds and date. */
void options_identity(const struct options *, struct buffer *);
/* Appends the beginning of a command that replays a scenario. `extra` has the words that will follow, or is NULL. */
void options_scenario_command(const char *path, char *const *extra, struct buffer *);

/* Appends the test as it was typed, as a swarm of simulations. It must be no scenario. */
void options_swarm_command(const struct options *, struct buffer *);
/* The same with its seed, and judged in eddy's way. That run fails only on this `kind` of finding, unless it is NULL.
 */
void options_strict_command(const struct options *, const char *kind, struct buffer *);

/* Does the work of test_repeat(). The test takes the place of the options' own, so it may be a changed copy. */
bool options_repeat(const struct options *, const struct test_options *, enum repeat_form, struct buffer *command);

#endif
