/* Words the commands that go on from a stored run, for SCREEN_NEXT. The results are in the arena. */
#ifndef NEXT_COMMAND_H
#define NEXT_COMMAND_H

#include "harness/value/arena.h"

/* Returns the folder that a link such as store/latest leads to, since the next run moves that. Other paths stay. */
const char *next_command_folder(struct arena *, const char *run);
/* Returns "eddy COMMAND RUN (PURPOSE)", quoted for a shell. The purpose may be NULL. */
const char *next_command(struct arena *, const char *command, const char *run, const char *purpose);
/* The same for `eddy sim RUN`. It names the program, so that the user knows what would be started. */
const char *next_command_simulate(struct arena *, const char *run, const char *program);

#endif
