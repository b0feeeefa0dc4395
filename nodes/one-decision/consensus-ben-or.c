/*
 * Binary consensus with coins: Ben-Or's algorithm. It has no leader, and suspects no node.
 *
 * Each node has an estimate x, and goes through rounds of two steps. In each step it sends to all
 * nodes and waits for n - f of them, where f is the largest minority. First it reports x. Then it
 * proposes the value that more than n / 2 nodes have reported, or else "?". If it gets more than f
 * proposals of a value, it decides that value. If it gets at least one, that becomes its estimate.
 * If it gets only "?", it tosses a coin.
 *
 * Why it works: two majorities overlap, so at most one value is proposed in a round. If a node decides
 * it, any set of n - f proposals includes it. So all nodes begin the next round with that value, and
 * decide it. And in every round there is a chance that the coins give all nodes the same estimate.
 *
 * Messages:
 *	propose {instance, value}             client to node; the reply is propose_ok {value}
 *	report {instance, round, x}           the first step
 *	proposal {instance, round, x, value}  the second step; the value is "0", "1" or "?"
 *	decided {instance, value}             the sender has decided, and takes no more steps
 *	repeat {instance}                     a client still waits: send your last message again
 *
 * Promises: agreement and validity, whatever the timing and the coins. A majority whose nodes all
 * hear each other decides with probability 1. The expected number of rounds can grow exponentially with n.
 *
 * Assumes: a node that crashes never comes back. It stores nothing, so it could report both values
 * in one round.
 *
 * The lesson: coins break out of an endless schedule, like the duel in consensus-paxos.c. Two of four
 * nodes begin with each value, and they run in step. If a node keeps its estimate instead of tossing a
 * coin, each round ends as it began. Another fixed rule might pass this scenario, but Fischer, Lynch
 * and Paterson have shown that some schedule defeats it.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/tie -- --no-coin
 *	...
 *	In 19.0 s, n0 got 4 proposals for instance 0. ...
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/tie -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Differences from the paper: there, each node has an input, and no message is lost. Here a node that
 * is stuck repeats its last message, so a proposal includes the report. A node that hears of a later
 * round skips to it with the sender's estimate, which it could have reached from the same messages and
 * coins. A node without a client joins in the same way. Nodes announce a decision, so that all can stop.
 *
 * Source: Ben-Or, Another Advantage of Free Choice (PODC 1983). The names of the steps are from Aguilera
 * and Toueg, The Correctness Proof of Ben-Or's Randomized Consensus Algorithm (2012).
 */
#include <stdlib.h>
#include <string.h>

#include "decisions.h"
#include "map.h"
#include "memory.h"
#include "node.h"
#include "shapes.h"
#include "wire.h"

constexpr int RESEND_MS = 1000;
constexpr int INSTANCE_MAX = 999999; /* the highest number of an instance */

constexpr int NONE = -1;
constexpr int UNSURE = 2; /* the proposal "?" */

static const char *const value_names[] = {"0", "1", "?", NULL};

/* The messages of one step of the current round. */
struct tally {
	bool *heard; /* for each node */
	int total;
	int count[UNSURE + 1]; /* by value */
};

struct instance {
	int number;
	int64_t round; /* 0: this node has not begun */
	int x;
	bool tossed;  /* x comes from this node's coin */
	int proposal; /* NONE: it still waits for reports */
	struct tally reports, proposals;
	int64_t announced_ms; /* when it last sent to all */
	bool is_asking;       /* the timer for ask_to_repeat() is set */

	struct decision decision;
	MAP_LINK(instance);
};

MAP_BY_NUMBER(instances, instance, number);

struct ben_or {
	bool no_coin;
	struct instances instances;
};

/* ---- messages --------------------------------------------------------------- */

/* The members of all messages. */
struct fields {
	int instance, x, value;
	int64_t round;
};

static const struct wire_member instance_members[] = {
    {WIRE_NUMBER(struct fields, instance), .max = INSTANCE_MAX},
    {},
};

static const struct wire_member value_members[] = {
    {WIRE_ALSO(instance_members)},
    {WIRE_NUMBER(struct fields, value), .max = 1},
    {},
};

static const struct wire_member report_members[] = {
    {WIRE_ALSO(instance_members)},
    {WIRE_NUMBER(struct fields, round), .min = 1},
    {WIRE_NUMBER(struct fields, x), .max = 1},
    {},
};

