/*
 * Clock synchronisation: Cristian's method reads the other nodes' clocks, and Marzullo's algorithm
 * outvotes the wrong ones. The result is an interval that contains the true time.
 *
 * Each node has a wall clock, which stands for a radio receiver: either it is right, or it may show
 * anything at all. It also has a monotonic clock, which measures durations, but runs a little fast or
 * slow.
 *
 * Cristian's method: a node asks a peer for the time, and gets T. The peer read its clock at some
 * moment between question and answer. So that clock now shows at least T plus the time since the
 * answer, and at most T plus the time since the question. This holds for any delays. The interval is
 * a round trip wide, and grows with its age, because both durations are measured with a drifting
 * clock.
 *
 * Marzullo's algorithm: if at most f of k intervals are wrong, the true time lies in at least k - f
 * of them. So the answer is the smallest interval around all such points. It would not do to take
 * only the points in the most intervals: a wrong interval can overlap the right ones somewhere other
 * than at the true time.
 *
 * Messages:
 *	now   client to node; the reply is now_ok {earliest, latest}
 *	time  node to node, every POLL_MS; the reply is time_ok {time}
 *
 * Promises: every answer contains the true time. A node answers once it has read f other clocks. If
 * it is cut off after that, its intervals grow.
 *
 * Assumes: at most f wall clocks are wrong, where f is the greatest number below half of the nodes.
 * A clock counts as wrong for as long as a node keeps a wrong reading of it. The monotonic clocks drift
 * by at most --drift-ppm, and round trips usually take less than TIMEOUT_MS.
 *
 * The lesson: the bound holds, but its middle is only a guess. Here three round trips take 400 ms. The
 * first is split evenly, the second has slow questions, and the third slow answers. The true times end
 * in 3518, 4518 and 5518. So the middle is first right, then 190 ms ahead, and then 190 ms behind:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/clock/asymmetric --trace | grep -e '0 ok now' -e ^Valid
 *	   3.518838  op      process 0 ok now [1577836803317 1577836803720]
 *	   4.518838  op      process 0 ok now [1577836804507 1577836804910]
 *	   5.518838  op      process 0 ok now [1577836805127 1577836805530]
 *	Valid: the checkers found no broken promise.
 *
 * Cristian also subtracts the least possible delay, which is 0 here, and repeats a reading that took
 * too long. No node here sets its clock, so errors do not pass from node to node.
 *
 * Sources: Cristian, Probabilistic clock synchronization (Distributed Computing, 1989); Marzullo,
 * Maintaining the time in a distributed system (thesis, Stanford, 1984).
 */
#include <stdlib.h>

#include "memory.h"
#include "node.h"

constexpr int POLL_MS = 1000;
constexpr int TIMEOUT_MS = 4000;
constexpr int64_t TIME_MS_MAX = INT64_C(1) << 52; /* a greater time is malformed */
constexpr int MILLION = 1000000;

struct interval {
	int64_t earliest, latest;
};

/* One reading of a peer's wall clock. */
struct reading {
	bool is_taken;
	int64_t time;                  /* what it showed: Cristian's T */
	int64_t asked_ms, answered_ms; /* on this node's monotonic clock */
};

struct clock_sync {
	int64_t drift_ppm;        /* Cristian's rho */
	struct reading *readings; /* the last one of each peer, by its index */
};

/* ---- Cristian's method ------------------------------------------------------ */

/* Returns how much time has truly passed since the monotonic clock showed `then_ms`. It counts whole milliseconds. */
static struct interval
time_since(struct node *n, int64_t then_ms)
{
	const struct clock_sync *s = node_state(n);
	int64_t measured = node_now_ms(n) - then_ms;

	return (struct interval){
	    .earliest = measured == 0 ? 0 : (measured - 1) * MILLION / (MILLION + s->drift_ppm),
	    .latest = (measured + 1) * MILLION / (MILLION - s->drift_ppm) + 1,
	};
}

/* Returns the time according to a reading. */
static struct interval
time_by(struct node *n, const struct reading *reading)
{
	return (struct interval){
	    .earliest = reading->time + time_since(n, reading->answered_ms).earliest,
	    .latest = reading->time + time_since(n, reading->asked_ms).latest,
	};
}

static void
take_reading(struct node *n, const struct message *reply, void *arg)
{
	struct clock_sync *s = node_state(n);
	int64_t asked_ms = *(int64_t *)arg;
	json_int_t time;
	int peer;

	free(arg);
	if (reply == NULL || (peer = node_find(n, reply->src)) < 0)
		return;
	if (json_unpack(reply->body, "{s:I}", "time", &time) != 0 || time < 0 || time > TIME_MS_MAX)
		return;
	s->readings[peer] =
	    (struct reading){.is_taken = true, .time = time, .asked_ms = asked_ms, .answered_ms = node_now_ms(n)};
}

