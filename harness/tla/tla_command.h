/* `eddy tla`: exports a stored run as a trace for TLC, and validates runs against a specification in TLA+. */
#ifndef TLA_COMMAND_H
#define TLA_COMMAND_H

/* Runs the command, whose name is argv[0]. Returns the exit status. */
int tla_main(int argc, char *argv[]);

#endif
