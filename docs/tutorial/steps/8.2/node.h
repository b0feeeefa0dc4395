/* A runtime in the making. Chapter 8 of the tutorial shows what this step still lacks. */
#ifndef NODE_H
#define NODE_H

#include <err.h>
#include <jansson.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- what a node defines ------------------------------------------------------ */

struct node;

/* A message and all its parts are freed when its handler returns. */
struct message {
	const char *src, *dest, *type;
	json_int_t msg_id, in_reply_to; /* -1 if absent */
	json_t *body;
};

/* A table of routes names the handler for each type of message. It ends with {}. */
struct route {
	const char *type;
	void (*handler)(struct node *, const struct message *);
};

/* The project's own nodes name their row in eddy's catalogue. This runtime only lets them compile. */
#define NODE_CATALOGUE(...) NULL

struct program {
	const char *name, *summary;
	const struct route *routes;
	const void *about; /* is ignored */
};

extern const struct program PROGRAM;

enum error { ERROR_MALFORMED_REQUEST = 12 };

/* ---- the node and its peers --------------------------------------------------- */

struct node {
	const char *id; /* NULL before init */
};

/* ---- sending ------------------------------------------------------------------ */

/* Writes a message as one line. stdio buffers output to a pipe, so each line is flushed. */
static inline void
node_send(struct node *n, const char *dest, json_t *body)
{
	json_auto_t *message = json_pack("{s:s, s:s, s:o}", "src", n->id, "dest", dest, "body", body);

	if (message == NULL)
		errx(1, "a message has no body: the arguments of json_pack() were wrong");
	if (json_dumpf(message, stdout, JSON_COMPACT) == -1 || putchar('\n') == EOF || fflush(stdout) == EOF)
		err(1, "cannot write a message");
}

/* A reply names the msg_id of its request. A request without a msg_id gets no reply. */
static inline void
node_reply(struct node *n, const struct message *m, json_t *body)
{
	if (m->msg_id < 0) {
		json_decref(body);
		return;
	}
	json_object_set_new(body, "in_reply_to", json_integer(m->msg_id));
	node_send(n, m->src, body);
}

static json_t *
error_body(enum error code, const char *text)
{
	return json_pack("{s:s, s:i, s:s}", "type", "error", "code", code, "text", text);
}

static inline void
node_error(struct node *n, const struct message *m, enum error code, const char *text)
{
	node_reply(n, m, error_body(code, text));
}

/* Reads members of the body, as json_unpack() does. If they do not fit, the sender gets an error. */
static inline bool
node_unpack(struct node *n, const struct message *m, const char *format, ...)
{
	json_error_t error;
	va_list values;
	bool fits;

	va_start(values, format);
	fits = json_vunpack_ex(m->body, &error, 0, format, values) == 0;
	va_end(values);
	if (!fits)
		node_error(n, m, ERROR_MALFORMED_REQUEST, error.text);
	return fits;
}

/* ---- receiving ---------------------------------------------------------------- */

/* For now every message goes to the first handler. */
static void
dispatch(struct node *n, const struct message *m)
{
	n->id = m->dest;
	PROGRAM.routes[0].handler(n, m);
}

/* Turns a line into a message, and frees it after its handler. A bad line must not stop the node. */
static void
receive(struct node *n, const char *line, size_t length)
{
	json_error_t error;
	json_auto_t *json = json_loadb(line, length, 0, &error);
	struct message m = {.msg_id = -1, .in_reply_to = -1};

	if (json == NULL ||
	    json_unpack_ex(json, &error, 0, "{s:s, s:s, s:o}", "src", &m.src, "dest", &m.dest, "body", &m.body) != 0 ||
	    json_unpack_ex(m.body, &error, 0, "{s:s, s?I, s?I}", "type", &m.type, "msg_id", &m.msg_id, "in_reply_to",
		&m.in_reply_to) != 0)
		warnx("ignoring a line that is not a message: %s", error.text);
	else
		dispatch(n, &m);
}

/* Each file that includes this header gets a main(). It is weak, so the linker keeps only one. */
__attribute__((weak)) int
main(void)
{
	static struct node node;
	char *line = NULL;
	size_t size = 0;
	ssize_t length;

	while ((length = getline(&line, &size, stdin)) != -1)
		receive(&node, line, (size_t)length);
	free(line);
	return 0;
}

#endif
