/*
 * An election in a ring. Each node sends only to the next one in the list of nodes, and the last one to the first. A
 * node's strength is its position in that list.
 *
 *	a node that hears of no leader for a while	calls an election: it sends its name round the ring
 *	a node that gets the name of a stronger one	passes it on
 *	a node that gets the name of a weaker one	stops it, and sends its own name instead
 *	a node that gets its own name			leads, as nobody has stopped it, and says so round the ring
 *	a node that hears of a weaker leader, or of two	calls an election
 *
 * Why it works: a name returns to its node only if it has passed every other node, and only the strongest name is
 * never stopped.
 *
 * Messages, always to the next node in the ring:
 *
 *	elect	{"node", "number"}		this node is a candidate in the election with this number
 *	lead	{"node", "number", "round"}	it has won that election, and says so for the round-th time
 *	ok	{}				the reply to both
 *
 * Elections are numbered, and nodes follow the winner of the last one. A node that does not acknowledge a message is
 * skipped: the node after it gets the message, too. So each side of a partition closes its own ring, and has a leader.
 * Both may have the same number. That is why a term, as clients see it, consists of the number and the leader.
 *
 * A round takes as many latencies as there are nodes. So nodes measure how long acknowledgements take, and wait
 * accordingly.
 *
 * Promises: a term has one leader. Within 10 s and four rounds after faults have stopped, all nodes name the same
 * leader, and stay with it. Nodes must not be restarted after a kill, because they would reuse their numbers.
 *
 * Source: Chang and Roberts, An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of
 * Processes (1979). Its ring never breaks, and so it needs neither acknowledgements nor numbers.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"
#include "node.h"
#include "rtt.h"
#include "shapes.h"

constexpr int BEAT_MS = 500;   /* between two messages of a leader */
constexpr int WAIT_MS = 3000;  /* how long a node waits for them, and for its own name, beside their time under way */
constexpr int SILENT_MS = 200; /* the same for an acknowledgement */
constexpr int LATE_MS = 4000;  /* a later one is not even measured */
constexpr int NOBODY = -1;
constexpr json_int_t LAST_MAX = (json_int_t)1 << 40; /* elections; no cluster gets there by counting */

/* The message "elect". */
struct candidacy {
	int node;
	json_int_t number; /* of the election */
};

/* The message "lead". */
struct leadership {
	int node;
	json_int_t number; /* of the election that it has won */
	json_int_t round;  /* how often it has said so before */
};

struct election {
	struct leadership leader; /* whom this node follows; its node is NOBODY at first */
	json_int_t last_number;   /* the greatest that this node has heard of */
	json_int_t *passed;       /* by node: the last election in which its name has left this node */
	int64_t heard_ms;         /* when this node last passed on a name or the word of a leader */

	/* The ring: */
	bool *is_silent; /* by node: its last acknowledgement is overdue */
	struct rtt rtt;  /* of acknowledgements */
};

static bool
is_weaker(int node, int other)
{
	return node < other;
}

/* Returns whether this node has sent its own name in an election that it has seen no outcome of. */
static bool
is_candidate(struct node *n)
{
	struct election *e = node_state(n);

	return e->passed[node_index(n)] > e->leader.number;
}

static void become_leader(struct node *, json_int_t number);

/* ---- the ring: it closes over silent nodes ------------------------------------------ */

/* A message on its way to one node. It belongs to its RPC. */
struct hop {
	json_t *body;
	int to;
	int64_t sent_ms;
	uint64_t skip_timer;
};

static void send_behind(struct node *, int node, json_t *body);

static void
free_hop(void *arg)
{
	struct hop *hop = arg;

	json_decref(hop->body);
	free(hop);
}

/* The acknowledgement has come, or LATE_MS have passed. */
static void
finish_hop(struct node *n, const struct message *reply, void *arg)
{
	struct election *e = node_state(n);
	struct hop *hop = arg;

	if (reply != NULL) {
		e->is_silent[hop->to] = false;
		rtt_sample(&e->rtt, node_now_ms(n) - hop->sent_ms);
	}
	node_cancel(n, hop->skip_timer);
	free_hop(hop);
}

