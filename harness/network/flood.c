/* Counts the messages that wait, and follows the length of the longest message. */
#include "flood.h"

#include <string.h>

#include "harness/value/text/json_read.h"
#include "memory.h"
#include "net_internal.h"
#include "normal_body.h"

constexpr uint64_t CHECK_EVERY = 256; /* messages, between two counts of those that wait */
constexpr uint64_t SMALL_BYTES = 64;  /* shorter messages are not followed */
constexpr size_t FAR_BEHIND = 256;    /* messages that wait for one node */
constexpr int TYPES_MAX = 16;

/*
 * Messages grow if one of these holds for the longest:
 * - It has doubled several times in a row, each time faster than the requests. The whole factor is far more than a node
 *   gains by learning what its n peers know.
 * - It has become longer far more often than the requests could cause, even if each added something at each node.
 */
constexpr int DOUBLINGS = 3;
#define FACTOR(n)          (32 + 8 * (n))
#define RISES(n, requests) (1000 + 4 * (n) * (requests))

/* The longest message so far, among those to servers or among those to clients. */
struct growth {
	uint64_t longest, rises;
	struct flood_message doubled; /* the latest message that was twice as long as its predecessor here */
	uint64_t requested;           /* at that time */
	struct flood_message first;   /* with which the present series of doublings began */
	int doublings;
	double factor;
	char types[TYPES_MAX][FLOOD_TYPE_MAX]; /* of all messages that have been in `doubled` */
	int type_count;
};

struct flood_watch {
	struct flood_events events;
	uint64_t node_count;
	uint64_t requests, requested; /* their number and their bytes */
	uint64_t sent_behind;         /* in real time: requests of nodes that were far behind */
	struct growth growth[2];      /* by whether the messages are between servers */
};

static uint64_t
waiting(const struct net *net)
{
	const uint64_t made = net->stats.all.sent + net->stats.duplicated;
	const uint64_t ended = net->stats.all.received + net->stats.dropped;

	return made > ended ? made - ended : 0;
}

static void
announce(struct net *net, struct flood *flood)
{
	flood->waiting = waiting(net);
	net->is_flooded = true;
	net->floods->events.found(net->floods->events.arg, flood);
}

/* ---- messages that grow ---------------------------------------------------------------- */

static void
keep_type(void *type, struct json_span key, struct json_span value)
{
	if (key.length == strlen("\"type\"") && memcmp(key.start, "\"type\"", key.length) == 0 &&
	    value.length < FLOOD_TYPE_MAX)
		snprintf(type, FLOOD_TYPE_MAX, "%.*s", (int)value.length, value.start);
}

static void
read_type(char type[FLOOD_TYPE_MAX], const struct packet *packet)
{
	const char *body = packet_body(packet);

	*type = '\0';
	json_skip(
	    &(struct json_reader){.end = body + packet_body_length(packet), .member = keep_type, .arg = type}, body);
}

/* The first long message of a type shows no growth. It may be a snapshot among heartbeats. */
static bool
is_new_type(struct growth *g, const struct packet *packet)
{
	char type[FLOOD_TYPE_MAX];

	read_type(type, packet);
	for (int i = 0; i < g->type_count; i++)
		if (strcmp(g->types[i], type) == 0)
			return false;
	if (g->type_count == TYPES_MAX)
		return false;
	strlcpy(g->types[g->type_count++], type, FLOOD_TYPE_MAX);
	return true;
}

static void
note_doubling(const struct flood_watch *w, struct growth *g, const struct packet *packet, struct flood_message message)
{
	if (is_new_type(g, packet)) {
		g->first = message;
	} else {
		const double factor = (double)message.bytes / (double)g->doubled.bytes;
		const double of_requests = (double)(w->requested + SMALL_BYTES) / (double)(g->requested + SMALL_BYTES);

		if (3 * factor > 4 * of_requests) {
			g->factor = g->doublings++ > 0 ? g->factor * factor : factor;
		} else {
			g->doublings = 0;
			g->first = message;
		}
	}
	g->doubled = message;
	g->requested = w->requested;
}

/* A message between servers is soon followed by one like it on every link. */
static bool
is_heavy(const struct net *net, const struct packet *packet)
{
	const struct flood_watch *w = net->floods;
	const struct flood_limits limits = w->events.limits(w->events.arg);
	const uint64_t bytes = packet_body_length(packet);
	const uint64_t traffic = packet->between_servers
				     ? net->stats.server_bytes + bytes * w->node_count * w->node_count
				     : net->stats.client_bytes;

	return bytes > limits.beyond_requests * w->requested && traffic > limits.bytes;
}

static void
note_longest(struct net *net, struct growth *g, const struct packet *packet)
{
	const struct flood_watch *w = net->floods;
	const struct flood_message message = {packet->id, loop_now(net->loop), packet_body_length(packet)};
	bool grows = ++g->rises > RISES(w->node_count, w->requests);

	g->longest = message.bytes;
	if (message.bytes >= 2 * g->doubled.bytes) {
		note_doubling(w, g, packet, message);
		grows |= g->doublings >= DOUBLINGS && g->factor >= (double)FACTOR(w->node_count);
	}
	if (grows && is_heavy(net, packet)) {
		struct flood flood = {.kind = FLOOD_GROWS,
		    .first = g->first,
		    .last = message,
		    .sender = packet->src->id,
		    .requested = w->requested};

		read_type(flood.type, packet);
		announce(net, &flood);
	}
}

/* ---- the watch ------------------------------------------------------------------------ */

/*
 * In real time, one burst also leaves a backlog if its receiver is slow, but that backlog drains by itself. So there
 * the nodes must also have sent many requests while they were far behind.
 */
static void
count_waiting(struct net *net)
{
	const struct flood_watch *w = net->floods;
	const struct flood_limits limits = w->events.limits(w->events.arg);
	const bool is_fed = loop_is_virtual(net->loop) || w->sent_behind >= limits.waiting / 2;

	if ((waiting(net) >= limits.waiting && is_fed) || storm_repeats_under_way(net) >= limits.repeats)
		announce(net, &(struct flood){.kind = FLOOD_PILES_UP});
}

void
flood_sent(struct net *net, const struct packet *packet)
{
	struct flood_watch *w = net->floods;
	struct growth *g = &w->growth[packet->between_servers];

	if (packet->src->is_client) {
		w->requests++;
		w->requested += packet_body_length(packet);
	} else if (packet_body_length(packet) > g->longest && !net->is_flooded) {
		note_longest(net, g, packet);
	}
	if (packet->src->queue.count >= FAR_BEHIND && !loop_is_virtual(net->loop))
		w->sent_behind += !normal_body_of(body_of(packet)).is_reply;
	if (net->stats.all.sent % CHECK_EVERY == 0 && !net->is_flooded)
		count_waiting(net);
}

void
flood_watch(struct net *net, int node_count, const struct flood_events *events)
{
	struct flood_watch *w = net->floods = memory_zero(sizeof(*w));

	w->events = *events;
	w->node_count = (uint64_t)node_count;
	w->growth[false].longest = w->growth[true].longest = SMALL_BYTES - 1;
}

void
flood_begin(struct net *net)
{
	struct flood_watch *w = net->floods;

	if (w != NULL)
		w->requests = w->requested = w->growth[false].requested = w->growth[true].requested = 0;
}
