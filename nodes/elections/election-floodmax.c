/*
 * FloodMax elects the node with the greatest UID in a network where each node talks only to its
 * neighbours. In every round, each node tells its neighbours the greatest UID that it has heard of.
 * After as many rounds as the network's diameter, that UID is the leader's.
 *
 * A node's UID is its index in the list of nodes. The network is a grid, which is filled row by row.
 * This one has a diameter of 4:
 *
 *	n0 - n1 - n2
 *	|    |    |
 *	n3 - n4 - n5
 *	|    |    |
 *	n6 - n7 - n8
 *
 * Why it works: after r rounds, a node knows the greatest UID within r hops, and no two nodes are
 * further apart than the diameter.
 *
 * The algorithm is written for synchronous rounds, which a real network does not have. A synchronizer
 * makes them without a clock: a node ends round r when it has the message of round r from every
 * neighbour. A neighbour can thus be one round ahead, but not two, and its message waits for its round.
 *
 * Messages:
 *	leader            client to node; the reply is leader_ok {node, term}, or error 11 until the end
 *	{round, max_uid}  node to neighbour, on a reliable channel (channel.h); 2 x edges x diameter in all
 *
 * Promises: all nodes name the last node as the leader of term 1, even if messages are lost,
 * duplicated or slow.
 *
 * Assumes: every node knows the diameter, or a greater number. No node or link fails for long: the
 * rounds wait for it, and there is no second election to replace a leader that is dead or cut off.
 *
 * The lesson: the algorithm needs the diameter, because no message tells a node that it has heard of
 * everybody. The UID of n8 reaches n0 in round 4. With one round fewer, n0 settles for n7:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/election/far-corner --trace 2>&1 | grep -o 'n0 knows.*\|^Valid'
 *	n0 knows of n3 after round 1
 *	n0 knows of n6 after round 2
 *	n0 knows of n7 after round 3
 *	n0 knows of n8 after round 4
 *	Valid
 *	$ build/bin/eddy sim --replay tests/scenarios/election/far-corner -- --diam 3
 *	...
 *	Two nodes were named as the leader of the same term
 *	...
 *
 * Differences from the book: there a node only says whether it is the leader. Here it names the leader.
 *
 * Source: Lynch, Distributed Algorithms (1996), section 4.1 for FloodMax, and chapter 16 for the
 * synchronizer SimpleSynch.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "assertions.h"
#include "channel.h"
#include "shapes.h"

constexpr int TERM = 1; /* of the only election */

/* What one neighbour has sent. */
struct inbox {
	int round;      /* of its last message */
	int max_uid[2]; /* in its last two messages, by round % 2 */
};

struct floodmax {
	struct channels channels; /* first */
	int columns;              /* of the grid */
	int64_t diam;             /* option */
	int rounds;               /* how many have ended at this node */
	int max_uid;              /* the greatest one that it has heard of in those */
	struct inbox *inboxes;    /* by node */
};

/* ---- the grid --------------------------------------------------------------- */

/* Returns the number of hops from this node to another. */
static int
distance(struct node *n, int other)
{
	const struct floodmax *f = node_state(n);
	int me = node_index(n);

	return abs(me / f->columns - other / f->columns) + abs(me % f->columns - other % f->columns);
}

static bool
is_neighbour(struct node *n, int other)
{
	return distance(n, other) == 1;
}

/* Returns the number of hops from the top right corner to the bottom left one. */
static int
diameter(struct node *n)
{
	const struct floodmax *f = node_state(n);
	int last_row = (node_count(n) - 1) / f->columns;

	return last_row + f->columns - 1;
}

/* Returns the greatest UID within so many hops. Only an assertion may use this view of the whole grid. */
static int
greatest_within(struct node *n, int hops)
{
	int uid = node_count(n) - 1;

	while (distance(n, uid) > hops)
		uid--;
	return uid;
}

/* ---- FloodMax --------------------------------------------------------------- */

static bool
has_decided(const struct floodmax *f)
{
	return f->rounds == f->diam;
}

/* The book's msgs: sends the greatest UID to all neighbours, unless the last round is over. */
static void
begin_round(struct node *n)
{
	const struct floodmax *f = node_state(n);

	if (has_decided(f))
		return;
	for (int i = 0; i < node_count(n); i++)
		if (is_neighbour(n, i))
			channel_send(n, i, json_pack("{s:i, s:i}", "round", f->rounds + 1, "max_uid", f->max_uid));
}