static const struct wire_member proposal_members[] = {
    {WIRE_ALSO(report_members)},
    {WIRE_NAME(struct fields, value, value_names)},
    {},
};

enum { REPORT, PROPOSAL, DECIDED, REPEAT };

static const struct wire_type types[] = {
    [REPORT] = {"report", report_members},
    [PROPOSAL] = {"proposal", proposal_members},
    [DECIDED] = {"decided", value_members},
    [REPEAT] = {"repeat", instance_members},
};

/* Returns the message of this node's latest step. */
static json_t *
latest_message(struct node *n, const struct instance *in)
{
	struct fields mine = {.instance = in->number, .round = in->round, .x = in->x, .value = in->proposal};

	if (!in->decision.is_made)
		return wire_message(n, &types[in->proposal == NONE ? REPORT : PROPOSAL], &mine);
	mine.value = in->decision.value;
	return wire_message(n, &types[DECIDED], &mine);
}

/* Sends that message to all nodes, this one included. */
static void
announce(struct node *n, struct instance *in)
{
	for (int i = 0; i < node_count(n); i++)
		node_send(n, node_peer(n, i), latest_message(n, in));
	in->announced_ms = node_now_ms(n);
}

/* Messages may have been lost. So while a client waits, its node keeps asking all nodes to repeat theirs. */
static void
ask_to_repeat(struct node *n, void *arg)
{
	struct instance *in = arg;

	in->is_asking = decision_is_awaited(&in->decision);
	if (!in->is_asking)
		return;
	for (int i = 0; i < node_count(n); i++)
		node_send(
		    n, node_peer(n, i), wire_message(n, &types[REPEAT], &(struct fields){.instance = in->number}));
	node_after(n, RESEND_MS, ask_to_repeat, in, NULL);
}

/* ---- instances -------------------------------------------------------------- */

/* Returns the instance with that number, which it makes if it is new. */
static struct instance *
find_instance(struct node *n, int number)
{
	struct ben_or *ben_or = node_state(n);
	struct instance *in = instances_get(&ben_or->instances, number);

	if (in == NULL) {
		in = instances_add(&ben_or->instances, number);
		in->proposal = NONE;
		in->reports.heard = memory_zero((size_t)node_count(n) * sizeof(bool));
		in->proposals.heard = memory_zero((size_t)node_count(n) * sizeof(bool));
	}
	return in;
}

static void
free_instance(struct instance *in)
{
	free(in->reports.heard);
	free(in->proposals.heard);
}

/* ---- rounds ----------------------------------------------------------------- */

/* Returns f, the number of nodes that may crash. */
static int
crashes(const struct node *n)
{
	return (node_count(n) - 1) / 2;
}

static void
tally_clear(const struct node *n, struct tally *tally)
{
	memset(tally->heard, 0, (size_t)node_count(n) * sizeof(bool));
	*tally = (struct tally){.heard = tally->heard};
}

/* Counts a node's value, but only once. */
static void
tally_add(struct tally *tally, int from, int value)
{
	if (tally->heard[from])
		return;
	tally->heard[from] = true;
	tally->total++;
	tally->count[value]++;
}

/* Returns the value, 0 or 1, that more than `bound` nodes have sent, or else UNSURE. */
static int
tally_above(const struct tally *tally, int bound)
{
	for (int value = 0; value <= 1; value++)
		if (tally->count[value] > bound)
			return value;
	return UNSURE;
}

/* The first step: begins a round, and reports the estimate. */
static void
report(struct node *n, struct instance *in, int64_t round, int x)
{
	in->round = round;
	in->x = x;
	in->tossed = false;
	in->proposal = NONE;
	tally_clear(n, &in->reports);
	tally_clear(n, &in->proposals);
	announce(n, in);
}

/* The second step: proposes what a majority of all nodes has reported. */
static void
propose(struct node *n, struct instance *in)
{
	int value = tally_above(&in->reports, node_count(n) / 2);
	uint64_t claim = (uint64_t)value + 1;

	if (value != UNSURE && node_claim(n, "proposed", in->number, in->round, claim) != claim)
		node_broken("both values are proposed: in round %lld of instance %d", (long long)in->round, in->number);
	in->proposal = value;
	announce(n, in);
}

/* Decides, and takes no more steps. */
static void
decide(struct node *n, struct instance *in, int value)
{
	uint64_t claim = (uint64_t)value + 1;

	if (node_claim(n, "decided", in->number, 0, claim) != claim)
		node_broken("both values are decided: in instance %d", in->number);
	decision_make(&in->decision, value);
}

