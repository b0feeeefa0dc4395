/*
 * Judges a register without a search if no value is written twice (Gibbons and Korach, "Testing shared memories",
 * 1997). It takes O(n log n).
 *
 * Each read then has one write that it can have seen, and each compare-and-set too. So a write begins a cluster: its
 * reads, the compare-and-set that replaced its value, the reads of that one, and so on. No other operation can come in
 * between. A cluster's zone reaches from its first completion to its last invocation. Cluster A must come before B if
 * some operation of A completed before some operation of B was invoked. If any order of the clusters allows for that,
 * then the order by the middles of their zones does. A crashed operation counts only if another one saw its value.
 *
 * Other histories can still be refuted. What needs a value that is written twice is taken to need nothing, and so is a
 * compare-and-set that failed. If even then there is no order, the history has none.
 */
#ifndef ZONES_H
#define ZONES_H

#include "linearization.h"

/* Valid: the linearization, which must be empty before, is the proof. Unknown: a search must decide. */
enum verdict zones_order(const struct register_ops *, struct linearization *);

#endif
