/* The liveness phase: operations until every node has done every kind of them, or until the time is up. */
#include <sys/param.h>

#include "harness/run/generator/generator_internal.h"

/* The mean time between operations of this phase, and how many are drawn to find one that is needed. */
#define PROBE_GAP_NS (20 * MS_NS)
#define PROBE_DRAWS  32

#define PROBE_SLOW_COUNT 30

/* Returns whether a worker is free, its node still has something to prove, and no listed operation comes first. */
static bool
is_wanted(struct generator *g, int worker)
{
	return g->is_free[worker] && liveness_lacks_any(&g->liveness, g->workers[worker].node) &&
	       !(list_is_given(g) && op_cursor_peek(&g->listed, worker, false) != NULL);
}

/*
 * Draws an operation that the node of a free worker still has to prove. Asks the workers in turn, each as if no other
 * were free, and discards operations that are not needed. Returns its worker, or NULL if there is none now.
 *
 * A needed operation may only follow another one, as a compare-and-set follows a write. After a failure that one is
 * needed again, too, except while faults last. So then the last draw is taken, whatever it is.
 */
static struct worker *
draw_probe(struct generator *g, struct op_template *next)
{
	int count = g->options->concurrency;

	for (int tries = 0, idle = 0; tries < PROBE_DRAWS && idle < count;) {
		struct worker *worker = &g->workers[g->probed];

		g->probed = (g->probed + 1) % count;
		if (!is_wanted(g, worker->index)) {
			idle++;
			continue;
		}
		idle = 0;
		tries++;
		if (!generator_draw_for(g, worker, next))
			return NULL;
		if (!generator_may_do(next, worker->index))
			continue;
		if (liveness_lacks(&g->liveness, worker->node, next->f) ||
		    (g->liveness.has_cores && tries == PROBE_DRAWS))
			return worker;
	}
	return NULL;
}

/*
 * A node that is alive, but slower than the probes come, would fail some of them for ever. So once a quarter of the
 * time is gone, they become rare: each node gets about PROBE_SLOW_COUNT in as much time as has passed.
 */
static int64_t
mean_gap(const struct generator *g)
{
	int64_t passed = loop_now(g->loop) - g->liveness.began;
	int64_t slow = passed / PROBE_SLOW_COUNT / g->options->cluster.node_count;

	return passed > (g->cutoff - g->liveness.began) / 4 && slow > PROBE_GAP_NS ? slow : PROBE_GAP_NS;
}

static void
probe(struct generator *g)
{
	struct op_template next;
	struct worker *worker = draw_probe(g, &next);

	g->has_outlasted_list = list_has_probes(g);
	g->due = loop_now(g->loop) + (int64_t)random_below(&g->random, 2 * (uint64_t)mean_gap(g));
	if (worker != NULL)
		generator_invoke(g, generator_take(g, generator_place_of(g, worker)), &next, false);
}

/*
 * Returns when the next operation is to be drawn; NEVER if none is needed now.
 *
 * A recording ends with its run's proof, and another version of the program may need longer. No drawn phase is silent
 * for half of its time. So after such a silence the replay has left the recorded run, and draws its own probes.
 */
static int64_t
draw_due(struct generator *g)
{
	const bool follows_list = list_has_probes(g) && !g->has_outlasted_list;

	if (follows_list && !(list_is_done(g) && g->listed.list->is_exact))
		return NEVER;
	for (int i = 0; i < g->free_count; i++)
		if (is_wanted(g, g->free[i]))
			return g->due +
			       (follows_list ? (int64_t)(g->options->schedule.liveness_s * (double)S_NS) / 2 : 0);
	return NEVER;
}

/*
 * A list does not say where the first of two phases ends. That one ends with its proof, as it did when recorded.
 * Without a proof, the recorded phase lasted until its deadline, and so does that of an exact list.
 */
static bool
is_proven(struct generator *g)
{
	if (!list_has_probes(g))
		return liveness_is_proven(&g->liveness);
	if (list_is_done(g) && (!g->listed.list->is_exact || liveness_is_proven(&g->liveness)))
		return true;
	return g->liveness.has_cores && liveness_is_complete(&g->liveness);
}

/* Operations in flight are waited for, since they may still fail. */
static int64_t
ask(void *arg)
{
	struct generator *g = arg;

	for (;;) {
		const int64_t now = loop_now(g->loop), listed = list_is_given(g) ? list_due(g) : NEVER,
			      drawn = draw_due(g), due = MIN(MIN(listed, drawn), g->cutoff);

		if (now >= g->cutoff || is_proven(g))
			return NEVER;
		if (due > now)
			return due - g->progress.started;
		if (listed <= now)
			list_invoke(g, generator_take(g, list_place(g, false)), false);
		else
			probe(g);
	}
}

