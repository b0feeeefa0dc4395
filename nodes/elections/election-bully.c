/*
 * The bully algorithm: the strongest living node leads. A node's strength is its position in the list of nodes.
 *
 *	a node that hears of no leader for a while	asks all stronger nodes whether they are alive
 *	a node that is asked				says so, and asks the nodes that are stronger still
 *	a node that nobody has answered for a while	leads, and keeps announcing that
 *	a node that hears of a weaker leader		takes its place in the same way
 *
 * Why it works: a node takes over only when no stronger one has answered. A stronger one that answers holds an
 * election of its own, so the election moves up until it reaches the strongest living node.
 *
 * Messages between nodes, each with the sender's "term":
 *
 *	elect	to the stronger nodes: is any of you alive?
 *	alive	the answer to "elect"
 *	lead	to all: I lead in this term
 *
 * Nobody votes, so each side of a partition has a leader. To tell them apart, each leads in a term of its own: with n
 * nodes, node i uses only terms that equal i modulo n. Nodes follow whoever leads in the latest term. When the sides
 * meet again, all nodes switch to one of the leaders, and then to the strongest node.
 *
 * Promises: a term has one leader. Within 10 s after faults have stopped, all nodes name the same leader, and stay
 * with it. So do the nodes on one side of a lasting partition. A node names the last leader it has heard of, which may
 * be out of reach. While it knows of no leader, it answers with error 11.
 *
 * Nodes must not be restarted after a kill, because they would reuse their terms.
 *
 * Source: Garcia-Molina, Elections in a Distributed Computing System (1982). In the paper, a slow node is never
 * mistaken for a dead one, so there is no need for terms.
 */
#include <assert.h>

#include "node.h"
#include "shapes.h"

constexpr int BEAT_MS = 200;    /* between two messages of a leader */
constexpr int WAIT_MS = 3000;   /* how long a node waits for them */
constexpr int ANSWER_MS = 1000; /* how long it waits for stronger nodes */
constexpr int NOBODY = -1;
constexpr json_int_t TERM_MAX = (json_int_t)1 << 53; /* no cluster gets there by counting */

struct election {
	json_int_t term;   /* the latest that this node has heard of, which tells who leads; 0: none */
	bool is_candidate; /* this node has asked the stronger ones, and none has answered yet */
	int64_t asked_ms;  /* when it has asked them last */
	int64_t due_ms;    /* when it has waited long enough for a leader, or for answers */
};

/* ---- terms ---------------------------------------------------------------------------- */

/* Returns the only node that may lead in a term. */
static int
owner_of(struct node *n, json_int_t term)
{
	return (int)(term % node_count(n));
}

/* Returns this node's term in the next block of node_count() terms. */
static json_int_t
own_term_after(struct node *n, json_int_t term)
{
	json_int_t next_block = term / node_count(n) + 1;

	return next_block * node_count(n) + node_index(n);
}

static int
leader(struct node *n)
{
	struct election *e = node_state(n);

	return e->term > 0 ? owner_of(n, e->term) : NOBODY;
}

/* ---- elections ------------------------------------------------------------------------ */

static bool
is_stronger(int node, int other)
{
	return node > other;
}

static void
tell(struct node *n, int peer, const char *type)
{
	struct election *e = node_state(n);

	node_send(n, node_peer(n, peer), json_pack("{s:s, s:I}", "type", type, "term", e->term));
}

static void
wait_for_leader(struct node *n)
{
	struct election *e = node_state(n);

	e->is_candidate = false;
	e->due_ms = node_now_ms(n) + WAIT_MS;
}

static void
announce_leadership(struct node *n)
{
	assert(leader(n) == node_index(n));
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			tell(n, i, "lead");
}

static void
become_leader(struct node *n)
{
	struct election *e = node_state(n);

	assert(e->is_candidate);
	e->term = own_term_after(n, e->term);
	e->is_candidate = false;
	announce_leadership(n);
}

