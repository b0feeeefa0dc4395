/* A node has stopped answering a kind of request if its last ones have no reply, and a fault does not excuse all. */
#include "silence.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "common/runtime/short_name.h"
#include "harness/value/sentence.h"
#include "unanswered.h"
#include "words.h"

#define STOPPED_MIN  2  /* time-outs in a row; a single one says little */
#define FREQUENT_MIN 10 /* in a run with faults, scattered time-outs are worth a warning from so many on, */
#define FREQUENT_IN  10 /* if they are also one in so many operations */
#define NAMES_MAX    4  /* further nodes are only counted */

/* The requests of one kind to one node. */
struct series {
	const char *node, *f;
	const struct op *answered; /* the last invocation that got a reply; NULL: there is none */
	struct silence_tail tail;  /* what was invoked after that one */
	bool unexcused;            /* one of these timed out in a fault-free period */
};

struct tally {
	struct series *series;
	size_t count, capacity;
	size_t operations, timeouts;
	size_t unexcused, late; /* of the time-outs: those in fault-free periods, and those of them with a late reply */
	const struct op *first_unexcused, *latest;
	bool is_any_untouched; /* one of them came before the first fault */
};

static struct series *
series_of(struct tally *tally, const struct op *op)
{
	for (size_t i = 0; i < tally->count; i++)
		if (short_name_equal(tally->series[i].node, op->node) && strcmp(tally->series[i].f, op->f) == 0)
			return &tally->series[i];
	ARRAY_GROW(tally->series, tally->count, tally->capacity);
	tally->series[tally->count] = (struct series){.node = op->node, .f = op->f};
	return &tally->series[tally->count++];
}

static bool
is_completion(const struct op *op)
{
	return op_is_client(op) && op->type != OP_INVOKE && op->pair >= 0 && op->node != NULL && !stats_may_fail(op->f);
}

static bool
has_reply(const struct op *op)
{
	return (op->error == NULL && !op->timed_out) || unanswered_way_of(op) == UNANSWERED_NOT;
}

/* Returns how long a reply took that came after the time-out, or 0. */
static int64_t
delay_of(const struct op *op)
{
	return op->overdue != NULL && has_reply(op) ? op->overdue->replied - op->overdue->sent : 0;
}

bool
silence_has_timeouts(const struct history *h)
{
	for (size_t i = 0; i < h->count; i++)
		if (h->ops[i].timed_out || !has_reply(&h->ops[i]))
			return true;
	return false;
}

static void
note_answers(struct tally *tally, const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		struct series *s;

		if (!is_completion(op))
			continue;
		tally->operations++;
		s = series_of(tally, op);
		if (has_reply(op) && (s->answered == NULL || s->answered < op_partner(h, op)))
			s->answered = op_partner(h, op);
	}
}

static void
note_unexcused(struct tally *tally, const struct op *op)
{
	if (tally->unexcused++ == 0 || (has_reply(tally->first_unexcused) && !has_reply(op)))
		tally->first_unexcused = op;
	if (delay_of(op) > 0 && (tally->late++ == 0 || delay_of(op) > delay_of(tally->latest)))
		tally->latest = op;
}

/* Free the tally's `series` afterwards. */
static struct tally
tally_of(const struct history *h, const struct check_options *options)
{
	struct fault_free fault_free = fault_free_begin(options);
	struct tally tally = {0};

	if (!silence_has_timeouts(h))
		return tally;
	note_answers(&tally, h);
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct op *invocation = op_partner(h, op);
		struct series *s;
		bool is_untouched, unexcused;

		fault_free_note(&fault_free, op);
		if (!is_completion(op) || (!op->timed_out && has_reply(op)))
			continue;
		is_untouched = !fault_excuses(&fault_free, EXCUSE_SILENCE, -1, op->time);
		unexcused = !fault_excuses(&fault_free, EXCUSE_SILENCE, invocation->time, op->time);
		tally.timeouts++;
		tally.is_any_untouched |= is_untouched;
		if (unexcused)
			note_unexcused(&tally, op);
		s = series_of(&tally, op);
		if (s->answered != NULL && invocation <= s->answered)
			continue;
		if (s->tail.count++ == 0 || op->pair < s->tail.first->pair)
			s->tail.first = op;
		s->tail.last = op;
		s->unexcused |= unexcused;
	}
	return tally;
}

const struct silence_tail *
silence_tails(struct arena *arena, const struct history *history)
{
	const struct tally tally = tally_of(history, &(struct check_options){0});
	struct silence_tail *tails = arena_zero(arena, (tally.count + 1) * sizeof(*tails));
	size_t count = 0;

	for (size_t i = 0; i < tally.count; i++)
		if (tally.series[i].tail.count > 0)
			tails[count++] = tally.series[i].tail;
	free(tally.series);
	return tails;
}

int64_t
silence_wait_ns(const struct history *h, const struct check_options *options)
{
	int64_t longest = 0;

	for (size_t i = 0; i < h->count; i++)
		longest = MAX(longest, delay_of(&h->ops[i]));
	return fault_free_begin(options).settle_ns + 2 * longest;
}

