/*
 * Sending and delivering: each receiver has one queue, and in front of it the one message that its
 * reader has taken.
 */
#include "net.h"

#include "harness/value/digest.h"
#include "ip/ip.h"
#include "memory.h"
#include "net_internal.h"

/* Deliveries to one receiver in a row, before other events have their turn. */
#define DELIVERIES_MAX 64

/*
 * A node's reader may sleep until a message is due while others queue up. They are then written one
 * by one, with this much time between the lines.
 */
#define LINE_GAP_NS ((int64_t)50000)

/* ---- keeping account: counts, message log, trace, hash -------------------------- */

enum happening { HAPPENS_SEND, HAPPENS_RECEIVE, HAPPENS_DROP };

struct envelope
packet_envelope(const struct packet *packet, const struct endpoint *dest)
{
	return (struct envelope){
	    .id = packet->id,
	    .session = packet->session,
	    .src = packet->src->id,
	    .dest = dest->id,
	    .body = packet_body(packet),
	    .length = packet_body_length(packet),
	    .text = packet->text,
	    .text_length = packet->length,
	    .untrue = packet->untrue,
	    .cargo = packet->cargo > 0 ? packet->text + packet->length : NULL,
	};
}

static void
count(struct net_stats *stats, enum happening what, bool between_servers, size_t bytes)
{
	struct net_count *part = between_servers ? &stats->servers : &stats->clients;

	switch (what) {
	case HAPPENS_SEND:
		stats->all.sent++;
		part->sent++;
		*(between_servers ? &stats->server_bytes : &stats->client_bytes) += bytes;
		return;
	case HAPPENS_RECEIVE:
		stats->all.received++;
		part->received++;
		return;
	case HAPPENS_DROP:
		stats->dropped++;
	}
}

void
packet_show(const struct endpoint *dest, const struct packet *packet, enum net_fate fate, const char *why)
{
	const struct net *net = dest->net;

	if (net->onlooker.follow != NULL) {
		const struct envelope envelope = packet_envelope(packet, dest);

		net->onlooker.follow(net->onlooker.arg, &envelope,
		    (struct net_happening){.fate = fate,
			.now = loop_now(net->loop),
			.due = packet->deadline,
			.why = why,
			.untrue = packet->untrue});
	}
}

static void
tell(struct net *net, int64_t now, enum happening what, const struct packet *packet, const struct endpoint *dest,
    const char *why)
{
	const struct envelope envelope = packet_envelope(packet, dest);

	count(&net->stats, what, packet->between_servers, envelope.length);
	net->stats.to_services += what == HAPPENS_SEND && packet->between_servers && !dest->is_node;
	if (what != HAPPENS_SEND && loop_is_traced(net->loop))
		loop_trace(net->loop, "%-7s %s -> %s  %.*s",
		    what == HAPPENS_RECEIVE && !dest->dead ? "deliver" : "drop", envelope.src, envelope.dest,
		    (int)envelope.length, envelope.body);
	if (loop_is_virtual(net->loop)) {
		loop_mix_number(net->loop, (uint64_t)now);
		loop_mix_number(net->loop, (uint64_t)packet->id << 2 | what);
	}
	if (net->watcher.sent != NULL && what == HAPPENS_SEND && packet->src->is_node)
		net->watcher.sent(net->watcher.arg, &envelope);
	if (net->watcher.received != NULL && what == HAPPENS_RECEIVE && dest->is_node && !dest->dead)
		net->watcher.received(net->watcher.arg, &envelope);
	if (net->onlooker.see != NULL && what == HAPPENS_SEND)
		net->onlooker.see(net->onlooker.arg, SIGHT_SENT, envelope.src, now, &envelope);
	else if (net->onlooker.see != NULL && what == HAPPENS_RECEIVE && dest->is_node && !dest->dead)
		net->onlooker.see(net->onlooker.arg, SIGHT_RECEIVED, envelope.dest, now, &envelope);
	if (what == HAPPENS_SEND) {
		message_log_sent(&net->message_log, now, &envelope);
		packet_show(dest, packet, FATE_SENT, NULL);
	} else if (what == HAPPENS_RECEIVE && !dest->dead) {
		if (net->message_log.file != NULL && loop_is_virtual(net->loop))
			net->message_log.queued_ns =
			    now - packet->deadline + (dest->postponed_id == packet->id ? dest->postponed_ns : 0);
		message_log_received(&net->message_log, now, &envelope);
		packet_show(dest, packet, FATE_RECEIVED, NULL);
	} else {
		why = why != NULL ? why : "killed";
		message_log_dropped(&net->message_log, now, &envelope, why);
		packet_show(dest, packet, FATE_DROPPED, why);
	}
}

