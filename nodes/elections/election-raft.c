/*
 * Raft's leader election, by itself. Time is divided into terms, which are numbered. In each term a node has one vote,
 * which it gives to the first node that asks. The node that gets the votes of a majority leads in that term, and keeps
 * announcing that. Two majorities have a node in common, so no term has two leaders.
 *
 *	a node that hears of no leader for a while	begins the next term, votes for itself, and asks for votes
 *	a node that hears of a later term		switches to that term, where it has a vote again
 *	a node that hears of an earlier term		ignores it
 *
 * Each node waits for a random time. So one of them is nearly always first, and has its votes before another node
 * asks.
 *
 * Messages between nodes, each with the sender's "term":
 *
 *	ask_vote	to all: vote for me; the paper's RequestVote
 *	vote		the answer, if the vote is granted; a refusal is silent
 *	lead		to all: I lead; the paper's heartbeat, an empty AppendEntries
 *
 * Promises: a term has one leader. Where a majority of the nodes can talk to each other, and the others are down or
 * cut off completely, they soon elect one. But a node that can send and not receive keeps deposing the leader. A node
 * names the leader of the last term it has heard of, or answers with error 11 while it knows of none. With --data-dir
 * this holds through kills. Without it, nodes must not be restarted, because they could vote twice in a term.
 *
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, extended version (2014), §5.2.
 * Nodes have no log here, so any node may lead. nodes/consensus/raft/raft.h is the whole algorithm.
 */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"
#include "shapes.h"

constexpr int BEAT_MS = 200;  /* between two messages of a leader */
constexpr int WAIT_MS = 3000; /* the least time that a node waits for them; one late message holds up those behind it */
constexpr int VOTES_MS = 500; /* the least time that a node waits for votes */
constexpr int SPREAD_MS = 2000; /* it waits for up to this much longer, by chance */
constexpr int NOBODY = -1;
constexpr json_int_t TERM_MAX = (json_int_t)1 << 53; /* no cluster gets there by counting */

struct election {
	/* Stored, so that no node votes twice in a term (Figure 2, persistent state): */
	json_int_t current_term;
	int voted_for; /* in this term, or NOBODY */

	int leader;      /* of this term, as far as this node knows, or NOBODY */
	bool *has_voted; /* by node: for this node, when it last was a candidate */
	int64_t due_ms;  /* when the election time-out is over */
};

static const char *
name_of(struct node *n, int i)
{
	return i != NOBODY ? node_peer(n, i) : NULL;
}

static void
tell(struct node *n, int peer, const char *type)
{
	struct election *e = node_state(n);

	node_send(n, node_peer(n, peer), json_pack("{s:s, s:I}", "type", type, "term", e->current_term));
}

static void
tell_all(struct node *n, const char *type)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			tell(n, i, type);
}

/* ---- the term and the vote ----------------------------------------------------------- */

/* The record, {"term", "vote": id if there is one}, is on the disk before any message of this turn leaves. */
static void
store(struct node *n)
{
	struct election *e = node_state(n);

	node_rewrite(n, json_pack("[{s:I, s:s*}]", "term", e->current_term, "vote", name_of(n, e->voted_for)));
}

static bool
load(struct node *n, json_t *record)
{
	struct election *e = node_state(n);
	const char *candidate = NULL;

	if (json_unpack(record, "{s:I, s?s}", "term", &e->current_term, "vote", &candidate) == -1)
		return false;
	if (candidate == NULL)
		return true;
	e->voted_for = node_find(n, candidate);
	return e->voted_for != -1;
}

/* The caller must store(). */
static void
enter_term(struct election *e, json_int_t term)
{
	e->current_term = term;
	e->voted_for = NOBODY;
	e->leader = NOBODY;
}

static void
vote_for(struct node *n, int candidate)
{
	struct election *e = node_state(n);

	assert(e->voted_for == NOBODY);
	e->voted_for = candidate;
	store(n);
}

/* ---- elections ----------------------------------------------------------------------- */

static void
reset_election_timer(struct node *n, int64_t least_ms)
{
	struct election *e = node_state(n);

	e->due_ms = node_now_ms(n) + least_ms + (int64_t)node_random(n, SPREAD_MS);
}

static bool
has_majority(struct node *n)
{
	struct election *e = node_state(n);
	int votes = 0;

	for (int i = 0; i < node_count(n); i++)
		if (e->has_voted[i])
			votes++;
	return votes > node_count(n) / 2;
}

