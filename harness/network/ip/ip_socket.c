/* What sockets of both protocols do alike: they have ports, options and errors. The rest goes to tcp.c or udp.c. */
#include <stdlib.h>

#include "ip_internal.h"
#include "memory.h"

/* The ports that a host chooses from. These and the options are the defaults of Linux. */
#define FIRST_PORT 32768
#define LAST_PORT  60999

static const struct ip_options default_options = {
    .send_buffer = IP_BUFFER, .receive_buffer = IP_BUFFER, .keep_idle_s = 7200, .keep_interval_s = 75, .keep_count = 9};

static bool
is_tcp(const struct ip_socket *s)
{
	return s->status.protocol == IP_TCP;
}

struct ip_socket *
ip_open(struct ip_host *host, enum ip_protocol protocol)
{
	struct ip_socket *s = memory_alloc(sizeof(*s));

	*s = (struct ip_socket){.status = {.protocol = protocol, .options = default_options}, .host = host};
	TAILQ_INSERT_TAIL(&host->sockets, s, link);
	return s;
}

void
ip_discard(struct ip_socket *s)
{
	TAILQ_REMOVE(&s->host->sockets, s, link);
	buffer_free(&s->received);
	free(s);
}

void
ip_close(struct ip_socket *s)
{
	s->changed = NULL;
	if (is_tcp(s))
		tcp_close(s);
	ip_discard(s);
}

void
ip_watch(struct ip_socket *s, ip_change_fn *changed, void *arg)
{
	s->changed = changed;
	s->arg = arg;
}

void
ip_notify(const struct ip_socket *s, bool arrived)
{
	if (s->changed != NULL)
		s->changed(s->arg, arrived);
}

const struct ip_status *
ip_status(const struct ip_socket *s)
{
	return &s->status;
}

void
ip_configure(struct ip_socket *s, const struct ip_options *options)
{
	s->status.options = *options;
	if (s->end != NULL)
		tcp_update(s->end);
}

unsigned
ip_events(const struct ip_socket *s)
{
	unsigned events = is_tcp(s) ? tcp_events(s) : udp_events(s);

	if (s->read_shut)
		events |= IP_READABLE | IP_ENDED | (s->write_shut ? IP_CLOSED : 0);
	return events | (s->error != 0 ? IP_FAILED : 0);
}

int
ip_take_error(struct ip_socket *s)
{
	const int error = s->error;

	s->error = 0;
	return error;
}

/* ---- addresses ----------------------------------------------------------- */

static bool
may_share(const struct ip_status *a, const struct ip_status *b)
{
	return (a->options.reuse_port && b->options.reuse_port) ||
	       (a->options.reuse_address && b->options.reuse_address && !b->listens);
}

/* A connection that is over keeps only a port that it has asked for. */
static bool
holds(const struct ip_socket *s, enum ip_protocol protocol, struct ip_address address)
{
	const struct ip_address local = s->state == TCP_BROKEN ? s->bound : s->status.local;

	return s->status.protocol == protocol && local.port == address.port &&
	       (local.host == address.host || local.host == IP_ANY || address.host == IP_ANY);
}

bool
ip_is_taken(const struct ip_socket *s, struct ip_address address)
{
	const struct ip_socket *other;

	TAILQ_FOREACH (other, &s->host->sockets, link)
		if (other != s && holds(other, s->status.protocol, address) && !may_share(&s->status, &other->status))
			return true;
	return false;
}

static bool
is_free(const struct ip_host *host, enum ip_protocol protocol, uint16_t port)
{
	const struct ip_socket *s;

	TAILQ_FOREACH (s, &host->sockets, link)
		if (holds(s, protocol, (struct ip_address){IP_ANY, port}))
			return false;
	return true;
}

int
ip_choose_port(struct ip_socket *s)
{
	struct ip_host *host = s->host;

	for (int i = FIRST_PORT; s->status.local.port == 0 && i <= LAST_PORT; i++) {
		const bool wraps = host->last_port < FIRST_PORT || host->last_port == LAST_PORT;

		host->last_port = (uint16_t)(wraps ? FIRST_PORT : host->last_port + 1);
		if (is_free(host, s->status.protocol, host->last_port))
			s->status.local.port = host->last_port;
	}
	return s->status.local.port != 0 ? 0 : -EADDRNOTAVAIL;
}

int
ip_bind(struct ip_socket *s, struct ip_address address)
{
	if (address.host != IP_ANY && ip_route(s->host, address.host) != s->host)
		return -EADDRNOTAVAIL;
	if (s->status.local.port != 0)
		return -EINVAL;
	if (address.port != 0 && ip_is_taken(s, address))
		return -EADDRINUSE;
	s->status.local = s->bound = address;
	return ip_choose_port(s);
}

int
ip_aim(struct ip_socket *s, struct ip_address *to, struct ip_address *from)
{
	const struct ip_host *receiver;
	int result;

	*from = s->status.local;
	if (to->host == IP_ANY)
		to->host = from->host != IP_ANY ? from->host : IP_LOOPBACK;
	if ((receiver = ip_route(s->host, to->host)) == NULL)
		return -ENETUNREACH;
	if (from->host == IP_ANY)
		from->host = to->host == receiver->address ? s->host->address : IP_LOOPBACK;
	if (receiver != s->host && from->host != s->host->address)
		return -EINVAL;
	result = ip_choose_port(s);
	from->port = s->status.local.port;
	return result;
}

bool
ip_is_remote(const struct ip_socket *s, struct ip_address address)
{
	return address.host != IP_ANY && ip_route(s->host, address.host) != s->host;
}

/* ---- by protocol --------------------------------------------------------- */

int
ip_connect(struct ip_socket *s, struct ip_address to)
{
	return is_tcp(s) ? tcp_connect(s, to) : udp_connect(s, to);
}

/* Linux shuts a UDP socket down even while it says that there is no peer. Programs wake a reader that way. */
int
ip_shutdown(struct ip_socket *s, bool reading, bool writing)
{
	if (is_tcp(s))
		return tcp_shutdown(s, reading, writing);
	s->read_shut |= reading;
	s->write_shut |= writing;
	return s->status.has_peer ? 0 : -ENOTCONN;
}

ssize_t
ip_send(struct ip_socket *s, const char *bytes, size_t length, const struct ip_address *to)
{
	return is_tcp(s) ? tcp_send(s, bytes, length) : udp_send(s, bytes, length, to);
}

size_t
ip_unsent(const struct ip_socket *s)
{
	return s->end != NULL ? tcp_unsent(s->end) : 0;
}

size_t
ip_unread(const struct ip_socket *s)
{
	return is_tcp(s) || s->received.length == 0 ? s->received.length : udp_next(s).length;
}

ssize_t
ip_peek(struct ip_socket *s, const char **bytes, struct ip_address *from)
{
	*bytes = s->received.bytes;
	*from = (struct ip_address){0};
	if (is_tcp(s))
		return tcp_peek(s);
	if (s->error != 0)
		return -ip_take_error(s);
	if (s->received.length == 0)
		return s->read_shut ? 0 : -EAGAIN;
	*bytes += sizeof(struct datagram);
	*from = udp_next(s).from;
	return (ssize_t)ip_unread(s);
}

void
ip_consume(struct ip_socket *s, size_t length)
{
	if (s->received.length > 0)
		buffer_consume(&s->received, is_tcp(s) ? length : sizeof(struct datagram) + ip_unread(s));
	if (s->end != NULL)
		tcp_update(s->end);
}
