/*
 * Consensus by single-decree Paxos. Every node is a proposer, an acceptor and a learner.
 *
 * In phase 1, a proposer picks a ballot that nobody has used. It asks the acceptors to promise not
 * to accept any lower ballot, and to say what they have accepted. In phase 2, it asks them to accept
 * the value of the highest ballot that a majority has told it of, or else its own. A value is chosen
 * once a majority has accepted it in one ballot.
 *
 * Why it works: any two majorities share an acceptor. So if a value is chosen in one ballot, the
 * proposer of each higher ballot hears of that ballot or of one in between. By induction, all of these
 * have the chosen value.
 *
 * Messages:
 *	propose {instance, value}             client to node; the reply is propose_ok {value}
 *	prepare {instance, ballot}            phase 1a
 *	promise {instance, ballot, accepted}  phase 1b; accepted is [ballot, value], or ballot 0 for none
 *	accept {instance, ballot, value}      phase 2a
 *	accepted {instance, ballot}           phase 2b
 *	rejected {instance, ballot}           the acceptor has promised this higher ballot
 *	chosen {instance, value}              proposer to all learners
 *
 * Promises: agreement and validity, whatever the timing. A proposer decides once it reaches a
 * majority and no other proposer disturbs it for two round trips.
 *
 * Assumes: a node that is restarted has a --data-dir. For termination, two round trips usually take
 * no longer than RETRY_MS.
 *
 * The first lesson is about safety: a proposer must adopt the value that an acceptor reports. With
 * --ignore-accepted it keeps its own, and replaces a value that was chosen:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/two-values -- --ignore-accepted
 *	...
 *	Invalid: a promise was broken.
 *	...
 *
 * The second lesson: no deterministic algorithm that tolerates a crash always decides (Fischer,
 * Lynch and Paterson). --fixed-retry makes this node deterministic. Two proposers then take turns to
 * complete phase 1, each just in time to spoil the other's phase 2. No node fails, and every message
 * arrives. Proposers that back off for a random time get through:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/duel -- --fixed-retry 250
 *	...
 *	In 19.0 s, n0 got 4 proposals for instance 0. ...
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/duel -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * The time-out alone is not to blame. If a message takes 70 ms instead of 100 ms, two round trips
 * still exceed it, but one proposer's phase 2 fits in before the other's next phase 1:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/duel --latency 70 -q -- --fixed-retry 250
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Differences from the paper: it calls a ballot a proposal number. It elects a distinguished proposer,
 * as lin-kv-paxos.c does. Here a proposer instead waits for a random time after each new ballot that it
 * sees. Each proposer is the distinguished learner of its own ballots.
 *
 * Source: Lamport, Paxos Made Simple (2001), section 2; the duel is in 2.4. Fischer, Lynch and
 * Paterson, Impossibility of Distributed Consensus with One Faulty Process (JACM 1985).
 */
#include <sys/param.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "decisions.h"
#include "map.h"
#include "memory.h"
#include "node.h"
#include "shapes.h"
#include "tables.h"
#include "wire.h"

constexpr int RETRY_MS = 1000;       /* a proposer tries a new ballot after one to two times as long */
constexpr int INSTANCE_MAX = 999999; /* the highest number of an instance */

constexpr int NONE = -1;

struct proposal {
	int64_t ballot; /* 0: there is none */
	int value;
};

/* What a node must remember of an instance after a restart. */
struct stable {
	int64_t tried;            /* the proposer's last ballot */
	int64_t promised;         /* the acceptor's highest ballot */
	struct proposal accepted; /* the last that the acceptor has accepted */
};

struct instance {
	int number;
	struct stable stable;

	int input;                       /* the value of this node's first client. NONE: it is no proposer */
	bool preparing;                  /* it collects promises for stable.tried */
	struct proposal highest;         /* of the proposals that they report */
	struct proposal issued;          /* the last that it has sent in phase 2 */
	bool *promised_by, *accepted_by; /* for each node */
	int64_t rival;                   /* the highest ballot that a rejection has named */
	uint64_t timer;

	struct decision decision;
	MAP_LINK(instance);
};

MAP_BY_NUMBER(instances, instance, number);

struct paxos {
	struct tables tables; /* the struct stable of each instance */
	int64_t fixed_retry_ms;
	bool ignore_accepted;
	struct instances instances;
};

