/* The command line of `eddy cases`: which cases run, under which harness, and where the programs are. */
#ifndef CASES_OPTIONS_H
#define CASES_OPTIONS_H

#include "case_run.h"

enum harness { HARNESS_TEST, HARNESS_SIM, HARNESS_MAELSTROM, HARNESS_COMPARE };

struct cases_options {
	enum harness harness;
	const char *workloads_dir;
	const char *workload, *node; /* run only these cases; NULL: all */
	const char *store;           /* the directory for results; NULL: keep them only after a failure */
	const char *junit;           /* the file for a report in JUnit's XML; NULL: none */
	bool list, no_broken, brief, prunes;
	int capacity;     /* how much runs at a time, in the weights of case_run.h */
	bool counts_runs; /* every run has the weight 1 */
	double sweep_s;   /* the time for further seeds, in seconds, which all sweeps share */
	char **flags;     /* run a single case with these flags; NULL: the table's cases */
	struct case_run_options run;
};

/* Prints an error to stderr, and exits with EXIT_ARGUMENTS. */
void cases_bad(const char *fmt, ...) __attribute__((noreturn, format(printf, 1, 2)));

/* Parses the command line, whose strings it borrows. Exits after an error, and after --help. */
void cases_parse(struct cases_options *, int argc, char *argv[]);
/* Fills in the paths of the programs that the command line does not give. They are in the arena. */
void cases_find_binaries(struct cases_options *, struct arena *);

#endif