static void
count_vote(struct node *n, int voter)
{
	struct election *e = node_state(n);

	e->has_voted[voter] = true;
	if (e->leader == NOBODY && has_majority(n)) {
		e->leader = node_index(n);
		tell_all(n, "lead");
	}
}

static void
become_candidate(struct node *n)
{
	struct election *e = node_state(n);

	enter_term(e, e->current_term + 1);
	vote_for(n, node_index(n));
	reset_election_timer(n, VOTES_MS);
	memset(e->has_voted, 0, (size_t)node_count(n) * sizeof(*e->has_voted));
	tell_all(n, "ask_vote");
	count_vote(n, node_index(n));
}

/* A leader resets its timer, too, so that it waits like a follower if a later term deposes it. */
static void
beat(struct node *n, void *)
{
	struct election *e = node_state(n);

	if (e->leader == node_index(n)) {
		tell_all(n, "lead");
		reset_election_timer(n, WAIT_MS);
	} else if (node_now_ms(n) >= e->due_ms) {
		become_candidate(n);
	}
}

/* ---- messages of other nodes ------------------------------------------------------ */

/*
 * Figure 2's rule for all servers: goes over to the term of a message if that is later. Returns who sent the message,
 * or NOBODY if it is malformed or of an earlier term.
 */
static int
receive(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = node_find(n, m->src);
	json_int_t term;

	if (peer == -1 || peer == node_index(n) || !node_unpack(n, m, "{s:I}", "term", &term))
		return NOBODY;
	if (term < e->current_term || term > TERM_MAX)
		return NOBODY;
	if (term > e->current_term) {
		enter_term(e, term);
		store(n);
	}
	return peer;
}

/* A copy of the request gets the same answer. */
static void
handle_ask_vote(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int candidate = receive(n, m);

	if (candidate == NOBODY)
		return;
	if (e->voted_for == NOBODY) {
		vote_for(n, candidate);
		reset_election_timer(n, WAIT_MS);
	}
	if (e->voted_for == candidate)
		tell(n, candidate, "vote");
}

/* Nodes vote only when they are asked, so this node is a candidate in the term of the vote. */
static void
handle_vote(struct node *n, const struct message *m)
{
	int voter = receive(n, m);

	if (voter != NOBODY)
		count_vote(n, voter);
}

static void
handle_lead(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int leader = receive(n, m);

	if (leader == NOBODY)
		return;
	e->leader = leader;
	reset_election_timer(n, WAIT_MS);
}

/* ---- clients ------------------------------------------------------------------------ */

static void
handle_leader(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	json_int_t term = e->current_term;

	if (e->leader == NOBODY) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "no leader is known in term %lld", (long long)term);
		return;
	}
	node_reply(
	    n, m, json_pack("{s:s, s:s, s:I}", "type", "leader_ok", "node", name_of(n, e->leader), "term", term));
}

/* ---- the program -------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct election *e = node_state(n);

	e->voted_for = NOBODY;
	e->leader = NOBODY;
	e->has_voted = memory_zero((size_t)node_count(n) * sizeof(*e->has_voted));
	for (json_t *record = node_next_record(n); record != NULL; record = node_next_record(n))
		if (!load(n, record)) {
			node_fail(n, "this record is not one of an election among these nodes");
			return;
		}
	reset_election_timer(n, WAIT_MS);
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct election *e = node_state(n);

	free(e->has_voted);
}

static json_t *
describe(struct node *n)
{
	struct election *e = node_state(n);
	bool stands = e->leader == NOBODY && e->voted_for == node_index(n);
	const char *role = e->leader == node_index(n) ? "leader" : "follower";

	return json_pack("{s:s, s:I, s:s?, s:s?, s:o*}", "role", stands ? "candidate" : role, "term", e->current_term,
	    "vote", name_of(n, e->voted_for), "leader", name_of(n, e->leader), "votes",
	    stands ? shape_nodes(n, e->has_voted) : NULL);
}

static int64_t
describe_timer(struct node *n)
{
	const struct election *e = node_state(n);

	return e->leader == node_index(n) ? INT64_MAX : e->due_ms;
}

static const struct route routes[] = {
    {"leader", handle_leader},
    {"ask_vote", handle_ask_vote},
    {"vote", handle_vote},
    {"lead", handle_lead},
    {},
};

const struct program election_raft_program = {
    .name = "election-raft",
    .summary = "elects a leader as Raft does: by the votes of a majority",
    .state_size = sizeof(struct election),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("election-raft"),
};
