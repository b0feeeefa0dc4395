/* The calls on a TCP socket, with the results of Linux. tcp_connection.c carries the bytes. */
#include <sys/param.h>

#include "ip_internal.h"

#define BACKLOG_MAX 4096

unsigned
tcp_events(const struct ip_socket *s)
{
	const bool has_room = s->end == NULL || s->write_shut || tcp_room(s->end) > 0;

	if (s->status.listens)
		return s->queued > 0 ? IP_READABLE : 0;
	if (s->state == TCP_CONNECTING)
		return 0;
	return (s->received.length > 0 ? IP_READABLE : 0) | (has_room ? IP_WRITABLE : 0);
}

void
tcp_break(struct ip_socket *s, int error)
{
	s->state = TCP_BROKEN;
	s->end = NULL;
	s->status.has_peer = false;
	s->error = error;
	s->read_shut = s->write_shut = true;
	ip_notify(s, false);
}

/* Makes a socket what it was before it tried to connect. */
static void
make_idle(struct ip_socket *s)
{
	s->state = TCP_IDLE;
	s->status.local = s->bound;
	s->received.length = 0;
	s->read_shut = s->write_shut = s->at_end = false;
}

/* ---- servers ------------------------------------------------------------- */

int
ip_listen(struct ip_socket *s, int backlog)
{
	if (s->status.protocol != IP_TCP)
		return -EOPNOTSUPP;
	if (s->state != TCP_IDLE)
		return -EINVAL;
	if (s->status.local.port != 0 && !s->status.listens && ip_is_taken(s, s->status.local))
		return -EADDRINUSE;
	if (ip_choose_port(s) != 0)
		return -EADDRINUSE;
	s->backlog = backlog < 0 ? BACKLOG_MAX : MIN(backlog, BACKLOG_MAX);
	s->status.listens = true;
	s->read_shut = s->write_shut = false;
	return 0;
}

struct ip_socket *
tcp_enqueue(struct ip_socket *listener, struct ip_address from, struct ip_address to)
{
	struct ip_socket *s;

	if (listener->queued > listener->backlog)
		return NULL;
	s = ip_open(listener->host, IP_TCP);
	s->status.options = listener->status.options;
	s->status.local = to;
	s->status.peer = from;
	s->state = TCP_CONNECTED;
	s->status.has_peer = s->reported = true;
	s->listener = listener;
	listener->queued++;
	ip_notify(listener, true);
	return s;
}

/* The queue must not be empty. */
static struct ip_socket *
dequeue(struct ip_socket *listener)
{
	struct ip_socket *s = listener;

	while (s->listener != listener)
		s = TAILQ_NEXT(s, link);
	s->listener = NULL;
	listener->queued--;
	return s;
}

int
ip_accept(struct ip_socket *s, struct ip_socket **accepted)
{
	if (!s->status.listens)
		return s->status.protocol == IP_TCP ? -EINVAL : -EOPNOTSUPP;
	if (s->queued == 0)
		return -EAGAIN;
	*accepted = dequeue(s);
	return 0;
}

static void
stop_listening(struct ip_socket *listener)
{
	listener->status.listens = false;
	listener->read_shut = listener->write_shut = true;
	while (listener->queued > 0) {
		struct ip_socket *s = dequeue(listener);

		tcp_part(s, TCP_ABORTIVE, false);
		ip_discard(s);
	}
}

/* ---- clients ------------------------------------------------------------- */

/* Tells how an attempt to connect has gone. After a failure the socket can try again. */
static int
report(struct ip_socket *s)
{
	if (s->state == TCP_CONNECTING)
		return -EALREADY;
	if (s->state == TCP_CONNECTED) {
		s->reported = true;
		return 0;
	}
	make_idle(s);
	return s->error != 0 ? -ip_take_error(s) : -ECONNABORTED;
}

int
tcp_connect(struct ip_socket *s, struct ip_address to)
{
	struct ip_address from;
	int result;

	if (s->reported || s->status.listens)
		return -EISCONN;
	if (s->state != TCP_IDLE)
		return report(s);
	if ((result = ip_aim(s, &to, &from)) != 0)
		return result;
	s->read_shut = s->write_shut = false;
	s->status.local = from;
	s->status.peer = to;
	s->state = TCP_CONNECTING;
	tcp_begin(s);
	return -EINPROGRESS;
}

/* ---- bytes --------------------------------------------------------------- */

ssize_t
tcp_send(struct ip_socket *s, const char *bytes, size_t length)
{
	size_t taken;

	if (s->error != 0)
		return -ip_take_error(s);
	if (s->state == TCP_CONNECTING)
		return -EAGAIN;
	if (s->end == NULL || s->write_shut)
		return -EPIPE;
	if ((taken = MIN(length, tcp_room(s->end))) == 0)
		return length == 0 ? 0 : -EAGAIN;
	tcp_write(s->end, bytes, taken);
	return (ssize_t)taken;
}

/* What has arrived before a reset can still be read. */
ssize_t
tcp_peek(struct ip_socket *s)
{
	if (s->received.length > 0 || s->at_end)
		return (ssize_t)s->received.length;
	if (s->error != 0)
		return -ip_take_error(s);
	if (s->state == TCP_IDLE)
		return -ENOTCONN;
	return s->read_shut ? 0 : -EAGAIN;
}

/* ---- the end ------------------------------------------------------------- */

int
tcp_shutdown(struct ip_socket *s, bool reading, bool writing)
{
	if (s->status.listens) {
		if (reading)
			stop_listening(s);
		return 0;
	}
	if (s->end == NULL)
		return -ENOTCONN;
	if (s->state == TCP_CONNECTING) {
		tcp_part(s, TCP_SILENT, false);
		tcp_break(s, ECONNRESET);
		return 0;
	}
	s->reported = true;
	s->read_shut |= reading;
	s->write_shut |= writing;
	if (writing)
		tcp_finish(s->end);
	return 0;
}

/* A peer must learn that some of its bytes were never read (RFC 2525, section 2.17). */
void
tcp_close(struct ip_socket *s)
{
	const struct ip_options *options = &s->status.options;
	const bool aborts = s->received.length > 0 || (options->lingers && options->linger_s == 0);

	if (s->status.listens)
		stop_listening(s);
	tcp_part(s, aborts ? TCP_ABORTIVE : TCP_GRACEFUL, false);
}
