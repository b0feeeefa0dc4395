/* The locks are a list, since a node has few at a time. */
#include "account_locks.h"

#include <stdlib.h>
#include <string.h>

#include "memory.h"

struct account_lock *
account_lock_add(struct account_locks *locks, const char *id, int coordinator, int64_t began_ms, json_t *change)
{
	struct account_lock *lock = memory_alloc(sizeof(*lock));

	*lock = (struct account_lock){
	    .id = memory_copy(id, strlen(id)),
	    .coordinator = coordinator,
	    .began_ms = began_ms,
	    .change = json_incref(change),
	};
	TAILQ_INSERT_TAIL(locks, lock, entry);
	return lock;
}

void
account_lock_remove(struct account_locks *locks, struct account_lock *lock)
{
	TAILQ_REMOVE(locks, lock, entry);
	json_decref(lock->change);
	free(lock->id);
	free(lock);
}

struct account_lock *
account_lock_find(const struct account_locks *locks, const char *id)
{
	struct account_lock *lock;

	TAILQ_FOREACH (lock, locks, entry)
		if (strcmp(lock->id, id) == 0)
			return lock;
	return NULL;
}

/* Two locks conflict if they share an account, and at least one of them changes it. */
static bool
conflict(const struct account_lock *a, const struct account_lock *b)
{
	const char *account;
	json_t *amount_a;

	if (a == b)
		return false;
	json_object_foreach (a->change, account, amount_a) {
		json_t *amount_b = json_object_get(b->change, account);

		if (amount_b != NULL && (json_integer_value(amount_a) != 0 || json_integer_value(amount_b) != 0))
			return true;
	}
	return false;
}

/* Ids break ties, so all nodes agree on the order. */
static bool
is_older(const struct account_lock *a, const struct account_lock *b)
{
	if (a->began_ms != b->began_ms)
		return a->began_ms < b->began_ms;
	return strcmp(a->id, b->id) < 0;
}

static bool
is_behind_older(const struct account_locks *locks, const struct account_lock *lock)
{
	const struct account_lock *other;

	TAILQ_FOREACH (other, locks, entry)
		if (conflict(lock, other) && is_older(other, lock))
			return true;
	return false;
}

/* A vote cannot be taken back, and to wait for a younger transaction could close a circle. */
static bool
is_overtaken_by_younger(const struct account_locks *locks, const struct account_lock *lock)
{
	const struct account_lock *other;

	TAILQ_FOREACH (other, locks, entry)
		if (other->has_voted && conflict(lock, other) && is_older(lock, other))
			return true;
	return false;
}

enum account_lock_answer
account_lock_try(const struct account_locks *locks, const struct account_lock *lock, int64_t wall_ms)
{
	bool has_waited_enough = lock->began_ms <= wall_ms - ACCOUNT_LOCK_WAIT_MS;

	assert(!lock->has_voted);
	if (is_overtaken_by_younger(locks, lock))
		return ACCOUNT_LOCK_REFUSED;
	if (is_behind_older(locks, lock))
		return has_waited_enough ? ACCOUNT_LOCK_REFUSED : ACCOUNT_LOCK_WAITS;
	return ACCOUNT_LOCK_GRANTED;
}
