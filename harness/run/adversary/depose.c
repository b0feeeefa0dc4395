/*
 * Attacks leaders. Chances are in thousandths. They were tuned on the mistakes that tests/programs/labs/lin-kv/proof
 * lists.
 */
#include "depose.h"

#include <assert.h>
#include <stdlib.h>

#include "harness/value/random.h"
#include "late_replies.h"
#include "memory.h"

#define TYPES_MAX        32    /* further types of messages are left alone */
#define BROADCASTS_LEAST 5     /* before a type is taken for that of orders */
#define RARE_ORDER_RATIO 4     /* other requests of a leader are so many times rarer than orders */
#define RESTART_NS       2     /* just after the kill */
#define STARTED_NS       MS_NS /* until a restarted node has had its init */
#define LAST_WORD_NS     1000  /* for the old orders that arrive just before their leader falls */

/* How a reign ends: before any order gets out, after some replies, or else after some heartbeats. */
#define SILENT_CHANCE 100
#define BRIEF_CHANCE  600
#define REPLIES_MAX   18
#define BEATS_MAX     9

#define PARTLY_CHANCE 800 /* that a leader's last orders reach only some nodes */
#define SWAP_CHANCE   160 /* that another node is cut off when a reign begins, so that earlier leaders come back */
#define CUT_CHANCE    150 /* that a bid reaches only some nodes */

/* That a message is held. */
#define HOLD_BID_CHANCE        200
#define HOLD_BID_COPY_CHANCE   850 /* then, on its way to each node */
#define HOLD_VOTE_CHANCE       200
#define HOLD_ORDER_CHANCE      20
#define HOLD_RARE_ORDER_CHANCE 500 /* another request of the leader, such as a snapshot */
#define HOLD_REPLY_CHANCE      10
#define HOLD_EXILE_CHANCE      300 /* a reply between two nodes that are cut off together */

/* That held messages go on. */
#define OLD_VOTES_CHANCE   700 /* to a candidate, at its next bid */
#define OLD_BIDS_CHANCE    400 /* to a node that has just replied to somebody else */
#define OLD_REPLIES_CHANCE 850 /* to a new leader */
#define OLD_ORDERS_CHANCE  600 /* from a leader that is about to fall */

/* That a node is restarted. */
#define RESTART_VOTER_CHANCE    500
#define RESTART_TEMPTED_CHANCE  600 /* behind a reply, while a bid is held for it */
#define RESTART_FOLLOWER_CHANCE 25  /* behind its reply to an order */
#define RESTART_LEADER_CHANCE   350 /* in place of cutting it off */
#define RESTART_ALL_CHANCE      500 /* together with such a leader */

struct type {
	uint64_t hash; /* 0: the entry is free */
	uint64_t broadcasts;
	bool is_request; /* a node has replied to one */
};

/* What a node does at one time, after a message or a timer. */
struct step {
	int64_t time;
	int src;            /* of the message; -1: no node */
	struct type *cause; /* NULL: a timer */
	struct type *sent;  /* of its last message, ... */
	node_set receivers; /* ... and who got one of that type in a row */
	bool has_ordered;
};

struct depose {
	struct loop *loop;
	struct injector *injector;
	struct nemesis_plan plan;
	struct random random;
	int node_count;
	struct late_replies *late_replies; /* the tactic that acts in place of this one, or NULL */

	struct type types[TYPES_MAX + 1]; /* the last one stands for all further ones */
	const struct type *order;         /* NULL: it is not known yet */
	struct step steps[NODE_SET_MAX];
	node_set claimants;                /* the nodes that have sent orders since their last bid */
	node_set held_votes[NODE_SET_MAX]; /* by candidate: the voters */
	node_set held_bids[NODE_SET_MAX];  /* by voter: the candidates */

	int latest;         /* the node that has become leader last */
	int leader;         /* the node whose reign is counted down; -1: none */
	int replies, beats; /* that it has left; no replies: only heartbeats count */
	int falling;        /* the leader that `falling_timer` takes out */
	uint64_t falling_timer;
};

