/*
 * Measures when the machine has kept a run in real time waiting: a timer of eddy's own then fires late. The time that
 * eddy itself computes does not count. A stall changes no verdict. It is a fact beside a finding on progress.
 */
#ifndef MACHINE_STALLS_H
#define MACHINE_STALLS_H

#include "harness/network/loop.h"
#include "harness/value/value.h"

#define MACHINE_STALLS_FILE "stalls.json" /* in the folder of a run, only if the machine has stalled */

#define MACHINE_STALL_MS  100 /* a timer that is this late has met a stall */
#define MACHINE_STALLS_MS 250 /* stalls that add up to less than this are ignored */

/* All zero if the machine has not stalled. */
struct machine_stalls {
	int64_t count, total_ms, longest_ms;
	bool only_progress; /* the run has shown no wrong answer and no crash */
};

struct stall_meter {
	struct loop *loop;
	uint64_t timer;
	int64_t due_ns;
	int64_t used_ns; /* eddy's processor time when the timer was set */
	struct machine_stalls found;
};

/* Begins to measure, on a loop with the wall clock. Do not move the meter until its end. */
void machine_stalls_begin(struct stall_meter *, struct loop *);
/* Ends that, and returns the stalls. The caller sets `only_progress`. */
struct machine_stalls machine_stalls_end(struct stall_meter *);

/* Returns a sentence that may stand beside a finding, or NULL if there are no stalls. */
const char *machine_stalls_words(struct arena *, struct machine_stalls);
/* Returns what MACHINE_STALLS_FILE has, or NULL if there are no stalls. */
const struct value *machine_stalls_value(struct arena *, struct machine_stalls);
/* Reads that file in the folder of a run. A file that is missing or damaged has no stalls. */
struct machine_stalls machine_stalls_read(const char *folder);

#endif
