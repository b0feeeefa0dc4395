/* `eddy check`: judges histories that are there already. */
#ifndef CHECK_COMMAND_H
#define CHECK_COMMAND_H

#include "check_judge.h"
#include "check_run.h"

/*
 * Judges all histories that the options name, and prints the answers. Returns the exit status: that of the worst
 * verdict, or EXIT_ARGUMENTS if a file cannot be read.
 */
int check_command(const struct options *);

typedef void check_judged_fn(void *arg, const char *path, const struct judgement *, const struct check_run *);

/*
 * The same for one history, without a child process. It limits the memory of this process, and a crash ends it. If the
 * file can be read, it lends the judgement to `judged` after the answer.
 */
int check_file(const struct options *, const char *path, check_judged_fn *judged, void *arg);

#endif