/* ---- words ---------------------------------------------------------------------------- */

/* Returns "n0, n1 and n2", or "n0, n1, n2, n3 and 21 others". */
static const char *
join(struct arena *arena, const char *const *names, size_t count)
{
	size_t named = count > NAMES_MAX + 1 ? NAMES_MAX : count;
	const char *text = names[0];

	for (size_t i = 1; i < named; i++)
		text = arena_printf(arena, "%s%s%s", text, i + 1 == count ? " and " : ", ", names[i]);
	return named < count ? arena_printf(arena, "%s and %zu others", text, count - named) : text;
}

/* What nodes have stopped answering. */
struct stop {
	const char **nodes, **kinds;
	size_t node_count, kind_count;
	int64_t since;   /* none of these requests was answered if it was sent at that time or later */
	bool is_partial; /* one of the nodes has still answered another kind of request */
};

static void
add_kind(struct stop *stop, const char *f)
{
	for (size_t i = 0; i < stop->kind_count; i++)
		if (strcmp(stop->kinds[i], f) == 0)
			return;
	stop->kinds[stop->kind_count++] = f;
}

/*
 * A node whose other kinds of request have a later reply has only stopped answering some kinds. A node that still sends
 * error 0 at a request's deadline has not stopped.
 */
static void
add_node(struct stop *stop, const struct tally *tally, const struct history *h, const char *node)
{
	const struct op *answered = NULL, *first = NULL;
	size_t timeouts = 0;
	bool unexcused = false, is_partial, is_named = false;

	for (const struct series *s = tally->series; s < tally->series + tally->count; s++) {
		if (strcmp(s->node, node) != 0)
			continue;
		if (s->answered != NULL && (answered == NULL || answered < s->answered))
			answered = s->answered;
		if (s->tail.count > 0 && (first == NULL || op_partner(h, s->tail.first) < first))
			first = op_partner(h, s->tail.first);
		if (s->tail.count > 0 && unanswered_way_of(s->tail.last) != UNANSWERED_DEFERRED)
			timeouts += s->tail.count;
		unexcused |= s->unexcused;
	}
	if (first == NULL || timeouts < STOPPED_MIN || !unexcused)
		return;
	is_partial = answered != NULL && answered > first;
	for (const struct series *s = tally->series; s < tally->series + tally->count; s++) {
		if (strcmp(s->node, node) != 0 || s->tail.count < (is_partial ? STOPPED_MIN : 1))
			continue;
		add_kind(stop, s->f);
		stop->since = MAX(stop->since, (is_partial ? op_partner(h, s->tail.first) : first)->time);
		stop->is_partial |= is_partial;
		is_named = true;
	}
	if (is_named)
		stop->nodes[stop->node_count++] = node;
}

static const char *
tell_late(struct arena *arena, const struct tally *tally, const struct history *h)
{
	const struct op *op = tally->latest;

	return arena_printf(arena,
	    SENTENCE("late-replies late time-out delay",
		"%zu of them got their reply after the time-out of %s, and up to %s after the request"),
	    tally->late, words_duration(arena, op->time - op_partner(h, op)->time),
	    words_duration(arena, delay_of(op)));
}

/* Where replies come late, those to the last requests may only be missing because the run has ended. */
static const char *
tell(struct arena *arena, const struct tally *tally, const struct history *h, const char *const *nodes, int64_t count)
{
	struct stop stop = {.nodes = arena_zero(arena, (size_t)count * sizeof(*stop.nodes)),
	    .kinds = arena_zero(arena, tally->count * sizeof(*stop.kinds))};
	const int64_t end = h->ops[h->count - 1].time;

	for (int64_t i = 0; i < count; i++)
		add_node(&stop, tally, h, nodes[i]);
	if (stop.node_count > 0 && (tally->late == 0 || end - stop.since > 2 * delay_of(tally->latest)))
		return arena_printf(arena,
		    "%s stopped answering%s by %.3f s, and no fault explains it. %zu of %zu operations timed out",
		    join(arena, stop.nodes, stop.node_count),
		    stop.is_partial ? arena_printf(arena, " %s requests", join(arena, stop.kinds, stop.kind_count))
				    : "",
		    (double)stop.since / (double)S_NS, tally->timeouts, tally->operations);
	if (stop.node_count == 0 && !tally->is_any_untouched &&
	    (tally->unexcused < FREQUENT_MIN || tally->unexcused * FREQUENT_IN < tally->operations))
		return NULL;
	return words_join(arena,
	    arena_printf(
		arena, "%zu of %zu operations timed out, %s", tally->unexcused, tally->operations, fault_free_words(h)),
	    ". ", tally->late > 0 ? tell_late(arena, tally, h) : NULL);
}

const char *
silence_warning(struct arena *arena, const struct history *history, const struct check_options *options,
    const char *const *nodes, const struct op **first)
{
	const struct tally tally = tally_of(history, options);
	const char *warning = tally.unexcused > 0 ? tell(arena, &tally, history, nodes, options->node_count) : NULL;

	*first = tally.first_unexcused;
	free(tally.series);
	return warning;
}
