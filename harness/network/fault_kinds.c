/* The table of faults, and the functions that its rows name. */
#include "fault_kinds.h"

#include <string.h>

#include "liar.h"
#include "net_retry.h"

static void
draw_loss(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 20, 100, 300, 700);
}

static void
lose(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_lose(net, node, (int)values[0]);
}

/* The longest delays make copies arrive when every node has forgotten the original. */
static void
draw_duplicate(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 50, 200, 500, 1000);
	values[1] = ONE_OF(random, 0, 10, 200, 3000);
}

static void
duplicate(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_duplicate(net, node, (int)values[0], values[1]);
}

static void
draw_slow(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 5, 50, 300, 2000);
}

static void
slow_down(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_slow(net, node, values[0]);
}

static void
draw_service(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 0, 1, 1);
	values[1] = values[0] == 1 ? 0 : ONE_OF(random, 50, 300, 2000);
}

static void
disturb_services(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_disturb_services(net, node, values[0] == 1, values[1]);
}

/* Long enough for other operations to pass, but far from any time-out. */
static void
draw_lag(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 10, 20, 40);
	values[1] = (int64_t)random_below(random, NET_LAG_TYPES);
}

static void
lag(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_lag(net, node, values[0], (enum net_lag_type)values[1]);
}

static void
draw_lie(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 200, 500, 700, 1000);
	values[1] = ONE_OF(
	    random, LIAR_GARBLE, LIAR_GARBLE, LIAR_TWIN, LIAR_TWIN, LIAR_TWIN, LIAR_REPLAY, LIAR_RARE, LIAR_RARE);
}

static void
lie(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_lie(net, node, (int)values[0], (int)values[1]);
}

/* A write that is repeated at once is invisible. The long delays let other writes, and failovers, come in between. */
static void
draw_retry(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 100, 300, 600);
	values[1] = ONE_OF(random, 200, 1000, 2000, 5000);
}

static void
disturb_clients(struct net *net, const char *node, const int64_t values[FAULT_VALUES])
{
	net_set_retry(net, node,
	    (struct net_retry){.permille = (int)values[0],
		.delay_ms = values[1],
		.way = (enum retry_way)values[2],
		.next = (int)values[3]});
}

static void
draw_membership(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 0, 1);
}

static int64_t
either_way(struct random *random, int64_t value)
{
	return random_below(random, 2) == 0 ? value : -value;
}

static void
draw_clock(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = either_way(random, ONE_OF(random, 0, 200, 5000, 60000, 100000000));
	values[1] = either_way(random, ONE_OF(random, 0, 100, 5000, DRIFT_PPM_MAX));
}

static void
draw_disk(struct random *random, int64_t values[FAULT_VALUES])
{
	values[0] = ONE_OF(random, 0, 2, 20, 200);
	values[1] = ONE_OF(random, 0, 1, 20, 300);
}

/* ---- the table ----------------------------------------------------------- */

