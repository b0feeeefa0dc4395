/*
 * Consensus in synchronous rounds: FloodSet.
 *
 * Each node keeps the set W of the values that it has seen, and sends it to all others in every
 * round. After f + 1 rounds it decides: the value in W if there is only one, or else a default.
 *
 * Why it works: only a node that crashes while it sends can tell a value to some nodes and not to
 * others. At most f nodes crash, so one of f + 1 rounds has no crash. After that round all living
 * nodes have the same W, and nothing can change it any more.
 *
 * Messages:
 *	propose {instance, value}   client to node; the reply is propose_ok {value}
 *	flood {instance, began, w}  node to node; w is 1 for {0}, 2 for {1} and 3 for {0, 1}
 *
 * Promises: agreement and validity. Every living node decides f + 1 rounds after the round in which
 * it was asked, or earlier. It needs no majority: f (--crashes) may be all nodes but one. But a
 * client waits for only 4 s, so if there are many rounds, they must be short.
 *
 * Assumes: the wall clocks agree, and every message arrives within the round in which it was sent.
 * At most f nodes crash, and they never come back. None crashes in the first 2 s, in which the
 * runtime may hold messages back (NODE_STARTUP_MS). Duplicates are the only random fault of eddy
 * that respects all these assumptions. So tests/scripts/more/nodes/floodset.sh goes through the
 * ways in which two of four nodes can crash.
 *
 * The lesson: f rounds are too few for f crashes. In each round, the only node that knows of the 0
 * passes it to one more node and dies. A third round spreads it to all:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/two-crashes -- --rounds 2
 *	...
 *	For instance 0, n2 answered 0 (row 3), and then n3 answered 1 (row 4).
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/consensus/two-crashes -q -- --rounds 3
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Differences from the book: there, all nodes begin together, and each has a value. Here a node
 * begins in the round after a client has asked it, or joins when it hears of the instance. So
 * messages say in which round the instance began. The earliest start wins, and the values from
 * later starts are dropped, since too few rounds are left for them. News of an earlier start
 * spreads just as a value does.
 *
 * Source: Lynch, Distributed Algorithms (1996), section 6.2; section 6.7 has the lower bound.
 */
#include "decisions.h"
#include "map.h"
#include "node.h"
#include "shapes.h"
#include "wire.h"

constexpr int INSTANCE_MAX = 999999; /* the highest number of an instance */

constexpr int DEFAULT_VALUE = 0; /* the book's v0. It is valid, because it is only needed if W has both values */

/* The sets of values. A union is a bitwise or. */
enum { EMPTY, ONLY_0, ONLY_1, BOTH };

struct instance {
	int number;
	int w;         /* EMPTY: this node has not begun */
	int64_t began; /* the first round, as clock_round() counts them */
	int64_t round; /* the last one in which this node has sent W, counted from 1 */
	struct decision decision;
	MAP_LINK(instance);
};

MAP_BY_NUMBER(instances, instance, number);

struct floodset {
	int64_t f, rounds, round_ms; /* the options */
	struct instances instances;
};

/* The members of both messages. */
struct fields {
	int instance, value, w;
	int64_t began;
};

static const struct wire_member propose_members[] = {
    {WIRE_NUMBER(struct fields, instance), .max = INSTANCE_MAX},
    {WIRE_NUMBER(struct fields, value), .max = 1},
    {},
};

static const struct wire_member flood_members[] = {
    {WIRE_NUMBER(struct fields, instance), .max = INSTANCE_MAX},
    {WIRE_NUMBER(struct fields, began)},
    {WIRE_NUMBER(struct fields, w), .min = ONLY_0, .max = BOTH},
    {},
};

static const struct wire_type flood_type = {"flood", flood_members};

/* ---- instances -------------------------------------------------------------- */

/* Returns the instance with that number, which it makes if it is new. */
static struct instance *
find_instance(struct node *n, int number)
{
	struct floodset *floodset = node_state(n);
	struct instance *in = instances_get(&floodset->instances, number);

	return in != NULL ? in : instances_add(&floodset->instances, number);
}

/* ---- rounds ----------------------------------------------------------------- */

static timer_fn next_round;

/* Returns the current round, counted from 1970. It is the same at all nodes. */
static int64_t
clock_round(struct node *n)
{
	const struct floodset *floodset = node_state(n);

	return node_wall_ms(n) / floodset->round_ms;
}