/* Decides, or goes on with the proposed value or a coin. A coin is valid: a "?" shows that both values are inputs. */
static void
end_round(struct node *n, struct instance *in)
{
	const struct ben_or *ben_or = node_state(n);
	int certain = tally_above(&in->proposals, crashes(n));
	int proposed = tally_above(&in->proposals, 0);

	if (certain != UNSURE) {
		decide(n, in, certain);
		announce(n, in);
	} else if (proposed != UNSURE) {
		report(n, in, in->round + 1, proposed);
	} else if (ben_or->no_coin) {
		report(n, in, in->round + 1, in->x);
	} else {
		report(n, in, in->round + 1, (int)node_random(n, 2));
		in->tossed = true;
	}
}

/* Counts a report or a proposal, and takes the steps for which n - f nodes have now been heard. */
static void
hear(struct node *n, struct instance *in, int from, const struct fields *m)
{
	int needed = node_count(n) - crashes(n);

	if (m->round < in->round)
		return;
	if (m->round > in->round)
		report(n, in, m->round, m->x);
	tally_add(&in->reports, from, m->x);
	if (m->value != NONE)
		tally_add(&in->proposals, from, m->value);
	if (in->proposal == NONE && in->reports.total >= needed)
		propose(n, in);
	if (in->proposals.total >= needed)
		end_round(n, in);
}

/* ---- the program ------------------------------------------------------------ */

/* A client's value is this node's input, unless the node has begun already. */
static void
handle_propose(struct node *n, const struct message *m)
{
	struct fields input;
	struct instance *in;

	if (!wire_unpack(n, m, value_members, &input))
		return;
	in = find_instance(n, input.instance);
	if (!in->decision.is_made && in->round == 0)
		report(n, in, 1, input.value);
	decision_await(&in->decision, n, m);
	if (!in->decision.is_made && !in->is_asking) {
		in->is_asking = true;
		node_after(n, RESEND_MS, ask_to_repeat, in, NULL);
	}
}

/* Takes a message from a node, which may be this one. Once this node has decided, it tells those that go on. */
static void
handle_peer(struct node *n, const struct message *m)
{
	struct fields theirs = {.value = NONE};
	const struct wire_type *type = WIRE_READ(n, types, m->body, &theirs);
	int from = node_find(n, m->src);
	struct instance *in;

	if (type == NULL || from < 0) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "the message is malformed, or not from a node");
		return;
	}
	in = find_instance(n, theirs.instance);
	if (type == &types[DECIDED])
		decide(n, in, theirs.value);
	else if (in->decision.is_made)
		node_send(n, m->src, latest_message(n, in));
	else if (type != &types[REPEAT])
		hear(n, in, from, &theirs);
	else if (in->round > 0 && node_now_ms(n) - in->announced_ms >= RESEND_MS / 2)
		announce(n, in);
}

/* Returns a row for the table of describe(). */
static json_t *
describe_instance(const struct instance *in)
{
	json_t *x = in->round > 0 ? json_sprintf("%d%s", in->x, in->tossed ? " (coin)" : "") : json_null();

	return json_pack("{s:i, s:I, s:o, s:s?, s:o}", "instance", in->number, "round", (json_int_t)in->round, "x", x,
	    "proposal", in->proposal != NONE ? value_names[in->proposal] : NULL, "decision",
	    decision_describe(&in->decision));
}

static json_t *
describe(struct node *n)
{
	struct ben_or *ben_or = node_state(n);

	return instances_describe(&ben_or->instances, describe_instance);
}

static void
stop(struct node *n)
{
	struct ben_or *ben_or = node_state(n);

	instances_clear(&ben_or->instances, free_instance);
}

static const struct route routes[] = {
    {"propose", handle_propose},
    {"report", handle_peer},
    {"proposal", handle_peer},
    {"decided", handle_peer},
    {"repeat", handle_peer},
    {},
};

static const struct option_spec options[] = {
    {"no-coin", "keep the estimate instead of tossing a coin", OPTION_FLAG, offsetof(struct ben_or, no_coin), 0, 0, 0,
	NULL},
    {},
};

const struct program consensus_ben_or_program = {
    .name = "consensus-ben-or",
    .summary = "binary consensus by Ben-Or's algorithm: coins break the ties",
    .state_size = sizeof(struct ben_or),
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("consensus-ben-or", .durable_sibling = "consensus-paxos"),
};
