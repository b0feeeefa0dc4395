/*
 * Makes random calls on a few TCP and UDP sockets at 127.0.0.1, and prints each result to stderr. It must print the
 *same under the kernel and under `eddy sim`. With a third argument it then runs that program, which speaks the
 *protocol.
 *
 *	socket_calls FIRST_SEED LAST_SEED [PROGRAM]
 *
 * The kernel chooses all ports, so the output numbers them in the order in which it meets them. It leaves out what
 * docs/reference/tracing.md names as different: what poll(2) says of a socket without a connection, and of an error of
 * UDP.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#define SLOTS     8
#define STEPS     120
#define BYTES_MAX 300 /* of one write: no buffer ever fills */
#define SETTLE_US 200 /* for the kernel to deliver what a call has sent */

static struct slot {
	int fd; /* -1: the slot is free */
	bool is_udp, listens;
	bool attempted;           /* it has a connection, or an outcome of one to report */
	bool has_tried, has_shut; /* it has called connect(2), shutdown(2): kernels differ in what may follow */
	uint16_t port;            /* that it was bound to; 0: none */
} slots[SLOTS];

static uint64_t state;
static uint16_t ports[4 * STEPS];
static int port_count, nobody;
static volatile sig_atomic_t broken_pipes;

static unsigned
draw(unsigned bound)
{
	state = state * 6364136223846793005 + 1442695040888963407;
	return (unsigned)(state >> 33) % bound;
}

static long
tell(const char *call, long result)
{
	fprintf(stderr, " %s: %s", call, result >= 0 ? "" : strerror(errno));
	if (result >= 0)
		fprintf(stderr, "%ld", result);
	return result;
}

static void
tell_address(const struct sockaddr_in *address, socklen_t length)
{
	int i = 0;

	if (length != sizeof(*address)) {
		fprintf(stderr, " address of %u bytes", length);
		return;
	}
	while (i < port_count && ports[i] != address->sin_port)
		i++;
	if (i == port_count)
		ports[port_count++] = address->sin_port;
	fprintf(stderr, " %s:#%d", inet_ntoa(address->sin_addr), i);
}