/* ---- messages and records --------------------------------------------------- */

/* The members of all messages. */
struct fields {
	int instance, value;
	int64_t ballot;
	struct proposal accepted;
};

static const struct wire_member proposal_members[] = {
    {WIRE_NUMBER(struct proposal, ballot)},
    {WIRE_NUMBER(struct proposal, value)},
    {},
};

static const struct wire_member stable_members[] = {
    {WIRE_NUMBER(struct stable, tried)},
    {WIRE_NUMBER(struct stable, promised)},
    {WIRE_TUPLE(struct stable, accepted, proposal_members)},
    {},
};

static const struct wire_member value_members[] = {
    {WIRE_NUMBER(struct fields, instance), .max = INSTANCE_MAX},
    {WIRE_NUMBER(struct fields, value)},
    {},
};

static const struct wire_member ballot_members[] = {
    {WIRE_NUMBER(struct fields, instance), .max = INSTANCE_MAX},
    {WIRE_NUMBER(struct fields, ballot), .min = 1},
    {},
};

static const struct wire_member promise_members[] = {
    {WIRE_ALSO(ballot_members)},
    {WIRE_TUPLE(struct fields, accepted, proposal_members)},
    {},
};

static const struct wire_member accept_members[] = {
    {WIRE_ALSO(ballot_members)},
    {WIRE_NUMBER(struct fields, value)},
    {},
};

typedef void step_fn(struct node *, struct instance *, int from, const struct fields *);
static step_fn on_prepare, on_promise, on_accept, on_accepted, on_rejected, on_chosen;

enum kind { PREPARE, PROMISE, ACCEPT, ACCEPTED, REJECTED, CHOSEN };

static const struct type {
	struct wire_type wire;
	step_fn *step;
} types[] = {
    [PREPARE] = {{"prepare", ballot_members}, on_prepare},
    [PROMISE] = {{"promise", promise_members}, on_promise},
    [ACCEPT] = {{"accept", accept_members}, on_accept},
    [ACCEPTED] = {{"accepted", ballot_members}, on_accepted},
    [REJECTED] = {{"rejected", ballot_members}, on_rejected},
    [CHOSEN] = {{"chosen", value_members}, on_chosen},
};

/* Sends a message about an instance to the node with that index. */
static void
send_to(struct node *n, const struct instance *in, int to, enum kind kind, struct fields fields)
{
	fields.instance = in->number;
	node_send(n, node_peer(n, to), wire_message(n, &types[kind].wire, &fields));
}

/* Sends it to all nodes, this one included. */
static void
send_to_all(struct node *n, const struct instance *in, enum kind kind, struct fields fields)
{
	for (int i = 0; i < node_count(n); i++)
		send_to(n, in, i, kind, fields);
}

/* Puts in->stable on the disk before any message of this step leaves. */
static void
store(struct node *n, const struct instance *in)
{
	char key[16];

	snprintf(key, sizeof(key), "%d", in->number);
	tables_set(n, "stable", key, wire_encode(n, stable_members, &in->stable));
}

/* Reads what an earlier incarnation has stored, if anything. */
static void
load(struct node *n, struct instance *in)
{
	char key[16];
	json_t *stored;

	snprintf(key, sizeof(key), "%d", in->number);
	stored = tables_get(n, "stable", key);
	if (stored != NULL && !wire_decode(n, stable_members, stored, &in->stable))
		node_fail(n, "the record of instance %s is malformed", key);
}

/* ---- instances -------------------------------------------------------------- */

/* Returns the instance with that number, which it makes if it is new. */
static struct instance *
find_instance(struct node *n, int number)
{
	struct paxos *paxos = node_state(n);
	struct instance *in = instances_get(&paxos->instances, number);

	if (in == NULL) {
		in = instances_add(&paxos->instances, number);
		in->input = NONE;
		in->promised_by = memory_zero((size_t)node_count(n) * sizeof(bool));
		in->accepted_by = memory_zero((size_t)node_count(n) * sizeof(bool));
		load(n, in);
	}
	return in;
}

static void
free_instance(struct instance *in)
{
	free(in->promised_by);
	free(in->accepted_by);
}

/* ---- the proposer ----------------------------------------------------------- */

static timer_fn retry;

