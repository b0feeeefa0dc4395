/* Prepares a stored simulation for another replay, in which `eddy why` learns what the store lacks. */
#ifndef WHY_REPLAY_H
#define WHY_REPLAY_H

#include "harness/report/stored_run.h"
#include "harness/scenario/scenario.h"

/*
 * Reads the test of a run into a zeroed scenario, which the caller frees, and builds its program. This changes to the
 * test's directory. Returns false if the program cannot run, or if this user did not make the run: a folder from
 * elsewhere may name any command.
 *
 * A node that is linked in may need another eddy. That takes over the command, with these further arguments up to NULL.
 * So print nothing before.
 */
bool why_replay_prepare(
    struct scenario *, const struct stored_run *, const char *directory, const char *const *arguments);

#endif
