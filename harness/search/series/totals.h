/*
 * The one judge of series. It takes the records of seeds in their order, and gives the verdict, the summary and JUnit's
 * report. It runs nothing, and does not know whether a record comes from a worker or from a file.
 */
#ifndef TOTALS_H
#define TOTALS_H

#include "harness/report/junit.h"
#include "harness/report/record.h"

/* What is swept, as far as the reports name it. All texts are borrowed. */
struct sweep_subject {
	const char *program, *workload;
	const char *before_seed, *after_seed; /* the command that repeats a seed */
	const char *kinds[TRIED_KINDS_MAX];   /* the names of tried.kinds, NULL-terminated */
	unsigned faults;                      /* the kinds (FAULT_BIT) that the user has named */
};

/* The seeds that have something in common. */
struct seed_count {
	uint64_t count, first;
};

struct totals {
	/* The caller sets these, and zeroes the rest. */
	const struct sweep_subject *subject; /* NULL: the series is only counted */
	uint64_t first_seed, failures_max;
	bool unknown_fails; /* an unknown seed counts towards failures_max */
	uint64_t
	    outgrown_messages_max; /* the series ends once the runs with too many messages have so many; 0: never */

	/* And these when it learns them. */
	int signal;           /* the signal that interrupted the sweep; 0: none */
	uint64_t missing;     /* seeds that should have a record, and have none */
	struct buffer screen; /* from further runs of totals_shown_seed(); it may stay empty */

	uint64_t taken, runs;    /* all records, and those that were not cut short */
	uint64_t messages, most; /* messages delivered in all runs, and the most in one run */
	struct tried tried;
	struct seed_count late, silent, warned;  /* valid, but as in struct record */
	struct ranked_list warnings;             /* of valid runs: the first of each kind, in the order of the seeds */
	struct seed_count warned_of[RANKED_MAX]; /* for each of these */
	struct seed_count cut;                   /* by a budget: neither valid nor failures */
	const char *cut_reason;                  /* of the first one */
	struct seed_count outgrown;              /* of them, by the limit on messages, which may hide a bug */
	uint64_t outgrown_messages;
	uint64_t unchecked;          /* as in struct record */
	struct seed_count failed;    /* `first` is the seed of the next member */
	struct seed_count unknown;   /* of these, the ones whose verdict is unknown */
	uint64_t stopped;            /* of these, the ones in which eddy had to stop a node */
	struct record first_failure; /* a run with the verdict unknown is only kept until another one fails */
	struct junit later_failures;
	bool workload_failed;  /* in the last seed; further ones would tell nothing of the node */
	const char *reason;    /* for that */
	struct buffer in_vain; /* what succeeded in no seed, and the command that shows it */
	const char *untested;  /* the named faults that began in no seed, as --nemesis lists them; NULL: none */
	int status;            /* the verdict so far, as an exit status */
	struct arena arena;
};

/* Returns the number of seeds that are invalid or have crashed. */
uint64_t totals_failures(const struct totals *);
/* Returns whether further seeds no longer count. */
bool totals_are_final(const struct totals *);
/* Adds the record of the next seed, and leaves it empty. */
void totals_add(struct totals *, struct record *);
/* Returns whether all seeds together prove that a kind of operation never works, although no single seed fails. */
bool totals_fail_together(const struct totals *);
/*
 * Applies the rules that hold for all seeds together, and prints the warnings. One short run may have no success of
 * some kind. All of them together must, or nothing was put to the test. The same holds for a named fault.
 */
void totals_judge(struct totals *, FILE *warnings);
/* Returns a line for each kind of warning. Each says how many runs had it, and may name the first seed. */
const char *totals_warnings(struct totals *, bool names_seed);
/* Returns the seed that shows best why a sweep has not passed. */
uint64_t totals_shown_seed(const struct totals *);

/* Prints the line with the command for a failing seed. It may not have been added yet. */
void totals_print_failing(const struct totals *, uint64_t seed);
/* Prints the last line. `speed` stands before the verdict, and may be empty. */
void totals_print(const struct totals *, const char *speed);

/* Call it first: removes the summary of an earlier sweep. The path may be NULL. */
void totals_remove_summary(const char *path);
/* Writes the files of --summary and --junit, unless their paths are NULL. Returns the exit status of the sweep. */
int totals_save(struct totals *, const char *summary, const char *junit);
void totals_free(struct totals *);

#endif
