/*
 * Chubby's locks (section 5.2), on a service that has no clock. The holder renews a lock by writing its file
 * again, which gives the cell a new tag. Another node frees the lock if the file has not changed for longer than a
 * lease. Both use compare-and-set, so a late renewal cannot bring a session back.
 */
#include "bigtable_internal.h"

constexpr int DRIFT_MS = LEASE_MS / 4;             /* others wait so much longer, since their clocks may run faster */
constexpr int64_t SESSIONS_MAX = INT64_C(1) << 52; /* a session is a random number up to this */

void
bigtable_lock_init(struct lock *lock, struct node *n, const char *directory, const char *name)
{
	*lock = (struct lock){.node = n};
	kv_cell_init(&lock->file, LIN_KV, json_sprintf("chubby/%s%s", directory, name));
}

/* Returns the session in the file, as last seen. */
int64_t
bigtable_lock_holder(const struct lock *lock)
{
	return json_integer_value(kv_cell_value(&lock->file));
}

/* Returns whether this node certainly holds the lock now. That takes no message. */
bool
bigtable_lock_is_held(const struct lock *lock)
{
	return node_now_ms(lock->node) < lock->expires_ms;
}

/*
 * Tries to renew this node's session, or to begin a new one if the file no longer has it. The lease counts from the
 * request, because the reply may be late.
 */
void
bigtable_lock_hold(struct lock *lock)
{
	int64_t asked_ms = node_now_ms(lock->node);

	if (lock->session == NO_SESSION || bigtable_lock_holder(lock) != lock->session) {
		lock->session = 1 + (int64_t)node_random(lock->node, SESSIONS_MAX);
		lock->expires_ms = 0;
	}
	if (kv_cell_change(lock->node, &lock->file, json_integer(lock->session)) == TASK_OK)
		lock->expires_ms = asked_ms + LEASE_MS;
	lock->changed_ms = node_now_ms(lock->node);
}

/* Reads the file, and ends its session if that has expired. */
void
bigtable_lock_watch(struct lock *lock)
{
	struct node *n = lock->node;
	json_auto_t *before = json_incref(lock->file.state);

	if (kv_cell_read(n, &lock->file) != TASK_OK || bigtable_lock_holder(lock) == NO_SESSION)
		return;
	if (json_equal(before, lock->file.state)) {
		if (node_now_ms(n) - lock->changed_ms <= LEASE_MS + DRIFT_MS)
			return;
		if (kv_cell_change(n, &lock->file, json_integer(NO_SESSION)) == TASK_OK)
			node_log(n, LOG_LEVEL_INFO, "the lock %s has expired", json_string_value(lock->file.key));
	}
	lock->changed_ms = node_now_ms(n);
}
