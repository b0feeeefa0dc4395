/* eddy under the name `maelstrom`: it then has Maelstrom's commands `demo`, `analyze` and `doc` beside its own. */
#ifndef MAELSTROM_COMMAND_H
#define MAELSTROM_COMMAND_H

/* Runs a command line as eddy does, and returns the exit status. argv[0] is the program. */
typedef int eddy_main_fn(int argc, char *argv[]);

/* Runs a command line, with the same conventions. `eddy` does the tests, the checks, and all other commands. */
int maelstrom_main(int argc, char *argv[], eddy_main_fn *eddy);

#endif
