/*
 * Locks on the accounts of one node, for banks that commit in phases. A transaction has one lock at each node, for all
 * its accounts there. Reads share their locks.
 *
 * Only younger transactions wait for older ones, so there is no deadlock. Wall clocks tell the age; wrong ones only
 * cause more refusals.
 */
#ifndef ACCOUNT_LOCKS_H
#define ACCOUNT_LOCKS_H

#include <sys/queue.h>

#include "node.h"

#define ACCOUNT_LOCK_WAIT_MS 1500 /* in a longer queue, each would get its lock just when its time is up */

/* What a participant knows of a transaction, from the request for its vote to the decision. */
struct account_lock {
	TAILQ_ENTRY(account_lock) entry;
	char *id;
	int coordinator;
	int64_t began_ms; /* by the coordinator's wall clock */
	json_t *change;   /* money (branch.h): the accounts to lock, and what a commit adds to them; a read adds 0 */
	bool has_voted;   /* set by the participant; until then it waits for older locks */
};

/* In the order of arrival. Begin with TAILQ_INIT(). */
TAILQ_HEAD(account_locks, account_lock);

enum account_lock_answer {
	ACCOUNT_LOCK_GRANTED, /* nothing is in its way: vote now */
	ACCOUNT_LOCK_WAITS,   /* ask again when a lock has come or gone */
	ACCOUNT_LOCK_REFUSED,
};

/* Appends a lock that has not voted, and returns it. Borrows the id and the change. */
struct account_lock *account_lock_add(
    struct account_locks *, const char *id, int coordinator, int64_t began_ms, json_t *change);
/* Removes a lock, and frees it. */
void account_lock_remove(struct account_locks *, struct account_lock *);
/* Returns the lock of a transaction, or NULL. */
struct account_lock *account_lock_find(const struct account_locks *, const char *id);

/* Says whether a transaction that has not voted may have its accounts. `wall_ms` is node_wall_ms(). */
enum account_lock_answer account_lock_try(const struct account_locks *, const struct account_lock *, int64_t wall_ms);

#endif
