/*
 * Makes the checked build of a program while its plain build is going on, and keeps it until the command asks for it.
 * If that attempt fails it says nothing, and the command makes the checked build in the usual way.
 */
#ifndef CHECKED_AHEAD_H
#define CHECKED_AHEAD_H

#include "c_program.h"

/* Starts it during a build (tool_begin()), unless it is kept already. If that build ends first, it is dropped. */
void checked_ahead_start(struct c_program *);
/* Waits for the one that was started, if any. */
void checked_ahead_await(const struct c_program *);
/* If the checked build of this word is kept, this writes it to the file `output`, and returns true. */
bool checked_ahead_take(const char *word, const char *output);

/* Call the first before another eddy replaces this process with the same command, and the second when eddy starts. */
void checked_ahead_pass_on(void);
void checked_ahead_receive(void);

#endif
