/* Takes messages that are under way out of the network, and puts them back later. */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "net_internal.h"

static void
withhold(struct endpoint *dest, struct packet *packet)
{
	packet_push(&dest->withheld, packet);
	packet_show(dest, packet, FATE_HELD, NULL);
}

/*
 * No message arrives sooner than it would have. Until then it waits outside the queue, where it blocks no other. Call
 * packet_await_late() afterwards.
 */
static void
let_go(struct endpoint *dest, struct packet *packet)
{
	int64_t now = loop_now(dest->net->loop);

	if (packet->deadline < now)
		packet->deadline = now;
	packet_push(&dest->late, packet);
	packet_show(dest, packet, FATE_RELEASED, NULL);
}

/* ---- all messages of a link ---------------------------------------------- */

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
	struct packet_queue recalled = {0};

	recall(dest, src, 0, &recalled);
	while (recalled.count > 0)
		withhold(dest, packet_pop(&recalled));
	packet_queue_free(&recalled);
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
		withhold(dest, duplicate);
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

static void
release(struct endpoint *dest, const struct endpoint *src)
{
	struct packet_queue released = {0};

	move_from(&dest->withheld, src, 0, &released);
	while (released.count > 0)
		let_go(dest, packet_pop(&released));
	packet_await_late(dest);
	packet_queue_free(&released);
}

void
net_intercept(struct net *net, const char *src, const char *dest, enum interception what)
{
	static void (*const actions[])(struct endpoint *, const struct endpoint *) = {
	    [INTERCEPT_HOLD] = hold, [INTERCEPT_COPY] = copy, [INTERCEPT_DROP] = drop, [INTERCEPT_RELEASE] = release};
	struct endpoint *receiver = net_endpoint(net, dest);
	const size_t withheld = receiver->withheld.count;
	const uint64_t dropped = net->stats.dropped;

	if (strcmp(src, dest) == 0 && (what == INTERCEPT_COPY || what == INTERCEPT_DROP))
		return;
	actions[what](receiver, net_endpoint(net, src));
	net->stats.touched[TOUCH_INTERCEPTION] += receiver->withheld.count != withheld || net->stats.dropped != dropped;
}

bool
net_withholds(struct net *net)
{
	for (struct endpoint *dest = NULL; (dest = net_next_endpoint(net, dest)) != NULL;)
		if (dest->withheld.count > 0)
			return true;
	return false;
}

void
net_release_withheld(struct net *net)
{
	for (struct endpoint *dest = NULL; (dest = net_next_endpoint(net, dest)) != NULL;)
		while (dest->withheld.count > 0)
			release(dest, dest->withheld.heap[0].packet->src);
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

/* ---- one message --------------------------------------------------------- */

/* The messages of one sender, and where each of them waits. */
struct candidates {
	const struct endpoint *src;
	struct candidate {
		struct packet *packet;
		struct packet_queue *queue; /* NULL: it is in `slot` */
		struct packet **slot;
		size_t order; /* of finding; it decides among copies, which have the same id */
	} * items;
	size_t count, capacity;
};

static void
consider(struct candidates *all, struct candidate one)
{
	if (one.packet == NULL || one.packet->src != all->src)
		return;
	one.order = all->count;
	ARRAY_GROW(all->items, all->count, all->capacity);
	all->items[all->count++] = one;
}

static void
consider_slot(void *all, struct packet **slot)
{
	consider(all, (struct candidate){.packet = *slot, .slot = slot});
}

static void
consider_queue(struct candidates *all, struct packet_queue *queue)
{
	for (size_t i = 0; i < queue->count; i++)
		consider(all, (struct candidate){.packet = queue->heap[i].packet, .queue = queue});
}

static int
compare_candidates(const void *first, const void *second)
{
	const struct candidate *a = first, *b = second;

	if (a->packet->id != b->packet->id)
		return a->packet->id < b->packet->id ? -1 : 1;
	return (a->order > b->order) - (a->order < b->order);
}

/* The result has no packet if there are too few messages. */
static struct candidate
find_message(struct endpoint *dest, const struct endpoint *src, size_t number, bool held)
{
	struct candidates all = {.src = src};
	struct candidate found = {0};

	if (held) {
		consider_queue(&all, &dest->withheld);
	} else {
		if (!dest->blocked)
			consider_slot(&all, &dest->taken);
		consider_queue(&all, &dest->queue);
		consider_queue(&all, &dest->late);
		consider_queue(&all, &dest->kept);
		link_each_early(dest, src, consider_slot, &all);
	}
	if (number < all.count) {
		qsort(all.items, all.count, sizeof(*all.items), compare_candidates);
		found = all.items[number];
	}
	free(all.items);
	return found;
}

static void
remove_from(struct packet_queue *queue, const struct packet *packet)
{
	struct packet_queue earlier = {0};

	for (struct packet *first; (first = packet_pop(queue)) != packet;)
		packet_push(&earlier, first);
	while (earlier.count > 0)
		packet_push(queue, packet_pop(&earlier));
	packet_queue_free(&earlier);
}

static struct packet *
take_out(struct endpoint *dest, const struct candidate *found)
{
	if (found->queue != NULL)
		remove_from(found->queue, found->packet);
	else if (found->slot == &dest->taken)
		packet_untake(dest);
	else
		*found->slot = NULL;
	return found->packet;
}

int64_t
net_intercept_one(struct net *net, const char *src, const char *dest, size_t number, enum interception what)
{
	struct endpoint *receiver = net_endpoint(net, dest);
	const struct candidate found =
	    find_message(receiver, net_endpoint(net, src), number, what == INTERCEPT_RELEASE);
	struct packet *packet;
	int64_t id;

	if (found.packet == NULL)
		return NET_NO_MESSAGE;
	packet = what == INTERCEPT_COPY ? packet_duplicate(receiver, found.packet) : take_out(receiver, &found);
	if (packet == NULL)
		return NET_NO_COPY;
	id = packet->id;
	if (what == INTERCEPT_DROP)
		packet_lose(receiver, packet, "loss");
	else if (what == INTERCEPT_RELEASE)
		let_go(receiver, packet);
	else
		withhold(receiver, packet);
	packet_await_late(receiver);
	return id;
}

/* ---- watching ------------------------------------------------------------ */

/* A reader takes a message as soon as its queue has one. */
bool
net_find_service_request(struct net *net, const char **src, const char **service)
{
	for (struct endpoint *dest = NULL; (dest = net_next_endpoint(net, dest)) != NULL;)
		if (!dest->is_client && !dest->is_node && (dest->taken != NULL || dest->late.count > 0)) {
			*src = (dest->taken != NULL ? dest->taken : dest->late.heap[0].packet)->src->id;
			*service = dest->id;
			return true;
		}
	return false;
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
