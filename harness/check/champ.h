/*
 * The order in which the library bifurcan lists the operations in its maps, and therefore in Elle's
 * graphs. Of many cycles, this order decides which one is found first, and so whether it is of the
 * kind that was searched for.
 *
 * bifurcan's maps are compressed hash-array mapped prefix trees (Steindorfer and Vinju, "Optimizing
 * hash-array mapped tries for fast and lean immutable JVM collections", 2015) over a hash of the
 * operation's index.
 */
#ifndef CHAMP_H
#define CHAMP_H

#include "clojure_order.h"

/*
 * The hash of an operation's index. The tree uses five bits of it at each level; here the bits of
 * the first level are the highest.
 */
uint64_t champ_rank(int64_t index);
/* The same for any other item of a map or set, given its hashCode(). */
uint64_t champ_rank_of_hash(uint32_t hash);
/*
 * Sorts items, ranked by champ_rank(), into the tree's order: in each node the entries come first,
 * then the children.
 */
void champ_sort(struct clojure_ranked *, size_t count);

#endif
