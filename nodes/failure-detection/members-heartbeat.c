/*
 * Who is alive? Each node keeps asking other nodes, and each answer says which nodes its sender has heard of, and how
 * long ago. So news of all nodes spreads like gossip, and no node has to ask all others.
 *
 *	five times a second	ask one node that seems to be alive, and one that seems to be dead
 *	asked			for each node that seems to be alive, say how long ago it last was
 *	answered		note that the sender was alive when asked, and the others that much earlier
 *	a client asks		name all nodes that were alive within the last DEAD_MS
 *
 * Messages between nodes:
 *
 *	ask	{}				whom have you heard of?
 *	alive	{"silence": {id: ms, ...}}	the reply: each of these nodes was alive this long ago
 *
 * Nodes that seem dead are still asked, because they may be merely out of reach. Otherwise, the two sides of a
 * partition would consider each other dead for ever.
 *
 * It matters that a node passes on how long ago the others were alive. If it only named them, two nodes could tell each
 * other for ever that a third one is alive. The ages add up instead, so that news grows old wherever it travels.
 *
 * Promises: from 10 s after the last fault on, every node names exactly the living nodes, if messages take up to
 * 500 ms. Each node sends about ten messages a second, however many nodes there are. But the messages grow with the
 * cluster.
 *
 * Source: van Renesse, Minsky and Hayden, A Gossip-Style Failure Detection Service (Middleware 1998). In the paper,
 * nodes pass on heartbeat counters. These need no answers, but a restarted node must not count from 0 again.
 */
#include "detector.h"

constexpr int BEAT_MS = 200;  /* between two questions to the living */
constexpr int DEAD_MS = 6000; /* how long nothing is heard of a node before it is taken for dead */

struct members {
	struct detector detector;
};

static bool
is_alive(struct node *n, int i)
{
	struct members *s = node_state(n);

	return detector_silence(&s->detector, n, i) < DEAD_MS;
}

/* ---- gossip ------------------------------------------------------------------ */

static void
handle_ask(struct node *n, const struct message *m)
{
	struct members *s = node_state(n);
	json_t *silences = json_object();

	for (int i = 0; i < node_count(n); i++) {
		int64_t silence_ms = detector_silence(&s->detector, n, i);

		if (is_alive(n, i))
			json_object_set_new(silences, node_peer(n, i), json_integer(silence_ms));
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "alive", "silence", silences));
}

/* The peer measured its silences at some time after the question. Counting from the question errs on the old side. */
static void
handle_alive(struct node *n, const struct message *reply, int64_t asked_ms)
{
	struct members *s = node_state(n);
	json_t *silences = json_object_get(reply->body, "silence");
	json_t *silence;
	const char *id;

	json_object_foreach (silences, id, silence) {
		int node = node_find(n, id);
		int64_t silence_ms = json_integer_value(silence);

		if (node != -1 && silence_ms >= 0)
			detector_heard(&s->detector, node, asked_ms - silence_ms);
	}
}

static bool
is_dead(struct node *n, int i)
{
	return !is_alive(n, i);
}

/* Asks a random peer of those that fit, if any does. The k-th one replaces the choice so far with a chance of 1/k. */
static void
ask_one(struct node *n, bool (*fits)(struct node *, int i))
{
	int chosen = -1;
	uint64_t fitting = 0;

	for (int i = 0; i < node_count(n); i++) {
		if (i == node_index(n) || !fits(n, i))
			continue;
		fitting++;
		if (node_random(n, fitting) == 0)
			chosen = i;
	}
	if (chosen != -1)
		detector_ask(n, chosen, handle_alive);
}

static void
beat(struct node *n, void *)
{
	ask_one(n, is_alive);
	ask_one(n, is_dead);
}

/* ---- clients ------------------------------------------------------------------- */

static void
handle_members(struct node *n, const struct message *m)
{
	detector_members(n, m, is_alive);
}

/* ---- the program --------------------------------------------------------------- */

static void
start(struct node *n)
{
	struct members *s = node_state(n);

	detector_start(&s->detector, n);
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct members *s = node_state(n);

	detector_stop(&s->detector);
}

static json_t *
describe(struct node *n)
{
	const struct members *s = node_state(n);
	json_t *silences = json_object();

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			json_object_set_new(
			    silences, node_peer(n, i), json_integer(detector_silence(&s->detector, n, i) / 1000));
	return json_pack("{s:o, s:o}", "alive", detector_list(n, is_alive), "seconds_silent", silences);
}

static const struct route routes[] = {{"members", handle_members}, {"ask", handle_ask}, {}};

const struct program members_heartbeat_program = {
    .name = "members-heartbeat",
    .summary = "spreads by gossip when each node was last heard of",
    .state_size = sizeof(struct members),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("members-heartbeat"),
};
