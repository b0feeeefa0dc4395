/* The result keeps the signature, since only the judge has the options that say which faults excuse a request. */
#include "no_reply.h"

#include "common/node_limits.h"
#include "failure.h"
#include "harness/explain/finding.h"
#include "harness/explain/silence.h"
#include "harness/explain/unanswered.h"
#include "harness/run/questions/reminders.h"
#include "harness/run/workload/workload.h"
#include "judge.h"
#include "liveness.h"

#define STOPPED_MIN 5 /* requests without a reply that prove a stop if there were no reminders */
/* As many dropped requests are systematic if they are at least one operation in this many. */
constexpr size_t DROPPED_ONE_IN = 100;
/*
 * Our runtime gives a request up at its deadline, and then sends no reply of the program. So the deadline proves that
 * the program would never have replied only if this many messages in a row would have fitted before it.
 */
#define DEADLINE_HOPS 100

/* The requests that fail a run. */
struct lost {
	const struct run *run;
	const struct test_options *test;
	const struct check_options *options;
	struct arena *arena;
	int64_t wait_ns;
	struct fault_free faults; /* of the whole history */
	bool *is_excused;         /* by a fault, for each operation */
	const struct op *first;   /* the one that was invoked first; NULL: there is none */
	struct value *words;      /* of the signature */
};

static const struct value *
word_for(struct arena *arena, const struct op *op)
{
	return value_printf(arena, "%s:%s",
	    unanswered_way_of(op) == UNANSWERED_FORGOTTEN ? NO_REPLY_FORGOTTEN_SIGNATURE : NO_REPLY_SIGNATURE, op->f);
}

static void
add(struct lost *lost, const struct op *op)
{
	const struct value *word = word_for(lost->arena, op);

	if (lost->first == NULL || op->pair < lost->first->pair)
		lost->first = op;
	if (evidence_occurrences(lost->words, word) == 0)
		value_push(lost->arena, lost->words, word);
}

/* ---- in fault-free periods ------------------------------------------------------------- */

static int64_t
time_asked(const struct lost *lost, const struct op *op)
{
	return op_partner(&lost->run->history, op)->time;
}

/* If eddy may ask nothing of its own, it cannot tell whether a cluster has recovered. */
static void
find_excuses(struct lost *lost)
{
	const struct history *h = &lost->run->history;
	const enum excuse excuse = lost->test->schedule.inspects == INSPECTS_ALL ? EXCUSE_SILENCE : EXCUSE_ERROR;

	lost->faults = fault_free_begin(lost->options);
	lost->is_excused = arena_zero(lost->arena, h->count * sizeof(*lost->is_excused));
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		fault_free_note(&lost->faults, op);
		lost->is_excused[op - h->ops] =
		    op->pair >= 0 && fault_excuses(&lost->faults, excuse, time_asked(lost, op), op->time);
	}
}

bool
no_reply_may_be_latency(const struct check_options *options)
{
	return options->latency_ms * DEADLINE_HOPS >= NODE_DEADLINE_MS;
}

bool
no_reply_is_slow_test(const struct test_options *test)
{
	const struct check_options options = judge_options(test);

	return no_reply_may_be_latency(&options);
}

/* Returns whether a completion lacks a reply that the latency cannot have kept back. */
static bool
lacks_reply(const struct lost *lost, const struct op *op)
{
	const enum unanswered_way way = op->pair >= 0 ? unanswered_way_of(op) : UNANSWERED_NOT;

	return way != UNANSWERED_NOT && (way != UNANSWERED_DEFERRED || !no_reply_may_be_latency(lost->options));
}

static bool
is_unexcused(const struct lost *lost, const struct op *op)
{
	return lacks_reply(lost, op) && !lost->is_excused[op - lost->run->history.ops];
}

/* A cluster may need the settling time to start. A node that has served a client has started. */
static bool
has_started(const struct lost *lost, const struct op *op)
{
	const struct history *h = &lost->run->history;

	if (time_asked(lost, op) >= fault_free_begin(lost->options).settle_ns)
		return true;
	for (const struct op *other = h->ops; other < op_partner(h, op); other++)
		if (op_is_client(other) && liveness_is_answer(lost->test->workload, other) &&
		    strcmp(other->node, op->node) == 0)
			return true;
	return false;
}

/* Returns whether one such request is enough. */
static bool
is_enough(const struct lost *lost, const struct op *op)
{
	const int64_t end = lost->run->duration_ns - lost->run->remarks.origin;
	const enum unanswered_way way = unanswered_way_of(op);

	if (way == UNANSWERED_FORGOTTEN)
		return true;
	return server_is_simulated(&lost->test->cluster.node) &&
	       !workload_allows(lost->test->workload, ERROR_CRASH, op->f, true) &&
	       (way == UNANSWERED_DEFERRED || end - time_asked(lost, op) >= lost->wait_ns);
}