/* Asks the stronger nodes, unless this node has done so just now. The strongest has nobody to wait for. */
static void
call_election(struct node *n)
{
	struct election *e = node_state(n);
	int strongest = node_count(n) - 1;

	if (e->is_candidate || node_now_ms(n) < e->asked_ms + ANSWER_MS)
		return;
	e->is_candidate = true;
	e->asked_ms = node_now_ms(n);
	e->due_ms = e->asked_ms + ANSWER_MS;
	for (int i = node_index(n) + 1; i <= strongest; i++)
		tell(n, i, "elect");
	if (node_index(n) == strongest)
		become_leader(n);
}

static void
beat(struct node *n, void *)
{
	struct election *e = node_state(n);
	bool is_due = node_now_ms(n) >= e->due_ms;

	if (leader(n) == node_index(n))
		announce_leadership(n);
	else if (is_due && e->is_candidate) /* no stronger node has answered */
		become_leader(n);
	else if (is_due) /* the leader is silent */
		call_election(n);
}

/* ---- messages of other nodes ------------------------------------------------------ */

/* Returns false if the message has no term that a node can have sent. */
static bool
decode_term(struct node *n, const struct message *m, json_int_t *term)
{
	return node_unpack(n, m, "{s:I}", "term", term) && *term <= TERM_MAX;
}

/*
 * The weaker node may be the only one that has heard of a term, just before its leader died. It would never follow a
 * leader of an earlier one. So this node takes that term over, and whoever wins begins a later one.
 */
static void
handle_elect(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = node_find(n, m->src);
	json_int_t term;

	if (peer == -1 || !is_stronger(node_index(n), peer) || !decode_term(n, m, &term))
		return;
	if (term > e->term)
		e->term = term;
	tell(n, peer, "alive");
	if (leader(n) != node_index(n))
		call_election(n);
}

static void
handle_alive(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = node_find(n, m->src);

	if (e->is_candidate && is_stronger(peer, node_index(n)))
		wait_for_leader(n);
}

static void
handle_lead(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	int peer = node_find(n, m->src);
	json_int_t term;

	if (peer == -1 || peer == node_index(n) || !decode_term(n, m, &term))
		return;
	if (term < e->term || owner_of(n, term) != peer)
		return;
	e->term = term;
	if (is_stronger(peer, node_index(n)))
		wait_for_leader(n);
	else
		call_election(n); /* the bully's move */
}

/* ---- clients ------------------------------------------------------------------------ */

static void
handle_leader(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);

	if (leader(n) == NOBODY) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "no leader is known yet");
		return;
	}
	node_reply(
	    n, m, json_pack("{s:s, s:s, s:I}", "type", "leader_ok", "node", node_peer(n, leader(n)), "term", e->term));
}

/* ---- the program -------------------------------------------------------------------- */

static void
start(struct node *n)
{
	wait_for_leader(n);
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static json_t *
describe(struct node *n)
{
	struct election *e = node_state(n);
	const char *role = leader(n) == node_index(n) ? "leader" : "follower";

	return json_pack("{s:s, s:o, s:I}", "role", e->is_candidate ? "candidate" : role, "leader",
	    shape_node(n, leader(n)), "term", e->term);
}

static int64_t
describe_timer(struct node *n)
{
	const struct election *e = node_state(n);

	return leader(n) == node_index(n) ? INT64_MAX : e->due_ms;
}

static const struct route routes[] = {
    {"leader", handle_leader},
    {"elect", handle_elect},
    {"alive", handle_alive},
    {"lead", handle_lead},
    {},
};

const struct program election_bully_program = {
    .name = "election-bully",
    .summary = "elects the strongest node that is alive, on each side of a partition",
    .state_size = sizeof(struct election),
    .start = start,
    .routes = routes,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("election-bully", .durable_sibling = "election-raft"),
};