/* The next probe comes later than this completion, so that a recorded list keeps their order. */
static void
learn(void *arg, struct worker *worker, const struct op *op)
{
	struct generator *g = arg;

	liveness_learn(&g->liveness, &g->history->arena, worker->node, op);
	if (g->due <= loop_now(g->loop))
		g->due = loop_now(g->loop) + 1;
}

/* A node cannot fail for a kind of operation that nobody has asked of it. Returns whether the phase gets more time. */
static bool
extend(struct generator *g)
{
	const int64_t now = loop_now(g->loop);

	if (now < g->cutoff || (list_has_probes(g) && list_is_done(g)) || !liveness_extend(&g->liveness))
		return false;
	g->cutoff = now + (int64_t)(g->options->schedule.liveness_s * (double)S_NS);
	return true;
}

static int64_t
end_round(void *arg)
{
	struct generator *g = arg;
	const bool has_encore =
	    !g->liveness.has_cores && !list_is_given(g) && is_proven(g) && liveness_encore(&g->liveness, g->history);

	return has_encore || extend(g) ? 0 : NEVER;
}

static const struct question_source probes = {.ask = ask, .learn = learn, .end_round = end_round, .is_listed = true};

/* ---- the steps of the phase ------------------------------------------------ */

/* Begins a phase, whose first probe is due at that time. It asks all nodes that have clients. */
static void
begin_phase(struct generator *g, int64_t start)
{
	g->due = start + 1; /* later than the phase before, which is how a recorded list tells them apart */
	g->cutoff = start + (int64_t)(g->options->schedule.liveness_s * (double)S_NS);
	g->liveness_step = STEP_PROBES;
	asking_begin(g, &probes, g, 0);
	liveness_free(&g->liveness);
	liveness_begin(&g->liveness, g->options, list_has_probes(g), start);
	for (int node = 0; node < g->options->cluster.node_count; node++)
		if (nemesis_honest(&g->nemesis, node) != node)
			liveness_excuse(&g->liveness, node);
}

static void
begin_healed(struct generator *g)
{
	generator_heal(g, 0);
	begin_phase(g, loop_now(g->loop));
}

/* Returns whether there is any core. */
static bool
begin_with_cores(struct generator *g, int64_t start)
{
	const struct outage outage = nemesis_outage(&g->nemesis);

	begin_phase(g, start);
	return liveness_ask_cores(&g->liveness, &outage, &g->history->arena);
}

/* Returns when the last request ended. Unlike the end of the main phase, that is just the same in a replay. */
static int64_t
last_completion(const struct history *history)
{
	for (size_t i = history->count; i-- > 0;)
		if (op_is_client(&history->ops[i]))
			return history->ops[i].time;
	return 0;
}

/* Returns whether the promise covers the faults. */
static bool
begin_with_survivors(struct generator *g, const struct outage *outage, int64_t start)
{
	const bool *survivors =
	    lasting_survivors(&g->nemesis.done, outage, g->options->nemesis.core, &g->history->arena);
	const int64_t quiet = last_completion(g->history) + CORE_SETTLE_NS;

	if (survivors == NULL)
		return false;
	g->survivors = survivors_begin(g, outage, survivors, MAX(start - g->progress.started, quiet));
	g->liveness_step = STEP_BEFORE_PROBES;
	return true;
}

/* Begins the phase with lasting faults. Returns false if there are none, or if they leave nothing to check. */
static bool
begin_lasting(struct generator *g)
{
	const struct outage outage = nemesis_outage(&g->nemesis);
	const int64_t now = loop_now(g->loop),
		      start = MAX(now, g->progress.started + g->nemesis.changed + CORE_SETTLE_NS);

	if (outage_lasting(&outage) == 0 || !begin_with_cores(g, start) ||
	    (test_has_survivors(g->options) && !begin_with_survivors(g, &outage, start)))
		return false;
	generator_heal(g, outage_lasting(&outage));
	return true;
}

static void
end_with_cores(struct generator *g)
{
	if (g->survivors == NULL) {
		begin_healed(g);
		return;
	}
	g->liveness_step = STEP_AFTER_PROBES;
	survivors_resume(g->survivors);
}

/* If keys may be read-only, the probes might draw only those, so they are left out. */
bool
probing_continues(struct generator *g)
{
	g->liveness.ended = loop_now(g->loop);
	if (g->liveness_step == STEP_PROBES
		? !g->liveness.has_cores || !is_proven(g) || !liveness_is_proven(&g->liveness)
		: survivors_have_failed(g->survivors))
		return false;
	if (g->liveness_step == STEP_AFTER_PROBES)
		begin_healed(g);
	else if (g->liveness_step == STEP_PROBES || g->options->nemesis.core.read_only)
		end_with_cores(g);
	else
		begin_with_cores(g, loop_now(g->loop));
	return true;
}

void
probing_begin(struct generator *g)
{
	g->progress.phase = PHASE_LIVENESS;
	if (!test_has_core(g->options) || g->healed != 0 || !begin_lasting(g))
		begin_healed(g);
}
