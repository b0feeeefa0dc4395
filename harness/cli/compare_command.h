/* `eddy compare`: the results that Maelstrom has stored for a run, beside eddy's for the same history. */
#ifndef COMPARE_COMMAND_H
#define COMPARE_COMMAND_H

/* argv[0] is "compare". Returns the exit status. */
int compare_main(int argc, char *argv[]);

#endif