/* ---- draws and faults --------------------------------------------------- */

static int
below(struct depose *d, int bound)
{
	return (int)random_below(&d->random, (uint64_t)bound);
}

static bool
happens(struct depose *d, int chance)
{
	return below(d, 1000) < chance;
}

/* Returns whether a fault is allowed, and is drawn. */
static bool
strikes_with(struct depose *d, enum fault_kind kind, int chance)
{
	return faults_allow(d->plan.faults, kind) && happens(d, chance);
}

static node_set
others(const struct depose *d, int node)
{
	return node_set_all(d->node_count) & ~NODE_BIT(node);
}

static int
another(struct depose *d, int node)
{
	return (node + 1 + below(d, d->node_count - 1)) % d->node_count;
}

static bool
is_out(const struct depose *d, int node)
{
	return (injector_victims(d->injector) & NODE_BIT(node)) != 0;
}

/* A leader with company gets replies for entries that it can never commit. */
static void
isolate(struct depose *d, int node)
{
	node_set group = NODE_BIT(node);

	for (int size = 1; size < (d->node_count - 1) / 2; size++)
		group |= NODE_BIT(another(d, node));
	injector_isolate(d->injector, group, false, injector_duration(&d->random, d->plan.interval_s));
}

static void
restart(struct depose *d, node_set nodes)
{
	injector_stop(d->injector, FAULT_KILL, nodes, RESTART_NS);
}

static void
drop_some(struct depose *d, int node, int chance)
{
	if (strikes_with(d, FAULT_DROP, chance))
		injector_intercept(d->injector, FAULT_DROP, node, node_set_some(&d->random, others(d, node)));
}

/* Returns whether the message was held. One that a partition is about to drop is not. */
static bool
hold(struct depose *d, int node, int dest, int chance)
{
	if (is_out(d, node) != is_out(d, dest) || !strikes_with(d, FAULT_HOLD, chance))
		return false;
	injector_intercept(d->injector, FAULT_HOLD, node, NODE_BIT(dest));
	return true;
}

/* Perhaps delivers what was held of these senders, and then empties the set. */
static void
release_held(struct depose *d, node_set *senders, int node, int chance)
{
	if (*senders == 0 || !happens(d, chance))
		return;
	injector_release_from(d->injector, *senders, NODE_BIT(node));
	*senders = 0;
}

/* ---- reigns -------------------------------------------------------------- */

static void
take_out(void *arg)
{
	struct depose *d = arg;
	bool may_isolate = faults_allow(d->plan.faults, FAULT_PARTITION);

	if (strikes_with(d, FAULT_KILL, may_isolate ? RESTART_LEADER_CHANCE : 1000))
		restart(d, happens(d, RESTART_ALL_CHANCE) ? node_set_all(d->node_count) : NODE_BIT(d->falling));
	else if (may_isolate)
		isolate(d, d->falling);
	else if (faults_allow(d->plan.faults, FAULT_PAUSE))
		injector_stop(
		    d->injector, FAULT_PAUSE, NODE_BIT(d->falling), injector_duration(&d->random, d->plan.interval_s));
}

/* A follower that an old order has set back is not mended by this leader any more. */
static void
end_reign(struct depose *d)
{
	d->falling = d->leader;
	d->leader = -1;
	loop_cancel(d->loop, d->falling_timer);
	if (!strikes_with(d, FAULT_HOLD, OLD_ORDERS_CHANCE)) {
		take_out(d);
		return;
	}
	injector_release_from(d->injector, NODE_BIT(d->falling), others(d, d->falling));
	d->falling_timer = loop_after(d->loop, LAST_WORD_NS, take_out, d);
}

static void
count_down(struct depose *d, int node)
{
	d->leader = node;
	d->replies = happens(d, BRIEF_CHANCE) ? 1 + below(d, REPLIES_MAX) : 0;
	d->beats = d->replies > 0 ? BEATS_MAX : below(d, BEATS_MAX);
}

