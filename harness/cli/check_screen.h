/* What `eddy check` shows on a terminal: the summary of a pass, or a failure as `eddy why` explains it. */
#ifndef CHECK_SCREEN_H
#define CHECK_SCREEN_H

#include "check_judge.h"
#include "check_run.h"

/* Prints the answer for the history at this path. */
void check_screen(const char *path, const struct judgement *, const struct check_run *);

#endif
