/* `eddy sim RUN`: simulates the program and the flags of a stored real run, until a seed fails in the same way. */
#ifndef SIM_OF_RUN_H
#define SIM_OF_RUN_H

/*
 * argv[0] is "sim". If the first word that is no flag names a run, this looks for such a seed, and gives the command
 * line for it to `sim`. Any other line goes there unchanged. Returns the exit status.
 */
int sim_of_run_main(int argc, char *argv[], int (*sim)(int argc, char *argv[]));

#endif