static struct sockaddr_in
loopback(uint16_t port)
{
	return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = port, .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

static uint16_t
port_of(int fd)
{
	struct sockaddr_in address = {0};

	getsockname(fd, (struct sockaddr *)&address, &(socklen_t){sizeof(address)});
	return address.sin_port;
}

static struct slot *
free_slot(void)
{
	for (struct slot *s = slots; s < slots + SLOTS; s++)
		if (s->fd == -1)
			return s;
	return NULL;
}

/* Mostly that of another socket of the same kind. Otherwise nobody listens there, and no other process can. */
static struct sockaddr_in
some_address(const struct slot *from)
{
	for (int tries = 0; tries < 2 * SLOTS; tries++) {
		const struct slot *s = &slots[draw(SLOTS)];

		if (s != from && s->fd != -1 && s->port != 0 && s->is_udp == from->is_udp && (s->listens || s->is_udp))
			return loopback(s->port);
	}
	return loopback(from->is_udp ? htons(1) : port_of(nobody));
}

/* ---- the calls ----------------------------------------------------------- */

static void
do_bind(struct slot *s)
{
	struct sockaddr_in address = draw(3) == 0 ? some_address(s) : loopback(0);

	if (address.sin_port == htons(1))
		address.sin_port = 0;
	if (draw(2) == 0)
		address.sin_addr.s_addr = INADDR_ANY;
	if (!s->attempted && tell("bind", bind(s->fd, (struct sockaddr *)&address, sizeof(address))) == 0)
		s->port = port_of(s->fd);
}

static void
do_listen(struct slot *s)
{
	if (!s->has_tried && tell("listen", listen(s->fd, STEPS)) == 0) {
		s->listens = true;
		s->port = port_of(s->fd);
	}
}

static void
do_connect(struct slot *s)
{
	const struct sockaddr_in address = some_address(s);

	if (s->has_shut)
		return;
	s->has_tried = true;
	errno = 0;
	s->attempted = connect(s->fd, (const struct sockaddr *)&address, sizeof(address)) == 0 ||
		       errno == EINPROGRESS || errno == EISCONN;
	tell("connect", errno != 0 ? -1 : 0);
}

static void
do_accept(struct slot *s)
{
	struct slot *accepted = free_slot();
	struct sockaddr_in address = {0};
	socklen_t length = sizeof(address);
	int fd;

	if (accepted == NULL)
		return;
	fd = accept4(s->fd, (struct sockaddr *)&address, &length, SOCK_NONBLOCK);
	if (tell("accept", fd < 0 ? fd : accepted - slots) >= 0) {
		*accepted = (struct slot){.fd = fd, .attempted = true};
		tell_address(&address, length);
	}
}

static void
do_send(struct slot *s)
{
	struct sockaddr_in to = some_address(s);
	const size_t length = draw(8) == 0 ? 0 : 1 + draw(BYTES_MAX), half = length / 2;
	char bytes[BYTES_MAX];
	struct iovec halves[] = {{bytes, half}, {bytes + half, length - half}};

	for (size_t i = 0; i < length; i++)
		bytes[i] = (char)draw(256);
	switch (length == 0 ? 2 + draw(2) : draw(4)) {
	case 0:
		tell("write", write(s->fd, bytes, length));
		break;
	case 1:
		tell("writev", writev(s->fd, halves, 2));
		break;
	case 2:
		tell("sendto", sendto(s->fd, bytes, length, MSG_NOSIGNAL, (struct sockaddr *)&to, sizeof(to)));
		break;
	default:
		tell("sendmsg", sendmsg(s->fd, &(struct msghdr){.msg_iov = halves, .msg_iovlen = 2}, 0));
	}
	s->attempted |= s->is_udp;
	fprintf(stderr, " SIGPIPE %d", broken_pipes);
}

static void
do_receive(struct slot *s)
{
	const int flags = draw(4) == 0 ? MSG_PEEK : s->is_udp && draw(4) == 0 ? MSG_TRUNC : 0;
	const size_t room = 1 + draw(2 * BYTES_MAX);
	unsigned char bytes[2 * BYTES_MAX];
	struct iovec halves[] = {{bytes, room / 2}, {bytes + room / 2, room - room / 2}};
	struct sockaddr_in from = {0};
	struct msghdr header = {.msg_name = &from, .msg_namelen = sizeof(from), .msg_iov = halves, .msg_iovlen = 2};
	const unsigned way = draw(3);
	unsigned sum = 0;
	long got;

	if (way == 0)
		got = tell("read", read(s->fd, bytes, room));
	else if (way == 1)
		got = tell("recvfrom", recvfrom(s->fd, bytes, room, flags, header.msg_name, &header.msg_namelen));
	else
		got = tell("recvmsg", recvmsg(s->fd, &header, flags));
	for (long i = 0; i < got && i < (long)room; i++)
		sum = sum * 31 + bytes[i];
	fprintf(stderr, " sum %u flags %d", sum, header.msg_flags);
	if (got >= 0 && way > 0)
		tell_address(&from, header.msg_namelen);
}

static void
do_poll(struct slot *s)
{
	struct pollfd polled = {.fd = s->fd, .events = POLLIN | POLLOUT | POLLRDHUP};
	struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP};
	struct tcp_info info = {0};
	int events, epoll;

	if (draw(2) == 0) {
		poll(&polled, 1, 0);
		events = polled.revents;
	} else {
		epoll = epoll_create1(0);
		epoll_ctl(epoll, EPOLL_CTL_ADD, s->fd, &event);
		events = epoll_wait(epoll, &event, 1, 0) == 1 ? (int)event.events : 0;
		close(epoll);
	}
	getsockopt(s->fd, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof(info)});
	if (s->is_udp && (events & POLLERR) != 0)
		events = (events & ~POLLERR) | POLLIN;
	if (!s->is_udp && info.tcpi_state == TCP_CLOSE && !s->attempted)
		events &= POLLOUT;
	fprintf(stderr, " poll: %#x", events);
}

static void
do_ask(struct slot *s)
{
	static const int names[] = {
	    SO_ERROR, SO_ERROR, SO_TYPE, SO_ACCEPTCONN, SO_REUSEADDR, SO_KEEPALIVE, SO_PROTOCOL};
	struct sockaddr_in address = {0};
	socklen_t length = sizeof(address);
	int value = 0;

	switch (draw(4)) {
	case 0:
		if (tell("getpeername", getpeername(s->fd, (struct sockaddr *)&address, &length)) == 0)
			tell_address(&address, length);
		break;
	case 1:
		tell("FIONREAD", ioctl(s->fd, FIONREAD, &value) == 0 ? value : -1);
		break;
	default:
		getsockopt(s->fd, SOL_SOCKET, names[draw(sizeof(names) / sizeof(*names))], &value,
		    &(socklen_t){sizeof(value)});
		tell("getsockopt", value);
	}
}

