/*
 * Cross-node invariants, checked while a simulated cluster runs. A node states a fact with
 * node_claim(), such as "the leader of term 7 is 2". The first node to state it fixes its value,
 * and every other node must state the same one. A fact is named by a constant text and two numbers;
 * its value is a number other than 0.
 */
#ifndef INVARIANTS_H
#define INVARIANTS_H

#include <stddef.h>
#include <stdint.h>

#include "buffer.h"

#define INVARIANTS_MAX 262144 /* facts kept; see invariants_agree() */
/* Whoever finds a contradiction, a node or eddy, prints this before the fact's name and aborts. */
#define INVARIANT_BROKEN "invariant broken: "

/* Zero-initialise before use. */
struct invariants {
	struct invariant *facts; /* in the order in which they were stated */
	size_t count, capacity;
	uint32_t *chains; /* `capacity` of them: the number of the newest fact with that hash, from 1 */
	bool off;         /* nothing is checked any more */
};

/*
 * States a fact and returns its agreed value, which is `value` unless somebody else fixed it first.
 * With `value` 0 it only asks, and returns 0 if nobody has stated the fact yet. `what` is borrowed
 * and must outlive the invariants. Once INVARIANTS_MAX facts are kept, all are forgotten and
 * collecting starts again: then less is checked, but nothing is reported wrongly. After
 * invariants_off() it returns `value`.
 */
uint64_t invariants_agree(struct invariants *, const char *what, int64_t a, int64_t b, uint64_t value);
/*
 * The same for a node that has not yet stored what the fact rests on, and may still lose it in a
 * crash. The fact goes into the node's `own` set, where other nodes do not see it. After storing,
 * invariants_commit() publishes the set; after a crash, invariants_free() discards it.
 */
uint64_t invariants_propose(
    struct invariants *, struct invariants *own, const char *what, int64_t a, int64_t b, uint64_t value);
/*
 * Publishes and empties `own`. Returns false, with one line appended to `contradiction`, if another
 * node has fixed a different value meanwhile. There is one exception: if the node first asked for
 * the fact with value 0, it only wanted to know whether it was the first, so a different value is
 * no contradiction.
 */
bool invariants_commit(struct invariants *, struct invariants *own, struct buffer *contradiction);
/* Stops checking for good: a node was restarted without its memory, and may now contradict what it said before. */
void invariants_off(struct invariants *);
void invariants_free(struct invariants *);

#endif
