/* Messages to nodes that are paused or killed, where the network treats them as Maelstrom's does. */
#include "net_internal.h"

void
net_keep_for_down_nodes(struct net *net)
{
	net->keeps = true;
}

static size_t
waiting(const struct endpoint *dest)
{
	return dest->dead ? dest->kept.count : dest->queue.count + (dest->taken != NULL);
}

bool
down_takes(struct endpoint *dest, struct packet *packet)
{
	if ((!dest->dead && !dest->suspended) || packet->cargo > 0)
		return false;
	if (waiting(dest) >= NET_KEPT_MAX) {
		packet_lose(dest, packet, dest->dead ? "killed" : "paused");
		return true;
	}
	if (!dest->dead)
		return false;
	endpoint_note(dest, packet_digest(0, packet));
	packet_push(&dest->kept, packet);
	return true;
}

/*
 * A message that the node has been offered dies with it. So does all that waits for a node that is starting: its init
 * may be among that, and the next incarnation must not answer it.
 */
void
down_take_queue(struct endpoint *dest)
{
	dest->suspended = false;
	while (dest->taken != NULL || dest->queue.count > 0) {
		struct packet *packet = dest->taken != NULL ? packet_untake(dest) : packet_pop(&dest->queue);

		if (dest->blocked || dest->starting || packet->cargo > 0)
			packet_lose(dest, packet, "killed");
		else
			down_takes(dest, packet);
		dest->blocked = false;
	}
}

void
endpoint_ready(struct endpoint *dest)
{
	dest->starting = false;
	while (!dest->dead && dest->kept.count > 0)
		packet_post(dest, packet_pop(&dest->kept));
}