/* Calls next_round() when the current round ends. */
static void
await_round(struct node *n, struct instance *in)
{
	const struct floodset *floodset = node_state(n);

	node_after(n, floodset->round_ms - node_wall_ms(n) % floodset->round_ms, next_round, in, NULL);
}

/* Sends W to the other nodes, one after the other. */
static void
flood(struct node *n, const struct instance *in)
{
	const struct fields mine = {.instance = in->number, .began = in->began, .w = in->w};

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), wire_message(n, &flood_type, &mine));
}

/* The decision rule. Any function of W would do that returns one of its values. */
static void
decide(struct instance *in)
{
	if (in->w == BOTH)
		decision_make(&in->decision, DEFAULT_VALUE);
	else
		decision_make(&in->decision, in->w == ONLY_0 ? 0 : 1);
}

/* Begins a round, or decides if the last one is over. */
static void
next_round(struct node *n, void *arg)
{
	const struct floodset *floodset = node_state(n);
	struct instance *in = arg;
	int64_t round = clock_round(n) - in->began + 1;

	if (round > floodset->rounds) {
		decide(in);
		return;
	}
	if (round > in->round) { /* a timer may be a little ahead of the wall clock */
		in->round = round;
		flood(n, in);
	}
	await_round(n, in);
}

/* Adds values to W if they have the same beginning. Those of an earlier one replace W. */
static void
merge(struct node *n, struct instance *in, int64_t began, int w)
{
	if (in->decision.is_made)
		return;
	if (in->w == EMPTY)
		await_round(n, in);
	if (in->w == EMPTY || began < in->began) {
		in->began = began;
		in->w = w;
	} else if (began == in->began) {
		in->w |= w;
	}
}

/* A client's value takes part if the instance begins with the next round. */
static void
handle_propose(struct node *n, const struct message *m)
{
	struct fields proposal;
	struct instance *in;

	if (!wire_unpack(n, m, propose_members, &proposal))
		return;
	in = find_instance(n, proposal.instance);
	merge(n, in, clock_round(n) + 1, proposal.value == 0 ? ONLY_0 : ONLY_1);
	decision_await(&in->decision, n, m);
}

static void
handle_flood(struct node *n, const struct message *m)
{
	struct fields theirs;

	if (node_sender(n, m) >= 0 && wire_unpack(n, m, flood_members, &theirs))
		merge(n, find_instance(n, theirs.instance), theirs.began, theirs.w);
}

/* ---- the program ------------------------------------------------------------ */

/* Returns a row for the table of describe(). */
static json_t *
describe_instance(const struct instance *in)
{
	static const char *const sets[] = {"{}", "{0}", "{1}", "{0, 1}"};

	return json_pack("{s:i, s:I, s:s, s:o}", "instance", in->number, "round", (json_int_t)in->round, "W",
	    sets[in->w], "decision", decision_describe(&in->decision));
}

static json_t *
describe(struct node *n)
{
	struct floodset *floodset = node_state(n);

	return instances_describe(&floodset->instances, describe_instance);
}

static void
start(struct node *n)
{
	struct floodset *floodset = node_state(n);

	if (floodset->rounds == 0)
		floodset->rounds = floodset->f + 1;
}

static void
stop(struct node *n)
{
	struct floodset *floodset = node_state(n);

	instances_clear(&floodset->instances, NULL);
}

static const struct route routes[] = {
    {"propose", handle_propose},
    {"flood", handle_flood},
    {},
};

static const struct option_spec options[] = {
    {"crashes", "f, the number of crashes to tolerate", OPTION_INT, offsetof(struct floodset, f), 2, 0, 100, NULL},
    {"rounds", "decide after so many rounds; 0: f + 1", OPTION_INT, offsetof(struct floodset, rounds), 0, 0, 100, NULL},
    {"round-ms", "the length of a round", OPTION_INT, offsetof(struct floodset, round_ms), 300, 1, 60000, NULL},
    {},
};

const struct program consensus_floodset_program = {
    .name = "consensus-floodset",
    .summary = "consensus in f + 1 synchronous rounds: nodes flood the values that they have seen",
    .state_size = sizeof(struct floodset),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("consensus-floodset", .durable_sibling = "consensus-paxos"),
};
