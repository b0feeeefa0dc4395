/* Sorts the steps of nodes into kinds, and carries out the plans for the rare ones. Chances are in thousandths. */
#include "adversary.h"

#include <stdlib.h>
#include <string.h>

#include "depose.h"
#include "harness/value/digest.h"
#include "memory.h"
#include "message_shape.h"

#define KINDS_MAX   1024 /* steps of further kinds count as common */
#define KIND_PROBES 8
#define RARE_ANYWAY 3 /* the first steps of each kind are rare, however few steps there have been */
#define FUSE_MAX    5
#define RESTART_NS  2      /* just after the kill */
#define MOMENT_NS   700000 /* enough for the next message without latency */

#define COMPANY_CHANCE 700 /* of each further node that could be cut off together with one */
#define ONE_WAY_CHANCE 300
#define EXILE_CHANCE   120 /* that a message between two nodes that are cut off is kept: others may never know of it */
#define HOLD_RARITY    4   /* a message that is held is missed, so this happens less often than copying would */

struct plan {
	enum action action;
	bool has_fuse; /* it is carried out up to FUSE_MAX steps of the node later */
	bool partly;   /* only some of the step's messages get out, or are hit */
	bool others;   /* a kill or pause hits all other nodes instead */
};

struct kind {
	uint64_t hash, count; /* a count of 0: the entry is free */
	struct plan plan;
};

/* A node's latest step: all that it sends at one time, after a message or a timer. */
struct step {
	int64_t time;
	uint64_t cause;    /* the shape of the message; 0: a timer */
	uint64_t sent;     /* the shape of the last message that it sent; 0: none */
	bool with_service; /* the node has heard from a service, in any step */
	bool is_start;     /* it handles init: to strike there would only restart the node for ever */
	int64_t reminded;
	struct plan armed;
	int fuse; /* steps until `armed` is carried out; 0: nothing is armed */
};

struct adversary {
	struct loop *loop;
	struct fault_world world;
	struct nemesis_plan plan;
	uint64_t seed;
	struct random random;
	struct temper temper;
	struct strikes *strikes;
	struct depose *depose; /* NULL, unless that is the tactic */
	uint64_t timer, step_count;
	uint64_t init_type, error_type;
	struct step steps[NODE_SET_MAX];
	struct kind kinds[KINDS_MAX];
};

/* ---- draws --------------------------------------------------------------- */

static bool
happens(struct adversary *a, int chance)
{
	return chance > 0 && (int)random_below(&a->random, 1000) < chance;
}

static bool
may(const struct adversary *a, enum fault_kind kind)
{
	return faults_allow(a->plan.faults, kind);
}

static int
any_node(struct adversary *a)
{
	return (int)random_below(&a->random, (uint64_t)a->world.node_count);
}

static node_set
everybody(const struct adversary *a)
{
	return node_set_all(a->world.node_count);
}

static int64_t
duration(struct adversary *a)
{
	return strike_duration(&a->random, a->plan.interval_s);
}

/* ---- old messages -------------------------------------------------------- */

static void
keep(struct adversary *a, int node, int dest, int chance)
{
	if (may(a, FAULT_COPY) && happens(a, chance))
		strike_intercept(a->strikes, FAULT_COPY, node, NODE_BIT(dest));
	else if (!may(a, FAULT_COPY) && may(a, FAULT_HOLD) && happens(a, chance / HOLD_RARITY))
		strike_intercept(a->strikes, FAULT_HOLD, node, NODE_BIT(dest));
}

/* Messages for a node that is out would be wasted. They do more harm when it is back and has moved on. */
static void
bring_back(struct adversary *a, node_set receivers)
{
	receivers &= ~strikes_victims(a->strikes);
	if (may(a, FAULT_COPY) && happens(a, a->temper.again_chance))
		strike_repeat(a->strikes, receivers);
	else
		strike_release(a->strikes, receivers);
}

/* ---- actions ------------------------------------------------------------- */

static void
isolate(struct adversary *a, int node)
{
	bool one_way = (a->plan.partitions & PARTITION_BIT(PARTITION_ONE_WAY)) != 0 && happens(a, ONE_WAY_CHANCE);
	node_set group = NODE_BIT(node);

	for (int size = 1; size < (a->world.node_count - 1) / 2; size++)
		if (happens(a, COMPANY_CHANCE))
			group |= NODE_BIT(any_node(a));
	strike_isolate(a->strikes, group, one_way, duration(a));
}