/* The book's trans: takes the maximum of this round's messages. */
static void
end_round(struct node *n)
{
	struct floodmax *f = node_state(n);

	f->rounds++;
	for (int i = 0; i < node_count(n); i++)
		if (is_neighbour(n, i))
			f->max_uid = MAX(f->max_uid, f->inboxes[i].max_uid[f->rounds % 2]);
	node_log(n, LOG_LEVEL_INFO, "%s knows of %s after round %d", node_id(n), node_peer(n, f->max_uid), f->rounds);
	node_assert(n, f->max_uid == greatest_within(n, f->rounds), "a UID travels one hop in each round");
}

/* ---- the synchronizer ------------------------------------------------------- */

/* Returns whether the current round lacks a message from that node. */
static bool
waits_for(struct node *n, int other)
{
	const struct floodmax *f = node_state(n);

	return !has_decided(f) && is_neighbour(n, other) && f->inboxes[other].round <= f->rounds;
}

/* Goes through the rounds until a message is missing. */
static void
run_rounds(struct node *n)
{
	while (!has_decided(node_state(n))) {
		for (int i = 0; i < node_count(n); i++)
			if (waits_for(n, i))
				return;
		end_round(n);
		begin_round(n);
	}
}

/* Puts a neighbour's message into its inbox. */
static void
deliver(struct node *n, int from, json_t *message)
{
	struct floodmax *f = node_state(n);
	struct inbox *inbox = &f->inboxes[from];
	int round, max_uid;

	if (json_unpack(message, "{s:i, s:i}", "round", &round, "max_uid", &max_uid) == -1)
		return;
	if (round != inbox->round + 1 || round > f->diam || max_uid < 0 || max_uid >= node_count(n))
		return;
	inbox->round = round;
	inbox->max_uid[round % 2] = max_uid;
	run_rounds(n);
}

/* ---- the program ------------------------------------------------------------ */

static void
handle_leader(struct node *n, const struct message *m)
{
	const struct floodmax *f = node_state(n);
	const char *leader = node_peer(n, f->max_uid);

	if (has_decided(f))
		node_reply(n, m, json_pack("{s:s, s:s, s:i}", "type", "leader_ok", "node", leader, "term", TERM));
	else
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "the election is in round %d", f->rounds + 1);
}

static void
start(struct node *n)
{
	struct floodmax *f = node_state(n);

	while (f->columns * f->columns < node_count(n))
		f->columns++;
	if (f->diam == 0)
		f->diam = diameter(n);
	f->max_uid = node_index(n);
	f->inboxes = node_array(n, sizeof(*f->inboxes));
	channel_start(n, json_object(), deliver);
	begin_round(n);
	run_rounds(n); /* a single node waits for nobody */
	channel_step(n);
}

static json_t *
describe(struct node *n)
{
	const struct floodmax *f = node_state(n);
	const char *status = f->max_uid == node_index(n) ? "leader" : "follower";
	json_t *awaited = json_array(), *description;

	for (int i = 0; i < node_count(n); i++)
		if (waits_for(n, i))
			json_array_append_new(awaited, shape_node(n, i));
	description = json_pack("{s:s, s:o, s:i, s:i, s:o}", "role", has_decided(f) ? status : "unknown", "max_uid",
	    shape_node(n, f->max_uid), "rounds", f->rounds, "diam", (int)f->diam, "waits_for", awaited);
	return shape_add_neighbours(description, n, is_neighbour);
}

static const struct route routes[] = {
    {"leader", handle_leader},
    CHANNEL_ROUTES,
    {},
};

static const struct option_spec options[] = {
    {.name = "diam",
	.help = "the diameter that the nodes assume, which is the number of rounds; 0: the true one",
	.type = OPTION_INT,
	.offset = offsetof(struct floodmax, diam),
	.max = 1000},
    {},
};

const struct program election_floodmax_program = {
    .name = "election-floodmax",
    .summary = "elects the greatest id once, by flooding a grid for as many rounds as its diameter",
    .state_size = sizeof(struct floodmax),
    .start = start,
    .stop = channel_stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("election-floodmax", .durable_sibling = "election-raft"),
};
