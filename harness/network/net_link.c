/* Ordered links: see net_order_links(). A message that comes too early waits at its receiver for those before it. */
#include <stdlib.h>

#include "array.h"
#include "harness/os/zeroed_array.h"
#include "net_internal.h"

/* What one node has sent to another, and that one has yet to get. */
struct link {
	struct expected {
		int64_t id;
		struct packet *early; /* NULL: it is still under way */
	} * messages;                 /* those from `first` on, in the order of sending */
	size_t first, count, capacity;
};

void
net_order_links(struct net *net, struct link_trial trial)
{
	net->orders = true;
	net->trial = trial;
}

bool
link_carries(const struct endpoint *dest, const struct packet *packet)
{
	return dest->net->orders && dest->is_node && packet->src->is_node && packet->cargo == 0 &&
	       packet->id >= dest->net->trial.first;
}

static struct link *
link_of(struct endpoint *dest, const struct packet *packet)
{
	ZEROED_ARRAY_EXTEND(dest->links, dest->link_count, packet->src->number);
	return &dest->links[packet->src->number];
}

/* Returns the place of a message, or `count`. */
static size_t
find(const struct link *link, const struct packet *packet)
{
	size_t place = link->first;

	while (place < link->count && link->messages[place].id != packet->id)
		place++;
	return place;
}

void
link_sent(struct endpoint *dest, const struct packet *packet)
{
	struct link *link = link_of(dest, packet);

	if (link->first > 0 && link->first >= link->count / 2) {
		link->count -= link->first;
		memmove(link->messages, link->messages + link->first, link->count * sizeof(*link->messages));
		link->first = 0;
	}
	ARRAY_GROW(link->messages, link->count, link->capacity);
	link->messages[link->count++] = (struct expected){.id = packet->id};
}

/* Loses the messages from this place on. Those that are under way are dropped when they arrive. */
static void
reset(struct endpoint *dest, struct link *link, size_t place)
{
	const size_t count = link->count;

	for (link->count = place; place < count; place++)
		if (link->messages[place].early != NULL)
			packet_lose(dest, link->messages[place].early, NET_RESET);
}

void
link_lost(struct endpoint *dest, const struct packet *packet)
{
	struct link *link = link_of(dest, packet);

	reset(dest, link, find(link, packet));
}

void
link_reset_all(struct endpoint *dest)
{
	for (size_t i = 0; i < dest->link_count; i++)
		reset(dest, &dest->links[i], dest->links[i].first);
}

/* Puts the link's next message behind those that wait for it, and releases these. Returns false if there are none. */
static bool
yield(struct endpoint *dest, struct link *link, struct packet *packet)
{
	struct expected *first = &link->messages[link->first], *last = first;

	for (; last + 1 < link->messages + link->count && last[1].early != NULL; last++)
		last[0] = last[1];
	if (last == first)
		return false;
	*last = (struct expected){.id = packet->id, .early = packet};
	packet_push(&dest->queue, first->early);
	first->early = NULL;
	return true;
}

bool
link_admits(struct endpoint *dest, struct packet *packet)
{
	struct link *link = link_of(dest, packet);
	const size_t place = find(link, packet);
	struct expected *next;

	if (place == link->count || dest->dead) {
		packet_lose(dest, packet, dest->dead ? "killed" : NET_RESET);
		return false;
	}
	if (place > link->first) {
		link->messages[place].early = packet;
		return false;
	}
	if (dest->net->trial.first_yields && packet->id == dest->net->trial.first) {
		dest->net->trial.first_yields = false;
		if (yield(dest, link, packet))
			return false;
	}
	next = &link->messages[++link->first];
	if (link->first < link->count && next->early != NULL) {
		packet_push(&dest->queue, next->early);
		next->early = NULL;
	}
	return true;
}

void
link_each_early(struct endpoint *dest, const struct endpoint *src, void (*visit)(void *, struct packet **), void *arg)
{
	struct link *link;

	if (src->number >= dest->link_count)
		return;
	link = &dest->links[src->number];
	for (size_t place = link->first; place < link->count; place++)
		if (link->messages[place].early != NULL)
			visit(arg, &link->messages[place].early);
}

void
link_free_all(struct endpoint *dest)
{
	for (struct link *link = dest->links; dest->link_count > 0; link++, dest->link_count--) {
		for (size_t place = link->first; place < link->count; place++)
			if (link->messages[place].early != NULL)
				packet_forget(dest, link->messages[place].early);
		free(link->messages);
	}
	free(dest->links);
	dest->links = NULL;
}
