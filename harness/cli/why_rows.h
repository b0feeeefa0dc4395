/* Completes the rows that `eddy why` makes of a stored run, beyond those of its stored screen. */
#ifndef WHY_ROWS_H
#define WHY_ROWS_H

#include "harness/explain/explanation.h"
#include "harness/report/stored_run.h"

/* Returns whether the folder has a run of a scenario, such as a shrunk one, whose screen has left out rows. */
bool why_rows_are_left_out(const char *directory);
/* Gives an empty finding the marked rows of the folder's explanation. The results lack those of a crash or a claim. */
void why_rows_mark(struct explanation *, const char *directory);
/*
 * Returns the map of source.json for a finished explanation. If the stored one is from a replay that has not watched
 * all rows, it repeats the run for them, as why_replay.h says, and returns the stored one only if that fails.
 */
const struct value *why_rows_watch(
    struct explanation *, const struct stored_run *, const char *directory, const char *const *arguments);
/* Begins the explanation, and returns such a map for a row that the screen has left out. NULL: there is none. */
const struct value *why_rows_watch_one(
    struct explanation *, const struct stored_run *, const char *directory, size_t row);

#endif