static void
poll_peers(struct node *n, void *)
{
	for (int i = 0; i < node_count(n); i++) {
		int64_t *asked_ms;

		if (i == node_index(n))
			continue;
		asked_ms = memory_alloc(sizeof(*asked_ms));
		*asked_ms = node_now_ms(n);
		node_rpc(
		    n, node_peer(n, i), json_pack("{s:s}", "type", "time"), TIMEOUT_MS, take_reading, asked_ms, free);
	}
}

static void
handle_time(struct node *n, const struct message *m)
{
	if (node_sender(n, m) >= 0)
		node_reply(n, m, json_pack("{s:s, s:I}", "type", "time_ok", "time", (json_int_t)node_wall_ms(n)));
}

/* ---- Marzullo's algorithm --------------------------------------------------- */

/* Returns how many of the intervals contain a point. */
static int
votes(const struct interval *intervals, int count, int64_t point)
{
	int sum = 0;

	for (int i = 0; i < count; i++)
		sum += intervals[i].earliest <= point && point <= intervals[i].latest;
	return sum;
}

/*
 * Finds the smallest interval around all points that lie in all but f of the intervals. Its ends are among theirs.
 * Returns false if there is no such point, or if all intervals could be wrong.
 */
static bool
marzullo(const struct interval *intervals, int count, int f, struct interval *result)
{
	*result = (struct interval){.earliest = INT64_MAX, .latest = INT64_MIN};
	for (const struct interval *one = intervals; one < intervals + count; one++) {
		if (one->earliest < result->earliest && votes(intervals, count, one->earliest) >= count - f)
			result->earliest = one->earliest;
		if (one->latest > result->latest && votes(intervals, count, one->latest) >= count - f)
			result->latest = one->latest;
	}
	return count > f && result->earliest <= result->latest;
}

/* Combines this node's own wall clock with its readings. Returns false if they do not tell the time. */
static bool
tell_time(struct node *n, struct interval *now)
{
	const struct clock_sync *s = node_state(n);
	struct interval *intervals = memory_alloc((size_t)node_count(n) * sizeof(*intervals));
	int64_t own = node_wall_ms(n);
	int count = 0;
	bool is_known;

	intervals[count++] = (struct interval){.earliest = own, .latest = own};
	for (int i = 0; i < node_count(n); i++)
		if (s->readings[i].is_taken)
			intervals[count++] = time_by(n, &s->readings[i]);
	is_known = marzullo(intervals, count, (node_count(n) - 1) / 2, now);
	free(intervals);
	return is_known;
}

static void
handle_now(struct node *n, const struct message *m)
{
	struct interval now;

	if (!tell_time(n, &now)) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "too few clocks are known to agree");
		return;
	}
	node_reply(n, m,
	    json_pack("{s:s, s:I, s:I}", "type", "now_ok", "earliest", (json_int_t)now.earliest, "latest",
		(json_int_t)now.latest));
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct clock_sync *s = node_state(n);

	s->readings = node_array(n, sizeof(*s->readings));
	poll_peers(n, NULL);
	if (node_count(n) > 1)
		node_every(n, POLL_MS, poll_peers, NULL, NULL);
}

/* Shows an interval by its middle and its error, as seen from this node's wall clock. */
static json_t *
describe_interval(struct node *n, struct interval time)
{
	json_int_t error = (time.latest - time.earliest + 1) / 2, ahead = time.earliest + error - node_wall_ms(n);

	return json_sprintf("%+" JSON_INTEGER_FORMAT " ± %" JSON_INTEGER_FORMAT, ahead, error);
}

static json_t *
describe(struct node *n)
{
	const struct clock_sync *s = node_state(n);
	json_t *readings = json_object(), *estimate;
	struct interval now;

	for (int i = 0; i < node_count(n); i++)
		if (s->readings[i].is_taken)
			json_object_set_new(
			    readings, node_peer(n, i), describe_interval(n, time_by(n, &s->readings[i])));
	estimate = tell_time(n, &now) ? describe_interval(n, now) : json_null();
	return json_pack("{s:o, s:o}", "offsets_ms", readings, "estimate_ms", estimate);
}

static const struct route routes[] = {
    {"now", handle_now},
    {"time", handle_time},
    {},
};

static const struct option_spec options[] = {
    {.name = "drift-ppm",
	.help = "by how many parts in a million the monotonic clock may run fast or slow",
	.type = OPTION_INT,
	.offset = offsetof(struct clock_sync, drift_ppm),
	.initial = 50000,
	.max = 500000},
    {},
};

const struct program clock_sync_program = {
    .name = "clock-sync",
    .summary = "clock synchronisation: Cristian's readings, combined by Marzullo's algorithm",
    .state_size = sizeof(struct clock_sync),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("clock-sync"),
};
