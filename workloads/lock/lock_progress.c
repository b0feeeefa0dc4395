/*
 * In fault-free periods (fault_free.h) a lock must also be of use.
 *
 *	holder-refused		a write or release did not succeed within its client's claim
 *	free-lock-refused	an acquire was refused, although nobody else had or wanted the lock
 *	lock-stuck		clients kept asking, and nobody got the lock for the time of fault_free.h
 *	release-ignored		no release ever let another client in before the time to live had passed
 *
 * Clients do not see all that holds the lock. A node may refuse an acquire after a long wait, and get the lock for it
 * just then. And two clients that ask together may both lose. So a single refusal is only an error where there is no
 * such excuse. The last two rules catch the nodes that always have one.
 *
 * A grant after the time to live gives its client no claim. It may be the fate of all who stand in a long queue, so it
 * is no error there. But a run with nothing else has not put the lock to the test.
 */
#include "lock_progress.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "harness/check/fault_free.h"
#include "harness/value/sentence.h"
#include "memory.h"

#define TIME_MAX        (INT64_MAX / 8) /* sums of a few times do not overflow */
#define WORK_NS         (100 * MS_NS)   /* what nodes may take beside their messages */
#define WAIT_NS         (5 * S_NS)      /* no client waits longer */
#define STUCK_REFUSALS  10
#define WASTED_RELEASES 5
#define LATE_FAILURES   5

enum { HOLDER_REFUSED, FREE_REFUSED, STUCK, RELEASE_IGNORED };

struct acquire {
	const struct op *asked, *ended;
	int64_t ttl_ns;
	const struct op *released; /* the answer to its release; NULL: there is none */
	bool is_fault_free;
};

struct progress {
	struct arena *arena;
	struct named_error *errors;
	struct fault_free fault_free;
	int64_t lag_ns;           /* for news to reach every node, and for nodes to agree on a claim */
	struct acquire *acquires; /* in the order of their invocations */
	size_t count;
	int64_t longest_ns;             /* of all times to live */
	int late_writes, late_releases; /* of holders, in a row, that failed only after the end of the claim */
};

static bool
is_granted(const struct acquire *a)
{
	return a->ended->type == OP_OK;
}

/* When the client's claim runs out. */
static int64_t
expiry(const struct acquire *a)
{
	return a->asked->time + a->ttl_ns;
}

static bool
gives_a_claim(const struct acquire *a)
{
	return is_granted(a) && a->ended->time < expiry(a);
}

/* When it runs out for nodes, which may count from the grant. */
static int64_t
lease_end(const struct acquire *a)
{
	return a->ended->time + a->ttl_ns;
}

/* Returns until when an acquire may keep others from the lock. Nodes add a margin for their clocks. */
static int64_t
blocks_until(const struct progress *p, const struct acquire *a)
{
	int64_t end = lease_end(a) + a->ttl_ns / 2;

	if (a->ended->type == OP_FAIL && a->ended->time - a->asked->time < MIN(a->ttl_ns / 2, p->lag_ns))
		return a->ended->time;
	return (a->released != NULL ? MIN(end, a->released->time) : end) + p->lag_ns;
}

/* ---- what clients did ------------------------------------------------------------------------ */

static bool
has_time(const struct op *op)
{
	return op->time >= 0 && op->time < TIME_MAX;
}

/*
 * Judges a write or release that a holder has asked for in a fault-free period. A failure that comes after the claim
 * has run out may be due to a node that stood still for a moment. But not every time.
 */
static void
judge_use(struct progress *p, const struct acquire *a, const struct op *asked, const struct op *ended)
{
	int *late = strcmp(asked->f, "write") == 0 ? &p->late_writes : &p->late_releases;

	if (ended->type == OP_OK) {
		*late = 0;
		return;
	}
	if (ended->time >= expiry(a) && (asked->time >= expiry(a) - p->lag_ns || ++*late < LATE_FAILURES))
		return;
	named_error_tell(p->arena, &p->errors[HOLDER_REFUSED], a->ended, ended,
	    SENTENCE("lock-holder-refused process from to kind time",
		"Process %lld had the lock from %.3f s to %.3f s. It asked for a %s at %.3f s, which did not succeed."),
	    (long long)asked->process, named_error_seconds(a->ended), (double)expiry(a) / (double)S_NS, asked->f,
	    named_error_seconds(asked));
}

