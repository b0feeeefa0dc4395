/*
 * What happens between the two ends of a TCP connection.
 *
 * Each end sends a stream. As in TCP, its SYN has the position 0, its bytes follow, and its FIN takes the last
 * position. The receiver puts segments in order and ignores copies. An end that has lost a segment sends nothing for a
 * while, and then everything from there on again. So a partition stalls a connection until it heals, or until the end
 * gives up.
 *
 * There are no acknowledgements, which would double the messages that people have to read. Both ends are in eddy's
 * memory, so a sender simply knows what has arrived, what was lost, and how much room the receiver has.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "ip_internal.h"
#include "memory.h"

#define SEGMENT_BYTES_MAX 65483
#define SPLIT_EVERY       32 /* one in so many segments between hosts ends early, so that a read gets only a part */

/* Linux doubles the pause up to two minutes. A connection would then stay stalled long after a partition. */
#define RETRY_FIRST_NS (200 * MS_NS)
#define RETRY_LAST_NS  S_NS
/* How long Linux tries. */
#define CONNECT_TIMEOUT_NS (127 * S_NS)
#define SEND_TIMEOUT_NS    (924 * S_NS)

struct span_of_stream {
	uint64_t from, to;
};

struct tcp_end {
	enum { END_AWAITED, END_OPEN, END_GONE } state; /* END_AWAITED: the server's, before the SYN */
	struct tcp_end *peer;
	struct ip_host *host;
	struct ip_address address;
	struct ip_socket *socket; /* NULL: it has been closed */
	bool is_server, aborts, killed;

	/* Its stream. Each number is the first position that has not got so far. */
	uint64_t written, sent, ever_sent, arrived;
	bool finished;                /* the last position is the FIN */
	struct buffer bytes;          /* those that have not arrived */
	struct span_of_stream *early; /* segments that have reached the peer before an earlier one */
	size_t early_count, early_capacity;

	uint64_t timer;     /* sends; 0: none */
	int64_t pause;      /* before the last retry; 0: nothing has been lost since something last arrived */
	int64_t stalled_at; /* when the first of those was lost */

	uint64_t keepalive_timer;
	int64_t heard_at;  /* when something last got through, in either direction */
	int probes;        /* since then */
	int64_t probed_at; /* when the last of them was sent */
};

/* It stays until the network is freed, since segments and timers point to it. */
struct tcp_connection {
	struct tcp_end client, server;
	struct tcp_connection *next;
};

static struct loop *
loop_of(const struct tcp_end *end)
{
	return end->host->net->loop;
}

/* Returns how many bytes of the stream lie before a position. */
static size_t
bytes_before(const struct tcp_end *end, uint64_t position)
{
	return (size_t)(MAX(MIN(position, end->written - end->finished), 1) - 1);
}

/* ---- the end of an end --------------------------------------------------- */

static void
free_stream(struct tcp_end *end)
{
	buffer_free(&end->bytes);
	free(end->early);
	end->early = NULL;
	end->early_count = end->early_capacity = 0;
}

/* What it has sent may still arrive. Its socket gets the error, which may be 0. */
static void
vanish(struct tcp_end *end, int error)
{
	struct ip_socket *s = end->socket;

	end->state = END_GONE;
	end->socket = NULL;
	loop_cancel(loop_of(end), end->timer);
	loop_cancel(loop_of(end), end->keepalive_timer);
	end->timer = end->keepalive_timer = 0;
	if (end->peer->state != END_OPEN) {
		free_stream(end);
		free_stream(end->peer);
	}
	if (s != NULL)
		tcp_break(s, error);
}

static bool
is_complete(const struct tcp_end *end)
{
	return end->finished && end->arrived == end->written;
}

/* ---- sending ------------------------------------------------------------- */

static struct segment
segment_from(struct tcp_end *end, enum segment_kind kind)
{
	return (struct segment){.kind = kind,
	    .sender = end->host,
	    .receiver = end->peer->host,
	    .from = end->address,
	    .to = end->peer->address,
	    .end = end,
	    .position = end->sent,
	    .from_server = end->is_server};
}

static uint64_t
end_of(const struct segment *segment)
{
	return segment->position + (segment->kind == SEGMENT_DATA ? segment->size : 1);
}

