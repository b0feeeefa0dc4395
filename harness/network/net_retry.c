/* Loses and delays the messages of clients, and gives those clients their sessions. */
#include "net_retry.h"

#include <sys/param.h>
#include <time.h>

#include "net_internal.h"

int64_t
net_open_session(struct net *net)
{
	struct timespec now;

	if (net->last_session == 0 && !loop_is_virtual(net->loop)) {
		clock_gettime(CLOCK_REALTIME, &now);
		net->last_session = now.tv_sec * INT64_C(1000000) + now.tv_nsec / 1000;
	}
	return ++net->last_session;
}

bool
net_has_sessions(const struct net *net)
{
	return net->last_session != 0;
}

void
net_mark_session(struct net *net, int64_t session)
{
	net->marked_session = session;
}

void
net_set_retry(struct net *net, const char *node, struct net_retry retry)
{
	net_endpoint(net, node)->retry = retry;
	net->shaped = true;
}

struct net_retry
net_get_retry(struct net *net, const char *node)
{
	return net_endpoint(net, node)->retry;
}

void
net_hit_next(struct endpoint *client, enum retry_way way, int64_t delay_ms)
{
	client->retry = (struct net_retry){.way = way, .delay_ms = delay_ms};
}

bool
retry_takes(struct endpoint *dest, struct packet *packet)
{
	const bool is_request = packet->src->is_client;
	struct net_retry *hit = is_request ? &packet->src->retry : &dest->retry;

	if (hit->way == (is_request ? RETRY_LOSE_REQUEST : RETRY_LOSE_REPLY))
		packet_lose(dest, packet, NET_RETRY);
	else if (hit->way == (is_request ? RETRY_DELAY_REQUEST : RETRY_DELAY_REPLY))
		packet_postpone(dest, packet, hit->delay_ms * MS_NS);
	else
		return false;
	dest->net->stats.touched[TOUCH_RETRY]++;
	*hit = (struct net_retry){};
	return true;
}

void
net_count_retry(struct net *net)
{
	net->stats.touched[TOUCH_RETRY]++;
}

void
net_hurry_retries(struct net *net)
{
	for (struct endpoint *dest = net_next_endpoint(net, NULL); dest != NULL; dest = net_next_endpoint(net, dest)) {
		struct packet_queue all = dest->late;

		if (all.count == 0 || dest->deliver == NULL)
			continue;
		dest->late = (struct packet_queue){};
		while (all.count > 0) {
			struct packet *packet = packet_pop(&all);

			if (!packet->between_servers)
				packet->deadline = MIN(packet->deadline, loop_now(net->loop));
			packet_push(&dest->late, packet);
		}
		packet_queue_free(&all);
		packet_await_late(dest);
	}
}
