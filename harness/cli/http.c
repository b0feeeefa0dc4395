/* Reads a request, checks where it comes from, and passes it on. */
#include "http.h"
#include "harness/os/signals.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "harness/value/arena.h"
#include "harness/value/decimal.h"

#define HEAD_MAX  8192
#define TIMEOUT_S 10

struct connection {
	struct http_exchange exchange;
	FILE *in;
	char head[HEAD_MAX + 1];
	struct arena arena;
};

bool
http_begin(const struct http_exchange *exchange, const char *status, const char *type)
{
	fprintf(exchange->out,
	    "HTTP/1.0 %s\r\nContent-Type: %s\r\nX-Content-Type-Options: nosniff\r\nCache-Control: no-cache\r\n"
	    "Content-Security-Policy: default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; "
	    "img-src 'self' data:%s\r\n\r\n",
	    status, type, exchange->is_interactive ? "; connect-src 'self'; frame-ancestors 'none'" : "");
	return exchange->method != HTTP_HEAD;
}

void
http_refuse(const struct http_exchange *exchange, const char *status, const char *advice)
{
	if (http_begin(exchange, status, "text/plain; charset=utf-8"))
		fprintf(exchange->out, "%s\n%s", status, advice);
}

/* ---- requests ------------------------------------------------------------ */

/* Reads up to the empty line. Returns false if there is none. */
static bool
read_head(struct connection *c)
{
	size_t length = 0;

	for (int byte; length < HEAD_MAX && (byte = getc(c->in)) != EOF && byte != '\0';) {
		c->head[length++] = (char)byte;
		if (length >= 4 && strcmp(c->head + length - 4, "\r\n\r\n") == 0)
			return true;
	}
	return false;
}

/* Returns the value of a header, or "". */
static const char *
header(struct connection *c, const char *name)
{
	const char *start = arena_printf(&c->arena, "\r\n%s:", name), *value = strcasestr(c->head, start);

	if (value == NULL)
		return "";
	value += strlen(start);
	value += strspn(value, " \t");
	return arena_copy(&c->arena, value, strcspn(value, "\r"));
}

static bool
refuse(const struct connection *c, const char *status, const char *advice)
{
	http_refuse(&c->exchange, status, advice);
	return false;
}

static bool
read_method(struct connection *c)
{
	const char *path = c->head + strcspn(c->head, "/");

	if (strncmp(c->head, "HEAD /", 6) == 0)
		c->exchange.method = HTTP_HEAD;
	else if (strncmp(c->head, "POST /", 6) == 0 && c->exchange.is_interactive)
		c->exchange.method = HTTP_POST;
	else if (strncmp(c->head, "GET /", 5) != 0)
		return refuse(c, "405 Method Not Allowed", "");
	c->exchange.path = arena_copy(&c->arena, path, strcspn(path, " \r\n"));
	return true;
}

/* Any page in the user's browser can send a POST here, but the browser says which page that is. */
static bool
read_body(struct connection *c, size_t body_max)
{
	int64_t length;
	char *body;

	if (strcmp(header(c, "Origin"), arena_printf(&c->arena, "http://%s", header(c, "Host"))) != 0)
		return refuse(c, "403 Forbidden", "Only this server's own page may send requests to it.\n");
	if (!decimal_integer(header(c, "Content-Length"), 0, (int64_t)body_max, &length))
		return refuse(c, "413 Content Too Large",
		    arena_printf(&c->arena, "A request must state its length, which is at most %zu.\n", body_max));
	c->exchange.body = body = arena_zero(&c->arena, (size_t)length + 1);
	return fread(body, 1, (size_t)length, c->in) == (size_t)length;
}

static bool
read_request(struct connection *c, const struct serve_address *address, size_t body_max)
{
	if (!read_head(c) || !read_method(c))
		return false;
	if (!serve_address_answers(address, header(c, "Host")))
		return refuse(c, "403 Forbidden", "Ask for this machine as localhost, or by its address in numbers.\n");
	return c->exchange.method != HTTP_POST || read_body(c, body_max);
}

/* ---- connections --------------------------------------------------------- */

static _Noreturn void
serve_client(int client, const struct serve_address *address, size_t body_max, http_answer_fn *answer, void *arg)
{
	const struct timeval timeout = {.tv_sec = TIMEOUT_S};
	struct connection c = {
	    .in = fdopen(client, "r"), .exchange = {.out = fdopen(client, "w"), .is_interactive = body_max > 0}};

	signals_open();            /* a server does not wait for its children, but this process does */
	fcntl(client, F_SETFL, 0); /* on the BSDs it inherits O_NONBLOCK */
	setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	if (c.in != NULL && c.exchange.out != NULL && read_request(&c, address, body_max))
		answer(arg, &c.exchange);
	fflush(c.exchange.out);
	shutdown(client, SHUT_WR);
	_exit(0);
}

void
http_serve_next(int listener, const struct serve_address *address, size_t body_max, http_answer_fn *answer, void *arg)
{
	const int client = accept(listener, NULL, NULL);

	if (client == -1)
		return;
	/* Browsers open connections that they may never use: none must block another. */
	if (fork() == 0) {
		close(listener);
		serve_client(client, address, body_max, answer, arg);
	}
	close(client);
}