static void
skip(struct node *n, void *arg)
{
	struct election *e = node_state(n);
	struct hop *hop = arg;

	e->is_silent[hop->to] = true;
	send_behind(n, hop->to, hop->body);
}

/* Returns how long to wait for a node before it is skipped. Nobody waits for a node that was silent before. */
static int64_t
skip_after_ms(const struct election *e, int node)
{
	if (e->is_silent[node])
		return 0;
	return MIN(SILENT_MS + rtt_mean(&e->rtt) * 3 / 2, LATE_MS / 2);
}

/* Sends a message (borrowed) to the node behind that one. If it has skipped all others, a candidate has won. */
static void
send_behind(struct node *n, int node, json_t *body)
{
	struct election *e = node_state(n);
	int next = (node + 1) % node_count(n);
	struct hop *hop;

	if (next == node_index(n)) {
		if (is_candidate(n))
			become_leader(n, e->passed[node_index(n)]);
		return;
	}
	hop = memory_alloc(sizeof(*hop));
	*hop = (struct hop){.body = json_incref(body), .to = next, .sent_ms = node_now_ms(n)};
	hop->skip_timer = node_after(n, skip_after_ms(e, next), skip, hop, NULL);
	node_rpc(n, node_peer(n, next), json_copy(body), LATE_MS, finish_hop, hop, free_hop);
}

/* ---- elections ---------------------------------------------------------------------- */

static void
pass_leader(struct node *n)
{
	struct election *e = node_state(n);
	json_auto_t *body = json_pack("{s:s, s:i, s:I, s:I}", "type", "lead", "node", e->leader.node, "number",
	    e->leader.number, "round", e->leader.round);

	assert(e->leader.node != NOBODY);
	send_behind(n, node_index(n), body);
}

/* Each name leaves a node at most once in an election, so no copy of it goes round for ever. */
static void
pass_name(struct node *n, struct candidacy candidacy)
{
	struct election *e = node_state(n);
	json_auto_t *body =
	    json_pack("{s:s, s:i, s:I}", "type", "elect", "node", candidacy.node, "number", candidacy.number);

	assert(candidacy.number > e->passed[candidacy.node]);
	e->passed[candidacy.node] = candidacy.number;
	e->heard_ms = node_now_ms(n);
	send_behind(n, node_index(n), body);
}

static void
become_leader(struct node *n, json_int_t number)
{
	struct election *e = node_state(n);

	assert(number > e->leader.number);
	e->leader = (struct leadership){.node = node_index(n), .number = number, .round = 0};
	pass_leader(n);
}

static void
call_election(struct node *n)
{
	struct election *e = node_state(n);

	e->last_number++;
	pass_name(n, (struct candidacy){.node = node_index(n), .number = e->last_number});
}

/* The messages of a leader follow each other closely. The outcome of an election has the whole ring before it. */
static int64_t
patience_ms(struct node *n)
{
	struct election *e = node_state(n);
	bool election_is_open = e->last_number > e->leader.number;
	int hops = election_is_open ? node_count(n) : 2;

	return WAIT_MS + hops * rtt_mean(&e->rtt);
}

static void
beat(struct node *n, void *)
{
	struct election *e = node_state(n);

	if (e->leader.node == node_index(n)) {
		e->leader.round++;
		pass_leader(n);
		if (!is_candidate(n)) /* it waits for nobody */
			return;
	}
	if (node_now_ms(n) - e->heard_ms >= patience_ms(n))
		call_election(n);
}

/* ---- messages of other nodes -------------------------------------------------------- */

/* Reads what both messages have, and acknowledges the message. Returns false if it is malformed. */
static bool
receive(struct node *n, const struct message *m, int *node, json_int_t *number)
{
	struct election *e = node_state(n);

	if (!node_unpack(n, m, "{s:i, s:I}", "node", node, "number", number))
		return false;
	if (*node < 0 || *node >= node_count(n) || *number > LAST_MAX)
		return false;
	if (*number > e->last_number)
		e->last_number = *number;
	node_reply_type(n, m, "ok");
	return true;
}