/* Follows a client from the grant to the end of its claim. */
static void
follow_claim(struct progress *p, const struct history *history, struct acquire *a)
{
	struct fault_free fault_free = p->fault_free;

	for (const struct op *op = a->asked; op < history->ops + history->count; op++) {
		const struct op *asked = op->pair >= 0 ? &history->ops[op->pair] : op;

		fault_free_note(&fault_free, op);
		if (op->time >= lease_end(a) + WAIT_NS + S_NS)
			return;
		if (op <= a->ended || op->process != a->asked->process || op->type == OP_INVOKE || !has_time(op))
			continue;
		if (asked->time >= lease_end(a) || (strcmp(op->f, "acquire") == 0 && op->type == OP_OK))
			return; /* it is over, or the client has another token now */
		if (strcmp(op->f, "acquire") != 0 && asked->time < expiry(a) &&
		    fault_free_has_recovered(&fault_free, a->asked->time))
			judge_use(p, a, asked, op);
		if (strcmp(op->f, "release") == 0) {
			a->released = op->type == OP_OK && op->time < lease_end(a) ? op : NULL;
			return;
		}
	}
}

/* Returns false if an acquire lacks its answer, its times or its time to live. */
static bool
find_acquires(struct progress *p, const struct history *history)
{
	struct acquire **ending = arena_zero(p->arena, (history->count + 1) * sizeof(struct acquire *));

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		struct acquire *a = &p->acquires[p->count];

		fault_free_note(&p->fault_free, op);
		if (ending[i] != NULL)
			ending[i]->is_fault_free = fault_free_has_recovered(&p->fault_free, ending[i]->asked->time);
		if (!op_is_client(op) || op->type != OP_INVOKE || strcmp(op->f, "acquire") != 0)
			continue;
		if (op->pair < 0 || !has_time(op) || !has_time(&history->ops[op->pair]) ||
		    op->value->type != VALUE_INT || op->value->integer < 0 || op->value->integer > TIME_MAX / MS_NS)
			return false;
		*a = (struct acquire){
		    .asked = op, .ended = &history->ops[op->pair], .ttl_ns = op->value->integer * MS_NS};
		ending[op->pair] = a;
		p->count++;
		p->longest_ns = MAX(p->longest_ns, a->ttl_ns);
		if (is_granted(a))
			follow_claim(p, history, a);
	}
	return true;
}

/* ---- refusals ---------------------------------------------------------------------------------- */

/* Returns whether the lock was refused without a fault, and not just because the time to live was below `needed_ns`. */
static bool
is_plain_refusal(const struct acquire *a, int64_t needed_ns)
{
	return a->is_fault_free && !is_granted(a) &&
	       (a->ttl_ns > needed_ns || a->ended->time < expiry(a) - a->ttl_ns / 8);
}

/* Until the first grant the nodes may still be starting. */
static void
judge_refusals(struct progress *p)
{
	const struct acquire *first = NULL; /* of the refusals since the last grant or fault */
	int64_t blocked = 0;
	size_t refusals = 0;
	bool has_started = false;

	for (const struct acquire *a = p->acquires; a < p->acquires + p->count; a++) {
		bool has_rival = a + 1 < p->acquires + p->count && a[1].asked < a->ended;

		if (is_granted(a) || !a->is_fault_free)
			refusals = 0;
		if (is_plain_refusal(a, p->lag_ns / 2)) {
			if (refusals++ == 0)
				first = a;
			if (has_started && !has_rival && a->asked->time > blocked && is_plain_refusal(a, 2 * p->lag_ns))
				named_error_tell(p->arena, &p->errors[FREE_REFUSED], NULL, a->ended,
				    "Process %lld asked at %.3f s, and did not get the lock. All earlier claims were "
				    "released or had expired, and nobody else was asking.",
				    (long long)a->asked->process, named_error_seconds(a->asked));
			if (refusals >= STUCK_REFUSALS &&
			    a->asked->time - first->asked->time - p->longest_ns > p->fault_free.settle_ns)
				named_error_tell(p->arena, &p->errors[STUCK], first->ended, a->ended,
				    SENTENCE("lock-none-granted from to",
					"None of the acquires from %.3f s to %.3f s was granted."),
				    named_error_seconds(first->asked), named_error_seconds(a->asked));
		}
		has_started |= is_granted(a);
		blocked = MAX(blocked, blocks_until(p, a));
	}
}

