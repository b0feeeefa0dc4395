/*
 * Finds the rows that only repeat an earlier one: the same sender, receivers and outcome, and the same bodies but for
 * fields that keep changing, such as a sequence number.
 */
#ifndef FOLD_H
#define FOLD_H

#include "finding.h"
#include "transcript.h"

struct fold {
	size_t repeats; /* the last row that this one repeats; 0: none */
	/*
	 * Something new has happened at its sender or a receiver since then. It may matter this time: the same write
	 * that was harmless before may now replace another one.
	 */
	bool follows_news;
	bool has_subject; /* of the finding */
	uint64_t kind;    /* a hash of its types and its outcome, without nodes and values */
};

/*
 * Returns an array by the numbers of the rows, in the arena. While the finding's failure lasts, only faults count
 * as news. So a stall folds into the cycle that repeats in it.
 */
struct fold *fold_rows(struct arena *, const struct transcript *, const struct finding *);

#endif
