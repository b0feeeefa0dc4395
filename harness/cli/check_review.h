/* Holds a verdict against the user's flags, and against the run that the history is of. */
#ifndef CHECK_REVIEW_H
#define CHECK_REVIEW_H

#include "check_judge.h"
#include "check_run.h"

/*
 * Warns of each flag that had no effect, and of a verdict that is not the run's own. For the folder of a run that has
 * not lent its facts (check_stored.h), it adds the failures that only its results show. Then it writes the results.
 */
void check_review(struct arena *, struct judgement *, const struct options *user, const struct check_run *);

#endif