const struct fault faults[FAULT_ROWS] = {
    [FAULT_PARTITION] = {.name = "partition",
	.start_f = "start-partition",
	.stop_f = "stop-partition",
	.stop_one_f = "heal-link",
	.words = {.before = "a partition hits messages ", .healing = "the partition heals"}},
    [FAULT_LOSS] = {.name = "loss",
	.start_f = "start-loss",
	.stop_f = "stop-loss",
	.words = {.before = "the network loses messages of ", .healing = "the losses end"},
	.values = {"permille"},
	.ranges = {{0, 1000}},
	.draw = draw_loss,
	.disturb = lose},
    [FAULT_DUPLICATE] = {.name = "duplicate",
	.start_f = "start-duplicate",
	.stop_f = "stop-duplicate",
	.words = {.before = "the network duplicates messages of ", .healing = "the duplication ends"},
	.values = {"permille", "delay-ms"},
	.ranges = {{0, 1000}, {0, FAULT_DELAY_MS_MAX}},
	.draw = draw_duplicate,
	.disturb = duplicate},
    [FAULT_SLOW] = {.name = "slow",
	.start_f = "start-slow",
	.stop_f = "stop-slow",
	.words = {.before = "the network delays and reorders messages of ", .healing = "the delays end"},
	.values = {"delay-ms"},
	.ranges = {{0, FAULT_DELAY_MS_MAX}},
	.draw = draw_slow,
	.disturb = slow_down},
    [FAULT_SERVICE] = {.name = "service",
	.start_f = "disturb-service",
	.stop_f = "restore-service",
	.words = {.before = "the services are slow or silent for ", .healing = "the services recover"},
	.values = {"silent", "delay-ms"},
	.ranges = {{0, 1}, {0, FAULT_DELAY_MS_MAX}},
	.draw = draw_service,
	.disturb = disturb_services},
    [FAULT_CLOCK] = {.name = "clock",
	.simulated = true,
	.start_f = "bump-clock",
	.stop_f = "reset-clock",
	.words = {.before = "the clocks of ", .after = " go wrong", .healing = "the clocks are reset"},
	.values = {"jump-ms", "drift-ppm"},
	.ranges = {{-FAULT_JUMP_MS_MAX, FAULT_JUMP_MS_MAX}, {-DRIFT_PPM_MAX, DRIFT_PPM_MAX}},
	.draw = draw_clock},
    [FAULT_DISK] = {.name = "disk",
	.simulated = true,
	.start_f = "start-disk",
	.stop_f = "stop-disk",
	.words = {.before = "the disk is slow or fails at ", .healing = "the disks recover"},
	.values = {"errors-permille", "sync-ms"},
	.ranges = {{0, 1000}, {0, FAULT_DELAY_MS_MAX}},
	.stalls = true,
	.draw = draw_disk},
    [FAULT_PAUSE] = {.name = "pause",
	.start_f = "pause",
	.stop_f = "resume",
	.stop_one_f = "resume-one",
	.words = {.after = "paused", .healing = "the paused nodes resume", .follows_sending = true},
	.stop_spec = "all",
	.did = "paused",
	.undid = "resumed",
	.was_so = "already-running",
	.stalls = true},
    [FAULT_KILL] = {.name = "kill",
	.start_f = "kill",
	.stop_f = "start",
	.stop_one_f = "restart-one",
	.words = {.after = "killed", .healing = "the killed nodes restart", .follows_sending = true},
	.stop_spec = "all",
	.values = {"before-message", "before-change"},
	.ranges = {{0, FAULT_MESSAGES_MAX}, {0, FAULT_CHANGES_MAX}},
	.optional = 2,
	.did = "killed",
	.undid = "started",
	.was_so = "already-running",
	.stalls = true},
    [FAULT_LIE] = {.name = "lie",
	.start_f = "start-lie",
	.stop_f = "stop-lie",
	.never_ends = true,
	.words = {.before = "messages of ", .after = " begin to be lies", .healing = "the lies end"},
	.values = {"permille", "tactic"},
	.ranges = {{0, 1000}, {0, LIAR_TACTICS - 1}},
	.optional = 1,
	.draw = draw_lie,
	.disturb = lie},
    [FAULT_LAG] = {.name = "lag",
	.start_f = "start-lag",
	.stop_f = "stop-lag",
	.words = {.before = "the network will delay one request of ",
	    .after = " to a service",
	    .healing = "the lag ends"},
	.values = {"delay-ms", "type"},
	.ranges = {{0, FAULT_DELAY_MS_MAX}, {0, NET_LAG_TYPES - 1}},
	.draw = draw_lag,
	.disturb = lag},
    [FAULT_RETRY] = {.name = "retry",
	.start_f = "start-retry",
	.stop_f = "stop-retry",
	.words = {.before = "the clients of ",
	    .after = " suffer losses and delays, and retry",
	    .healing = "the retries end"},
	.values = {"permille", "delay-ms", "way", "next"},
	.ranges = {{0, 1000}, {0, FAULT_DELAY_MS_MAX}, {0, RETRY_WAYS - 1}, {0, FAULT_NODES_MAX}},
	.optional = 2,
	.stalls = true,
	.hits_all = true,
	.draw = draw_retry,
	.disturb = disturb_clients},
    [FAULT_MEMBERSHIP] = {.name = "membership",
	.start_f = "start-membership",
	.stop_f = "stop-membership",
	.words = {.before = "the administrator decides to remove ",
	    .healing = "the administrator decides to add all nodes back"},
	.values = {"wipe"},
	.ranges = {{0, 1}},
	.optional = 1,
	.stalls = true,
	.draw = draw_membership},
    [FAULT_HOLD] = {.name = "hold",
	.start_f = "hold",
	.stop_f = "release-all",
	.words = {.before = "the network holds back what is in flight ",
	    .healing = "the network releases all it holds",
	    .one_message = "holds back",
	    .follows_sending = true},
	.case_of = FAULT_BIT(FAULT_SLOW),
	.interception = INTERCEPT_HOLD},
    [FAULT_COPY] = {.name = "copy",
	.start_f = "copy",
	.stop_f = "release-all",
	.words = {.before = "the network keeps a copy of what is in flight ",
	    .one_message = "keeps a copy of",
	    .follows_sending = true},
	.case_of = FAULT_BIT(FAULT_DUPLICATE),
	.interception = INTERCEPT_COPY},
    [FAULT_DROP] = {.name = "drop",
	.start_f = "drop",
	.words = {.before = "the network drops what is in flight ", .one_message = "drops", .follows_sending = true},
	.case_of = FAULT_BIT(FAULT_LOSS) | FAULT_BIT(FAULT_PARTITION),
	.interception = INTERCEPT_DROP},
    [FAULT_RELEASE] = {.name = "release",
	.start_f = "release",
	.words = {.before = "the network releases what it holds ", .one_message = "releases"},
	.case_of = FAULT_BIT(FAULT_SLOW) | FAULT_BIT(FAULT_DUPLICATE),
	.interception = INTERCEPT_RELEASE},
    [FAULT_TIMER] = {.name = "timer", .simulated = true, .start_f = "fire-timer"},
};

unsigned
fault_bit(const char *name)
{
	for (int kind = 0; name != NULL && kind < FAULT_KINDS; kind++)
		if (strcmp(name, faults[kind].name) == 0)
			return FAULT_BIT(kind);
	return 0;
}

static bool
is(const char *f, const char *name)
{
	return name != NULL && strcmp(f, name) == 0;
}

const struct fault *
fault_of_function(const char *f)
{
	for (const struct fault *fault = faults; fault < faults + FAULT_ROWS; fault++)
		if (is(f, fault->start_f) || is(f, fault->stop_f))
			return fault;
	return NULL;
}

bool
fault_stops_one(const char *f)
{
	for (int kind = 0; kind < FAULT_ROWS; kind++)
		if (is(f, faults[kind].stop_one_f))
			return true;
	return false;
}
