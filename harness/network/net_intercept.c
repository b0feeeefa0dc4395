/* Takes messages that are under way out of the network, and puts them back later. */
#include <string.h>

#include "net_internal.h"

/* Moves the packets of one sender from one queue to another, if their ids are at least `first_id`. */
static void
move_from(struct packet_queue *from, const struct endpoint *src, int64_t first_id, struct packet_queue *to)
{
	struct packet_queue others = {0};

	while (from->count > 0) {
		struct packet *packet = packet_pop(from);

		packet_push(packet->src == src && packet->id >= first_id ? to : &others, packet);
	}
	packet_queue_free(from);
	*from = others;
}

/* Takes back all that is under way from `src`. A message that the receiver has been offered has arrived. */
static void
recall(struct endpoint *dest, const struct endpoint *src, int64_t first_id, struct packet_queue *recalled)
{
	move_from(&dest->queue, src, first_id, recalled);
	move_from(&dest->late, src, first_id, recalled);
	packet_await_late(dest);
	if (dest->taken != NULL && dest->taken->src == src && dest->taken->id >= first_id && !dest->blocked)
		packet_push(recalled, packet_untake(dest));
}

static void
hold(struct endpoint *dest, const struct endpoint *src)
{
	recall(dest, src, 0, &dest->withheld);
}

static void
lose_all(struct endpoint *dest, struct packet_queue *packets, const char *why)
{
	while (packets->count > 0)
		packet_lose(dest, packet_pop(packets), why);
	packet_queue_free(packets);
}

static void
drop(struct endpoint *dest, const struct endpoint *src)
{
	struct packet_queue recalled = {0};

	recall(dest, src, 0, &recalled);
	lose_all(dest, &recalled, "loss");
}

static void
withhold_copy(struct endpoint *dest, const struct endpoint *src, const struct packet *packet)
{
	struct packet *duplicate;

	if (packet == NULL || packet->src != src || dest->withheld.count >= NET_COPIES_MAX)
		return;
	if ((duplicate = packet_duplicate(dest, packet)) != NULL)
		packet_push(&dest->withheld, duplicate);
}

static void
copy(struct endpoint *dest, const struct endpoint *src)
{
	withhold_copy(dest, src, dest->taken);
	for (size_t i = 0; i < dest->queue.count; i++)
		withhold_copy(dest, src, dest->queue.heap[i].packet);
	for (size_t i = 0; i < dest->late.count; i++)
		withhold_copy(dest, src, dest->late.heap[i].packet);
}

/* No message arrives sooner than it would have. Until then it waits outside the queue, where it blocks no other. */
static void
release(struct endpoint *dest, const struct endpoint *src)
{
	int64_t now = loop_now(dest->net->loop);
	struct packet_queue released = {0};

	move_from(&dest->withheld, src, 0, &released);
	while (released.count > 0) {
		struct packet *packet = packet_pop(&released);

		if (packet->deadline < now)
			packet->deadline = now;
		packet_push(&dest->late, packet);
	}
	packet_await_late(dest);
	packet_queue_free(&released);
}

void
net_intercept(struct net *net, const char *src, const char *dest, enum interception what)
{
	static void (*const actions[])(struct endpoint *, const struct endpoint *) = {
	    [INTERCEPT_HOLD] = hold, [INTERCEPT_COPY] = copy, [INTERCEPT_DROP] = drop, [INTERCEPT_RELEASE] = release};

	if (strcmp(src, dest) == 0 && (what == INTERCEPT_COPY || what == INTERCEPT_DROP))
		return;
	actions[what](net_endpoint(net, dest), net_endpoint(net, src));
}

void
net_unsend(struct net *net, const char *node, int64_t from)
{
	const struct endpoint *src = net_endpoint(net, node);
	int64_t first_id = src->first_id + from - 1;

	if (loop_now(net->loop) - src->sent_at >= net->transit_ns / 4)
		return;
	for (struct endpoint *dest = NULL; (dest = net_next_endpoint(net, dest)) != NULL;) {
		struct packet_queue unsent = {0};

		if (dest->deliver == NULL)
			continue;
		move_from(&dest->withheld, src, first_id, &unsent);
		move_from(&dest->kept, src, first_id, &unsent);
		recall(dest, src, first_id, &unsent);
		lose_all(dest, &unsent, NET_UNSENT);
	}
}

void
net_watch(struct net *net, const struct net_watcher *watcher)
{
	net->watcher = watcher != NULL ? *watcher : (struct net_watcher){0};
}

void
net_look_on(struct net *net, struct net_onlooker onlooker)
{
	net->onlooker = onlooker;
}

void
net_show_turn(struct net *net, enum net_sight sight, const char *node)
{
	if (net->onlooker.see != NULL)
		net->onlooker.see(net->onlooker.arg, sight, node, loop_now(net->loop), NULL);
}
