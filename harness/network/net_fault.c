/* What can happen to messages on their way: partitions, loss, duplicates, delays and lies. */
#include <stdlib.h>

#include "harness/os/zeroed_array.h"
#include "harness/value/value.h"
#include "net_internal.h"

#define WORD_BITS     64
#define HELD_BACK_MAX 4 /* times the mean: the longest delay */

/* ---- partitions ---------------------------------------------------------- */

/* True this many times in a thousand. At 1000 it draws no random number. */
static bool
happens(struct net *net, enum chance chance, int permille)
{
	return permille >= 1000 || (permille > 0 && random_below(&net->chances[chance], 1000) < (uint64_t)permille);
}

static bool
is_deaf(const struct endpoint *dest, const struct endpoint *src)
{
	return src->number / WORD_BITS < dest->drop_words &&
	       (dest->drops[src->number / WORD_BITS] >> src->number % WORD_BITS & 1) != 0;
}

static bool
is_cut(const struct endpoint *dest, const struct endpoint *src)
{
	return src->number < dest->cut_count && dest->cuts[src->number];
}

bool
net_drops(struct endpoint *dest, const struct endpoint *src)
{
	return is_deaf(dest, src) && (is_cut(dest, src) || happens(dest->net, CHANCE_FLAKY, dest->drop_permille));
}

void
net_drop(struct net *net, const char *src, const char *dest, int permille)
{
	struct endpoint *receiver = net_endpoint(net, dest);
	unsigned number = net_endpoint(net, src)->number;

	ZEROED_ARRAY_EXTEND(receiver->drops, receiver->drop_words, number / WORD_BITS);
	receiver->drop_permille = permille;
	receiver->drops[number / WORD_BITS] |= (uint64_t)1 << number % WORD_BITS;
}

void
net_cut(struct net *net, const char *src, const char *dest)
{
	struct endpoint *receiver = net_endpoint(net, dest);
	unsigned number = net_endpoint(net, src)->number;

	net_drop(net, src, dest, receiver->drop_permille);
	ZEROED_ARRAY_EXTEND(receiver->cuts, receiver->cut_count, number);
	receiver->cuts[number] = true;
}

bool
net_separates(struct net *net, const char *src, const char *dest)
{
	return is_deaf(net_endpoint(net, dest), net_endpoint(net, src));
}

bool
net_join(struct net *net, const char *src, const char *dest)
{
	struct endpoint *receiver = net_endpoint(net, dest);
	const struct endpoint *sender = net_endpoint(net, src);

	if (!is_deaf(receiver, sender))
		return false;
	receiver->drops[sender->number / WORD_BITS] &= ~((uint64_t)1 << sender->number % WORD_BITS);
	if (is_cut(receiver, sender))
		receiver->cuts[sender->number] = false;
	return true;
}

/* ---- loss, duplicates, delays -------------------------------------------- */

void
net_lose(struct net *net, const char *node, int permille)
{
	net_endpoint(net, node)->loss = permille;
	net->shaped = true;
}

void
net_duplicate(struct net *net, const char *node, int permille, int64_t delay_ms)
{
	struct endpoint *endpoint = net_endpoint(net, node);

	endpoint->duplication = permille;
	endpoint->duplicate_ms = delay_ms;
	net->shaped = true;
}

void
net_slow(struct net *net, const char *node, int64_t delay_ms)
{
	net_endpoint(net, node)->slow_ms = delay_ms;
	net->shaped = true;
}

void
net_disturb_services(struct net *net, const char *node, bool silent, int64_t delay_ms)
{
	struct endpoint *endpoint = net_endpoint(net, node);

	endpoint->services_silent = silent;
	endpoint->services_ms = delay_ms;
	net->shaped = true;
}

void
net_lag(struct net *net, const char *node, int64_t delay_ms, enum net_lag_type type)
{
	struct endpoint *endpoint = net_endpoint(net, node);

	endpoint->lag_ms = delay_ms;
	endpoint->lag_type = type;
	net->shaped = true;
}

void
net_on_unanswered(struct net *net, void (*fn)(void *arg, const char *node), void *arg)
{
	net->unanswered = fn;
	net->unanswered_arg = arg;
}

static void release_late(void *arg);

void
packet_await_late(struct endpoint *dest)
{
	loop_cancel(dest->net->loop, dest->late_event);
	dest->late_event = 0;
	if (dest->late.count > 0)
		dest->late_event = loop_at(dest->net->loop, dest->late.heap[0].deadline, release_late, dest);
}

static void
release_late(void *arg)
{
	struct endpoint *dest = arg;

	dest->late_event = 0;
	while (dest->late.count > 0 && dest->late.heap[0].deadline <= loop_now(dest->net->loop))
		packet_post(dest, packet_pop(&dest->late));
	packet_await_late(dest);
}

void
packet_postpone(struct endpoint *dest, struct packet *packet, int64_t ns)
{
	packet->deadline += ns;
	packet_push(&dest->late, packet);
	if (dest->late.heap[0].packet == packet)
		packet_await_late(dest);
}

static void
hold_back(struct endpoint *dest, struct packet *packet, enum chance chance, int64_t mean_ms)
{
	int64_t delay = (int64_t)random_exponential(&dest->net->chances[chance], (uint64_t)(mean_ms * MS_NS));
	int64_t longest = HELD_BACK_MAX * mean_ms * MS_NS;

	packet_postpone(dest, packet, delay < longest ? delay : longest);
}

