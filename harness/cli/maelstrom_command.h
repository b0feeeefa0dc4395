/* Maelstrom's commands `demo`, `analyze` and `doc`. eddy has the last one only under the name `maelstrom`. */
#ifndef MAELSTROM_COMMAND_H
#define MAELSTROM_COMMAND_H

/* Runs a command line as eddy does, and returns the exit status. argv[0] is the program. */
typedef int eddy_main_fn(int argc, char *argv[]);

/* Runs a command line, with the same conventions. `eddy` does the tests, the checks, and all other commands. */
int maelstrom_main(int argc, char *argv[], eddy_main_fn *eddy);
/* Returns whether eddy has this command of maelstrom_main() under its own name, too. */
bool maelstrom_shares_command(const char *name);

#endif