/* Takes a node out. What it has sent in this step still arrives, unless the plan lets only a part of it out. */
static void
take_out(struct adversary *a, int node, const struct plan *plan)
{
	node_set others = everybody(a) & ~NODE_BIT(node), hit = plan->others && others != 0 ? others : NODE_BIT(node);

	if (plan->partly && may(a, FAULT_DROP))
		strike_intercept(a->strikes, may(a, FAULT_HOLD) && happens(a, 500) ? FAULT_HOLD : FAULT_DROP, node,
		    happens(a, 500) ? others : node_set_some(&a->random, others));
	if (plan->action == ACTION_ISOLATE)
		isolate(a, node);
	else if (plan->action == ACTION_PAUSE)
		strike_stop(a->strikes, FAULT_PAUSE, hit, duration(a));
	else
		strike_stop(a->strikes, FAULT_KILL, hit, plan->action == ACTION_RESTART ? RESTART_NS : duration(a));
	if (happens(a, a->temper.upheaval_chance))
		bring_back(a, everybody(a));
}

/*
 * No partition or interception comes between a node and the services. So where a node deals with them, it is slowed
 * down as well: for long, or for a moment, which hits one request of a conversation and lets the others go on.
 */
static void
slow_services(struct adversary *a, int node, enum action action)
{
	bool stops = action == ACTION_RESTART || action == ACTION_KILL || action == ACTION_PAUSE;
	int64_t delay_ms, lasts;

	if (action == ACTION_NONE || stops || !a->steps[node].with_service || !may(a, FAULT_SLOW) ||
	    (a->temper.kinds & FAULT_BIT(FAULT_SLOW)) == 0)
		return;
	delay_ms = duration(a) / MS_NS + 1;
	lasts = happens(a, 500) ? duration(a) : MOMENT_NS + net_latency_mean_ms(a->world.net) * MS_NS;
	strike_slow(a->strikes, node, delay_ms, lasts);
}

static void
carry_out(struct adversary *a, int node, const struct plan *plan)
{
	node_set receivers = everybody(a) & ~NODE_BIT(node);

	slow_services(a, node, plan->action);
	if (plan->partly || plan->action == ACTION_CUT)
		receivers = node_set_some(&a->random, receivers);
	switch (plan->action) {
	case ACTION_NONE:
		break;
	case ACTION_ISOLATE:
	case ACTION_RESTART:
	case ACTION_KILL:
	case ACTION_PAUSE:
		take_out(a, node, plan);
		break;
	case ACTION_CUT:
		strike_cut(a->strikes, node, receivers, duration(a));
		break;
	case ACTION_DELAY:
		strike_intercept(a->strikes, FAULT_HOLD, node, receivers);
		strike_release_after(a->strikes, receivers, duration(a) / 3);
		break;
	case ACTION_HOLD:
		strike_intercept(a->strikes, FAULT_HOLD, node, receivers);
		break;
	case ACTION_DROP:
		strike_intercept(a->strikes, FAULT_DROP, node, receivers);
	}
}

static void
stir(struct adversary *a, int node)
{
	struct plan plan = {.action = action_draw(a->temper.stirs, &a->random)};

	plan.partly = happens(a, 500);
	carry_out(a, node, &plan);
}

/* A cluster that sends little has few steps to stir at. */
static void
stir_in_time(void *arg)
{
	struct adversary *a = arg;

	if (strikes_victims(a->strikes) == 0)
		stir(a, any_node(a));
	a->timer = loop_after(a->loop, MS_NS + 2 * duration(a), stir_in_time, a);
}

/* ---- kinds of steps ------------------------------------------------------ */

/* A plan depends on the seed and the kind alone. Actions on messages are meant for those of this very step. */
static struct plan
draw_plan(const struct adversary *a, uint64_t hash)
{
	struct random random;
	struct plan plan;

	random_seed(&random, a->seed, "adversary plan", hash);
	plan.action = action_draw(a->temper.plans, &random);
	plan.partly = random_below(&random, 2) == 0;
	plan.others = random_below(&random, 5) == 0;
	plan.has_fuse = random_below(&random, 3) < (plan.action == ACTION_ISOLATE ? 2 : plan.action <= ACTION_PAUSE);
	return plan;
}

/* Counts a step. Returns its kind if that is rare, and otherwise NULL. */
static const struct kind *
count_step(struct adversary *a, const struct step *step)
{
	uint64_t hash = digest_number(digest_number(1, step->cause), step->sent);

	for (uint64_t i = 0; i < KIND_PROBES; i++) {
		struct kind *kind = &a->kinds[(hash + i) % KINDS_MAX];

		if (kind->count == 0)
			*kind = (struct kind){.hash = hash, .plan = draw_plan(a, hash)};
		if (kind->hash == hash)
			return kind->count++ < RARE_ANYWAY + a->step_count * (uint64_t)a->temper.rare / 1000 ? kind
													     : NULL;
	}
	return NULL;
}

static void
begin_step(struct adversary *a, int node, uint64_t cause, bool is_start)
{
	struct step *step = &a->steps[node];

	step->time = loop_now(a->loop);
	step->cause = cause;
	step->sent = 0;
	step->is_start = is_start;
	a->step_count++;
	if (step->fuse > 0 && --step->fuse == 0)
		carry_out(a, node, &step->armed);
	if (happens(a, a->temper.stir_chance))
		stir(a, node);
}

