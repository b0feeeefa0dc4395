/* What eddy says to a command that it does not have. */
#ifndef UNKNOWN_COMMAND_H
#define UNKNOWN_COMMAND_H

/*
 * Says on stderr that the first of these words is no command. They end with NULL. If it can tell what was meant, it
 * also says what to type, and returns true.
 */
bool unknown_command_advise(char *const words[]);

#endif