void
packet_forget(struct endpoint *dest, struct packet *packet)
{
	size_t size = packet_weight(packet);

	dest->bytes -= size;
	dest->net->bytes -= size;
	if (packet->cascade != NULL)
		storm_forget(dest->net, packet);
	packet_free(&dest->net->pool, packet);
}

void
packet_lose(struct endpoint *dest, struct packet *packet, const char *why)
{
	tell(dest->net, loop_now(dest->net->loop), HAPPENS_DROP, packet, dest, why);
	if (packet->cargo > 0) {
		const struct envelope envelope = packet_envelope(packet, dest);

		ip_lost(&envelope);
	} else if (link_carries(dest, packet)) {
		link_lost(dest, packet);
	}
	packet_forget(dest, packet);
}

/* ---- digests ------------------------------------------------------------- */

void
endpoint_note(struct endpoint *endpoint, uint64_t number)
{
	if (!endpoint->net->holds)
		return;
	endpoint->digest = digest_number(endpoint->digest, (uint64_t)(loop_now(endpoint->net->loop) / MS_NS));
	endpoint->digest = digest_number(endpoint->digest, number);
}

uint64_t
packet_digest(uint64_t digest, const struct packet *packet)
{
	return digest_bytes(digest_number(digest, packet->src->hash), packet_body(packet), packet_body_length(packet));
}

static void
digest_packet(struct endpoint *dest, const struct packet *packet)
{
	endpoint_note(dest, packet_digest(0, packet));
}

/* ---- receiving ----------------------------------------------------------- */

static void deliver_due(void *arg);

static void
schedule(struct endpoint *dest)
{
	struct loop *loop = dest->net->loop;

	if (dest->taken == NULL)
		return;
	if (dest->is_node && loop_is_virtual(loop) && dest->taken->deadline > loop_now(loop))
		dest->slept = true;
	dest->event = loop_at(loop, dest->taken->deadline, deliver_due, dest);
}

/* The reader takes this message, unless a partition drops it. */
static void
take(struct endpoint *dest, struct packet *packet)
{
	if (dest->drop_words == 0 || !net_drops(dest, packet->src)) {
		dest->taken = packet;
		return;
	}
	dest->net->stats.touched[TOUCH_PARTITION]++;
	packet_lose(dest, packet, "partition");
}

static void
take_next(struct endpoint *dest)
{
	while (dest->taken == NULL && dest->queue.count > 0)
		take(dest, packet_pop(&dest->queue));
}

struct packet *
packet_untake(struct endpoint *dest)
{
	struct packet *packet = dest->taken;

	loop_cancel(dest->net->loop, dest->event);
	dest->event = 0;
	dest->taken = NULL;
	take_next(dest);
	schedule(dest);
	return packet;
}

/* Returns false if the receiver is gone or can take no more. */
static bool
deliver_taken(struct endpoint *dest, int64_t now)
{
	struct packet *packet = dest->taken;
	const struct envelope envelope = packet_envelope(packet, dest);
	uint64_t registered = dest->registered;
	bool accepted;

	if (dest->paused || dest->suspended || dest->net->frozen)
		return false;
	if (dest->net->orders && !dest->blocked && link_carries(dest, packet) && !link_admits(dest, packet)) {
		dest->taken = NULL;
		return true;
	}
	if (!dest->blocked)
		tell(dest->net, now, HAPPENS_RECEIVE, packet, dest, NULL);
	if (dest->net->holds)
		digest_packet(dest, packet);
	dest->taken = NULL;
	dest->blocked = false;
	dest->delivering = true;
	dest->net->cause = packet;
	dest->net->handler = dest;
	accepted = dest->deliver(dest->arg, &envelope);
	dest->net->cause = NULL;
	if (dest->deliver == NULL || dest->registered != registered) {
		packet_forget(dest, packet);
		return false;
	}
	dest->delivering = false;
	if (accepted) {
		packet_forget(dest, packet);
		return true;
	}
	dest->taken = packet;
	dest->blocked = true;
	return false;
}