/* Returns how many more bytes the peer has room for. One that has no socket is going to refuse them. */
static size_t
window(const struct tcp_end *end)
{
	const struct ip_socket *s = end->peer->socket;
	const size_t room = s != NULL ? (size_t)s->status.options.receive_buffer : IP_BUFFER;
	const size_t used =
	    (s != NULL ? s->received.length : 0) + bytes_before(end, end->sent) - bytes_before(end, end->arrived);

	return room > used ? room - used : 0;
}

static size_t
choose_size(struct tcp_end *end)
{
	const size_t unsent = bytes_before(end, end->written) - bytes_before(end, end->sent);
	const size_t size = MIN(MIN(unsent, window(end)), SEGMENT_BYTES_MAX);
	struct random *random = &end->host->random;

	if (size < 2 || end->host == end->peer->host || random_below(random, SPLIT_EVERY) != 0)
		return size;
	return 1 + (size_t)random_below(random, size - 1);
}

/* Returns false if nothing can be sent now. */
static bool
send_next(struct tcp_end *end)
{
	struct segment segment = segment_from(end, SEGMENT_DATA);
	const char *bytes = NULL;

	if (end->sent == end->written)
		return false;
	if (end->sent == 0)
		segment.kind = end->is_server ? SEGMENT_SYN_ACK : SEGMENT_SYN;
	else if (end->finished && end->sent == end->written - 1)
		segment.kind = SEGMENT_FIN;
	else if ((segment.size = choose_size(end)) == 0)
		return false;
	else
		bytes = end->bytes.bytes + bytes_before(end, end->sent) - bytes_before(end, end->arrived);
	segment.again = end->sent < end->ever_sent;
	end->sent = end_of(&segment);
	end->ever_sent = MAX(end->ever_sent, end->sent);
	segment_send(segment, bytes);
	return true;
}

static void
transmit(struct tcp_end *end)
{
	while (end->state == END_OPEN && end->timer == 0 && send_next(end))
		continue;
	if (end->state == END_OPEN && end->aborts) {
		vanish(end, 0);
		segment_send(segment_from(end, SEGMENT_RST), NULL);
	}
}

static int64_t
gives_up_at(const struct tcp_end *end)
{
	const int chosen_ms = end->socket != NULL ? end->socket->status.options.user_timeout_ms : 0;

	if (chosen_ms > 0)
		return end->stalled_at + chosen_ms * MS_NS;
	return end->stalled_at + (end->arrived == 0 ? CONNECT_TIMEOUT_NS : SEND_TIMEOUT_NS);
}

static void send_soon(struct tcp_end *);

/* A peer that has been waiting for room must find out that nobody reads. */
static void
time_out(struct tcp_end *end)
{
	vanish(end, ETIMEDOUT);
	send_soon(end->peer);
}

static void
on_timer(void *arg)
{
	struct tcp_end *end = arg;

	end->timer = 0;
	if (end->host->silent || (end->pause > 0 && loop_now(loop_of(end)) >= gives_up_at(end)))
		time_out(end);
	else
		transmit(end);
}

/* Between hosts it sends when the node's turn is over, so that the writes of one turn travel together. */
static void
send_soon(struct tcp_end *end)
{
	if (end->state != END_OPEN || end->timer != 0 || (end->sent == end->written && !end->aborts))
		return;
	if (end->host == end->peer->host)
		transmit(end);
	else
		end->timer = loop_after(loop_of(end), 0, on_timer, end);
}

void
tcp_lost(const struct segment *segment)
{
	struct tcp_end *end = segment->end;
	const int64_t now = loop_now(loop_of(end));

	if (segment->kind == SEGMENT_RST || segment->kind == SEGMENT_KEEPALIVE || end->state != END_OPEN ||
	    end_of(segment) <= end->arrived || segment->position >= end->sent)
		return;
	if (end->killed) {
		vanish(end, 0);
		return;
	}
	end->sent = MAX(segment->position, end->arrived);
	if (end->pause == 0)
		end->stalled_at = now;
	end->pause = end->pause == 0 ? RETRY_FIRST_NS : MIN(2 * end->pause, RETRY_LAST_NS);
	loop_cancel(loop_of(end), end->timer);
	end->timer = loop_at(loop_of(end), end->aborts ? now : MIN(now + end->pause, gives_up_at(end)), on_timer, end);
}