static bool
is_always_late(const struct progress *p)
{
	size_t late = 0;

	for (const struct acquire *a = p->acquires; a < p->acquires + p->count; a++) {
		if (gives_a_claim(a))
			return false;
		late += is_granted(a) && a->is_fault_free && a->ttl_ns > 2 * p->lag_ns;
	}
	return late >= STUCK_REFUSALS;
}

/* ---- releases ---------------------------------------------------------------------------------- */

/* Returns whether a client asked between a release and the expiry, so that it could have had the lock. */
static bool
was_wanted(const struct progress *p, const struct acquire *claim)
{
	int64_t from = claim->released->time + p->lag_ns, to = lease_end(claim) - 2 * p->lag_ns;
	const struct acquire *a = claim;

	while (a > p->acquires && a[-1].asked->time > from - WAIT_NS)
		a--;
	for (; from < to && a < p->acquires + p->count && a->asked->time < to; a++)
		if (a->is_fault_free && a->ttl_ns > 2 * p->lag_ns && a->ended->time > from)
			return true;
	return false;
}

static int
by_end(const void *a, const void *b)
{
	const struct op *x = ((const struct acquire *)a)->ended, *y = ((const struct acquire *)b)->ended;

	return (x > y) - (x < y);
}

/* Changes the order of the acquires. */
static void
judge_releases(struct progress *p)
{
	struct acquire example = {0};
	int64_t unexpired = 0;
	size_t wasted = 0;

	for (const struct acquire *a = p->acquires; a < p->acquires + p->count; a++)
		if (a->released != NULL && a->is_fault_free && was_wanted(p, a) && wasted++ == 0)
			example = *a;
	if (wasted < WASTED_RELEASES)
		return;
	qsort(p->acquires, p->count, sizeof(*p->acquires), by_end);
	for (const struct acquire *a = p->acquires; a < p->acquires + p->count; a++) {
		if (is_granted(a) && a->ended->time < unexpired)
			return;
		if (is_granted(a))
			unexpired = MAX(expiry(a), lease_end(a) - p->lag_ns);
	}
	named_error_tell(p->arena, &p->errors[RELEASE_IGNORED], example.ended, example.released,
	    "%zu times the lock was released early while others wanted it. But nobody ever got it before the released "
	    "claim would have expired anyway.",
	    wasted);
}

/* Twenty latencies allow for a few round trips, some of them slow; two for each node allow for a ring. */
const char *
lock_progress_judge(struct arena *arena, const struct history *history, const struct check_options *options,
    struct named_error errors[LOCK_PROGRESS_ERRORS])
{
	struct progress p = {
	    .arena = arena,
	    .errors = errors,
	    .fault_free = fault_free_begin(options),
	    .lag_ns = WORK_NS + MIN((20 + 2 * options->node_count) * options->latency_ms, TIME_MAX / MS_NS) * MS_NS,
	    .acquires = memory_alloc((history->count + 1) * sizeof(*p.acquires)),
	};
	const char *unproven = NULL;

	p.fault_free.ignored = 0; /* late copies look like a slow network, and nodes may then take their time */
	errors[HOLDER_REFUSED].name = "holder-refused";
	errors[FREE_REFUSED].name = "free-lock-refused";
	errors[STUCK].name = "lock-stuck";
	errors[RELEASE_IGNORED].name = "release-ignored";
	if (find_acquires(&p, history)) {
		judge_refusals(&p);
		judge_releases(&p);
		if (is_always_late(&p))
			unproven =
			    "every grant arrived after its time to live had passed, so no client ever had the lock";
	}
	free(p.acquires);
	return unproven;
}