/* Adds a node to a set, and returns whether that has just made it a majority. */
static bool
completes_majority(const struct node *n, bool *set, int node)
{
	int count = 0;

	if (set[node])
		return false;
	set[node] = true;
	for (int i = 0; i < node_count(n); i++)
		count += set[i];
	return count == node_count(n) / 2 + 1;
}

/* Sets the time of the next ballot anew. */
static void
retry_later(struct node *n, struct instance *in)
{
	const struct paxos *paxos = node_state(n);
	int64_t delay_ms = paxos->fixed_retry_ms;

	if (delay_ms == 0)
		delay_ms = RETRY_MS + (int64_t)node_random(n, RETRY_MS);
	node_cancel(n, in->timer);
	in->timer = node_after(n, delay_ms, retry, in, NULL);
}

/* Puts off this node's next ballot, to leave time for one that has just begun. */
static void
give_way(struct node *n, struct instance *in)
{
	const struct paxos *paxos = node_state(n);

	if (paxos->fixed_retry_ms == 0 && in->input != NONE && !in->decision.is_made)
		retry_later(n, in);
}

/* Phase 1a, with a ballot above all that this node knows of. Node i owns the ballots that are i modulo n. */
static void
prepare(struct node *n, struct instance *in)
{
	int64_t known = MAX(in->stable.tried, MAX(in->stable.promised, in->rival));
	int64_t ballot = (known / node_count(n) + 1) * node_count(n) + node_index(n);

	if (ballot > ORDINAL_MAX)
		return; /* only a forged message leads so far */
	in->stable.tried = ballot;
	store(n, in);
	in->preparing = true;
	in->highest = (struct proposal){};
	memset(in->promised_by, 0, (size_t)node_count(n) * sizeof(bool));
	send_to_all(n, in, PREPARE, (struct fields){.ballot = ballot});
	retry_later(n, in);
}

/* Begins another ballot. A proposer may give up at any time, and does so when its clients have. */
static void
retry(struct node *n, void *arg)
{
	const struct paxos *paxos = node_state(n);
	struct instance *in = arg;

	if (paxos->fixed_retry_ms > 0 || decision_is_awaited(&in->decision)) {
		prepare(n, in);
	} else {
		in->input = NONE;
		in->preparing = false;
	}
}

/* Phase 2a. The proposer may use its own value only if no promise has reported one. */
static void
issue(struct node *n, struct instance *in)
{
	const struct paxos *paxos = node_state(n);
	int64_t ballot = in->stable.tried;
	int value = in->highest.ballot > 0 && !paxos->ignore_accepted ? in->highest.value : in->input;
	uint64_t claim = (uint64_t)value + 1;

	if (node_claim(n, "issued", in->number, ballot, claim) != claim)
		node_broken("a ballot has two values: %lld of instance %d", (long long)ballot, in->number);
	in->preparing = false;
	in->issued = (struct proposal){.ballot = ballot, .value = value};
	memset(in->accepted_by, 0, (size_t)node_count(n) * sizeof(bool));
	send_to_all(n, in, ACCEPT, (struct fields){.ballot = ballot, .value = value});
}

/* Collects the promises for the current ballot. */
static void
on_promise(struct node *n, struct instance *in, int from, const struct fields *m)
{
	if (!in->preparing || m->ballot != in->stable.tried)
		return;
	if (m->accepted.ballot > in->highest.ballot)
		in->highest = m->accepted;
	if (completes_majority(n, in->promised_by, from))
		issue(n, in);
}

/* Notes what the next ballot must exceed. */
static void
on_rejected(struct node *, struct instance *in, int, const struct fields *m)
{
	in->rival = MAX(in->rival, m->ballot);
}

/* ---- the acceptor ----------------------------------------------------------- */

/* Phase 1b: promises to accept nothing below this ballot, and reports what it has accepted. */
static void
on_prepare(struct node *n, struct instance *in, int from, const struct fields *m)
{
	if (m->ballot < in->stable.promised) {
		send_to(n, in, from, REJECTED, (struct fields){.ballot = in->stable.promised});
		return;
	}
	if (m->ballot > in->stable.promised)
		give_way(n, in);
	in->stable.promised = m->ballot;
	store(n, in);
	send_to(n, in, from, PROMISE, (struct fields){.ballot = m->ballot, .accepted = in->stable.accepted});
}

