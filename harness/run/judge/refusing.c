/* Each series is found by walking back from the end of the history. */
#include "refusing.h"

#include <string.h>

#include "followers.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/explain/unanswered.h"
#include "harness/explain/words.h"
#include "harness/run/workload/workload.h"
#include "harness/value/op_error.h"
#include "harness/value/sentence.h"
#include "liveness.h"
#include "no_reply.h"
#include "refusals.h"

struct search {
	const struct history *history;
	const struct workload *workload;
	const struct check_options *options;
	size_t final_from;
};

static bool
is_listed(const char *const *names, const char *name)
{
	for (; names != NULL && *names != NULL; names++)
		if (strcmp(*names, name) == 0)
			return true;
	return false;
}

bool
refusing_shares_resource(const struct workload *workload)
{
	for (const char *const *f = workload->liveness.kinds; f != NULL && *f != NULL; f++)
		if (workload_allows(workload, ERROR_TEMPORARILY_UNAVAILABLE, *f, false))
			return is_listed(workload->liveness.collisions, "temporarily-unavailable");
	return false;
}

/*
 * An answer such as "no such key" is about the state, and so is error 11 where it means that others hold what was
 * asked for. The checkers judge those. In a slow network, a node that gives up after a long try has timed out.
 */
bool
refusing_counts(
    const struct workload *workload, const struct check_options *options, const char *error, int64_t waited_ns)
{
	if (error == NULL || !error_is_named(error) || (waited_ns >= S_NS && no_reply_may_be_latency(options)))
		return false;
	if (strcmp(error, "temporarily-unavailable") == 0)
		return !refusing_shares_resource(workload);
	return strcmp(error, "abort") == 0 || !is_listed(workload->liveness.answers, error);
}

static bool
is_refusal(const struct search *s, const struct op *op)
{
	return op->error != NULL && op->pair >= 0 &&
	       refusing_counts(s->workload, s->options, op_error_name(op), op->time - s->history->ops[op->pair].time) &&
	       unanswered_way_of(op) == UNANSWERED_NOT;
}

static bool
is_worth_searching(const struct search *s)
{
	size_t refusals = 0;

	for (const struct op *op = s->history->ops; op < s->history->ops + s->history->count; op++)
		refusals += is_refusal(s, op);
	return refusals >= REFUSING_MIN && !s->options->is_never_fault_free &&
	       !history_excuses(s->history, EXCUSE_ERROR);
}

static bool
has_served(const struct search *s, const char *node)
{
	for (const struct op *op = s->history->ops; op < s->history->ops + s->history->count; op++)
		if (op_is_client(op) && liveness_is_answer(s->workload, op) && strcmp(op->node, node) == 0)
			return true;
	return false;
}

/* A single node has a series only if it has served some request, and does not refuse like a follower. */
static struct refusal_series
series_of(const struct search *s, const struct subkind *kind, const char *node)
{
	struct refusal_series series = {.kind = kind->name, .node = node};

	for (size_t i = s->history->count; i-- > 0;) {
		const struct op *op = &s->history->ops[i], *asked = op_partner(s->history, op);

		if (!op_is_client(op) || op->type == OP_INVOKE || asked == NULL || !liveness_kind_has(kind, asked) ||
		    (node != NULL && strcmp(op->node, node) != 0))
			continue;
		if (!is_refusal(s, op) && liveness_is_answer(s->workload, op))
			return series;
		if (!is_refusal(s, op) || op->final || (size_t)op->pair >= s->final_from || review_is_question(op) ||
		    (node != NULL && followers_refuse(s->workload, op)))
			continue;
		if (series.count++ == 0)
			series.last = i;
		series.first = i;
	}
	return node == NULL || has_served(s, node) ? series : (struct refusal_series){};
}

struct refusal_series *
refusing_find(struct arena *arena, const struct history *history, const struct workload *workload,
    const struct check_options *options, size_t final_from)
{
	const struct search s = {history, workload, options, final_from};
	const size_t nodes = options->nodes != NULL ? (size_t)options->node_count : 0;
	struct refusal_series *all, *next;
	const struct op **shed;
	size_t count = 0;

	if (!is_worth_searching(&s))
		return arena_zero(arena, sizeof(*all));
	for (shed = refusals_find_shed(arena, history, workload, options); shed[count] != NULL;)
		count++;
	all = next = arena_zero(arena, (count + WORKLOAD_KINDS_MAX * (nodes + 1) + 1) * sizeof(*all));
	for (; *shed != NULL; shed++) {
		const size_t place = (size_t)(*shed - history->ops);

		*next++ = (struct refusal_series){.kind = (*shed)->f,
		    .node = (*shed)->node,
		    .first = place,
		    .last = place,
		    .count = 1,
		    .is_shed = true};
	}
	for (int i = 0; liveness_kind(workload, i).name != NULL; i++) {
		const struct subkind kind = liveness_kind(workload, i);

		/* Another node may serve the rechecks of the cluster's series, so each node's own series follows it. */
		if ((*next = series_of(&s, &kind, NULL)).count >= REFUSING_MIN)
			next++;
		for (size_t node = 0; node < nodes; node++)
			if ((*next = series_of(&s, &kind, options->nodes[node])).count >= REFUSING_MIN)
				next++;
	}
	*next = (struct refusal_series){};
	return all;
}

const struct refusal_series *
refusing_lasting(const struct refusal_series *series, const struct history *h, const struct check_options *options)
{
	for (; series->count > 0; series++)
		if (series->count >= ALWAYS_REFUSED_MAX &&
		    h->ops[series->last].time - h->ops[series->first].time >= fault_free_begin(options).settle_ns)
			return series;
	return NULL;
}

static const char *
tell(struct arena *arena, const struct history *history, const struct refusal_series *series)
{
	const char *time = words_time(arena, history->ops[series->first].time);

	if (series->is_shed)
		return arena_printf(arena,
		    SENTENCE("refused-for-good node kind time excuse", "%s refused %s with error 11 at %s, %s"),
		    series->node, words_article(arena, series->kind), time, fault_free_words(history));
	return arena_printf(arena,
	    SENTENCE(
		"kind-refused-for-good who kind from count excuse", "%s refused every %s from %s on, %zu in a row, %s"),
	    series->node != NULL ? series->node : "the cluster", series->kind, time, series->count,
	    fault_free_words(history));
}

static struct fact
fact_of(struct arena *arena, const struct history *history, const struct refusal_series *series)
{
	const struct op *first = &history->ops[series->first], *last = &history->ops[series->last];
	struct named_error error = {.name = series->is_shed ? REFUSALS_ERROR : ALWAYS_REFUSED_ERROR};
	const char *what = tell(arena, history, series);
	const char *seen = series->node != NULL ? what : arena_printf(arena, "T%s", what + 1);

	if (series->retried_ns > 0)
		seen = arena_printf(arena,
		    SENTENCE("refused-when-retried before time", "%s. eddy then repeated the last request for %s, with "
								 "nothing else in flight, but it never succeeded"),
		    seen, words_duration(arena, series->retried_ns));
	named_error_tell(arena, &error, first != last ? first : NULL, last, "%s.", seen);
	return (struct fact){.kind = FACT_ALWAYS_REFUSED,
	    .signature = error.name,
	    .text = what,
	    .overlooked = what,
	    .evidence = refusals_evidence(arena, &error, seen),
	    .is_minor = true};
}

void
refusing_add_fact(struct facts *facts, const struct history *history, const struct refusal_series *series)
{
	if (series != NULL)
		facts_add(facts, fact_of(facts->arena, history, series));
}