static void
deliver_due(void *arg)
{
	struct endpoint *dest = arg;
	int64_t now;

	memory_fetch(dest->taken, PACKET_SMALL);
	now = loop_now(dest->net->loop);
	dest->event = 0;
	for (int i = 0; i < DELIVERIES_MAX; i++) {
		if (!deliver_taken(dest, now))
			return;
		take_next(dest);
		if (dest->taken == NULL) {
			dest->slept = false;
			return;
		}
		now = loop_now(dest->net->loop);
		if (dest->slept && dest->taken->deadline < now) {
			dest->postponed_id = dest->taken->id;
			dest->postponed_ns = now + LINE_GAP_NS - dest->taken->deadline;
			dest->taken->deadline = now + LINE_GAP_NS;
		}
		if (dest->taken->deadline > now)
			break;
	}
	schedule(dest);
}

void
endpoint_resume(struct endpoint *dest)
{
	bool idle = dest->blocked || dest->paused;

	dest->paused = false;
	if (idle && dest->event == 0)
		schedule(dest);
}

bool
endpoint_has_mail(const struct endpoint *endpoint)
{
	return endpoint->bytes > 0;
}

void
endpoint_pause(struct endpoint *dest)
{
	dest->paused = true;
}

void
endpoint_suspend(struct endpoint *dest, bool suspended)
{
	if (!dest->net->keeps || dest->dead)
		return;
	dest->suspended = suspended;
	if (!suspended && dest->event == 0)
		schedule(dest);
}

/* Simulations without transit keep the order that older scenario files rely on. */
void
endpoint_revive(struct endpoint *endpoint)
{
	struct net *net = endpoint->net;

	endpoint->dead = false;
	endpoint->starting = true;
	if (endpoint->taken == NULL || (loop_is_virtual(net->loop) && net->transit_ns == 0))
		return;
	loop_cancel(net->loop, endpoint->event);
	endpoint->event = 0;
	packet_push(&endpoint->queue, endpoint->taken);
	endpoint->taken = NULL;
}

/* The init of a node that is starting may still be under way. The next incarnation must get only its own. */
static void
lose_init(struct endpoint *dest)
{
	struct packet_queue all = dest->queue;

	dest->queue = (struct packet_queue){0};
	while (all.count > 0) {
		struct packet *packet = packet_pop(&all);

		if (packet->between_servers)
			packet_push(&dest->queue, packet);
		else
			packet_lose(dest, packet, "killed");
	}
	packet_queue_free(&all);
}

void
endpoint_lose(struct endpoint *dest)
{
	int64_t now = loop_now(dest->net->loop);

	dest->dead = true;
	link_reset_all(dest);
	if (dest->net->keeps)
		down_take_queue(dest);
	if (dest->taken != NULL &&
	    (dest->taken->deadline <= now || (dest->starting && !dest->taken->between_servers))) {
		loop_cancel(dest->net->loop, dest->event);
		dest->event = 0;
		packet_lose(dest, dest->taken, "killed");
		dest->taken = NULL;
		dest->blocked = false;
	}
	while (dest->queue.count > 0 && dest->queue.heap[0].deadline <= now)
		packet_lose(dest, packet_pop(&dest->queue), "killed");
	if (dest->starting)
		lose_init(dest);
	if (dest->delivering)
		return;
	dest->slept = false;
	take_next(dest);
	if (dest->event == 0)
		schedule(dest);
}

/* ---- sending ------------------------------------------------------------- */

static int64_t
draw_latency(struct net *net)
{
	uint64_t mean = (uint64_t)net->latency.mean_ms;

	if (mean == 0)
		return 0;
	switch (net->latency.dist) {
	case LATENCY_CONSTANT:
		break;
	case LATENCY_UNIFORM:
		return (int64_t)random_below(&net->random, 2 * mean) * MS_NS;
	case LATENCY_EXPONENTIAL:
		return (int64_t)(random_exponential(&net->random, mean * MS_NS) / MS_NS) * MS_NS;
	}
	return net->latency.mean_ms * MS_NS;
}

/* From a quarter of the mean to seven quarters. It is never 0, so no exchange of messages can stop the clock. */
static int64_t
draw_departure(struct net *net, struct endpoint *src, int64_t now)
{
	if (net->transit_ns == 0)
		return now;
	now += net->transit_ns / 4 + (int64_t)random_below(&net->transit, (uint64_t)net->transit_ns * 3 / 2);
	if (now > src->departure)
		src->departure = now;
	return src->departure;
}

