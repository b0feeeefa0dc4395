/*
 * A node that is linked into eddy can overwrite eddy's memory, in a part of a long run that no checked build has seen.
 * If eddy then crashes, the command starts again, and checks all of the run first.
 */
#ifndef SECOND_START_H
#define SECOND_START_H

#include <stdbool.h>

/* From now on a crash of this process, but not of its children, starts the command again. */
void second_start_prepare(void);
/* Returns whether that has happened. */
bool second_start_has_begun(void);

#endif
