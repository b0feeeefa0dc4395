/*
 * --fail-on no-reply: a single request without a reply fails the run (harness/explain/unanswered.h). Jepsen's checkers
 * only object to many of them, so eddy sets this flag to shrink such a run.
 */
#ifndef NO_REPLY_H
#define NO_REPLY_H

#include "harness/run/run.h"

/* The kinds of error in a signature. Behind a colon follows the kind of operation. */
#define NO_REPLY_SIGNATURE           "workload:" RANKS_NO_REPLY
#define NO_REPLY_FORGOTTEN_SIGNATURE "workload:" RANKS_NO_REPLY "-from-handler"

/* Returns the workload's result of a run that has been judged. If the options ask for it, that has this failure. */
const struct value *no_reply_judge(struct run *, const struct check_options *);
/* Returns the words of the signature of a run that has failed in this way, as strings. Any other run gets nil. */
const struct value *no_reply_signature(const struct run *);
/* Returns whether a signature is that of such a run. */
bool no_reply_is_signature(const char *failure);

#endif
