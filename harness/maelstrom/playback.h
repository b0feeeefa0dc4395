/*
 * Joins Maelstrom's history to its journal. Neither names the other, and each has a clock of its own.
 *
 * The workload's own client does each operation again, and gets the answers that the journal has. A thread of the
 * journal belongs to the worker whose operations make the same requests. So no code here knows a protocol, and the
 * client checks every answer as it does in one of eddy's runs. If the journal lacks an answer, the operation's
 * exception may still have it.
 */
#ifndef PLAYBACK_H
#define PLAYBACK_H

#include "harness/run/run.h"
#include "survey.h"

struct playback_outcome {
	int64_t origin;           /* time 0 of the history, on the clock of the journal */
	const struct op *missing; /* the first invocation whose messages the journal lacks; NULL: there is none */
	const struct op *misfit;  /* the first one that does not fit its messages; NULL: there is none */
};

/*
 * Gives the run's operations their node, their client (or -1) and their notes, and adds to its protocol violations.
 * From the first operation that cannot be repeated on, none has notes: a rule must not miss what that one has sent.
 */
struct playback_outcome playback_run(struct run *, const struct test_options *, const struct survey *);

#endif