/* Returns whether this is the request that its sender's lag waits for. */
static bool
is_to_lag(const struct endpoint *dest, const struct packet *packet)
{
	const struct envelope envelope = packet_envelope(packet, dest);
	const char *at = envelope.body, *error;
	struct arena arena = {0};
	bool fits;

	if (packet->src->lag_type == NET_LAG_ANY)
		return true;
	fits = value_is_string(value_get(json_read(&arena, &at, at + envelope.length, &error), "type"),
	    packet->src->lag_type == NET_LAG_WRITE ? "write" : "cas");
	arena_free(&arena);
	return fits;
}

struct packet *
packet_duplicate(struct endpoint *dest, const struct packet *packet)
{
	size_t size = packet_weight(packet);
	struct net *net = dest->net;

	if (!packet_fits(dest, size) || link_carries(dest, packet))
		return NULL;
	dest->bytes += size;
	net->bytes += size;
	net->stats.duplicated++;
	packet_show(dest, packet, FATE_COPIED, NULL);
	return packet_copy(&net->pool, packet);
}

static void
duplicate(struct endpoint *dest, const struct packet *packet, int64_t mean_ms)
{
	struct packet *copy = packet_duplicate(dest, packet);

	if (copy == NULL)
		return;
	dest->net->stats.touched[TOUCH_DUPLICATE]++;
	hold_back(dest, copy, CHANCE_DUPLICATE, mean_ms);
}

static void
travel(struct endpoint *dest, struct packet *packet)
{
	const struct endpoint *src = packet->src, *twice = src->duplication > dest->duplication ? src : dest;
	int loss = src->loss > dest->loss ? src->loss : dest->loss;
	int64_t slow_ms = src->slow_ms > dest->slow_ms ? src->slow_ms : dest->slow_ms;
	bool between_nodes = src->is_node && dest->is_node, with_service = packet->between_servers && !between_nodes;
	uint64_t *touched = dest->net->stats.touched;

	if (!packet->between_servers && retry_takes(dest, packet))
		return;
	if (with_service && src->services_silent) {
		touched[TOUCH_SERVICE]++;
		packet_lose(dest, packet, "service");
		if (dest->net->unanswered != NULL)
			dest->net->unanswered(dest->net->unanswered_arg, src->id);
		return;
	}
	if (with_service && src->lag_ms > 0 && is_to_lag(dest, packet)) {
		touched[TOUCH_LAG]++;
		packet_postpone(dest, packet, src->lag_ms * MS_NS);
		packet->src->lag_ms = 0;
		return;
	}
	/* A message of a node to itself crosses no network. It has its draws all the same, which scenarios rely on. */
	if (between_nodes && happens(dest->net, CHANCE_LOSS, loss) && src != dest) {
		touched[TOUCH_LOSS]++;
		packet_lose(dest, packet, "loss");
		return;
	}
	if (between_nodes && happens(dest->net, CHANCE_DUPLICATE, twice->duplication) && src != dest)
		duplicate(dest, packet, twice->duplicate_ms);
	touched[TOUCH_SLOW] += slow_ms > 0 && packet->between_servers;
	if (with_service && src->services_ms + dest->services_ms > 0) {
		touched[TOUCH_SERVICE]++;
		slow_ms += src->services_ms + dest->services_ms;
	}
	if (slow_ms > 0 && packet->between_servers)
		hold_back(dest, packet, CHANCE_SLOW, slow_ms);
	else
		packet_post(dest, packet);
}

/* ---- lies ---------------------------------------------------------------- */

void
net_lie(struct net *net, const char *node, int permille, int tactic)
{
	struct endpoint *endpoint = net_endpoint(net, node);

	endpoint->lies = permille;
	if (permille > 0 && endpoint->liar == NULL)
		endpoint->liar = liar_new(net->seed);
	if (endpoint->liar != NULL)
		liar_set_tactic(endpoint->liar, (enum liar_tactic)tactic);
	net->shaped = true;
}

bool
net_lies(struct net *net, const char *node)
{
	return net_endpoint(net, node)->lies > 0;
}

/* A false message is one of its own, so that the log shows both what the node said and what was made of it. */
static void
send_lie(struct endpoint *dest, struct packet *packet)
{
	const struct envelope envelope = packet_envelope(packet, dest);
	struct net *net = dest->net;
	int64_t now = loop_now(net->loop);
	struct buffer bodies = {0};
	enum lie lie = liar_lie(packet->src->liar, now, packet->src->lies, &envelope, &bodies);

	if ((lie == LIE_WITHHOLD || lie == LIE_ALTER) && link_carries(dest, packet))
		link_lost(dest, packet); /* before the lies join the link, which would be reset with them */
	for (size_t at = 0, length; at < bodies.length; at += length + 1) {
		struct packet *untrue;

		length = strcspn(buffer_string(&bodies) + at, "\n");
		if (!packet_fits(dest, packet_size(packet->body + length + 1)))
			break;
		untrue = packet_make(net, now, packet->src, dest, bodies.bytes + at, length);
		untrue->untrue = true;
		net->stats.untrue++;
		packet_sent(dest, untrue, now);
		travel(dest, untrue);
	}
	net->stats.touched[TOUCH_LIE] += bodies.length > 0 || lie == LIE_WITHHOLD;
	buffer_free(&bodies);
	if (lie == LIE_WITHHOLD || lie == LIE_ALTER)
		packet_lose(dest, packet, "lie");
	else
		travel(dest, packet);
}

void
packet_shape(struct endpoint *dest, struct packet *packet)
{
	const bool is_readable = packet->cargo == 0;

	if (dest->lies > 0 && packet->src->is_node && is_readable) {
		const struct envelope envelope = packet_envelope(packet, dest);

		liar_hear(dest->liar, &envelope);
	}
	if (packet->src->lies > 0 && dest->is_node && dest != packet->src && is_readable)
		send_lie(dest, packet);
	else
		travel(dest, packet);
}
