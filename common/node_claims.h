/*
 * Invariants across the nodes of a simulated cluster.
 *
 * node.h includes this header.
 */
#ifndef NODE_CLAIMS_H
#define NODE_CLAIMS_H

#include <stdbool.h>
#include <stdint.h>

struct node;

/*
 * The simulator can check while it runs that all nodes of a cluster agree, for
 * instance that each of Raft's terms has one leader. A node claims a value for
 * (what, a, b), here ("leader", term, 0), and gets the value that was claimed
 * for it first. If that differs from its own value, the invariant is broken.
 * Value 0 claims nothing and only asks; the answer is 0 if nobody has claimed
 * anything. `what` must be a constant string. Outside the simulator the answer
 * is always `value`.
 */
uint64_t node_claim(struct node *, const char *what, int64_t a, int64_t b, uint64_t value);
/* Returns whether claims are compared at all. Use it to skip computing an expensive claim. */
bool node_claims(const struct node *);
/*
 * Prints "invariant broken: " and a text, and aborts. eddy takes the first words of the text as the kind of the
 * failure, so begin with what is broken, and put numbers and names after that.
 */
_Noreturn void node_broken(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

#endif
