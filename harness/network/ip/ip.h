/*
 * TCP and UDP over the simulated network: what the kernel of a node does for its sockets. There is only IPv4.
 *
 * Each node is a host with an address of its own and a private loopback. What passes between two hosts is a segment:
 * a message of the network (net.h), which meets the same faults as any other. Its body is for people, and its cargo for
 * the receiver. What passes within a host arrives at once, and is no message.
 *
 * No function waits. Those that can fail return a negative errno, the one that Linux gives.
 */
#ifndef IP_H
#define IP_H

#include <sys/types.h>

#include "harness/network/net.h"

#define IP_ANY          UINT32_C(0)
#define IP_LOOPBACK     UINT32_C(0x7f000001)
#define IP_FIRST_HOST   UINT32_C(0x0a00000a) /* 10.0.0.10 is the first node, 10.0.0.11 the second */
#define IP_BUFFER       212992               /* bytes of a socket for each direction: the default, and half the most */
#define IP_DATAGRAM_MAX 65507

/* Both are in the processor's byte order. */
struct ip_address {
	uint32_t host;
	uint16_t port;
};

struct ip_host;
struct ip_socket;

/* ---- hosts --------------------------------------------------------------- */

/* Returns the host of one of so many nodes. The first call makes the hosts of all, which last as long as the network.
 */
struct ip_host *ip_host(struct net *, const char *const *ids, int count, int index);
/* Appends the text of hosts(5), with the ids of all nodes. */
void ip_names(const struct ip_host *, struct buffer *);
/* Says that the node has been started. */
void ip_boot(struct ip_host *);
/*
 * Says that the node has been killed, and frees its sockets. The seed decides whether its kernel is left to close or
 * reset the connections and to refuse new ones, or whether the host is silent until ip_boot().
 */
void ip_crash(struct ip_host *);
/* Says that the node has just synced a file. That is part of the shape of what it sends at this time. */
void ip_synced(struct ip_host *);

/* Handles a message with a cargo. The receiver may be dead. */
void ip_receive(const struct envelope *);
/* For the network: such a message has been lost. */
void ip_lost(const struct envelope *);
/* Returns a hash that segments share if they are alike in kind, service, direction, size and in following a sync. */
uint64_t ip_shape(const struct envelope *);
/*
 * Returns what a segment adds to the hash of the run. That leaves out its bytes: servers tell each other the names of
 * their directories, which differ from run to run.
 */
uint64_t ip_digest(const struct envelope *);
/* For the network: frees all hosts. */
void ip_free(struct net *);

/* ---- sockets ------------------------------------------------------------- */

enum ip_protocol { IP_TCP, IP_UDP };

/* The options of socket(7) and tcp(7) that have an effect. Accepted sockets inherit them. */
struct ip_options {
	int reuse_address, reuse_port;
	int send_buffer, receive_buffer;
	int keep_alive, keep_idle_s, keep_interval_s, keep_count;
	int user_timeout_ms;
	int lingers, linger_s; /* to linger for 0 s makes ip_close() reset the connection */
};

/* What anybody may read of a socket. */
struct ip_status {
	enum ip_protocol protocol;
	struct ip_address local; /* port 0: it has none */
	struct ip_address peer;  /* that it has, has had, or is trying to get */
	bool has_peer, listens;
	struct ip_options options;
};

/* Called when the events of a socket may have changed, and whenever more has `arrived`. It may only read sockets. */
typedef void ip_change_fn(void *arg, bool arrived);

struct ip_socket *ip_open(struct ip_host *, enum ip_protocol);
void ip_watch(struct ip_socket *, ip_change_fn *, void *arg);
/* Frees the socket. What it has been given to send still goes out. */
void ip_close(struct ip_socket *);

const struct ip_status *ip_status(const struct ip_socket *);
void ip_configure(struct ip_socket *, const struct ip_options *);
/* What a socket is ready for. Once it has IP_ENDED or IP_CLOSED, it keeps them until it connects or listens anew. */
enum {
	IP_READABLE = 1,
	IP_WRITABLE = 2,
	IP_ENDED = 4,  /* nothing more is to come */
	IP_CLOSED = 8, /* nor can anything be sent */
	IP_FAILED = 16 /* ip_take_error() has something */
};
unsigned ip_events(const struct ip_socket *);
/* Returns the pending error as a positive errno, or 0, and clears it. */
int ip_take_error(struct ip_socket *);

int ip_bind(struct ip_socket *, struct ip_address);
int ip_listen(struct ip_socket *, int backlog);
int ip_accept(struct ip_socket *, struct ip_socket **accepted);
/* TCP first returns -EINPROGRESS, then -EALREADY, and then the outcome. */
int ip_connect(struct ip_socket *, struct ip_address);
/* Lets a UDP socket forget its peer. */
int ip_disconnect(struct ip_socket *);
int ip_shutdown(struct ip_socket *, bool reading, bool writing);

/* Returns how many of the bytes it has taken. `to` may be NULL, and only counts for UDP. */
ssize_t ip_send(struct ip_socket *, const char *bytes, size_t length, const struct ip_address *to);
/* Returns how many of all those have not arrived yet. */
size_t ip_unsent(const struct ip_socket *);
/* Returns whether what a socket sends to that address leaves its host. */
bool ip_is_remote(const struct ip_socket *, struct ip_address);
/*
 * Returns the length of all bytes that have arrived, or of the next datagram; 0 at the end of a stream. `bytes` is
 * valid until the next call. The port of `from` is 0 unless it is a datagram.
 */
ssize_t ip_peek(struct ip_socket *, const char **bytes, struct ip_address *from);
/* Removes so many of those bytes, or the whole datagram. */
void ip_consume(struct ip_socket *, size_t length);
/* Returns that length, and takes no error. */
size_t ip_unread(const struct ip_socket *);

#endif
