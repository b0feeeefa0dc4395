/* The part of `eddy why` that tells where the messages and the time of a run go. */
#ifndef WHY_COSTS_H
#define WHY_COSTS_H

#include "harness/report/stored_run.h"
#include "harness/screen/screen.h"

/*
 * Adds the costs of a run to a screen, from the transcript of its explanation. If the run lies where eddy has simulated
 * it, it is replayed for its source lines. That changes the current directory, and another eddy may take over the
 * command.
 */
void why_add_costs(struct screen *, struct explanation *, const struct stored_run *, const char *directory);
/* Writes the run as traces into a file, and returns an exit status. */
int why_export(const struct stored_run *, const char *directory, const char *path);

#endif
