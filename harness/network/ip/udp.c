/* UDP. A datagram is one message, so the network loses, doubles and reorders it like any other. */
#include "ip_internal.h"

#define DATAGRAM_COST 768 /* what Linux counts against the receive buffer for each, beside its bytes */

unsigned
udp_events(const struct ip_socket *s)
{
	return IP_WRITABLE | (s->received.length > 0 ? IP_READABLE : 0);
}

int
udp_connect(struct ip_socket *s, struct ip_address to)
{
	struct ip_address from;
	int result;

	s->status.local.host = s->bound.host;
	if ((result = ip_aim(s, &to, &from)) == 0) {
		s->status.local = from;
		s->status.peer = to;
		s->status.has_peer = to.port != 0;
	}
	return result;
}

int
ip_disconnect(struct ip_socket *s)
{
	if (s->status.protocol != IP_UDP)
		return -EAFNOSUPPORT;
	s->status.local = s->bound;
	s->status.peer = (struct ip_address){0};
	s->status.has_peer = false;
	return 0;
}

ssize_t
udp_send(struct ip_socket *s, const char *bytes, size_t length, const struct ip_address *to)
{
	struct segment segment = {
	    .kind = SEGMENT_DATAGRAM, .sender = s->host, .to = to != NULL ? *to : s->status.peer, .size = length};
	int result;

	if ((result = ip_choose_port(s)) != 0)
		return result;
	if (length > IP_DATAGRAM_MAX)
		return -EMSGSIZE;
	if (segment.to.port == 0)
		return to != NULL ? -EINVAL : -EDESTADDRREQ;
	if ((result = ip_aim(s, &segment.to, &segment.from)) != 0)
		return result;
	if (s->error != 0 || s->write_shut)
		return s->error != 0 ? -ip_take_error(s) : -EPIPE;
	segment.receiver = ip_route(s->host, segment.to.host);
	segment.from_server = segment.from.port < segment.to.port;
	segment_send(segment, bytes);
	return (ssize_t)length;
}

struct datagram
udp_next(const struct ip_socket *s)
{
	struct datagram datagram;

	memcpy(&datagram, s->received.bytes, sizeof(datagram));
	return datagram;
}

static bool
is_full(const struct ip_socket *s)
{
	struct datagram datagram;
	size_t cost = 0;

	for (size_t at = 0; at < s->received.length; at += sizeof(datagram) + datagram.length) {
		memcpy(&datagram, s->received.bytes + at, sizeof(datagram));
		cost += DATAGRAM_COST + datagram.length;
	}
	return cost >= (size_t)s->status.options.receive_buffer;
}

/* Only a socket with a peer learns that nobody takes its datagrams. The answer to any other is left out. */
static void
refuse(const struct segment *datagram)
{
	const struct ip_socket *sender = ip_find(datagram->sender, IP_UDP, datagram->to, datagram->from);

	if (sender != NULL && sender->status.has_peer)
		segment_send((struct segment){.kind = SEGMENT_UNREACHABLE,
				 .sender = datagram->receiver,
				 .receiver = datagram->sender,
				 .from = datagram->to,
				 .to = datagram->from,
				 .from_server = !datagram->from_server},
		    NULL);
}

void
udp_receive(const struct segment *segment, const char *bytes)
{
	struct ip_socket *s = ip_find(segment->receiver, IP_UDP, segment->from, segment->to);
	const struct datagram datagram = {.from = segment->from, .length = segment->size};

	if (segment->kind == SEGMENT_UNREACHABLE) {
		if (s == NULL || !s->status.has_peer)
			return;
		s->error = ECONNREFUSED;
		ip_notify(s, true);
	} else if (s == NULL) {
		refuse(segment);
	} else if (!is_full(s)) {
		buffer_append(&s->received, &datagram, sizeof(datagram));
		buffer_append(&s->received, bytes, segment->size);
		ip_notify(s, true);
	}
}
