/* One worker of each node does that node's reads in order, and repeats a read until it finds something. */
#include "inspection.h"

#include <sys/param.h>

#include "generator_internal.h"
#include "harness/check/calm.h"

/* The pause before a read is repeated doubles, within these limits. */
#define FIRST_PAUSE_NS (100 * MS_NS)
#define PAUSE_MAX_NS   (1 * S_NS)

/* Simulated time is cheap, so nodes that back off for long get so many times the usual time to recover. */
#define SIMULATED_PATIENCE 6

/* After these faults even a correct node may lack a write, unless it promises more than its workload asks for. */
#define DESTRUCTIVE                                                                                      \
	(FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_DISK) | FAULT_BIT(FAULT_CLOCK) | FAULT_BIT(FAULT_LIE) | \
	    FAULT_BIT(FAULT_TIMER))

struct inspection {
	struct misses *misses;
	int64_t deadline; /* on the loop's clock: a read that begins from then on is not repeated */
	int count;
	struct reader {
		const struct value *reads;
		size_t done;
		int64_t due, pause_ns;
		bool is_late; /* its last read began at the deadline or later */
	} * readers;          /* by worker */
};

bool
inspection_is_wanted(const struct test_options *o)
{
	const struct inspector *inspector = o->workload->checker.inspector;

	if (inspector == NULL || o->schedule.skips_inspection || o->scheduler != NULL)
		return false;
	return (o->check.strict || !o->called_maelstrom) && inspector->is_needed(&o->check);
}

static bool
may_have_lost_writes(const struct nemesis *nemesis)
{
	for (size_t i = 0; i < nemesis->done.count; i++)
		if (nemesis->done.events[i].start && (FAULT_BIT(nemesis->done.events[i].kind) & DESTRUCTIVE) != 0)
			return true;
	return false;
}

static int64_t
time_to_recover(const struct generator *g)
{
	const struct check_options options = run_check_options(g->options);
	int64_t ns = calm_begin(&options).settle_ns;

	return loop_is_virtual(g->loop) ? SIMULATED_PATIENCE * ns : ns;
}

bool
inspection_begin(struct generator *g, struct history *history, struct misses *misses)
{
	const struct test_options *o = g->options;
	struct inspection *in;
	size_t reads = 0;

	if (!inspection_is_wanted(o) || g->progress.phase != PHASE_DONE || may_have_lost_writes(&g->nemesis))
		return false;
	in = arena_zero(&history->arena, sizeof(*in));
	in->count = MIN(o->concurrency, o->cluster.node_count);
	in->readers = arena_zero(&history->arena, (size_t)in->count * sizeof(*in->readers));
	for (int i = 0; i < in->count; i++) {
		in->readers[i].reads = o->workload->checker.inspector->reads(
		    &history->arena, g->history, o->cluster.nodes[g->workers[i].node]);
		in->readers[i].pause_ns = FIRST_PAUSE_NS;
		reads += in->readers[i].reads->count;
	}
	if (reads == 0)
		return false;
	*misses = (struct misses){.waited_ns = time_to_recover(g)};
	misses->reads = arena_zero(&history->arena, (size_t)in->count * sizeof(*misses->reads));
	in->misses = misses;
	in->deadline = loop_now(g->loop) + misses->waited_ns;
	g->inspection = in;
	g->history = g->nemesis.history = history;
	g->traced = MIN(g->traced, history->count);
	generator_heal(g, 0);
	generator_wake_at(g, loop_now(g->loop));
	return true;
}

/* A node that does not answer in the end is given up without a miss: that is for --liveness to judge. */
void
inspection_learn(struct generator *g, const struct worker *worker, const struct op *op)
{
	struct inspection *in = g->inspection;
	struct reader *reader = &in->readers[worker->index];

	if (op->type == OP_OK && !g->options->workload->checker.inspector->misses(op)) {
		reader->done++;
	} else if (!reader->is_late) {
		reader->due = MIN(loop_now(g->loop) + reader->pause_ns, in->deadline);
		reader->pause_ns = MIN(2 * reader->pause_ns, PAUSE_MAX_NS);
	} else {
		reader->done = reader->reads->count;
		if (op->type == OP_OK)
			in->misses->reads[in->misses->count++] = g->history->ops[g->history->count - 1];
		else
			in->misses->evader = g->options->cluster.nodes[worker->node];
	}
}

bool
inspection_is_over(struct generator *g)
{
	struct inspection *in = g->inspection;
	int64_t now = loop_now(g->loop), next = NEVER;

	for (int i = 0; i < in->count; i++) {
		struct reader *reader = &in->readers[i];

		while (g->is_free[i] && reader->done < reader->reads->count && reader->due <= now) {
			const struct op_template read = {.f = g->options->workload->checker.inspector->f,
			    .value = reader->reads->items[reader->done]};

			reader->is_late = now >= in->deadline;
			generator_invoke(g, generator_take(g, generator_place_of(g, &g->workers[i])), &read, false);
		}
		if (g->is_free[i] && reader->done < reader->reads->count)
			next = MIN(next, reader->due);
	}
	return (next == NEVER && g->free_count == g->options->concurrency) || generator_wake_at(g, next);
}
