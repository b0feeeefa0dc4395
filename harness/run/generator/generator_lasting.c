/*
 * The end of the main phase with --core: the faults that will last begin.
 *
 * For the check of the survivors (lasting.h), all other faults end first. Clients then work only around each lasting
 * fault, so that it meets operations in flight. Mostly they stop at once, since a later write may repair
 * the damage. Otherwise they go on, so that work piles up for the nodes that are gone.
 */
#include <string.h>

#include "generator_internal.h"

#define AIM_NS    S_NS /* a kill may come so much earlier, to fall between two messages */
#define AIM_EVERY 2    /* one in so many chances for that is taken */

/* How a lasting fault comes about. */
struct lasting_pace {
	int64_t rest_ns;  /* nothing happens for so long */
	int64_t lead_ns;  /* then clients work for so long before the fault */
	int64_t onset_ns; /* see struct lasting_draw */
	int64_t gap_ns;   /* twice the mean time between operations */
};

/* The only one that is fair to a promise without `mixed`. */
static const struct lasting_pace after_repair = {.rest_ns = LASTING_REPAIR_S * S_NS,
    .lead_ns = 2 * S_NS,
    .onset_ns = LASTING_ONSET_MS * MS_NS * 4 / 5,
    .gap_ns = S_NS / 5};
static const struct lasting_pace at_once = {.lead_ns = 2 * S_NS, .onset_ns = S_NS, .gap_ns = S_NS / 5};
/* A few operations spread as far as they can, so that no node waits for an answer when the victim dies. */
static const struct lasting_pace when_idle = {
    .rest_ns = 3 * S_NS, .lead_ns = 4 * S_NS, .onset_ns = 4 * S_NS, .gap_ns = 6 * S_NS};

static struct fault_event *
last_ordered(struct generator *g)
{
	return &g->nemesis.ordered.events[g->nemesis.ordered.count - 1];
}

static void
end_after_fault(struct generator *g, int64_t time)
{
	g->cutoff = g->progress.started + time + 1 + (random_below(&g->lasting.random, 3) == 0 ? CORE_SETTLE_NS : 0);
}

/* ---- a kill in the middle of a turn ---------------------------------------- */

/* Brings the ordered kill forward, so that its victim has sent only a part of this turn's messages. */
static void
on_sent(void *arg, const struct envelope *message)
{
	struct generator *g = arg;
	struct fault_event *kill = last_ordered(g);
	const int64_t now = generator_elapsed(g);
	struct fault_target *target;

	if (now < kill->time - AIM_NS || now + 1 >= kill->time ||
	    strcmp(message->src, g->options->cluster.nodes[kill->targets[0].node]) != 0)
		return;
	g->lasting.sent = now == g->lasting.sent_at ? g->lasting.sent + 1 : 1;
	g->lasting.sent_at = now;
	if (g->lasting.sent == 1 || random_below(&g->lasting.random, AIM_EVERY) > 0)
		return;
	target = arena_zero(&g->history->arena, sizeof(*target));
	target->node = kill->targets[0].node;
	target->values[KILL_BEFORE_MESSAGE] = g->lasting.sent;
	kill->targets = target;
	kill->time = now + 1;
	end_after_fault(g, kill->time);
	generator_wake_at(g, loop_now(g->loop) + 1);
}

/* ---- the faults ------------------------------------------------------------ */

static void
order_fault(struct generator *g, const struct lasting_pace *pace)
{
	const struct lasting_draw draw = {.promise = g->options->nemesis.core,
	    .allowed = g->options->nemesis.faults,
	    .spared = g->nemesis.bounds.spared,
	    .onset_ns = pace->onset_ns,
	    .random = &g->lasting.random,
	    .arena = &g->history->arena};
	const struct outage outage = nemesis_ordered_outage(&g->nemesis);
	const int64_t time = generator_elapsed(g) + pace->rest_ns + pace->lead_ns;
	const size_t first = g->nemesis.ordered.count;

	lasting_draw(&g->nemesis.ordered, &draw, &outage, g->lasting.kind, time);
	g->lasting.left--;
	g->due = loop_now(g->loop) + pace->rest_ns + MS_NS;
	g->gap_ns = pace->gap_ns;
	end_after_fault(g, time);
	if (loop_is_virtual(g->loop) && g->nemesis.ordered.count == first + 1 && last_ordered(g)->kind == FAULT_KILL &&
	    last_ordered(g)->target_count == 1)
		net_watch(g->net, &(struct net_watcher){.sent = on_sent, .arg = g});
}

static bool
begin_for_survivors(struct generator *g)
{
	const struct test_options *o = g->options;
	const struct core_promise promise = o->nemesis.core;
	unsigned kinds;
	int liars = 0;

	for (int node = 0; node < o->cluster.node_count; node++)
		liars += g->nemesis.liars[node];
	if ((kinds = lasting_possible(promise, o->nemesis.faults, o->cluster.node_count, liars)) == 0)
		return false;
	g->lasting.kind = lasting_draw_kind(kinds, &g->lasting.random);
	g->lasting.left = g->lasting.kind == LASTING_SECOND_DEATH ? 2 : 1;
	g->message_budget = 0;
	nemesis_leave_core(&g->nemesis, promise, 0, &g->lasting.random, generator_elapsed(g) + 1);
	if (promise.survives != LASTING_ALL)
		order_fault(g, &after_repair);
	else
		order_fault(g, random_below(&g->lasting.random, 2) == 0 ? &at_once : &when_idle);
	return true;
}

static void
begin_for_cores(struct generator *g)
{
	nemesis_leave_core(
	    &g->nemesis, g->options->nemesis.core, g->nemesis.faults, &g->lasting.random, generator_elapsed(g) + 1);
	g->cutoff = loop_now(g->loop) + CORE_SETTLE_NS;
	if (g->message_budget > 0)
		g->message_budget = net_stats(g->net)->all.received + 1 + g->message_budget / 3;
}

bool
lasting_prolong(struct generator *g)
{
	const struct test_options *o = g->options;

	if (!test_has_core(o) || o->nemesis.list != NULL)
		return false;
	net_watch(g->net, NULL);
	if (g->lasting.left > 0) {
		order_fault(g, &after_repair);
		return true;
	}
	if (g->lasting.has_begun)
		return false;
	g->lasting.has_begun = true;
	generator_end_adversary(g);
	random_seed(&g->lasting.random, o->seed, "core", 0);
	if (test_has_survivors(o))
		return begin_for_survivors(g);
	begin_for_cores(g);
	return true;
}
