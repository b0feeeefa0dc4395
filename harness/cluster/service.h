/*
 * The four services that Maelstrom offers to nodes, with the same consistency
 * (maelstrom.service): lin-kv; seq-kv, which may answer from any of its last 32
 * states; lww-kv, which has two replicas; and lin-tso. A request that a service
 * does not understand gets no answer.
 *
 * The replicas of lww-kv never learn from each other: Maelstrom merges them at
 * each request, but then discards the result.
 */
#ifndef SERVICE_H
#define SERVICE_H

#include "harness/network/loop.h"
#include "harness/network/net.h"

struct services;

/* Returns whether a service has this name. */
bool services_include(const char *name);
/* Makes the names of all four known to the network before they start: see net_announce(). */
void services_announce(struct net *);
/*
 * Adds each service to the network at its own random moment within `stagger_ns`, then calls ready(arg), which may be
 * NULL. Free them with services_stop().
 */
struct services *services_start(
    struct loop *, struct net *, uint64_t seed, int64_t stagger_ns, loop_fn *ready, void *arg);
/* From now on seq-kv answers only from its newest state, and lww-kv has one replica. Maelstrom has nothing like it. */
void services_keep_fresh(struct services *);
void services_stop(struct services *); /* NULL is allowed */

#endif
