/* A node has stopped answering a kind of request if its last ones all timed out, and a fault does not excuse them all.
 */
#include "silence.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "calm.h"
#include "common/runtime/short_name.h"
#include "common/toolkit/array.h"

#define STOPPED_MIN  2  /* time-outs in a row; a single one says little */
#define FREQUENT_MIN 10 /* in a run with faults, scattered time-outs are worth a warning from so many on, */
#define FREQUENT_IN  10 /* if they are also one in so many operations */
#define NAMES_MAX    4  /* further nodes are only counted */

/* The requests of one kind to one node. */
struct series {
	const char *node, *f;
	const struct op *answered; /* the last invocation that did not time out; NULL: there is none */
	const struct op *first;    /* the first invocation after that one */
	size_t timeouts;           /* from `first` on */
	bool unexcused;            /* one of these timed out in a fault-free period */
};

struct tally {
	struct series *series;
	size_t count, capacity;
	size_t operations, timeouts, unexcused;
	const struct op *first_unexcused;
	bool has_faults;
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

static void
note_answers(struct tally *tally, const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		struct series *s;

		if (!is_completion(op))
			continue;
		tally->operations++;
		s = series_of(tally, op);
		if (!op->timed_out && (s->answered == NULL || s->answered < op_partner(h, op)))
			s->answered = op_partner(h, op);
	}
}

static void
note_timeouts(struct tally *tally, const struct history *h, const struct check_options *options)
{
	struct calm calm = calm_begin(options);

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct op *invocation = op_partner(h, op);
		struct series *s;
		bool unexcused;

		calm_note(&calm, op);
		if (!is_completion(op) || !op->timed_out)
			continue;
		unexcused = calm_has_recovered(&calm, op->time) && calm.changed <= invocation->time;
		tally->timeouts++;
		if (unexcused && tally->unexcused++ == 0)
			tally->first_unexcused = op;
		s = series_of(tally, op);
		if (s->answered != NULL && invocation < s->answered)
			continue;
		if (s->first == NULL || invocation < s->first)
			s->first = invocation;
		s->timeouts++;
		s->unexcused |= unexcused;
	}
	tally->has_faults = calm.disturbed;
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

static void
add_node(struct stop *stop, const struct tally *tally, const char *node)
{
	const struct op *answered = NULL;
	struct series all = {0};

	for (const struct series *s = tally->series; s < tally->series + tally->count; s++) {
		if (strcmp(s->node, node) != 0)
			continue;
		if (s->answered != NULL && (answered == NULL || answered < s->answered))
			answered = s->answered;
		if (s->first != NULL && (all.first == NULL || s->first < all.first))
			all.first = s->first;
		all.timeouts += s->timeouts;
		all.unexcused |= s->unexcused;
	}
	if (all.first == NULL || all.timeouts < STOPPED_MIN || !all.unexcused)
		return;
	if (answered == NULL || answered < all.first) {
		stop->nodes[stop->node_count++] = node;
		stop->since = MAX(stop->since, all.first->time);
		for (const struct series *s = tally->series; s < tally->series + tally->count; s++)
			if (strcmp(s->node, node) == 0 && s->first != NULL)
				add_kind(stop, s->f);
		return;
	}
	all.timeouts = 0;
	for (const struct series *s = tally->series; s < tally->series + tally->count; s++) {
		if (strcmp(s->node, node) != 0 || s->timeouts < STOPPED_MIN || s->first == NULL)
			continue;
		if (all.timeouts++ == 0)
			stop->nodes[stop->node_count++] = node;
		add_kind(stop, s->f);
		stop->since = MAX(stop->since, s->first->time);
		stop->is_partial = true;
	}
}

static const char *
tell(struct arena *arena, const struct tally *tally, const char *const *nodes, int64_t node_count)
{
	struct stop stop = {.nodes = arena_zero(arena, (size_t)node_count * sizeof(*stop.nodes)),
	    .kinds = arena_zero(arena, tally->count * sizeof(*stop.kinds))};

	for (int64_t i = 0; i < node_count; i++)
		add_node(&stop, tally, nodes[i]);
	if (stop.node_count > 0)
		return arena_printf(arena,
		    "%s stopped answering%s by %.3f s, and no fault explains it. %zu of %zu operations timed out",
		    join(arena, stop.nodes, stop.node_count),
		    stop.is_partial ? arena_printf(arena, " %s requests", join(arena, stop.kinds, stop.kind_count))
				    : "",
		    (double)stop.since / (double)S_NS, tally->timeouts, tally->operations);
	if (tally->has_faults &&
	    (tally->unexcused < FREQUENT_MIN || tally->unexcused * FREQUENT_IN < tally->operations))
		return NULL;
	return arena_printf(
	    arena, "%zu of %zu operations timed out while no fault was in force", tally->unexcused, tally->operations);
}

const char *
silence_warning(struct arena *arena, const struct history *history, const struct check_options *options,
    const char *const *nodes, const struct op **first)
{
	struct tally tally = {0};
	const char *warning = NULL;
	size_t answered = 0;

	while (answered < history->count && !history->ops[answered].timed_out)
		answered++;
	if (answered == history->count)
		return NULL;
	note_answers(&tally, history);
	note_timeouts(&tally, history, options);
	if (tally.unexcused > 0)
		warning = tell(arena, &tally, nodes, options->node_count);
	*first = tally.first_unexcused;
	free(tally.series);
	return warning;
}