static void
do_set(struct slot *s)
{
	const int value = (int)draw(3) - 1;

	switch (draw(4)) {
	case 0:
		tell("SO_LINGER",
		    setsockopt(s->fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)));
		break;
	case 1:
		tell("SO_KEEPALIVE", setsockopt(s->fd, SOL_SOCKET, SO_KEEPALIVE, &value, sizeof(value)));
		break;
	case 2:
		tell("TCP_KEEPCNT", setsockopt(s->fd, IPPROTO_TCP, TCP_KEEPCNT, &value, sizeof(value)));
		break;
	default:
		tell("TCP_NODELAY", setsockopt(s->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)));
	}
}

static void
do_shutdown(struct slot *s)
{
	const int how = (int)draw(3);

	if (!s->attempted || s->is_udp || s->listens)
		return;
	tell(how == SHUT_RD ? "shutdown rd" : how == SHUT_WR ? "shutdown wr" : "shutdown", shutdown(s->fd, how));
	s->has_shut = true;
}

static void
do_dup(struct slot *s)
{
	const int fd = dup(s->fd);

	tell("dup", close(s->fd));
	s->fd = fd;
}

static void
do_close(struct slot *s)
{
	tell("close", close(s->fd));
	s->fd = -1;
}

/* Nagle's algorithm would let the kernel hold bytes back. */
static void
do_open(struct slot *s)
{
	const bool is_udp = draw(4) == 0;

	*s = (struct slot){
	    .fd = socket(AF_INET, (is_udp ? SOCK_DGRAM : SOCK_STREAM) | SOCK_NONBLOCK, 0), .is_udp = is_udp};
	setsockopt(s->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
	tell(is_udp ? "udp" : "tcp", s->fd < 0 ? -1 : 0);
	if (draw(4) == 0)
		return;
	if (is_udp)
		do_bind(s);
	else if (some_address(s).sin_port == port_of(nobody) && draw(4) > 0)
		do_listen(s);
	else
		do_connect(s);
}

static void
step(struct slot *s)
{
	static void (*const calls[])(struct slot *) = {do_bind, do_listen, do_connect, do_accept, do_send, do_send,
	    do_send, do_send, do_receive, do_receive, do_receive, do_receive, do_poll, do_poll, do_poll, do_ask, do_ask,
	    do_set, do_shutdown, do_dup, do_close, do_close};

	if (s->fd == -1)
		do_open(s);
	else if (s->listens && draw(3) > 0)
		do_accept(s);
	else
		calls[draw(sizeof(calls) / sizeof(*calls))](s);
}

static void
on_broken_pipe(int signal)
{
	broken_pipes += signal == SIGPIPE;
}

int
main(int argc, char **argv)
{
	const struct sockaddr_in any_port = loopback(0);

	setvbuf(stderr, NULL, _IOLBF, BUFSIZ);
	sigaction(SIGPIPE, &(struct sigaction){.sa_handler = on_broken_pipe}, NULL);
	nobody = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (argc < 3 || bind(nobody, (const struct sockaddr *)&any_port, sizeof(any_port)) == -1)
		return 2;
	for (long seed = strtol(argv[1], NULL, 10); seed <= strtol(argv[2], NULL, 10); seed++) {
		state = (uint64_t)seed;
		port_count = broken_pipes = 0;
		for (struct slot *s = slots; s < slots + SLOTS; s++)
			s->fd = -1;
		for (int i = 0; i < STEPS; i++) {
			struct slot *s = &slots[draw(SLOTS)];

			fprintf(stderr, "seed %ld step %d socket %td", seed, i, s - slots);
			step(s);
			fputc('\n', stderr);
			usleep(SETTLE_US);
		}
		for (const struct slot *s = slots; s < slots + SLOTS; s++)
			close(s->fd);
	}
	return argc > 3 ? execv(argv[3], argv + 3) : 0;
}
