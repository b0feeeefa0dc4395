/*
 * Judges an object of several registers one register at a time. To each register, a transaction is a read, a write or a
 * compare-and-set. If the operations on one register have no order, then neither have the transactions. If each
 * transaction touches one register, the converse holds too (Herlihy and Wing 1990, section 3.1).
 */
#ifndef PROJECTION_H
#define PROJECTION_H

#include "decision.h"

/*
 * For a model that has project(); `judge` decides a register. Valid: with an order. Invalid: without one. Unknown: with
 * nothing else, and the whole object must be searched.
 */
struct decision projection_decide(const struct register_ops *, struct budget *,
    struct decision (*judge)(const struct register_ops *, struct budget *));

#endif
