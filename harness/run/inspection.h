/*
 * The inspection: reads after the end of a test, for workloads whose checker cannot see whether writes ever reach the
 * other nodes. All faults end, and each node is asked for what it has not shown yet. A read that misses something is
 * repeated until the nodes have had ample time to recover, so the inspection of correct nodes is short.
 *
 * With --strict these reads are part of the history, and a miss makes the run invalid. Otherwise they are off the
 * record: they change no history, log of messages, figure or hash, and a miss is a warning.
 */
#ifndef INSPECTION_H
#define INSPECTION_H

#include "run.h"

struct generator;

/* The last reads of the nodes that still missed something when their time was up, at most one for each node. */
struct misses {
	struct op *reads; /* completions */
	size_t count;
	int64_t waited_ns;  /* the time that the nodes had, without any fault */
	const char *evader; /* a node whose last read has failed instead, or NULL */
};

/* The workload's part. */
struct inspector {
	/* Returns whether the workload's checker is blind to missing writes under these options. */
	bool (*is_needed)(const struct check_options *);
	const char *f; /* of the reads */
	/* Returns the values of the reads that a node is to do, as a vector in the arena. */
	const struct value *(*reads)(struct arena *, const struct history *, const char *node);
	/* Returns whether a read that succeeded has missed a write. */
	bool (*misses)(const struct op *);
	/* Returns the workload's result for a run with misses, in the arena of its history. */
	const struct value *(*judge)(struct run *, const struct test_options *, const struct misses *);
};

/* Returns whether a test ends with an inspection, unless its faults rule that out. */
bool inspection_is_wanted(const struct test_options *);

/*
 * Begins the inspection, once the generator is done. It calls its `done` again at the end. The reads go to `history`,
 * which may be another one than the run's. `misses` is filled in as they complete, and points into that history's
 * arena. Returns false, and does nothing, if there is nothing to read, or if a fault may have destroyed a write.
 */
bool inspection_begin(struct generator *, struct history *, struct misses *);

#endif
