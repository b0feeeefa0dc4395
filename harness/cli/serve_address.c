/* Addresses of both versions of IP. */
#include "serve_address.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#define NAME_SIZE 256
#define BACKLOG   16

const char *
serve_address_default(void)
{
	const char *host = getenv(SERVE_ADDRESS_VARIABLE);

	return host != NULL && *host != '\0' ? host : "127.0.0.1";
}

/* Browsers refuse the address that stands for all interfaces. */
void
serve_address_write_url(struct buffer *url, const char *host, int port)
{
	buffer_printf(url, strchr(host, ':') != NULL ? "http://[%s]:%d" : "http://%s:%d",
	    strcmp(host, "0.0.0.0") == 0 ? "127.0.0.1" : host, port);
}

bool
serve_address_parse(struct serve_address *address, const char *host, int port)
{
	struct in_addr v4;
	struct in6_addr v6;

	memset(address, 0, sizeof(*address));
	if (inet_pton(AF_INET, strcasecmp(host, "localhost") == 0 ? "127.0.0.1" : host, &v4) == 1) {
		address->v4 =
		    (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr = v4};
		address->is_loopback = ntohl(v4.s_addr) >> 24 == INADDR_LOOPBACK >> 24;
		return true;
	}
	if (inet_pton(AF_INET6, host, &v6) != 1)
		return false;
	address->v6 =
	    (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port), .sin6_addr = v6};
	address->is_loopback = IN6_IS_ADDR_LOOPBACK(&v6);
	return true;
}

int
serve_address_listen(const struct serve_address *address, int *port)
{
	struct serve_address bound = *address;
	bool is_v4 = address->any.sa_family == AF_INET;
	socklen_t size = is_v4 ? sizeof(address->v4) : sizeof(address->v6);
	int listener = socket(address->any.sa_family, SOCK_STREAM, 0), yes = 1;

	if (listener == -1)
		return -1;
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	if (bind(listener, &address->any, size) != 0 || listen(listener, BACKLOG) != 0 ||
	    getsockname(listener, &bound.any, &size) != 0) {
		int reason = errno;

		close(listener);
		errno = reason;
		return -1;
	}
	*port = ntohs(is_v4 ? bound.v4.sin_port : bound.v6.sin6_port);
	return listener;
}

bool
serve_address_answers(const struct serve_address *address, const char *header)
{
	const char *host = header + strspn(header, " \t");
	bool in_brackets = *host == '['; /* as in [::1]:8080 */
	char name[NAME_SIZE], own[NAME_SIZE] = "";
	struct serve_address named;

	host += in_brackets;
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(host, in_brackets ? "]\r" : ":\r"), host);
	if (serve_address_parse(&named, name, 0))
		return named.is_loopback || !address->is_loopback;
	return !address->is_loopback && gethostname(own, sizeof(own) - 1) == 0 && strcasecmp(name, own) == 0;
}
