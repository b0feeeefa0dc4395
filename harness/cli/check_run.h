/* `eddy check RUN` judges a stored run by the flags that it had. */
#ifndef CHECK_RUN_H
#define CHECK_RUN_H

#include "harness/maelstrom/maelstrom_run.h"

/* A history, and what the folder of its run says about it. */
struct check_run {
	struct history *history;
	struct maelstrom_run *maelstrom; /* it owns the history; NULL: the path is no folder of Maelstrom */
	const struct value *stored;      /* the results in the run's folder; NULL: there are none */
	bool is_of_maelstrom;            /* the folder is, even if the path is only a file in it */

	struct options options; /* the user's, with the run's flags where the user gave none */
	const char *folder;     /* NULL: the path is no part of a run */
	bool is_whole;          /* the user has named the folder, not a file in it */
	const char *flags;      /* those that were taken, as on a command line; NULL: none */
	const char *workload;   /* as the run's command names it; NULL: it does not */
	bool is_as_maelstrom;   /* that command has --as-maelstrom */
	const char *verdict;    /* the run's own, as verdict_name() has it; NULL: the folder does not say */
	const char *failure;    /* what was wrong with it; NULL: nothing, or the folder does not say */
	const char *warning;    /* why flags were not taken; NULL: nothing is to say */
	struct arena arena;     /* for all of this */
};

/*
 * Reads the history at a path, and finds its run by test.json, facts.edn or jepsen.log. The run's flags are taken if
 * the path is its folder or a log of Maelstrom, or if it is one of its histories and the user has given no flags.
 * Otherwise the options are just the user's, which are borrowed in any case. No program of the folder is run.
 *
 * Returns false, with one line in `error`, if there is no history. Call check_run_free() in either case.
 */
bool check_run_read(struct check_run *, const char *path, const struct options *user, struct buffer *error);
void check_run_free(struct check_run *);
/* Returns whether it is a folder of Maelstrom, and the user has not asked to read its history as something else. */
bool check_run_is_judged_whole(const struct check_run *);
/* Returns whether the path is the folder of any other run, and the user asks for nothing but that run's own verdict. */
bool check_run_is_as_it_ran(const struct check_run *, const struct options *user);
/* Returns whether eddy itself has stored a run in this folder. */
bool check_run_is_own(const char *folder);

/* Whether the user has given the flag of this name, in any of its spellings. */
bool check_has_flag(const struct options *user, const char *name);
/* Whether the user has given any flag but those for the form of the answer. */
bool check_has_flags(const struct options *user);

#endif
