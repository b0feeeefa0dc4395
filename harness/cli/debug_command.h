/* `eddy debug`: opens a debugger at a row of a stored run. */
#ifndef DEBUG_COMMAND_H
#define DEBUG_COMMAND_H

/* Takes the words from "debug" on. Returns an exit status: 0 after a debugger, 1 if the replay does not get there. */
int debug_main(int argc, char *argv[]);

#endif
