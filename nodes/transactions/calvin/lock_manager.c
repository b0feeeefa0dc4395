/*
 * The deterministic lock manager (Calvin §3.2), for the keys of this node's partition. It is strict two-phase locking
 * with two more rules:
 *
 * - Transactions request all their locks at once, in the order of the log. scheduler.c sees to that.
 * - Each lock is granted strictly in the order of the requests. A reader does not pass a writer that waits, even if
 *   only readers have the lock.
 *
 * So a transaction only waits for earlier ones: there is no deadlock, and no victim to abort.
 */
#include <stdlib.h>
#include <string.h>

#include "calvin_internal.h"
#include "memory.h"

/* It exists while it has requests. The granted ones come first: one exclusive request, or some shared ones. */
struct calvin_lock {
	RB_ENTRY(calvin_lock) entry;
	char *key;
	TAILQ_HEAD(calvin_requests, calvin_access)
	requests;
};

static int
by_key(const struct calvin_lock *a, const struct calvin_lock *b)
{
	return strcmp(a->key, b->key);
}

RB_PROTOTYPE(calvin_locks, calvin_lock, entry, by_key)
RB_GENERATE(calvin_locks, calvin_lock, entry, by_key)

static struct calvin_lock *
lock_of(struct calvin_scheduler *s, char *key)
{
	struct calvin_lock wanted = {.key = key}, *lock = RB_FIND(calvin_locks, &s->locks, &wanted);

	if (lock != NULL)
		return lock;
	lock = memory_zero(sizeof(*lock));
	lock->key = memory_copy(key, strlen(key));
	TAILQ_INIT(&lock->requests);
	RB_INSERT(calvin_locks, &s->locks, lock);
	return lock;
}

/* A request is granted if it is the first, or if it and all before it are shared. */
static bool
may_grant(struct calvin_access *request)
{
	const struct calvin_access *before = TAILQ_PREV(request, calvin_requests, entry);

	return before == NULL ||
	       (request->mode == CALVIN_SHARED && before->mode == CALVIN_SHARED && before->is_granted);
}

void
calvin_lock(struct calvin *c, struct calvin_txn *txn)
{
	for (size_t i = 0; i < txn->access_count; i++) {
		struct calvin_access *request = &txn->accesses[i];

		if (request->partition != c->partition)
			continue;
		request->lock = lock_of(&c->scheduler, request->key);
		TAILQ_INSERT_TAIL(&request->lock->requests, request, entry);
		request->is_granted = may_grant(request);
		txn->locks_missing += !request->is_granted;
	}
	if (txn->locks_missing == 0)
		TAILQ_INSERT_TAIL(&c->scheduler.ready, txn, ready_entry);
}

static void
release(struct calvin_scheduler *s, struct calvin_access *request)
{
	struct calvin_access *next = TAILQ_NEXT(request, entry);
	struct calvin_lock *lock = request->lock;

	TAILQ_REMOVE(&lock->requests, request, entry);
	request->lock = NULL;
	for (; next != NULL && !next->is_granted && may_grant(next); next = TAILQ_NEXT(next, entry)) {
		next->is_granted = true;
		if (--next->txn->locks_missing == 0)
			TAILQ_INSERT_TAIL(&s->ready, next->txn, ready_entry);
	}
	if (TAILQ_EMPTY(&lock->requests)) {
		RB_REMOVE(calvin_locks, &s->locks, lock);
		free(lock->key);
		free(lock);
	}
}

void
calvin_unlock(struct calvin *c, struct calvin_txn *txn)
{
	for (size_t i = 0; i < txn->access_count; i++)
		if (txn->accesses[i].lock != NULL)
			release(&c->scheduler, &txn->accesses[i]);
}