static void
begin_reign(struct depose *d, int node)
{
	d->claimants |= NODE_BIT(node);
	d->latest = node;
	count_down(d, node);
	if (happens(d, OLD_REPLIES_CHANCE))
		injector_release(d->injector, NODE_BIT(node));
	if (strikes_with(d, FAULT_DROP, SILENT_CHANCE)) {
		injector_intercept(d->injector, FAULT_DROP, node, others(d, node));
		end_reign(d);
	} else if (strikes_with(d, FAULT_PARTITION, SWAP_CHANCE)) {
		isolate(d, another(d, node));
	}
}

/* A leader that comes back before it has a successor gets another reign. */
static void
on_orders(struct depose *d, int node)
{
	if ((d->claimants & NODE_BIT(node)) == 0) {
		begin_reign(d, node);
	} else if (d->leader == -1 && d->latest == node && !is_out(d, node)) {
		count_down(d, node);
	} else if (d->leader == node && d->beats > 0) {
		d->beats -= d->steps[node].cause == NULL;
	} else if (d->leader == node) {
		drop_some(d, node, PARTLY_CHANCE);
		end_reign(d);
	}
}

static void
on_bid(struct depose *d, int node)
{
	d->claimants &= ~NODE_BIT(node);
	if (d->leader == node)
		d->leader = -1;
	release_held(d, &d->held_votes[node], node, OLD_VOTES_CHANCE);
	if (is_out(d, node))
		return;
	drop_some(d, node, CUT_CHANCE);
	if (!happens(d, HOLD_BID_CHANCE))
		return;
	for (int dest = 0; dest < d->node_count; dest++)
		if (dest != node && hold(d, node, dest, HOLD_BID_COPY_CHANCE))
			d->held_bids[dest] |= NODE_BIT(node);
}

/* ---- watching ------------------------------------------------------------ */

static struct type *
type_of(struct depose *d, uint64_t hash)
{
	struct type *type = d->types;

	while (type < d->types + TYPES_MAX && type->hash != hash && type->hash != 0)
		type++;
	type->hash = hash;
	return type;
}

static bool
is_bid(const struct depose *d, const struct type *type)
{
	return d->order != NULL && type != d->order && type->broadcasts > 0 && type->is_request;
}

/* In Paxos without a leader the two phases are about equally common. There the second one counts as a bid. */
static bool
is_rare_order(const struct depose *d, const struct type *type)
{
	return type->is_request && type->broadcasts * RARE_ORDER_RATIO < d->order->broadcasts;
}

/* A bid that was overtaken shows whether the node keeps the word that it has just given, also over a restart. */
static void
tempt(struct depose *d, int node)
{
	if (!strikes_with(d, FAULT_KILL, RESTART_TEMPTED_CHANCE)) {
		release_held(d, &d->held_bids[node], node, OLD_BIDS_CHANCE);
		return;
	}
	restart(d, NODE_BIT(node));
	injector_release_after(d->injector, NODE_BIT(node), STARTED_NS);
	d->held_bids[node] = 0;
}

static void
on_vote(struct depose *d, int node, int candidate)
{
	if (hold(d, node, candidate, HOLD_VOTE_CHANCE))
		d->held_votes[candidate] |= NODE_BIT(node);
	if (d->held_bids[node] != 0)
		tempt(d, node);
	else if (strikes_with(d, FAULT_KILL, RESTART_VOTER_CHANCE))
		restart(d, NODE_BIT(node));
}

/* If the follower is restarted, its leader falls with the next reply, before it can repeat what was forgotten. */
static void
on_obeyed(struct depose *d, int node, int leader)
{
	hold(d, node, leader, is_out(d, node) && is_out(d, leader) ? HOLD_EXILE_CHANCE : HOLD_REPLY_CHANCE);
	if (d->held_bids[node] != 0) {
		tempt(d, node);
	} else if (leader == d->leader && strikes_with(d, FAULT_KILL, RESTART_FOLLOWER_CHANCE)) {
		restart(d, NODE_BIT(node));
		d->replies = 1;
	}
}