static void
handle_elect(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	struct candidacy candidacy;

	if (!receive(n, m, &candidacy.node, &candidacy.number))
		return;
	if (candidacy.number < e->leader.number) /* a later election is decided already */
		return;
	if (candidacy.node == node_index(n) && candidacy.number > e->leader.number)
		become_leader(n, candidacy.number);
	if (is_weaker(candidacy.node, node_index(n))) /* stops it, and stands in its place */
		candidacy.node = node_index(n);
	if (candidacy.number > e->passed[candidacy.node])
		pass_name(n, candidacy);
}

/* Returns whether the word of a leader is of an earlier election, or has passed this node before. */
static bool
is_stale(const struct leadership *heard, const struct leadership *known)
{
	if (heard->number != known->number)
		return heard->number < known->number;
	return heard->node == known->node && heard->round <= known->round;
}

static void
handle_lead(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	struct leadership heard;
	bool is_rival;

	if (!node_unpack(n, m, "{s:I}", "round", &heard.round) || !receive(n, m, &heard.node, &heard.number))
		return;
	if (is_stale(&heard, &e->leader))
		return;
	is_rival = heard.number == e->leader.number && heard.node != e->leader.node; /* it has won on another side */
	if (!is_rival) {
		e->leader = heard;
		e->heard_ms = node_now_ms(n);
		pass_leader(n);
	}
	if ((is_rival || is_weaker(heard.node, node_index(n))) && !is_candidate(n))
		call_election(n);
}

/* ---- clients ------------------------------------------------------------------------ */

static void
handle_leader(struct node *n, const struct message *m)
{
	struct election *e = node_state(n);
	json_int_t term;

	if (e->leader.node == NOBODY) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "no leader is known yet");
		return;
	}
	term = e->leader.number * node_count(n) + e->leader.node;
	node_reply(n, m,
	    json_pack("{s:s, s:s, s:I}", "type", "leader_ok", "node", node_peer(n, e->leader.node), "term", term));
}

/* ---- the program -------------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct election *e = node_state(n);

	e->leader.node = NOBODY;
	e->is_silent = memory_zero((size_t)node_count(n) * sizeof(*e->is_silent));
	e->passed = memory_zero((size_t)node_count(n) * sizeof(*e->passed));
	e->heard_ms = node_now_ms(n);
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct election *e = node_state(n);

	free(e->passed);
	free(e->is_silent);
}

/* The successor is the next node that is not silent. */
static json_t *
describe_ring(struct node *n)
{
	const struct election *e = node_state(n);
	int next = (node_index(n) + 1) % node_count(n);
	json_t *ring = json_object();

	for (int i = 0; i < node_count(n); i++)
		json_object_set_new(ring, node_peer(n, i), json_real((double)i / node_count(n)));
	while (next != node_index(n) && e->is_silent[next])
		next = (next + 1) % node_count(n);
	return json_pack("{s:o, s:s}", "ring", ring, "successor", node_peer(n, next));
}

static json_t *
describe(struct node *n)
{
	struct election *e = node_state(n);
	const char *role = e->leader.node == node_index(n) ? "leader" : "follower";
	json_t *circle = describe_ring(n);

	return json_pack("{s:s, s:o, s:I, s:o, s:o, s:[O]}", "role", is_candidate(n) ? "candidate" : role, "leader",
	    shape_node(n, e->leader.node), "number", e->leader.number, "circle", circle, "silent",
	    shape_nodes(n, e->is_silent), "links", json_object_get(circle, "successor"));
}

static int64_t
describe_timer(struct node *n)
{
	const struct election *e = node_state(n);

	return e->leader.node == node_index(n) && !is_candidate(n) ? INT64_MAX : e->heard_ms + patience_ms(n);
}

static const struct route routes[] = {
    {"leader", handle_leader},
    {"elect", handle_elect},
    {"lead", handle_lead},
    {},
};

const struct program election_ring_program = {
    .name = "election-ring",
    .summary = "elects the strongest node by messages round a ring, which skips silent nodes",
    .state_size = sizeof(struct election),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("election-ring", .durable_sibling = "election-raft"),
};
