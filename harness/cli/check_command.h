/* `eddy check`: judges histories that are there already. */
#ifndef CHECK_COMMAND_H
#define CHECK_COMMAND_H

#include "harness/options/options.h"

/*
 * Judges all histories that the options name, and prints the answers. Returns the exit status: that of the worst
 * verdict, or EXIT_ARGUMENTS if a file cannot be read.
 */
int check_command(const struct options *);
/* The same for one history, without a child process. It limits the memory of this process, and a crash ends it. */
int check_file(const struct options *, const char *path);

#endif