/* ---- keepalive ----------------------------------------------------------- */

static void on_keepalive_timer(void *arg);

static int64_t
next_probe_at(const struct tcp_end *end)
{
	const struct ip_options *options = &end->socket->status.options;

	return end->probes > 0 ? end->probed_at + options->keep_interval_s * S_NS
			       : end->heard_at + options->keep_idle_s * S_NS;
}

static void
set_keepalive_timer(struct tcp_end *end)
{
	const struct ip_socket *s = end->socket;

	loop_cancel(loop_of(end), end->keepalive_timer);
	end->keepalive_timer = 0;
	if (s != NULL && s->state == TCP_CONNECTED && s->status.options.keep_alive && end->host != end->peer->host)
		end->keepalive_timer = loop_at(loop_of(end), next_probe_at(end), on_keepalive_timer, end);
}

/* An end with bytes to send has the other time-out. */
static void
on_keepalive_timer(void *arg)
{
	struct tcp_end *end = arg;
	const int64_t now = loop_now(loop_of(end));

	end->keepalive_timer = 0;
	if (end->pause > 0) {
		end->heard_at = now;
		end->probes = 0;
	} else if (now >= next_probe_at(end)) {
		end->probed_at = now;
		if (end->probes++ >= end->socket->status.options.keep_count)
			time_out(end);
		else
			segment_send(segment_from(end, SEGMENT_KEEPALIVE), NULL);
	}
	set_keepalive_timer(end);
}

/* ---- receiving ----------------------------------------------------------- */

/* Returns how far the stream has arrived without a gap, now that this segment has. */
static uint64_t
reassemble(struct tcp_end *sender, const struct segment *segment)
{
	uint64_t reached = sender->arrived;

	ARRAY_GROW(sender->early, sender->early_count, sender->early_capacity);
	sender->early[sender->early_count++] = (struct span_of_stream){segment->position, end_of(segment)};
	for (size_t i = 0; i < sender->early_count;) {
		if (sender->early[i].from > reached) {
			i++;
			continue;
		}
		reached = MAX(reached, sender->early[i].to);
		sender->early[i] = sender->early[--sender->early_count];
		i = 0;
	}
	return reached;
}

/* Gives the receiver's socket the next part of the stream, with so many bytes. */
static void
hand_over(struct tcp_end *sender, size_t length)
{
	struct ip_socket *s = sender->peer->socket;

	buffer_append(&s->received, sender->bytes.bytes, length);
	if (is_complete(sender))
		s->read_shut = s->at_end = true;
	if (s->state == TCP_CONNECTING) {
		s->state = TCP_CONNECTED;
		s->status.has_peer = true;
		set_keepalive_timer(sender->peer);
	}
	ip_notify(s, length > 0);
}

/* The RST may be lost, so a segment that it answers counts as lost, too. */
static void
refuse(const struct segment *segment)
{
	struct tcp_end *sender = segment->end;

	if (sender->state != END_OPEN)
		return;
	tcp_lost(segment);
	segment_send(segment_from(sender->peer, SEGMENT_RST), NULL);
}

/* Bytes that nobody is going to read reset the connection. */
static void
advance(const struct segment *segment, uint64_t reached)
{
	struct tcp_end *sender = segment->end, *receiver = sender->peer;
	const size_t length = bytes_before(sender, reached) - bytes_before(sender, sender->arrived);
	const struct ip_socket *s = receiver->socket;
	const bool was_full = sender->socket != NULL && tcp_room(sender) == 0;

	if (length > 0 && (s == NULL || (s->read_shut && s->write_shut))) {
		vanish(receiver, ECONNRESET);
		refuse(segment);
		return;
	}
	sender->arrived = reached;
	sender->sent = MAX(sender->sent, reached);
	sender->pause = 0;
	if (s != NULL)
		hand_over(sender, length);
	if (length > 0)
		buffer_consume(&sender->bytes, length);
	if (was_full)
		ip_notify(sender->socket, false);
	if (is_complete(sender) && is_complete(receiver)) {
		vanish(sender, 0);
		vanish(receiver, 0);
	}
}