/* Phase 2b: accepts a proposal unless it has promised not to. */
static void
on_accept(struct node *n, struct instance *in, int from, const struct fields *m)
{
	if (m->ballot < in->stable.promised) {
		send_to(n, in, from, REJECTED, (struct fields){.ballot = in->stable.promised});
		return;
	}
	in->stable.promised = m->ballot;
	in->stable.accepted = (struct proposal){.ballot = m->ballot, .value = m->value};
	store(n, in);
	send_to(n, in, from, ACCEPTED, (struct fields){.ballot = m->ballot});
}

/* ---- the learner ------------------------------------------------------------ */

/* A proposal that a majority has accepted is chosen, even if its proposer has begun another ballot since. */
static void
on_accepted(struct node *n, struct instance *in, int from, const struct fields *m)
{
	if (m->ballot == in->issued.ballot && completes_majority(n, in->accepted_by, from))
		send_to_all(n, in, CHOSEN, (struct fields){.value = in->issued.value});
}

/* Decides. That needs no record: a node that misses or forgets the value finds it with a ballot of its own. */
static void
on_chosen(struct node *n, struct instance *in, int, const struct fields *m)
{
	const struct paxos *paxos = node_state(n);
	uint64_t claim = (uint64_t)m->value + 1;

	if (!paxos->ignore_accepted && node_claim(n, "chosen", in->number, 0, claim) != claim)
		node_broken("two values are chosen: in instance %d", in->number);
	decision_make(&in->decision, m->value);
	node_cancel(n, in->timer);
}

/* ---- the program ------------------------------------------------------------ */

/* A client of an undecided instance makes this node a proposer, unless it is one already. */
static void
handle_propose(struct node *n, const struct message *m)
{
	struct fields proposal;
	struct instance *in;

	if (!wire_unpack(n, m, value_members, &proposal))
		return;
	in = find_instance(n, proposal.instance);
	if (!in->decision.is_made && in->input == NONE) {
		in->input = proposal.value;
		prepare(n, in);
	}
	decision_await(&in->decision, n, m);
}

/* Decodes a message from a node, which may be this one, and takes the step for its type. */
static void
handle_peer(struct node *n, const struct message *m)
{
	struct fields fields = {};
	const struct type *type = WIRE_READ(n, types, m->body, &fields);
	int from = node_find(n, m->src);

	if (type == NULL || from < 0)
		node_error(n, m, ERROR_MALFORMED_REQUEST, "the message is malformed, or not from a node");
	else
		type->step(n, find_instance(n, fields.instance), from, &fields);
}

/* Returns a row for the table of describe(). */
static json_t *
describe_instance(const struct instance *in)
{
	const struct stable *stable = &in->stable;
	json_t *accepted = json_null();

	if (stable->accepted.ballot > 0)
		accepted = json_sprintf("%d in %lld", stable->accepted.value, (long long)stable->accepted.ballot);
	return json_pack("{s:i, s:I, s:I, s:o, s:o}", "instance", in->number, "tried", (json_int_t)stable->tried,
	    "promised", (json_int_t)stable->promised, "accepted", accepted, "chosen", decision_describe(&in->decision));
}

static json_t *
describe(struct node *n)
{
	struct paxos *paxos = node_state(n);

	return instances_describe(&paxos->instances, describe_instance);
}

static void
stop(struct node *n)
{
	struct paxos *paxos = node_state(n);

	instances_clear(&paxos->instances, free_instance);
	tables_stop(n);
}

static const struct route routes[] = {
    {"propose", handle_propose},
    {"prepare", handle_peer},
    {"promise", handle_peer},
    {"accept", handle_peer},
    {"accepted", handle_peer},
    {"rejected", handle_peer},
    {"chosen", handle_peer},
    {},
};

static const struct option_spec options[] = {
    {"fixed-retry", "begin a ballot every so many ms, and never give way or up; 0: wait at random", OPTION_INT,
	offsetof(struct paxos, fixed_retry_ms), 0, 0, 60000, NULL},
    {.name = "ignore-accepted",
	.help = "propose the node's own value, whatever the acceptors report: two values may be chosen",
	.type = OPTION_FLAG,
	.offset = offsetof(struct paxos, ignore_accepted)},
    {},
};

const struct program consensus_paxos_program = {
    .name = "consensus-paxos",
    .summary = "consensus by single-decree Paxos, without a leader",
    .state_size = sizeof(struct paxos),
    .start = tables_start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("consensus-paxos"),
};
