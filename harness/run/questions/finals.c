/* The final phase: each worker does one operation, a sequence of its own, an audit, or what is listed. */
#include <sys/param.h>

#include "harness/check/final_reads.h"
#include "harness/run/generator/generator_internal.h"

#define RETRY_NS (2 * S_NS) /* the pause before a final operation that has failed is tried again */

static int64_t
final_due(struct generator *g, const struct worker *worker)
{
	const struct workload *workload = g->options->workload;
	const struct listed_op *op;

	if (list_has_finals(g)) {
		op = op_cursor_peek(&g->listed, worker->index, true);
		return op != NULL ? op->time : NEVER;
	}
	if (has_client_pattern(g->options, CLIENT_PATTERN_AUDIT))
		return client_patterns_audit_is_due(&g->patterns, worker->node) ? 0 : NEVER;
	if (workload->generator.final.due != NULL)
		return workload->generator.final.due(g->state, worker->index);
	return worker->final_due;
}

/*
 * Returns the index in `free` of the worker whose final operation comes first, a random one if several could begin now,
 * and sets when that is.
 */
static int
next_final(struct generator *g, int64_t *when)
{
	int start = g->free_count > 0 ? generator_any_place(g) : 0, first = 0;
	int64_t now = generator_elapsed(g);

	if (list_has_finals(g) && list_place(g, true) >= 0)
		start = list_place(g, true);
	*when = NEVER;
	for (int i = 0; i < g->free_count; i++) {
		int place = (start + i) % g->free_count;
		int64_t due = final_due(g, &g->workers[g->free[place]]);

		if (due >= *when)
			continue;
		first = place;
		*when = due > now ? due : now;
		if (due <= now)
			break;
	}
	return first;
}

static void
conclude(struct generator *g, struct worker *worker)
{
	const struct workload *workload = g->options->workload;
	struct op_template next = {.f = workload->generator.final.f, .now = generator_elapsed(g)};

	if (list_has_finals(g)) {
		list_invoke(g, worker, true);
		return;
	}
	if (has_client_pattern(g->options, CLIENT_PATTERN_AUDIT))
		client_patterns_audit(&g->patterns, worker->node, &next);
	else if (workload->generator.final.generate != NULL)
		workload->generator.final.generate(g->state, &g->random, &g->history->arena, worker->index, &next);
	worker->final_due = NEVER;
	generator_invoke(g, worker, &next, workload->generator.final.flagged);
}

/* A worker tries its one final operation again if that has failed. */
static void
learn(void *arg, struct worker *worker, const struct op *op)
{
	const struct generator *g = arg;
	const bool may_retry = !test_conduct(g->options)->has_fixed_limits || g->options->workload->maelstrom_lacks;

	if (op->type != OP_OK && may_retry && ++worker->final_failures < FINAL_READS_FAILURES)
		worker->final_due = op->time + RETRY_NS;
}

/* Returns whether it is too late for an operation. Nodes that made progress in the second half get the time again. */
static bool
is_cut_off(struct generator *g, int64_t when)
{
	const struct test_options *o = g->options;
	const int64_t limit = o->workload->generator.final.limit_s * S_NS;

	if (when < g->final_cutoff)
		return false;
	if (when == NEVER || o->workload->generator.final.progressed == NULL || test_conduct(o)->has_fixed_limits ||
	    o->schedule.inspects != INSPECTS_ALL)
		return true;
	if (list_has_finals(g))
		return false;
	if (o->workload->generator.final.progressed(g->state) > g->final_cutoff - limit / 2)
		g->final_cutoff += limit;
	return when >= g->final_cutoff;
}

/* Returns whether a worker would be done under Maelstrom, which repeats no operation and never extends the time. */
static bool
is_done_for_maelstrom(struct generator *g, const struct worker *worker)
{
	if (worker->final_failures > 0 && g->options->workload->generator.final.due == NULL)
		return true;
	return g->is_free[worker->index] && MAX(final_due(g, worker), generator_elapsed(g)) >= g->first_cutoff;
}

static void
note_maelstroms_end(struct generator *g)
{
	struct generator_progress *progress = &g->progress;

	if (progress->is_past_maelstrom)
		return;
	for (int i = 0; i < g->options->concurrency; i++)
		if (!is_done_for_maelstrom(g, &g->workers[i]))
			return;
	progress->is_past_maelstrom = true;
	net_find_service_request(g->net, &progress->asker, &progress->service);
}

static int64_t
ask(void *arg)
{
	struct generator *g = arg;

	note_maelstroms_end(g);
	for (;;) {
		int64_t when;
		int place = next_final(g, &when);

		if (is_cut_off(g, when))
			return NEVER;
		if (when > generator_elapsed(g))
			return when;
		conclude(g, generator_take(g, place));
	}
}

static const struct question_source finals = {.ask = ask, .learn = learn, .is_listed = true};

void
final_begin(void *arg)
{
	struct generator *g = arg;
	int limit_s = g->options->workload->generator.final.limit_s;

	g->progress.phase = PHASE_FINAL;
	g->progress.final_from = g->history->count;
	g->first_cutoff = g->final_cutoff = limit_s > 0 ? generator_elapsed(g) + limit_s * S_NS : NEVER;
	asking_begin(g, &finals, g, 0);
	generator_advance(g);
}
