/*
 * Who is alive? A fixed time-out is too short for one network, and too long for another. This node learns how long its
 * peers usually keep silent, and suspects any peer that is silent for longer than that.
 *
 *	once a second	ask every peer
 *	answered	note the length of the silence that has just ended
 *	a client asks	name all nodes whose phi is below PHI_MAX
 *
 * Messages between nodes:
 *
 *	ask	{}	are you alive?
 *	alive	{}	the reply
 *
 * Phi tells how rarely a living node stays silent for this long. At phi 1, one silence in 10 lasts longer; at phi 2,
 * one in 100; and at phi 8, one in 100 million. Phi is near 0 after each answer, and rises until the next one.
 * Silences are assumed to be normally distributed, so their mean and variance are all that is kept.
 *
 * Two limits apply. A very regular peer is not suspected as soon as one message is late. And long outages do not teach
 * the node to wait for minutes: at worst, it keeps naming a dead node for about 6 s.
 *
 * Promises: from 10 s after the last fault on, every node names exactly the living nodes, if messages take up to
 * 500 ms, or 100 ms on average if their times vary. In a cluster of n nodes each one sends 2(n - 1) messages a second.
 *
 * Source: Hayashibara, Defago, Yared and Katayama, The phi Accrual Failure Detector (SRDS 2004). In the paper, nodes
 * send heartbeats that nobody asks for, and a fixed number of recent silences are kept. Here old ones fade away.
 */
#include <math.h>
#include <stdlib.h>

#include "detector.h"
#include "memory.h"

constexpr int BEAT_MS = 1000; /* between two questions to the same peer */
constexpr int PHI_MAX = 8;    /* from this phi on a peer is taken for dead */

constexpr int SILENCE_MAX_MS = 2500;  /* longer silences count as one of this length */
constexpr int DEVIATION_MIN_MS = 250; /* a smaller standard deviation counts as this one */
constexpr double WEIGHT = 1 / 20.0;   /* of the last silence in the mean and the variance */

/* The distribution of a peer's silences, in ms. */
struct peer {
	double mean, variance;
};

struct members {
	struct detector detector;
	struct peer *peers; /* by index; this node's own is not used */
};

/* ---- suspicion ----------------------------------------------------------------- */

/* The paper's P_later: the chance that a living peer keeps silent for longer than this. */
static double
p_later(const struct peer *peer, double silence_ms)
{
	double deviation = fmax(sqrt(peer->variance), DEVIATION_MIN_MS);
	double deviations_above_mean = (silence_ms - peer->mean) / deviation;

	return erfc(deviations_above_mean / sqrt(2)) / 2; /* the upper tail of the normal distribution */
}

static double
phi(struct node *n, int i)
{
	const struct members *s = node_state(n);
	double silence_ms = (double)detector_silence(&s->detector, n, i);

	return -log10(p_later(&s->peers[i], silence_ms));
}

static bool
is_alive(struct node *n, int i)
{
	return i == node_index(n) || phi(n, i) < PHI_MAX;
}

/* Moves the mean and the variance towards a new silence. The weight of older ones fades exponentially. */
static void
learn(struct peer *peer, double silence_ms)
{
	double above_old_mean = silence_ms - peer->mean;
	double above_new_mean;

	peer->mean += WEIGHT * above_old_mean;
	above_new_mean = silence_ms - peer->mean;
	peer->variance += WEIGHT * (above_old_mean * above_new_mean - peer->variance);
}

/* ---- heartbeats ---------------------------------------------------------------- */

static void
handle_alive(struct node *n, const struct message *reply, int64_t asked_ms)
{
	struct members *s = node_state(n);
	int peer = node_find(n, reply->src);
	double silence_ms = (double)detector_silence(&s->detector, n, peer);

	if (asked_ms <= s->detector.alive[peer])
		return; /* a later question was answered earlier */
	learn(&s->peers[peer], fmin(silence_ms, SILENCE_MAX_MS));
	detector_heard(&s->detector, peer, asked_ms);
}

static void
beat(struct node *n, void *)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			detector_ask(n, i, handle_alive);
}

static void
handle_ask(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "alive");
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
	s->peers = memory_alloc((size_t)node_count(n) * sizeof(*s->peers));
	for (int i = 0; i < node_count(n); i++)
		s->peers[i] = (struct peer){.mean = BEAT_MS};
	node_every(n, BEAT_MS, beat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct members *s = node_state(n);

	detector_stop(&s->detector);
	free(s->peers);
}

static json_t *
describe(struct node *n)
{
	json_t *levels = json_object();

	/* Whole numbers change less often. Phi grows without bound, so it is shown only up to the threshold. */
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			json_object_set_new(levels, node_peer(n, i),
			    is_alive(n, i) ? json_integer((json_int_t)phi(n, i)) : json_sprintf("≥%d", (int)PHI_MAX));
	return json_pack("{s:o, s:o}", "alive", detector_list(n, is_alive), "phi", levels);
}

static const struct route routes[] = {{"members", handle_members}, {"ask", handle_ask}, {}};

const struct program members_phi_program = {
    .name = "members-phi",
    .summary = "learns how long its peers keep silent, and suspects those that do for longer",
    .state_size = sizeof(struct members),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("members-phi"),
};
