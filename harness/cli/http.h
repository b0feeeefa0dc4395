/* As much of an HTTP server as eddy's pages need. Each connection has one request, and a process of its own. */
#ifndef HTTP_H
#define HTTP_H

#include <stdio.h>

#include "serve_address.h"

struct http_exchange {
	enum { HTTP_GET, HTTP_HEAD, HTTP_POST } method;
	char *path;          /* as it was sent; it begins with a slash, and may be changed in place */
	const char *body;    /* of a POST, with a NUL behind it */
	bool is_interactive; /* the server takes POST, so its pages may connect to it, and no other page may frame them
			      */
	FILE *out;
};

typedef void http_answer_fn(void *arg, const struct http_exchange *);

/*
 * Accepts a connection, and forks a child that answers it. The child refuses a request that does not name this machine
 * (serve_address.h), and a POST unless it comes from this server's own page and has at most `body_max` bytes. With 0 it
 * refuses every POST.
 */
void http_serve_next(int listener, const struct serve_address *, size_t body_max, http_answer_fn *, void *arg);

/* Writes the head of the reply. Returns whether the body is to follow. */
bool http_begin(const struct http_exchange *, const char *status, const char *type);
/* Writes a whole reply that has only the status and some advice. */
void http_refuse(const struct http_exchange *, const char *status, const char *advice);

#endif
