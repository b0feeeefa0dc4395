/*
 * Begins the commands of eddy that it offers the user. A variable such as CFLAGS decides which program a source
 * becomes, so a command without it would test another program.
 */
#ifndef OWN_COMMAND_H
#define OWN_COMMAND_H

#include "buffer.h"

/*
 * Notes the environment variables that a build has used. The list ends with NULL, and empty variables are left out.
 * Any eddy that this process starts or becomes knows them, too.
 */
void own_command_needs(const char *const *variables);
/* Appends those variables with their values, and then eddy's name as the user has typed it. */
void own_command_begin(struct buffer *line);

#endif