/* Returns false if the SYN is to be dropped, since the listener's queue is full. Nobody may be listening. */
static bool
admit(struct tcp_end *server, const struct segment *syn)
{
	struct ip_socket *listener = ip_find(server->host, IP_TCP, syn->from, syn->to);

	if (listener == NULL || server->peer->state == END_GONE)
		return true;
	if ((server->socket = tcp_enqueue(listener, syn->from, syn->to)) == NULL)
		return false;
	server->socket->end = server;
	server->state = END_OPEN;
	server->heard_at = loop_now(loop_of(server));
	set_keepalive_timer(server);
	return true;
}

static int
error_of_reset(const struct ip_socket *s)
{
	if (s != NULL && s->state == TCP_CONNECTING)
		return ECONNREFUSED;
	return s != NULL && s->at_end && !s->write_shut ? EPIPE : ECONNRESET;
}

void
tcp_receive(const struct segment *segment)
{
	struct tcp_end *sender = segment->end, *receiver = sender->peer;
	uint64_t reached;

	if (segment->kind == SEGMENT_RST) {
		if (receiver->state == END_OPEN)
			vanish(receiver, error_of_reset(receiver->socket));
		return;
	}
	if (receiver->state == END_AWAITED && !admit(receiver, segment)) {
		tcp_lost(segment);
		return;
	}
	if (receiver->state != END_OPEN) {
		refuse(segment);
		return;
	}
	sender->heard_at = receiver->heard_at = loop_now(loop_of(sender));
	sender->probes = receiver->probes = 0;
	if (segment->kind != SEGMENT_KEEPALIVE && (reached = reassemble(sender, segment)) > sender->arrived)
		advance(segment, reached);
	if (segment->kind == SEGMENT_SYN)
		send_soon(receiver);
}

/* ---- for sockets --------------------------------------------------------- */

void
tcp_begin(struct ip_socket *s)
{
	struct tcp_connection *c = memory_alloc(sizeof(*c));
	const struct ip_status *status = &s->status;

	c->client = (struct tcp_end){.state = END_OPEN,
	    .peer = &c->server,
	    .host = s->host,
	    .address = status->local,
	    .socket = s,
	    .written = 1};
	c->server = (struct tcp_end){.peer = &c->client,
	    .host = ip_route(s->host, status->peer.host),
	    .address = status->peer,
	    .is_server = true,
	    .written = 1};
	c->next = s->host->connections;
	s->host->connections = c;
	s->end = &c->client;
	send_soon(s->end);
}

size_t
tcp_unsent(const struct tcp_end *end)
{
	return end->bytes.length;
}

size_t
tcp_room(const struct tcp_end *end)
{
	const size_t most = (size_t)end->socket->status.options.send_buffer;

	return most > end->bytes.length ? most - end->bytes.length : 0;
}

void
tcp_write(struct tcp_end *end, const char *bytes, size_t length)
{
	buffer_append(&end->bytes, bytes, length);
	end->written += length;
	send_soon(end);
}

void
tcp_finish(struct tcp_end *end)
{
	end->written += !end->finished;
	end->finished = true;
	send_soon(end);
}

void
tcp_update(struct tcp_end *end)
{
	set_keepalive_timer(end);
	send_soon(end->peer);
}

/* A peer that has been waiting for room must now find out that nobody reads. */
void
tcp_part(struct ip_socket *s, enum tcp_parting parting, bool killed)
{
	struct tcp_end *end = s->end;

	if (end == NULL)
		return;
	s->end = NULL;
	end->socket = NULL;
	end->killed = killed;
	set_keepalive_timer(end);
	if (parting == TCP_SILENT || s->state == TCP_CONNECTING || (killed && end->pause > 0)) {
		vanish(end, 0);
	} else if (parting == TCP_GRACEFUL) {
		tcp_finish(end);
	} else {
		loop_cancel(loop_of(end), end->timer);
		end->timer = 0;
		end->aborts = true;
		send_soon(end);
	}
	send_soon(end->peer);
}

void
tcp_free(struct ip_host *host)
{
	while (host->connections != NULL) {
		struct tcp_connection *c = host->connections;
		struct tcp_end *const ends[] = {&c->client, &c->server};

		for (int i = 0; i < 2; i++) {
			loop_cancel(host->net->loop, ends[i]->timer);
			loop_cancel(host->net->loop, ends[i]->keepalive_timer);
			free_stream(ends[i]);
		}
		host->connections = c->next;
		free(c);
	}
}
