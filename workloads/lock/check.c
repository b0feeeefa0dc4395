/*
 * Checks a lock whose claims end after some time, and the resource that it guards. A client holds the
 * lock from the answer to its acquire until it asks for the release, or until the time to live has
 * passed since it asked for the lock.
 *
 * An example that is wrong, with times in ms:
 *
 *	0	process 0 asks for the lock, for 1000 ms
 *	10	process 0 gets it, with token 7
 *	500	process 1 gets it, with token 8
 *
 * The claims of both overlap from 500 to 1000. These are the errors:
 *
 *	overlap		two clients hold the lock at the same time
 *	old-token	an acquire was asked after another one was answered, and got no greater token
 *	stale-write	a write was acknowledged although a greater token had been used: one write with it
 *			was acknowledged before this one was asked
 *
 * The method is one pass over the history. It compares each claim with the one that ends last of those
 * before it, and each token with the greatest that was known when the request was sent.
 *
 * What it cannot see: who holds the lock in the nodes' opinion. An acquire without an answer claims
 * nothing, and a write without one is ignored. lock_progress.c looks for needless refusals.
 */
#include <stdlib.h>
#include <string.h>

#include "harness/check/named_errors.h"
#include "harness/network/loop.h"
#include "lock.h"
#include "lock_progress.h"
#include "memory.h"

enum { OVERLAP, OLD_TOKEN, STALE_WRITE, PROGRESS, ERRORS = PROGRESS + LOCK_PROGRESS_ERRORS };

/* The completed operations with the greatest tokens so far. NULL: there is none. */
struct greatest {
	const struct op *acquire, *write;
};

struct lock {
	struct arena *arena;
	const struct history *history;
	struct greatest *before;  /* by index of an operation: the greatest tokens before it */
	const struct op *longest; /* the acquire whose claim ends last so far; NULL: there is none */
	int64_t longest_end;
	int64_t claims, writes;
	struct named_error errors[ERRORS];
};

static bool
is_done(const struct op *op, const char *f)
{
	return op->type == OP_OK && op_is_client(op) && strcmp(op->f, f) == 0;
}

static const struct op *
invocation(const struct lock *lock, const struct op *op)
{
	return &lock->history->ops[op->pair];
}

static void
add_error(struct lock *lock, int kind, const struct op *first, const struct op *second)
{
	struct value *error = value_collection(lock->arena, VALUE_MAP);
	struct value *ops = value_collection(lock->arena, VALUE_VECTOR);

	value_push(lock->arena, ops, op_value(lock->arena, first));
	value_push(lock->arena, ops, op_value(lock->arena, second));
	value_put_keyword(lock->arena, error, "ops", ops);
	named_error_add(lock->arena, &lock->errors[kind], error);
}

/* ---- claims ------------------------------------------------------------------------------ */

/* Returns when the claim of an acquire ends. */
static int64_t
claim_end(const struct lock *lock, const struct op *acquire)
{
	const struct op *asked = invocation(lock, acquire), *last = lock->history->ops + lock->history->count;
	int64_t ttl = asked->value->integer, end = INT64_MAX;

	if (ttl < (INT64_MAX - asked->time) / MS_NS)
		end = asked->time + ttl * MS_NS;
	for (const struct op *op = acquire + 1; op < last && op->time < end; op++)
		if (op->type == OP_INVOKE && op->process == acquire->process && strcmp(op->f, "release") == 0)
			return op->time;
	return end;
}

static void
check_acquire(struct lock *lock, const struct op *op)
{
	const struct op *earlier = lock->before[op->pair].acquire;
	int64_t end = claim_end(lock, op);

	lock->claims++;
	if (earlier != NULL && earlier->value->integer >= op->value->integer)
		add_error(lock, OLD_TOKEN, earlier, op);
	if (end <= op->time) /* the answer came too late to be a claim */
		return;
	if (lock->longest != NULL && lock->longest_end > op->time)
		add_error(lock, OVERLAP, lock->longest, op);
	if (lock->longest == NULL || end > lock->longest_end) {
		lock->longest = op;
		lock->longest_end = end;
	}
}

/* ---- writes ------------------------------------------------------------------------------ */

static void
check_write(struct lock *lock, const struct op *op)
{
	const struct op *earlier = lock->before[op->pair].write;

	lock->writes++;
	if (earlier != NULL && earlier->value->integer > op->value->integer)
		add_error(lock, STALE_WRITE, earlier, op);
}

/* ---- the history ------------------------------------------------------------------------- */

static const struct op *
greater(const struct op *a, const struct op *b)
{
	return a == NULL || b->value->integer > a->value->integer ? b : a;
}

/* Returns whether an operation has all that is needed to judge it. */
static bool
is_whole(const struct lock *lock, const struct op *op)
{
	const struct op *asked;

	if (op->value->type != VALUE_INT || op->pair < 0 || op->time < 0)
		return false;
	asked = invocation(lock, op);
	if (asked->time < 0)
		return false;
	return strcmp(op->f, "write") == 0 || (asked->value->type == VALUE_INT && asked->value->integer >= 0);
}

/* Returns false if the history is not one of a lock. */
static bool
scan(struct lock *lock)
{
	struct greatest greatest = {0};

	for (size_t i = 0; i < lock->history->count; i++) {
		const struct op *op = &lock->history->ops[i];
		bool acquires = is_done(op, "acquire"), writes = is_done(op, "write");

		lock->before[i] = greatest;
		if ((acquires || writes) && !is_whole(lock, op))
			return false;
		if (acquires) {
			check_acquire(lock, op);
			greatest.acquire = greater(greatest.acquire, op);
		} else if (writes) {
			check_write(lock, op);
			greatest.write = greater(greatest.write, op);
		}
	}
	return true;
}

static const struct value *
report(const struct lock *lock, const char *unproven)
{
	struct value *result = value_collection(lock->arena, VALUE_MAP);

	named_errors_put(lock->arena, result, lock->errors, ERRORS, unproven);
	value_put_int(lock->arena, result, "claim-count", lock->claims);
	value_put_int(lock->arena, result, "write-count", lock->writes);
	return result;
}

const struct value *
check_lock(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct lock lock = {
	    .arena = arena,
	    .history = history,
	    .errors = {[OVERLAP] = {.name = "overlap"},
		[OLD_TOKEN] = {.name = "old-token"},
		[STALE_WRITE] = {.name = "stale-write"}},
	};
	bool whole;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	lock.before = memory_alloc(history->count * sizeof(*lock.before));
	whole = scan(&lock);
	free(lock.before);
	if (!whole)
		return check_failed(
		    arena, "an operation lacks its time, its time to live, its token, or its invocation");
	return report(&lock, lock_progress_judge(arena, history, options, &lock.errors[PROGRESS]));
}
