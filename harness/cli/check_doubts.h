/*
 * A file can leave open how it is meant: in which order, with which keys. Then it is judged in each way. If the
 * verdicts agree, the question does not matter. If they differ, the verdict is unknown, and the reason names the flags
 * that settle it.
 */
#ifndef CHECK_DOUBTS_H
#define CHECK_DOUBTS_H

#include "check_judge.h"

/*
 * Judges a history as it was loaded. What the verdict does not tell is added to the workload's :eddy/warning, and the
 * fields that no checker has read to its :eddy/unused.
 */
struct judgement check_with_doubts(struct arena *, const struct history *, const struct options *);

#endif
