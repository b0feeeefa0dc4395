/*
 * A stored run keeps what its history cannot show, so that it can be judged again as it was: its command, the terms of
 * judge_history(), and all facts that were added after that. The checkers' maps are in results.edn.
 */
#ifndef STORED_FACTS_H
#define STORED_FACTS_H

#include "harness/run/judge/judge.h"

#define STORED_FACTS_FILE "facts.edn"

struct stored_facts {
	const char *command;      /* of the run; NULL: it had none */
	struct judge_terms terms; /* only what no flag of `eddy check` says */
	int64_t operations;       /* how many lines of the history judge_history() has seen; -1: it was not called */
	struct facts facts;       /* without parts */
};

/* Returns the map for that file, in the arena. */
const struct value *stored_facts_of(struct arena *, const struct run *, const struct test_options *);
/*
 * Reads that file of a folder, and changes only those members that it has. Returns false if it is missing or damaged,
 * or has a kind of fact that this release does not know.
 */
bool stored_facts_read(struct stored_facts *, struct arena *, const char *folder);

#endif