static bool
is_reply(const struct step *step, int dest)
{
	return dest == step->src && step->receivers == NODE_BIT(dest);
}

static void
tell_late_replies(struct depose *d, int node, int dest, bool is_broadcast)
{
	const struct step *step = &d->steps[node];

	if (step->sent == d->order) {
		late_replies_orders(d->late_replies, node);
	} else if (is_reply(step, dest)) {
		step->cause->is_request = true;
		if (step->cause == d->order)
			late_replies_obeyed(d->late_replies, node, dest);
		else if (is_bid(d, step->cause))
			late_replies_vote(d->late_replies, node, dest);
	} else if (is_broadcast && is_bid(d, step->sent)) {
		late_replies_bid(d->late_replies, node);
	}
}

void
depose_received(struct depose *d, int node, int src, uint64_t hash)
{
	assert(node >= 0);
	d->steps[node] = (struct step){.time = loop_now(d->loop), .src = src, .cause = type_of(d, hash)};
	if (src != -1 && node == d->leader && d->replies > 0 && --d->replies == 0)
		end_reign(d);
}

/*
 * A leader may have orders for only one node, so they need not be broadcast once their type is known. Requests of
 * clients that nodes pass on, and their answers, are left alone: they would only time out.
 */
void
depose_sent(struct depose *d, int node, int dest, uint64_t hash)
{
	struct type *type = type_of(d, hash);
	struct step *step;
	bool is_broadcast; /* it goes to a second node, which happens once in a broadcast */

	assert(node >= 0 && dest >= 0);
	step = &d->steps[node];
	if (step->time != loop_now(d->loop))
		*step = (struct step){.time = loop_now(d->loop), .src = -1};
	if (type != step->sent)
		step->receivers = 0;
	is_broadcast = __builtin_popcountll(step->receivers) == 1 && step->receivers != NODE_BIT(dest);
	step->sent = type;
	step->receivers |= NODE_BIT(dest);
	if (is_broadcast && ++type->broadcasts >= BROADCASTS_LEAST &&
	    (d->order == NULL || type->broadcasts > d->order->broadcasts))
		d->order = type;

	if (d->late_replies != NULL) {
		tell_late_replies(d, node, dest, is_broadcast);
	} else if (type == d->order) {
		if (!step->has_ordered)
			on_orders(d, node);
		step->has_ordered = true;
		hold(d, node, dest, HOLD_ORDER_CHANCE);
	} else if (node == d->leader && is_rare_order(d, type)) {
		hold(d, node, dest, HOLD_RARE_ORDER_CHANCE);
	} else if (is_reply(step, dest)) {
		step->cause->is_request |= node != d->leader;
		if (step->cause == d->order)
			on_obeyed(d, node, dest);
		else if (is_bid(d, step->cause))
			on_vote(d, node, dest);
	} else if (is_broadcast && is_bid(d, type)) {
		on_bid(d, node);
	}
}

/* ---- beginning and end --------------------------------------------------- */

struct depose *
depose_new(struct loop *loop, int node_count, const struct nemesis_plan *plan, struct injector *injector, uint64_t seed)
{
	struct depose *d = memory_zero(sizeof(*d));

	d->loop = loop;
	d->injector = injector;
	d->plan = *plan;
	d->node_count = node_count;
	d->leader = -1;
	for (int node = 0; node < node_count; node++)
		d->steps[node].time = -1;
	random_seed(&d->random, seed, "depose", 0);
	if (plan->adversary == TACTIC_COMEBACK)
		d->late_replies = late_replies_new(loop, node_count, plan, injector, seed);
	return d;
}

void
depose_free(struct depose *d)
{
	if (d == NULL)
		return;
	loop_cancel(d->loop, d->falling_timer);
	late_replies_free(d->late_replies);
	free(d);
}
