/* Where a server of pages listens, and under which names it answers. */
#ifndef SERVE_ADDRESS_H
#define SERVE_ADDRESS_H

#include <netinet/in.h>
#include <sys/socket.h>

#include "buffer.h"

struct serve_address {
	union {
		struct sockaddr any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	};
	bool is_loopback;
};

#define SERVE_ADDRESS_VARIABLE "EDDY_HOST"

/* Returns where servers listen unless a flag says it: the value of that variable, or else 127.0.0.1. */
const char *serve_address_default(void);
/* Appends "http://HOST:PORT" for a browser on this machine, or on the one that has published the port. */
void serve_address_write_url(struct buffer *, const char *host, int port);
/* Takes "localhost", or an address of IPv4 or IPv6 in numbers. A static program cannot look up other names. */
bool serve_address_parse(struct serve_address *, const char *host, int port);
/* Returns a socket that listens there, and sets the port that it has got. Returns -1 and sets errno if that fails. */
int serve_address_listen(const struct serve_address *, int *port);

/*
 * Returns whether a server at that address may answer a request with this text behind "Host:", up to the end of the
 * line. A web page could point a name of its own at this machine, and read the store through its visitor's browser. So
 * the request must name the loopback interface, or for a server beyond that any address in numbers, or this machine's
 * own name.
 */
bool serve_address_answers(const struct serve_address *, const char *header);

#endif
