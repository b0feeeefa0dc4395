/*
 * `eddy cases --build COMMAND` runs cases while the build is still going on. This eddy runs the cases of the nodes that
 * it has in it. The other cases wait for the command, and run under the eddy that it leaves in the folder of the nodes.
 */
#ifndef CASE_BUILD_H
#define CASE_BUILD_H

#include "case_run.h"

/*
 * Adds a job for the command, and returns it. All jobs in the pool must be runs of cases, and it must have room for one
 * more. The job is in the arena, and its output goes to a file in `directory`.
 */
struct job *case_build_add(struct pool *, const char *command, const char *directory, struct arena *);

/*
 * Call it when that job has ended. It prints the job's output to stderr, and switches to the new eddy. The exit status
 * does not matter: a node that did not build fails its own cases, and no others.
 */
void case_build_ended(struct pool *, const struct job *build, struct case_run_options *, struct arena *);

#endif
