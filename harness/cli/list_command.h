/* `eddy list`: the workloads, and what the nodes say about themselves (node_about.h). */
#ifndef LIST_COMMAND_H
#define LIST_COMMAND_H

/* Runs the command, whose name is argv[0]. Returns the exit status. */
int list_main(int argc, char *argv[]);

#endif