/* Without reminders, the requests that clients have sent anyway must show it. */
static bool
has_stopped(const struct lost *lost, const struct silence_tail *tail, const struct reminders *reminders)
{
	const enum reminded reminded = reminders_outcome(reminders, tail->last);
	const struct op *last = tail->first;
	size_t count = 0;

	if (reminded != REMINDED_NEVER)
		return reminded == REMINDED_IN_VAIN && lacks_reply(lost, tail->first);
	if (!is_unexcused(lost, tail->first))
		return false;
	for (const struct op *op = tail->first; op <= tail->last; op++) {
		if (is_unexcused(lost, op) && strcmp(op->node, last->node) == 0 && strcmp(op->f, last->f) == 0) {
			last = op;
			count++;
		}
	}
	return count >= STOPPED_MIN && last->time - time_asked(lost, tail->first) >= lost->wait_ns;
}

/* Returns whether a request was never answered, although there was no fault and eddy has waited long enough. */
static bool
is_dropped(const struct lost *lost, const struct op *op)
{
	const int64_t end = lost->run->duration_ns - lost->run->remarks.origin;

	return op->timed_out && lacks_reply(lost, op) && !fault_excuses(&lost->faults, EXCUSE_ERROR, -1, op->time) &&
	       end - time_asked(lost, op) >= lost->wait_ns;
}

/*
 * Where a node may give up after a collision, it may also stay silent then. But it must not keep dropping requests
 * that find it idle.
 */
static void
find_systematic(struct lost *lost)
{
	const struct history *h = &lost->run->history;
	const struct op *first = NULL;
	size_t operations = 0, in_flight = 0, count = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count && !no_reply_may_be_latency(lost->options); op++) {
		const struct op *end = op->type == OP_INVOKE ? op_partner(h, op) : op;

		if (!op_is_client(op) || op->pair < 0)
			continue;
		operations += op != end;
		if (!is_dropped(lost, end))
			in_flight = op != end ? in_flight + 1 : in_flight - 1;
		else if (op != end && in_flight == 0 && has_started(lost, end) && count++ == 0)
			first = end;
	}
	if (count >= STOPPED_MIN && count * DROPPED_ONE_IN >= operations)
		add(lost, first);
}

static void
find_proven(struct lost *lost, const struct reminders *reminders)
{
	const struct history *h = &lost->run->history;

	if (!silence_has_timeouts(h))
		return;
	lost->wait_ns = silence_wait_ns(h, lost->options);
	find_excuses(lost);
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op->error != NULL && is_unexcused(lost, op) && is_enough(lost, op) && has_started(lost, op))
			add(lost, op);
	for (const struct silence_tail *tail = silence_tails(lost->arena, h); tail->count > 0; tail++)
		if (has_stopped(lost, tail, reminders))
			add(lost, tail->first);
	if (lost->first == NULL)
		find_systematic(lost);
}

/* ---- the result ------------------------------------------------------------------------ */

/* The signature begins with the request that is explained. */
static const struct value *
signature_of(const struct lost *lost)
{
	struct value *words = value_collection(lost->arena, VALUE_VECTOR);

	value_push(lost->arena, words, word_for(lost->arena, lost->first));
	for (size_t i = 0; i < lost->words->count; i++)
		if (!value_equal(lost->words->items[i], words->items[0]))
			value_push(lost->arena, words, lost->words->items[i]);
	return words;
}

void
no_reply_check(struct run *run, const struct test_options *test, const struct check_options *options,
    const struct reminders *reminders)
{
	struct arena *arena = &run->history.arena;
	const bool is_chosen = options->choice.fail_on != NULL && strcmp(options->choice.fail_on, RANKS_NO_REPLY) == 0;
	struct unanswered_walk walk = unanswered_begin(&run->history, run->facts.parts, options);
	struct lost lost = {run, test, options, arena, .words = value_collection(arena, VALUE_VECTOR)};
	const char *title;

	for (const struct op *op; is_chosen && (op = unanswered_next(&walk)) != NULL;)
		add(&lost, op);
	if (reminders != NULL && (options->choice.fail_on == NULL || is_chosen))
		find_proven(&lost, reminders);
	if (lost.first == NULL)
		return;
	title = arena_printf(
	    arena, "%s never replied to %s", evidence_node(lost.first), words_article(arena, lost.first->f));
	facts_add(
	    &run->facts, (struct fact){.kind = FACT_NO_REPLY,
			     .signature = RANKS_NO_REPLY,
			     .text = title,
			     .overlooked = test->workload->maelstrom_lacks ? NULL : title,
			     .witnesses = ranks_witness(arena, lost.first->index, "The first such request is marked"),
			     .evidence = facts_entry(&run->facts, NO_REPLY_KEY, signature_of(&lost))});
}

const struct value *
no_reply_signature(const struct run *run)
{
	return evidence_field(value_get(run->results, "workload"), NO_REPLY_KEY);
}

bool
no_reply_is_signature(const char *failure)
{
	return failure_has(failure, NO_REPLY_SIGNATURE) || failure_has(failure, NO_REPLY_FORGOTTEN_SIGNATURE);
}
