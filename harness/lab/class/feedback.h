/* The folder with a student's results is sent to that student. So it must stand alone, and tell nothing of this
 * machine. */
#ifndef FEEDBACK_H
#define FEEDBACK_H

#include "harness/lab/student/submission.h"

/*
 * Adds what the graded files lack to be a folder in which `eddy lab` works, except for a teacher's own lab. It removes
 * the editor's flags, which name the machine that has handed out the lab.
 */
void feedback_complete_submission(const struct submission *, const char *folder);
/* Does that, removes the grader's working files, and takes this machine's paths out of the rest. */
void feedback_finish(const struct submission *, const char *folder);

#endif