/* The steps that old messages cause bring none back themselves: that would never end. */
static void
on_rare_step(struct adversary *a, int node, const struct plan *plan)
{
	struct step *step = &a->steps[node];

	if (step->time > step->reminded + 1 && happens(a, a->temper.reminder_chance))
		bring_back(a, NODE_BIT(node));
	step->reminded = step->time;
	if (plan->action == ACTION_NONE || !happens(a, a->temper.strike_chance))
		return;
	if (plan->action == ACTION_ISOLATE && (strikes_victims(a->strikes) & NODE_BIT(node)) != 0)
		return;
	if (!plan->has_fuse) {
		carry_out(a, node, plan);
		return;
	}
	step->armed = *plan;
	step->fuse = 1 + (int)random_below(&a->random, FUSE_MAX);
}

/* ---- watching ------------------------------------------------------------ */

/* Returns -1 for clients and services. */
static int
index_of(const struct adversary *a, const char *id)
{
	for (int i = 0; id[0] != 'c' && i < a->world.node_count; i++)
		if (strcmp(a->world.nodes[i], id) == 0)
			return i;
	return -1;
}

static void
on_received(void *arg, const struct envelope *envelope)
{
	struct adversary *a = arg;
	const struct message_shape shape = message_shape(envelope->body, envelope->length, a->temper.by_form);
	int node = index_of(a, envelope->dest);

	if (node < 0)
		return;
	if (a->depose != NULL)
		depose_received(a->depose, node, index_of(a, envelope->src), shape.type);
	a->steps[node].with_service |= net_service(envelope->src) != NULL;
	begin_step(a, node, shape.form, shape.type == a->init_type);
}

static int
keep_chance(const struct adversary *a, int node, int dest)
{
	node_set both = NODE_BIT(node) | NODE_BIT(dest);

	return (strikes_victims(a->strikes) & both) == both ? EXILE_CHANCE : a->temper.stray_chance;
}

/* A step has a kind for each shape that it sends. Errors for clients only follow from faults that are there already. */
static void
on_sent(void *arg, const struct envelope *envelope)
{
	struct adversary *a = arg;
	const struct message_shape shape = message_shape(envelope->body, envelope->length, a->temper.by_form);
	int node = index_of(a, envelope->src), dest = index_of(a, envelope->dest), keepsakes = a->temper.keepsakes;
	const struct kind *kind;
	struct step *step;

	if (node < 0)
		return;
	if (a->depose != NULL && dest >= 0 && dest != node)
		depose_sent(a->depose, node, dest, shape.type);
	step = &a->steps[node];
	if (step->time != loop_now(a->loop))
		begin_step(a, node, 0, false);
	if (dest >= 0)
		keep(a, node, dest, keep_chance(a, node, dest));
	if (step->is_start || shape.form == step->sent || (envelope->dest[0] == 'c' && shape.type == a->error_type))
		return;
	step->sent = shape.form;
	if ((kind = count_step(a, step)) == NULL)
		return;
	if (dest >= 0)
		keep(a, node, dest, (int)(1000 * (uint64_t)keepsakes / (kind->count + (uint64_t)keepsakes)));
	on_rare_step(a, node, &kind->plan);
}

/* ---- beginning and end --------------------------------------------------- */

static uint64_t
type_of(const char *body)
{
	return message_shape(body, strlen(body), false).type;
}

struct adversary *
adversary_new(struct loop *loop, const struct fault_world *world, const struct nemesis_plan *plan, uint64_t seed,
    struct arena *arena, strike_fn *fn, void *arg)
{
	struct adversary *a = memory_zero(sizeof(*a));

	a->loop = loop;
	a->world = *world;
	a->plan = *plan;
	a->seed = plan->plans_seed != 0 ? plan->plans_seed : seed;
	random_seed(&a->random, a->seed, "adversary", 0);
	a->temper = temper_draw(plan->adversary, plan->faults, &a->random);
	if (a->seed != seed)
		random_seed(&a->random, seed, "adversary", 1);
	a->strikes = strikes_new(loop, world->node_count, arena, fn, arg);
	if (plan->adversary == TACTIC_DEPOSE)
		a->depose = depose_new(loop, world->node_count, plan, a->strikes, seed);
	a->init_type = type_of("{\"type\":\"init\"}");
	a->error_type = type_of("{\"type\":\"error\"}");
	a->timer = loop_after(loop, duration(a), stir_in_time, a);
	net_watch(world->net, &(struct net_watcher){.sent = on_sent, .received = on_received, .arg = a});
	return a;
}

void
adversary_free(struct adversary *a)
{
	if (a == NULL)
		return;
	net_watch(a->world.net, NULL);
	loop_cancel(a->loop, a->timer);
	depose_free(a->depose);
	strikes_free(a->strikes);
	free(a);
}

unsigned
adversary_kinds(const struct adversary *a)
{
	return a->temper.kinds;
}
