/* Judges a folder that eddy has stored as its run was judged. */
#ifndef CHECK_STORED_H
#define CHECK_STORED_H

#include "check_judge.h"
#include "check_run.h"

/*
 * Checks the history again on the run's own terms, and adds the facts that the run has kept (stored_facts.h). Returns
 * false if the folder lacks these, or if the user's flags ask for something else.
 */
bool check_stored(struct judgement *, const struct check_run *, const struct options *user);

#endif
