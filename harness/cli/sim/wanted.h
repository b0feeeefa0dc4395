/* Runs what a command line of `eddy test` or `eddy sim` asks for. */
#ifndef WANTED_H
#define WANTED_H

#include "harness/options/options.h"
#include "harness/report/record.h"
#include "harness/screen/screen.h"

/*
 * Each of these prints its results, and returns an exit status. Except in a sweep, the record of the last run replaces
 * `record`, unless that is NULL (see present_run()).
 */

/* Does a search, a sweep, or single runs until one is not valid. */
int run_wanted(const struct options *, struct record *record);
/* Does one run. In real time it gets a random seed unless one was given. */
int run_single(const struct options *, struct record *record);
/* Does `eddy sim --explore`, and shrinks a path that is not valid. */
int run_explore(const struct options *, struct record *record);
/* Does `eddy sim --replay FILE`, with the flags beside it. */
int run_scenario(const char *path, char *const *extra, struct record *record);

/*
 * Returns whether the workload refuses such a test, and prints the reason to stderr. A single run would crash for that
 * reason, as in Maelstrom; a sweep or search does not start.
 */
bool run_refused(const struct options *);
/* Returns whether the program of --bin exists and can be simulated here. If not, it prints the reason to stderr. */
bool run_can_simulate(const struct node_options *);

/* Runs the first seed twice, in child processes. If the runs differ, it prints the first difference on stderr. */
void twice_warn(const struct options *);

#endif
