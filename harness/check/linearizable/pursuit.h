/*
 * Runs the depth-first search within a budget. That search finds a linearization quickly, but to prove that there is
 * none it would have to try every way through the whole history. Most errors need no such thing. So where it is stuck,
 * smaller searches try to prove that the last few events are impossible, whatever came before.
 */
#ifndef PURSUIT_H
#define PURSUIT_H

#include "decision.h"

/* Takes the steps that it has used from the budget. The order is not yet verified. */
struct decision pursuit_decide(const struct register_ops *, struct budget *);

#endif
