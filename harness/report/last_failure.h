/*
 * Remembers which stored failure eddy has last shown in the current directory. So `eddy why`, `debug`, `play` and
 * `serve` need no argument, and a screen needs no paths.
 */
#ifndef LAST_FAILURE_H
#define LAST_FAILURE_H

#include "harness/screen/screen.h"

/* The path of the link that remembers it, in place of one in eddy's cache. A container loses its cache. */
#define LAST_FAILURE_VARIABLE "EDDY_LAST_FAILURE"

/* Remembers the folder of a run. NULL: the failure was not stored. Returns whether it can be found again. */
bool last_failure_note(const char *folder);
/* Returns the absolute path of that folder, or NULL if there is none, or it is gone. */
const char *last_failure_find(struct arena *);
/* Returns whether a failure that was not stored has been shown here since this run was. */
bool last_failure_is_after(const char *run);
/* Adds the commands that go on from the run that was remembered. */
void last_failure_add_next(struct screen *);
/* Remembers a run. If that works, it calls screen_shorten(), and names those commands in place of the paths. */
void last_failure_shorten(struct screen *, const char *folder);

#endif
