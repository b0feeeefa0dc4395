/*
 * What the parts of ip.h share. ip_host.c has hosts and routes, ip_socket.c what both protocols do alike, and segment.c
 * makes messages. tcp.c has the calls of TCP, tcp_connection.c what happens between its two ends, and udp.c the rest.
 */
#ifndef IP_INTERNAL_H
#define IP_INTERNAL_H

#include <errno.h>
#include <sys/queue.h>

#include "harness/network/net_internal.h"
#include "ip.h"

TAILQ_HEAD(ip_sockets, ip_socket);

struct ip_host {
	struct net *net;
	struct endpoint *endpoint;
	uint32_t address;
	struct ip_sockets sockets; /* in the order of their creation */
	uint16_t last_port;        /* that was chosen for a socket */
	bool silent;               /* it has lost its power */
	int64_t synced_at;
	uint64_t crashes;
	struct random random;
	struct tcp_connection *connections; /* all that it has ever begun, the latest first */
};

enum tcp_state { TCP_IDLE, TCP_CONNECTING, TCP_CONNECTED, TCP_BROKEN };

struct ip_socket {
	struct ip_status status;
	struct ip_host *host;
	TAILQ_ENTRY(ip_socket) link;
	struct ip_address bound; /* as given to ip_bind() */
	int error;
	bool read_shut, write_shut;
	struct buffer received; /* bytes, or each datagram behind its struct datagram */
	ip_change_fn *changed;  /* may be NULL */
	void *arg;

	/* TCP */
	enum tcp_state state;
	bool reported;              /* ip_connect() has told that it is connected */
	bool at_end;                /* the peer's FIN has arrived */
	struct tcp_end *end;        /* NULL: it has no connection */
	struct ip_socket *listener; /* in whose queue it is; NULL: in none */
	int backlog, queued;
};

/* ---- ip_host.c ----------------------------------------------------------- */

/* Returns the host that this one reaches at an address, or NULL. */
struct ip_host *ip_route(struct ip_host *, uint32_t address);
/* Returns the socket that listens, or takes datagrams from there, at an address of the host; or NULL. */
struct ip_socket *ip_find(const struct ip_host *, enum ip_protocol, struct ip_address from, struct ip_address to);

/* ---- ip_socket.c --------------------------------------------------------- */

void ip_notify(const struct ip_socket *, bool arrived);
/* Gives a socket a free port, unless it has one. */
int ip_choose_port(struct ip_socket *);
/* Returns whether another socket keeps this one from an address. */
bool ip_is_taken(const struct ip_socket *, struct ip_address);
/* Prepares a socket to send to `to`: gives it a port, replaces IP_ANY in `to`, and finds the address to send from. */
int ip_aim(struct ip_socket *, struct ip_address *to, struct ip_address *from);
/* Frees a socket, and tells nobody. */
void ip_discard(struct ip_socket *);

/* ---- segment.c ----------------------------------------------------------- */

enum segment_kind {
	SEGMENT_SYN,
	SEGMENT_SYN_ACK,
	SEGMENT_DATA,
	SEGMENT_FIN,
	SEGMENT_KEEPALIVE,
	SEGMENT_RST,
	SEGMENT_DATAGRAM,
	SEGMENT_UNREACHABLE, /* ICMP's answer to a datagram that nobody has taken */
};

/* The cargo of a message. The bytes of a datagram follow it. Those of TCP stay with their sender until they arrive. */
struct segment {
	enum segment_kind kind;
	struct ip_host *sender, *receiver;
	struct ip_address from, to;
	size_t size;         /* of its bytes */
	struct tcp_end *end; /* that has sent it; NULL: it is not TCP's */
	uint64_t position;   /* in the stream */
	bool from_server;    /* its sender has accepted the connection, or has the lower port */
	bool again;          /* it has been sent before */
	uint64_t shape;
};

/* Sends a segment with these bytes. It may arrive, or be lost, during the call. */
void segment_send(struct segment, const char *bytes);

/* ---- tcp.c, udp.c: their parts of the functions in ip.h ------------------- */

unsigned tcp_events(const struct ip_socket *);
int tcp_connect(struct ip_socket *, struct ip_address);
int tcp_shutdown(struct ip_socket *, bool reading, bool writing);
ssize_t tcp_send(struct ip_socket *, const char *bytes, size_t length);
ssize_t tcp_peek(struct ip_socket *);
void tcp_close(struct ip_socket *);
/* Returns a new socket in the queue of a listener, or NULL if that is full. */
struct ip_socket *tcp_enqueue(struct ip_socket *listener, struct ip_address from, struct ip_address to);
/* Leaves a socket without its connection, and with an error. */
void tcp_break(struct ip_socket *, int error);

struct datagram {
	struct ip_address from;
	size_t length;
};

unsigned udp_events(const struct ip_socket *);
int udp_connect(struct ip_socket *, struct ip_address);
ssize_t udp_send(struct ip_socket *, const char *bytes, size_t length, const struct ip_address *to);
/* Returns the first one in `received`, which must not be empty. */
struct datagram udp_next(const struct ip_socket *);
void udp_receive(const struct segment *, const char *bytes);

/* ---- tcp_connection.c ---------------------------------------------------- */

/* Gives a socket one end of a new connection to its peer, and sends the SYN. */
void tcp_begin(struct ip_socket *);
/* Returns how many bytes of the end have not arrived. */
size_t tcp_unsent(const struct tcp_end *);
/* Returns how many more it can take. */
size_t tcp_room(const struct tcp_end *);
/* Sends so many at most. */
void tcp_write(struct tcp_end *, const char *bytes, size_t length);
/* Sends the FIN behind them, unless that has been done. */
void tcp_finish(struct tcp_end *);
/* To be called when the socket of the end has room for more, or has other options. */
void tcp_update(struct tcp_end *);

enum tcp_parting {
	TCP_GRACEFUL, /* its bytes go out, and then a FIN */
	TCP_ABORTIVE, /* an RST follows those that can go out now */
	TCP_SILENT,   /* the peer is not told */
};
/* Parts a socket from its end, if it has one. An end that is `killed` sends nothing a second time. */
void tcp_part(struct ip_socket *, enum tcp_parting, bool killed);

void tcp_receive(const struct segment *);
void tcp_lost(const struct segment *);
/* Frees the connections that a host has begun. */
void tcp_free(struct ip_host *);

#endif
