/*
 * Raft's leader election, by itself. Time is divided into terms, which are numbered. In each term a node has one vote,
 * which it gives to the first that asks. Who has the votes of a majority leads in that term, and says so all the time.
 * Two majorities have a node in common, so no term has two leaders.
 *
 *	a node that hears of no leader for a while	begins the next term, votes for itself, and asks for votes
 *	a node that hears of a later term		goes over to that term, where it has a vote again
 *	a node that hears of an earlier term		ignores it
 *
 * How long a node waits is random. So one of them is nearly always the first, and has its votes before another asks.
 *
 * Promises: a term has one leader. Where a majority of the nodes can talk to each other, they soon have one. A node
 * names the leader of the last term it has heard of, or answers with error 11 while it knows none. With --data-dir this
 * holds through kills. Without, nodes must not be started again: they could vote twice in a term.
 *
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm, extended version (2014), §5.2.
 * Nodes have no log here, so any node may lead. common/raft.h is the whole algorithm.
 */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"

#define BEAT_MS   200  /* between two messages of a leader */
#define WAIT_MS   3000 /* the least time that a node waits for them; one late message holds up those behind it */
#define VOTES_MS  500  /* the least time that a node waits for votes */
#define SPREAD_MS 2000 /* it waits for up to this much longer, by chance */
#define NOBODY    (-1)
#define TERM_MAX  ((json_int_t)1 << 53) /* no cluster gets there by counting */

struct election {
	/* Stored, so that no node votes twice in a term: */
	json_int_t term;
	int vote; /* whom this node has voted for in this term, or NOBODY */

	int leader;     /* of this term, as far as this node knows, or NOBODY */
	bool *voters;   /* by index: who has voted for this node in this term */
	int64_t due_ms; /* when it has waited long enough for a leader */
};

static void
wait_for_leader(struct node *n, int64_t least_ms)
{
	struct election *e = node_state(n);

	e->due_ms = node_now_ms(n) + least_ms + (int64_t)node_random(n, SPREAD_MS);
}

/* Tells all others {"type": type, "term": T}. */
static void
tell_all(struct node *n, const char *type)
{
	struct election *e = node_state(n);

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_pack("{s:s, s:I}", "type", type, "term", e->term));
}

static const char *
name_of(struct node *n, int i)
{
	return i != NOBODY ? node_peer(n, i) : NULL;
}

/* Goes over to a term, or votes in it. The vote is on the disk before anybody hears of it. */
static void
vote(struct node *n, json_int_t term, int candidate)
{
	struct election *e = node_state(n);

	if (term > e->term)
		e->leader = NOBODY;
	e->term = term;
	e->vote = candidate;
	node_rewrite(n, json_pack("[{s:I, s:s*}]", "term", term, "vote", name_of(n, candidate)));
}

static void
count_vote(struct node *n, int voter)
{
	struct election *e = node_state(n);
	int votes = 0;

	e->voters[voter] = true;
	for (int i = 0; i < node_count(n); i++)
		votes += e->voters[i];
	if (votes <= node_count(n) / 2 || e->leader != NOBODY)
		return;
	e->leader = node_index(n);
	tell_all(n, "lead");
}

static void
stand(struct node *n)
{
	struct election *e = node_state(n);

	vote(n, e->term + 1, node_index(n));
	wait_for_leader(n, VOTES_MS);
	memset(e->voters, 0, (size_t)node_count(n) * sizeof(*e->voters));
	tell_all(n, "ask_vote");
	count_vote(n, node_index(n));
}

static void
beat(struct node *n, void *arg)
{
	struct election *e = node_state(n);

	(void)arg;
	if (e->leader == node_index(n)) {
		tell_all(n, "lead");
		wait_for_leader(n, WAIT_MS);
	} else if (node_now_ms(n) >= e->due_ms) {
		stand(n);
	}
}

/* ---- messages of other nodes ------------------------------------------------------ */

/* Goes over to the term of a message if it is later. Returns who sent the message, or NOBODY if it is to be ignored. */
static int
hear(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = node_find(n, m->src);
	json_int_t term;

	if (peer == -1 || peer == node_index(n) || !node_unpack(n, m, "{s:I}", "term", &term) || term > TERM_MAX)
		return NOBODY;
	if (term > e->term)
		vote(n, term, NOBODY);
	return term == e->term ? peer : NOBODY;
}

static void
handle_ask_vote(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = hear(n, m);

	if (peer == NOBODY)
		return;
	if (e->vote == NOBODY) {
		vote(n, e->term, peer);
		wait_for_leader(n, WAIT_MS);
	}
	if (e->vote == peer)
		node_send(n, m->src, json_pack("{s:s, s:I}", "type", "vote", "term", e->term));
}

static void
handle_vote(struct node *n, const struct message *m)
{
	int peer = hear(n, m);

	if (peer != NOBODY)
		count_vote(n, peer);
}

static void
handle_lead(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = hear(n, m);

	if (peer == NOBODY)
		return;
	e->leader = peer;
	wait_for_leader(n, WAIT_MS);
	node_send(n, m->src, json_pack("{s:s, s:I}", "type", "follow", "term", e->term));
}

/* A leader that heard nobody could not tell how long a client's request was under way (node_defer()). */
static void
handle_follow(struct node *n, const struct message *m)
{
	hear(n, m);
}

/* ---- clients ------------------------------------------------------------------------ */

static void
handle_leader(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);

	if (e->leader == NOBODY)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "no leader is known in term %lld", (long long)e->term);
	else
		node_reply(n, m,
		    json_pack(
			"{s:s, s:s, s:I}", "type", "leader_ok", "node", node_peer(n, e->leader), "term", e->term));
}

static void
start(struct node *n)
{
	struct election *e = node_state(n);
	json_t *record;
	const char *candidate = NULL;

	e->voters = memory_zero((size_t)node_count(n) * sizeof(*e->voters));
	e->vote = e->leader = NOBODY;
	while ((record = node_next_record(n)) != NULL) {
		if (json_unpack(record, "{s:I, s?s}", "term", &e->term, "vote", &candidate) == -1 ||
		    (candidate != NULL && (e->vote = node_find(n, candidate)) == -1)) {
			node_fail(n, "this record is not one of an election among these nodes");
			return;
		}
	}
	wait_for_leader(n, WAIT_MS);
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static json_t *
describe(struct node *n)
{
	struct election *e = node_state(n);

	return json_pack(
	    "{s:I, s:s?, s:s?}", "term", e->term, "vote", name_of(n, e->vote), "leader", name_of(n, e->leader));
}

static void
stop(struct node *n)
{
	free(((struct election *)node_state(n))->voters);
}

static const struct route routes[] = {
    {"leader", handle_leader},
    {"ask_vote", handle_ask_vote},
    {"vote", handle_vote},
    {"lead", handle_lead},
    {"follow", handle_follow},
    {NULL, NULL},
};

const struct program election_raft_program = {
    .name = "election-raft",
    .summary = "elects a leader as Raft does: by the votes of a majority",
    .state_size = sizeof(struct election),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
};