struct packet *
packet_make(struct net *net, int64_t now, struct endpoint *src, struct endpoint *dest, const char *body, size_t length)
{
	struct packet *packet = packet_new(&net->pool, &src->src, &dest->dest, body, length);

	packet->id = net->next_id++;
	packet->session = net->marked_session;
	packet->src = src;
	packet->untrue = false;
	if (src->sent_at != now) {
		src->sent_at = now;
		src->first_id = packet->id;
	}
	packet->between_servers = !src->is_client && !dest->is_client;
	packet->deadline = draw_departure(net, src, now) + (packet->between_servers ? draw_latency(net) : 0);
	dest->bytes += packet_size(packet->length);
	net->bytes += packet_size(packet->length);
	return packet;
}

void
packet_sent(struct endpoint *dest, const struct packet *packet, int64_t now)
{
	struct net *net = dest->net;

	tell(net, now, HAPPENS_SEND, packet, dest, NULL);
	if (net->orders && link_carries(dest, packet))
		link_sent(dest, packet);
	if (!loop_is_virtual(net->loop))
		return;
	loop_mix_number(net->loop, packet->src->hash);
	loop_mix_number(net->loop, dest->hash);
	if (packet->cargo > 0) {
		const struct envelope envelope = packet_envelope(packet, dest);

		loop_mix_number(net->loop, ip_digest(&envelope));
	} else {
		loop_mix(net->loop, packet_body(packet), packet_body_length(packet));
	}
}

void
packet_post(struct endpoint *to, struct packet *packet)
{
	if (to->net->keeps && down_takes(to, packet))
		return;
	if (to->taken != NULL || to->delivering) {
		packet_push(&to->queue, packet);
		return;
	}
	take(to, packet);
	schedule(to);
}

/* Why a message to an address that is not registered is refused, or has to wait. */
static enum net_fault
absence(const struct endpoint *to)
{
	if (to->announced)
		return NET_EARLY;
	return to->is_client && to->registered > 0 ? NET_CLOSED_CLIENT : NET_UNKNOWN_DEST;
}

bool
packet_fits(const struct endpoint *dest, size_t size)
{
	return dest->bytes + size <= dest->net->endpoint_bytes_max && dest->net->bytes + size <= dest->net->bytes_max;
}

static inline void
dispatch(struct endpoint *to, struct packet *packet)
{
	if (to->net->holds && packet->between_servers)
		packet_hold(to, packet);
	else if (to->net->shaped)
		packet_shape(to, packet);
	else
		packet_post(to, packet);
}

enum net_fault
net_send(struct net *net, const char *src, const char *dest, const char *body, size_t length)
{
	struct endpoint *from = net_lookup(net, src), *to = net_lookup(net, dest);
	enum net_fault fault = NET_OK;
	struct packet *packet;
	int64_t now;

	if (from == NULL || from->deliver == NULL)
		return from != NULL && absence(from) == NET_CLOSED_CLIENT ? NET_CLOSED_SRC : NET_UNKNOWN_SRC;
	if (to == NULL)
		return NET_UNKNOWN_DEST;
	if (to->deliver == NULL) {
		fault = absence(to);
		if (fault != NET_EARLY)
			return fault;
	}
	if (!packet_fits(to, packet_size(from->src.length + to->dest.length + length + 1)) ||
	    (net->is_flooded && from->is_node))
		return NET_FLOODED;
	now = loop_now(net->loop);
	packet = packet_make(net, now, from, to, body, length);
	packet_sent(to, packet, now);
	if (net->storms != NULL)
		storm_sent(packet, to);
	if (net->floods != NULL)
		flood_sent(net, packet);
	if (fault == NET_EARLY)
		packet_push(&to->late, packet);
	else
		dispatch(to, packet);
	return fault;
}

/* The watch for storms does not see it: it cannot tell what a segment repeats. */
bool
net_send_cargo(struct endpoint *src, struct endpoint *dest, const struct buffer *body, const struct buffer *cargo)
{
	struct net *net = dest->net;
	const size_t length = src->src.length + dest->dest.length + body->length + 1;
	const size_t more = packet_size(length + cargo->length) - packet_size(length);
	const int64_t now = loop_now(net->loop);
	struct packet *packet;

	if (dest->deliver == NULL || !packet_fits(dest, packet_size(length) + more))
		return false;
	packet = packet_make(net, now, src, dest, body->bytes, body->length);
	packet = packet_load(&net->pool, packet, cargo->bytes, cargo->length);
	dest->bytes += more;
	net->bytes += more;
	packet_sent(dest, packet, now);
	dispatch(dest, packet);
	return true;
}
